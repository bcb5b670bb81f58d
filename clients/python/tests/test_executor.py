"""The executor, with the server of MANYHANDS_URL and its two volunteers."""

import concurrent.futures
import csv
import os
import random
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

import joblib
import pytest

import manyhands
import travelling
from manyhands._command import Command

# Tasks wait, because this needs three volunteers.
UNMET_TRUST = 5


def until(condition):
    end = time.monotonic() + 240
    while not (found := condition()):
        assert time.monotonic() < end
        time.sleep(0.02)
    return found


@pytest.mark.server
def test_a_script_sends_its_helpers_classes_and_constants():
    subprocess.run([sys.executable, Path(__file__).with_name("script.py")], check=True)


@pytest.mark.server
def test_volunteers_see_the_state_of_each_submit_and_keep_seeds():
    checks = ["each_submit_sees_the_state_of_its_moment"]
    if os.environ.get("MANYHANDS_FULL"):
        checks += ["a_seed_is_kept_and_calls_without_one_differ"]
        checks += ["the_seed_of_the_module_counts"]
    script = Path(__file__).with_name("snapshots.py")
    for check in checks:
        subprocess.run([sys.executable, script, check], check=True)


@pytest.mark.server
def test_map_keeps_the_order_reads_files_and_gives_equal_calls_other_numbers(
    tmp_path, monkeypatch
):
    monkeypatch.chdir(tmp_path)
    Path("data").mkdir()
    Path("data/word").write_text("ä")

    def draw(n, m):
        return n * m, open("data/word").read(), random.random()

    with manyhands.Executor(files="data") as pool:
        assert list(pool.map(draw, [])) == []
        values = list(pool.map(draw, [1, 2, 2, 2], [3, 4, 4], chunksize=2))
    assert [value[:2] for value in values] == [(3, "ä"), (8, "ä"), (8, "ä")]
    assert values[1] != values[2]
    (job,) = pool.jobs
    assert job.summary["verified"] and job.summary["task_count"] == 2
    assert manyhands.Executor().job(job.id).values() == values
    with pytest.raises(RuntimeError, match="after shutdown"):
        pool.submit(len, "")


@pytest.mark.server
def test_each_call_has_its_own_exception_and_a_limit_ends_only_its_task():
    with manyhands.Executor(limits={"output": "4KiB"}) as pool:
        with (
            pool._poster._changed
        ):  # One job, even if this process stalls between the calls.
            fine, divides, is_odd, is_large = (
                pool.submit(travelling.inverse, 4),
                pool.submit(lambda n: travelling.inverse(n), 0),
                pool.submit(object),
                pool.submit(bytes, 5000),
            )
    assert fine.result() == 0.25
    error = divides.exception()
    assert type(error) is ZeroDivisionError and error.input == 0
    for part in [
        f'"{__file__}", line',
        "travelling.py",
        "return 1 / n",
        "The input was: 0",
    ]:
        assert part in str(error.__cause__)
    assert "the type object cannot travel back" in str(is_odd.exception())
    assert type(is_large.exception()) is manyhands.Error
    assert "its task has failed" in str(is_large.exception())
    elsewhere = manyhands.Executor().job(pool.jobs[0].id)
    calls = elsewhere.finished()
    assert [call.input for call in calls] == [4, 0, (), 5000]
    assert calls[0].value == 0.25 and "its task has failed" in str(calls[3].error)
    kinds = [float, ZeroDivisionError, TypeError, manyhands.Error]
    assert list(map(type, elsewhere.values(errors="return"))) == kinds


@pytest.mark.server
def test_a_job_ends_when_its_last_future_is_cancelled():
    with manyhands.Executor(trust=UNMET_TRUST) as pool:
        with (
            pool._poster._changed
        ):  # One job, even if this process stalls between the calls.
            futures = [pool.submit(abs, n) for n in range(2)]
        (job,) = until(lambda: pool.jobs)
        assert futures[0].cancel() and job.status()["state"] != "cancelled"
        assert futures[1].cancel()
        until(lambda: job.status()["state"] == "cancelled")
        with pytest.raises(manyhands.Error, match="is cancelled.*partial=True"):
            job.values()
        assert job.values(partial=True) == []
        assert concurrent.futures.wait(futures, timeout=0).done == set(futures)


