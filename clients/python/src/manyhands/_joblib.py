"""A back end for joblib ("Custom backend API" in its documentation)."""

import contextlib
import functools
import threading
import warnings
import weakref
from collections.abc import Iterator
from concurrent.futures import Executor, Future, ThreadPoolExecutor
from typing import TYPE_CHECKING, Any

import joblib  # type: ignore[import-untyped]
from joblib.parallel import ParallelBackendBase  # type: ignore[import-untyped]

from . import _batch
from ._auto.backend import backend_for
from ._guest.loading import call_all
from ._joblib_calls import ORIGINALS, SCORING, sklearn_name, without_idle_callbacks
from ._processes import ProcessExecutor
from ._report import report

if TYPE_CHECKING:
    from . import _executor

# joblib hands out twice as many calls as there are workers. A job should get all.
WORKERS = 500_000


class Backend(ParallelBackendBase):  # type: ignore[misc]
    default_n_jobs = WORKERS
    supports_retrieve_callback = True

    def __init__(self, executor: Executor) -> None:
        super().__init__(nesting_level=0)
        self.executor = executor
        self.futures: list[Future[Any]] = []
        # The original `n_jobs` and the options of each `Parallel`.
        self.asked: Any = weakref.WeakKeyDictionary()
        # The batches that wait for `retrieval_context`, by the thread that will enter it.
        self.kept: dict[int, list[tuple[Any, Any, Future[Any]]]] = {}
        # Runs those that no such thread is about to take.
        self.thread = ThreadPoolExecutor(1)

    def effective_n_jobs(self, n_jobs: int | None) -> int:
        return n_jobs if n_jobs and n_jobs > 0 else WORKERS

    def configure(self, n_jobs: int = 1, parallel: Any = None, **options: Any) -> int:
        """`n_jobs` counts this machine's cores, so it must not hold back calls."""
        self.parallel = parallel
        if parallel is not None:
            self.asked.setdefault(parallel, (n_jobs, options))
            # In a `with` block, `Parallel.__call__` asks `effective_n_jobs` with this.
            parallel.n_jobs = WORKERS
        return WORKERS

    def start_call(self) -> None:
        self.kept.setdefault(threading.get_ident(), [])

    def submit(self, func: Any, callback: Any = None) -> Future[Any]:
        kept = self.kept.get(threading.get_ident())
        if all(sklearn_name(call[0]) in (None, *SCORING) for call in func.items):
            calls = [without_idle_callbacks(*call) for call in func.items]
            future = self.executor.submit(call_all, calls)
        elif kept is None or callback.parallel.return_generator:
            future = self.thread.submit(func)
            report.count("home", len(func))
        else:
            kept.append((callback.parallel, func, future := Future()))
        self.futures.append(future)
        if callback:
            future.add_done_callback(callback)
        return future

    # Its name before joblib 1.5.
    apply_async = submit

    @contextlib.contextmanager
    def retrieval_context(self) -> Iterator[None]:
        """Runs the batches that stay on this machine. Each result may make joblib submit more."""
        thread = threading.get_ident()
        while kept := self.kept.get(thread):
            self.kept[thread] = []
            calls: list[Any] = [(batch, (), {}) for _, batch, _ in kept]
            for index, values in enumerate(self.original_parallel(kept[0][0])(calls)):
                kept[index][2].set_result(values)
                report.count("home", len(values))
        self.stop_call()
        # joblib has dispatched its calls, and asks for their results without waiting on a future.
        if isinstance(last := self.futures and self.futures[-1], _batch.Future):
            last._hurry(None)
        yield

    def stop_call(self) -> None:
        self.kept.pop(threading.get_ident(), None)

    def original_parallel(self, parallel: Any) -> Any:
        """The `Parallel` that the caller would have got without this back end."""
        n_jobs, options = self.asked[parallel]
        backend = self.original_backend(options.get("prefer"))
        return joblib.Parallel(
            # scikit-learn derives some of these numbers from our `effective_n_jobs`.
            1 if n_jobs == WORKERS else min(n_jobs, max(2, joblib.cpu_count())),
            backend,
            return_as="generator" if backend.supports_return_generator else "list",
            timeout=parallel.timeout,
            **{name: options[name] for name in options.keys() - {"context"}},
        )

    def original_backend(self, prefer: str | None) -> Any:
        return ORIGINALS["threading" if prefer == "threads" else "loky"]()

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

    def __init__(self, base: "_executor.Executor", name: str, **options: Any) -> None:
        super().__init__(base)
        self.base, self.name, self.options = base, name, options

    def original_backend(self, prefer: str | None) -> Any:
        backend = ORIGINALS[self.name](**self.options)
        backend.inner_max_num_threads = self.inner_max_num_threads
        return backend

    def effective_n_jobs(self, n_jobs: int | None) -> int:
        """As without volunteers, because scripts cut their data into so many parts."""
        if n_jobs == 0:
            raise ValueError("n_jobs must not be 0")
        count = n_jobs or 1
        return count if count > 0 else max(1, int(joblib.cpu_count()) + 1 + count)

    def configure(self, n_jobs: int = 1, parallel: Any = None, **options: Any) -> int:
        if self.effective_n_jobs(n_jobs) == n_jobs == 1:
            return 1
        # Nothing closes the executors of earlier calls of `Parallel`.
        self.base._poster._confirmations.raise_failure()
        given = {**self.options, **options}
        self.executor = ProcessExecutor(
            self.base,
            initializer=given.get("initializer"),
            initargs=given.get("initargs", ()),
            max_tasks_per_child=given.get("maxtasksperchild"),
        )
        return super().configure(n_jobs, parallel, **options)


def replace_process_backends(base: "_executor.Executor") -> None:
    if not hasattr(ParallelBackendBase, "supports_retrieve_callback"):
        warnings.warn(
            f"the calls of joblib {joblib.__version__} run on this machine: "
            "install joblib 1.3 or newer to run them on volunteers",
            stacklevel=1,
        )
        return
    make: Any = functools.partial(ProcessBackend, base)
    if base._is_mixed:
        make = functools.partial(backend_for, base, str(base._where))
    for name in ("loky", "multiprocessing"):
        joblib.register_parallel_backend(name, functools.partial(make, name))
