"""Runs a piece of `_auto.placing`, and finds the random generators that outlast its calls."""

from __future__ import annotations

import sys

from . import state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


def results(function: Any, rows: Any, kwargs: Any) -> list[Any]:
    return [
        function(row) if kwargs is None else function(*row, **kwargs) for row in rows
    ]


def run(function: Any, rows: Any, kwargs: Any) -> list[Any]:
    """A worker at home keeps drawing from a global generator, so no piece may start it anew."""
    state.reports_all_writes = True
    named = generators(state.own_modules).values()
    states = list(map(state_of, named))
    for generator in named:
        seed = __import__("random").getrandbits(128)
        if hasattr(generator, "getrandbits"):
            generator.seed(seed)
        else:
            bits = generator._bit_generator
            set_state(generator, type(bits)(seed).state)
    try:
        return results(function, rows, kwargs)
    finally:
        for generator, before in zip(named, states):
            set_state(generator, before)


def call(function: Any, args: Any, kwargs: Any) -> Any:
    """For the rows of a batch of joblib."""
    return function(*args, **kwargs)


def scopes(own: list[str]) -> dict[str, dict[str, Any]]:
    """The variables of the user's script and modules."""
    names = [one for one in list(sys.modules) if one.partition(".")[0] in own]
    found = {name: vars(sys.modules[name]) for name in ["__main__", *names]}
    # A spawned worker's module has only a copy (`_fixup_main_from_path` in multiprocessing).
    for value in found["__main__"].values():
        if (
            type(value) is type(call)
            and value.__globals__.get("__name__") == "__mp_main__"
        ):
            found["__main__"] = value.__globals__
    return found


def is_generator(thing: object) -> bool:
    kind = type(thing)
    is_known = kind.__name__ in ("Random", "Generator", "RandomState")
    return is_known and kind.__module__.startswith(("random", "numpy.random"))


def generators(own: list[str]) -> dict[str, Any]:
    """Those in the user's variables, and in attributes of the user's classes and objects."""
    found, modules = {}, scopes(own)
    for module, scope in modules.items():
        for name, value in list(scope.items()):
            kind = value if type(value) is type else type(value)
            is_own = kind.__module__ in modules or kind.__module__ == "__mp_main__"
            members = getattr(value, "__dict__", {}) if is_own else {"": value}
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
