"""The process of a pool, with the server of MANYHANDS_URL and its two volunteers."""

import concurrent.futures
import contextlib
import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

import manyhands
from manyhands import _poster
from manyhands._command import Command
from test_executor import UNMET_TRUST, until

pytestmark = pytest.mark.server


def process_of(pool):
    return pool._base._settings.server.process.connections[-1].process


def session_of(leader):
    """The processes in the session that this one has started, without zombies."""
    found = set()
    for file in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            state, _, _, session = file.read_text().rpartition(")")[2].split()[:4]
            if int(session) == leader and state != "Z":
                found.add(int(file.parent.name))
    return found


def state_of(job_id):
    return Command(["job", "show", "--json", job_id]).answer()["job"]["state"]


def test_one_process_serves_all_maps_and_quick_calls_share_a_task(monkeypatch):
    # Only a script that waits can get these calls posted.
    monkeypatch.setattr(_poster, "QUIET", 1e6)
    with manyhands.Pool(check=False) as pool:
        assert pool.map(abs, range(-9, 1)) == list(range(9, -1, -1))
        process = process_of(pool)
        assert pool.map(abs, [-1, -2]) == [1, 2]
        assert pool.apply(abs, [-3]) == 3 and list(pool.imap(abs, [-4])) == [4]
        assert concurrent.futures.wait([pool._executor.submit(abs, -5)]).done
        assert process_of(pool) is process and process.poll() is None
        assert [job.summary["task_count"] for job in pool.jobs] == [1] * 5
        assert all(job.summary["verified"] for job in pool.jobs)
    until(lambda: not session_of(process.pid))
    assert pool.jobs[1].values() == [1, 2]
    until(lambda: not session_of(process_of(pool).pid))


def test_threads_and_a_forked_child_use_a_pool_at_once():
    with manyhands.Pool(check=False) as pool:
        with concurrent.futures.ThreadPoolExecutor(3) as threads:
            maps = threads.map(lambda n: pool.map(abs, [-n]), range(3))
            assert list(maps) == [[0], [1], [2]]
        process = process_of(pool)
        if not (child := os.fork()):
            try:
                is_right = (
                    pool.map(abs, [-7]) == [7] and process_of(pool) is not process
                )
                os._exit(0 if is_right else 1)
            finally:
                os._exit(2)
        assert pool.map(abs, [-8]) == [8] and process_of(pool) is process
        assert os.waitpid(child, 0)[1] == 0


def test_a_killed_process_is_replaced_and_a_killed_script_leaves_nothing():
    script = f"""import manyhands, time
pool = manyhands.Pool(check=False, trust={UNMET_TRUST})
result = pool.map_async(abs, [1])
connections = pool._base._settings.server.process.connections
while not (pool.jobs and pool.jobs[0]._follower):
    time.sleep(0.01)
first, reading = connections[-1].process, pool.jobs[0]._follower
first.kill()
while pool.jobs[0]._follower is reading:
    time.sleep(0.01)
pool.jobs[0].status()
print(pool.jobs[0].id, first.pid, connections[-1].process.pid, result.ready(), flush=True)
input()
"""
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen([sys.executable, "-c", script], **pipes) as user:
        job, first, second, is_ready = user.stdout.readline().split()
        assert (is_ready, state_of(job)) == ("False", "running") and first != second
        user.send_signal(signal.SIGKILL)
    until(lambda: state_of(job) == "cancelled")
    until(lambda: not session_of(int(first)) and not session_of(int(second)))


def test_an_option_that_the_process_refuses_is_the_error_of_the_call():
    with pytest.raises(manyhands.Error, match="--url"):
        manyhands.Pool(url="ftp://nowhere", check=False).map(abs, [1])
