"""What travels and what comes back, without a server."""

import array
import collections
import datetime
import json
import logging
import os
import pickle
import random
import subprocess
import sys
import types
import warnings
from decimal import Decimal
from fractions import Fraction
from pathlib import Path, PureWindowsPath

import numpy as np
import pytest

import manyhands
import without_server
from manyhands import _batch
from manyhands._capture import imports, package_plan, seeds
from manyhands._capture.pickling import Pickles
from manyhands._guest import errors, values
from manyhands._results import answers

Point = collections.namedtuple("Point", "x y")
VALUES = [
    *(None, True, 7, -(10**5000), 0.1, -0.0, float("inf"), float("nan"), 1 + 2j),
    *("", "list", "众\ud800\n", b"\0\xff", bytearray(b"a"), range(1, 9, 2)),
    *((), [1, (2, [3])], ["int", "0x1"], {1, 2}, frozenset({(1, 2)}), Point(1, [2])),
    *(
        {(1, 2): {"a": None}, 3: 4},
        collections.Counter("aab"),
        collections.deque([1], 3),
    ),
    *(
        Decimal("1.50"),
        Fraction(1, 3),
        array.array("d", [1.5]),
        datetime.timedelta(1, 2, 3),
    ),
    *(
        datetime.date(2026, 1, 2),
        datetime.datetime.fromisoformat("2026-01-02T03:04+05:00"),
    ),
    *(Path("a/b"), PureWindowsPath("c:/a"), types.SimpleNamespace(a=[Path("b")])),
    *(
        np.arange(6, dtype="i2").reshape(2, 3).T,
        np.float32(0.5),
        np.array(["é"]),
        np.array(1),
    ),
]


def received(data):
    return answers.value_of(json.dumps(data).encode(), None, Pickles())


@pytest.mark.parametrize("value", VALUES, ids=lambda value: type(value).__name__)
def test_a_value_keeps_its_type(value):
    back = received({"value": values.encode(value)})
    if type(value) is int:
        assert (type(back), back) == (int, value)
    else:
        assert (type(back).__name__, repr(back)) == (type(value).__name__, repr(value))


@pytest.mark.parametrize("value", [object(), np.array([{}]), np.longdouble(1), [len]])
def test_other_values_are_named(value):
    with pytest.raises(TypeError, match="cannot travel back"):
        values.encode(value)


def test_nothing_that_strangers_send_is_unpickled_or_called(tmp_path):
    class Attack:
        def __reduce__(self):
            return open, (str(tmp_path / "attacked"), "w")

    np.save(tmp_path / "array.npy", np.array([Attack()]), allow_pickle=True)
    for value in [
        ["ndarray", values.text((tmp_path / "array.npy").read_bytes())],
        ["ndarray", values.text(pickle.dumps(Attack()))],
        ["open", str(tmp_path / "attacked"), "w"],
        ["namedtuple", "a, open('attacked', 'w')", []],
        ["deque", ["range", 0, 10**15, 1], None],
        ["Fraction", "1e999999999"],
        {"a": 1},
        [],
    ]:
        with pytest.raises(manyhands.Error, match="not in the format"):
            received({"value": value})
    assert not (tmp_path / "attacked").exists()
    for name in ["builtins.SystemExit", "builtins.print", "os.system"]:
        error = {"class": name, "args": ["tuple", "\x1b[2J"], "traceback": "\x1b[2J"}
        with pytest.raises(manyhands.RemoteError) as raised:
            received({"error": error})
        assert "\x1b" not in f"{raised.value}{raised.value.__cause__}"


class Refused(OSError):
    __slots__ = ("limit",)

    def __init__(self, code):
        super().__init__(13, "a\tb\xa0c", "data.csv")
        self.code, self.limit, self.handler = code, None, len


def raised(error):
    pickles = Pickles()
    pickles.classes["Refused"] = Refused
    data = errors.describe(error)
    data["class"] = data["class"].replace(__name__, "__main__")
    with pytest.raises(type(error)) as caught:
        answers.value_of(json.dumps({"error": data}).encode(), None, pickles)
    return caught.value


def test_an_exception_keeps_its_attributes_and_its_text():
    for error in [
        KeyError((1, "a\tb")),
        FileNotFoundError(2, "No such file", "a.txt"),
        OSError("only a message"),
        ModuleNotFoundError("none", name="absent"),
        SyntaxError("bad", ("a.py", 3, 1, "x x")),
        UnicodeDecodeError("utf-8", b"\xff", 0, 1, "bad"),
        Refused([4, 0, 3]),
    ]:
        error.__notes__ = ["a note"]
        back = raised(error)
        assert (str(back), back.args) == (str(error), error.args)
        for name in [
            "errno",
            "filename",
            "name",
            "lineno",
            "code",
            "limit",
            "__notes__",
        ]:
            assert getattr(back, name, "absent") == getattr(error, name, "absent")
    assert "attribute handler cannot travel back" in str(back.__cause__)


