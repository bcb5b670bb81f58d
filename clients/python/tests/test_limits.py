"""The size of tasks, calls that exceed a limit, long simulations, and what the user is told."""

import io
import itertools
import random
import subprocess
import sys
import threading
from pathlib import Path

import joblib
import pytest
from tqdm import tqdm

import manyhands
import without_server
from manyhands import _hints, _job, _progress, _sizing
from manyhands._command import Command
from manyhands._guest import wire
from manyhands._results import finished
from test_executor import UNMET_TRUST
from test_trust import remedy

GUIDE = Path(__file__).parents[3] / "docs/python-client.md"


@pytest.mark.server
def test_a_call_gets_more_memory_unless_the_user_has_set_the_limit(capsys):
    def fill(mib):
        return len(bytes(mib << 20)) >> 20 if mib else [0] * (2**31 - 1)

    with manyhands.Pool(check=False, progress=True) as pool:
        assert pool.map(fill, [1, 260]) == [1, 260]
        assert pool.job(pool.jobs[0].id).values() == [1, 260]
    shown = capsys.readouterr().err
    assert "with memory=512MiB" in shown and "manyhands: Took " in shown
    with manyhands.Pool(check=False, limits={"memory": "256MiB"}) as pool:
        with pytest.raises(MemoryError, match=r'(?s)fill\(260\).*"memory": "512MiB"'):
            pool.map(fill, [260, 0])
    assert isinstance(pool.jobs[0].finished()[1].error, MemoryError)
    assert pool.jobs[0].summary["subsets"] == []


@pytest.mark.server
def test_single_calls_keep_their_numbers_and_files(tmp_path, monkeypatch):
    def draw(n):
        with open(f"results/{n}", "w") as file:
            file.write("done")
        return f"{random.random()} {'x' * n}"

    monkeypatch.chdir(tmp_path)
    Path("results").mkdir()
    sizes = [2500, 2501, 1]
    create = ["project", "create", "draw", "--title=Drawings", "--purpose=Art"]
    Command([*create, "--json"]).answer()
    limits = {"output": "4KiB"}
    with manyhands.Executor(outputs=["results"], limits=limits, project="draw") as pool:
        values = list(pool.map(draw, sizes, chunksize=2))
    # The single calls join the project too, or its volunteers would not take them.
    assert Command(["project", "show", "draw", "--json"]).answer()["task_count"] == 4
    assert {int(one.name) for one in Path("results").iterdir()} == set(sizes)
    (job,) = pool.jobs
    assert [one["task_count"] for one in job.summary["singles"]] == [2]
    with manyhands.Executor(outputs=["results"]) as other:
        assert list(other.map(draw, sizes, chunksize=3)) == values
        calls = other.job(job.id).finished()
    assert [(one.input, one.value) for one in calls] == list(zip(sizes, values))


@pytest.mark.server
def test_the_simulation_of_the_guide_catches_up_after_a_restart(tmp_path):
    section = GUIDE.read_text("utf-8").partition("\n## Simulations that take hours")[2]
    code = section.split("```")[1].removeprefix("python")
    for large, small in [("5_000_000", "9"), ("120", "2"), ("500", "int(input())")]:
        assert code.count(large) == 1
        code = code.replace(large, small)
    code = code.replace("Pool(", "Pool(check=False, recompute=0, ")
    code += "print([job.summary['reuse']['taken'] + sum(one['tasks'] for one in "
    code += "job.summary['reuse']['computed'] if one['because'] == 'audited') "
    (tmp_path / "walk.py").write_text(code + "for job in pool.jobs])")

    def run(rounds):
        command = [sys.executable, tmp_path / "walk.py"]
        return subprocess.check_output(command, input=rounds, text=True).splitlines()

    # The two calls of a round are quick, so they share a task.
    first, second = run("2"), run("3")
    assert (first[-1], second[-1]) == ("[0, 0]", "[1, 1, 0]")
    assert first[:2] == second[:2]


@pytest.mark.server
def test_a_trial_groups_quick_calls_and_its_estimate_is_accepted():
    executor = manyhands.Executor(trust=UNMET_TRUST)
    firsts = _sizing.first_calls(executor._poster._batch_of(abs, zip(range(300)), None))
    for _ in range(2):
        job = executor.start(abs, range(300))
        sizes = [len(task.lines) for task in job._all_tasks(["--with-input"])]
        job.cancel()
        assert sizes[0] == 16 and len(sizes) < 15
        assert set(firsts[16:]) <= set(itertools.accumulate(sizes))
    (estimate,) = executor._settings.estimates.values()
    assert estimate.result().calls == 300


