"""`Pool` and `python -m manyhands`, with the server of MANYHANDS_URL and two volunteers.

Tests of what happens only in the client compute their jobs here, which is much faster.
"""

import concurrent.futures
import itertools
import multiprocessing
import os
import queue
import random
import subprocess
import sys
import threading
from collections.abc import Iterator
from pathlib import Path

import joblib
import pytest

import manyhands
import without_server
from manyhands import _batch, _pool_results
from manyhands._processes import ProcessExecutor
from test_executor import UNMET_TRUST, until
from travelling import inverse


@pytest.fixture
def here(monkeypatch: pytest.MonkeyPatch) -> list[list[int]]:
    """Computes jobs here. Returns the sizes of each job's tasks."""
    jobs = []

    def post(batch: _batch.Batch, _: object) -> without_server.Job:
        job = without_server.Job(batch)
        jobs.append(job.calls_per_task)
        return job

    monkeypatch.setattr(_batch.Batch, "post", post)
    return jobs


@pytest.fixture
def gate(here: object, monkeypatch: pytest.MonkeyPatch) -> Iterator[threading.Event]:
    """The first task of each job arrives last, once this event is set."""
    event, tasks = threading.Event(), without_server.Job._tasks

    def gated(*args: object) -> Iterator[object]:
        first, *others = tasks(*args)
        yield from others
        event.wait()
        yield first

    monkeypatch.setattr(without_server.Job, "_tasks", gated)
    yield event
    event.set()


def test_futures_end_with_their_tasks(gate: threading.Event) -> None:
    executor = manyhands.Executor()
    with executor._poster._changed:  # One job, even if this process stalls.
        slow, *quick = [executor.submit(inverse, n) for n in (1, 2, 0)]
    waited = concurrent.futures.wait([slow, *quick], 240, "FIRST_EXCEPTION")
    assert waited == (set(quick), {slow})
    gate.set()
    assert slow.result() == 1


@pytest.mark.usefixtures("gate")
@pytest.mark.parametrize("is_cancelled_first", [False, True])
def test_a_job_that_has_delivered_results_ends_when_no_future_waits(
    monkeypatch: pytest.MonkeyPatch, is_cancelled_first: bool
) -> None:
    cancelled = threading.Event()
    monkeypatch.setattr(without_server.Job, "cancel", lambda _: cancelled.set())
    executor = manyhands.Executor()
    with executor._poster._changed:  # One job, even if this process stalls.
        slow, quick = [executor.submit(inverse, n) for n in (1, 2)]
        if is_cancelled_first:
            slow.cancel()
    assert quick.result() == 0.5 and slow.cancel()
    assert cancelled.wait(60)


@pytest.mark.usefixtures("here")
def test_a_failed_call_does_not_lose_the_finished_calls_of_its_task() -> None:
    with manyhands.Executor() as executor:
        batch = executor._poster._batch_of(inverse, [[0], [2]], 2)
        # As `map` does, but before this thread could be too late for it.
        batch.calls[0][2].add_done_callback(lambda _: batch.cancel())
        executor._poster._launch(batch)
    assert [call.value for call in executor.jobs[0].finished()] == [None, 0.5]


@pytest.mark.usefixtures("gate")
def test_an_exit_in_the_thread_of_a_job_leaves_no_future_waiting() -> None:
    executor = manyhands.Executor()
    with executor._poster._changed:  # One job, even if this process stalls.
        slow, quick = [executor.submit(inverse, n) for n in (1, 2)]
        quick.add_done_callback(lambda _: sys.exit())
    assert "SystemExit" in str(slow.exception(60))


@pytest.mark.usefixtures("gate")
def test_after_a_timeout_the_finished_calls_have_their_inputs() -> None:
    with manyhands.Pool() as pool:
        result = pool.map_async(inverse, [1, 2, 0])
        until(lambda: pool.jobs and len(pool.jobs[0].finished()) == 2)
        with pytest.raises(multiprocessing.TimeoutError):
            result.get(0)
    good, bad = pool.jobs[0].finished()
    assert (good.index, good.input, good.value, good.error) == (1, 2, 0.5, None)
    assert (bad.index, bad.input, type(bad.error)) == (2, 0, ZeroDivisionError)


@pytest.mark.usefixtures("here")
def test_an_exception_of_the_iterable_of_imap_replaces_its_chunk() -> None:
    with manyhands.Pool() as pool:
        results = pool.imap(abs, map(inverse, [1, 2, 4, 0]), 2)
        assert [next(results), next(results)] == [1, 0.5]
        with pytest.raises(ZeroDivisionError):
            next(results)


