"""Reads what `_guest.task.run` has written. It comes from strangers."""

import abc
import builtins
import contextlib
import functools
import json
import reprlib
import warnings
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

from .. import _hints
from .._capture import package_plan, source_code
from .._capture.pickling import Pickles
from .._check.differences import STRICT
from .._errors import Error, RemoteError, RemoteTraceback, ResultDiffers, UnknownClass
from .._guest import pieces
from .._guest.errors import slots_of
from .._guest.loading import call_all
from .._guest.obstacles import TOPICS
from .._guest.stand_ins import IN_SCRIPT
from .._paths import NO_HOME
from . import classes, console
from .console import printable
from .decoding import Decoder

SCALARS = (type(None), bool, int, float, str, bytes)
MALFORMED = "a result is not in the format that this client's tasks write"
SIMULATED = (
    "reads the clock, which is simulated on volunteers: it advances by 1 ms at each reading, "
    "so durations and time limits count readings. Measure time in your script, and limit a "
    "search by its number of steps"
)
MOST_TIMING_FUNCTIONS = 10

# The names of the functions that have had this warning.
timing_functions: set[str] = set()


@dataclass(frozen=True)
class Call:
    """A function of None is the one that `map` was given."""

    function: Any
    args: tuple[Any, ...]
    kwargs: dict[str, Any]

    @property
    def input(self) -> object:
        if self.kwargs:
            return self.args, self.kwargs
        return self.args[0] if len(self.args) == 1 else self.args

    @property
    def count(self) -> int:
        return len(self.args[0]) if self.function is call_all else 1

    def unwrapped(self, mapped: object) -> "Call":
        """The user's call, without the wrappers of joblib and `functools.partial`."""
        function = mapped if self.function is None else self.function
        args, kwargs = self.args, self.kwargs
        if function is call_all:
            function, args, kwargs = args[0][0]
        while isinstance(function, functools.partial):
            args, kwargs = (*function.args, *args), {**function.keywords, **kwargs}
            function = function.func
        return Call(function, args, kwargs)

    def separated(self, mapped: object) -> "Iterator[Call]":
        """The user's calls, of which a batch of joblib and a piece of `_auto` have several."""
        function = mapped if self.function is None else self.function
        is_partial = isinstance(function, functools.partial)
        inner = self.unwrapped(mapped) if is_partial else self
        if function is call_all:
            yield from (Call(*row) for row in self.args[0])
        elif inner.function is pieces.run:
            yield from (
                Call.of_row(inner.args[0], row, inner.args[2]) for row in inner.args[1]
            )
        else:
            yield Call(function, self.args, self.kwargs)

    @staticmethod
    def of_row(function: Any, row: Any, kwargs: Any) -> "Call":
        """One call of an `_auto.placing.Piece`."""
        if function is pieces.call:
            return Call(*row)
        # Reading an iterator would leave the call without its arguments.
        is_whole = kwargs is None or isinstance(row, Iterator)
        return Call(function, (row,) if is_whole else tuple(row), kwargs or {})

    def spelled(self, mapped: object) -> str:
        call = self.unwrapped(mapped)
        given = [*map(reprlib.repr, call.args)]
        given += [f"{key}={reprlib.repr(one)}" for key, one in call.kwargs.items()]
        text = f"{getattr(call.function, '__name__', 'f')}({', '.join(given)})"
        is_batch = self.function is call_all and len(self.args[0]) > 1
        return f"joblib's batch from {text} on" if is_batch else text


def by_key(output: bytes) -> dict[bytes, bytes]:
    pairs = (line.partition(b" ") for line in output.splitlines())
    return {key: answer for key, _, answer in pairs}


def value_of(
    answer: bytes,
    call: Call | None,
    pickles: Pickles,
    *,
    is_new: bool = True,
    has_flags: bool = False,
) -> Any:
    """Returns the function's value, or raises its exception. A new answer shows its output."""
    value, error, output = read(answer, call, pickles, has_flags=has_flags)
    for show in output if is_new else []:
        show()
    if error is not None:
        raise error
    return value


