"""A back end for joblib ("Custom backend API" in its documentation)."""

from collections.abc import Callable
from concurrent.futures import Executor, Future
from typing import Any

from joblib.parallel import ParallelBackendBase  # type: ignore[import-untyped]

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

    def configure(self, n_jobs: int = 1, parallel: object = None, **_: object) -> int:
        self.parallel = parallel
        return self.effective_n_jobs(n_jobs)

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
