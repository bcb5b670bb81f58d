"""Connects a task to the modules that make its calls equal to home, or find obstacles."""

from __future__ import annotations

import sys

from . import clock, loading, obstacles, settings, state, wrapping
from .wire import release_of

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

# Modules that are loaded only if a task needs them.
ARRAY_WIDTHS = f"{__package__}.array_widths"
FILES = f"{__package__}.files"
NUMPY_CHOICES = f"{__package__}.numpy_choices"


def install(machine: tuple[Any, ...]) -> None:
    """`machine` is the result of `_capture.machine.describe`."""
    if not state.is_at_home:
        settings.adopt_machine(*machine)
        wrapping.when_loaded("numpy", watch_numpy)
        wrapping.when_loaded("numba", watch_numba)
        watch_program()
    clock.install()


def watch_numpy(_: object) -> None:
    from . import numpy_choices

    numpy_choices.install()
    # Only volunteers have it.
    if "harness_int32" in sys.modules:
        from . import numpy_widths

        numpy_widths.install()


def watch_numba(_: object) -> None:
    """The program's stand-in compiles functions again."""
    if integers := sys.modules.get("harness_numba_integers"):
        vars(integers)["source_of"] = loading.source_of


def watch_program() -> None:
    """The program warns if calls draw the same numbers (programs/python/harness_random.py)."""
    if not (harness := sys.modules.get("harness")):
        return

    def on_warning(real: Any, text: str) -> None:
        if "the same numbers" in text:
            obstacles.note("generators", text)
        else:
            real(text)

    wrapping.wrap(harness, "warn", on_warning)


def begin_call() -> None:
    if choices := sys.modules.get(NUMPY_CHOICES):
        vars(choices)["count"] = 0
    if widths := sys.modules.get(ARRAY_WIDTHS):
        widths.watch_if_ambiguous()


def dated(repeat: Callable[[], object] | None) -> obstacles.Obstacle | None:
    """See `dates.obstacle_of`. Under `auto`, any reading of the clock sends a call home."""
    readers = clock.take_readers()
    if not readers or state.observed:
        return None
    from . import dates

    obstacle = dates.obstacle_of(readers, repeat)
    clock.take_readers()
    return obstacle


def variants(repeat: Callable[[], str]) -> list[str] | None:
    """See `numpy_choices.variants`. A call that has written files is not repeated."""
    has_written = getattr(sys.modules.get(FILES), "touched", None)
    return None if has_written else sys.modules[NUMPY_CHOICES].variants(repeat)


def check_versions() -> None:
    for module, (package, home, releases) in state.versions.items():
        if not (own := getattr(sys.modules.get(module), "__version__", None)):
            continue
        if any((release_of(own) < one) != (release_of(home) < one) for one in releases):
            reason = (
                f"volunteers have {package} {own}, whose results can differ from those of your "
                f"{home}: install {package} {'.'.join(map(str, release_of(own)))}"
            )
            obstacles.note("versions", reason)


def end_setup() -> obstacles.Obstacle | None:
    """For the imports and the initializer, which cannot be repeated."""
    certain = obstacles.stop(obstacles.OF_CALLS_ONLY)
    return certain or obstacles.first_doubt() or dated(None)


def end_loading() -> None:
    """Unpickling a call may import the user's modules, which the task's later calls use too."""
    obstacle = obstacles.stop(obstacles.OF_CALLS_ONLY)
    is_users = obstacle and obstacle[2]
    if is_users and not state.setup_obstacle:
        state.setup_obstacle = obstacle


def end_call(states: list[Any], home: dict[str, Any]) -> obstacles.Obstacle | None:
    """For a call that has returned. `states` are those of its generators.

    `home` has the settings that it has run with.
    """
    check_versions()
    if choices := sys.modules.get(NUMPY_CHOICES):
        is_strict = home.get(settings.STRICT_WARNINGS) == "runtime"
        choices.check_float_errors(raises_warnings=is_strict and state.may_catch)
    if states:
        from . import randomness

        randomness.check_seeded(states)
        randomness.end(states)
    # The program knows the generators that modules have made.
    if check := getattr(sys.modules.get("harness_random"), "check_generators", None):
        check()

    ignored = () if state.observed else (obstacles.SUSPICION,)
    obstacle = obstacles.stop(ignored) or state.setup_obstacle
    return None if state.is_at_home else obstacle
