"""Wrong results, doubt, and the tasks that this machine recomputes.

Each test with the mark `server` has its own cluster in tests/end_to_end/python/client.rs.
"""

import io
import itertools
import json
import os
import threading
from pathlib import Path

import joblib
import pytest
from tqdm import tqdm

import manyhands
import without_server
from manyhands import _batch, _hints, _job, _processes, _report
from manyhands.__main__ import make_parser
from manyhands._check import comparison
from manyhands._command import Command
from manyhands._guest import wire
from manyhands._results import sample
from test_executor import until


def remedy(form, text, **options):
    """As crates/terminal/src/remedy.rs describes the options in `text`."""
    named = [
        dict(name=name.replace("_", "-"), value=one) for name, one in options.items()
    ]
    return dict(form=form, text=text, options=named)


def with_remedy(code, before, job_id=None):
    """An event that recommends `--compute-here`."""
    command = f"manyhands job results {'0' * 64} --compute-here"
    message = f"{before}To finish the job on this machine: {command}"
    remedies = [remedy("command", command, compute_here=None)]
    return dict(code=code, job_id=job_id, message=message, remedies=remedies)


@pytest.fixture(autouse=True)
def no_sample(monkeypatch):
    """Replaces the fixture of conftest.py, so that the real default applies."""
    monkeypatch.setattr(comparison, "claims", {})


@pytest.mark.server
def test_copied_answers(monkeypatch):
    """Both volunteers answer half of all tasks with their last accepted output."""

    def is_refused(factor, **options):
        # As in a new process, so that an earlier job's answers have the right keys.
        monkeypatch.setattr(_processes, "HISTORY", _batch.History())
        with manyhands.Pool(check=True, **options) as pool:
            try:
                values = pool.map(lambda x: x * factor, [2, 3, 4], chunksize=3)
            except manyhands.VerificationFailed as error:
                assert (error.job_id, error.tasks) == (pool.jobs[0].id, (0,))
                assert pool.jobs[0].summary is None
                return True
        assert values == [2 * factor, 3 * factor, 4 * factor]
        return False

    def post_after_the_check(batch, bar):
        batch.check.thread.join()
        return post(batch, bar)

    factors, post = iter(range(1, 60)), _batch.Batch.post
    # After an honest answer, lies look plausible.
    assert not all(map(is_refused, factors))
    assert any(map(is_refused, factors))
    monkeypatch.setattr(_batch.Batch, "post", post_after_the_check)
    assert any(is_refused(factor, recompute=0) for factor in factors)


@pytest.mark.server
def test_empty_answers():
    """Both volunteers answer every task with nothing."""
    with manyhands.Pool(recompute=0, check=False) as pool:
        with pytest.raises(manyhands.VerificationFailed) as caught:
            pool.map(abs, [-1])
    assert caught.value.tasks == (0,) and caught.value.verdict["level"] == "wrong"
    assert caught.value.verdict["message"] in str(caught.value)
    (job,) = pool.jobs
    until(lambda: (job.status()["doubts"] or {}).get("contradicted") == 1)
    with pytest.raises(manyhands.VerificationFailed):
        manyhands.Executor(recompute=0, accept_doubt=True).job(job.id).values()
    with pytest.raises(manyhands.VerificationFailed):
        manyhands.Executor().run("wordcount", b"a\n").result()


