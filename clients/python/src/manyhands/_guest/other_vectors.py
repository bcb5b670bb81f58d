"""Changes eigenvectors and singular vectors into others that a machine could have returned."""

from __future__ import annotations

import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# Values count as repeated if they differ by less than this share of the largest.
CLOSE = 1e-9
# These begin with a random vector, so no machine decides between repeated values.
ITERATIVE = ("eigs", "eigsh", "lobpcg")
# The cosine and sine of a rotation.
COSINE, SINE = 0.6, 0.8

numpy: Any = sys.modules["numpy"]


def choose(function: str, result: tuple[Any, ...], variant: int, number: int) -> None:
    """Changes the result of a function in place. `number` counts those of one call.

    In the two variants, each vector changes its sign at least once, and at least once without
    its neighbours or without the same vector of the next result.
    """
    if "svd" in function:
        left, values, right = result
        matrices = [left, None if right is None else right.swapaxes(-1, -2)]
    else:
        values, *matrices = result

    for matrix in matrices:
        if not isinstance(matrix, numpy.ndarray) or matrix.ndim < 2:
            continue
        vectors = numpy.asarray(matrix)
        rows, columns = vectors.shape[-2:]
        vectors[..., (numpy.arange(columns) + number) % 3 != variant] *= -1

        if columns < rows and not ("svd" in function or function in ITERATIVE):
            # A value of this subset may be repeated outside it, so its vector is unknown.
            vectors[...] = numpy.roll(vectors, 1, -2)
        elif values.shape[:-1] == vectors.shape[:-2]:
            mix_repeated(vectors, values)


def mix_repeated(vectors: Any, values: Any) -> None:
    """Any further vectors belong to the value 0."""
    padded = numpy.zeros(vectors.shape[:-2] + vectors.shape[-1:], values.dtype)
    padded[..., : values.shape[-1]] = values
    order = padded.argsort(kind="stable")
    steps = numpy.diff(numpy.take_along_axis(padded, order, -1))
    least = CLOSE * abs(padded).max(-1, keepdims=True, initial=0)

    for *stack, position in numpy.argwhere(abs(steps) <= least):
        matrix = vectors[(*stack,)]
        pair = order[(*stack,)][position : position + 2]
        matrix[:, pair] = matrix[:, pair] @ [[COSINE, -SINE], [SINE, COSINE]]
