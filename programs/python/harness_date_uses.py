"""Finds the readings of the date that surely reach only a log, a duration or a seed.

Any other reading is checked by running the function again (`harness_clock`). That is skipped where
possible, because slow functions are often timed, and because a seed does change the result.
"""

import ast
import re
from collections.abc import Iterator
from functools import cache
from typing import Any

# These return the present time, whatever their arguments.
PRESENT = ("now", "today", "utcnow")
# These of the module `time` do so if they get no more than so many arguments.
TIMESTAMPS = {"time": 0, "time_ns": 0, "clock_gettime": 1, "clock_gettime_ns": 1}
CALENDAR = {"asctime": 0, "ctime": 0, "gmtime": 0, "localtime": 0, "strftime": 1}
OWNERS = ("Timestamp", "date", "datetime", "time")

SEEDERS = r"(.*_)?seed|Random|RandomState|SeedSequence|default_rng|MT19937|PCG64"
SEED_VARIABLES = r"(?i)(.*_)?seed_?\d*"
LOG_METHODS = ("critical", "debug", "error", "exception", "info", "warn", "warning")
STREAMS = ("stderr", "stdout")
# These pass on what they get, and keep nothing.
CONVERSIONS = (*CALENDAR, "float", "format", "fromtimestamp", "int", "round", "str")
EXPRESSIONS = (
    *(ast.Attribute, ast.BinOp, ast.FormattedValue, ast.JoinedStr),
    *(ast.Subscript, ast.Tuple, ast.keyword),
)
FUNCTIONS = (ast.AsyncFunctionDef, ast.FunctionDef, ast.Lambda)


@cache
def nodes_of(source: str) -> list[Any]:
    """Each has its `parent`, and what was imported under another name has its own again."""
    nodes: list[Any] = list(ast.walk(ast.parse(source)))
    renamed = {one.asname: one.name for one in nodes if isinstance(one, ast.alias)}
    nodes[0].parent = None
    for node in nodes:
        if isinstance(node, ast.Name):
            node.id = renamed.get(node.id, node.id)
        for child in ast.iter_child_nodes(node):
            vars(child)["parent"] = node
    return nodes


def ancestors(node: Any) -> Iterator[Any]:
    while node := node.parent:
        yield node


def name_of(node: Any) -> str:
    """The last name of a variable, an attribute or a parameter. Empty for other nodes."""
    fields = vars(node)
    return fields.get("id") or fields.get("attr") or fields.get("arg") or ""


def is_timestamp(node: Any) -> bool:
    """Whether it is a call that returns the present time itself."""
    if not isinstance(node, ast.Call):
        return False
    name = name_of(node.func)
    return name in PRESENT or len(node.args) <= TIMESTAMPS.get(name, -1)


def is_reading(node: Any) -> bool:
    if isinstance(node, ast.Call):
        function = node.func
        owner = name_of(getattr(function, "value", function))
        is_of_time = owner in ("time", *CALENDAR)
        if is_of_time and len(node.args) <= CALENDAR.get(name_of(function), -1):
            return True
        # numpy and pandas parse these texts.
        texts = [one.value for one in node.args[:1] if isinstance(one, ast.Constant)]
        return is_timestamp(node) or texts in (["now"], ["today"])

    # The function may be called elsewhere, as in `default_factory=date.today`.
    if isinstance(node, ast.Attribute) and name_of(node.value) in OWNERS:
        is_called = getattr(vars(node)["parent"], "func", None) is node
        return node.attr in (*PRESENT, *TIMESTAMPS) and not is_called
    return False


def is_seeding(node: Any) -> bool:
    if isinstance(node, ast.keyword):
        return node.arg in ("random_state", "seed")
    return isinstance(node, ast.Call) and bool(
        re.fullmatch(SEEDERS, name_of(node.func))
    )


def is_log(node: Any) -> bool:
    if not isinstance(node, ast.Call):
        return False
    name = name_of(node.func)
    if name == "print":
        files = [one.value for one in node.keywords if one.arg in ("file", None)]
        return all(name_of(one) in STREAMS for one in files)
    if not isinstance(node.func, ast.Attribute):
        return False
    is_of_stream = name_of(node.func.value) in STREAMS
    return name in LOG_METHODS or (name == "write" and is_of_stream)