def test_the_exception_of_a_liar_takes_no_time_and_controls_no_terminal():
    place = ["tuple", "\x1b[2J", 1, 1, "\x1b[2J"]
    attributes = {
        "text": "\x1b[2J",
        "lineno": "one",
        "end_offset": 10**12,
        "__notes__": ["range", 0, 10**15, 1],
        "__class__": 1,
        "with_traceback": 1,
    }
    for second in [["range", 0, 10**15, 1], place, "\x1b[2J"]:
        error = {"class": "builtins.SyntaxError", "args": ["tuple", "m", second]}
        with pytest.raises(SyntaxError) as caught:
            received({"error": {**error, "attributes": attributes, "traceback": ""}})
        back = caught.value
        assert (back.text, back.lineno, back.end_offset) == ("\\x1b[2J", None, None)
        assert not vars(back) and "\x1b" not in f"{back}{back.filename}"


@pytest.mark.parametrize("draws", [0, 2000])
def test_the_state_of_a_generator_shows_whether_it_had_a_seed(draws):
    for seed in [0, 7, -(2**200), 0.5, "a name", None]:
        generator = random.Random(seed)
        first = seeds.seed_of(generator.getstate())
        assert (first is None) == (seed is None)
        generator.randbytes(4 * draws)
        seeds.known_seeds.clear()
        assert seeds.seed_of(generator.getstate()) == first


@pytest.mark.parametrize(
    "check",
    [
        "each_submit_sees_the_state_of_its_moment",
        "what_cannot_travel_or_is_not_reached_stays_here",
        "a_seed_is_kept_and_calls_without_one_differ",
        "the_seed_of_the_module_counts",
        "numpy_has_the_same_rules",
    ],
)
def test_in_a_script(check, monkeypatch):
    monkeypatch.delenv("MANYHANDS_URL", raising=False)
    script = Path(__file__).with_name("snapshots.py")
    subprocess.run([sys.executable, "-Werror", script, check], check=True)


def test_a_large_change_between_two_calls_begins_another_job(monkeypatch):
    monkeypatch.setattr(_batch.Batch, "post", without_server.post)
    data = bytearray(_batch.MOST_CHANGED_BYTES)

    def first_byte():
        return data[0]

    with manyhands.Executor() as pool, pool._poster._changed:
        futures = []
        for first in (1, 1, 2):
            data[0] = first
            futures.append(pool.submit(first_byte))
    assert [future.result() for future in futures] == [1, 1, 2]
    assert len(pool._poster._batches) == 2


@pytest.mark.parametrize(
    ("script", "named"),
    [
        (
            "log = open(__file__)\ndef g(): log\ndef f(): g()",
            "g uses log, which cannot travel",
        ),
        ("exec('def f(): pass')", "Python has not kept its source"),
        ("f = type('Made', (), {})", "the class Made cannot travel"),
        (
            "def f(): return a\nopen(__file__, 'w').write('def f(): return b')",
            "has changed",
        ),
    ],
)
def test_what_cannot_travel_is_named_before_anything_is_posted(tmp_path, script, named):
    end = "\nimport manyhands\nmanyhands.Executor('http://127.0.0.1:1').map(f, [1])"
    (tmp_path / "own.py").write_text(script + end)
    ran = subprocess.run(
        [sys.executable, tmp_path / "own.py"], capture_output=True, text=True
    )
    last = ran.stderr.splitlines()[-1]
    assert "CannotTravel" in last and named in last


def test_a_function_that_could_not_travel_leaves_nothing_behind():
    pickles, items = Pickles(), (n for n in [1])
    for _ in range(2):
        with pytest.raises(manyhands.CannotTravel, match="uses items, which"):
            pickles.dumps([np, lambda: items], "a call")
    assert not (pickles.definitions or pickles.modules or pickles.variables)


