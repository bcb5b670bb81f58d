"""The releases of scientific packages that have changed results or defaults.

A call is stopped if one of them lies between the user's version and that of volunteers.
"""

from collections.abc import Collection, Iterable

from .._guest.wire import release_of
from .package_plan import distribution

# By package: its module, and how many numbers of a version must agree. numpy 2 has changed the
# promotion of types, pandas changes defaults in major releases, and scikit-learn in minor ones.
PACKAGES = {
    "numpy": ("numpy", 1),
    "pandas": ("pandas", 1),
    "scikit-learn": ("sklearn", 2),
    "scipy": ("scipy", 1),
}
# Words in the code that uses what a minor release of scipy has changed. See its release notes.
SCIPY_CHANGES = {
    "mannwhitneyu": (1, 7),
    "stats.mode": (1, 11),
    "jaccard": (1, 15),
    "wilcoxon": (1, 15),
    "cobyla": (1, 16),
}


def describe(
    used: Collection[str], sources: Iterable[str]
) -> dict[str, tuple[str, str, list[tuple[int, ...]]]]:
    """The value of `_guest.state.versions`. Calls reach the packages in `used`."""
    found = {}
    for package, (module, count) in PACKAGES.items():
        # Other packages compute with numpy.
        if (package in used or package == "numpy") and (own := distribution(package)):
            *outer, last = release_of(own.version)[:count]
            found[module] = package, own.version, [(*outer, last), (*outer, last + 1)]

    if "scipy" in found:
        text = "\n".join(sources).lower()
        found["scipy"][2].extend(
            one for word, one in SCIPY_CHANGES.items() if word in text
        )
    return found
