"""Notices results that numpy and scipy leave to the processor or to the build of LAPACK.

Most code does not depend on the signs of eigenvectors, and most packages do not pass on the order
of ties. So a call that has met one of these runs again with other choices, to see if it does.
"""

from __future__ import annotations

import sys
import warnings

from . import obstacles, other_vectors, state, wrapping

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

FLOAT_TRAPS = "it catches numpy's floating-point errors, which volunteers cannot do"
INVALID_CAST = (
    "the value depends on the integer that astype makes of NaN or an infinity, "
    "which the processor decides"
)
TIES = (
    "{} meets equal items, whose order depends on the processor: "
    'sort with kind="stable"'
)
TIES_IN_PACKAGE = (
    "the value depends on the order of equal items in a sort of {}, "
    "which the processor decides"
)
SIGNS = (
    "the value depends on the signs of the vectors from {}, or on their choice for a repeated "
    "value, which the machine decides"
)
NORMALS = (
    "multivariate_normal takes its factor from singular vectors, so the numbers of a seed depend "
    'on the machine: pass method="cholesky" to the method of a Generator'
)
# The functions that return eigenvectors or singular vectors, by their modules.
DECOMPOSITIONS = {
    "numpy.linalg": "eig eigh svd",
    "scipy.linalg": "eig eigh svd eig_banded eigh_tridiagonal",
    "scipy.sparse.linalg": "eigs eigsh lobpcg svds",
}
# These work on behalf of their callers.
FORWARDING = ("numpy._core.fromnumeric", "numpy.ma.core", "pandas.core")
# pandas' methods whose result is an order. Others, such as `merge`, sort for their own purposes.
PANDAS_SORTS = {"argsort", "sort_index", "sort_values"}
# The results of these modules depend on no order of ties, and on no signs.
FREE_OF_TIES = ("manyhands.", "numpy.", "scipy.sparse", "scipy.stats")
FREE_OF_SIGNS = (
    *("harness", "manyhands.", "numpy.", "scipy.linalg._basic", "scipy.optimize"),
    *("scipy.stats._multivariate", "sklearn.linear_model"),
)

numpy: Any = sys.modules["numpy"]
# 1 or 2 while a call runs again with other choices.
variant = 0
# How often the present run of a call has had such a choice.
count = 0
# Whether the user's code has called `numpy.random.seed`.
has_global_seed = False


def install() -> None:
    wrapping.wrap(numpy.ndarray, "argsort", argsort)
    wrapping.wrap(numpy.ndarray, "argpartition", argpartition)
    wrapping.wrap_for_user(numpy.ndarray, "astype", astype)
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


def variants(repeat: Callable[[], str]) -> list[str] | None:
    """The values of the last call with other choices. None if they cannot be found."""
    global variant, count
    choices = count
    values = []
    try:
        for variant in (1, 2):  # noqa: B007
            count = 0
            values.append(repeat())
            # A cache may have kept the first choice.
            if count < choices:
                return None
    except Exception:  # noqa: BLE001
        return None
    finally:
        variant = 0
    return values


def astype(real: Any, array: Any, *args: Any, **options: Any) -> Any:
    global count
    result = real(array, *args, **options)
    if array.dtype.kind != "f" or result.dtype.kind not in "iu":
        return result

    is_invalid = ~numpy.isfinite(array)
    if is_invalid.any():
        count += 1
        obstacles.note("float-errors", INVALID_CAST, is_certain=False)
        if variant:
            limits = numpy.iinfo(result.dtype)
            result[is_invalid] = limits.min if variant == 1 else limits.max
    return result


def sorter() -> tuple[Any, bool]:
    """The frame for which `with_ties` sorts, and whether it gets the order itself."""
    frame: Any = wrapping.caller(3)
    names = set()
    while frame.f_back and module_of(frame).startswith(FORWARDING):
        if module_of(frame).startswith("pandas"):
            names.add(frame.f_code.co_name)
        frame = frame.f_back
    is_sort = not names or (names & PANDAS_SORTS and "value_counts" not in names)
    return frame, bool(is_sort) and state.is_users(frame)


def module_of(frame: Any) -> str:
    return str(frame.f_globals.get("__name__"))


def are_equal(first: Any, second: Any) -> Any:
    """NaN sorts like an equal of NaN."""
    return (first == second) | ((first != first) & (second != second))