def test_a_native_package_is_copied_only_if_it_works_without_native_code(
    tmp_path, monkeypatch
):
    needs = "from . import _native"
    sources = {
        "optional": {"__init__": f"try: {needs}\nexcept ImportError: pass", "c": needs},
        "required": {"__init__": needs},
        "hollow": {"__init__": "", "a": needs, "b": "from . import a", "c": ""},
        "on_optional": {"__init__": "import optional"},
        "on_required": {"__init__": "import required"},
    }
    for name, modules in sources.items():
        info = f"{name}-1.dist-info"
        files = {f"{name}/{one}.py": text for one, text in modules.items()}
        files[f"{name}/_native.so"] = ""
        files[f"{info}/WHEEL"] = "Tag: cp313-cp313-linux_x86_64"
        files[f"{info}/METADATA"] = f"Name: {name}\nVersion: 1\n"
        if name.startswith("on_"):
            files[f"{info}/METADATA"] += f"Requires-Dist: {name[3:]}\n"
        files[f"{info}/RECORD"] = "\n".join(f"{path},," for path in files)
        for path, text in files.items():
            (tmp_path / path).parent.mkdir(exist_ok=True)
            (tmp_path / path).write_text(text)
    monkeypatch.syspath_prepend(tmp_path)
    copied = [one for one in sources if package_plan.Plan([f"{one}==1"], [], []).copied]
    assert copied == ["optional", "on_optional"]


def test_packages_get_the_installed_versions_and_own_modules_are_followed(
    tmp_path, monkeypatch
):
    (tmp_path / "first.py").write_text(
        "import simpy\ndef plot(): import matplotlib, second"
    )
    (tmp_path / "second.py").write_text("import numpy, json")
    monkeypatch.syspath_prepend(tmp_path)
    packages, own = imports.sort(
        ["first", "mpmath.libmp", "os.path", "__mp_main__", *sys.builtin_module_names],
        ["MPMath>=1", "unknown"],
    )
    assert packages == ["MPMath>=1", "numpy", "simpy==4.1.2", "unknown"]
    assert own == {name: tmp_path / f"{name}.py" for name in ["first", "second"]}


@pytest.mark.parametrize(
    "check",
    [
        "unused_imports_get_stand_ins_and_fallbacks_work",
        "a_shared_argument_is_sent_once",
        "own_objects_and_imported_exceptions_come_back",
        "what_calls_print_and_log_is_shown",
    ],
)
def test_what_a_script_contains(check, tmp_path, monkeypatch):
    monkeypatch.delenv("MANYHANDS_URL", raising=False)
    script = Path(__file__).with_name("contents.py")
    subprocess.run([sys.executable, script, tmp_path, check], check=True)


def test_a_result_runs_no_method_and_imports_nothing(monkeypatch):
    ran = []

    def note(*_, **__):
        ran.append("a method")
        return 0

    names = (
        "__init__ __new__ __setattr__ __setstate__ __hash__ __float__ __repr__ __str__"
    )
    methods = {"__module__": "own", **dict.fromkeys(names.split(), note)}
    own = types.ModuleType("own")
    vars(own).update(__file__="own.py", __getattr__=note)
    own.Plain, own.Failure = (
        type("Plain", (), methods),
        type("Failure", (OSError,), methods),
    )
    own.Freed = type("Freed", (), {"__module__": "own", "__del__": note})
    own.Hooked = type("Hooked", (Exception,), {"__init_subclass__": note})
    monkeypatch.setitem(sys.modules, "own", own)
    plain = ["object", "own", "Plain", ["dict", ["a", 1]]]
    assert vars(received({"value": plain})) == {"a": 1}
    for value in [
        ["set", ["tuple", plain]],
        ["float", plain],
        ["array", "d", ["list", plain]],
        ["enum", "own", "Plain", "a"],
        *(["object", "own", name, ["dict"]] for name in ["Freed", "Absent", "Failure"]),
        ["object", "subprocess", "Popen", ["dict"]],
        ["object", "this", "Absent", ["dict"]],
    ]:
        with pytest.raises((TypeError, manyhands.Error)):
            received({"value": value})
    for name in [
        "own.Failure",
        "own.Hooked",
        "this.Error",
        "manyhands.VerificationFailed",
    ]:
        error = {
            "class": name,
            "args": ["tuple", plain],
            "message": "",
            "traceback": "",
        }
        with pytest.raises(manyhands.RemoteError) as caught:
            received({"error": error})
        assert not isinstance(caught.value, manyhands.VerificationFailed)
        assert isinstance(caught.value, own.Failure) == (name == "own.Failure")
        assert str(caught.value) in ("", f"{name}: ")
    assert not ran and "this" not in sys.modules


def test_the_output_of_a_liar_is_bounded_and_names_no_file(capsys, caplog):
    output = [
        ["warning", "\x1b[2J", [["builtins", "print"]], os.devnull, 1],
        ["log", "\x1b[2J %s", "invented\x1b", 40, os.devnull, 1, "\x1b", False],
        ["out", "\x1b[2J\r" + "a" * 10**6],
        ["out", "b"],
    ]
    with warnings.catch_warnings(record=True) as said:
        warnings.simplefilter("always")
        assert received({"value": 1, "output": output}) == 1
    assert (str(said[0].message), said[0].filename) == ("\\x1b[2J", "<volunteer>")
    assert caplog.messages == ["\\x1b[2J %s"] and "\x1b" not in caplog.records[0].name
    assert not any("invented" in name for name in logging.root.manager.loggerDict)
    out, err = capsys.readouterr()
    assert out.startswith("\\x1b[2J\\ra") and out.endswith("a\n") and len(out) < 20_000
    assert "was dropped" in err


