"""Connects numpy to the runtime's overflow checks and matrix products (runtime/numpy.h).

`harness_imports` calls the `install` functions. Those with a cache must not run again if numpy
is reloaded.
"""

import sys
from functools import cache, partial
from typing import Any

import _runtime  # type: ignore[import-not-found]
import harness_int32
import harness_integers as integers

# Which calls go to a replacement first: `Filter` in runtime/numpy_calls.c.
ALL_CALLS, UNSIGNED_SUMS, LARGE_PRODUCTS = 1, 2, 3
# Letters of the types whose values may not fit a signed 32-bit integer.
LARGER_TYPES = "qQILfdFDmM"
# `ROWS` in runtime/numpy_products.c.
MIN_SIDE = 4

np: Any = sys.modules["numpy"]
core: Any = sys.modules["numpy._core._multiarray_umath"]


def dot_with_simd(a: Any, b: Any, /, *args: Any, **options: Any) -> Any:
    """Computes `dot` with the loop of `matmul`, or returns None."""
    if (
        {type(a), type(b)} - {np.ndarray, np.matrix, np.memmap}
        or {a.dtype.kind, b.dtype.kind} - set("biuf")
        or np.result_type(a, b).char not in "fd"
        or a.shape[-1] != len(b)
        or min(a.shape[-2], *b.shape) < MIN_SIDE
    ):
        return None
    product = np.matmul(np.asarray(a), np.asarray(b), order="C")
    if type(a) is type(b) is np.ndarray and not args and not options:
        return product
    # A product without terms checks `out`, and chooses the class of the result.
    result = core.dot(a[..., :0], b[:0], *args, **options)
    result[...] = product
    return result


def guard(function: Any, repeat: Any, *settings: Any, first: Any = ()) -> None:
    """`first` has a filter and the replacement for the calls that it selects."""
    _runtime.guard(function, partial(repeat, function, *settings), *first)


@cache
def install() -> None:
    _runtime.use_simd_products()
    _runtime.correct_shifts()
    _runtime.check_scalars(integers.repeat_operator)
    for dtype in map(np.dtype, "il"):
        _runtime.check_loops(dtype)
        for source in LARGER_TYPES:
            _runtime.check_cast(np.dtype(source), dtype, integers.report_cast)
    _runtime.check_indexing(np.ndarray.__getitem__, np.ndarray.__setitem__)

    for ufunc in vars(core).values():
        if isinstance(ufunc, np.ufunc):
            _runtime.guard(ufunc, integers.repeat_ufunc)
    for method in (np.ufunc.reduce, np.ufunc.accumulate, np.ufunc.reduceat):
        place = 4 if method is np.ufunc.reduceat else 3
        unsigned = UNSIGNED_SUMS, partial(integers.sum_unsigned, method, place)
        guard(method, integers.repeat_reduction, place, first=unsigned)
    _runtime.guard(np.ufunc.at, integers.report_at)
    for dot in (core.dot, np.ndarray.dot):
        guard(dot, integers.repeat, slice(2), first=(LARGE_PRODUCTS, dot_with_simd))
    for function in (core.inner, core.vdot, core.correlate, core.correlate2):
        guard(function, integers.repeat, slice(2))
    for function in (np.ufunc.outer, core.where):
        guard(function, integers.repeat, slice(1, 3))
    einsum = sys.modules["numpy._core.einsumfunc"]
    vars(einsum)["c_einsum"] = partial(integers.checked_einsum, core.c_einsum)

    constructors = core.array, core.asarray, core.asanyarray, core.ascontiguousarray
    for function in (np.ndarray.astype, np.generic.astype, *constructors):
        guard(function, integers.repeat_conversion, 1)
    guard(core.arange, integers.repeat_conversion, 3)
    for function, *places in [
        (core.bincount, 0),
        (np.ndarray.choose, 0),
        (np.ndarray.put, 1, "indices"),
        (np.ndarray.repeat, 1, "repeats"),
        (np.ndarray.searchsorted, 3, "sorter"),
        (np.ndarray.take, 1, "indices"),
    ]:
        guard(function, integers.repeat_with_indices, places)

    # Pickles and .npy files bring arrays whose types were chosen elsewhere.
    _runtime.guard(np.dtype.__setstate__, None, ALL_CALLS, harness_int32.note_loaded)
    read_dtype = np.lib.format.descr_to_dtype

    def descr_to_dtype(descr: object) -> object:
        harness_int32.note_loaded(dtype := read_dtype(descr))
        return dtype

    read_dtype.__globals__["descr_to_dtype"] = descr_to_dtype


@cache
def install_random(legacy: Any, generator: Any) -> None:
    """`RandomState` always uses the default integer, and `Generator` for `dtype=int`."""
    guard(generator.integers, integers.repeat_randint)
    guard(legacy.randint, integers.repeat_randint)
    guard(legacy.binomial, integers.repeat_with_indices, [1, "n"])
    counts = [1, 2, 3, "ngood", "nbad", "nsample"]
    guard(legacy.hypergeometric, integers.repeat_with_indices, counts)


def install_sparse(utilities: Any) -> None:
    """Unsigned sums of sparse matrices get the same type as those of arrays."""
    plain = utilities.get_sum_dtype
    utilities.get_sum_dtype = lambda dtype: (
        np.uint64 if dtype.kind == "u" else plain(dtype)
    )
