"""Pickles the objects of scientific packages and of `typing` so that other versions can load them.

Each function returns what `__reduce__` would, or None to leave the object to its own method.
"""

import functools
import inspect
import sys
from typing import Any

from .._guest import loading, science_inputs, science_results

PACKAGES = ("numba", "pandas", "scipy", "sklearn")
# `sklearn.experimental` adds these to public modules, but only once it is imported.
EXPERIMENTAL = ("HalvingGridSearchCV", "HalvingRandomSearchCV", "IterativeImputer")
# Beside estimators, the objects of these modules are made of their parameters alone.
PARAMETRIC = ("sklearn.model_selection._split", "sklearn.metrics._scorer")
LITERALS = (bool, int, float, str, tuple)


@functools.lru_cache(maxsize=1024)
def packages_of(kind: Any) -> set[str]:
    """Those of `PACKAGES` that define the class or one of its bases."""
    return {
        package for package, _ in science_results.bases_of(kind) if package in PACKAGES
    }


def public_place(thing: Any) -> tuple[str, str] | None:
    """The module and the name under which users import it. Private modules come and go."""
    module = getattr(thing, "__module__", None)
    if type(thing).__name__ == "ufunc" and not str(module).startswith("numpy"):
        module = "scipy.special"
    if not isinstance(module, str) or module.partition(".")[0] not in PACKAGES:
        return None
    # scipy's distributions and numba's types are instances with a `name`.
    name = getattr(thing, "__name__", None) or getattr(thing, "name", None)
    if not isinstance(name, str) or name in EXPERIMENTAL:
        return None
    parts = module.split(".")
    for count in range(1, len(parts) + 1):
        place = ".".join(parts[:count])
        if getattr(sys.modules.get(place), "__dict__", {}).get(name) is thing:
            return place, name
    return None


def reduce(thing: Any) -> tuple[list[str], Any]:
    """The modules that a task needs for it, and how to rebuild it."""
    kind: Any = type(thing)
    packages = packages_of(kind)
    if callable(thing) and (place := public_place(thing)):
        return [place[0]], (loading.attribute_of, place)
    if not packages or isinstance(thing, (type, BaseException)):
        return [], reduce_numpy(thing)
    if "pandas" in packages:
        from .._guest import frames

        return ["pandas"], (frames.build, frames.describe(thing, is_result=False))
    if science_results.is_sparse(kind):
        from .._guest import sparse

        return ["scipy.sparse"], (sparse.build, sparse.describe(thing))
    if "numba" in packages:
        return reduce_compiled(thing)
    if "sklearn" in packages:
        return ["sklearn"], reduce_sklearn(thing)
    return [], reduce_scipy(thing)


def reduce_typing(thing: Any) -> Any:
    """Those that the script has made would be pickled as their names, which tasks lack."""
    kind: Any = type(thing)
    # It has compiled code. Python 3.14 has moved it to `annotationlib` (PEP 749).
    if kind.__name__ == "ForwardRef" and kind.__module__ in ("typing", "annotationlib"):
        return kind, (thing.__forward_arg__,)
    if kind.__module__ != "typing":
        return None
    module, name = thing.__module__, getattr(thing, "__name__", "")
    if module != "__main__" and getattr(sys.modules.get(module), name, None) is thing:
        return None
    if kind.__name__ == "NewType":
        return kind, (name, thing.__supertype__)
    if kind.__name__ == "TypeAliasType":
        options = {"type_params": thing.__type_params__}
        return functools.partial(kind, **options), (name, thing.__value__)
    if kind.__name__ not in ("ParamSpec", "TypeVar", "TypeVarTuple"):
        return None
    # Bounds may name a class that is still being built, and no call depends on them.
    variance = {
        option: True
        for option in ("covariant", "contravariant")
        if getattr(thing, f"__{option}__", False)
    }
    # A default lets a subscript leave the parameter out (PEP 696).
    has_default = getattr(thing, "has_default", bool)()
    default = {"default": thing.__default__} if has_default else {}
    return functools.partial(kind, **variance, **default), (name,)


def is_name_in_script(thing: Any) -> bool:
    """Whether its `__reduce__` gives a name, under which pickle finds it in `__main__`."""
    kind: Any = type(thing)
    if kind.__reduce__ is object.__reduce__:
        return False
    is_of_script = getattr(thing, "__module__", None) == "__main__"
    return is_of_script and isinstance(thing.__reduce_ex__(5), str)


def reduce_numpy(thing: Any) -> Any:
    """Avoids the two forms of numpy 2.5's pickles that numpy 2.0 cannot load."""
    if not (numpy := sys.modules.get("numpy")):
        return None
    if isinstance(thing, numpy.dtype) and thing.kind in "mM" and not thing.metadata:
        return numpy.dtype, (thing.str,)
    # For an array with permuted axes, `_frombuffer` would get a further argument.
    if type(thing) is numpy.ndarray and thing.ndim > 2 and not thing.flags.forc:
        return thing.__reduce__()
    return None


