"""A stand-in for numba, whose decorators leave functions uncompiled."""

import functools
import sys
from collections.abc import Callable
from importlib.abc import Loader as AbstractLoader
from types import ModuleType, SimpleNamespace
from typing import Any

import harness
import harness_numba_integers as integers

WARNING = (
    "volunteers cannot run numba's compiler, so {} runs as ordinary Python, "
    "which can be a hundred times slower"
)
TYPES = (
    "boolean byte complex64 complex128 double float32 float64 int8 int16 int32 int64 intc "
    "intp uint8 uint16 uint32 uint64 uintc uintp void b1 c8 c16 f4 f8 i1 i2 i4 i8 u1 u2 u4 u8"
)


class Type:
    """A part of a signature, such as `float64[:]`. Called with a number, it converts it."""

    def __init__(self, name: str, parameters: "tuple[Any, ...] | None" = None) -> None:
        """With `parameters`, it is a whole signature, and `name` is the type of the result."""
        self.name = name
        self.parameters = parameters

    def __getitem__(self, _: object) -> "Type":
        return Type("array")

    def __call__(self, *values: object) -> object:
        if all(isinstance(value, Type) for value in values):
            return Type(self.name, values)
        return self.dtype.type(*values)

    @property
    def dtype(self) -> Any:
        """numpy takes this attribute in `np.zeros(3, float64)`."""
        name = "bool" if self.name == "boolean" else self.name
        return __import__("numpy").dtype(name)


def only_signature(given: Any) -> Type | None:
    """None if there are several, or if it has a type that is missing here."""
    if isinstance(given, list) and len(given) == 1:
        given = given[0]
    if isinstance(given, str):
        try:
            given = eval(given, {name: Type(name) for name in TYPES.split()})  # noqa: S307
        except NameError:
            return None
    return given if isinstance(given, Type) else None


def with_types(function: Any, signature: Type) -> Any:
    @functools.wraps(function)
    def call(*args: Any, **kwargs: Any) -> Any:
        names = [one.name for one in signature.parameters or ()]
        converted = [*map(integers.convert, args, names), *args[len(names) :]]
        return integers.convert(function(*converted, **kwargs), signature.name)

    return call


def decorator(wrap: Callable[[Any], Any]) -> Callable[..., Any]:
    """Makes a decorator that can be used with or without signatures and options."""

    def decorate(function: Any, signature: Type | None = None) -> Any:
        harness.warn(WARNING.format(function.__name__))
        integers.check_arithmetic(function)
        return wrap(with_types(function, signature) if signature else function)

    def choose(first: object = None, *_: object, **_options: object) -> Any:
        if callable(first) and not isinstance(first, Type):
            return decorate(first)
        return functools.partial(decorate, signature=only_signature(first))

    return choose


def unchanged(function: Any) -> Any:
    function.py_func = function
    return function


def elementwise(function: Any) -> Any:
    numpy = __import__("numpy")
    # `numpy.vectorize` would give all results the type of the first one.
    count = getattr(function, "__wrapped__", function).__code__.co_argcount
    apply = numpy.frompyfunc(function, count, 1)

    @functools.wraps(function)
    def call(*arrays: object) -> Any:
        return numpy.array(numpy.asarray(apply(*arrays)).tolist())[()]

    return call


def refuse(name: str) -> object:
    raise AttributeError(
        f"volunteers have no numba.{name}: they run only functions with "
        "njit, jit or vectorize, and do not compile them"
    )


class Loader(AbstractLoader):
    def exec_module(self, module: ModuleType) -> None:
        types = {name: Type(name) for name in TYPES.split()}
        typed: dict[str, Any] = {"List": list}
        for name, content in [("types", types), ("typed", typed)]:
            inner = sys.modules[f"numba.{name}"] = ModuleType(f"numba.{name}")
            vars(inner).update(content, __getattr__=refuse)
            setattr(module, name, inner)
        vars(module).update(
            types,
            njit=decorator(unchanged),
            jit=decorator(unchanged),
            vectorize=decorator(elementwise),
            prange=range,
            get_num_threads=lambda: 1,
            set_num_threads=lambda _: None,
            config=SimpleNamespace(NUMBA_NUM_THREADS=1),
            __getattr__=refuse,
        )
