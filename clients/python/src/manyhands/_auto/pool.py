"""A subclass of the standard pool whose calls pass through a dispatcher.

It relies on these parts of multiprocessing/pool.py, which are the same from Python 3.10 to 3.15:
`_taskqueue` takes lists of calls, the result thread passes each result to the `_set` method of
an entry of `_cache`, and a closed pool keeps its workers until `_cache` is empty.
"""

import contextlib
import functools
import io
import itertools
import pickle
import sys
import threading
import types
from collections.abc import Callable, Iterable, Iterator
from typing import TYPE_CHECKING, Any

from .._errors import ResultDiffers, VerificationFailed
from . import placing, worker
from .dispatcher import Dispatcher, Done, initializer_of
from .objects import IMMUTABLE, size_of
from .placing import Piece

if TYPE_CHECKING:
    from .._executor import Executor
    from .._job import Job

HOOKS = {"__reduce__", "__reduce_ex__", "__setstate__"}
DATA_PACKAGES = {"numpy", "pandas", "scipy", "sklearn", *sys.stdlib_module_names} - {
    "multiprocessing"
}
# A map raises these rather than an exception of its calls.
DISCREDITING = (ResultDiffers, VerificationFailed)
# The standard pool pickles calls ahead until its pipe is full: at most so many bytes and calls.
PIPE_BYTES, PIPE_CALLS = 1 << 16, 1024
# How far `imap` reads ahead if volunteers could use the items, in bytes.
AHEAD_BYTES = 32 << 20


class Copier(pickle.Pickler):
    """Refuses objects whose copies would run their own code in the script."""

    def reducer_override(self, thing: Any) -> Any:
        for kind in type(thing).__mro__:
            is_data = kind.__module__.partition(".")[0] in DATA_PACKAGES
            if "__del__" in vars(kind) or not (is_data or HOOKS.isdisjoint(vars(kind))):
                raise TypeError
        return NotImplemented


def copied(thing: Any, most_bytes: float = PIPE_BYTES) -> tuple[Any, int]:
    """A copy that later changes do not reach, if one can be made, and its size in bytes."""
    file = io.BytesIO()

    def write(data: Any) -> None:
        if file.tell() + memoryview(data).nbytes > most_bytes:
            raise OverflowError
        file.write(pickle.PickleBuffer(data).raw())

    # The pool reports what cannot be pickled.
    with contextlib.suppress(Exception):
        Copier(types.SimpleNamespace(write=write), 5).dump(thing)
        return pickle.loads(file.getvalue()), file.tell()  # noqa: S301
    return thing, size_of(thing) if most_bytes > PIPE_BYTES else PIPE_BYTES


class Channel:
    """Sends calls to a pool's workers. It must not keep the pool alive."""

    def __init__(self, pool: Any, pipe: Any) -> None:
        """`pipe` has both ends of `worker.recall`, if workers have it."""
        self.cache, self.tasks, self.results = (
            pool._cache,
            pool._taskqueue,
            pool._outqueue,
        )
        self.numbers, self.waiting = pool._module.job_counter, dict[int, Done]()
        self.pipe, self.listeners = pipe, dict[int, Callable[[Any], object]]()

    def expect(self, done: Done) -> int:
        number: int = next(self.numbers)
        self.waiting[number], self.cache[number] = done, self
        return number

    def _set(self, number: int, result: tuple[bool, Any]) -> None:
        """A report on a running chunk has the negative of its number, minus 1."""
        if number < 0:
            self.listeners[~number](result[1])
            return
        del self.cache[number]
        self.listeners.pop(number, None)
        self.waiting.pop(number)(*result)

    def send(self, function: Any, args: tuple[Any, ...], done: Done) -> None:
        self.put(self.expect(done), function, args)

    def send_chunk(
        self, calls: tuple[Any, ...], on_progress: Callable[[Any], object], done: Done
    ) -> None:
        self.listeners[number := self.expect(done)] = on_progress
        self.put(number, worker.run, (*calls, number))

    def put(self, number: int, function: Any, args: tuple[Any, ...]) -> None:
        self.tasks.put(([(number, number, function, args, {})], None))

    def recall(self, *, is_wanted: bool) -> None:
        reader, writer = self.pipe
        if is_wanted and not reader.poll():
            writer.send_bytes(b"1")
        elif not is_wanted and reader.poll():
            reader.recv_bytes()

    def call_soon(self, call: Callable[[], object]) -> None:
        number = self.expect(lambda *_: call())
        self.results.put((number, number, (True, None)))