@pytest.mark.server
def test_an_unedited_script_runs_its_process_pools_on_volunteers() -> None:
    script = Path(__file__).with_name("unedited.py")
    flags = "--trust=3", "--no-check"
    command = [sys.executable, "-m", "manyhands", *flags, script, "--", "--url"]
    ran = subprocess.run(command, capture_output=True, text=True)
    assert ran.stdout.splitlines() == [
        "-- --url",
        "emscripten pool:emscripten executor:emscripten",
        f"{sys.platform} {sys.platform}",
    ], ran.stderr
    assert f"the server {os.environ['MANYHANDS_URL']} " in ran.stderr.splitlines()[0]


@pytest.mark.server
def test_a_wait_can_time_out_and_the_with_block_cancels_the_job() -> None:
    called: list[object] = []
    with manyhands.Pool(trust=UNMET_TRUST) as pool:
        result = pool.map_async(abs, [1], None, called.append, called.append)
        (job,) = until(lambda: pool.jobs)
        with pytest.raises(multiprocessing.TimeoutError):
            result.get(0)
        with pytest.raises(ValueError, match="not ready"):
            result.successful()
        with pytest.raises(ValueError, match="still running"):
            pool.join()
    pool.join()
    until(lambda: job.status()["state"] == "cancelled")
    assert not called
    with pytest.raises(manyhands.Error, match="was cancelled"):
        result.get()
    with pytest.raises(ValueError, match="Pool not running"):
        pool.map(abs, [])


@pytest.mark.server
def test_python_exits_without_waiting_for_a_pool_and_cancels_its_job() -> None:
    script = (
        "import manyhands, threading, time\n"
        f"pool = manyhands.Pool(trust={UNMET_TRUST})\n"
        "pool.apply_async(abs, [1])\n"
        "while not pool.jobs: time.sleep(0.02)\n"
        "print(pool.jobs[0].id)\n"
        # Python 3.12 does this in exit handlers.
        "def refuse(_): raise RuntimeError\n"
        "threading.Thread.start = refuse"
    )
    command = [sys.executable, "-c", script]
    ran = subprocess.run(command, capture_output=True, text=True, timeout=240)
    assert "Traceback" not in ran.stderr
    job = manyhands.Executor().job(ran.stdout.strip())
    until(lambda: job.status()["state"] == "cancelled")


@pytest.mark.usefixtures("here")
def test_an_executor_waits_for_its_pools_and_then_takes_no_more_of_their_work() -> None:
    with manyhands.Executor() as executor:
        pool = manyhands.Pool(executor=executor)
        result = pool.map_async(abs, [-1])
    assert result.get(0) == [1]
    with pytest.raises(RuntimeError, match="after shutdown"):
        pool.map(abs, [-1])


@pytest.mark.usefixtures("here")
def test_join_waits_for_callbacks_even_if_one_of_them_fails() -> None:
    values: list[object] = []
    errors: list[BaseException] = []
    pool = manyhands.Pool()
    pool.apply_async(abs, [1], callback=sys.exit)
    pool.apply_async(inverse, kwds={"n": 4}, callback=values.append)
    failing = pool.starmap_async(divmod, [(1, 1), (1, 0)], 1, print, errors.append)
    pool.close()
    pool.join()
    assert values == [0.25] and not failing.successful()
    assert [type(error) for error in errors] == [ZeroDivisionError]


@pytest.mark.usefixtures("here")
def test_imap_waits_for_its_input_keeps_its_variables_and_survives_errors() -> None:
    inputs: queue.Queue[int] = queue.Queue()
    scale = [1]

    def items() -> Iterator[int]:
        yield from iter(inputs.get, None)
        raise KeyError

    with manyhands.Pool() as pool:
        results = pool.imap(lambda n: scale[0] / n, items())
        scale[0] = 100
        with pytest.raises(multiprocessing.TimeoutError):
            results.next(0)
        inputs.put(0)
        with pytest.raises(ZeroDivisionError):
            next(results)
        for item in (2, None):
            inputs.put(item)
        # The iterable's exception is there first, but must wait for its turn.
        assert next(results) == 0.5
        with pytest.raises(KeyError):
            next(results)
        assert list(results) == []