def read(
    answer: bytes, call: Call | None, pickles: Pickles, *, has_flags: bool
) -> tuple[Any, Exception | None, list[Callable[[], object]]]:
    """The value, the exception, and the functions that show the call's output."""
    output: list[Callable[[], object]] = []
    try:
        data = json.loads(answer)
        if "initializer" in data and not pickles.has_shown_initializer:
            output.append(lambda: setattr(pickles, "has_shown_initializer", True))
            output += console.prepare(data["initializer"], pickles)
        if "output" in data:
            output += console.prepare(data["output"], pickles)
        if has_obstacle(data):
            return None, refusal_of(data["obstacle"], call, pickles, has_flags), output
        if "clock" in data:
            output.append(functools.partial(warn_of_clock, str(data["clock"])))
        if "value" in data:
            return Decoder(pickles.classes).decode(data["value"]), None, output
        error = exception_of(data["error"], call, pickles, has_flags=has_flags)
        return None, error, output
    except UnknownClass as unknown:
        return None, TypeError(printable(str(unknown))), output
    except ImportError as missing:
        raise Error(f"a result is an array: install {missing.name}") from missing
    except Exception as wrong:  # noqa: BLE001
        # The message of the cause may quote the result.
        cause = ValueError(printable(f"{type(wrong).__name__}: {wrong}"[:500]))
        raise Error(MALFORMED) from cause


def has_obstacle(data: dict[str, Any]) -> bool:
    """See `_guest.wire`."""
    if "variants" not in data:
        return "obstacle" in data
    return any(STRICT.first_difference(data["value"], one) for one in data["variants"])


def refusal_of(
    obstacle: list[Any], call: Call | None, pickles: Pickles, has_flags: bool
) -> ResultDiffers:
    topic, reason, place = (printable(str(one)[:500]) for one in obstacle)
    where = "--where auto" if has_flags else 'where="auto"'
    lines = [f"a call may have another value on volunteers: {reason}."]
    if place:
        lines.append(f"  {pickles.translate(place)}")
    if call:
        lines.append(f"  The input was: {reprlib.repr(call.input)}")
    lines.append(f"To run such calls on this machine, pass {where}.")
    if topic in TOPICS:
        lines[-1] += " " + _hints.accepting(topic, has_flags=has_flags)
    error = ResultDiffers("\n".join(lines))
    if call:
        vars(error)["input"] = call.input
    return error


def warn_of_clock(function: str) -> None:
    name = printable(function[:80])
    if name not in timing_functions and len(timing_functions) < MOST_TIMING_FUNCTIONS:
        timing_functions.add(name)
        warnings.warn_explicit(f"{name} {SIMULATED}", RuntimeWarning, "manyhands", 0)


def exception_of(
    data: dict[str, Any], call: Call | None, pickles: Pickles, *, has_flags: bool
) -> Exception:
    """Its class is one that is loaded already. Only a built-in class has its `__init__` run."""
    name, decoder = str(data["class"]), Decoder(pickles.classes, printable)
    # Version 0.3.0 sent neither a message nor a qualified name.
    message = printable(str(data.get("message", "")))
    try:
        args = decoder.decode(data["args"])
    except UnknownClass:
        args = (message,)
    if type(args) is not tuple:
        raise TypeError("the arguments of an exception must be a tuple")
    # `str` would call the methods of the user's classes.
    listed = message if decoder.instances else printable(", ".join(map(str, args)))
    error: Exception = RemoteError(f"{printable(name)}: {listed}")
    module, _, last = name.rpartition(".")
    kind = classes.find(module, data.get("qualname", last), pickles.classes)
    kind = kind or classes.find(module, last, pickles.classes)
    if kind and issubclass(kind, Exception):
        with contextlib.suppress(TypeError, ValueError, OverflowError):
            shown = message if "message" in data else listed
            error = rebuild(kind, args, shown, pickles.classes)
    if "setup" in data and not isinstance(error, Error):
        # No call can run, and callers expect `Error` from a job that has failed as a whole.
        error = as_remote(error, message)
    text = "\n" + printable(pickles.translate(str(data["traceback"])))
    for attribute, value in data.get("attributes", {}).items():
        try:
            set_attribute(error, attribute, decoder.decode(value))
        except (UnknownClass, AttributeError):
            text += f"Its attribute {printable(attribute)} cannot travel back.\n"
    if kind in (ImportError, ModuleNotFoundError) and isinstance(error, ImportError):
        explain_import(error, pickles, has_flags=has_flags)
    if kind is RuntimeError and message == "Could not determine home directory.":
        option = _hints.option("files", "PATH", has_flags=has_flags)
        error.args = (f"{message} On volunteers, {NO_HOME}, and add {option}",)
    if kind is OverflowError and "convert to C long" in message:
        text += (
            "numpy's default integers have 32 bits on volunteers: use dtype=np.int64.\n"
        )
    if kind is MemoryError:
        more = _hints.limits({"memory": "1GiB"}, has_flags=has_flags)
        text += f"Tasks get more memory with {more}.\n"
    if call:
        vars(error)["input"] = call.input
        text += f"The input was: {reprlib.repr(call.input)}"
    object.__setattr__(error, "__cause__", RemoteTraceback(text))
    return error


