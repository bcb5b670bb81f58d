"""Turns pieces into the calls of a job, unless volunteers would see other data than workers."""

import dataclasses
import dis
import functools
import secrets
import types
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from .._batch import Settings
from .._capture.sharing import is_shared_array
from .._capture.snapshot import Snapshot
from .._executor import Executor
from .._guest import pieces as guest
from .._processes import ProcessExecutor
from .._results.answers import Call
from . import placing
from .answers import PieceBatch, Unusable
from .dispatcher import Dispatcher
from .placing import Piece
from .variables import INITARGS, Place, Witness, find

# A job takes no more pieces once its calls have so many bytes.
JOB_BYTES = 64 << 20
# Pickling, hashing and uploading get through about so many bytes in a second.
BYTES_PER_S = 5 << 20
# Pieces share a task of up to so many seconds at home, if that leaves the job so many tasks.
LONGEST_TASK_S, TASKS = 4.0, 512


def executor_of(pool: Dispatcher) -> Executor:
    pool.base = pool.base or Executor()
    executor = ProcessExecutor(pool.base, max_tasks_per_child=pool.most_pieces)
    settings = executor._start()
    settings.outputs.working = Path(pool.folder)
    # As at home, each run of a script without a seed gets new random numbers.
    seed = f"--seed={secrets.randbits(63)}"
    executor._is_daemon = True
    executor._settings = dataclasses.replace(
        settings,
        server=dataclasses.replace(
            settings.server, shows_progress=False, needs_volunteers=False
        ),
        flags=tuple(seed if one == "--seed=0" else one for one in settings.flags),
        initializer=pool.initializer,
        initargs=tuple(pool.initargs),
        check=False,
        sends_whole_packages=False,
    )
    return executor


def arguments(piece: Piece) -> tuple[Any, Any, Any]:
    rows = piece.rows
    if piece.function is guest.call:
        from .._joblib import without_idle_callbacks

        rows = [without_idle_callbacks(*row) for row in rows]
    return piece.function, rows, piece.kwargs


def fill(
    pieces: list[Piece], settings: Settings, notify: Callable[..., object]
) -> tuple[PieceBatch, int]:
    """An open batch with the first of the pieces, and the bytes of its calls."""
    function = pieces[0].function
    common = [function] if all(one.function is function for one in pieces) else []
    batch = PieceBatch(settings, functools.partial(guest.run, *common), notify)
    stored, size = batch.complete().pickles.arguments, 0
    for piece in pieces:
        known = len(stored)
        batch.add(Call(None, arguments(piece)[len(common) :], {}))
        batch.pieces.append(piece)
        new = zip(range(len(stored) - known), reversed(stored.values()))
        size += len(batch.calls[-1][0]) + sum(len(part) for _, part in new)
        if size > JOB_BYTES:
            break
    return batch, size


def pack(
    pieces: list[Piece], settings: Settings, notify: Callable[..., object]
) -> PieceBatch:
    """The job has the first of the pieces, in reverse order."""
    batch, size = fill(pieces, settings, notify)
    batch.calls.reverse()
    batch.pieces.reverse()
    batch.close()
    seconds = sum(one.count for one in batch.pieces) * pieces[0].profile.call_s
    if size + len(batch.setup) > max(1, seconds) * BYTES_PER_S:
        raise Unusable("sending its data would take longer than its calls")
    task_s = max(placing.PIECE_S, min(LONGEST_TASK_S, seconds / TASKS))
    count = max(1, round(task_s * len(batch.pieces) / seconds))
    batch.chunksize = min(count, settings.most_calls or count)
    return batch


def check_variables(batch: PieceBatch, witness: Witness) -> None:
    snapshot, settings = batch.snapshots[0], batch.settings
    data = [*snapshot.pickles.values.values(), settings.initargs]
    data += (
        one.value for one in (snapshot.changes.attributes() if snapshot.changes else [])
    )
    # Only joblib's workers share the arrays among their arguments.
    data += (piece.rows for piece in batch.pieces if piece.function is guest.call)
    if any(find(one, is_shared_array) for one in data):
        raise Unusable(
            "it could write to an array in shared memory or in a mapped file: if it only "
            "reads, make the array read-only"
        )
    places = set(places_in(snapshot)) - assigned_by(settings.initializer)
    if witness.method == "loky":
        # It sends the script's functions with their present variables.
        places = {place for place in places if place[0] != "__main__"}
    changed = witness.first_changed([INITARGS, *sorted(places)])
    for name, value in snapshot.state[1].items():
        if witness.environment.get(name) != value:
            changed = (f"the environment variable {name}",)
    if changed:
        when = "before you create the pool" if witness.method == "fork" else "on import"
        raise Unusable(
            f"{'.'.join(changed).removeprefix('__main__.')} is not the same in your script as "
            f"in its worker processes: set it {when}, or pass it as an argument"
        )


def places_in(snapshot: Snapshot) -> Iterator[Place]:
    """The places of the variables, functions and attributes that calls can reach."""
    # Every class statement reads `__name__`, which is "__mp_main__" in a spawned worker.
    yield from (one for one in snapshot.pickles.variables if one[1] != "__name__")
    for thing, _ in snapshot.pickles.known.values():
        yield (place := (thing.__module__, *thing.__qualname__.split(".")))
        members = vars(thing).items()
        yield from (
            (*place, name) for name, one in members if type(one) is types.FunctionType
        )
    if changes := snapshot.changes:
        paths = [(one.root, one.path) for one in snapshot.settings(changes)]
        for scope in changes.scopes:
            paths += (
                (scope.root, (*scope.path, one[0])) for one in changes.reachable(scope)
            )
        for root, path in paths:
            yield (
                *(["__main__"] if isinstance(root, type) else []),
                root.__name__,
                *path,
            )


def assigned_by(initializer: Any) -> set[Place]:
    function = placing.unwrapped(initializer)
    steps = (
        dis.get_instructions(function) if hasattr(function, "__code__") else iter(())
    )
    return {
        (function.__module__, one.argval)
        for one in steps
        if one.opname == "STORE_GLOBAL"
    }
