"""A back end for joblib ("Custom backend API" in its documentation)."""

import functools
from collections.abc import Callable
from concurrent.futures import Executor, Future
from typing import Any

import joblib  # type: ignore[import-untyped]
from joblib.parallel import ParallelBackendBase  # type: ignore[import-untyped]

from . import _executor
from ._processes import ProcessExecutor
from ._task import call_all

# joblib hands out twice as many calls as there are workers. A job should get all.
WORKERS = 500_000


class Backend(ParallelBackendBase):  # type: ignore[misc]
    default_n_jobs = -1
    supports_retrieve_callback = True

    def __init__(self, executor: Executor) -> None:
        super().__init__(nesting_level=0)
        self.executor = executor
        self.futures: list[Future[Any]] = []

    def effective_n_jobs(self, n_jobs: int | None) -> int:
        return n_jobs if n_jobs and n_jobs > 0 else WORKERS

    def configure(self, n_jobs: int = 1, parallel: Any = None, **_: Any) -> int:
        """`n_jobs` counts this machine's cores, so it must not hold back calls."""
        self.parallel = parallel
        if parallel is not None:
            # In a `with` block, `Parallel.__call__` asks `effective_n_jobs` with this.
            parallel.n_jobs = WORKERS
        return WORKERS

    def submit(
        self, func: Any, callback: Callable[[Future[Any]], object] | None = None
    ) -> Future[Any]:
        future = self.executor.submit(call_all, func.items)
        self.futures.append(future)
        if callback:
            future.add_done_callback(callback)
        return future

    def retrieve_result_callback(self, future: Future[Any]) -> Any:
        return future.result()

    def abort_everything(self, ensure_ready: bool = True) -> None:
        for future in self.futures:
            future.cancel()

    def terminate(self) -> None:
        self.futures.clear()


class ProcessBackend(Backend):
    """Takes the place of joblib's own back ends that start processes."""

    # Libraries use `Parallel` for plain loops too. With one job it starts no process.
    default_n_jobs = 1
    # A task has only one thread.
    supports_inner_max_num_threads = True

    def __init__(self, base: _executor.Executor, **options: Any) -> None:
        super().__init__(base)
        self.base, self.options = base, options

    def effective_n_jobs(self, n_jobs: int | None) -> int:
        """As without volunteers, because scripts cut their data into so many parts."""
        if n_jobs == 0:
            raise ValueError("n_jobs must not be 0")
        count = n_jobs or 1
        return count if count > 0 else max(1, int(joblib.cpu_count()) + 1 + count)

    def configure(self, n_jobs: int = 1, parallel: Any = None, **options: Any) -> int:
        if self.effective_n_jobs(n_jobs) == n_jobs == 1:
            return 1
        options = {**self.options, **options}
        self.executor = ProcessExecutor(
            self.base,
            initializer=options.get("initializer"),
            initargs=options.get("initargs", ()),
            max_tasks_per_child=options.get("maxtasksperchild"),
        )
        return super().configure(n_jobs, parallel)


def replace_process_backends(base: _executor.Executor) -> None:
    for name in ("loky", "multiprocessing"):
        joblib.register_parallel_backend(name, functools.partial(ProcessBackend, base))
