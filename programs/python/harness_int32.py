"""Tells numpy's default integer from an int32 that was asked for, which must wrap around.

Here both are the same type, so an array does not show which was meant. After an overflow, this
module searches the code and its data for a name of int32. Without one, the type is the default.
"""

import gc
import re
import sys
from functools import cache
from types import CodeType, FrameType, FunctionType, ModuleType
from typing import Any

import harness
import harness_imports

AMBIGUOUS = (
    "a 32-bit integer of numpy overflows in {}. The function or its data uses int32, so "
    "volunteers cannot tell whether it should wrap around: compute with np.int64 there, "
    "and convert the result with astype(np.int32) if it should"
)
# Attributes and strings that give int32 on every machine, or a list of types that includes it.
INT32_NAMES = {"int32", "intc", "Int32Dtype", "c_int", "c_int32"}
TYPE_LISTS = {"typecodes", "sctypes", "sctypeDict"}
# Attributes by which numpy, scipy and scikit-learn give int32 on every machine.
INT32_RESULTS = {
    *("connected_components", "fcluster", "fit_predict", "frexp"),
    *("indptr", "labels_", "simplices", "tocoo"),
}
INT32_TEXT = r"(\S*, ?)?([<>=|]?(i4|[iI]nt32|intc)|[<>=]i)(,.*)?"
# Attributes that give the default integer.
DEFAULT_NAMES = {"int_", "intp", "long"}
# These packages mention int32 in most modules, and work with the types that they are given.
GENERIC = {"joblib", "manyhands", "matplotlib", "numpy", "pandas", "scipy", "sklearn"}
# Limits of the search through variables: levels of nesting, and items of a container.
MAX_DEPTH, MAX_ITEMS = 4, 64
MAX_PLACES = 1000
HANDLERS = (__name__, "harness_integers")

np: Any = sys.modules["numpy"]
# Whether a pickle or a file has contained int32.
has_loaded = False
# What was found for each place of an overflow, with the code whose `id` is in the key.
places: dict[object, tuple[set[str], list[CodeType]]] = {}
# What was found in each module, by the `id` of its globals.
modules: dict[int, tuple[set[str], object]] = {}


def is_narrow(dtype: Any) -> bool:
    return dtype is not None and np.dtype(dtype).char in "il"


def note_loaded(dtype: Any, *_: object) -> None:
    global has_loaded
    has_loaded |= is_narrow(dtype) and not harness_imports.importing


def means_default(dtype: Any, refuses: bool = True) -> bool:
    """Whether this argument, which gives 32 bits here, gives 64 on the user's machine."""
    if dtype is int or isinstance(dtype, str):
        return not names_in_value(dtype)
    if isinstance(dtype, type):
        for frame in nearest_frames():
            names = (INT32_NAMES | DEFAULT_NAMES).intersection(frame.f_code.co_names)
            if names and (names <= INT32_NAMES or names <= DEFAULT_NAMES):
                return names <= DEFAULT_NAMES
    return is_default(np.dtype(dtype).char, refuses)


def is_default(letters: str, refuses: bool = True) -> bool:
    """Whether operands whose types have these letters are surely default integers.

    If it `refuses`, it raises `OverflowError` instead of returning False.
    """
    frames = nearest_frames()
    codes = [frame.f_code for frame in frames]
    key = harness.line_number, *map(id, codes)
    if key not in places:
        if len(places) == MAX_PLACES:
            places.clear()
        places[key] = search(frames), codes
    found = places[key][0]
    # The string "i" has many other uses, so it counts only for operands of that very type.
    if not (has_loaded or "int32" in found or ("i" in found and "l" not in letters)):
        return True
    if refuses:
        raise OverflowError(AMBIGUOUS.format(codes[-1].co_qualname))
    return False


def nearest_frames() -> list[FrameType]:
    """From the operation up to the first code that chooses its own types."""
    frame = sys._getframe(2)
    while frame.f_back and frame.f_globals.get("__name__") in HANDLERS:
        frame = frame.f_back
    frames = [frame]
    while is_generic(frame.f_globals.get("__name__")) and frame.f_back:
        frames.append(frame := frame.f_back)
    return frames


