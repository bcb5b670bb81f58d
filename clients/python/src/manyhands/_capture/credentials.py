"""Recognises passwords, keys and tokens among the names, keys and attributes that a job has.

Only text counts, so a vocabulary that maps "password" to a number is no credential. Research code
has many a `token` and `key`, so these need a telling word before them or a telling value.
"""

import ast
import dataclasses
import functools
import itertools
import re
import types
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from . import source_code

# A name with its value.
Entry = tuple[str, Any]
# Says whether a text is a credential, given its name.
Test = Callable[[str], object]

# Findings are printed, so a key that may be a sentence with a secret in it must not be one.
NAME = re.compile(r"[\w.-]{1,64}( [A-Za-z]{1,16})?")
WORD = re.compile(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+")
# The next patterns are for the words of a name, in lower case and joined by spaces.
CERTAIN = re.compile(
    r"(pass(words?|wd|phrase)|\bcredentials?|\bauthorization|\bsecret value)\b"
    r"|\b(access|account|api|app|auth|aws|cloud|encryption|licen[cs]e|openai|private|secret"
    r"|service|signing|ssh|subscription|wandb) ?keys?\b"
    r"|\b(access|api|auth|bearer|bot|github|gitlab|hf|oauth|refresh|secret|service|session"
    r"|slack) ?token\b"
    r"|\b(admin|db|ftp|login|mail|mysql|smtp|user) ?(pass|pw|pwd)$"
)
# As in `password_file`, the value only describes a credential.
DESCRIPTION = re.compile(
    r" (col|column|dir|env|field|file|filename|header|id|label|name|path|pattern|prompt|type|var)$"
)
# The special tokens of tokenizers and parsers.
SPECIAL_TOKEN = re.compile(
    r"\b(blank|bos|cls|end|eos|mask|oov|pad|sep|special|start|stop|unk|unknown) token$"
)
URL_WITH_PASSWORD = re.compile(r"://[^\s/:@]*:[^\s/@]+@")
# Letters and digits without a space, as no language has them.
GENERATED_TOKEN = re.compile(
    r"(?=.*(\d[A-Za-z]|[A-Za-z]\d))[\w+/=.:~-]{12,}$", re.ASCII
)
# The `TOKEN` of a lexer is a pattern, a mark such as `<number>`, or a name in upper case.
CONSTANT_TOKEN = re.compile(r"(?![A-Z_]+$)[\w+/=.:~-]{8,}$", re.ASCII)
# Hashes, which are common keys of caches, have letters of only one case.
GENERATED_KEY = re.compile(r"(?=.*\d)(?=.*[a-z])(?=.*[A-Z]).*[A-Za-z\d]{20}")
# The `secret` of a guessing game is shorter.
SHORTEST_SECRET = 8
# A larger dictionary is data, such as a lexicon, and its keys are not names.
MOST_KEYS = 1000
# A `token` or `key` with more different values than this is a column of data.
MOST_VALUES = 8
# PEM (RFC 7468), with the beginning of the key, which code that only mentions the label lacks.
KEY_LABEL = b"PRIVATE KEY-----"
PRIVATE_KEY = re.compile(KEY_LABEL.decode() + r".{0,300}?[A-Za-z\d+/]{64}", re.DOTALL)


@functools.lru_cache(maxsize=4096)
def test_for(name: str) -> Test | None:
    """None if no value makes this name a credential."""
    words = " ".join(WORD.findall(name)).lower() if NAME.fullmatch(name) else ""
    last = words.rpartition(" ")[2]
    if DESCRIPTION.search(words) or SPECIAL_TOKEN.search(words):
        return None
    if CERTAIN.search(words):
        return bool
    if last == "token" and name.isupper():
        return CONSTANT_TOKEN.match
    if last in ("auth", "secret", "secrets"):
        return lambda text: len(text) >= SHORTEST_SECRET
    if last in ("dsn", "uri", "url"):
        return URL_WITH_PASSWORD.search
    return {"key": GENERATED_KEY.match, "token": GENERATED_TOKEN.match}.get(last)


def may_be_column(name: str) -> bool:
    """Whether data has this name too: the words of a text, or the keys of a table."""
    return test_for(name) in (GENERATED_KEY.match, GENERATED_TOKEN.match)


def private_keys(pickles: list[bytes], objects: list[Any]) -> Iterator[Entry]:
    """These count under any name. `objects` are those of the pickles."""
    if any(KEY_LABEL in one for one in pickles):
        for one in of_kinds(objects, {str, bytes}):
            text = one.decode("latin-1") if isinstance(one, bytes) else one
            if PRIVATE_KEY.search(text):
                yield "private_key", text


def is_secret_variable(name: str, value: str) -> bool:
    """Among environment variables, a key or token is a credential whatever its value."""
    is_key = name.upper().rpartition("_")[2] in ("KEY", "TOKEN")
    return (is_key and test_for(name) is not None) or any(among([(name, value)]))


def among(entries: Iterable[Entry]) -> Iterator[tuple[str, str]]:
    """The credentials, each with its name and its text."""
    for name, value in entries:
        if test := test_for(name):
            # A list that is named `token` or `key` has words or columns.
            is_opened = not may_be_column(name)
            for one in items_of(value) if is_opened else [value]:
                text = one.decode("latin-1") if isinstance(one, bytes) else one
                if isinstance(text, str) and test(text):
                    yield name, text


def items_of(value: object) -> Iterable[object]:
    if isinstance(value, dict):
        return dict.values(value)
    return value if isinstance(value, (list, tuple, set, frozenset)) else [value]


def entries_in(objects: list[Any]) -> Iterator[Entry]:
    """The keys and attributes among all objects of a pickle that can be credentials.

    A pickle may have millions of objects, so the loops over all of them run in C.
    """
    tables, records = kinds_with_names(frozenset(map(type, objects)))
    small = [one for one in of_kinds(objects, tables) if dict.__len__(one) <= MOST_KEYS]
    for key in dict.fromkeys(itertools.chain.from_iterable(map(dict.keys, small))):
        name = key.decode("latin-1") if type(key) is bytes else key
        if isinstance(name, str) and test_for(name):
            yield from ((name, dict.get(table, key)) for table in small)
    for record in of_kinds(objects, records) if records else []:
        names = secret_fields(record.__class__)
        yield from ((name, getattr(record, name, None)) for name in names)


def of_kinds(objects: list[Any], kinds: set[type]) -> Iterator[Any]:
    return itertools.compress(objects, map(kinds.__contains__, map(type, objects)))


@functools.lru_cache(maxsize=1024)
def kinds_with_names(kinds: frozenset[Any]) -> tuple[set[type], set[type]]:
    """The dictionaries among them, and the classes with `secret_fields`."""
    tables = {kind for kind in kinds if issubclass(kind, dict)}
    return tables, set(filter(secret_fields, kinds))


@functools.lru_cache(maxsize=1024)
def secret_fields(kind: Any) -> list[str]:
    """Pickles of named tuples, and of frozen dataclasses with slots, lack the fields' names."""
    if dataclasses.is_dataclass(kind) and "__slots__" in vars(kind):
        names = [field.name for field in dataclasses.fields(kind)]
    else:
        names = getattr(kind, "_fields", []) if issubclass(kind, tuple) else []
    return list(filter(test_for, names))


def parameters(function: Any, args: Iterable[object]) -> Iterator[Entry]:
    """Gives the positional arguments of a call their names."""
    while isinstance(function, functools.partial):
        function, args = function.func, [*function.args, *args]
    if isinstance(function, types.MethodType):
        function, args = function.__func__, [None, *args]
    if isinstance(function, types.FunctionType):
        code = function.__code__
        yield from zip(code.co_varnames[: code.co_argcount], args)


def defaults(function: types.FunctionType) -> Iterator[Entry]:
    names = function.__code__.co_varnames[: function.__code__.co_argcount]
    return zip(reversed(names), reversed(function.__defaults__ or ()))


@functools.lru_cache(maxsize=4096)
def in_code(tree: ast.AST) -> list[tuple[str, int]]:
    """The name and the line of each credential that is written out in this code."""
    return [
        (name, value.lineno)
        for node in ast.walk(tree)
        for target, value in bindings_by(node)
        for name, _ in among([(name_of(target), literal_of(value))])
    ]


def bindings_by(node: ast.AST) -> Iterator[tuple[object, ast.expr]]:
    if isinstance(node, ast.Assign):
        yield from ((target, node.value) for target in node.targets)
    elif isinstance(node, ast.AnnAssign) and node.value:
        yield node.target, node.value
    elif isinstance(node, ast.keyword):
        yield node, node.value
    elif isinstance(node, ast.Dict) and len(node.keys) <= MOST_KEYS:
        yield from zip(node.keys, node.values)
    elif isinstance(node, source_code.FUNCTIONS):
        given = node.args
        yield from zip([*given.posonlyargs, *given.args][::-1], given.defaults[::-1])
        pairs = zip(given.kwonlyargs, given.kw_defaults)
        yield from ((name, value) for name, value in pairs if value)
    elif isinstance(node, ast.Call) and len(node.args) == 2:
        if name_of(node.func) in ("get", "getenv", "setdefault"):
            yield node.args[0], node.args[1]


def name_of(node: object) -> str:
    if isinstance(node, ast.Subscript):
        node = node.slice
    if isinstance(node, ast.Constant):
        return node.value if isinstance(node.value, str) else ""
    names = (getattr(node, field, None) for field in ("id", "attr", "arg"))
    return next(filter(None, names), "")


def literal_of(node: ast.expr) -> object:
    if isinstance(node, (ast.List, ast.Tuple, ast.Set, ast.Dict)):
        items = node.values if isinstance(node, ast.Dict) else node.elts
        return [one.value for one in items if isinstance(one, ast.Constant)]
    return node.value if isinstance(node, ast.Constant) else None
