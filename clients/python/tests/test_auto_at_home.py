"""Until it posts, the automatic pool is the standard pool. Its jobs end with their readers."""

import contextlib
import functools
import json
import math
import multiprocessing as standard
import os
import random
import signal
import subprocess
import sys
import threading
from pathlib import Path

import pytest

import without_server
from eager import counts
from manyhands import _command, multiprocessing
from manyhands._auto import offer, placing, worker
from test_executor import until
from test_process import session_of

Pool = multiprocessing.get_context("fork").Pool
NUMBERS = list(range(8))
pytestmark = pytest.mark.usefixtures("fresh_report")
calls_of_worker = 0


def count_call(_):
    global calls_of_worker
    calls_of_worker += 1
    return calls_of_worker


class Table:
    sent = 0

    def __reduce__(self):
        Table.sent += 1
        return list, ()


@pytest.fixture
def slow_calls(monkeypatch):
    """Each call is longer than a piece, but no map is worth a job."""
    monkeypatch.setattr(placing, "PIECE_S", 1e-9)
    monkeypatch.setattr(placing, "FIRST_JOB_S", 1e9)


@pytest.mark.usefixtures("slow_calls")
def test_workers_live_for_as_many_chunks_as_usual():
    runs = []
    for kind in (standard.get_context("fork").Pool, Pool):
        with kind(1, maxtasksperchild=2) as pool:
            runs.append(pool.map(count_call, range(16)))
    assert runs[1] == runs[0] == [*range(1, 9)] * 2


@pytest.mark.usefixtures("slow_calls")
def test_common_data_is_sent_once_for_each_chunk(monkeypatch):
    monkeypatch.setattr(Table, "sent", 0)
    table = Table()
    with Pool(2) as pool:
        assert pool.map(len, [[table] for _ in range(64)]) == [1] * 64
    assert Table.sent == 8 and counts() == (64, 0, 0)


def test_workers_go_on_during_a_slow_callback(tmp_path):
    paths = [tmp_path / str(n) for n in range(40)]
    with Pool(1) as pool:
        first = pool.apply_async(
            Path.touch, paths[:1], callback=lambda _: until(paths[-1].exists)
        )
        rest = [pool.apply_async(Path.touch, [path]) for path in paths[1:]]
        for result in (first, *rest):
            result.get(240)


@pytest.mark.usefixtures("here", "placed_eagerly")
def test_a_deleted_working_directory_keeps_calls_at_home(tmp_path, monkeypatch, capfd):
    monkeypatch.chdir(tmp_path)
    tmp_path.rmdir()
    with Pool(1) as pool:
        assert pool.map(abs, NUMBERS, 1) == NUMBERS and not pool.jobs
    assert "the working directory has been deleted" in capfd.readouterr().err


@pytest.mark.usefixtures("here", "placed_eagerly")
def test_an_interrupted_map_posts_no_further_job(monkeypatch):
    cancelled = threading.Event()

    def tasks(*_):
        yield from [] if cancelled.wait() else [None]

    def press_ctrl_c(_):
        raise KeyboardInterrupt

    monkeypatch.setattr(without_server.Job, "_tasks", tasks)
    monkeypatch.setattr(without_server.Job, "cancel", lambda _: cancelled.set())
    monkeypatch.setattr(placing.Profile, "back_off", lambda *_: None)
    with Pool(1) as pool:
        result = pool.map_async(abs, range(20), 1)
        until(lambda: pool.jobs)
        with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
            patch.setattr(result._event, "wait", press_ctrl_c)
            result.get()
        assert result.get(240) == list(range(20))
    assert cancelled.is_set() and len(pool.jobs) == 1


@pytest.mark.usefixtures("here", "placed_eagerly")
def test_a_lost_server_is_not_awaited_for_the_final_check(monkeypatch, capfd):
    tasks, released = without_server.Job._tasks, threading.Event()

    def frozen(job, *_):
        yield from tasks(job)
        until(lambda: counts()[1] == 4)
        # Home takes over the last call.
        (share,) = pool._dispatcher.threads
        pool._dispatcher.backlog.make_probe(share.pieces[-1])
        pool._dispatcher.feed()
        released.wait()

    monkeypatch.setattr(without_server.Job, "_tasks", frozen)
    monkeypatch.setattr(without_server.Job, "cancel", lambda _: released.wait())
    monkeypatch.setattr(placing, "PIECE_S", 0)  # A task for each call.
    # An answering server would be awaited for an hour.
    monkeypatch.setattr(offer, "REACH_S", 0)
    with contextlib.ExitStack() as stack, Pool(1) as pool:
        stack.callback(released.set)
        assert pool.map_async(abs, NUMBERS, 1).get(240) == NUMBERS
    assert "did not answer the final check" in capfd.readouterr().err