def is_binding(node: Any) -> bool:
    return isinstance(node, ast.arg) or isinstance(vars(node).get("ctx"), ast.Store)


@cache
def variables_of(function: Any) -> set[str]:
    bound, declared = set(), set()
    for node in ast.walk(function):
        if isinstance(node, (ast.Global, ast.Nonlocal)):
            declared.update(node.names)
        elif isinstance(node, (ast.Name, ast.arg)) and is_binding(node):
            owner = next(one for one in ancestors(node) if type(one) in FUNCTIONS)
            if owner is function:
                bound.add(name_of(node))
    return bound - declared


def function_of(variable: Any) -> Any:
    """The function that it belongs to. None for a global variable, or for an attribute."""
    if isinstance(variable, ast.Attribute):
        return None
    functions = (one for one in ancestors(variable) if isinstance(one, FUNCTIONS))
    name = name_of(variable)
    return next((one for one in functions if name in variables_of(one)), None)


class Uses:
    def __init__(self, sources: list[str]) -> None:
        """`sources` is all of the user's code, because it shares global variables."""
        self.sources = sources
        self.followed: set[Any] = set()

    def mentions(self, variable: Any) -> list[Any]:
        name = name_of(variable)
        function = function_of(variable)
        sources = [one for one in self.sources if name in one]
        return [
            node
            for source in sources
            for node in nodes_of(source)
            if isinstance(node, (ast.Attribute, ast.Name, ast.arg))
            and name_of(node) == name
            and function_of(node) is function
        ]

    def is_moment(self, node: Any) -> bool:
        """Whether its value is always a reading of the clock."""
        if not isinstance(node, ast.Name):
            return is_timestamp(node)
        statements = [one.parent for one in self.mentions(node) if is_binding(one)]
        return bool(statements) and all(
            isinstance(one, ast.Assign) and is_timestamp(one.value)
            for one in statements
        )

    def is_duration(self, node: Any) -> bool:
        is_difference = isinstance(node, ast.BinOp) and isinstance(node.op, ast.Sub)
        return is_difference and all(map(self.is_moment, [node.left, node.right]))

    def is_harmless(self, value: Any) -> bool:
        """Whether this expression can reach only a log, a duration or a seed."""
        user = value.parent
        if is_log(user) or self.is_duration(user):
            return True
        if any(map(is_seeding, ancestors(value))):
            return True

        if isinstance(user, ast.Assign) and value is user.value:
            return all(map(self.is_harmless_variable, user.targets))
        if isinstance(user, (ast.AnnAssign, ast.For, ast.comprehension)):
            is_stored = value in (vars(user).get("value"), vars(user).get("iter"))
            return is_stored and self.is_harmless_variable(user.target)

        if isinstance(user, ast.Call):
            is_passed_on = value is user.func or name_of(user.func) in CONVERSIONS
        else:
            is_passed_on = isinstance(user, EXPRESSIONS)
        return is_passed_on and self.is_harmless(user)

    def is_harmless_variable(self, target: Any) -> bool:
        # Scripts often return their seed too.
        if re.fullmatch(SEED_VARIABLES, name_of(target)):
            nodes = (node for source in self.sources for node in nodes_of(source))
            if any(map(is_seeding, nodes)):
                return True

        # An attribute can leave with its object.
        is_of_class = isinstance(getattr(target.parent, "parent", None), ast.ClassDef)
        if not isinstance(target, ast.Name) or is_of_class:
            return False
        if target in self.followed:
            return True
        self.followed.add(target)
        mentions = self.mentions(target)
        return all(is_binding(one) or self.is_harmless(one) for one in mentions)


def readings_in(source: str) -> list[Any]:
    return list(filter(is_reading, nodes_of(source)))


def first_doubtful_line(source: str, sources: list[str]) -> int | None:
    """The first line of `source` whose reading of the date may reach a result."""
    doubtful = [
        one for one in readings_in(source) if not Uses(sources).is_harmless(one)
    ]
    return min((one.lineno for one in doubtful), default=None)


def is_harmless_line(source: str, line: int, sources: list[str]) -> bool:
    """For a line that is known to have read the date."""
    found = [one for one in readings_in(source) if one.lineno <= line <= one.end_lineno]
    return bool(found) and all(Uses(sources).is_harmless(one) for one in found)