def argsort(
    real: Any, array: Any, axis: Any = -1, kind: Any = None, *args: Any, **options: Any
) -> Any:
    order = real(array, axis, kind, *args, **options)
    is_stable = options.get("stable") or str(kind)[0].lower() in "sm"
    if is_stable or array.size <= 1:
        return order

    def has_ties(ordered: Any) -> Any:
        return are_equal(ordered[1:], ordered[:-1]).any()

    return with_ties(real.__name__, array, order, axis, has_ties)


def argpartition(
    real: Any, array: Any, kth: Any, axis: Any = -1, *args: Any, **options: Any
) -> Any:
    order = real(array, kth, axis, *args, **options)
    if array.size <= 1:
        return order

    def has_ties(ordered: Any) -> Any:
        counts = (are_equal(ordered, ordered[at]).sum(0) for at in numpy.ravel(kth))
        return any((one > 1).any() for one in counts)

    return with_ties(real.__name__, array, order, axis, has_ties)


def with_ties(
    name: str, array: Any, order: Any, axis: Any, has_ties: Callable[[Any], Any]
) -> Any:
    """Notes any ties. Returns the order, or in a variant another one that is also right."""
    global count
    frame, is_for_user = sorter()
    module = module_of(frame)
    if module.startswith(FREE_OF_TIES) or not has_ties(in_order(array, order, axis)):
        return order
    if is_for_user:
        obstacles.note("ties", TIES.format(name))
        return order

    count += 1
    package = "pandas" if state.is_users(frame) else module.partition("._")[0]
    obstacles.note("ties", TIES_IN_PACKAGE.format(package), is_certain=False)
    values = numpy.asarray(array)
    if variant == 1:
        order[...] = values.argsort(axis, "stable")
    elif variant == 2:
        last = len(in_order(array, order, axis)) - 1
        order[...] = last - numpy.flip(values, axis).argsort(axis, "stable")
    return order


def in_order(array: Any, order: Any, axis: Any) -> Any:
    """The sorted axis comes first."""
    ordered = numpy.take_along_axis(numpy.asarray(array), numpy.asarray(order), axis)
    return numpy.moveaxis(ordered, axis or 0, 0)


def watch_decompositions(module: Any) -> None:
    for name in DECOMPOSITIONS[module.__name__].split():
        real = vars(module)[name]
        wrapping.wrap(module, name, decompose)
        # Modules that are loaded already may have imported the function itself.
        for other, loaded in list(sys.modules.items()):
            scope = getattr(loaded, "__dict__", {})
            if scope.get(name) is real and not other.startswith(FREE_OF_SIGNS):
                scope[name] = vars(module)[name]


def decompose(real: Any, *args: Any, **options: Any) -> Any:
    global count
    result = real(*args, **options)
    has_vectors = isinstance(result, tuple)
    if not has_vectors or module_of(wrapping.caller(1)).startswith(FREE_OF_SIGNS):
        return result

    count += 1
    obstacles.note("signs", SIGNS.format(real.__name__), is_certain=False)
    if variant:
        other_vectors.choose(real.__name__, result, variant, count)
    return result


def watch_normals(random: Any) -> None:
    name = "multivariate_normal"
    wrapping.wrap(random.Generator, name, draw_normals)
    wrapping.wrap(random.RandomState, name, draw_normals)
    setattr(random, name, getattr(random.mtrand._rand, name))
    wrapping.wrap_for_user(random, "seed", seed_globally)


def seed_globally(real: Any, seed: object = None) -> None:
    global has_global_seed
    has_global_seed = seed is not None
    real(seed)


def is_seeded(generator: Any) -> bool:
    """Only the program knows which others have no seed (harness_numpy_random.py)."""
    if generator is numpy.random.mtrand._rand:
        return has_global_seed
    known = getattr(sys.modules.get("harness_random"), "numpy", None)
    return not known or not (
        known.is_entropy(generator._bit_generator.seed_seq)
        or any(generator._bit_generator is one for one, _ in known.unseeded)
    )


def draw_normals(
    real: Any, generator: object, mean: Any, cov: Any, *args: Any, **options: Any
) -> Any:
    """LAPACK has a closed formula for two rows, and iterates only on larger matrices."""
    drawn = real(generator, mean, cov, *args, **options)
    matrix = numpy.asarray(cov, float)
    is_simple = len(matrix) <= 2 or not (matrix - numpy.diag(matrix.diagonal())).any()
    if options.get("method") != "cholesky" and not is_simple and is_seeded(generator):
        obstacles.note("signs", NORMALS)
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
