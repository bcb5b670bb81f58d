"""Stand-ins for what cannot be imported there.

A stand-in raises the import's error when a call uses it. Stand-ins never enter `sys.modules`,
and code that handles `ImportError` gets none, so fallbacks work as without the module.
"""

from __future__ import annotations

import dis
import io
import sys
import types
from _pickle import Unpickler

from . import state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from typing import Any, NoReturn

# The place of an import that ran on the user's machine. The client fills in its line.
IN_SCRIPT = "in your script"
# The modules that start calls and imports: `task`, and `loading` by its pickled name.
LOADERS = ("manyhands._guest.task", "manyhands._task")
# Operations that a module's top level may apply to a stand-in. The result is one again.
DEFERRED = "call getitem setitem neg pos abs invert".split() + [
    side + name
    for name in "add sub mul matmul truediv floordiv mod pow and or xor lshift rshift".split()
    for side in ("", "r")
]
# These need a real answer.
REFUSED = """bool len iter next reversed contains delitem int float complex index round str repr
format bytes fspath lt le gt ge enter exit instancecheck subclasscheck reduce_ex array""".split()
# A stand-in cannot have been meant to change these.
IMMUTABLE = (
    type(None),
    int,
    float,
    complex,
    str,
    bytes,
    slice,
    type,
    types.FunctionType,
)


class FailedImport:
    def __init__(self, module: str, place: str, error: ImportError) -> None:
        self.module, self.place, self.error = module, place, error

    def error_for(self, used: str) -> ImportError:
        kind = (
            ModuleNotFoundError
            if isinstance(self.error, ModuleNotFoundError)
            else ImportError
        )
        return kind(
            f"{used} is used, but volunteers cannot import {self.module} ({self.place}): "
            f"{self.error}",
            name=self.error.name,
        )


class StandIn:
    """Its attributes are stand-ins too, as `from a import b` and annotations need."""

    def __init__(self, name: str, failed: FailedImport) -> None:
        vars(self).update(_stand_in=(name, failed))

    def __getattr__(self, attribute: str) -> StandIn:
        if attribute.startswith("__") and attribute != "__version__":
            raise AttributeError(attribute)
        name, failed = vars(self)["_stand_in"]
        return StandIn(f"{name}.{attribute}", failed)

    def __setattr__(self, attribute: str, value: object) -> None:
        require_top_level(self)

    # `typing` hashes and compares the types in an annotation.
    def __hash__(self) -> int:
        require_top_level(self)
        return 0

    def __eq__(self, other: object) -> bool:
        if not is_called_by("typing"):
            fail(self)
        return self is other

    def __mro_entries__(self, _: object) -> tuple[type]:
        """A class may derive from it, but cannot have instances."""
        methods = {
            "__new__": lambda *_, **__: fail(self),
            "__init_subclass__": lambda *_, **__: None,
        }
        return (type("StandIn", (), methods),)


class PartialModule:
    """A package of which only some modules cannot be imported."""

    def __init__(self, module: object, stand_ins: dict[str, object]) -> None:
        vars(self).update(stand_ins, _partial_module=module)

    def __getattr__(self, name: str) -> object:
        return getattr(self._partial_module, name)

    def __setattr__(self, name: str, value: object) -> None:
        setattr(self._partial_module, name, value)


def fail(stand_in: StandIn, *_: object, **__: object) -> NoReturn:
    name, failed = vars(stand_in)["_stand_in"]
    raise failed.error_for(name) from failed.error


def defer(stand_in: StandIn, /, *args: object, **kwargs: object) -> StandIn:
    """Lets a top level run `@numba.njit` or `matplotlib.use("Agg")`, but not `fill(GRID)`."""
    require_top_level(stand_in)
    # As in `rcParams.update({…})`, such a method only reads its argument.
    is_update = vars(stand_in)["_stand_in"][0].endswith(".update")
    if not is_update and not is_immutable((*args, *kwargs.values())):
        fail(stand_in)
    return stand_in


def is_immutable(value: object) -> bool:
    if type(value) is tuple:
        return all(map(is_immutable, value))
    return isinstance(value, (*IMMUTABLE, StandIn))


operations: dict[str, Callable[..., object]] = {
    **dict.fromkeys(DEFERRED, defer),
    **dict.fromkeys(REFUSED, fail),
}
for operation, method in operations.items():
    setattr(StandIn, f"__{operation}__", method)


def user_frames() -> Iterator[types.FrameType]:
    """The frames of the running call or import, innermost first."""
    frame: types.FrameType | None = sys._getframe()
    while frame:
        is_loader = frame.f_globals.get("__name__") in LOADERS
        is_hook = is_loader and frame.f_code.co_name == "import_or_stand_in"
        if is_loader and not is_hook:
            return
        # The handlers in importlib raise the error again.
        is_importlib = frame.f_code.co_filename.startswith("<frozen importlib.")
        if frame.f_globals is not globals() and not is_hook and not is_importlib:
            yield frame
        frame = frame.f_back


def is_called_by(module: str) -> bool:
    return any(frame.f_globals.get("__name__") == module for frame in user_frames())


def require_top_level(stand_in: StandIn) -> None:
    if not any(frame.f_code.co_name == "<module>" for frame in user_frames()):
        fail(stand_in)


