"""Decides which environment variables travel, and finds copies of the others in pickles.

Tasks get a variable if the user lists it in `environment=`, or if calls read it and its value is
one that the script has set. A value that the script has read by the variable's name is its own
data. Any other inherited value must not leave this machine.
"""

import ast
import contextlib
import functools
import os
import re
import sys
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass
from typing import Any

from .. import _FIRST_ENVIRONMENT
from .._guest import loading
from . import credentials
from .identifiers import COMPUTED, mentioned, path_of

# Stands for a name of a variable that is not a literal.
ANY_VARIABLE = "*"
# The names in `os` that lead to the environment.
ACCESSORS = frozenset({"environ", "environb", "getenv", "getenvb"})
# Shorter text can equal a variable by chance. Of longer text, the beginning is compared. Bytes.
SHORTEST_MATCH, LONGEST_MATCH = 8, 64
# Programs get the values of these from the system too.
DESCRIPTIVE = re.compile(r"(COMPUTER|HOST|LOG|USER)NAME|HOST|LANG|LC_\w+|TZ|USER")
# Between a name and its value: in an assignment, in a `repr` or JSON, and in a pickle. There it is
# MEMOIZE, an opcode with a length, and possibly a FRAME (see `pickletools`).
SEPARATOR = rb"""(?:=|['"][:,] ?b?['"]|\x94.{2,14})"""


class TaskEnvironment:
    """Is pickled in place of the `environ` of `from os import environ`."""

    def __reduce__(self) -> Any:
        return loading.attribute_of, ("os", "environ")


TASK_ENVIRONMENT = TaskEnvironment()


@dataclass(frozen=True)
class Use:
    """What an expression does with a variable."""

    name: str
    # "read", "set", "default" or "delete".
    kind: str
    # The literal that it sets.
    value: object = COMPUTED


def uses_in(trees: Iterable[ast.AST]) -> list[Use]:
    return [use for tree in trees if mentioned(tree) & ACCESSORS for use in uses(tree)]


def uses(tree: ast.AST) -> Iterator[Use]:
    # `ast.walk` comes to a node after the expression that it is a part of.
    understood: set[ast.AST] = set()
    values: dict[ast.AST, ast.AST] = {}
    for node in ast.walk(tree):
        if isinstance(node, ast.Assign):
            values |= dict.fromkeys(node.targets, node.value)
        elif isinstance(node, ast.Subscript) and is_environ(node.value):
            understood.add(node.value)
            kind = {ast.Load: "read", ast.Store: "set"}.get(type(node.ctx), "delete")
            yield use_of(node.slice, kind, values.get(node))
        elif isinstance(node, ast.Compare) and is_environ(node.comparators[0]):
            understood.add(node.comparators[0])
            yield use_of(node.left, "read")
        elif isinstance(node, ast.Call) and (found := uses_by_call(node)):
            understood.update(ast.walk(node.func))
            yield from found
        elif isinstance(node, (ast.Name, ast.Attribute)) and node not in understood:
            if path_of(node)[0] in ACCESSORS:
                yield Use(ANY_VARIABLE, "read")
        elif isinstance(node, ast.alias) and node.asname and node.name in ACCESSORS:
            yield Use(ANY_VARIABLE, "read")


def is_environ(node: ast.AST) -> bool:
    return isinstance(node, (ast.Name, ast.Attribute)) and path_of(node)[0] == "environ"


def uses_by_call(call: ast.Call) -> list[Use]:
    path, (key, value, *_) = path_of(call.func), [*call.args, None, None]
    if path[:1] == ["getenv"] or path[:2] in (["get", "environ"], ["pop", "environ"]):
        return [use_of(key, "read")]
    if path[:2] == ["setdefault", "environ"]:
        return [use_of(key, "read"), use_of(key, "default", value)]
    if path[:2] != ["update", "environ"]:
        return []
    pairs = [*zip(key.keys, key.values)] if isinstance(key, ast.Dict) else []
    pairs += [(ast.Constant(one.arg), one.value) for one in call.keywords if one.arg]
    return [use_of(name, "set", one) for name, one in pairs] or [use_of(None, "set")]


def use_of(key: ast.AST | None, kind: str, value: ast.AST | None = None) -> Use:
    name = str(key.value) if isinstance(key, ast.Constant) else ANY_VARIABLE
    return Use(name, kind, value.value if isinstance(value, ast.Constant) else COMPUTED)


@functools.cache
def inherited() -> dict[str, str]:
    """Only Linux keeps the variables that a process has started with (proc_pid_environ(5))."""
    with contextlib.suppress(OSError), open("/proc/self/environ", "rb") as file:
        pairs = (one.partition("=") for one in os.fsdecode(file.read()).split("\0"))
        return {name: value for name, _, value in pairs}
    return _FIRST_ENVIRONMENT


