"""Pools that use both places. `eager` decides where each call runs."""

import itertools
import mmap
import multiprocessing as standard
import os
import subprocess
import sys
import threading
from concurrent.futures import BrokenExecutor
from pathlib import Path

import pytest

import manyhands
import placed
import without_server
from eager import counts
from manyhands import _job, multiprocessing
from manyhands._auto import objects, offer, packing, placing
from manyhands._report import line
from test_executor import until

Pool = multiprocessing.get_context("fork").Pool
NUMBERS = list(range(8))
pytestmark = pytest.mark.usefixtures("fresh_report")


def python(*args):
    ran = subprocess.run([sys.executable, *args], capture_output=True, text=True)
    assert ran.returncode == 0, ran.stderr
    return ran


@pytest.mark.usefixtures("anywhere", "placed_eagerly")
def test_each_call_has_its_effects_once(tmp_path, monkeypatch, capfd):
    monkeypatch.setattr(placing, "PIECE_S", 0)  # A task for each call.
    monkeypatch.chdir(tmp_path)
    for folder in ("results", "data/unsent"):
        os.makedirs(folder)
    with Pool(1, outputs=["results"]) as pool:
        assert pool.map(placed.logged, NUMBERS, 1) == [0, 1, 2, 1, 4, 5, 6, 7]
    printed, said = capfd.readouterr()
    lines = [*(f"call {n}" for n in NUMBERS), "past any redirection"]
    assert sorted(printed.splitlines()) == lines
    assert Path("results/log").read_text() == "2\n" and counts() == (6, 2, 2)
    assert "will see the code" in said.splitlines()[0]
    for reason in ("only there", "they write results/log", 'files=["data"]'):
        assert said.count(reason) == 1


@pytest.mark.usefixtures("anywhere", "placed_eagerly")
def test_a_function_without_a_seed_is_compared_and_repeats_no_numbers(recwarn):
    with Pool(1) as pool:
        rows = pool.map(placed.drawn, range(16), 2)
    assert len({*itertools.chain(*rows)}) == 64 and counts() == (6, 10, 4)
    assert not [one for one in recwarn if "same numbers" in str(one.message)]


@pytest.mark.usefixtures("here", "placed_eagerly")
@pytest.mark.parametrize(
    ("function", "reason"),
    [
        (placed.differing, "first at result[1]:\n  this machine: 0."),
        (placed.unreturnable, "cannot travel back"),
        (placed.timed, "it reads the clock"),
        (placed.with_program, "it starts a program"),
    ],
)
def test_a_function_stays_at_home(function, reason, capfd):
    for _ in range(2):
        with Pool(1) as pool:
            pool.map(function, NUMBERS, 1)
    assert counts()[:2] == (16, 0) and capfd.readouterr().err.count(reason) == 1


@pytest.mark.usefixtures("here", "placed_eagerly")
@pytest.mark.parametrize("method", ["fork", "spawn"])
def test_a_variable_that_workers_lack_is_not_sent(method, monkeypatch, capfd):
    with multiprocessing.get_context(method).Pool(1) as pool:
        monkeypatch.setattr(placed, "SCALE", 2)
        assert pool.map(placed.scaled, NUMBERS, 1) == NUMBERS
    assert "placed.SCALE is not the same" in capfd.readouterr().err and not counts()[1]


@pytest.mark.usefixtures("here", "placed_eagerly")
def test_single_calls_share_a_job_and_have_the_initializer_and_one_callback_thread():
    seen = []
    with Pool(1, placed.set_scale, [3]) as pool:
        for n in NUMBERS:
            pool.apply_async(
                placed.scaled,
                [n],
                {},
                lambda x: seen.append((x, threading.get_ident())),
            )
        pool.close()
        pool.join()
    assert sorted(seen) == [(3 * n, pool._result_handler.ident) for n in NUMBERS]
    assert counts() == (3, 5, 2) and len(pool.jobs) == 1