KILLED = """
import sys, eager
from manyhands import multiprocessing
from test_executor import until
def endless(n):
    while "manyhands._auto" not in sys.modules:
        pass
eager.install()
pool = multiprocessing.get_context("fork").Pool(1)
pool.map_async(endless, range(8), 1)
until(lambda: pool.jobs)
print(pool.jobs[0].id, pool.jobs[0]._server.process.connections[-1].process.pid, flush=True)
input()
"""


def commands_with(text):
    found = []
    for file in Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            found += [file] if text.encode() in file.read_bytes() else []
    return found


@pytest.mark.server
@pytest.mark.parametrize("ending", [signal.SIGTERM, signal.SIGKILL])
def test_no_job_or_process_outlives_a_killed_script(ending, tmp_path):
    def state():
        shown = [_command.binary(), "job", "show", "--json", job]
        return json.loads(subprocess.check_output(shown))["job"]["state"]

    (script := tmp_path / "script.py").write_text(KILLED)
    paths = os.pathsep.join([*sys.path, str(Path(__file__).parent)])
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    env = {**os.environ, "PYTHONPATH": paths}
    with subprocess.Popen([sys.executable, script], env=env, **pipes) as process:
        job, helper = process.stdout.readline().split()
        assert session_of(int(helper))
        process.send_signal(ending)
    until(lambda: state() == "cancelled")
    until(lambda: not session_of(int(helper)) and not commands_with(str(script)))


def test_a_chunk_is_cut_unless_its_calls_share_state(monkeypatch):
    reader, writer = standard.Pipe(False)
    writer.send_bytes(b"1")
    monkeypatch.setattr(worker, "recall", reader)
    monkeypatch.setattr(worker, "results", standard.SimpleQueue())
    monkeypatch.setattr(worker, "LOOK_S", math.inf)
    monkeypatch.setattr(worker, "SHARED_BYTES_PER_S", math.inf)
    monkeypatch.setattr(placing, "PIECE_S", 0)
    items = []
    for function, rows, count in [
        (abs, zip(NUMBERS), 1),
        (random.Random.random, zip(map(random.Random, NUMBERS)), 1),
        (items.count, zip(NUMBERS), 1),
        (items.append, zip(NUMBERS), 8),
        (list.append, [(items, n) for n in NUMBERS], 8),
        (functools.partial(slice, random.Random(1)), zip(NUMBERS), 8),
    ]:
        assert len(worker.run(function, list(rows), {}, 0)[0]) == count


@pytest.mark.usefixtures("slow_calls")
def test_the_rest_of_a_cut_chunk_runs_once(monkeypatch):
    monkeypatch.setattr(worker, "SHARED_BYTES_PER_S", math.inf)
    handed, hand_back = [], placing.Backlog.hand_back
    monkeypatch.setattr(
        placing.Backlog, "hand_back", lambda *args: handed.append(hand_back(*args))
    )
    with Pool(2) as pool:
        pool._dispatcher.recall(is_wanted=True)
        assert pool.map(abs, range(50)) == list(range(50))
    assert handed and counts() == (50, 0, 0)


def backlog_of(calls, call_s):
    """Of two workers, with the chunks of the standard pool."""
    backlog, size, cutting = placing.Backlog(2), -(-calls // 8), placing.Cutting()
    cutting.piece_s, rows = 0.5, range(calls)
    pieces = [
        placing.Piece(abs, rows[n : n + size], None, n, print) for n in rows[::size]
    ]
    for piece in pieces:
        piece.cutting = cutting
    backlog.add(pieces, profile := backlog.profile_of(abs))
    profile.measure(1, call_s)
    return backlog, profile


@pytest.mark.parametrize(
    ("calls", "call_s", "posts"),
    [(1000, 0.1, True), (100, 0.1, False), (6, 600, False), (10**6, 0.001, False)],
)
def test_calls_are_posted_only_if_enough_work_remains(calls, call_s, posts):
    _, profile = backlog_of(calls, call_s)
    assert profile.wants_job(2) == posts
    profile.back_off(calls * call_s)
    assert not profile.wants_job(2)


def test_home_takes_over_posted_calls_and_then_the_job_ends():
    backlog, profile = backlog_of(128, 0.125)
    taken, events = backlog.take_for_home(), []
    assert {piece.count for piece in taken} == {16}
    share = placing.Share(profile, events.append)
    backlog.assign(share, *backlog.plan_job(profile))
    assert backlog.claim(share.pieces[-1]) and not profile.unposted
    while not events:
        backlog.running -= 1
        (piece,) = backlog.take_for_home()
        taken.append(piece)
    assert [row for piece in taken for row in piece.rows] == list(range(124))
    assert events == ["end"] and not backlog.claim(taken[-1])
