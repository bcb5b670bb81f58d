"""A subclass of `ProcessPoolExecutor` whose calls pass through a dispatcher."""

import functools
import threading
import time
import weakref
from collections.abc import Callable, Iterator
from concurrent.futures import CancelledError, Future, ProcessPoolExecutor, process
from itertools import count, islice
from typing import TYPE_CHECKING, Any

from .._poster import buffered, check_buffersize
from .dispatcher import Dispatcher, Done, initializer_of
from .placing import Piece

if TYPE_CHECKING:
    from .._executor import Executor

executors: "weakref.WeakSet[HomeExecutor]" = weakref.WeakSet()


def piece_with_future(*calls: Any, is_single: bool) -> tuple[Piece, Future[Any]]:
    """`calls` are the first arguments of `Piece`."""
    future: Future[Any] = Future()

    def deliver(_: Piece, values: list[Any], error: BaseException | None) -> None:
        if error is None:
            future.set_result(values[0] if is_single else values)
        else:
            future.set_exception(error)

    function, rows, kwargs, start = calls
    piece = Piece(function, rows, kwargs, start, deliver)
    piece.begin = lambda: future.running() or future.set_running_or_notify_cancel()
    return piece, future


def pass_on(done: Done, result: Callable[[], Any]) -> None:
    try:
        outcome = True, result()
    except BaseException as error:  # noqa: BLE001
        outcome = False, error
    done(*outcome)


def send(
    pool: Callable[[], Any], function: Any, args: tuple[Any, ...], done: Done
) -> None:
    try:
        future = ProcessPoolExecutor.submit(pool(), function, *args)
    except (RuntimeError, OSError) as error:
        done(False, error)
    else:
        future.add_done_callback(lambda ended: pass_on(done, ended.result))


class HomeExecutor(ProcessPoolExecutor):
    def __init__(
        self,
        base: "Executor",
        /,
        max_workers: int | None = None,
        mp_context: Any = None,
        initializer: Any = None,
        initargs: Any = (),
        **options: Any,
    ) -> None:
        self._setup = initializer_of(base, initializer, initargs)
        super().__init__(max_workers, mp_context, *self._setup, **options)
        self._base, self._most = base, options.get("max_tasks_per_child")
        self._dispatcher: Dispatcher | None = None
        self._futures: set[Future[Any]] = set()
        self._is_closed, self._starting = False, threading.Lock()
        self._numbers = count()

    def submit(self, fn: Any, /, *args: Any, **kwargs: Any) -> Future[Any]:
        if self._broken:
            raise process.BrokenProcessPool(self._broken)
        if self._is_closed:
            raise RuntimeError("cannot schedule new futures after shutdown")
        # This is how the inherited `map` submits a chunk.
        is_chunk = type(fn) is functools.partial and fn.func is process._process_chunk
        fn, rows = (fn.args[0], args[0]) if is_chunk else (fn, [args])
        (dispatcher := self._start()).check_function(fn)
        start = min(islice(self._numbers, len(rows)))
        piece, future = piece_with_future(
            fn, rows, kwargs, start, is_single=not is_chunk
        )
        piece.is_ordered = is_chunk
        self._futures.add(future)
        # This also keeps the executor alive while it has work.
        future.add_done_callback(lambda ended: self._futures.discard(ended))
        dispatcher.add([piece], fn)
        return future

    def map(  # type: ignore[override, unused-ignore]
        self,
        fn: Any,
        *iterables: Any,
        timeout: float | None = None,
        chunksize: int | None = None,
        buffersize: int | None = None,
    ) -> Iterator[Any]:
        """The inherited method has no `buffersize` before Python 3.14."""
        size = 1 if chunksize is None else chunksize
        if buffersize is None:
            return super().map(fn, *iterables, timeout=timeout, chunksize=size)
        check_buffersize(buffersize, size)
        end = None if timeout is None else time.monotonic() + timeout
        rows = zip(*iterables)
        run = functools.partial(process._process_chunk, fn)
        calls = (
            self.submit(run, one) for one in iter(lambda: [*islice(rows, size)], [])
        )
        return (value for chunk in buffered(calls, buffersize, end) for value in chunk)

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        self._is_closed = True
        if cancel_futures:
            self._cancel()
        if not (dispatcher := self._dispatcher):
            return super().shutdown(wait)
        if not wait:
            return threading.Thread(target=self.shutdown, name="manyhands").start()
        try:
            with dispatcher.lock:
                dispatcher.changed.wait_for(lambda: not dispatcher.unfinished)
        except KeyboardInterrupt:
            self._cancel()
            raise
        with self._starting:
            dispatcher.stop()
            super().shutdown()
        dispatcher.raise_failure()

    def _cancel(self) -> None:
        for future in self._futures.copy():
            future.cancel()
        if self._dispatcher:
            self._dispatcher.interrupt()
            self._dispatcher.fail_waiting(CancelledError())

    def _start(self) -> Dispatcher:
        """Workers start with the first call."""
        with self._starting:
            if not self._dispatcher:
                base, context = self._base, self._mp_context
                made = Dispatcher(
                    base._where or "", base, context, *self._setup, self._most
                )
                workers = vars(self)["_max_workers"]
                made.attach(self, workers, functools.partial(send, weakref.ref(self)))
                self._dispatcher = made
                executors.add(self)
            return self._dispatcher


def finish_all() -> None:
    for executor in list(executors):
        # A forked process has the executors of its parent, but not their finalizers.
        if executor._start().stop.still_active():
            executor.shutdown()


# It runs before the handler of concurrent.futures.process, after which workers take no calls.
vars(threading)["_register_atexit"](finish_all)