def test_an_array_of_a_liar_is_safe_to_print():
    def error_with(value):
        args = ["tuple", values.encode(value)]
        return {"error": {"class": "builtins.OSError", "args": args, "traceback": ""}}

    for text in [np.str_("\x1b[2J"), np.array("\x1b[2J")]:
        with pytest.raises(OSError) as caught:
            received(error_with(text))
        assert str(caught.value) == "\\x1b[2J"
    shape = (2,) * 12
    for empty in [np.zeros(shape, "V0"), np.zeros(1, [("a", "f8", (*shape, 0))])]:
        with pytest.raises(manyhands.Error, match="not in the format"):
            received(error_with(empty))


def test_the_inputs_of_other_jobs_are_not_unpickled(monkeypatch):
    line = "0 " + values.text(pickle.dumps((None, (1,), {})))
    printed = dict(task=0, task_count=1, state="failed", name=None, stdout=None)
    printed.update(error="trapped", log=None, input={"text": line})
    without_server.play_lines([printed], monkeypatch)
    with pytest.raises(manyhands.Error, match="did not run a Python map"):
        manyhands.Executor().job("0" * 64).finished()


def test_a_downloaded_input_can_only_be_plain_data(tmp_path):
    class Trap:
        def __reduce__(self):
            return os.mkdir, (str(tmp_path / "made"),)

    def downloaded(value):
        line = "0 " + values.text(pickle.dumps((None, (value,), {})))
        return manyhands._results.finished.call_of(line).input

    for value in [np.float64(0.5), np.arange(3), Fraction(1, 3), Path("a"), range(4)]:
        assert repr(downloaded(value)) == repr(value)
    assert repr(downloaded(Trap())) == "<input not available>"
    assert not list(tmp_path.iterdir())


def test_the_test_package_of_python_is_not_a_module_of_the_user():
    stdlib = Path(os.__file__).parent
    assert not imports.is_own(stdlib / "json") and imports.is_own(Path(__file__))
    assert imports.sort(["test.support"], []) == ([], {})


def test_the_answers_of_the_released_client_are_read():
    assert repr(received({"value": ["namedtuple", "P", ["x"], 1]})) == "P(x=1)"
    error = {"class": "absent.Failure", "args": ["tuple", 1, "a"], "traceback": ""}
    with pytest.raises(manyhands.RemoteError, match="^absent.Failure: 1, a$"):
        received({"error": error})


def test_functions_and_classes_in_timed_cells_travel(tmp_path):
    cells = [
        "import manyhands._batch, without_server",
        "manyhands._batch.Batch.post = without_server.post",
        "%%time\nup = lambda x: x + 1",
        "%%time\ndown = lambda x: x - 1",
        "%%time\n\nclass Box:\n    def get(self): return 7\n"
        "def all_of(x):\n    return up(x), down(x), Box().get()",
        "%time got = list(manyhands.Executor().map(lambda x: all_of(x), [1]))",
        "assert got == [(2, 0, 7)]",
    ]
    script = (
        f"import sys; sys.path.append({str(Path(__file__).parent)!r})\n"
        "from IPython import InteractiveShell\n"
        f"for cell in {cells!r}:\n"
        "    InteractiveShell.instance().run_cell(cell, store_history=True).raise_error()"
    )
    environment = {**os.environ, "IPYTHONDIR": str(tmp_path)}
    subprocess.run([sys.executable, "-c", script], env=environment, check=True)


def test_the_output_of_calls_and_of_the_initializer_is_shown_once(monkeypatch, capsys):
    monkeypatch.setattr(_batch.Batch, "post", without_server.post)
    with manyhands.Executor(initializer=print, initargs=("ready",)) as pool:
        assert list(pool.map(print, "ab")) == [None, None]
    assert pool.jobs[0].values() == [None, None]
    assert capsys.readouterr().out == "ready\na\nb\n"


def test_a_result_is_refused_by_name_if_its_class_names_no_module():
    class Compiled:
        __module__ = property()  # As for the functions of Cython 3.0.

    Compiled.__qualname__ = "Compiled"
    with pytest.raises(TypeError, match="Compiled"):
        values.encode(Compiled())
