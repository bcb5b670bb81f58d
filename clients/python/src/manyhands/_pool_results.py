"""What the methods of `Pool` return. Each result follows the future of its own call."""

import enum
import functools
import itertools
import multiprocessing
import threading
import traceback
from collections.abc import Callable, Iterable, Iterator, Sized
from concurrent.futures import Future
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from ._batch import Batch
from ._errors import Error, VerificationFailed
from ._results.answers import Call

if TYPE_CHECKING:
    from ._pool import Pool

T = TypeVar("T")

# Items that `imap` reads ahead of its results. It begins with the smaller number if the
# iterable has no length, because the loop over the results may end early.
FEWEST_AHEAD, MOST_AHEAD = 1 << 10, 1 << 16
CHUNKS_AHEAD = 64
CANCELLED = (
    "the call was cancelled by Ctrl-C, terminate() or the end of the pool's with block"
)


class State(enum.Enum):
    RUNNING = enum.auto()
    CLOSED = enum.auto()
    TERMINATED = enum.auto()


def value_of(future: Future[T]) -> T:
    if future.cancelled():
        raise Error(CANCELLED)
    return future.result()


class AsyncResult(Generic[T]):
    """The result of `apply_async`, `map_async` or `starmap_async`."""

    def __init__(
        self,
        pool: "Pool",
        futures: list[Any],
        combine: Callable[[Iterator[Any]], Any],
        callback: Callable[[T], object] | None,
        error_callback: Callable[[BaseException], object] | None,
    ) -> None:
        """`combine` makes the result of the futures' values."""
        self._pool, self._futures, self._combine = pool, futures, combine
        self._callback, self._error_callback = callback, error_callback
        self._missing = len(futures)
        # multiprocessing runs no callback for an empty `map`.
        self._is_ready = not futures
        self._value: Any = []
        self._error: Exception | None = None
        for future in futures:
            future.add_done_callback(self._count)

    def ready(self) -> bool:
        return self._is_ready

    def successful(self) -> bool:
        if not self._is_ready:
            raise ValueError(f"{self!r} not ready")
        return self._error is None

    def wait(self, timeout: float | None = None) -> None:
        for future in self._futures[:1]:
            future._hurry(timeout)
        self._pool._wait_for(self.ready, timeout)

    def get(self, timeout: float | None = None) -> T:
        """Raises the exception of the first call that has failed."""
        self.wait(timeout)
        if not self._is_ready:
            raise multiprocessing.TimeoutError
        if self._error is not None:
            raise self._error
        value: T = self._value
        return value

    def _count(self, _: Future[Any]) -> None:
        with self._pool._changed:
            self._missing -= 1
            if self._missing:
                return
        futures, self._futures = self._futures, []
        try:
            self._value = self._combine(iter([value_of(one) for one in futures]))
        except Exception as error:  # noqa: BLE001
            # An earlier call's exception may be one of the wrong results.
            errors = (one.exception() for one in futures if not one.cancelled())
            failures = (one for one in errors if isinstance(one, VerificationFailed))
            self._error = next(failures, error)
        try:
            if not any(future.cancelled() for future in futures):
                self._call_back()
        except BaseException:  # noqa: BLE001
            # Even after `sys.exit`, this thread must deliver the job's other results.
            traceback.print_exc()
        with self._pool._changed:
            self._is_ready = True
            self._pool._changed.notify_all()

    def _call_back(self) -> None:
        with self._pool._callback_lock:
            if self._pool._state is State.TERMINATED:
                return
            if self._error is None and self._callback:
                self._callback(self._value)
            elif self._error is not None and self._error_callback:
                self._error_callback(self._error)


class IMapIterator(Generic[T]):
    """The results of `imap` or `imap_unordered`. It continues after an exception."""

    def __init__(
        self,
        pool: "Pool",
        template: Batch,
        iterable: Iterable[Any],
        *,
        is_ordered: bool,
    ) -> None:
        self._pool, self._is_ordered = pool, is_ordered
        # Counts of the items that were read, have their result, and were handed out.
        self._read = self._finished = self._taken = 0
        # The futures that are done, by their place in the output.
        self._arrived: dict[int, Future[T]] = {}
        self._is_exhausted = False
        with pool._changed:
            pool._reading.add(self)
        threading.Thread(
            target=self._feed, args=[template, iterable], name="manyhands", daemon=True
        ).start()

    def __iter__(self) -> "IMapIterator[T]":
        return self

    def next(self, timeout: float | None = None) -> T:
        def has_next() -> bool:
            is_over = self._taken == self._read and self not in self._pool._reading
            return is_over or self._taken in self._arrived

        future = None
        while future is None:
            if not self._pool._wait_for(has_next, timeout):
                raise multiprocessing.TimeoutError
            with self._pool._changed:
                # Another thread may have taken the result meanwhile.
                if has_next():
                    if self._taken not in self._arrived:
                        raise StopIteration if self._is_exhausted else Error(CANCELLED)
                    future = self._arrived.pop(self._taken)
                    self._taken += 1
                    self._pool._changed.notify_all()
        return value_of(future)

    __next__ = next

    def _feed(self, template: Batch, iterable: Iterable[Any]) -> None:
        """The calls become a job whenever this pauses, as with `Executor.submit`."""
        pool = self._pool
        fewest = MOST_AHEAD if isinstance(iterable, Sized) else FEWEST_AHEAD
        fewest = max(fewest, CHUNKS_AHEAD * (template.chunksize or 1))
        try:
            for item in in_chunks(iterable, template.chunksize or 1):
                try:
                    future = pool._executor._add(Call(None, (item,), {}), template)
                except Exception as error:  # noqa: BLE001
                    future = failed(error)
                if not (self._follow(future) and self._wait_for_room(fewest)):
                    return
        except BaseException as error:  # noqa: BLE001
            self._follow(failed(error))
        pool._executor._hurry()
        with pool._changed:
            self._is_exhausted = self in pool._reading
            pool._reading.discard(self)
            pool._changed.notify_all()

    def _follow(self, future: Future[T]) -> bool:
        """Returns False if the work of the pool has been cancelled."""
        with self._pool._changed:
            index, is_wanted = self._read, self in self._pool._reading
            self._read += is_wanted
        if is_wanted:
            future.add_done_callback(functools.partial(self._arrive, index))
        else:
            future.cancel()
        return is_wanted

    def _arrive(self, index: int, future: Future[T]) -> None:
        with self._pool._changed:
            self._arrived[index if self._is_ordered else self._finished] = future
            self._finished += 1
            self._pool._changed.notify_all()

    def _wait_for_room(self, fewest: int) -> bool:
        """Returns False if the work of the pool has been cancelled."""
        pool = self._pool

        def ahead() -> int:
            # After `close`, `join` must return even if nobody takes the results.
            is_running = pool._state is State.RUNNING
            return self._read - (self._taken if is_running else self._finished)

        with pool._changed:
            limit = max(fewest, min(self._read - ahead(), MOST_AHEAD))
            if ahead() >= limit:
                pool._executor._hurry()
                # Waiting for half of them keeps the next job from being tiny.
                pool._changed.wait_for(
                    lambda: ahead() <= limit // 2 or self not in pool._reading
                )
            return self in pool._reading


def in_chunks(iterable: Iterable[T], size: int) -> Iterator[T]:
    """Reads whole chunks. As in multiprocessing, an exception replaces its whole chunk."""
    items = iter(iterable)
    while chunk := list(itertools.islice(items, size)):
        yield from chunk


def failed(error: BaseException) -> Future[Any]:
    future: Future[Any] = Future()
    future.set_exception(error)
    return future
