"""Subclasses of joblib's own back ends whose batches pass through a dispatcher."""

import multiprocessing
from concurrent.futures import Future
from typing import TYPE_CHECKING, Any

import joblib  # type: ignore[import-untyped]

from .._guest.pieces import call
from .._joblib_calls import ORIGINALS, SCORING, sklearn_name
from . import placing
from .dispatcher import Dispatcher, Done, initializer_of
from .executor import pass_on, piece_with_future
from .objects import size_of
from .pool import Base

if TYPE_CHECKING:
    from .._executor import Executor

# joblib makes quicker batches larger, so only slower ones are read ahead. Seconds.
SHORTEST_BATCH_S = 0.1
# The limit for the arguments of those batches, in bytes.
AHEAD_BYTES = 128 << 20
SHUT_DOWN = "another Parallel has shut down this back end"


def backend_for(base: "Executor", where: str, name: str, **options: Any) -> Any:
    kind = ORIGINALS[name]
    backend = type(kind.__name__, (Mixin, kind), {})(**options)
    backend.base, backend.where, backend.name = base, where, name
    return backend


class Mixin(Base):  # type: ignore[misc]
    dispatcher: Dispatcher | None = None
    # The calls of the last two batches.
    latest: tuple[Any, Any] = (), ()

    def configure(self, n_jobs: int = 1, parallel: Any = None, **options: Any) -> int:
        given = {**getattr(self, "backend_kwargs", {}), **options}
        setup = initializer_of(
            self.base, given.get("initializer"), given.get("initargs", ())
        )
        if setup[0]:
            options["initializer"], options["initargs"] = setup
        workers: int = super().configure(n_jobs, parallel, **options)
        context = given.get("context") or multiprocessing.get_context()
        if self.name == "loky":
            context = joblib.externals.loky.backend.get_context("loky")
        most, self.count = given.get("maxtasksperchild"), 0
        self.dispatcher = Dispatcher(self.where, self.base, context, *setup, most)
        self.dispatcher.attach(self, workers, self.send)
        return workers

    def submit(self, func: Any, callback: Any = None) -> Future[Any]:
        dispatcher: Any = self.dispatcher
        function = func.items[0][0]
        piece, future = piece_with_future(
            call, func.items, {}, self.count, is_single=False
        )
        piece.is_ordered = getattr(self.parallel, "return_ordered", True)
        self.count += piece.count
        self.latest = self.latest[1], func.items
        with dispatcher.lock:
            self.profile = profile = dispatcher.backlog.profile_of(function)
        self.profile.stays_home |= sklearn_name(function) not in (None, *SCORING)
        future.add_done_callback(callback)
        future.add_done_callback(lambda _: self.read_ahead(dispatcher, profile))
        if dispatcher.is_stopped:
            future.set_exception(RuntimeError(SHUT_DOWN))
        else:
            dispatcher.add([piece], function)
        return future

    # Its name before joblib 1.5.
    apply_async = submit

    def send(self, function: Any, args: tuple[Any, ...], done: Done) -> None:
        """A batch sets up nested loops and memory maps (`BatchedCalls` in joblib/parallel.py)."""
        nested, reducer = self.get_nested_backend(), self.parallel._reducer_callback
        batch = joblib.parallel.BatchedCalls([(function, args, {})], nested, reducer)
        submit = getattr(super(), "submit", None) or super().apply_async
        retrieve = super().retrieve_result_callback
        try:
            submit(batch, lambda out: pass_on(done, lambda: retrieve(out)[0]))
        except Exception as error:  # noqa: BLE001
            done(False, error)

    def retrieve_result_callback(self, future: Future[Any]) -> Any:
        return future.result()

    def batch_completed(self, batch_size: int, duration: float) -> None:
        """joblib's own duration includes the wait in our queue."""
        is_slow = self.profile.piece_s >= SHORTEST_BATCH_S
        super().batch_completed(
            batch_size, batch_size * self.profile.call_s if is_slow else duration
        )

    def read_ahead(self, dispatcher: Dispatcher, profile: placing.Profile) -> None:
        """By default, joblib hands out too few batches to share."""
        parallel, backlog = self.parallel, dispatcher.backlog
        is_default = str(parallel.pre_dispatch).replace(" ", "") == "2*n_jobs"
        while (
            is_default
            and dispatcher.is_auto
            and parallel._original_iterator is not None
            and profile.piece_s >= SHORTEST_BATCH_S
            and not (profile.stays_home or dispatcher.is_stopped)
            and len(backlog.queue) < placing.JOB_PIECES
            and dispatcher.may_have_volunteers()
            and (
                dispatcher.has_volunteers or not profile.would_gain(2 * backlog.workers)
            )
            and len(backlog.queue) * self.batch_bytes() < AHEAD_BYTES
        ):
            with parallel._lock:
                if parallel._original_iterator is not None:
                    parallel.dispatch_next()

    def batch_bytes(self) -> int:
        """The size of the latest batch's arguments, except those that the one before has too."""
        earlier, latest = (
            {
                id(one): one
                for _, args, kwargs in items
                for one in (*args, *kwargs.values())
            }
            for items in self.latest
        )
        return size_of([one for key, one in latest.items() if key not in earlier])

    def abort_everything(self, ensure_ready: bool = True) -> None:
        if self.dispatcher and not self.dispatcher.is_stopped:
            self.dispatcher.stop()
            super().abort_everything(ensure_ready)

    def terminate(self) -> None:
        if self.dispatcher:
            self.dispatcher.fail_waiting(RuntimeError(SHUT_DOWN))
            self.dispatcher.stop()
        super().terminate()