@pytest.mark.server
def test_sample_and_doubt(capsys):
    """Both volunteers are honest, and an admin casts doubt on them."""

    def reader(**options):
        return manyhands.Executor(progress=True, **options).job(job.id)

    def ban(key, count):
        args = ["node", "ban", "--json", "--doubt", "--reason=a test", key]
        Command([*args, "--data", os.environ["COORDINATOR_DATA"]]).answer()
        until(lambda: (job.status()["doubts"] or {}).get(count) == 2)

    with manyhands.Pool(progress=True, check=False) as pool:
        assert pool.map(abs, [-1, -2], chunksize=1) == [1, 2]
    (job,) = pool.jobs
    assert "Agreed by volunteers and sampled here." in capsys.readouterr().err
    assert job.summary["verdict"]["level"] == "sampled"
    assert job.status()["verdict"]["level"] == "agreed"
    assert reader(recompute=0).values() == [1, 2]
    assert "Nothing was recomputed here." in capsys.readouterr().err
    executor = manyhands.Executor(recompute="all")
    words = executor.run("wordcount", b"a\nb\nc\n", split="lines:count=1")
    assert words.result() and words.summary["recomputed"]["tasks"] == 3

    first, second = [
        node["node_key"] for node in Command(["node", "list", "--json"]).answer()
    ]
    ban(first, "results")
    with pytest.raises(manyhands.VerificationFailed, match="In doubt. 2 results"):
        reader(recompute=0).values(partial=True)
    doubted = reader(recompute=0, accept_doubt=True)
    with pytest.warns(UserWarning, match="^In doubt. 2 results") as caught:
        assert doubted.values(partial=True) == [1, 2]
    verdict, shown = doubted.summary["verdict"], capsys.readouterr().err
    assert str(caught.pop(UserWarning).message).startswith(verdict["message"])
    assert verdict["message"] in shown and "Agreed" not in shown
    assert verdict["level"] == "in_doubt" and not doubted.summary["verified"]

    ban(second, "only_liars")
    with pytest.raises(
        manyhands.VerificationFailed, match="accept_doubt=True"
    ) as caught:
        reader(recompute=0).values(partial=True)
    assert caught.value.verdict["reason"] == "only_liars"
    assert "compute_here=True" in str(caught.value)
    with pytest.warns(UserWarning, match="^Known to be wrong"):
        assert reader(recompute=0, accept_doubt=True).values() == [1, 2]
    assert reader(recompute="all").values(partial=True) == [1, 2]

    # No volunteer is left, so neither the repair nor a new job makes progress.
    finished = reader(recompute=0, compute_here=True)
    assert finished.values() == [1, 2]
    assert finished.summary["verdict"]["evidence"]["computed_here"] == 2
    with manyhands.Pool(compute_here=True, check=False) as pool:
        assert pool.map(abs, [-5]) == [5]
    assert pool.jobs[0].summary["verdict"]["message"].startswith("Computed here.")
    until(lambda: pool.jobs[0].status()["state"] == "cancelled")


@pytest.mark.parametrize(
    ("message", "count", "postfix", "has_line"),
    [
        ("Sampled.", 1, "Sampled. Recomputed tasks: 1.", False),
        ("Nothing was recomputed here.", 0, "Nothing was recomputed here.", False),
        ("Agreed by volunteers and sampled here.", 1, None, False),
        ("In doubt. 2 results are contradicted or without a majority.", 1, None, True),
    ],
)
def test_the_whole_verdict_is_shown(message, count, postfix, has_line, capsys):
    job = manyhands.Job(_job.Server(None, True), "ab")
    job.summary = dict(verdict={"message": message}, recomputed={"tasks": count})
    with tqdm(file=io.StringIO(), ncols=80) as bar:
        job._show_verdict(bar)
        assert bar.postfix == (postfix or message)
    assert capsys.readouterr().err == (f"manyhands: {message}\n" if has_line else "")


class Script:
    """Plays the command, for lies that `--misbehave` cannot tell. Calls return their index."""

    def __init__(self):
        # Changes the lines of the tasks' outputs.
        self.lie = lambda outputs: None
        # The tasks that differ in the sandbox, and those that the sample finds.
        self.wrong, self.found = set(), []
        self.problem = None
        self.before_last = lambda: None
        self.interrupted = threading.Event()
        self.readings, self.named = [], []
        # Lines on stderr, and the tasks that the command computes itself.
        self.said, self.computed = [], set()
        self.others = []

    def post(self, folder):
        files = sorted((folder / _job.CALLS).iterdir())
        lines = [line for file in files for line in file.read_text().splitlines()]
        answers = [
            f'{wire.key_of(line)} {{"value":{n}}}' for n, line in enumerate(lines)
        ]
        self.outputs = [answers[n : n + 2] for n in range(0, len(answers), 2)]
        self.lie(self.outputs)
        return {"job_id": "0" * 64, "task_count": len(self.outputs)}

    def run(self, args, folder):
        if args[1] != "results":
            self.others.append(args[1])
            yield self.post(folder) if folder else {}
            return
        flags = dict(arg.partition("=")[::2] for arg in args)
        named = json.loads(f"[{flags.get('--recompute-task', '')}]")
        (self.named if named else self.readings).append(named or flags)
        yield from self.said
        for task, lines in enumerate(self.outputs):
            if not named and task == len(self.outputs) - 1:
                self.before_last()
            if "--compute-here" in flags and self.interrupted.is_set():
                yield {"kind": "interrupted", "message": "the job continues"}
            line = dict(
                task=task, task_count=3, state="ok", name=_job.CALLS, input=None
            )
            line["computed_here"] = task in self.computed
            yield {**line, "stdout": {"text": "\n".join(lines)}}
        if tasks := sorted(self.wrong.intersection(named)) if named else self.found:
            error = dict(message="wrong", tasks=tasks, verdict={"level": "wrong"})
            yield {"kind": "verification_failed", **error}
        matched = [] if self.problem else named
        sample = dict(tasks=1, waited_ms=1500, named=matched, problem=self.problem)
        yield {"summary": {"verified": True, "in_doubt": 0, "recomputed": sample}}