def reduce_scipy(thing: Any) -> Any:
    bases = science_results.bases_of(type(thing))
    if ("scipy", "cKDTree") in bases:
        raise TypeError(
            "the pickle of a KDTree does not work with 32 bits: build it in the function"
        )
    if ("scipy", "rv_frozen") in bases:
        public = vars(sys.modules["scipy.stats"]).get(thing.dist.name)
        is_public = type(public) is type(thing.dist)
        if public and is_public and thing.random_state is public.random_state:
            return science_inputs.freeze, (public, thing.args, thing.kwds)
    return None


def reduce_sklearn(thing: Any) -> Any:
    kind, version = type(thing), sys.modules["sklearn"].__version__
    if kind.__name__ == "_FuncWrapper":
        # Its warning filters stay here, where the client applies them to what calls warn of.
        config = getattr(thing, "config", {})
        return functools.partial, (
            science_inputs.call_configured,
            config,
            thing.function,
        )
    if kind.__module__ in PARAMETRIC:
        # Repeated splitters keep some parameters in `cvargs`, and scorers keep theirs private.
        state = {name.lstrip("_"): value for name, value in vars(thing).items()}
        state = state.get("cvargs", {}) | state
        names = inspect.signature(kind).parameters.keys() & state.keys()
        given = without_defaults(kind, {name: state[name] for name in sorted(names)})
        return science_inputs.construct, (kind, given, version)
    # The state of an estimator that the user has written from scratch is the user's own.
    has_inherited_state = any(
        one.__module__.startswith("sklearn.") and "__init__" in vars(one)
        for one in kind.__mro__
    )
    if ("sklearn", "BaseEstimator") not in science_results.bases_of(
        kind
    ) or not has_inherited_state:
        return None
    state = vars(thing)
    # This is the rule of `sklearn.utils.validation.check_is_fitted`.
    if any(name.endswith("_") and not name.startswith("__") for name in state):
        name = f"a fitted {kind.__name__}"
    elif state.keys() & {"_metadata_request", "_skl_callbacks"}:
        name = f"a {kind.__name__} with metadata requests or callbacks"
    else:
        given = without_defaults(kind, thing.get_params(deep=False))
        # `set_output` stores this, and `sklearn.base.clone` keeps it too.
        output = {one: state[one] for one in state.keys() & {"_sklearn_output_config"}}
        return science_inputs.construct, (kind, given, version), output or None
    return science_inputs.new_fitted, (name, version, kind), thing.__getstate__()


def without_defaults(kind: type, parameters: dict[str, Any]) -> dict[str, Any]:
    """Another version may lack a parameter, or refuse a default such as "deprecated"."""
    declared = inspect.signature(kind).parameters

    def is_default(name: str, value: object) -> bool:
        default = (
            declared[name].default if name in declared else inspect.Parameter.empty
        )
        is_literal = type(value) is type(default) and type(value) in LITERALS
        return value is default or (is_literal and repr(value) == repr(default))

    return {name: one for name, one in parameters.items() if not is_default(name, one)}


def reduce_compiled(thing: Any) -> tuple[list[str], Any]:
    """A function with a decorator of numba travels as the function and the decorator."""
    name = type(thing).__name__
    if name not in ("CPUDispatcher", "DUFunc"):
        raise TypeError(
            f"volunteers have no numba, so they cannot load a {name}: only functions "
            "with @jit, @njit or @vectorize can travel"
        )
    function = (thing._dispatcher if name == "DUFunc" else thing).py_func
    place = function.__module__, function.__name__
    module = sys.modules.get(place[0])
    if place[0] != "__main__" and getattr(module, place[1], None) is thing:
        return [], (loading.attribute_of, place)
    if name == "CPUDispatcher":
        options = thing.targetoptions.items()
        plain = {key: one for key, one in options if isinstance(one, (bool, str))}
        return [], (science_inputs.decorate, ("jit", (), plain, function))
    # Only explicit signatures freeze it. They decide the type of the result.
    signatures = list(map(signature_of, thing.types)) if thing._frozen else []
    args = (signatures,) if signatures else ()
    return ["numpy"], (science_inputs.decorate, ("vectorize", args, {}, function))


def signature_of(types: str) -> str:
    """For the "dd->d" of a ufunc it is "float64(float64, float64)"."""
    dtype = sys.modules["numpy"].dtype
    codes = types.replace("->", "")
    *inputs, output = (dtype(one).name.replace("bool", "boolean") for one in codes)
    return f"{output}({', '.join(inputs)})"
