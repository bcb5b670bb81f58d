"""Values that were handed out before their block, and that the ledger then does not confirm."""

import itertools
import os
import subprocess
import sys
import threading
from pathlib import Path

import pytest

import manyhands
import without_server
from manyhands import _job
from manyhands._guest import wire
from manyhands._results import unconfirmed

DIFFERS = dict(kind="verification_failed", message="it differs", tasks=[1])
NO_BLOCK = dict(kind="unreachable", cause="no_block", message="no block", tasks=[1])
KILLED = dict(kind="ended", message="killed")
SUMMARY = {"summary": dict(verified=True, ledger_size=9, recomputed={"tasks": 0})}


class Script:
    """Plays the command. Each task has two calls, which return their positions."""

    def __init__(self, end):
        # What the reading ends with, once `block` is set.
        self.end, self.block = end, threading.Event()
        self.interrupted = threading.Event()
        # The values of a later reading, and the tasks that the first one hands out.
        self.recorded, self.early = range(4), 2

    def tasks(self, values):
        answers = [f'{key} {{"value":{n}}}' for key, n in zip(self.keys, values)]
        for task in range(len(answers) // 2):
            stdout = {"text": "\n".join(answers[2 * task : 2 * task + 2])}
            line = dict(task=task, task_count=2, state="ok", name=_job.CALLS)
            yield dict(line, input=None, stdout=stdout)

    def run(self, args, folder):
        if args[1] == "submit":
            lines = (folder / _job.CALLS / "all").read_text().splitlines()
            self.keys = list(map(wire.key_of, lines))
            yield {"job_id": "0" * 64, "task_count": 2}
        elif args[1] == "cancel":
            yield {"kind": "conflict", "message": "it has ended"}
        elif "--before-block" not in args:
            yield from [*self.tasks(self.recorded), SUMMARY]
        else:
            for line in itertools.islice(self.tasks(range(4)), self.early):
                yield dict(line, on_ledger=False)
            if self.early < 2:
                self.interrupted.wait()
                yield dict(kind="cancelled", message="cancelled")
            yield {"provisional": {"recomputed": {"tasks": 0}}}
            self.block.wait()
            yield self.end


def mapped(end, monkeypatch):
    script = without_server.play(Script(end), monkeypatch)
    pool = manyhands.Pool(check=False, recompute=0)
    assert pool.map(abs, range(4), 2) == [0, 1, 2, 3]
    return script, pool


def test_the_summary_waits_for_the_ledger(monkeypatch):
    script, pool = mapped(SUMMARY, monkeypatch)
    threading.Timer(0.05, script.block.set).start()
    assert pool.jobs[0].summary["verified"]
    pool.close()


@pytest.mark.parametrize("end", [DIFFERS, NO_BLOCK])
@pytest.mark.parametrize("method", ["close", "terminate", "map", "apply", "shutdown"])
def test_the_next_method_raises_once_with_the_positions(monkeypatch, end, method):
    script, pool = mapped(end, monkeypatch)
    if method in ("map", "apply"):
        script.block.set()
        assert pool.jobs[0].summary is None
    else:
        threading.Timer(0.05, script.block.set).start()

    with pytest.raises(manyhands.VerificationFailed, match=end["message"]) as caught:
        if method == "shutdown":
            pool._base.shutdown()
        getattr(pool, method)(*([abs, [1]] if method in ("map", "apply") else []))
    error = caught.value
    assert (error.job_id, error.tasks, error.calls) == ("0" * 64, (1,), (2, 3))
    pool.terminate()


@pytest.mark.parametrize(
    ("recorded", "calls"), [(range(4), None), ([9, 1, 2, 3], (0, 1)), ([0, 1], (2, 3))]
)
def test_another_process_compares_what_a_killed_one_has_handed_out(
    monkeypatch, recorded, calls
):
    monkeypatch.setattr(unconfirmed, "BLOCK_S", 0)
    script, pool = mapped(KILLED, monkeypatch)
    script.recorded = recorded
    script.block.set()
    if calls:
        with pytest.raises(manyhands.VerificationFailed) as caught:
            pool.close()
        assert caught.value.calls == calls
    else:
        pool.close()
        assert pool.jobs[0].summary["verified"]


def test_the_values_of_a_terminated_map_are_compared_too(monkeypatch):
    script = without_server.play(Script(None), monkeypatch)
    script.early, script.recorded = 1, [0, 9]
    with pytest.raises(manyhands.VerificationFailed) as caught:
        with manyhands.Pool(check=False, recompute=0) as pool:
            assert next(pool.imap(abs, range(4), 2)) == 0
    assert caught.value.calls == (0, 1)


UNCLOSED = """
import sys, threading, types, test_confirmation as test
script, pool = test.mapped(getattr(test, sys.argv[1]), types.SimpleNamespace(setattr=setattr))
(timer := threading.Timer(0.2, script.block.set)).daemon = True
timer.start()
(file := open("unclosed", "w")).write("kept")
"""


@pytest.mark.parametrize(("end", "code"), [("SUMMARY", 0), ("DIFFERS", 1)])
def test_a_script_that_never_closes_its_pool_fails_at_its_exit(tmp_path, end, code):
    paths = os.pathsep.join([*sys.path, str(Path(__file__).parent)])
    ran = subprocess.run(
        [sys.executable, "-c", UNCLOSED, end],
        cwd=tmp_path,
        env={**os.environ, "PYTHONPATH": paths},
        capture_output=True,
        text=True,
    )
    assert (ran.returncode, "positions 2 to 3" in ran.stderr) == (code, bool(code))
    assert (tmp_path / "unclosed").read_text() == "kept"
