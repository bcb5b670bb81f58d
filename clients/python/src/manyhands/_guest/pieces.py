"""Runs a piece of `_auto.placing`, and finds the random generators that outlast its calls."""

from __future__ import annotations

import sys

from . import state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# Audit events of effects that a call cannot have on volunteers. It may ignore their failure.
PROGRAMS = ("os.fork", "os.posix_spawn", "os.system", "subprocess.Popen")
NETWORK = ("socket.__new__", "socket.getaddrinfo", "socket.sendto", "urllib.Request")

effects: set[str] = set()
# The code of the function that is watching.
watcher: object = None


class CannotFork:
    """`Popen` tests `_can_fork_exec` and raises, before its audit event (subprocess.py)."""

    def __bool__(self) -> bool:
        note_effect("subprocess.Popen", ())
        return False


def watch_effects() -> set[str]:
    """Returns a set that collects the effects of what the caller runs next."""
    global watcher
    if not watcher:
        sys.addaudithook(note_effect)
        if sys.platform == "emscripten":
            __import__("subprocess")._can_fork_exec = CannotFork()
    watcher = sys._getframe(1).f_code
    effects.clear()
    return effects


def note_effect(event: str, _: object) -> None:
    if event in PROGRAMS or event in NETWORK:
        frame: Any = sys._getframe()
        while frame and frame.f_code is not watcher:
            # Libraries examine the system on import, and a manager's lock has a socket.
            if frame.f_code.co_name in ("<module>", "SocketClient"):
                return
            frame = frame.f_back
        effect = "starts a program" if event in PROGRAMS else "uses the network"
        effects.add(f"it {effect}, which volunteers cannot do")


def results(function: Any, rows: Any, kwargs: Any) -> list[Any]:
    from . import clock

    values = []
    for row in rows:
        values.append(function(row) if kwargs is None else function(*row, **kwargs))
        # Each call may read the clock once, for a seed.
        if clock.readings == 1:
            clock.readings = 0
    return values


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
    watch_effects()
    try:
        values = results(function, rows, kwargs)
        if effects:
            raise OSError(min(effects))
        return values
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
    return find_globals(own, is_generator)


def find_globals(own: list[str], is_wanted: Any) -> dict[str, Any]:
    """Searches the user's variables, and the attributes of the user's classes and objects."""
    found, modules = {}, scopes(own)
    for module, scope in modules.items():
        for name, value in list(scope.items()):
            kind = value if type(value) is type else type(value)
            is_own = kind.__module__ in modules or kind.__module__ == "__mp_main__"
            members = getattr(value, "__dict__", {}) if is_own else {"": value}
            for attribute, member in members.items():
                if is_wanted(member):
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
