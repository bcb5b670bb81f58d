"""What the worker processes at home run."""

import contextlib
import math
import pickle
import time
from multiprocessing.pool import ExceptionWithTraceback  # type: ignore[attr-defined]
from typing import Any

from .._guest import pieces
from .variables import digest_of, find

# Each piece is sent with the data that its calls share. It runs a second for this many bytes.
SHARED_BYTES_PER_S = 4 << 20

# The values, an exception, the seconds, `Cutting.piece_s` if known, and a probe's findings.
Outcome = tuple[list[Any], Any, float, float | None, Any]


def run(function: Any, rows: Any, kwargs: Any, limit_s: float | None) -> Outcome:
    """Stops after `limit_s`, or like a chunk of `multiprocessing`, at an exception.

    The rest of a chunk would get new copies of the objects that its calls share. So it is not cut
    off if calls have changed one of these, or could draw the same random numbers again.
    """
    values: list[Any] = []
    clock, error, piece_s = time.perf_counter, None, None
    began, end, before = clock(), math.inf, b""
    if limit_s is not None and len(rows) > 1:
        before = shared_state(function, rows)
        limit_s = max(limit_s, len(before) // SHARED_BYTES_PER_S)
        end = began + limit_s
    try:
        for row in rows:
            if clock() >= end and values:
                is_same = shared_state(function, rows) == before
                if is_same and not shares_generator(function, rows, len(values)):
                    piece_s = limit_s
                    break
                piece_s = end = math.inf
            values.append(function(row) if kwargs is None else function(*row, **kwargs))
    except Exception as raised:  # noqa: BLE001
        error = ExceptionWithTraceback(raised, raised.__traceback__)
    return values, error, clock() - began, piece_s, None


def shared_state(function: Any, rows: Any) -> bytes:
    first, second = (
        row.values()
        if type(row) is dict
        else row
        if type(row) in (tuple, list)
        else [row]
        for row in rows[:2]
    )
    shared = [one for one, other in zip(first, second) if one is other]
    if not shared and type(function) is type(run) and not function.__closure__:
        return b""
    try:
        return pickle.dumps((function, shared))
    except Exception:  # noqa: BLE001
        return digest_of((function, shared))


def shares_generator(function: Any, rows: Any, cut: int) -> bool:
    earlier = find((function, rows[:cut]), pieces.is_generator)
    later = find((function, rows[cut:]), pieces.is_generator) if earlier else []
    return not {*map(id, earlier)}.isdisjoint(map(id, later))


def probe(function: Any, rows: Any, kwargs: Any, modules: list[str]) -> Outcome:
    """Also finds what volunteers need to repeat the calls, and what they cannot do."""
    from .._guest import replay

    effects = pieces.watch_effects()
    with contextlib.ExitStack() as stack:
        tape = replay.record(modules, stack)
        outcome = run(function, rows, kwargs, None)
    return *outcome[:4], (tape, min(effects, default=None))
