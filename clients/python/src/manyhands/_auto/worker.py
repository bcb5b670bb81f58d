"""What the worker processes at home run."""

import contextlib
import math
import time
from multiprocessing.pool import ExceptionWithTraceback  # type: ignore[attr-defined]
from typing import TYPE_CHECKING, Any, NamedTuple

from .._guest import scopes, settings
from . import placing
from .objects import common_state, find

if TYPE_CHECKING:
    from .._guest.scopes import Reach

# Each piece is sent with the data that its calls share. It runs a second for this many bytes.
SHARED_BYTES_PER_S = 4 << 20
# The rows of a chunk in which a worker looks for common objects.
EXAMINED_ROWS = 64
# A look may take so many seconds, and so much of the time that the chunk has run.
LOOK_S, LOOK_SHARE = 0.005, 0.02

# In a `multiprocessing.Pool`: the queue for results, and a pipe that has a byte while the pool
# wants the rest of long chunks back.
results: Any = None
recall: Any = None


class Progress(NamedTuple):
    """What a worker has done since its last report."""

    calls: int
    seconds: float
    # `Cutting.piece_s`, if it is known.
    piece_s: float | None
    # See `_guest.settings`. Calls that are too quick to post have none.
    settings: dict[str, Any] | None


class Findings(NamedTuple):
    """What a worker knows after a probe."""

    # See `_guest.replay`.
    tape: dict[str, Any]
    # Why the function must stay at home, whatever volunteers return.
    obstacle: str | None
    # The checksums of the state that the calls have seen, and of the code among it.
    state: dict[str, int]
    code: dict[str, int]


# The values, an exception, the fields of `Progress`, and a probe's findings. These are plain
# tuples, because their classes would slow down the pickling of quick calls.
Outcome = tuple[list[Any], Any, tuple[Any, ...], Findings | None]


def serve(pipe: Any, real: Any, *args: Any) -> None:
    """Starts a worker. `real` and `args` are those of `worker` in multiprocessing/pool.py."""
    global results, recall
    results, recall = args[1], pipe
    real(*args)


class Chunk:
    """A chunk of a map without `chunksize`, which may be cut for volunteers.

    The rest of a chunk would get new copies of the objects that its calls share. So it stays whole
    if calls change one of these, or could draw the same random numbers again.
    """

    def __init__(self, function: Any, rows: Any, number: int) -> None:
        """Reports go to the entry of the pool's `_cache` with this number."""
        self.function, self.rows, self.number = function, rows, number
        self.first = self.look(LOOK_S)
        self.piece_s: float | None = None
        self.next_look_s = 0.0

    def look(self, seconds: float) -> tuple[bytes, int] | None:
        return common_state(self.function, self.rows[:EXAMINED_ROWS], seconds)

    def examine(self, done: int, seconds: float, limit_s: float) -> None:
        state = self.look(limit_s)
        if not (state and self.first):
            self.first = self.first or state
            self.next_look_s = 0 if state else 2 * seconds
        elif state != self.first or shares_generator(self.function, self.rows, done):
            self.piece_s = math.inf
        else:
            self.piece_s = max(placing.PIECE_S, state[1] / SHARED_BYTES_PER_S)

    def should_stop(self, done: int, seconds: float) -> bool:
        """So many calls have taken so long."""
        if self.piece_s is None and seconds >= self.next_look_s:
            self.examine(done, seconds, LOOK_S + LOOK_SHARE * seconds)
            return (
                self.piece_s is not None and seconds >= self.piece_s and recall.poll()
            )
        if self.piece_s is None or seconds < self.piece_s or not recall.poll():
            return False
        self.examine(done, seconds, math.inf)
        return self.piece_s < math.inf


def run(function: Any, rows: Any, kwargs: Any, number: int | None = None) -> Outcome:
    """Like a chunk of `multiprocessing`, it stops at an exception.

    With the `number` of a `Chunk`, it reports its progress, and stops early if the pool asks.
    """
    values: list[Any] = []
    clock, error = time.perf_counter, None
    chunk = None if number is None else Chunk(function, rows, number)
    began = reported_at = clock()
    due, reported = began + placing.PIECE_S if chunk else math.inf, 0

    def progress(calls: int) -> tuple[Any, ...]:
        seconds = clock() - reported_at
        is_slow = seconds >= placing.SHORTEST_PIECE_S
        present = settings.present() if is_slow else None
        return calls - reported, seconds, chunk and chunk.piece_s, present

    try:
        for row in rows:
            if chunk and values and clock() >= due:
                if chunk.should_stop(len(values), clock() - began):
                    break
                results.put(
                    (chunk.number, ~chunk.number, (True, progress(len(values))))
                )
                reported, reported_at = len(values), clock()
                is_whole = chunk.piece_s == math.inf
                due = math.inf if is_whole else reported_at + placing.PIECE_S
            values.append(function(row) if kwargs is None else function(*row, **kwargs))
    except Exception as raised:  # noqa: BLE001
        error = ExceptionWithTraceback(raised, raised.__traceback__)
    return values, error, progress(len(values) + (error is not None)), None


def shares_generator(function: Any, rows: Any, cut: int) -> bool:
    earlier = find((function, rows[:cut]), scopes.is_generator)
    later = find((function, rows[cut:]), scopes.is_generator) if earlier else []
    return not {*map(id, earlier)}.isdisjoint(map(id, later))


def probe(function: Any, rows: Any, kwargs: Any, reach: "Reach") -> Outcome:
    """Also finds what volunteers need to repeat the calls, and what they cannot do."""
    from .._guest import fingerprints, obstacles, replay
    from . import worker_state

    with contextlib.ExitStack() as stack:
        tape = replay.record(reach["modules"], stack)
        obstacles.watch()
        outcome = run(function, rows, kwargs)
        found = obstacles.stop()
    obstacle = found[1] if found else None
    try:
        state = worker_state.checksums(reach)
    except fingerprints.Unobservable as error:
        state, obstacle = {}, str(error)
    return *outcome[:3], Findings(tape, obstacle, state, worker_state.code(reach))
