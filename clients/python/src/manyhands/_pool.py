"""`multiprocessing.Pool` on volunteers, as Python's documentation of that class describes it."""

import atexit
import dataclasses
import os
import threading
import weakref
from collections.abc import Callable, Iterable, Mapping
from typing import Any, NoReturn, TypeVar

from . import multiprocessing
from ._batch import Batch
from ._executor import Executor
from ._job import Job
from ._pool_results import AsyncResult, IMapIterator, State
from ._poster import check_count
from ._processes import ProcessExecutor
from ._results.answers import Call

T = TypeVar("T")
ErrorCallback = Callable[[BaseException], object]

# A pool with work is kept alive by the callbacks of its futures.
pools: "weakref.WeakSet[Pool]" = weakref.WeakSet()


class Pool:
    """Runs functions on volunteers, with the interface of `multiprocessing.Pool`.

    Args:
        processes: A job's calls are spread over at least so many tasks. It is no
            upper limit: the server decides how many volunteers work at once.
        initializer: Called with `initargs` at the start of each task.
        maxtasksperchild: The most calls of `apply_async` or `imap` that share a task.
            Each task starts a new Python, and has at most one chunk of a `map`.
        executor: Gives the server and the options, such as `manyhands.local()`.
        where: `"volunteers"`, unless the executor has another. With `"auto"` or `"home"`,
            you get a `manyhands.multiprocessing.Pool`.
        options: Otherwise those of `Executor`, such as `url` and `files`.
    """

    def __new__(cls, *args: Any, **options: Any) -> Any:
        if cls is not Pool or place_of(options) == "volunteers":
            return super().__new__(cls)
        return multiprocessing.Pool(*args, **options)

    @staticmethod
    def _in_context(context: object, /, *args: Any, **options: Any) -> Any:
        if place_of(options) != "volunteers":
            options["context"] = context
        return Pool(*args, **options)

    def __init__(
        self,
        processes: int | None = None,
        initializer: Callable[..., object] | None = None,
        initargs: Iterable[Any] = (),
        maxtasksperchild: int | None = None,
        *,
        executor: Executor | None = None,
        where: str | None = None,
        **options: Any,
    ) -> None:
        if place_of({"where": where, "executor": executor}) != "volunteers":
            raise TypeError(
                "to use this machine too, derive your class from manyhands.multiprocessing.Pool"
            )
        check_count("processes", processes)
        if maxtasksperchild is not None:
            if not isinstance(maxtasksperchild, int) or maxtasksperchild < 1:
                raise ValueError("maxtasksperchild must be a positive int or None")
        if executor and options:
            raise TypeError(f"give {', '.join(options)} to the executor, not the pool")
        self._base = executor or Executor(**options)
        self._owns_base = executor is None
        self._executor = ProcessExecutor(
            self._base,
            processes,
            initializer=initializer,
            initargs=initargs,
            max_tasks_per_child=maxtasksperchild,
        )
        self._executor._is_daemon = True
        # A pool starts its processes at once, and an executor with its first call.
        self._executor._start()
        self._state = State.RUNNING
        # Guards the state, and that of all results. No future is used while it is held.
        self._changed = threading.Condition()
        # Scripts rely on callbacks running one at a time.
        self._callback_lock = threading.RLock()
        # The calls of `imap` whose iterables are still being read.
        self._reading: set[IMapIterator[Any]] = set()
        # Scripts cut their data by `pool._processes` or `len(pool._pool)`.
        self._processes = processes or os.cpu_count() or 1
        self._pool = range(self._processes)
        pools.add(self)
        # The last handler runs first, while the server of `local` can still cancel jobs.
        atexit.unregister(end_pools)
        atexit.register(end_pools)

    @property
    def jobs(self) -> list[Job]:
        """The jobs that the pool has posted so far."""
        return self._executor.jobs

    def job(self, id: str) -> Job:
        """See `Executor.job`."""
        return self._base.job(id)

    def apply(
        self,
        func: Callable[..., T],
        args: Iterable[Any] = (),
        kwds: Mapping[str, Any] | None = None,
    ) -> T:
        """Posts a job for one call, and waits for it."""
        return self.apply_async(func, args, kwds).get()

    def apply_async(
        self,
        func: Callable[..., T],
        args: Iterable[Any] = (),
        kwds: Mapping[str, Any] | None = None,
        callback: Callable[[T], object] | None = None,
        error_callback: ErrorCallback | None = None,
    ) -> AsyncResult[T]:
        """Calls that follow each other closely become one job."""
        self._check_running()
        future = self._executor._add(Call(func, tuple(args), dict(kwds or {})), None)
        return AsyncResult(self, [future], next, callback, error_callback)

    def map(
        self,
        func: Callable[[Any], T],
        iterable: Iterable[Any],
        chunksize: int | None = None,
    ) -> list[T]:
        """Posts all calls as one job. Without `chunksize`, tasks size themselves."""
        return self.map_async(func, iterable, chunksize).get()

    def map_async(
        self,
        func: Callable[[Any], T],
        iterable: Iterable[Any],
        chunksize: int | None = None,
        callback: Callable[[list[T]], object] | None = None,
        error_callback: ErrorCallback | None = None,
    ) -> AsyncResult[list[T]]:
        rows = zip(iterable)
        return self.starmap_async(func, rows, chunksize, callback, error_callback)

    def starmap(
        self,
        func: Callable[..., T],
        iterable: Iterable[Iterable[Any]],
        chunksize: int | None = None,
    ) -> list[T]:
        """Like `map`, but each item has the arguments of a call."""
        return self.starmap_async(func, iterable, chunksize).get()

    def starmap_async(
        self,
        func: Callable[..., T],
        iterable: Iterable[Iterable[Any]],
        chunksize: int | None = None,
        callback: Callable[[list[T]], object] | None = None,
        error_callback: ErrorCallback | None = None,
    ) -> AsyncResult[list[T]]:
        self._check_running()
        # All items exist before the first is pickled, as in multiprocessing.
        rows = list(iterable)
        batch = self._executor._batch_of(func, rows, chunksize if rows else None)
        # `maxtasksperchild` counts the chunks of a `map`, and a task has only one.
        batch.settings = dataclasses.replace(batch.settings, most_calls=None)
        futures = self._executor._launch(batch)
        return AsyncResult(self, futures, list, callback, error_callback)

    def imap(
        self,
        func: Callable[[Any], T],
        iterable: Iterable[Any],
        chunksize: int | None = None,
    ) -> IMapIterator[T]:
        """Reads the iterable in the background. It may be slow or endless."""
        return self._imap(func, iterable, chunksize, is_ordered=True)

    def imap_unordered(
        self,
        func: Callable[[Any], T],
        iterable: Iterable[Any],
        chunksize: int | None = None,
    ) -> IMapIterator[T]:
        """Like `imap`, but in the order in which the results arrive."""
        return self._imap(func, iterable, chunksize, is_ordered=False)

    def close(self) -> None:
        """Takes no more work. Work that the pool already has continues.

        It waits until the ledger has confirmed the values of finished jobs.
        """
        with self._changed:
            if self._state is State.RUNNING:
                self._state = State.CLOSED
                self._changed.notify_all()
        self._executor._hurry()
        self._retire()
        self._executor._confirmations.wait_for_finished_jobs()
        self._executor._confirmations.raise_failure()

    def terminate(self) -> None:
        """Cancels all jobs. Results that have not arrived raise `manyhands.Error`.

        It waits until the ledger has confirmed the values that have arrived.
        """
        self._terminate()
        self._executor._confirmations.wait_for_all_values()
        self._executor._confirmations.raise_failure()

    def _terminate(self) -> None:
        with self._changed:
            self._state = State.TERMINATED
            # In this state nothing else would limit how far `imap` reads.
            self._reading.clear()
        self._executor.shutdown(wait=False)
        self._cancel()
        self._retire()

    def _retire(self) -> None:
        if self._owns_base:
            self._base._settings.retire()

    def join(self) -> None:
        """Waits for all jobs and callbacks, after `close` or `terminate`."""
        if self._state is State.RUNNING:
            raise ValueError("Pool is still running")
        self._wait_for(lambda: not self._reading, None)
        self._executor.shutdown()

    def __enter__(self) -> "Pool":
        self._check_running()
        return self

    def __exit__(self, *_: object) -> None:
        self.terminate()

    def __reduce__(self) -> NoReturn:
        raise NotImplementedError("a pool cannot be pickled or sent to volunteers")

    def _check_running(self) -> None:
        if self._state is not State.RUNNING:
            raise ValueError("Pool not running")
        self._executor._confirmations.raise_failure()

    def _imap(
        self,
        func: Callable[[Any], T],
        iterable: Iterable[Any],
        chunksize: int | None,
        *,
        is_ordered: bool,
    ) -> IMapIterator[T]:
        self._check_running()
        check_count("chunksize", chunksize)
        executor = self._executor
        # All jobs see the function's variables as they are now.
        template = Batch(executor._settings, executor._history, func, chunksize)
        template.warn(template.complete())
        return IMapIterator(self, template, iterable, is_ordered=is_ordered)

    def _wait_for(self, is_met: Callable[[], bool], timeout: float | None) -> bool:
        """Ctrl-C cancels the work of the pool, as it ends that of worker processes."""
        try:
            with self._changed:
                return self._changed.wait_for(is_met, timeout)
        except KeyboardInterrupt:
            self._cancel()
            raise

    def _cancel(self) -> None:
        with self._changed:
            self._reading.clear()
            self._changed.notify_all()
        for batch in self._executor._batches:
            batch.cancel()


def place_of(options: dict[str, Any]) -> str:
    inherited = getattr(options.get("executor"), "_where", None)
    return str(options.get("where") or inherited or "volunteers")


def end_pools() -> None:
    """Like multiprocessing, leaves no work behind that nobody has waited for."""
    for pool in list(pools):
        pool._terminate()
        # `_confirmation` reports failures after this.
        for batch in pool._executor._batches:
            batch.ended.wait()


# A forked process must not end the jobs of its parent.
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=pools.clear)