@pytest.mark.usefixtures("here")
def test_imap_reads_an_endless_iterable_only_so_far_ahead(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(_pool_results, "FEWEST_AHEAD", _pool_results.CHUNKS_AHEAD)
    numbers = itertools.count()
    with manyhands.Pool() as pool:
        results = pool.imap_unordered(abs, numbers)
        assert len(set(itertools.islice(results, 70))) == 70
    pool.join()
    assert next(numbers) <= 2 * 70


def test_pools_and_repeated_maps_draw_new_numbers(
    here: list[list[int]],
) -> None:
    def draw(_: int) -> float:
        return random.random()

    assert manyhands.Pool().map(draw, [0]) != manyhands.Pool().map(draw, [0])
    runs = []
    for _ in range(2):
        with manyhands.Executor() as pool:
            runs.append([next(pool.map(draw, [0])) for _ in range(3)])
    assert len(set(runs[0])) == 3 and runs[0] == runs[1]


def test_counts_of_workers_never_hold_calls_back(
    here: list[list[int]],
) -> None:
    with manyhands.Executor(100) as executor:
        list(executor.map(abs, range(200)))
        with joblib.Parallel(1, executor.joblib(), return_as="generator") as parallel:
            with executor._poster._changed:  # One job, even if this process stalls.
                values = parallel(joblib.delayed(abs)(n) for n in range(5))
            list(values)
    assert (here[0][:100], here[1:]) == ([1] * 100, [[1] * 5])


def test_maxtasksperchild_counts_calls_but_chunks_of_a_map(
    here: list[list[int]],
) -> None:
    with manyhands.Pool(1, maxtasksperchild=1) as pool:
        assert pool.map(abs, range(128)) == list(pool.imap(abs, range(128)))
    assert max(here[0]) > 1 and sum(here[1:], []) == [1] * 128


def test_events_queues_and_shared_values_are_refused_by_name() -> None:
    with multiprocessing.Manager() as manager:
        for name, shared in {
            "threading.Event": threading.Event(),
            "synchronize.Semaphore": multiprocessing.Semaphore(),
            "managers.AcquirerProxy": manager.Semaphore(),
            "queues.Queue": multiprocessing.Queue(),
            "sharedctypes.Synchronized": multiprocessing.Value("i"),
            "sharedctypes.c_double_Array_2": multiprocessing.RawArray("d", 2),
            "managers.DictProxy": manager.dict(),
        }.items():
            with pytest.raises(manyhands.CannotTravel, match=f"initargs.*{name}"):
                manyhands.Pool(1, print, [shared]).imap(abs, [1])


@pytest.mark.parametrize(
    "options",
    [
        {"processes": 0},
        {"max_workers": 0},
        {"maxtasksperchild": 0.5},
        {"initializer": 1},
        {"executor": manyhands.Executor(), "trust": 5},
    ],
)
def test_a_wrong_option_is_named(options: dict[str, object]) -> None:
    with pytest.raises((TypeError, ValueError), match=list(options)[-1]):
        manyhands.Pool(**options)


def test_a_buffered_map_reads_only_so_far_ahead(here: object) -> None:
    numbers = itertools.count()
    with manyhands.Executor() as pool:
        results = pool.map(str, numbers, buffersize=2, chunksize=2)
        assert next(numbers) == 4
        assert list(itertools.islice(results, 5)) == list("01235")
        results.close()
        assert list(pool.map(pow, [2, 3], [2, 2], buffersize=1)) == [4, 9]
        with pytest.raises(ValueError, match="buffersize"):
            pool.map(str, [], buffersize=0)


@pytest.mark.server
@pytest.mark.parametrize("method", ["terminate_workers", "kill_workers"])
def test_ending_the_workers_cancels_the_job(method: str) -> None:
    pool = ProcessExecutor(manyhands.Executor(trust=UNMET_TRUST, check=False))
    future = pool.submit(len, method)
    (job,) = until(lambda: pool.jobs)
    getattr(pool, method)()
    assert future.cancelled()
    until(lambda: job.status()["state"] == "cancelled")
    with pytest.raises(RuntimeError, match="after shutdown"):
        pool.submit(abs, 1)


def test_the_back_end_takes_calls_as_joblib_1_4_gives_them(here: object) -> None:
    arrived: queue.Queue[object] = queue.Queue()
    with manyhands.Executor() as pool:
        backend = pool.joblib()
        calls = joblib.parallel.BatchedCalls([(pow, (2, 3), {})], backend)
        backend.apply_async(calls, callback=arrived.put)
        assert backend.retrieve_result_callback(arrived.get()) == [8]