@pytest.fixture
def script(monkeypatch):
    return without_server.play(Script(), monkeypatch)


def six_calls(check=False):
    return manyhands.Pool(check=check).map(abs, range(6), 2)


def garble(outputs):
    for lines in outputs[1:]:
        lines[0] = lines[0][:-1]


@pytest.mark.parametrize(
    "lie",
    [
        garble,
        lambda outputs: outputs[1].clear(),
        lambda outputs: outputs[1].pop(),
        lambda outputs: outputs[1].pop(0),
        lambda outputs: outputs[1].extend(outputs[2]),
        lambda outputs: outputs[1].append(outputs[1].pop() + "\tno record"),
        lambda outputs: outputs.__setitem__(1, ['other {"value":1}']),
    ],
)
def test_an_unreadable_answer_is_recomputed_before_anything_is_blamed(script, lie):
    script.lie, script.wrong = lie, {1}
    with pytest.raises(manyhands.VerificationFailed) as caught:
        six_calls()
    assert caught.value.tasks == (1,)


@pytest.mark.parametrize(
    ("problem", "end"), [(None, "tasks write$"), ("no memory", "may be wrong.*memory")]
)
def test_an_answer_that_is_not_refuted_keeps_its_error(script, problem, end):
    script.lie, script.problem = garble, problem
    with pytest.raises(manyhands.Error, match=f"not in the format.*{end}"):
        six_calls()
    assert script.named == [[1]]


def test_a_repair_does_not_vouch_for_the_answer_that_it_has_replaced(script):
    script.lie = lambda outputs: outputs[2].clear()
    script.before_last = lambda: script.outputs.__setitem__(2, ["repaired"])
    with pytest.raises(manyhands.VerificationFailed, match="revoked"):
        six_calls()


def test_a_late_difference_fails_the_rest_and_names_the_delivered_calls(script):
    script.found = [1, 2]
    with manyhands.Pool(check=False) as pool:
        futures = pool._executor._launch(
            pool._executor._batch_of(abs, zip(range(6)), 2)
        )
        assert [future.result() for future in futures[:4]] == [0, 1, 2, 3]
        (error,) = {future.exception() for future in futures[4:]}
    assert (error.job_id, error.tasks, error.calls) == ("0" * 64, (1, 2), (2, 3))
    assert error.verdict == {"level": "wrong"} and pool.jobs[0].finished() == []
    # It also takes precedence over the exception of an earlier call.
    script.lie = garble
    with pytest.raises(manyhands.VerificationFailed):
        six_calls()


def test_a_check_that_ends_after_its_task_stops_the_job(script, monkeypatch):
    delivered = threading.Event()

    def call(*_):
        delivered.wait()
        return b'{"value":99}'

    def wait_for_the_interrupt():
        delivered.set()
        script.interrupted.wait(60)

    monkeypatch.setattr(comparison, "index_of_call", lambda _: 0)
    monkeypatch.setattr(comparison.Check, "call", call)
    script.wrong, script.before_last = {0}, wait_for_the_interrupt
    with pytest.raises(manyhands.VerificationFailed) as caught:
        six_calls(check=True)
    assert caught.value.calls == (0, 1) and script.interrupted.is_set()


def test_the_maps_of_a_pool_share_one_budget_until_a_result_is_wrong(script):
    with manyhands.Executor(check=False) as base:
        for script.found in [[], [], [0], []]:
            manyhands.Pool(executor=base).map_async(abs, range(80), 2).wait()
    budgets = [flags["--recompute-budget"] for flags in script.readings]
    assert budgets == ["2,2000,1", "2,500,0", "2,0,0", "2,2000,1"]
    assert not any(Path(flags["--sample"]).parent.exists() for flags in script.readings)


def test_running_jobs_share_one_core_and_at_most_300_tasks():
    budget = sample.Budget()
    with budget.share(4000, dict) as first, budget.share(4000, dict) as second:
        assert first[0].endswith("=200,2000,1") and second[0].endswith("=100,2000,0")
        assert first[1] == second[1]


def test_one_in_twenty_small_jobs_is_sampled(monkeypatch):
    draws = itertools.count()
    monkeypatch.setattr(sample.secrets, "randbelow", lambda end: next(draws) % end)
    small = sample.Budget()
    with small.share(1, dict):
        drawn = 0
        for _ in range(100):
            with small.share(1, dict) as flags:
                drawn += "=1," in flags[0]
    assert drawn == 5


