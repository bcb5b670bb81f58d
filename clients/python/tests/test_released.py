"""The names, arguments, jobs and pickles of the released package still work."""

import ast
import inspect
import json
import pickle
import pkgutil
import random
import re
from fractions import Fraction
from pathlib import Path

import pytest

import manyhands
import manyhands.multiprocessing
import without_server
from manyhands.__main__ import make_parser
from manyhands._capture.pickling import Pickles
from manyhands._guest import science_inputs, wire
from manyhands._pool_results import AsyncResult, IMapIterator
from manyhands._results.finished import FinishedCall

RELEASED = Path(__file__).parents[3] / "tests/released"
LINES = [
    line
    for name in ["python-3.txt", "python-4.txt", "python-5.txt", "python-6.txt"]
    for line in (RELEASED / name).read_text(encoding="utf-8").splitlines()
]
# Users get these objects from methods, so the classes may move.
RETURNED = {kind.__name__: kind for kind in [AsyncResult, FinishedCall, IMapIterator]}


def lines(kind):
    found = [line.split(" ", 1)[1] for line in LINES if line.startswith(f"{kind} ")]
    assert found
    return found


@pytest.mark.parametrize("names", lines("manyhands.__all__"))
def test_the_package_exports_its_names(names):
    assert set(ast.literal_eval(names.removeprefix("= "))) <= set(manyhands.__all__)


@pytest.mark.parametrize("line", lines("class"))
def test_a_class_has_its_base(line):
    name, _, base = line.removesuffix(")").partition("(")
    if "." not in base:
        base = "manyhands.Error" if base == "Error" else f"builtins.{base or 'object'}"
    assert issubclass(pkgutil.resolve_name(name), pkgutil.resolve_name(base))


@pytest.mark.parametrize("line", lines("def"))
def test_a_function_takes_its_arguments_with_the_same_defaults(line, monkeypatch):
    monkeypatch.undo()  # conftest.py changes a default.
    name, rest = line.split("(", 1)
    assert_same_arguments(pkgutil.resolve_name(name), rest)


@pytest.mark.parametrize("line", lines("returned"))
def test_a_returned_object_has_its_member(line):
    kind, name, sign, rest = re.fullmatch(r"(\w+)\.(\w+)([(:])(.*)", line).groups()
    if sign == "(":
        assert_same_arguments(getattr(RETURNED[kind], name), rest)
    else:
        assert name in inspect.signature(RETURNED[kind]).parameters


@pytest.mark.parametrize("line", lines("flag"))
def test_the_module_takes_its_flag(line):
    flag, *value = line.removeprefix("python -m manyhands ").split()
    action = make_parser()._option_string_actions[flag]
    assert (action.nargs != 0) == bool(value)


def assert_same_arguments(function, rest):
    """`rest` is the released signature after its opening parenthesis."""
    scope = {}
    exec(f"from __future__ import annotations\ndef released({rest}: ...", scope)
    then = inspect.signature(scope["released"]).parameters
    now = inspect.signature(function).parameters
    for place, old in enumerate(then.values()):
        assert (now[old.name].kind, now[old.name].default) == (old.kind, old.default)
        if old.kind <= old.POSITIONAL_OR_KEYWORD:
            assert list(now)[place] == old.name
    for new in now.values():
        is_variadic = new.kind in (new.VAR_POSITIONAL, new.VAR_KEYWORD)
        assert new.name in then or is_variadic or new.default is not new.empty


def test_objects_have_their_attributes():
    with manyhands.Executor("http://127.0.0.1:1") as pool:
        objects = {"Executor": pool, "Job": pool.job("0" * 64)}
        objects["Pool"] = manyhands.Pool(executor=pool)
        objects["VerificationFailed"] = manyhands.VerificationFailed("wrong")
        objects["multiprocessing.Pool"] = manyhands.multiprocessing.Pool(executor=pool)
        for line in [*lines("attribute"), *lines("property")]:
            # test_executor.py has the attribute `input` of exceptions.
            if line.startswith("manyhands."):
                path = line.split(":")[0].removeprefix("manyhands.")
                kind, name = path.rsplit(".", 1)
                assert hasattr(objects[kind], name), line


def test_a_job_of_version_0_4_can_be_fetched(monkeypatch, tmp_path, capsys):
    printed = (RELEASED / "python-job-4.jsonl").read_text().splitlines(True)
    without_server.play_lines(list(map(json.loads, printed)), monkeypatch)
    monkeypatch.chdir(tmp_path)
    half, failed = manyhands.Executor(outputs=["results"]).job("0" * 64).finished()
    assert (half.input, half.value) == (2, Fraction(1, 2))
    assert (failed.input, type(failed.error)) == (0, ZeroDivisionError)
    assert Path("results/2").read_text() == "done"
    assert capsys.readouterr().out == "call 2\ncall 0\n"


def test_a_call_keeps_the_pickle_that_seeds_it_in_version_0_4():
    call = lambda: 0, random, random.Random(1), science_inputs.record
    pickled = Pickles().dumps(call, "it")
    assert wire.key_of(pickled.hex()) == "e73066c1a44fe03134af20bdd3e9e8af"


def test_a_result_that_was_pickled_with_version_0_4_loads():
    call = pickle.loads(
        b"ccopy_reg\n_reconstructor\n(cmanyhands._finished\nFinishedCall\nc__bui"
        b"ltin__\nobject\nNtR(dVindex\nI0\nsVinput\nI1\nsVvalue\ncmanyhands._task_s"
        b"cience\nrecord\n(VPoint\n(Vx\nt(I2\ntNtRsVerror\nNsb."
    )
    assert (type(call), call.value.x) == (FinishedCall, 2)
