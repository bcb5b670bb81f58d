"""scipy's sparse matrices and arrays as plain parts. Tasks and the client share this.

scipy's native code trusts the indices, and `check_format` does not test those of a matrix that
claims to be empty. The parts of a result come from strangers, so `build` checks all of them.
"""

from __future__ import annotations

import importlib

from . import register_pickled_name

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

numpy: Any = importlib.import_module("numpy")
sparse: Any = importlib.import_module("scipy.sparse")
__name__ = register_pickled_name(__name__)

# The format in which each travels. A `lil` has a list for each row, so the rows must cost bytes.
FORMATS = {
    **{name: name for name in ("bsr", "coo", "csc", "csr", "dia")},
    "dok": "coo",
    "lil": "csr",
}
CLASSES = {f"{name}_{end}" for name in FORMATS for end in ("array", "matrix")}


def describe(value: Any) -> tuple[Any, ...]:
    """The arguments of `build`. Raises `TypeError` if the value cannot travel."""
    name = type(value).__name__
    if name not in CLASSES or type(value) is not getattr(sparse, name):
        raise TypeError(f"a value of the type {name} cannot travel: use csr_array")
    if value.dtype.char in "gG":  # Processors differ in the layout of long double.
        raise TypeError(f"a {name} of {value.dtype} cannot travel: use astype(float)")
    stored = value.asformat(FORMATS[value.format])
    shape = tuple(map(int, stored.shape))
    if stored.format == "coo":
        return name, shape, stored.data, *coordinates_of(stored)
    if stored.format == "dia":
        # The other diagonals have no element in the matrix.
        inside = (-shape[0] < stored.offsets) & (stored.offsets < shape[1])
        return name, shape, stored.data[inside], stored.offsets[inside]
    count = stored.indptr[-1]
    return name, shape, stored.data[:count], stored.indices[:count], stored.indptr


def coordinates_of(coo: Any) -> tuple[Any, ...]:
    """scipy has `coords` since version 1.13."""
    return tuple(coo.coords) if hasattr(coo, "coords") else (coo.row, coo.col)


def require(is_true: object, rule: str) -> None:
    if not is_true:
        raise ValueError(f"a sparse matrix must have {rule}")


def check_array(values: Any, kinds: str, dimensions: int) -> None:
    require(type(values) is numpy.ndarray, "arrays as its parts")
    require(values.dtype.kind in kinds and values.dtype.isnative, "numbers")
    require(values.ndim == dimensions, "the dimensions of its format")


def check_indices(indices: Any, count: int, start: int, stop: int) -> None:
    check_array(indices, "i", 1)
    require(len(indices) == count, "the right number of indices")
    is_inside = not count or start <= int(indices.min()) <= int(indices.max()) < stop
    require(is_inside, "its indices within its shape")


def check_compressed(
    stored: str, shape: Any, data: Any, indices: Any, starts: Any
) -> None:
    rows, columns = shape if len(shape) == 2 else (1, *shape)
    if stored == "csc":
        rows, columns = columns, rows
    if stored == "bsr":
        _, height, width = data.shape
        require(
            height and width and not rows % height + columns % width, "whole blocks"
        )
        rows, columns = rows // height, columns // width
    check_indices(indices, len(data), 0, columns)
    check_indices(starts, rows + 1, 0, len(data) + 1)
    require(starts[0] == 0 and starts[-1] == len(data), "all its values in rows")
    require((starts[:-1] <= starts[1:]).all(), "its rows in order")


def build(name: str, shape: Any, data: Any, *indices: Any) -> Any:
    """Raises one of the usual exceptions if the parts are not those of `describe`."""
    require(name in CLASSES, "one of scipy's classes")
    require(type(shape) is tuple, "a tuple as its shape")
    require(all(type(one) is int and 0 <= one < 1 << 63 for one in shape), "a shape")
    wanted, _, end = name.partition("_")
    stored = FORMATS[wanted]
    check_array(data, "biufc", {"bsr": 3, "dia": 2}.get(stored, 1))
    parts = (data, *indices)
    if stored == "coo":
        for coordinates, length in zip(indices, shape, strict=True):
            check_indices(coordinates, len(data), 0, length)
        parts = data, indices
    elif stored == "dia":
        (offsets,), (rows, columns) = indices, shape
        check_indices(offsets, len(data), 1 - rows, columns)
    else:
        check_compressed(stored, shape, data, *indices)
    # A pickle may give arrays that cannot be changed.
    matrix = getattr(sparse, f"{stored}_{end}")(parts, shape=shape, copy=True)
    return matrix.asformat(wanted)
