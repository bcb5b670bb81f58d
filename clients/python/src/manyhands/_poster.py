"""Posts calls as jobs. It knows no other place for them than volunteers."""

import concurrent.futures
import contextlib
import dataclasses
import os
import threading
import time
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from itertools import islice
from types import TracebackType
from typing import Any, ParamSpec, TypeVar

from . import _progress
from ._batch import Batch, History, Settings
from ._capture.pickling import Outdated
from ._confirmation import OF_SCRIPT, Confirmations, check_at_exit
from ._errors import Error
from ._job import Job
from ._results.answers import Call
from ._sizing import Sizing

P = ParamSpec("P")
T = TypeVar("T")

# The default of the command's flag `--url`.
DEFAULT_URL = "http://127.0.0.1:8080"
# Calls of `submit` become one job until the script waits for one of them. A script that does not
# gets its job when no call has come for so long, or when the first has waited so long. Seconds.
QUIET, LONGEST_WAIT = 0.05, 2.0


def check_count(name: str, count: int | None) -> None:
    if count is not None and count < 1:
        raise ValueError(f"{name} must be greater than 0")


def buffered(
    calls: "Iterator[concurrent.futures.Future[T]]", size: int, end: float | None
) -> Iterator[T]:
    """Keeps so many calls ahead of the results. `end` is a deadline by `time.monotonic`."""
    futures = deque(islice(calls, size))

    def results() -> Iterator[T]:
        try:
            while futures:
                futures.extend(islice(calls, 1))
                yield futures[0].result(None if end is None else end - time.monotonic())
                futures.popleft()
        finally:
            for future in futures:
                future.cancel()

    return results()


def check_buffersize(buffersize: object, chunksize: int | None) -> None:
    if not isinstance(buffersize, int):
        raise TypeError("buffersize must be an integer or None")
    check_count("buffersize", buffersize)
    check_count("chunksize", chunksize)


