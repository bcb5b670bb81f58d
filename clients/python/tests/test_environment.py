"""The clock, the process id and the imports of calls, and the advice for unedited scripts."""

import datetime
import logging
import multiprocessing
import os
import random
import subprocess
import sys
import time
import timeit
import warnings
from pathlib import Path

import pytest

import manyhands
from manyhands._capture.pickling import Pickles
from manyhands._results import answers, finished

# `python -m manyhands`, with jobs that are computed on this machine.
WITHOUT_SERVER = f"""
import sys; sys.path.append({str(Path(__file__).parent)!r})
import manyhands.__main__, without_server
manyhands._batch.Batch.post = without_server.post
manyhands.__main__.main()
"""
PROJECT = {
    "data/a": "a",
    "src/study/__init__.py": "",
    "src/study/tables/b": "b",
    "src/study/model.py": """
from pathlib import Path
import picky

HERE = Path(__file__).resolve()
def read():
    (b,) = HERE.parent.rglob("b")
    return HERE.parents[2].name, (HERE.parents[2] / "data/a").read_text(), b.read_text()
def count():
    return picky.cores()
""",
    "src/broken.py": "\nTEXT = open('unsent').read()\ndef get(_): return TEXT",
    "unsent": "",
    # A package with optional native code, so the client copies it and needs no installer.
    "site-packages/picky/__init__.py": """
import os
if "AT_HOME" not in os.environ:
    raise NotImplementedError("unknown platform")
def cores(): return 2
""",
    "site-packages/picky/fast.so": "",
    "site-packages/picky-1.dist-info/METADATA": "Name: picky\nVersion: 1\n",
    "site-packages/picky-1.dist-info/top_level.txt": "picky\n",
    "site-packages/picky-1.dist-info/WHEEL": "Tag: cp310-abi3-linux_x86_64\n",
    "site-packages/picky-1.dist-info/RECORD": "picky/__init__.py,,\npicky/fast.so,,\n",
    "src/main.py": """
import multiprocessing, os, sys
sys.path.append(os.path.abspath("site-packages"))
import broken, manyhands, pytest
from picky import cores
from study import model

def direct(): return cores()
def hungry(): raise MemoryError

with multiprocessing.Pool() as pool:
    with pool._executor._changed:  # One job, even if this process stalls.
        read, *counts, memory = map(pool.apply_async, [model.read, model.count, direct, hungry])
    assert read.get() == ("project", "a", "b")
    for count in counts:
        with pytest.raises(ImportError, match="import picky .* unknown platform") as caught:
            count.get()
        assert 'picky/__init__.py", line 4' in str(caught.value.__cause__)
    with pytest.raises(MemoryError) as caught:
        memory.get()
    assert "--limit memory=1GiB" in str(caught.value.__cause__)
    with pytest.raises(FileNotFoundError, match="add --files unsent") as caught:
        pool.map(broken.get, [1])
    assert isinstance(caught.value, manyhands.Error)
    (frame,) = [one for one in str(caught.value.__cause__).split("\\n") if "File " in one]
    assert frame.endswith('broken.py", line 2, in <module>')
""",
}


@pytest.mark.parametrize(
    "start",
    [
        pytest.param(["-c", WITHOUT_SERVER], id="here"),
        pytest.param(["-m", "manyhands"], id="volunteers", marks=pytest.mark.server),
    ],
)
def test_modules_keep_their_place_and_failed_imports_are_explained(tmp_path, start):
    root = tmp_path / "project"
    for name, text in PROJECT.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    flags = ["--no-check", "--recompute=0", "--files=data", "--files=src/study"]
    ran = subprocess.run(
        [sys.executable, *start, *flags, "src/main.py"],
        cwd=root,
        env={**os.environ, "AT_HOME": "1"},
        capture_output=True,
        text=True,
    )
    assert ran.returncode == 0, ran.stderr
    # A busy machine can keep a job waiting.
    notices = ran.stderr.splitlines()[1:-1]
    assert all("stands still" in line for line in notices), ran.stderr
    assert "0 calls ran at home" in ran.stderr.splitlines()[-1]


def test_advice_for_an_unedited_script_names_flags():
    answer = b"""{"error": {"class": "builtins.ModuleNotFoundError", "args": ["tuple", "no"],
        "attributes": {"name": "numpy"}, "traceback": ""}}"""
    with pytest.raises(ImportError, match="pass --with numpy"):
        answers.value_of(answer, None, Pickles(), has_flags=True)
    printed = dict.fromkeys(["task", "input", "log", "stdout"])
    printed.update(state="failed", error="too much output")
    printed["limit"] = dict(name="output", task=None, suggested={"output": "64MiB"})
    assert "--limit output=64MiB" in finished.task_of(printed, has_flags=True).failure


@pytest.mark.server
def test_a_seed_from_the_clock_or_the_process_follows_the_call_and_the_job():
    def draw(index):
        if index == 0:
            moment = int(time.time())
            return random.Random(moment).random()
        if index == 1:
            return random.Random(datetime.datetime.now().isoformat()).random()
        seed = os.getpid() if index == 2 else multiprocessing.current_process().pid
        return random.Random(seed).random()

    def numbers(seed, chunksize):
        with manyhands.Executor(seed=seed) as pool:
            return list(pool.map(draw, [0, 1, 2, 3] * 2, chunksize=chunksize))

    with warnings.catch_warnings():
        warnings.filterwarnings("ignore", "draw reads the clock")
        first = numbers(0, 8)
        assert len({*first, *numbers(77, 8)}) == 16 and numbers(0, 5) == first


@pytest.mark.usefixtures("anywhere")
def test_a_function_that_measures_time_gets_one_warning(monkeypatch):
    def measure():
        return time.process_time() - time.process_time()

    def benchmark():
        return timeit.timeit(int, number=1)

    def innocent():
        random.seed(time.time_ns() + os.getpid())
        return logging.makeLogRecord({}).created < logging.makeLogRecord({}).created

    monkeypatch.setattr(answers, "timing_functions", set())
    with pytest.warns(RuntimeWarning) as caught, manyhands.Executor() as pool:
        with pool._poster._changed:  # One job, even if this process stalls.
            futures = [
                pool.submit(one) for one in (measure, measure, benchmark, innocent)
            ]
    assert not any(future.exception() for future in futures)
    names = [str(one.message).partition(" reads the clock")[0] for one in caught]
    assert sorted(names) == ["benchmark", "measure"]


@pytest.mark.server
def test_a_duration_from_datetime_is_noticed_and_the_initializer_keeps_its_id():
    def start():
        sys.states = {os.getpid(): "ready"}

    def dated():
        return datetime.datetime.now() < datetime.datetime.now(), sys.states[
            os.getpid()
        ]

    with pytest.warns(RuntimeWarning, match="dated reads the clock"):
        with manyhands.Executor(initializer=start) as pool:
            assert pool.submit(dated).result() == (True, "ready")


def test_a_variable_that_is_loaded_before_the_first_pool_is_missed(tmp_path):
    (script := tmp_path / "script.py").write_text("""
import os, manyhands
os.environ.update(dict(LOADED_RATE="2"))
def read(name):
    return os.getenv(name)
manyhands.Executor()._poster._batch_of(read, [], None)
""")
    ran = subprocess.run([sys.executable, script], capture_output=True, text=True)
    assert "do not see the environment variable LOADED_RATE" in ran.stderr