@pytest.mark.parametrize("count", ["0", "7", "all"])
def test_the_options_of_a_script_reach_its_pools_and_joblib(script, count):
    given = [f"--recompute={count}", "--accept-doubt", "--compute-here", "a.py"]
    args = vars(make_parser().parse_args(given))
    options = {
        name: args[name] for name in ("recompute", "accept_doubt", "compute_here")
    }
    with manyhands.Executor(check=False, **options) as base:
        manyhands.Pool(executor=base).map(abs, [0])
        script.found = [0]
        with pytest.raises(manyhands.VerificationFailed):
            joblib.Parallel(backend=base.joblib())([joblib.delayed(abs)(0)])
    assert [flags["--recompute"] for flags in script.readings] == [count, count]
    for flags in script.readings:
        assert "--accept-doubt" in flags and "--recompute-budget" not in flags
        assert "--compute-here" in flags and "--before-block" not in flags


def test_only_a_reading_that_waits_computes_here(script):
    job = manyhands.Executor(compute_here=True).start(abs, range(6), chunksize=2)
    assert job.values(partial=True) == job.values()
    assert ["--compute-here" in flags for flags in script.readings] == [False, True]


def test_a_map_that_was_finished_here_ends_its_job_and_counts_as_home(script):
    script.computed = {1, 2}
    _report.report.reset()
    with manyhands.Executor(compute_here=True) as pool:
        assert list(pool.map(abs, range(6), chunksize=2)) == list(range(6))
    assert script.others == ["submit", "cancel"]
    totals = _report.report.totals
    assert (totals["home"], totals["volunteers"]) == (4, 2)


def test_a_task_that_was_computed_here_is_not_compared_with_the_server(script):
    script.lie, script.computed = garble, {1, 2}
    with pytest.raises(manyhands.Error, match="not in the format"):
        manyhands.Pool(check=False, compute_here=True).map(abs, range(6), 2)
    assert not script.named


def test_the_rest_of_a_cancelled_job_is_not_computed_here(script):
    job = manyhands.Executor(compute_here=True).start(abs, range(6), chunksize=2)
    script.before_last = job.cancel
    with pytest.raises(manyhands.Error, match="^the job was cancelled$"):
        job.values()
    job.values()
    assert ["--compute-here" in flags for flags in script.readings] == [True, False]


@pytest.mark.parametrize("where", ["auto", "home"])
def test_compute_here_is_refused_where_calls_run_at_home(where):
    with pytest.raises(ValueError, match="compute_here"):
        manyhands.Executor(where=where, compute_here=True)
    with pytest.raises(ValueError, match="compute_here"):
        manyhands.Executor(compute_here=True).joblib(where=where)


@pytest.mark.parametrize(
    ("before", "start"),
    [("", "A job stands still."), ("In doubt. ", "In doubt.")],
)
@pytest.mark.parametrize("option", ["compute_here=True", "--compute-here", None])
def test_a_standstill_names_its_remedy_once(script, before, start, option, capsys):
    script.said = [with_remedy("standstill", before, before and "0" * 64)] * 2
    base = manyhands.Executor(check=False, progress=False, compute_here=not option)
    base._settings.outputs.has_flags = option == "--compute-here"
    manyhands.Pool(executor=base).map(abs, [0])
    lines = capsys.readouterr().err.splitlines()
    said = f"manyhands: {start} To finish the job on this machine: pass {option} to "
    assert [line.startswith(said) for line in lines] == [True] * bool(option)


def test_warnings_and_errors_spell_the_options_for_python(script):
    script.said = [with_remedy("warning", "In doubt. ")]
    with pytest.warns(UserWarning, match=r"^In doubt\..*pass compute_here=True"):
        six_calls()
    text = "add --accept-doubt --recompute 0"
    remedies = [remedy("add", text, accept_doubt=None, recompute="0")]
    assert _hints.respelled(f"Or {text}.", remedies, has_flags=False) == (
        "Or pass accept_doubt=True, recompute=0 to the Pool or Executor."
    )


def test_a_wrong_source_is_used_only_with_accept_doubt(script, tmp_path):
    def run(args, _):
        if "--accept-doubt" not in args:
            error = dict(message="add --accept-doubt", verdict={"level": "wrong"})
            error["remedies"] = [remedy("add", error["message"], accept_doubt=None)]
            yield {"kind": "verification_failed", **error}
        yield {"job_id": "0" * 64, "task_count": 1}

    script.run = run
    (tmp_path / "1").mkdir()
    for use in [
        lambda executor: executor.fetch("counts", tmp_path),
        lambda executor: executor.run("grep", source="counts"),
    ]:
        with pytest.raises(manyhands.VerificationFailed, match="accept_doubt=True"):
            use(manyhands.Executor())
        assert use(manyhands.Executor(accept_doubt=True))


@pytest.mark.parametrize("count", [-1, True, False, 0.05, "some"])
def test_a_wrong_count_is_refused(count):
    with pytest.raises(ValueError, match="recompute"):
        manyhands.Pool(recompute=count)