def is_importing(frame: types.FrameType) -> bool:
    return dis.opname[frame.f_code.co_code[frame.f_lasti]] == "IMPORT_NAME"


def blocks_around(frame: types.FrameType) -> set[str]:
    """Has "try" if the running instruction is in such a statement, and likewise "with"."""
    code, at = frame.f_code, frame.f_lasti
    if sys.version_info < (3, 11):
        kinds = {"SETUP_FINALLY": "try", "SETUP_WITH": "with"}
        steps = (one for one in dis.get_instructions(code) if one.opname in kinds)
        return {kinds[one.opname] for one in steps if one.offset < at < one.argval}
    # A handler is itself covered by the next outer one (CPython, InternalDocs/
    # exception_handling.md). Those of generators and comprehensions push no exception.
    bytecode: Any = dis.Bytecode(code)
    entries, found = bytecode.exception_entries, set()
    for _ in entries:
        entry = next((one for one in entries if one.start <= at < one.end), None)
        if entry is None:
            break
        at = entry.target
        if dis.opname[code.co_code[at]] == "PUSH_EXC_INFO":
            is_with = dis.opname[code.co_code[at + 2]] == "WITH_EXCEPT_START"
            found.add("with" if is_with else "try")
    return found


def may_handle_import_error(frame: types.FrameType) -> bool:
    names_it = not {"ImportError", "ModuleNotFoundError"}.isdisjoint(
        frame.f_code.co_names
    )
    if names_it:
        return bool(blocks_around(frame))
    return is_importing(frame) and "try" in blocks_around(frame)


def as_import_error(
    error: Exception, name: str, args: tuple[Any, ...]
) -> ImportError | None:
    """For a package that raises something else, as psutil does on an unknown platform.

    Errors in the user's own modules stay as they are, and so do those that a package may handle.
    """
    frame, is_relative = sys._getframe(2), len(args) > 3 and args[3]
    if is_relative or name.partition(".")[0] in state.own_modules:
        return None
    importer = frame.f_globals.get("__name__", "").partition(".")[0]
    is_at_own_top = importer in state.own_modules and frame.f_code.co_name == "<module>"
    if not is_at_own_top and importer != "manyhands":
        return None
    failure = ImportError(f"{type(error).__name__}: {error}", name=name)
    failure.__cause__ = error
    return failure


def for_statement(error: ImportError, name: str, args: tuple[Any, ...]) -> Any:
    """What a failed `__import__(name, *args)` returns instead, or None if it must raise."""
    frame = sys._getframe(2)
    if not is_importing(frame) or name.partition(".")[0] in state.absent_modules:
        return None
    if any(map(may_handle_import_error, user_frames())):
        return None
    scope, _, names, level = args
    if level:
        package = scope["__package__"].rsplit(".", level - 1)[0]
        name = f"{package}.{name}".rstrip(".")
    place = f'File "{frame.f_code.co_filename}", line {frame.f_lineno}'
    if not names:
        return for_module(name.partition(".")[0], {name: error}, place)
    if names == ("*",):
        # Without the names, a call could take a built-in function for one of the module.
        if name not in state.public_names:
            return None
        whole = StandIn(name, FailedImport(name, place, error))
        public = state.public_names[name]
        return types.SimpleNamespace(
            __all__=public, **{one: getattr(whole, one) for one in public}
        )
    failed = {}
    for one in names if name in sys.modules else []:
        try:
            state.real_import(name, None, None, [one])
        except ImportError as problem:
            failed[f"{name}.{one}"] = problem
    return for_module(name, failed or {name: error}, place)


def for_module(
    name: str, failed: dict[str, ImportError], place: str = IN_SCRIPT
) -> object:
    """`failed` has the errors of this module, or of modules below it."""
    if name in failed or name not in sys.modules:
        module, error = next(iter(failed.items()))
        return StandIn(name, FailedImport(module, place, error))
    below: dict[str, dict[str, ImportError]] = {}
    for module, error in failed.items():
        below.setdefault(module[len(name) + 1 :].partition(".")[0], {})[module] = error
    stand_ins = {one: for_module(f"{name}.{one}", below[one], place) for one in below}
    return PartialModule(sys.modules[name], stand_ins)


def for_variable(name: str, error: ImportError) -> StandIn:
    return StandIn(name, FailedImport(error.name or "its module", IN_SCRIPT, error))


class TolerantUnpickler(Unpickler):
    error: ImportError | None = None

    def find_class(self, module: str, name: str) -> Any:
        try:
            return super().find_class(module, name)
        except ImportError as error:
            self.error = error
            return StandIn(f"{module}.{name}", FailedImport(module, IN_SCRIPT, error))


def load(pickles: bytes, count: int = 1) -> Any:
    """The last of so many pickles. Raises `ImportError` if it has an instance of a stand-in."""
    unpickler = TolerantUnpickler(io.BytesIO(pickles))
    try:
        return [unpickler.load() for _ in range(count)][-1]
    except Exception as problem:
        if unpickler.error is None or isinstance(problem, state.Unfinished):
            raise
        raise unpickler.error from unpickler.error.__cause__
