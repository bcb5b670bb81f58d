"""Notices results that numpy and scipy leave to the processor or to the build of LAPACK."""

from __future__ import annotations

import sys
import warnings

from . import obstacles, state, wrapping

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

FLOAT_TRAPS = "it catches numpy's floating-point errors, which volunteers cannot do"
TIES = (
    "{} meets equal items, whose order depends on the processor: "
    'sort with kind="stable"'
)
SIGNS = (
    "{} returns vectors whose signs depend on the machine. If you need only the values, "
    "use eigvalsh, eigvals or svdvals"
)
REPEATED = (
    "multivariate_normal has a covariance with repeated eigenvalues, so its numbers depend on "
    'the machine: pass method="cholesky" to the method of a Generator'
)
# The functions that return eigenvectors or singular vectors, by their modules.
DECOMPOSITIONS = {
    "numpy.linalg": "eig eigh svd",
    "scipy.linalg": "eig eigh svd eig_banded eigh_tridiagonal",
    "scipy.sparse.linalg": "eigs eigsh svds",
}
# These pass on the order of ties. Other packages sort only where that order does not matter.
FORWARDING = ("numpy._core.fromnumeric", "numpy.ma.core", "pandas.core")
# Eigenvalues count as repeated if they differ by less than this share of the largest.
CLOSE = 1e-9

numpy: Any = sys.modules["numpy"]


def install() -> None:
    wrapping.wrap(numpy.ndarray, "argsort", argsort)
    wrapping.wrap(numpy.ndarray, "argpartition", argpartition)
    for module in DECOMPOSITIONS:
        wrapping.when_loaded(module, watch_decompositions)
    wrapping.when_loaded("numpy.random", watch_normals)
    # scipy loads its subpackages with importlib, which bypasses `__import__`.
    wrapping.when_loaded(
        "scipy", lambda scipy: wrapping.wrap(scipy, "__getattr__", load_subpackage)
    )
    watch_float_errors()


def load_subpackage(real: Any, name: str) -> Any:
    found = real(name)
    wrapping.finish_imports()
    return found


def is_for_user() -> bool:
    """Whether the order that the calling wrapper returns goes to the user's code."""
    frame: Any = wrapping.caller(2)
    while frame and str(frame.f_globals.get("__name__")).startswith(FORWARDING):
        frame = frame.f_back
    return bool(frame) and state.is_users(frame)


def are_equal(first: Any, second: Any) -> Any:
    """NaN sorts like an equal of NaN."""
    return (first == second) | ((first != first) & (second != second))


def argsort(
    real: Any, array: Any, axis: Any = -1, kind: Any = None, *args: Any, **options: Any
) -> Any:
    order = real(array, axis, kind, *args, **options)
    is_stable = options.get("stable") or str(kind)[0].lower() in "sm"
    if not is_stable and array.size > 1 and is_for_user():
        ordered = in_order(array, order, axis)
        if are_equal(ordered[1:], ordered[:-1]).any():
            obstacles.note("ties", TIES.format("argsort"))
    return order


def argpartition(
    real: Any, array: Any, kth: Any, axis: Any = -1, *args: Any, **options: Any
) -> Any:
    order = real(array, kth, axis, *args, **options)
    if array.size > 1 and is_for_user():
        ordered = in_order(array, order, axis)
        for position in numpy.ravel(kth):
            if (are_equal(ordered, ordered[position]).sum(0) > 1).any():
                obstacles.note("ties", TIES.format("argpartition"))
    return order


def in_order(array: Any, order: Any, axis: Any) -> Any:
    """The sorted axis comes first."""
    ordered = numpy.take_along_axis(numpy.asarray(array), numpy.asarray(order), axis)
    return numpy.moveaxis(ordered, axis or 0, 0)


def watch_decompositions(module: Any) -> None:
    for name in DECOMPOSITIONS[module.__name__].split():
        wrapping.wrap_for_user(module, name, decompose)


def decompose(real: Any, *args: Any, **options: Any) -> Any:
    result = real(*args, **options)
    if isinstance(result, tuple):  # Otherwise it has only the values.
        obstacles.note("signs", SIGNS.format(real.__name__))
    return result


def watch_normals(random: Any) -> None:
    name = "multivariate_normal"
    wrapping.wrap(random.Generator, name, draw_normals)
    wrapping.wrap(random.RandomState, name, draw_normals)
    setattr(random, name, getattr(random.mtrand._rand, name))


def draw_normals(
    real: Any, generator: object, mean: Any, cov: Any, *args: Any, **options: Any
) -> Any:
    drawn = real(generator, mean, cov, *args, **options)
    matrix = numpy.asarray(cov, float)
    is_diagonal = not (matrix - numpy.diag(matrix.diagonal())).any()
    if options.get("method") != "cholesky" and not is_diagonal:
        values = numpy.linalg.eigvalsh(matrix)
        least = CLOSE * values[-1]
        if (numpy.diff(values[values > least]) < least).any():
            obstacles.note("signs", REPEATED)
    return drawn


def watch_float_errors() -> None:
    """WebAssembly has no flags for these errors."""
    # `seterr` and `errstate` both call this function (numpy/_core/_ufunc_config.py).
    scope = vars(sys.modules["numpy._core._ufunc_config"])
    make = scope["_make_extobj"]
    # `simplefilter` and `filterwarnings` both end here (warnings.py).
    add_filter = vars(warnings)["_add_filter"]

    def on_errstate(**modes: Any) -> Any:
        # numpy's own uses, as in `linalg`, work on volunteers.
        caller = sys._getframe(2).f_globals.get("__name__", "")
        if has_traps(modes) and not caller.startswith(
            ("numpy.", "harness", "manyhands.")
        ):
            obstacles.note("float-errors", FLOAT_TRAPS)
        return make(**modes)

    def on_filter(*item: Any, append: bool) -> None:
        catches = item[0] in ("error", "always") and issubclass(RuntimeWarning, item[2])
        if catches and state.is_users(sys._getframe(2)):
            obstacles.note("float-errors", FLOAT_TRAPS)
        add_filter(*item, append=append)

    scope["_make_extobj"] = on_errstate
    vars(warnings)["_add_filter"] = on_filter


def has_traps(modes: dict[str, Any]) -> bool:
    return any(one in ("raise", "call", "log") for one in modes.values())


def check_float_errors(*, raises_warnings: bool) -> None:
    """Whether the user's settings would have turned such an error into an exception."""
    modes = numpy.geterr()
    if has_traps(modes) or (raises_warnings and "warn" in modes.values()):
        obstacles.note("float-errors", FLOAT_TRAPS)