class Gathering:
    """Collects the pieces of a map, for a result that expects them as one chunk."""

    def __init__(self, result: Any, count: int) -> None:
        self.result, self.missing, self.values = result, count, [None] * count
        self.error: BaseException | None = None
        # `RemoteCalls` finds these only as long as they are kept here.
        self.remote: list[Piece] = []
        # Errors in pickling arrive in another thread.
        self.lock = threading.Lock()

    def __call__(
        self, piece: Piece, values: list[Any], error: BaseException | None
    ) -> None:
        with self.lock:
            if error is None:
                self.values[piece.start : piece.start + piece.count] = values
            elif self.error is None or isinstance(error, DISCREDITING):
                self.error = error
            if piece.is_remote:
                self.remote.append(piece)
            self.missing -= piece.count
            if self.missing:
                return
            self.remote.clear()
        self.result._set(
            0, (True, self.values) if self.error is None else (False, self.error)
        )

    def take_back(self, piece: Piece) -> bool:
        """Expects a piece once more, unless the map has returned."""
        with self.lock:
            if self.missing:
                self.missing += piece.count
            return bool(self.missing)


def set_value(
    result: Any, piece: Piece, values: list[Any], error: BaseException | None
) -> None:
    result._set(piece.start, (True, values[0]) if error is None else (False, error))


@functools.cache
def interruptible(kind: Any) -> Any:
    """A class of results that cancels the pool's jobs if Ctrl-C ends a wait."""
    names = ["wait"] if hasattr(kind, "wait") else ["next", "__next__"]
    real = getattr(kind, names[0])

    def wait(self: Any, timeout: float | None = None) -> Any:
        try:
            return real(self, timeout)
        except KeyboardInterrupt:
            if pool := self._pool:
                pool._dispatcher.interrupt()
            raise

    return type(kind.__name__, (kind,), dict.fromkeys(names, wait))


@functools.cache
def subclass_of(kind: type) -> Any:
    """For the pool of `multiprocessing` or of `multiprocess`."""
    return type("Pool", (Mixin, kind), {"_module": sys.modules[kind.__module__]})


if TYPE_CHECKING:
    Base = Any
else:
    Base = object