class Script:
    """Plays the command. A call's input is its fuel, and a task may use 10."""

    def __init__(self):
        self.jobs, self.singles, self.commands = [], {}, []
        self.call_fuel = None
        self.is_lying = False
        self.ended, self.interrupted = set(), threading.Event()
        self.on_read = lambda job: None

    def post(self, file, size):
        lines = file.read_text().splitlines(True)
        tasks = [lines[n : n + size] for n in range(0, len(lines), size)]
        self.jobs.append(tasks)
        return str(self.jobs.index(tasks))

    def run(self, args, folder):
        self.commands.append(args)
        flags = dict(arg.partition("=")[::2] for arg in args)
        if args[1] == "submit":
            size = int(flags.get("--split", "1").removeprefix("lines:count="))
            job = self.post(folder / finished.CALLS / "all", size)
            fuel = self.call_fuel if "--pool" in flags else None
            yield dict(job_id=job, task_count=len(self.jobs[int(job)]), call_fuel=fuel)
        elif args[1] == "singles":
            file = Path(flags["--input"])
            if "--post" in flags and file.read_text() not in self.singles:
                self.singles[file.read_text()] = self.post(file, 1)
            yield {"job_id": self.singles.get(file.read_text())}
        elif args[1] == "show":
            yield {"job": {"state": "running"}}  # A status may be out of date.
        elif args[1] == "cancel" and args[-1] in self.ended:
            yield {"kind": "refused", "message": "it has ended"}
        elif args[1] == "results":
            self.on_read(args[-1])
            if "--recompute-task" in flags:
                raise manyhands.VerificationFailed(f"job {args[-1]} differs")
            yield from reversed([*self.tasks(self.jobs[int(args[-1])])])
            sample = dict(tasks=1, waited_ms=0, message="")
            summary = dict(verified=True, in_doubt=0, recomputed=sample)
            level = "agreed" if args[-1] == "1" else "sampled"
            summary["verdict"] = dict(level=level, message=f"{level}.")
            yield {"summary": {**summary, "time": {"message": "Took 3 s."}}}

    def tasks(self, job):
        for task, lines in enumerate(job):
            inputs = [finished.call_of(line).input for line in lines]
            one = dict(task=task, task_count=len(job), name=finished.CALLS, log=None)
            one["input"] = {"text": "".join(lines)}
            if sum(n if type(n) is int else 99 for n in inputs) > 10:
                one["limit"] = dict(name="fuel", task=task, suggested={"wall": "3h"})
                yield dict(one, state="failed", error="no fuel", stdout=None)
                continue
            keys = (wire.key_of(line.strip()) for line in lines)
            text = "\n".join(f'{key} {{"value":{n}}}' for key, n in zip(keys, inputs))
            text = text[:-1] if self.is_lying else text
            yield dict(one, state="ok", stdout={"text": text})


@pytest.fixture
def script(monkeypatch):
    return without_server.play(Script(), monkeypatch)


def test_a_map_succeeds_if_each_call_fits_and_a_reader_finds_all(script, capsys):
    inputs = [9, 8, 7, 1, 2, 3] * 10
    with manyhands.Pool(check=False, progress=True) as pool:
        assert pool.map(abs, inputs, 3) == pool.job("0").values() == inputs
        calls = pool.job("0").finished()
        assert [(one.index, one.input) for one in calls] == list(enumerate(inputs))
        assert list(map(len, script.jobs)) == [20, 8, 22]
        assert list(pool.imap(abs, inputs, 3)) == inputs
    shown = capsys.readouterr().err
    assert "Job 2 has a task for each of 22" in shown
    message = "sampled. Single calls: agreed. Single calls: sampled."
    assert pool.jobs[0].summary["verdict"] == dict(level="agreed", message=message)
    assert message in shown and pool.jobs[0].summary["recomputed"]["tasks"] == 3
    assert "manyhands: Took 3 s." in shown


def test_only_a_reader_that_waits_posts_single_calls(script):
    job = manyhands.Executor().start(abs, [9, 8], chunksize=2)
    assert "has not run alone" in str(job.finished()[1].error)
    assert len(script.jobs) == 1 and job.values() == [9, 8]


def test_an_endless_loop_is_not_repeated_for_every_call(script):
    with pytest.raises(manyhands.Error, match=r"^call 2, abs\(99\)") as caught:
        manyhands.Pool(check=False).map(abs, [1, 2] + [99] * 998, 500)
    assert list(map(len, script.jobs)) == [2, 8] and caught.value.input == 99


@pytest.mark.parametrize("running", ["0", "1"])
def test_cancelling_reaches_single_calls_and_posts_no_more(script, running):
    with manyhands.Executor() as pool:
        script.on_read = lambda job: job == running and pool.terminate_workers()
        pool.map(abs, [9] * 20, chunksize=2)
    assert {one[-1] for one in script.commands if one[1] == "cancel"} == {running}
    assert len(script.jobs) == int(running) + 1


