"""An executor that takes the place of worker processes on this machine."""

import dataclasses
from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING, Any

from ._batch import Batch, History
from ._poster import Poster, check_count

if TYPE_CHECKING:
    from ._executor import Executor

# New processes draw new random numbers, also those of another pool. So all count together.
HISTORY = History()


class ProcessExecutor(Poster):
    """Has the server and the options of `base`, and the arguments of `ProcessPoolExecutor`.

    `mp_context` says how to start processes on this machine, and none is started.
    """

    def __init__(
        self,
        base: "Executor",
        /,
        max_workers: int | None = None,
        mp_context: object = None,
        initializer: Callable[..., object] | None = None,
        initargs: Iterable[Any] = (),
        *,
        max_tasks_per_child: int | None = None,
    ) -> None:
        check_count("max_workers", max_workers)
        check_count("max_tasks_per_child", max_tasks_per_child)
        settings = base._settings
        if initializer is not None:
            if not callable(initializer):
                raise TypeError("initializer must be a callable")
            if settings.initializer is not None:
                raise TypeError("the executor has an initializer already")
            settings = dataclasses.replace(
                settings, initializer=initializer, initargs=tuple(initargs)
            )
        settings = dataclasses.replace(
            settings,
            workers=max_workers or settings.workers,
            most_calls=max_tasks_per_child,
            check=base._check,
        )
        super().__init__(settings, max_workers)
        self._history, self._base = HISTORY, base._poster
        self._confirmations.outer = self._base._confirmations

    def _check_running(self) -> None:
        super()._check_running()
        self._base._check_running()

    def _history_of_map(self) -> History:
        return HISTORY

    def _renewed(self, batch: Batch) -> Batch:
        """No `map` repeats the random numbers of another."""
        return batch

    def _begin(self, batch: Batch, work: Callable[[Batch], None]) -> None:
        def work_and_release(batch: Batch) -> None:
            work(batch)
            batch.release()

        super()._begin(batch, work_and_release)
        # The `shutdown` of `local` must wait for it, before it ends the server.
        self._base._batches.append(batch)
