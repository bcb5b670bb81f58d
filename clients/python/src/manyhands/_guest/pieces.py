"""Runs a piece of `_auto.placing` in a task, and observes whether its values may be used.

They may if the calls have seen the same state as a worker at home, have changed nothing that
outlasts them, have met no limit of the sandbox, and have returned values that come back whole. Only
the client can decide the first, so the answer has checksums of the state.
"""

from __future__ import annotations

import sys
import warnings

from . import obstacles, package_options, scopes, settings, state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

    from .scopes import Reach

# The functions and classes that travel as source.
DEFINITIONS = "a function or a class of your script"
# These are compared only before and after the calls, because they differ from those at home.
LOCAL = (DEFINITIONS, "sys.path", settings.STRICT_WARNINGS, *package_options.OPTIONS)


def call(function: Any, args: Any, kwargs: Any) -> Any:
    """For the rows of a batch of joblib."""
    return function(*args, **kwargs)


def results(function: Any, rows: Any, kwargs: Any) -> list[Any]:
    if kwargs is None:
        return [function(row) for row in rows]
    return [function(*row, **kwargs) for row in rows]


def run(function: Any, rows: Any, kwargs: Any, tape: Any = None) -> list[Any]:
    """With a `tape`, the calls draw the random numbers that they have drawn at home."""
    from . import fingerprints

    reach, home = state.observed
    settings.adopt(home)
    if is_strict := home.get(settings.STRICT_WARNINGS):
        # Each warning is recorded then, and sends its call home.
        warnings.simplefilter("always")
    modules = scopes.own_scopes(reach["modules"])
    before = observe(reach)
    if tape is None:
        values = with_new_seeds(function, rows, kwargs)
    else:
        from . import replay

        with replay.playing(tape):
            values = results(function, rows, kwargs)
    if is_strict:
        check_warnings()
    after = observe(reach)
    state.findings = {
        "loss": loss_in(values),
        "changed": fingerprints.first_changed(before, after, modules),
        "state": {name: after[name][0] for name in after if name not in LOCAL},
        "imported": [
            name for name in after if name not in before and name not in LOCAL
        ],
    }
    return values


def observe(reach: Reach) -> dict[str, tuple[int, int]]:
    from . import fingerprints

    built = [one for one in state.built.values() if one is not None]
    main = {one.__name__: one for one in built} | state.scopes["__main__"]
    found = fingerprints.take(reach, main)
    others = {DEFINITIONS: built, "sys.path": sys.path, **settings.present()}
    for name, value in others.items():
        found[name] = fingerprints.fingerprint(name, value, reach)
    return found


def check_warnings() -> None:
    from . import recording

    if any(event[0] == "warning" for event in recording.events):
        reason = "it causes a warning, and your filters turn warnings into exceptions"
        obstacles.note(obstacles.SUSPICION, reason)


def loss_in(values: list[Any]) -> str | None:
    if {*map(type, values)} <= {type(None), bool, int, float, str}:
        return None
    from . import returning

    try:
        lost = next(filter(None, (returning.loss_in(one, {}) for one in values)), None)
    except RecursionError:
        lost = "a deeply nested value"
    return lost and f"{lost} cannot travel back"


def with_new_seeds(function: Any, rows: Any, kwargs: Any) -> list[Any]:
    """A worker at home keeps drawing from a global generator, so no piece may start it anew."""
    named = scopes.generators(state.own_modules).values()
    states = list(map(scopes.state_of, named))
    for generator in named:
        seed = __import__("random").getrandbits(128)
        if hasattr(generator, "getrandbits"):
            generator.seed(seed)
        else:
            bits = generator._bit_generator
            scopes.set_state(generator, type(bits)(seed).state)
    try:
        return results(function, rows, kwargs)
    finally:
        for generator, before in zip(named, states):
            scopes.set_state(generator, before)
