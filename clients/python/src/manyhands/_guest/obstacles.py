"""Collects the reasons why a call's value may not be that of the user's machine.

`where="auto"` then runs the call at home, and `where="volunteers"` raises an error.
"""

from __future__ import annotations

import sys

from . import state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType
    from typing import Any

    # The topic, the reason, and the file and line of the user's code.
    Obstacle = tuple[str, str, str]

# What `accept_differences=` takes. The client itself finds "variables", and most of "files".
TOPICS = (
    *("dates", "files", "float-errors", "generators", "integers"),
    *("signs", "system", "ties", "variables", "versions"),
)
# This matters only if the call can run at home instead, and cannot be accepted.
SUSPICION = "suspicion"
# Modules examine the system and set up their process when they are imported.
OF_CALLS_ONLY = ("system", SUSPICION)
# Audit events. See "Audit events table" in Python's documentation.
PROGRAMS = ("os.fork", "os.posix_spawn", "os.system", "subprocess.Popen")
NETWORK = ("socket.__new__", "socket.getaddrinfo", "socket.sendto", "urllib.Request")
LASTING = {
    **dict.fromkeys(["os.putenv", "os.unsetenv"], "the environment"),
    "os.chdir": "the working directory",
}

# The first of each topic.
found: dict[str, Obstacle] = {}
# The same for those that count only if they change the value: see `numpy_choices.variants`.
doubts: dict[str, Obstacle] = {}
# The code of the function that is watching, while it does.
watcher: object = None
has_audit_hook = False


def watch(caller: CodeType | None = None) -> None:
    """Begins to collect the obstacles of what the caller runs next.

    Passing the caller's code saves two audit events, each of which runs all hooks.
    """
    global watcher, has_audit_hook
    found.clear()
    doubts.clear()
    if not has_audit_hook:
        has_audit_hook = True
        sys.addaudithook(on_audit)
    watcher = caller or sys._getframe(1).f_code


def stop(ignored: tuple[str, ...] = ()) -> Obstacle | None:
    """Returns the first obstacle whose topic is not ignored."""
    global watcher
    watcher = None
    for topic in found:
        if topic not in ignored:
            return found[topic]
    return None


def first_doubt() -> Obstacle | None:
    return next(iter(doubts.values())) if doubts else None


def note(topic: str, reason: str, *, is_certain: bool = True) -> None:
    table = found if is_certain else doubts
    if not watcher or topic in table or topic in state.accepted:
        return
    place = ""
    frame: Any = sys._getframe()
    while frame and frame.f_code is not watcher:
        name = frame.f_code.co_name
        is_users = state.is_users(frame)
        if name == "<module>" and (not is_users or topic in OF_CALLS_ONLY):
            return
        if name == "SocketClient":  # A manager's lock has a socket.
            return
        if is_users and not place:
            place = f'File "{frame.f_code.co_filename}", line {frame.f_lineno}'
        frame = frame.f_back
    table[topic] = topic, reason[:500], place


def on_audit(event: str, _: object) -> None:
    if not watcher:
        return
    if event in PROGRAMS:
        note("system", "it starts a program, which volunteers cannot do")
    elif event in NETWORK:
        note("system", "it uses the network, which volunteers cannot do")
    elif event in LASTING:
        note(
            SUSPICION, f"it changes {LASTING[event]}, which workers keep between calls"
        )
