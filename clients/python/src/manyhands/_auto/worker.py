"""What the worker processes at home run."""

import contextlib
import functools
import pickle
import sys
import time
from multiprocessing.pool import ExceptionWithTraceback  # type: ignore[attr-defined]
from typing import Any

from .._guest import pieces
from .variables import find

# Audit events of effects that a call cannot have on volunteers. It may not notice that there.
OUTSIDE = ("os.fork", "os.posix_spawn", "os.system", "subprocess.Popen")
NETWORK = ("socket.connect", "socket.sendto")

# The values, an exception, the seconds, whether the piece could be cut, and a probe's findings.
Outcome = tuple[list[Any], Any, float, bool | None, Any]


def run(function: Any, rows: Any, kwargs: Any, limit_s: float | None) -> Outcome:
    """Stops after `limit_s`, or like a chunk of `multiprocessing`, at an exception."""
    values: list[Any] = []
    clock, error, may_cut = time.perf_counter, None, None
    began = clock()
    end, shared, before = began + (limit_s or 0), list[Any](), b""
    try:
        for row in rows:
            if limit_s is not None and clock() > end and values:
                # If the calls draw from one generator, the rest would repeat their numbers.
                if not shared and (
                    shared := shared_generators(function, rows, len(values))
                ):
                    before = pickle.dumps(shared)
                elif may_cut := not shared or pickle.dumps(shared) == before:
                    break
                else:
                    limit_s = None
            values.append(function(row) if kwargs is None else function(*row, **kwargs))
    except Exception as raised:  # noqa: BLE001
        error = ExceptionWithTraceback(raised, raised.__traceback__)
    return values, error, clock() - began, may_cut, None


def shared_generators(function: Any, rows: Any, cut: int) -> list[Any]:
    earlier = {
        id(one): one for one in find((function, rows[:cut]), pieces.is_generator)
    }
    later = find((function, rows[cut:]), pieces.is_generator) if earlier else []
    return [one for one in later if id(one) in earlier]


def probe(function: Any, rows: Any, kwargs: Any, modules: list[str]) -> Outcome:
    """Also finds what volunteers need to repeat the calls, and what they cannot do."""
    from .._guest import replay

    (events := watched_events()).clear()
    with contextlib.ExitStack() as stack:
        tape = replay.record(modules, stack)
        outcome = run(function, rows, kwargs, None)
    return *outcome[:4], (tape, min(events, default=None))


@functools.cache
def watched_events() -> set[str]:
    events: set[str] = set()

    def hook(event: str, _: object) -> None:
        if event in OUTSIDE or event in NETWORK:
            # Libraries may ask a program about the system when they are imported.
            frame: Any = sys._getframe()
            while frame and frame.f_code is not run.__code__:
                if frame.f_code.co_name == "<module>":
                    return
                frame = frame.f_back
            events.add("starts a program" if event in OUTSIDE else "uses the network")

    sys.addaudithook(hook)
    return events
