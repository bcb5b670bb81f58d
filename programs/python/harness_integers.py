"""Repeats an operation of numpy with 64 bits after its default integer has overflowed.

Results that fit keep their 32 bits, because compiled packages use them as indices.

The runtime calls these handlers (runtime/numpy_calls.c). `error` is the exception of the first
attempt, or None if it has overflowed. A handler returns None to keep that attempt's outcome.
"""

import sys
from typing import Any

import harness_int32
from harness_int32 import is_narrow

TOO_LARGE = (
    "a value does not fit an array of numpy's default integers, which have 32 bits "
    "on volunteers: create the array with dtype=np.int64"
)

np: Any = sys.modules["numpy"]

Error = Exception | None


def as_integers(value: Any) -> Any:
    """None for other values. Python's `int` stays, because it adapts to other operands."""
    if isinstance(value, int):
        return value if -(1 << 63) <= value < 1 << 63 else None
    array = value if isinstance(value, np.generic) else np.asanyarray(value)
    return array if array.dtype.kind in "biu" else None


def widen(value: Any) -> Any:
    return np.int64(value) if isinstance(value, int) else value.astype(np.int64)


def is_unrelated(error: Error) -> bool:
    """Whether it is another error than numpy's for a Python integer that is too large."""
    return error is not None and not (
        isinstance(error, OverflowError)
        and ("C long" in str(error) or "for int32" in str(error))
    )


def is_default(error: Error, operands: Any, dtype: Any = None) -> bool:
    """Whether the operation has 64 bits on the user's machine."""
    if dtype is not None:
        return harness_int32.means_default(dtype, refuses=not error)
    letters = ""
    for one in operands:
        while isinstance(one, list | tuple) and one:
            one = one[0]
        if not isinstance(one, int | range):
            letters += np.asarray(one).dtype.char.strip("?")
    return not letters or harness_int32.is_default(letters, refuses=not error)


def refuse(error: Error, letters: str = "l") -> None:
    """For an overflow in a call that cannot be repeated."""
    if not error and harness_int32.is_default(letters):
        raise OverflowError(TOO_LARGE)


def report_cast(dtype: Any) -> None:
    refuse(None, dtype.char)


def report_at(error: Error, _ufunc: Any, array: Any = None, *_: Any) -> None:
    refuse(error, array.dtype.char if isinstance(array, np.ndarray) else "l")


def narrow_outputs(out: Any) -> str:
    """The letters of their types."""
    given = out if isinstance(out, tuple) else [out]
    dtypes = [one.dtype for one in given if isinstance(one, np.ndarray)]
    return "".join(dtype.char for dtype in dtypes if is_narrow(dtype))


def repeat(
    function: Any, inputs: slice, error: Error, /, *args: Any, **options: Any
) -> Any:
    """For functions whose result has the type of the operands `args[inputs]`."""
    # An error with a traceback is from Python code that the call has run, such as an override.
    if is_unrelated(error) or (error and error.__traceback__):
        return None
    if letters := narrow_outputs(options.get("out", args[inputs.stop :])):
        return refuse(error, letters)
    operands, dtype = [*map(as_integers, args[inputs])], options.get("dtype")
    if not operands or any(one is None for one in operands) or "signature" in options:
        return refuse(error)
    if error and not is_narrow(np.result_type(*operands) if dtype is None else dtype):
        return None
    if not is_default(error, args[inputs], dtype):
        return None
    if dtype is not None:
        options["dtype"] = np.int64
    wide = list(args)
    wide[inputs] = map(widen, operands)
    return function(*wide, **options)


def repeat_ufunc(error: Error, ufunc: Any, /, *args: Any, **options: Any) -> Any:
    return repeat(ufunc, slice(ufunc.nin), error, *args, **options)


def repeat_operator(name: str, *operands: Any) -> Any:
    letters, raises = "", False
    for one in operands:
        if isinstance(one, int):
            raises = not -(1 << 31) <= one < 1 << 31
        else:
            letters += one.dtype.char
    if harness_int32.is_default(letters, refuses=not raises):
        return getattr(np, name)(*map(np.int64, operands))
    return None


def dtype_and_out(place: int, args: Any, options: Any) -> tuple[Any, Any]:
    """`place` is the position of `dtype`."""
    dtype = args[place] if place < len(args) else options.get("dtype")
    return dtype, args[place + 1] if place + 1 < len(args) else options.get("out")


