"""Warns if volunteers have a version of a package that behaves differently from the user's."""

import re
import sys
import warnings

# By module: its package, how many numbers of a version matter, and what may differ.
# scikit-learn changes defaults in its minor releases.
PACKAGES = {
    "pandas": ("pandas", 1, "defaults and the types of texts and times"),
    "sklearn": ("scikit-learn", 2, "default parameters and results"),
}

warned: set[str] = set()


def warn_if_different(module: str, theirs: str) -> None:
    """The version comes from a result. There is at most one warning for each package."""
    package, count, difference = PACKAGES[module]
    ours = getattr(sys.modules.get(module), "__version__", None)
    if not ours or module in warned or not re.fullmatch(r"[0-9a-z.+]{1,40}", theirs):
        return
    if ours.split(".")[:count] != theirs.split(".")[:count]:
        warned.add(module)
        text = f"volunteers have {package} {theirs}, and you have {ours}: {difference} can differ"
        warnings.warn_explicit(text, RuntimeWarning, "manyhands", 0)
