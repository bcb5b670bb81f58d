"""Makes numpy's default integer, which has 32 bits on volunteers, act as on the user's machine.

The program repeats arithmetic that overflows (programs/python/harness_integers.py). This module
covers what shows the width without an overflow.
"""

from __future__ import annotations

import sys

from . import array_widths, obstacles, state, wrapping
from .array_widths import is_default

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

LARGEST = (1 << 31) - 1
# `zipf` silently draws again for a larger value. It is refused if that is more likely than this.
ZIPF_RISK = 1e-6
CLIPPED = "np.random.{} gives no value above 2**31 on volunteers: use default_rng()"
# Functions that multiply or add integers in loops of their own, by their modules. They get 64
# bits. An empty text stands for all of a module.
LOOPS = {
    "pandas.core.algorithms": "diff",
    "scipy.ndimage": "",
    "scipy.signal": "convolve convolve2d correlate correlate2d",
}
# The names of their operands.
OPERANDS = ("in1", "in2", "input")
# The same for the methods of sparse matrices, which are checked instead.
SPARSE_LOOPS = (
    *("__add__", "__matmul__", "__mul__", "__sub__", "dot", "multiply", "sum"),
    *("__radd__", "__rmatmul__", "__rmul__", "__rsub__"),
)

numpy: Any = sys.modules["numpy"]
# It tells the default integer from a type with the same width that was asked for.
narrow: Any = sys.modules["harness_int32"]


def install() -> None:
    array_widths.install()
    wrap = wrapping.wrap_for_user
    wrap(numpy.iinfo, "__init__", describe_type)
    for name in ("frombuffer", "fromfile", "fromstring"):
        wrap(numpy, name, read_values)
    wrap(numpy.ndarray, "tobytes", write_values)
    wrap(numpy.ndarray, "tofile", write_values)
    wrap(numpy.ndarray, "view", view)
    for name in ("itemsize", "nbytes"):
        double_size(name)
    show_unsigned()

    # `auto` learns from compared calls which arrays to widen. Results pass through this too.
    if not state.observed:
        wrapping.wrap(numpy.lib.format, "write_array", write_array)

    wrapping.when_loaded("numpy.random", watch_distributions)
    wrapping.when_loaded("scipy.sparse", watch_sparse)
    for module in LOOPS:
        wrapping.when_loaded(module, watch_loops)


def widened(array: Any) -> Any:
    return array.astype(numpy.int64) if array_widths.check(array) else array


def wide_type(dtype: Any) -> Any:
    is_wide = narrow.is_narrow(dtype) and narrow.means_default(dtype, False)
    return numpy.int64 if is_wide else dtype


def describe_type(real: Any, info: object, int_type: Any) -> None:
    is_value = isinstance(int_type, (numpy.generic, numpy.ndarray))
    real(info, wide_type(int_type.dtype if is_value else int_type))


def read_values(
    real: Any, data: Any, dtype: Any = float, *args: Any, **options: Any
) -> Any:
    return real(data, wide_type(dtype), *args, **options)


def write_values(real: Any, array: Any, *args: Any, **options: Any) -> Any:
    return real(widened(array), *args, **options)


def write_array(real: Any, file: Any, array: Any, *args: Any, **options: Any) -> Any:
    return real(file, widened(array), *args, **options)


def view(real: Any, array: Any, *args: Any, **options: Any) -> Any:
    result = real(array, *args, **options)
    if result.dtype != array.dtype and (
        array_widths.check(array) or is_default(result)
    ):
        reason = (
            "it views default integers, which have 32 bits on volunteers: use np.int64"
        )
        obstacles.note("integers", reason)
    return result


def double_size(name: str) -> None:
    real = vars(numpy.ndarray)[name]

    def size(array: Any) -> Any:
        is_double = state.is_users(sys._getframe(1)) and array_widths.check(array)
        return real.__get__(array) * (2 if is_double else 1)

    wrapping.replace(numpy.ndarray, name, property(size))