@pytest.mark.server
def test_a_job_is_posted_with_a_priority_that_can_be_changed():
    def priority():
        jobs = Command(["job", "list", "--json"]).answer()
        return next(one["priority"] for one in jobs if one["job_id"] == job.id)

    job = manyhands.Executor(trust=UNMET_TRUST, priority="low").run("wordcount", b"c\n")
    assert priority() == "low"
    job.set_priority("high")
    assert priority() == "high"
    job.cancel()


@pytest.mark.server
def test_a_policy_is_a_name_or_a_file_of_the_current_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("own.js").write_text("function weight(volunteer) { return 1; }")
    for policy, name in [("own.js", "x-"), (Path("own.js"), "x-"), ("careful", "car")]:
        with manyhands.Executor(policy=policy) as pool:
            assert list(pool.map(abs, [-7])) == [7]
            (shown,) = pool.jobs[0].status()["selection_policies"]
            assert shown["name"].startswith(name)
    Path("own.js").write_text("function weight(volunteer) { throw 'no rule yet'; }")
    with pytest.raises(manyhands.Error, match="no rule yet"):
        manyhands.Executor(policy="own.js").run("wordcount", b"p\n")


@pytest.mark.server
def test_ctrl_c_cancels_the_job():
    def titled():
        jobs = Command(["job", "list", "--json"]).answer()
        return [job["state"] for job in jobs if job["title"] == "interrupted"]

    script = (
        "import manyhands, signal\n"
        "signal.signal(signal.SIGINT, signal.default_int_handler)\n"
        f"list(manyhands.Executor(trust={UNMET_TRUST}, title='interrupted').map(abs, [1]))"
    )
    with subprocess.Popen(
        [sys.executable, "-c", script], stderr=subprocess.PIPE
    ) as user:
        try:
            until(titled)
        finally:
            user.send_signal(signal.SIGINT)
        assert b"KeyboardInterrupt" in user.communicate()[1]
    until(lambda: titled() == ["cancelled"])


@pytest.mark.server
def test_joblib_posts_all_its_calls_as_one_job():
    with manyhands.Executor() as pool, joblib.parallel_config(backend=pool.joblib()):
        calls = (joblib.delayed(travelling.inverse)(n=n) for n in [1, 2, 4])
        with (
            pool._poster._changed
        ):  # One job, even if this process stalls between the calls.
            values = joblib.Parallel(return_as="generator")(calls)
        assert list(values) == [1, 0.5, 0.25]
    assert len(pool.jobs) == 1


@pytest.mark.server
def test_built_in_programs_run_on_bytes_and_on_a_source(tmp_path):
    pool = manyhands.Executor()
    first = pool.run("wordcount", b"a b a\n")
    second = pool.run("grep", input_from=first, args={"pattern": "b"})
    counts = first.result()
    assert counts == b"a\t2\nb\t1\n"
    assert second.result() == b"b\t1\n"
    table = pool.run("csv-stats", input_from=first).result().decode().splitlines()
    sums = {row["column"]: row["sum"] for row in csv.DictReader(table, delimiter="\t")}
    assert sums == {"word": "", "count": "3"}
    pool.publish("words", b"a b a\n")
    assert (pool.fetch("words", tmp_path / "copy") / "data").read_bytes() == b"a b a\n"
    assert pool.run("wordcount", source="words").result() == counts
    with pytest.raises(manyhands.Error, match="no program"):
        pool.run("no-such", b"a")


@pytest.mark.server
def test_notices_say_that_a_job_waits_and_how_it_ends():
    pool = manyhands.Executor(trust=UNMET_TRUST, title="noticed")
    job = pool.run("wordcount", b"never counted\n")
    notices = pool.notices(job, waiting_after="0")
    first = next(notices)
    assert (first["event"], first["title"]) == ("waiting", "noticed")
    job.cancel()
    assert [(one["event"], one["job_id"]) for one in notices] == [("cancelled", job.id)]
    with pytest.raises(manyhands.Error, match="not a duration"):
        next(pool.notices(waiting_after="soon"))


@pytest.mark.server
def test_a_server_that_does_not_answer_is_unavailable(tmp_path: Path) -> None:
    # The port is ours, and nothing listens on it.
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{closed.getsockname()[1]}"
        args = ["ledger", "verify", "--json", "--url", url, "--data", str(tmp_path)]
        with pytest.raises(manyhands.ServerUnavailable) as raised:
            Command(args).answer()

    assert isinstance(raised.value, manyhands.Error)
    assert not isinstance(raised.value, manyhands.VerificationFailed)
