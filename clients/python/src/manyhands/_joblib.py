"""A back end for joblib ("Custom backend API" in its documentation)."""

import functools
import warnings
from collections.abc import Callable
from concurrent.futures import Executor, Future, ThreadPoolExecutor
from typing import Any

import joblib  # type: ignore[import-untyped]
from joblib.parallel import ParallelBackendBase  # type: ignore[import-untyped]

from . import _executor
from ._guest.loading import call_all
from ._processes import ProcessExecutor

# joblib hands out twice as many calls as there are workers. A job should get all.
WORKERS = 500_000
# The functions of scikit-learn that return scores or predictions. Its others return fitted
# estimators, as for the trees of a forest, or change shared arrays. Those run on this machine.
SCORING = ("_fit_and_predict", "_fit_and_score", "_permutation_test_score")
# scikit-learn 1.9 gives these to `_fit_and_score`, and earlier versions do not take them.
CALLBACK_ARGUMENTS = ("caller", "callback_ctx", "callback_params")


def sklearn_name(function: object) -> str | None:
    """Its name, if it is a private part of scikit-learn that scikit-learn hands to joblib."""
    is_wrapped = type(function).__module__ == "sklearn.utils.parallel"
    if is_wrapped and str(function.__module__).startswith("sklearn."):
        return str(getattr(function, "__name__", ""))
    return None


def without_idle_callbacks(function: Any, args: Any, kwargs: dict[str, Any]) -> Any:
    has_callbacks = getattr(kwargs.get("callback_ctx"), "_callbacks", None)
    if sklearn_name(function) == "_fit_and_score" and not has_callbacks:
        kwargs = {key: kwargs[key] for key in kwargs if key not in CALLBACK_ARGUMENTS}
    return function, args, kwargs


class Backend(ParallelBackendBase):  # type: ignore[misc]
    default_n_jobs = -1
    supports_retrieve_callback = True

    def __init__(self, executor: Executor) -> None:
        super().__init__(nesting_level=0)
        self.executor = executor
        self.futures: list[Future[Any]] = []
        # It starts threads only when it gets a call.
        self.threads = ThreadPoolExecutor(joblib.cpu_count())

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
        if all(sklearn_name(call[0]) in (None, *SCORING) for call in func.items):
            calls = [without_idle_callbacks(*call) for call in func.items]
            future = self.executor.submit(call_all, calls)
        else:
            future = self.threads.submit(func)
        self.futures.append(future)
        if callback:
            future.add_done_callback(callback)
        return future

    # Its name before joblib 1.5.
    apply_async = submit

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
    if not hasattr(ParallelBackendBase, "supports_retrieve_callback"):
        warnings.warn(
            f"the calls of joblib {joblib.__version__} run on this machine: "
            "install joblib 1.3 or newer to run them on volunteers",
            stacklevel=1,
        )
        return
    for name in ("loky", "multiprocessing"):
        joblib.register_parallel_backend(name, functools.partial(ProcessBackend, base))