@cache
def is_generic(module: object) -> bool:
    top, *rest = str(module).split(".")
    if top in GENERIC:
        return "tests" not in rest
    return top in sys.stdlib_module_names or top.startswith("harness")


def search(nearest: list[FrameType]) -> set[str]:
    """Like the `names_in` functions, returns which of "int32" and "i" it has found."""
    found = set(names_in_own_modules(len(sys.modules)))
    if any(INT32_NAMES.intersection(one.f_code.co_names) for one in nearest):
        found.add("int32")
    frame: FrameType | None = nearest[-1]
    while frame and "int32" not in found:
        code, scope = frame.f_code, frame.f_globals
        if not is_generic(scope.get("__name__")):
            found |= names_in_code(code) | names_in_module(scope)
            values = [scope.get(name) for name in code.co_names]
            if (variables := frame.f_locals) is not scope:
                values += variables.values()
            found |= names_in_variables(values)
        frame = frame.f_back
    return found


@cache
def names_in_own_modules(_count: int) -> set[str]:
    """Only the user's modules have source files. The cache lasts until the next import."""
    found = set()
    for name, module in list(sys.modules.items()):
        if type(module) is ModuleType and not is_generic(name):
            path = str(vars(module).get("__file__"))
            is_own = path.endswith(".py") and not path.startswith(harness.LIBRARIES)
            if is_own or name == "__main__":
                found |= names_in_module(vars(module))
    return found


def names_in_module(scope: dict[str, Any]) -> set[str]:
    if "__name__" not in scope:
        return set()
    if id(scope) not in modules:
        try:
            if scope["__name__"] == "function":
                code = compile(harness.source(), harness.NAME, "exec")
            else:
                code = scope["__spec__"].loader.get_code(scope["__spec__"].name)
            found = names_in_code(code)
        except (AttributeError, ImportError, KeyError, OSError):
            # The client sends the functions of a script one by one.
            functions = [
                one for one in gc.get_referrers(scope) if type(one) is FunctionType
            ]
            found = names_in_variables(functions)
        modules[id(scope)] = found, scope
    return modules[id(scope)][0]


def names_in_code(code: CodeType) -> set[str]:
    if (INT32_NAMES | TYPE_LISTS | INT32_RESULTS).intersection(code.co_names):
        return {"int32"}
    return names_in_variables(list(code.co_consts))


def names_in_variables(values: list[Any]) -> set[str]:
    found = set()
    for _ in range(MAX_DEPTH):
        unique = {id(value): value for value in values}.values()
        found |= {name for value in unique for name in names_in_value(value)}
        values = [part for value in unique for part in parts_of(value)][: MAX_ITEMS**2]
    return found


def names_in_value(value: Any) -> set[str]:
    if type(value) is CodeType:
        return names_in_code(value)
    if type(value) is str and len(value) <= MAX_ITEMS:
        return {"int32"} if re.fullmatch(INT32_TEXT, value) else {value} & {"i"}
    return {"int32"} if value is np.int32 or value is np.intc else set()


def parts_of(value: Any) -> list[Any]:
    """What a small container or an object of the user's refers to. It runs none of their code."""
    kind = type(value)
    if kind is FunctionType:
        if is_generic(value.__module__):
            return []
        used = map(value.__globals__.get, value.__code__.co_names)
        return [value.__code__, value.__defaults__, value.__kwdefaults__, *used]
    for container in (dict, list, tuple, set, frozenset):
        if issubclass(kind, container):
            return (
                gc.get_referents(value) if container.__len__(value) <= MAX_ITEMS else []
            )
    owner = value if issubclass(kind, type) else kind
    is_plain = kind.__name__ in ("Namespace", "SimpleNamespace", "partial")
    is_own = not is_generic(str(getattr(owner, "__module__", "builtins")))
    return gc.get_referents(value) if is_plain or is_own else []
