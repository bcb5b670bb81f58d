"""Turns pieces into the calls of a job, and lists what their tasks must observe."""

import dataclasses
import dis
import functools
import secrets
import sys
import types
from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING, Any

from .._batch import Settings
from .._capture.changes import REFLECTION
from .._capture.pickling import global_names
from .._capture.sharing import is_shared_array
from .._capture.snapshot import Snapshot
from .._capture.source_code import codes_in
from .._guest import pieces as guest
from .._processes import ProcessExecutor
from .._results.answers import Call
from . import placing
from .answers import PieceBatch, Unusable
from .objects import find
from .placing import Piece

if TYPE_CHECKING:
    from .._guest.scopes import Reach
    from .dispatcher import Dispatcher

# A job takes no more pieces once its calls have so many bytes.
JOB_BYTES = 64 << 20
# Pickling, hashing and uploading get through about so many bytes in a second.
BYTES_PER_S = 5 << 20
# Pieces share a task of up to so many seconds at home, if that leaves the job so many tasks.
LONGEST_TASK_S, TASKS = 4.0, 512


def poster_of(pool: "Dispatcher") -> ProcessExecutor:
    if pool.folder is None:
        raise Unusable("the working directory has been deleted")
    executor = ProcessExecutor(pool.options(), max_tasks_per_child=pool.most_pieces)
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
        from .._joblib_calls import without_idle_callbacks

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
    batch.observed = reach_of(batch.snapshots[0]), pieces[0].profile.settings
    seconds = sum(one.count for one in batch.pieces) * pieces[0].profile.call_s
    if size + len(batch.setup) > max(1, seconds) * BYTES_PER_S:
        raise Unusable("sending its data would take longer than its calls")
    task_s = max(placing.PIECE_S, min(LONGEST_TASK_S, seconds / TASKS))
    count = max(1, round(task_s * len(batch.pieces) / seconds))
    batch.chunksize = min(count, settings.most_calls or count)
    check_arrays(batch)
    return batch


def check_arrays(batch: PieceBatch) -> None:
    snapshot = batch.snapshots[0]
    data = [*snapshot.pickles.values.values(), batch.settings.initargs]
    data += snapshot.attributes.values()
    # Only joblib's workers share the arrays among their arguments.
    data += (piece.rows for piece in batch.pieces if piece.function is guest.call)
    if any(find(one, is_shared_array) for one in data):
        raise Unusable(
            "it could write to an array in shared memory or in a mapped file: if it only "
            "reads, make the array read-only"
        )


def reach_of(snapshot: Snapshot) -> "Reach":
    variables, changes = set[str](), snapshot.analysis()
    for thing, _ in snapshot.pickles.known.values():
        if thing.__module__ == "__main__":
            members = vars(thing).values() if isinstance(thing, type) else [thing]
            functions = (getattr(one, "__func__", one) for one in members)
            for code in (one.__code__ for one in functions if hasattr(one, "__code__")):
                variables |= global_names(code) | assigned_names(code)
            if vars(sys.modules["__main__"]).get(name := thing.__name__) is thing:
                variables.add(name)
    variables |= {
        name for module, name in snapshot.pickles.variables if module == "__main__"
    }
    return {
        "modules": sorted(changes.own),
        "variables": sorted(one for one in variables if not one.endswith("__")),
        "names": sorted(changes.names)
        if REFLECTION.isdisjoint(changes.names)
        else None,
        "environment": sorted(snapshot.state[1]),
    }


def assigned_names(code: types.CodeType) -> set[str]:
    steps = (step for one in codes_in(code) for step in dis.get_instructions(one))
    return {step.argval for step in steps if step.opname == "STORE_GLOBAL"}