def repeat_reduction(
    method: Any, place: int, error: Error, /, *args: Any, **options: Any
) -> Any:
    if isinstance(error, TypeError) and method is np.ufunc.reduceat:
        return repeat_with_indices(method, [2, "indices"], error, *args, **options)
    if is_unrelated(error) or (error and error.__traceback__):
        return None
    ufunc, array = args[0], args[1] if len(args) > 1 else options["array"]
    dtype, out = dtype_and_out(place, args, options)
    if letters := narrow_outputs(out):
        return refuse(error, letters)
    own = np.asarray(array).dtype if dtype is None else dtype
    # Sums and products of all smaller types have the default integer, even those of int32.
    if not (dtype is None and ufunc in (np.add, np.multiply) and own.char in "?bhil"):
        if not is_narrow(own):
            return refuse(error)
        if not is_default(error, [array], dtype):
            return None
    return call_with_dtype(method, place, np.int64, args, options)


def sum_unsigned(method: Any, place: int, /, *args: Any, **options: Any) -> Any:
    """Such sums get 64 bits at once, because later unsigned arithmetic is not checked."""
    dtype, out = dtype_and_out(place, args, options)
    if dtype is not None or not (out is None or out is ...):
        return None
    array = np.asarray(args[1])
    # Empty plain arrays keep `np.uint`, which pandas gives for empty columns.
    if array.dtype.kind != "u" or (array is args[1] and not array.size):
        return None
    return call_with_dtype(method, place, np.uint64, args, options)


def call_with_dtype(
    function: Any, place: int, dtype: Any, args: Any, options: Any
) -> Any:
    if place < len(args):
        return function(*args[:place], dtype, *args[place + 1 :], **options)
    return function(*args, **options | {"dtype": dtype})


def repeat_conversion(
    function: Any, place: int, error: Error, /, *args: Any, **options: Any
) -> Any:
    """For functions with the parameter `dtype` at this place."""
    if is_unrelated(error):
        return None
    dtype = args[place] if place < len(args) else options.get("dtype")
    if not is_narrow(dtype):
        return refuse(error)
    # Packages rely on the error to find out whether a value fits a type.
    if (error and dtype is not int) or not harness_int32.means_default(dtype):
        return None
    return call_with_dtype(function, place, np.int64, args, options)


def repeat_randint(function: Any, error: Error, /, *args: Any, **options: Any) -> Any:
    dtype = args[4] if len(args) > 4 else options.get("dtype", int)
    if dtype is not int or "out of bounds for int32" not in str(error):
        return refuse(error)
    result = call_with_dtype(function, 4, np.int64, args, options)
    return result if isinstance(result, np.ndarray) else int(result)


def repeat_with_indices(
    function: Any, places: list[int | str], error: Error, /, *args: Any, **options: Any
) -> Any:
    """Accepts int64 and uint32 for the indices or counts with these positions or keywords."""
    if not error or not any(
        part in str(error) for part in ("to dtype('int32')", "sorter")
    ):
        return refuse(error)
    given: dict[Any, Any] = dict(enumerate(args)) | options
    narrowed = {}
    for place in filter(given.__contains__, places):
        indices = np.asanyarray(given[place])
        if indices.dtype.char in "qIL":
            if (
                indices.size
                and not -(1 << 31) <= indices.min() <= indices.max() < 1 << 31
            ):
                raise OverflowError("indices and counts have 32 bits on volunteers")
            narrowed[place] = indices.astype(np.intp)
    if not narrowed:
        return None
    given |= narrowed
    positional = [given.pop(place) for place in range(len(args))]
    result = function(*positional, **given)
    return ... if result is None else result


def checked_einsum(einsum: Any, /, *args: Any, **options: Any) -> Any:
    """Its loops cannot be replaced, so integers are computed with both widths."""
    wide = {"dtype": np.int64, "casting": "unsafe"}
    if "out" not in options:
        result = einsum(*args, **options)
        if (
            not isinstance(result, (np.ndarray, np.generic))
            or result.dtype.char not in "il"
        ):
            return result
        exact = einsum(*args, **options | wide)
    elif narrow_outputs(options["out"]) and options.get("casting") != "unsafe":
        # In this order, because `out` may be an operand.
        exact, result = einsum(*args, **wide), einsum(*args, **options)
    else:
        return einsum(*args, **options)
    if (result == exact).all() or not is_default(None, [result], options.get("dtype")):
        return result
    if "out" in options:
        raise OverflowError(TOO_LARGE)
    return exact