class Poster(concurrent.futures.Executor):
    """`Executor` describes its public methods."""

    def __init__(self, settings: Settings, max_workers: int | None) -> None:
        self._settings = settings
        # Scripts read this attribute of `ProcessPoolExecutor`, for lack of a public one.
        self._max_workers = max_workers or os.cpu_count() or 1
        self._changed = threading.RLock()
        self._batches: list[Batch] = []
        # The batches that take more calls, by the argument `template` of `_add`.
        self._open: dict[Batch | None, Batch] = {}
        self._history = History()
        # Those of the maps that may have drawn random numbers, by their digests.
        self._map_histories: dict[bytes, History] = {}
        self._has_started = self._is_shut_down = False
        # Whether Python may exit before the jobs end. None is as for the calling thread.
        self._is_daemon: bool | None = None
        self._confirmations = Confirmations(OF_SCRIPT)
        check_at_exit()

    @property
    def jobs(self) -> list[Job]:
        return [batch.job for batch in self._batches if batch.job]

    def submit(
        self, fn: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs
    ) -> "concurrent.futures.Future[T]":
        if isinstance(fn, concurrent.futures.Future):
            return fn  # See `_observed`.
        self._confirmations.raise_failure()
        return self._add(Call(fn, args, kwargs), None)

    def map(  # type: ignore[override, unused-ignore]
        self,
        fn: Callable[..., T],
        *iterables: Iterable[Any],
        timeout: float | None = None,
        chunksize: int | None = None,
        buffersize: int | None = None,
    ) -> Iterator[T]:
        self._confirmations.raise_failure()
        end = None if timeout is None else time.monotonic() + timeout
        if buffersize is not None:
            check_buffersize(buffersize, chunksize)
            return self._map_lazily(fn, zip(*iterables), end, chunksize, buffersize)
        batch = self._renewed(self._batch_of(fn, zip(*iterables), chunksize))
        futures = list(map(self._observed, self._launch(batch)))

        def results() -> Iterator[T]:
            try:
                for future in futures:
                    yield future.result(None if end is None else end - time.monotonic())
            finally:
                batch.cancel()

        return results()

    def start(
        self,
        fn: Callable[..., object],
        *iterables: Iterable[Any],
        chunksize: int | None = None,
    ) -> Job:
        self._confirmations.raise_failure()
        batch = self._batch_of(fn, zip(*iterables), chunksize)
        if batch.settings.is_dry_run:
            batch.listing.show(batch)
            raise Error("this is a dry run, so start() has no job to return")
        batch.is_followed = False
        with _progress.bar(is_shown=self._settings.server.shows_progress) as bar:
            job = batch.post(bar)
        if not job:
            raise Error("the iterables are empty, so there is nothing to compute")
        # Nothing in this process receives its calls.
        job._finished = None
        return job

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        with self._changed:
            self._is_shut_down = True
        self._hurry()
        for batch in self._batches if cancel_futures else []:
            batch.cancel()
        try:
            for batch in self._batches if wait else []:
                batch.ended.wait()
        except KeyboardInterrupt:
            if not cancel_futures:
                self.shutdown(cancel_futures=True)
            raise
        if wait:
            self._confirmations.wait_for_finished_jobs()
            self._confirmations.raise_failure()

    def terminate_workers(self) -> None:
        self.shutdown(wait=False, cancel_futures=True)

    kill_workers = terminate_workers

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.shutdown(cancel_futures=error is not None)

    def _observed(self, future: T) -> T:
        """Shows a call of `map` to `process_map`, which advances its bar by wrapping `submit`."""
        submit: Any = self.submit
        if getattr(submit, "__module__", None) == "tqdm.contrib.concurrent":
            submit(future)
        return future

    def _hurry(self) -> None:
        """Posts the calls of `submit` now, because the script is about to wait."""
        for batch in list(self._open.values()):
            batch.is_awaited.set()

    def _check_running(self) -> None:
        if self._is_shut_down:
            raise RuntimeError("cannot schedule new futures after shutdown")

    def _start(self) -> Settings:
        """Calls keep the working directory in which worker processes would have started."""
        with self._changed:
            if not self._has_started:
                outputs = self._settings.outputs.in_working_directory()
                self._settings = dataclasses.replace(self._settings, outputs=outputs)
                self._has_started = True
            return self._settings

    def _add(
        self, call: Call, template: Batch | None
    ) -> "concurrent.futures.Future[Any]":
        """Adds a call to the next job of `submit`, or to that of the template's `map`."""
        with self._changed:
            self._check_running()
            if template in self._open:
                with contextlib.suppress(Outdated):
                    return self._open[template].add(call)
                self._open[template].is_awaited.set()
            batch = (
                template.sibling() if template else Batch(self._start(), self._history)
            )
            future = batch.add(call)
            self._open[template] = batch
            self._begin(batch, lambda batch: self._gather(batch, template))
            return future

    def _map_lazily(
        self,
        fn: object,
        rows: Iterator[tuple[Any, ...]],
        end: float | None,
        chunksize: int | None,
        buffersize: int,
    ) -> Iterator[Any]:
        template = Batch(self._start(), self._history, fn, chunksize)
        template.warn(template.complete())
        calls = (
            self._observed(self._add(Call(None, args, {}), template)) for args in rows
        )
        return buffered(calls, buffersize * (chunksize or 1), end)

    def _launch(self, batch: Batch) -> "list[concurrent.futures.Future[Any]]":
        """Runs a closed batch in the background."""
        futures: list[Any] = [future for _, _, future in batch.calls]
        if futures:
            with self._changed:
                self._check_running()
                batch.sizing = Sizing(batch)
                self._begin(batch, Batch.run)
        return futures

    def _begin(self, batch: Batch, work: Callable[[Batch], None]) -> None:
        self._batches.append(batch)
        self._confirmations.add(batch.confirmation)
        threading.Thread(
            target=work, args=[batch], name="manyhands", daemon=self._is_daemon
        ).start()

    def _gather(self, batch: Batch, template: Batch | None) -> None:
        """Waits for more calls of `_add`, and then runs them."""
        end, count = time.monotonic() + LONGEST_WAIT, 0
        while True:
            # `_add` holds this lock, so the time that a call takes to pickle is no pause.
            with self._changed:
                is_growing = count < len(batch.calls) and time.monotonic() < end
                if batch.is_awaited.is_set() or not is_growing:
                    if self._open.get(template) is batch:
                        del self._open[template]
                    break
                count = len(batch.calls)
            batch.is_awaited.wait(QUIET)
        batch.run()

    def _batch_of(
        self,
        fn: object,
        rows: Iterable[Iterable[Any]],
        chunksize: int | None,
        history: History | None = None,
    ) -> Batch:
        """Each row has the arguments of one call."""
        check_count("chunksize", chunksize)
        history = history or self._history_of_map()
        batch = Batch(self._start(), history, fn, chunksize)
        for args in rows:
            batch.add(Call(None, tuple(args), {}))
        batch.close()
        return batch

    def _history_of_map(self) -> History:
        """Each `map` counts its calls from 0, so that a repeated one reuses results."""
        return History(generators=self._history.generators)

    def _renewed(self, batch: Batch) -> Batch:
        """A repeated `map` that may draw random numbers counts on, so that it gets new ones."""
        if not (batch.calls and batch.may_draw_numbers()):
            return batch
        history = self._map_histories.setdefault(batch.digest(), batch.history)
        if history is batch.history:
            return batch
        rows = (call.args for _, call, _ in batch.calls)
        return self._batch_of(batch.mapped, rows, batch.chunksize, history)