def test_another_process_cancels_single_calls_but_posts_none(script):
    job = manyhands.Executor().start(abs, [9] * 20, chunksize=2)
    other, script.ended = manyhands.Executor().job(job.id), {"0", "1"}
    with pytest.raises(manyhands.Error, match="has ended"):
        other.cancel()
    assert len(script.jobs) == 1 and job.values()
    other.cancel()
    assert script.commands[-1] == ["job", "cancel", "--", "2"]


def test_an_error_names_the_end_that_the_status_does_not_show_yet(script):
    job = manyhands.Executor().job("0")
    job.summary = {"state": "cancelled"}
    assert job._why_unfinished().endswith("the job is cancelled")


def test_a_call_after_an_undecided_task_gets_no_wrong_number():
    undecided = finished.Task(0, {}, [], is_decided=False)
    tasks = [undecided, finished.Task(1, {}, ["0 a"], "no fuel")]
    (call,) = finished.calls_of(tasks, print, with_input=False)
    assert str(call.error) == "a call of task 1: no fuel"


def test_a_suspicious_single_call_is_recomputed_in_its_own_job(script):
    script.is_lying = True
    with pytest.raises(manyhands.VerificationFailed, match="job 1 differs") as caught:
        manyhands.Pool(check=False).map(abs, [9, 8], 2)
    assert (caught.value.job_id, caught.value.tasks) == ("0", (0,))


@pytest.mark.parametrize("option", ['limits={"wall": "3h"}', "--limit wall=3h"])
def test_a_final_error_names_the_call_and_the_option(script, option):
    base = manyhands.Executor(check=False, limits={"wall": "1h"})
    base._settings.outputs.has_flags = option.startswith("--")
    for attempt in [
        lambda: manyhands.Pool(executor=base).map(abs, [99]),
        lambda: base.submit(abs, 99).result(),
        lambda: joblib.Parallel(backend=base.joblib())([joblib.delayed(abs)(99)]),
    ]:
        with pytest.raises(manyhands.Error, match=r"abs\(99\)") as caught:
            attempt()
        assert option in str(caught.value)
        assert "--keep-limit=wall" in script.commands[-1]


def test_advice_names_only_what_the_user_can_do():
    limit = dict(name="output", task=0, suggested={})
    assert "server allows no higher" in finished.advice(limit, 0, 1, has_flags=False)
    said = "manyhands job submit --rerun a --limit wall=3h"
    remedies = [remedy("command", said, limit="wall=3h")]
    assert 'limits={"wall": "3h"}' in _hints.respelled(said, remedies, has_flags=False)


def test_a_pool_remembers_the_fuel_of_each_function(script):
    def flags(function, count, chunksize=None):
        pool.map(function, [0] * count, chunksize)
        starts = "--pool", "--split", "--no-trial"
        return " ".join(one for one in script.commands[-2] if one.startswith(starts))

    pool, script.call_fuel = manyhands.Pool(check=False), 7 * 10**9
    single = "--split=lines:count=1 --no-trial"
    tried = "--pool=16 --pool-shared=16"
    assert flags(abs, 100, 1) == single
    assert [flags(abs, 100) for _ in range(3)] == [tried, single, single]
    script.call_fuel = 5
    assert flags(int, 100) == flags(abs, 201) == tried
    assert flags(int, 100) == f"{tried} --pool-fuel=5"
    # This command never finds the first calls quick, so few small maps are tried again.
    assert [flags(round, 16) for _ in range(9)] == [tried, *[single] * 7, tried]
    batch = manyhands.Pool(maxtasksperchild=7)._executor._batch_of(
        abs, [[0]] * 99, None
    )
    assert "--pool-most=4" in _sizing.Sizing(batch).flags(batch)


def test_the_remedy_for_few_proven_volunteers_is_shown_once_without_a_bar(capsys):
    server, bar = _job.Server(None, False), tqdm(disable=True)
    for state in ["being recorded", "1 s left; node trust-room", "node trust-room"]:
        server.show_state(state, bar, is_urgent="trust-room" in state)
    assert capsys.readouterr().err == "manyhands: 1 s left; node trust-room\n"


def test_a_state_that_the_bar_would_cut_gets_its_own_line(capsys):
    server, long = _job.Server(None, True), "waiting " * 9
    with tqdm(file=io.StringIO(), ncols=80) as bar:
        for state in [f"{long}1", f"{long}2", "2 volunteers answering"]:
            server.show_state(state, bar)
            assert bar.postfix == state
    assert capsys.readouterr().err == f"manyhands: {long}1\n"
    bar.ncols = "100%"
    assert _progress.fits(bar, long)
