"""Programs whose workers share locks and logs, and the ways to start them."""

import io
import multiprocessing
import os
import pickle
import subprocess
import sys
import threading

import joblib
import numpy as np
import pytest
from sklearn.utils.parallel import Parallel, delayed
from tqdm import tqdm
from tqdm.contrib.concurrent import process_map

import manyhands
from manyhands._batch import Batch, History
from manyhands._capture.pickling import Pickles
from manyhands._processes import ProcessExecutor
from manyhands._results.answers import Call
from test_environment import WITHOUT_SERVER

PROGRAM = {
    "rows/all": "old\n",
    "study/__init__.py": "",
    "study/model.py": """
import logging, multiprocessing, threading
import manyhands as mp

LOCKS = multiprocessing.Lock(), mp.RLock(), threading.Lock()
logging.root.addHandler(logging.FileHandler("rows/log"))

def record(n):
    with LOCKS[0], LOCKS[1], LOCKS[2], open("rows/all", "a") as rows:
        print(n, file=rows)
    logging.warning(n)

def share(name):
    try:
        getattr(mp, name)(*["i"] * (name == "Value"))
    except ImportError as error:
        return f"such as this {name}" in str(error)
""",
    "study/__main__.py": """
import sys
assert "dill" not in sys.modules and sys.argv == [__file__, "--", "-m"]
import manyhands, multiprocess
from . import model

LOCK = multiprocess.Lock()

def work(n):
    from .model import record, share
    with LOCK:
        record(n)
    return all(map(share, ["Queue", "Event", "Value"]))

assert multiprocess.TimeoutError is manyhands.TimeoutError
with multiprocess.Pool(2) as pool:
    assert pool.map(work, [1, 2]) == [True, True]
""",
}


@pytest.mark.parametrize(
    "start",
    [
        pytest.param(["-c", WITHOUT_SERVER], id="here"),
        pytest.param(["-m", "manyhands"], id="volunteers", marks=pytest.mark.server),
    ],
)
def test_a_module_runs_with_its_locks_its_logs_and_multiprocess(tmp_path, start):
    for name, text in PROGRAM.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    flags = ["--no-check", "--recompute=0", "--outputs=rows", "-m", "study", "--", "-m"]
    command = [sys.executable, *start, "--accept-difference=system", *flags]
    ran = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    assert ran.returncode == 0 and "Warning" not in ran.stderr, ran.stderr
    assert sorted((tmp_path / "rows/all").read_text().split()) == ["1", "2", "old"]
    assert sorted((tmp_path / "rows/log").read_text().split()) == ["1", "2"]


def test_a_sent_lock_is_free_and_behaves_like_the_original():
    def use(lock):
        with lock:
            if is_reentrant := lock.acquire(False):
                lock.release()
        return is_reentrant, lock.acquire(timeout=0), lock.release()

    with multiprocessing.Manager() as manager:
        for owner in threading, multiprocessing, manager:
            for lock in owner.Lock(), owner.RLock():
                with lock:
                    sent = pickle.loads(Pickles().dumps(lock, "it"))
                assert use(sent) == use(lock)


def test_the_bar_of_process_map_counts_each_call_of_a_chunk(here, monkeypatch):
    steps = []

    class Bar(tqdm):
        monitor_interval = 0

        def update(self, n=1):
            steps.append(n)

    base = manyhands.Executor(check=False)
    monkeypatch.setattr(
        "concurrent.futures.ProcessPoolExecutor",
        lambda **options: ProcessExecutor(base, **options),
    )
    options = {"chunksize": 2, "tqdm_class": Bar, "file": io.StringIO()}
    assert process_map(abs, [-1, -2, -3], **options) == [1, 2, 3]
    assert steps == [1, 1, 1]
    assert [job.calls_per_task for job in base.jobs] == [[2, 1]]


def test_other_names_are_those_of_multiprocessing():
    assert manyhands.cpu_count() == multiprocessing.cpu_count()
    assert manyhands.Queue == multiprocessing.Queue
    assert not hasattr(manyhands, "Poll")
    assert type(manyhands.get_context("spawn").Pool()) is manyhands.Pool
    assert multiprocessing.get_context("spawn").Pool is not manyhands.Pool


@pytest.mark.filterwarnings("ignore:This process .* is multi-threaded")
def test_the_fitting_of_sklearn_runs_where_joblib_would_run_it(monkeypatch):
    def places(**options):
        return {*Parallel(**options)(delayed(place)(1) for _ in range(3))}

    # New processes would take seconds to import scikit-learn.
    from manyhands._joblib_calls import ORIGINALS

    monkeypatch.setitem(ORIGINALS, "loky", ORIGINALS["multiprocessing"])
    monkeypatch.setattr(
        "joblib.parallel.DEFAULT_MP_CONTEXT", multiprocessing.get_context("fork")
    )
    monkeypatch.setattr(place, "__module__", "sklearn.utils")
    monkeypatch.setattr("sklearn.utils.place", place, raising=False)
    with joblib.parallel_config(backend=manyhands.Executor().joblib()):
        assert places() == places(pre_dispatch=1) == {place(1)}
        assert os.getpid() not in dict(places(n_jobs=2))
        for options in {"prefer": "threads"}, {"return_as": "generator"}:
            assert places(n_jobs=2, **options) == {(os.getpid(), False)}
        with pytest.raises(ZeroDivisionError):
            Parallel()([delayed(place)(0)])


def place(divisor):
    return os.getpid() // divisor, threading.current_thread() is threading.main_thread()


def test_joblib_refuses_a_mapped_argument_whose_writes_would_be_lost(here, tmp_path):
    shared = np.memmap(tmp_path / "array", float, "w+", shape=2)
    with (
        manyhands.Executor() as pool,
        pytest.raises(manyhands.CannotTravel, match="write to it is lost"),
    ):
        joblib.Parallel(backend=pool.joblib())([(np.copyto, (shared[1:], 1), {})])


@pytest.mark.filterwarnings("error")
def test_only_arrays_that_workers_would_share_are_refused():
    def pack(function, argument=0, **options):
        batch = Batch(manyhands.Executor(**options)._settings, History(), function)
        batch.add(Call(None, (argument,), {}))
        batch.close()

    def write(value):
        array[0] = value

    array = np.frombuffer(multiprocessing.RawArray("d", 2))
    with pytest.raises(manyhands.CannotTravel, match="write to it is lost"):
        pack(write)
    with pytest.raises(manyhands.CannotTravel, match="write to it is lost"):
        pack(abs, initializer=len, initargs=(array,))
    # multiprocessing copies arguments too.
    pack(len, array)
    array.flags.writeable = False
    pack(write)
    array = array.copy()
    pack(write)


def test_scripts_can_read_the_number_of_workers():
    assert manyhands.Executor()._max_workers == os.cpu_count()
    assert ProcessExecutor(manyhands.Executor(), 3)._max_workers == 3
