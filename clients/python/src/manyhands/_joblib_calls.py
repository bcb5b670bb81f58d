"""What both back ends for joblib know about its own back ends and about scikit-learn's calls."""

from typing import Any

from joblib.parallel import BACKENDS  # type: ignore[import-untyped]

# The functions of scikit-learn that return scores or predictions. Its others return fitted
# estimators, as for the trees of a forest, or change shared arrays. Those run on this machine.
SCORING = ("_fit_and_predict", "_fit_and_score", "_permutation_test_score")
# scikit-learn 1.9 gives these to `_fit_and_score`, and earlier versions do not take them.
CALLBACK_ARGUMENTS = ("caller", "callback_ctx", "callback_params")
# The classes of joblib's own back ends by name, before `replace_process_backends`.
ORIGINALS = dict(BACKENDS)


def sklearn_name(function: object) -> str | None:
    """Its name, if it is a private part of scikit-learn that scikit-learn hands to joblib."""
    is_wrapped = type(function).__module__ == "sklearn.utils.parallel"
    if is_wrapped and str(function.__module__).startswith("sklearn."):
        return str(getattr(function, "__name__", ""))
    return None


def without_idle_callbacks(function: Any, args: Any, kwargs: dict[str, Any]) -> Any:
    has_callbacks = getattr(kwargs.get("callback_ctx"), "_callbacks", None)
    if sklearn_name(function) == "_fit_and_score" and not has_callbacks:
        kwargs = {key: kwargs[key] for key in kwargs if key not in CALLBACK_ARGUMENTS}
    return function, args, kwargs
