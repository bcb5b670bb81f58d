"""A function for `program run`. Its call reaches the LAPACK that is linked with scipy."""

import sys

from scipy import linalg  # type: ignore[import-untyped]


def map_value(number: int) -> str:
    x, y = linalg.solve([[3, 1], [1, 2]], [9, 8])
    version = sys.version_info
    return f"Python {version.major}.{version.minor}: x = {x:.3f}, y = {y:.3f}"