class Mixin(Base):  # type: ignore[misc]
    # `__del__` reads it even if the options are refused.
    _state = "INIT"

    def __init__(
        self,
        processes: int | None = None,
        initializer: Callable[..., object] | None = None,
        initargs: Iterable[Any] = (),
        maxtasksperchild: int | None = None,
        context: Any = None,
        *,
        where: str,
        base: "Executor | None",
        make_base: "Callable[[], Executor] | None" = None,
    ) -> None:
        if processes is None and base:
            processes = base._workers
        context = context or self._module.get_context()
        setup = *initializer_of(base, initializer, initargs), maxtasksperchild
        self._dispatcher = dispatcher = Dispatcher(
            where, base, context, *setup, make_base
        )
        # Each piece of a cut chunk would count as a task, and so replace workers earlier.
        may_cut = dispatcher.is_auto and not maxtasksperchild
        pipe = context.Pipe(False) if may_cut else None
        make, started = self.Process, list[Any]()

        def make_worker(*args: Any, **kwargs: Any) -> Any:
            for process in [one for one in started if one.exitcode is not None]:
                started.remove(process)
                if process.exitcode or not maxtasksperchild:
                    dispatcher.replace_worker()
            if pipe:
                kwargs["args"] = pipe[0], kwargs["target"], *kwargs["args"]
                kwargs["target"] = worker.serve
            started.append(make(*args, **kwargs))
            return started[-1]

        setattr(self, "Process", make_worker)  # noqa: B010
        try:
            super().__init__(processes, *setup, context)
        except BaseException:
            dispatcher.end()
            raise
        channel, self._numbers = Channel(self, pipe), itertools.count()
        dispatcher.chunks = channel if pipe else None
        dispatcher.attach(self, self._processes, channel.send, channel.call_soon)

    @property
    def jobs(self) -> "list[Job]":
        """The jobs that the pool has posted so far."""
        return list(self._dispatcher.jobs)

    def job(self, id: str) -> "Job":
        """See `Executor.job`."""
        return self._dispatcher.options().job(id)

    def apply_async(
        self,
        func: Any,
        args: Iterable[Any] = (),
        kwds: Any = None,
        callback: Any = None,
        error_callback: Any = None,
    ) -> Any:
        self._accept(func)
        call = func, [args], kwds or {}
        if (
            kwds
            or type(args) is not tuple
            or not {type(func), *map(type, args)} <= IMMUTABLE
        ):
            call = self._copied(call)
        result = interruptible(self._module.ApplyResult)(self, callback, error_callback)
        deliver = functools.partial(set_value, result)
        self._dispatcher.add([Piece(*call, next(self._numbers), deliver)], func)
        if callback or error_callback:
            self._dispatcher.watch_callbacks()
        return result

    def map(self, func: Any, iterable: Any, chunksize: int | None = None) -> Any:
        return self._start_map(func, list(iterable), None, chunksize).get()

    def starmap(self, func: Any, iterable: Any, chunksize: int | None = None) -> Any:
        return self._start_map(func, list(iterable), {}, chunksize).get()

    def imap(self, func: Any, iterable: Any, chunksize: int | None = 1) -> Any:
        return self._imap(self._module.IMapIterator, func, iterable, chunksize)

    def imap_unordered(
        self, func: Any, iterable: Any, chunksize: int | None = 1
    ) -> Any:
        return self._imap(self._module.IMapUnorderedIterator, func, iterable, chunksize)

    def terminate(self) -> None:
        self._dispatcher.stop()
        super().terminate()

    def join(self) -> None:
        try:
            super().join()
        except KeyboardInterrupt:
            self._dispatcher.interrupt()
            raise
        self._dispatcher.stop()
        self._dispatcher.raise_failure()

    def __exit__(self, *_: object) -> None:
        self.terminate()
        self._dispatcher.raise_failure()

    def _accept(self, func: Any) -> None:
        self._check_running()
        self._dispatcher.check_function(func)

    def _copied(self, call: Any) -> Any:
        is_early = len(self._dispatcher.backlog.queue) < PIPE_CALLS
        return copied(call)[0] if is_early else call

    def _map_async(self, func: Any, iterable: Any, mapper: Any, *rest: Any) -> Any:
        func, rows = self._copied((func, list(iterable)))
        return self._start_map(
            func, rows, None if mapper is self._module.mapstar else {}, *rest
        )

    def _start_map(
        self,
        func: Any,
        rows: list[Any],
        kwargs: dict[str, Any] | None,
        chunksize: int | None,
        callback: Any = None,
        error_callback: Any = None,
    ) -> Any:
        self._accept(func)
        count = len(rows)
        size = -(-count // (4 * self._processes)) if chunksize is None else chunksize
        starts = range(0, count, checked(size) if rows else 1)
        kind = interruptible(self._module.MapResult)
        result = kind(self, count, count, callback, error_callback)
        deliver = Gathering(result, count)
        pieces = [Piece(func, rows[n : n + size], kwargs, n, deliver) for n in starts]
        may_cut = chunksize is None and self._dispatcher.chunks
        cutting = placing.Cutting() if may_cut else None
        for piece in pieces:
            piece.cutting = cutting
        self._dispatcher.add(pieces, func)
        if callback or error_callback:
            self._dispatcher.watch_callbacks()
        return result

    def _imap(self, kind: Any, func: Any, iterable: Any, chunksize: int | None) -> Any:
        self._accept(func)
        size = checked(1 if chunksize is None else chunksize)
        result = interruptible(kind)(self)
        is_ordered = kind is self._module.IMapIterator
        args = self._dispatcher, result, self._copied(func), iterable, size, is_ordered
        threading.Thread(target=read, args=args, name="manyhands", daemon=True).start()
        return result if size == 1 else (item for chunk in result for item in chunk)


def checked(chunksize: int) -> int:
    if chunksize < 1:
        raise ValueError("chunksize must be greater than 0")
    return chunksize


def read(
    dispatcher: Dispatcher,
    result: Any,
    func: Any,
    iterable: Any,
    size: int,
    is_ordered: bool,
) -> None:
    """Reads the iterable of `imap`, which may be slow or endless."""
    number = finished = size_bytes = 0
    is_stored = isinstance(iterable, (list, tuple))
    with dispatcher.lock:
        profile = dispatcher.backlog.profile_of(func)

    def deliver(piece: Piece, values: list[Any], error: BaseException | None) -> None:
        nonlocal finished
        finished += 1
        value = error if error is not None else values[0] if size == 1 else values
        result._set(piece.start // size, (error is None, value))

    def has_room() -> bool:
        is_slow = dispatcher.is_auto and profile.piece_s >= placing.SHORTEST_PIECE_S
        most = 16 * placing.JOB_PIECES if is_slow else PIPE_CALLS
        most = min(most, AHEAD_BYTES * number // (size_bytes or 1))
        is_idle = not dispatcher.backlog.queue
        return number - finished < most or is_idle or dispatcher.is_stopped

    try:
        items: Iterator[Any] = iter(iterable)
        while not dispatcher.is_stopped and (
            rows := list(itertools.islice(items, size))
        ):
            if is_stored or {*map(type, rows)} <= IMMUTABLE:
                size_bytes += sum(map(sys.getsizeof, [rows] if is_stored else rows))
            else:
                # A generator may change and yield the same object again.
                rows, length = copied(rows, float("inf"))
                size_bytes += length
            piece = Piece(func, rows, None, number * size, deliver)
            piece.is_ordered = is_ordered
            dispatcher.add([piece], func)
            number += 1
            if not has_room():
                with dispatcher.lock:
                    dispatcher.changed.wait_for(has_room)
    except Exception as error:  # noqa: BLE001
        result._set(number, (False, error))
        number += 1
    if not dispatcher.is_stopped:
        result._set_length(number)