def rebuild(
    kind: Any, args: tuple[Any, ...], message: str, sent: dict[str, type]
) -> Exception:
    """Raises `TypeError` if that would run code of the class."""
    # A constructor may go through an argument, such as a range of any length.
    given = args[:1] if issubclass(kind, SyntaxError) else args
    scalars = given if all(type(one) in SCALARS for one in given) else ()
    if any(one is kind for one in vars(builtins).values()):
        error: Exception = kind(*scalars)
    elif kind in sent.values():
        error = classes.new_exception(kind, scalars)
    else:
        error = classes.new_exception(remote_class(kind), scalars)
        vars(error)["__message__"] = message
    vars(BaseException)["args"].__set__(error, args)
    return error


def as_remote(error: Exception, message: str) -> Exception:
    """The same exception as a `RemoteError`. A built-in one keeps its class too."""
    kind: type = type(error)
    if kind.__module__ == "builtins" and all(
        type(one) in SCALARS for one in error.args
    ):
        with contextlib.suppress(TypeError, ValueError, OverflowError):
            return remote_class(kind)(*error.args)
    return RemoteError(f"{kind.__name__}: {message}")


@functools.cache
def remote_class(kind: type[Exception]) -> type[Exception]:
    """A subclass of both an imported exception and `RemoteError`."""
    has_no_hook = classes.is_inherited(
        kind, "__init_subclass__", ("builtins", "typing")
    )
    # A result must not pose as one of our own errors, such as `VerificationFailed`.
    is_ours = kind.__module__.partition(".")[0] == "manyhands"
    if is_ours or not has_no_hook or type(kind) not in (type, abc.ABCMeta):
        raise TypeError(f"{kind.__name__} cannot be subclassed safely")
    members = {
        "__module__": kind.__module__,
        "__qualname__": kind.__qualname__,
        # The class's own method may need attributes that could not travel.
        "__str__": lambda self: (
            vars(self)["__message__"]
            if "__message__" in vars(self)
            else kind.__str__(self)
        ),
        # Pickle cannot find this class by its name.
        "__reduce__": lambda self: (RemoteError, (f"{kind.__name__}: {self}",)),
    }
    return type(kind.__name__, (kind, RemoteError), members)


def explain_import(error: Any, pickles: Pickles, *, has_flags: bool) -> None:
    """Adds to the message where the user imports the module, and what to do."""
    if type(error.name) is str and type(error.msg) is str:
        message = printable(pickles.translate(error.msg))
        if place := source_code.place_of_import(error.name.partition(".")[0]):
            message = message.replace(IN_SCRIPT, place, 1)
        if isinstance(error, ModuleNotFoundError) and (
            advice := package_plan.advice(error.name, has_flags=has_flags)
        ):
            message += f". {advice}"
        error.msg, error.args = message, (message,)


def set_attribute(error: Exception, name: str, value: Any) -> None:
    """Sets only data, and only such that Python can print the exception."""
    kind = type(error)
    if slot := slots_of(kind).get(name):
        # Python draws a line as long as the offsets of a `SyntaxError` say.
        is_long = (
            name.endswith("offset") and type(value) is int and abs(value) > 1 << 16
        )
        if isinstance(value, slot) and not (is_long and slot is int):
            # `OSError` prints a `filename` that is set, even to None.
            if value is not None or not hasattr(error, name):
                object.__setattr__(error, name, value)
    elif name == "__notes__":
        if type(value) is list and all(type(note) is str for note in value):
            vars(error)[name] = value
    elif not name.startswith("__") and not is_method(kind, name):
        vars(error)[printable(name)] = value


def is_method(kind: type, name: str) -> bool:
    members = (vars(base).get(name) for base in kind.__mro__)
    return any(callable(one) or type(one) is classmethod for one in members)