def show_unsigned() -> None:
    """Packages need the true types for their native code. See PEP 562."""
    true_types = {name: vars(numpy).pop(name) for name in ("uint", "ulong")}

    def find(real: Any, name: str) -> Any:
        if name not in true_types:
            return real(name)
        is_users = state.is_users(wrapping.caller(1))
        return numpy.uint64 if is_users else true_types[name]

    wrapping.wrap(numpy, "__getattr__", find)


def watch_distributions(random: Any) -> None:
    wrapping.wrap(random.RandomState, "zipf", zipf)
    for name in ("geometric", "negative_binomial"):
        wrapping.wrap(random.RandomState, name, draw_counts)
    for name in ("geometric", "negative_binomial", "zipf"):
        setattr(random, name, getattr(random.mtrand._rand, name))


def draw_counts(real: Any, *args: Any, **options: Any) -> Any:
    drawn = real(*args, **options)
    if numpy.any((drawn >= LARGEST) | (drawn < 0)):
        obstacles.note("integers", CLIPPED.format(real.__name__))
    return drawn


def zipf(real: Any, generator: object, a: Any, size: Any = None) -> Any:
    drawn = real(generator, a, size)
    if numpy.size(drawn) * LARGEST ** (1.0 - numpy.min(a, initial=99)) > ZIPF_RISK:
        obstacles.note("integers", CLIPPED.format("zipf"))
    return drawn


def watch_loops(module: Any) -> None:
    for name in LOOPS[module.__name__].split() or module.__all__:
        wrapping.wrap(module, name, with_wide_operands)


def with_wide_operands(real: Any, *args: Any, **options: Any) -> Any:
    def operand(value: Any) -> Any:
        array = numpy.asarray(value) if type(value) is list else value
        is_narrow = isinstance(array, numpy.ndarray) and is_default(array)
        return array.astype(numpy.int64) if is_narrow else value

    # A further array may receive the output.
    count = 2 if real.__module__.startswith("scipy.signal") else 1
    named = {name: operand(options[name]) for name in options.keys() & OPERANDS}
    return real(*map(operand, args[:count]), *args[count:], **options | named)


def watch_sparse(sparse: Any) -> None:
    classes = [one for one in vars(sparse).values() if isinstance(one, type)]
    for kind in {base for one in classes for base in one.__mro__}:
        if kind.__module__.startswith("scipy.sparse"):
            for name in vars(kind).keys() & SPARSE_LOOPS:
                wrapping.wrap_for_user(kind, name, check_bound)
            if kind.__name__ == "_coo_base":
                wrapping.wrap(kind, "__init__", make_coordinates)


def make_coordinates(real: Any, matrix: Any, *args: Any, **options: Any) -> None:
    """Entries with the same coordinates will be added up. Other formats are made from this one."""
    real(matrix, *args, **options)
    if is_default(matrix.data) and magnitudes(matrix.data).sum() > LARGEST:
        matrix.data = matrix.data.astype(numpy.int64)


def check_bound(real: Any, *args: Any, **options: Any) -> Any:
    result = real(*args, **options)
    if hasattr(result, "dtype") and is_default(result):
        name = real.__name__
        if bound_of(name, *[*args, options.get("other", 1)][:2]) > LARGEST:
            reason = f"scipy's {name} may overflow 32 bits on volunteers: use np.int64"
            obstacles.note("integers", reason)
    return result


def bound_of(name: str, first: Any, second: Any) -> Any:
    """No sum of products exceeds the total of one operand times the largest item of the other."""
    first = magnitudes(first)
    if name == "sum":
        return first.sum()
    second = magnitudes(second)
    if name.endswith(("add__", "sub__")):
        return first.max(initial=0) + second.max(initial=0)
    return min(first.sum() * second.max(initial=0), second.sum() * first.max(initial=0))


def magnitudes(operand: Any) -> Any:
    values = operand.tocoo().data if hasattr(operand, "tocoo") else operand
    return numpy.abs(numpy.asarray(values, float))
