"""Finds the user's variables, in a task or in a worker at home."""

from __future__ import annotations

import os
import sys
import types

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator
    from typing import Any, TypedDict

    class Reach(TypedDict):
        """What the calls of a job can reach."""

        # The user's modules and packages.
        modules: list[str]
        # The variables of the script.
        variables: list[str]
        # The names that the calls' code has, or None if it can compute any name.
        names: list[str] | None
        environment: list[str]


# A spawned worker imports the script under the second name (multiprocessing/spawn.py).
SCRIPT = ("__main__", "__mp_main__")


def is_own(module: str, reach: Reach) -> bool:
    return module in SCRIPT or module.partition(".")[0] in reach["modules"]


def is_reached(name: str, reach: Reach) -> bool:
    if name.endswith("__"):
        return False
    names = reach["names"]
    # In a class, Python stores `__x` as `_Class__x`.
    return names is None or name in names or "__" + name.rpartition("__")[2] in names


def own_scopes(own: list[str]) -> dict[str, dict[str, Any]]:
    """The variables of the user's script and modules."""
    names = [one for one in list(sys.modules) if one.partition(".")[0] in own]
    found = {name: vars(sys.modules[name]) for name in ["__main__", *names]}
    # A spawned worker's module has only a copy (`_fixup_main_from_path` in multiprocessing).
    for value in found["__main__"].values():
        is_function = type(value) is types.FunctionType
        if is_function and value.__globals__.get("__name__") == SCRIPT[1]:
            found["__main__"] = value.__globals__
    return found


def reachable(reach: Reach, main: dict[str, Any]) -> Iterator[tuple[str, object]]:
    """Each variable with its full name. `main` has those of the script."""
    for name in reach["variables"]:
        if name in main:
            yield f"__main__.{name}", main[name]
    for module, scope in own_scopes(reach["modules"]).items():
        for name, value in list(scope.items()) if module != "__main__" else []:
            if is_reached(name, reach):
                yield f"{module}.{name}", value
    for name in reach["environment"]:
        yield f"os.environ[{name!r}]", os.environ.get(name)
    if "argv" in (reach["names"] or ()):
        yield "sys.argv", sys.argv[1:]


def is_generator(thing: object) -> bool:
    kind = type(thing)
    is_known = kind.__name__ in ("Random", "Generator", "RandomState")
    return is_known and kind.__module__.startswith(("random", "numpy.random"))


def generators(own: list[str]) -> dict[str, Any]:
    """Searches the user's variables, and the attributes of the user's classes and objects."""
    found, modules = {}, own_scopes(own)
    for module, scope in modules.items():
        for name, value in list(scope.items()):
            kind = value if type(value) is type else type(value)
            has_members = kind.__module__ in (*modules, *SCRIPT)
            members = getattr(value, "__dict__", {}) if has_members else {"": value}
            for attribute, member in members.items():
                if is_generator(member):
                    found[f"{module} {name} {attribute}"] = member
    return found


def state_of(generator: Any) -> Any:
    if hasattr(generator, "bit_generator"):
        return generator.bit_generator.state
    return generator.__getstate__()


def set_state(generator: Any, value: Any) -> None:
    if hasattr(generator, "bit_generator"):
        generator.bit_generator.state = value
    else:
        generator.__setstate__(value)