def has_set(use: Use) -> bool:
    """Whether the variable's value comes from this statement, which may never have run."""
    if use.kind not in ("set", "default") or use.name not in os.environ:
        return False
    value = os.environ[use.name]
    if use.value is not COMPUTED:
        return value == use.value
    first = (inherited() if use.kind == "set" else _FIRST_ENVIRONMENT).get(use.name)
    return value != first and not (
        first and len(first) >= SHORTEST_MATCH and first in value
    )


class Variables:
    """The environment variables that some calls need."""

    def __init__(self, code: list[ast.AST], scripts: list[ast.Module]) -> None:
        in_tasks = uses_in(code)
        changed = {use.name for use in in_tasks if use.kind in ("set", "delete")}
        self.read = {use.name for use in in_tasks if use.kind == "read"}
        self.read -= changed - {ANY_VARIABLE}
        self.in_scripts = uses_in(scripts)

    def sort(self, listed: Collection[str]) -> tuple[dict[str, str], list[str]]:
        """The variables that travel, and the names of others that the calls would read.

        The second list has `ANY_VARIABLE` if the user has to say which ones the calls read.
        """
        own = {use.name for use in self.in_scripts if has_set(use)}
        present = {name for name in {*self.read, *listed} if name in os.environ}
        sent = {name: os.environ[name] for name in sorted(present & {*own, *listed})}
        if ANY_VARIABLE in self.read:
            first = _FIRST_ENVIRONMENT
            new = (name for name in os.environ if os.environ[name] != first.get(name))
            present |= own | {one for one in new if not one.startswith("MANYHANDS_")}
            if not listed and present <= sent.keys():
                present.add(ANY_VARIABLE)
        return sent, sorted(present - sent.keys())


@functools.cache
def copy_pattern() -> tuple[re.Pattern[bytes], list[str]]:
    """Matches copies of inherited variables. Each branch ends with a group for its variable."""
    branches, names = [b"(?!)"], []
    for name, value in _FIRST_ENVIRONMENT.items():
        for pattern in patterns_of(name, value):
            branches.append(pattern + b"()")
            names.append(name)
    # Without the first branch, `re` skips quickly to the bytes with which a match can begin.
    return re.compile(b"|".join(branches[1:] or branches), re.DOTALL), names


def patterns_of(name: str, value: str) -> Iterator[bytes]:
    key, data = (text.encode(errors="surrogatepass") for text in (name, value))
    start = re.escape(data[:LONGEST_MATCH])
    if data and len(key + data) >= SHORTEST_MATCH:
        yield re.escape(key) + SEPARATOR + start
    if len(data) < SHORTEST_MATCH or os.path.exists(value):
        return
    is_secret = credentials.is_secret_variable(name, value)
    is_word = value.isalpha() or value.isdecimal()
    if is_secret and not is_word:
        yield start
    elif is_secret or not (is_word or DESCRIPTIVE.fullmatch(name)):
        # In a pickle, a string follows its length, so this matches only a whole string.
        length = len(data).to_bytes(1 if len(data) < 256 else 4, "little")
        yield re.escape(length) + start


def copied_in(pickled: bytes) -> set[str]:
    """The inherited variables whose values are in a pickle."""
    pattern, names = copy_pattern()
    return {names[(found.lastindex or 0) - 1] for found in pattern.finditer(pickled)}


def unnamed(names: Iterable[str], trees: Iterable[ast.AST]) -> list[str]:
    """Those that this code does not name, unless the script has their value from elsewhere."""
    texts = frozenset[str]().union(*map(strings_in, trees))
    # The pickle of a `Path` has its parts, and environments are often named after such a folder.
    paths = [os.getcwd(), os.path.expanduser("~"), sys.prefix, *sys.path]
    given = "\0".join(map(str, [*sys.argv, *paths]))
    # Windows has all names in upper case (`os.environ`).
    known = {text.upper() for text in texts} if os.name == "nt" else texts
    values = {name: _FIRST_ENVIRONMENT[name] for name in names if name not in known}
    return sorted(
        name
        for name, value in values.items()
        if len(value) < SHORTEST_MATCH or not (value in texts or value in given)
    )


@functools.lru_cache(maxsize=1024)
def strings_in(tree: ast.AST) -> frozenset[str]:
    """Its literal strings, its keywords, and the names in strings for `os.path.expandvars`."""
    found: set[str] = set()
    for node in ast.walk(tree):
        if isinstance(node, ast.Constant) and isinstance(node.value, (str, bytes)):
            text = node.value
            text = text.decode("latin-1") if isinstance(text, bytes) else text
            found.update([text], re.findall(r"\$\{?(\w+)", text))
        elif isinstance(node, ast.keyword) and node.arg:
            found.add(node.arg)
    return frozenset(found)