@pytest.mark.usefixtures("here", "placed_eagerly")
@pytest.mark.parametrize("function", [placed.cached, placed.deleting, placed.shelling])
def test_no_call_loses_a_file_or_an_effect(function, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("3").touch()
    with Pool(1) as pool:
        assert pool.map(function, NUMBERS, 1) == NUMBERS
    assert Path("3").exists() == (function is placed.cached) and counts()[1]


@pytest.mark.server
@pytest.mark.usefixtures("placed_eagerly")
def test_a_call_that_ignores_a_failed_program_runs_at_home(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("3").touch()
    with Pool(1, recompute=0) as pool:
        assert pool.map(placed.spawning, NUMBERS, 1) == NUMBERS
    assert not Path("3").exists() and counts()[1]


@pytest.mark.usefixtures("here", "placed_eagerly")
def test_a_file_that_workers_keep_open_is_not_replaced(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    os.mkdir("results")
    with Pool(1, placed.open_log, outputs=["results"]) as pool:
        pool.map(placed.writing, NUMBERS, 1)
    assert sorted(map(int, Path("results/log").read_text().split())) == NUMBERS
    assert pool.jobs and counts() == (8, 0, 0)


@pytest.mark.usefixtures("here", "placed_eagerly")
def test_what_cannot_travel_stays_at_home(capfd):
    with Pool(1, id, [standard.get_context("fork").Queue()]) as pool:
        assert pool.map(abs, NUMBERS, 1) == NUMBERS and not pool.jobs
    assert "initargs cannot travel" in capfd.readouterr().err


@pytest.mark.usefixtures("here", "placed_eagerly")
def test_without_volunteers_nothing_is_posted(monkeypatch, capfd):
    monkeypatch.setattr(_job.Server, "count_volunteers", lambda *_: 1)
    with Pool(1) as pool:
        assert pool.map(abs, NUMBERS, 1) == NUMBERS and not pool.jobs
    assert capfd.readouterr().err.count("fewer than 2 volunteers") == 1


@pytest.mark.usefixtures("placed_eagerly")
def test_without_a_server_all_calls_run_at_home(capfd):
    with Pool(1, url="http://127.0.0.1:1") as pool:
        assert pool.map(abs, NUMBERS, 1) == NUMBERS
    assert capfd.readouterr().err.count("pass url=") == 1


def map_with_final_check(check, monkeypatch):
    tasks = without_server.Job._tasks

    def checked(job, *_):
        yield from tasks(job)
        until(lambda: counts()[1] == 4)
        # Home takes over the last call.
        dispatcher = pool._dispatcher
        (share,) = dispatcher.threads
        dispatcher.backlog.make_probe(share.pieces[-1])
        dispatcher.feed()
        until(lambda: share.withheld or not share.pieces)
        check()

    monkeypatch.setattr(without_server.Job, "_tasks", checked)
    monkeypatch.setattr(placing, "PIECE_S", 0)  # A task for each call.
    with Pool(1) as pool:
        return pool.map(abs, NUMBERS, 1)


@pytest.mark.usefixtures("here", "placed_eagerly")
def test_a_map_waits_for_the_final_check_and_raises_its_failure(monkeypatch):
    def fail():
        raise manyhands.VerificationFailed("forged")

    with pytest.raises(manyhands.VerificationFailed) as raised:
        map_with_final_check(fail, monkeypatch)
    assert raised.value.calls == (2, 3, 4, 5)


@pytest.mark.usefixtures("here", "placed_eagerly")
def test_calls_run_again_at_home_if_the_final_check_does_not_end(monkeypatch, capfd):
    ended = threading.Event()
    monkeypatch.setattr(offer, "CHECK_S", 0)
    monkeypatch.setattr(placing, "SLOWDOWN", 1e-9)
    try:
        assert map_with_final_check(ended.wait, monkeypatch) == NUMBERS
    finally:
        ended.set()
    assert counts()[:2] == (8, 0) and "did not finish" in capfd.readouterr().err


@pytest.mark.usefixtures("here", "placed_eagerly")
def test_a_difference_that_is_a_lie_is_raised(monkeypatch):
    def recompute(*_):
        raise manyhands.VerificationFailed("a lie")

    monkeypatch.setattr(_job.Suspects, "recompute", recompute)
    with Pool(1) as pool, pytest.raises(manyhands.VerificationFailed):
        pool.map(placed.differing, NUMBERS, 1)


@pytest.mark.usefixtures("here", "placed_eagerly")
def test_terminate_cancels_the_job(monkeypatch):
    cancelled = threading.Event()

    def tasks(*_):
        yield from [] if cancelled.wait() else [None]

    monkeypatch.setattr(without_server.Job, "_tasks", tasks)
    monkeypatch.setattr(without_server.Job, "cancel", lambda _: cancelled.set())
    with Pool(1) as pool:
        pool.map_async(abs, NUMBERS, 1)
        until(lambda: pool.jobs)
    assert cancelled.wait(240)


def test_a_small_map_imports_little_and_ends_with_one_line():
    script = """import sys
from manyhands.multiprocessing import *
with get_context("fork").Pool(1) as pool:
    print(pool.map(abs, [-1, 2]), {"tqdm", "manyhands._executor"} & {*sys.modules})
import manyhands._finished, manyhands._frames"""
    ran = python("-c", script)
    assert ran.stdout == "[1, 2] set()\n"
    assert ran.stderr == (
        "manyhands: 2 calls ran at home and 0 on volunteers; 0 compared; no time saved.\n"
    )
    assert line(saved_s=600).endswith("about 10 minutes saved.")
    assert line(sandbox_saved_s=-3).endswith("3 s lost against this machine's sandbox.")


SCRIPT = """
import concurrent.futures, multiprocessing, random, sys, joblib
DRAW = random.Random()
class Cube:
    power = 3
def cube(n):
    return n**Cube.power + DRAW.random() / 2
def square(n):
    return n * n
if __name__ == "__main__":
    sys.path.append(sys.argv[1])
    import eager
    eager.install()
    with multiprocessing.get_context("spawn").Pool(1) as pool:
        print(sum(map(int, pool.map(cube, range(8), 1))))
    with concurrent.futures.ProcessPoolExecutor(1) as pool:
        print(sum(pool.map(square, range(8))))
    parallel = joblib.Parallel(2, batch_size=1, pre_dispatch="all")
    print(sum(parallel(joblib.delayed(lambda n: -n)(n) for n in range(8))))
"""


@pytest.mark.server
def test_an_unedited_script_uses_both_places(tmp_path):
    (script := tmp_path / "script.py").write_text(SCRIPT)
    flags = "--where=auto", "--recompute=0"
    ran = python("-m", "manyhands", *flags, script, Path(__file__).parent)
    assert ran.stdout.split() == ["784", "140", "-28"]
    assert "9 calls ran at home and 15 on volunteers; 6 compared" in ran.stderr


IMPORTING = """
{keyword}import json
import eager, without_server
from manyhands import _batch, _job, multiprocessing
def spell(n):
    return json.dumps([n])
eager.install()
_batch.Batch.post, _job.Server.count_volunteers = without_server.post, lambda *_: 2
with multiprocessing.get_context("fork").Pool(1) as pool:
    print(*pool.map(spell, range(8), 1), sep="")
"""


def test_a_module_travels_even_if_its_import_is_lazy(tmp_path, monkeypatch):
    """Python 3.15 has introduced the keyword (PEP 810)."""
    keyword = "lazy " if sys.version_info >= (3, 15) else ""
    (script := tmp_path / "script.py").write_text(IMPORTING.format(keyword=keyword))
    monkeypatch.setenv("PYTHONPATH", os.pathsep.join(sys.path))
    ran = python(script)
    assert (
        ran.stdout == "[0][1][2][3][4][5][6][7]\n" and "5 on volunteers" in ran.stderr
    )


def test_a_pool_with_options_keeps_the_flags_of_the_command(tmp_path):
    (
        script := tmp_path / "script.py"
    ).write_text("""import manyhands.multiprocessing as mp
with mp.get_context("fork").Pool(1, trust=5) as pool:
    print(pool._dispatcher.is_auto, pool._dispatcher.base.url)""")
    ran = python("-m", "manyhands", "--where=home", "--url=http://127.0.0.1:1", script)
    assert ran.stdout == "False http://127.0.0.1:1\n"
    assert ran.stderr.startswith("manyhands: 0 calls ran at home and 0 on volunteers")


def test_the_module_has_every_name():
    from manyhands.multiprocessing.managers import BaseManager

    from manyhands.multiprocessing.pool import ThreadPool

    assert BaseManager is standard.managers.BaseManager
    assert ThreadPool is standard.pool.ThreadPool
    names = standard.__all__
    own = {n for n in names if getattr(multiprocessing, n) is not getattr(standard, n)}
    assert own == {"Pool", "get_context"}
    assert type(Pool(where="volunteers")) is manyhands.Pool


@pytest.mark.parametrize("option", [{"seed": 1}, {"check": False}, {"where": "there"}])
@pytest.mark.parametrize("kind", [Pool, manyhands.Pool, manyhands.Executor])
def test_an_option_that_cannot_hold_is_refused(kind, option):
    with pytest.raises(ValueError, match=min(option)):
        kind(**{"where": "auto", **option})


def test_a_pool_outlives_its_workers_and_reads_an_endless_iterable():
    def same_list():
        for row[0] in itertools.count():
            yield row

    row = [0]
    with Pool(1, where="home") as pool:
        pool.apply_async(os._exit, [1])
        with pytest.raises(StopIteration):
            pool.apply(next, [iter(())])
        assert [*itertools.islice(pool.imap(sum, same_list()), 8)] == NUMBERS


def test_an_executor_at_home_has_no_server_and_reports_a_dead_worker():
    with manyhands.Executor(1, where="home") as pool:
        endless = pool.map(abs, itertools.count(), chunksize=3, buffersize=2)
        assert [*itertools.islice(endless, 8)] == NUMBERS
        with pytest.raises(ValueError, match="needs a server"):
            pool.run("wordcount", b"")
        with pytest.raises(BrokenExecutor):
            list(pool.map(os._exit, NUMBERS))


def test_writable_arrays_in_shared_memory_are_found():
    import numpy

    for memory in (mmap.mmap(-1, 16), standard.RawArray("d", 2)):
        data = [threading.Lock(), numpy.ones(2), {"out": numpy.frombuffer(memory)[1:]}]
        (found,) = objects.find(data, packing.is_shared_array)
        found.flags.writeable = False
        assert not objects.find(data, packing.is_shared_array)
