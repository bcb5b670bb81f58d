"""What travels and what comes back, without a server."""

import array
import collections
import datetime
import json
import pickle
import subprocess
import sys
from decimal import Decimal
from fractions import Fraction

import numpy as np
import pytest

import manyhands
from manyhands import _answers, _imports, _values
from manyhands._pickling import Pickles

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
    *(
        np.arange(6, dtype="i2").reshape(2, 3).T,
        np.float32(0.5),
        np.array(["é"]),
        np.array(1),
    ),
]


def received(data):
    return _answers.value_of(json.dumps(data).encode(), None, Pickles())


@pytest.mark.parametrize("value", VALUES, ids=lambda value: type(value).__name__)
def test_a_value_keeps_its_type(value):
    back = received({"value": _values.encode(value)})
    if type(value) is int:
        assert (type(back), back) == (int, value)
    else:
        assert (type(back).__name__, repr(back)) == (type(value).__name__, repr(value))


@pytest.mark.parametrize("value", [object(), np.array([{}]), np.longdouble(1), [len]])
def test_other_values_are_named(value):
    with pytest.raises(TypeError, match="cannot travel back"):
        _values.encode(value)


def test_nothing_that_strangers_send_is_unpickled_or_called(tmp_path):
    class Attack:
        def __reduce__(self):
            return open, (str(tmp_path / "attacked"), "w")

    np.save(tmp_path / "array.npy", np.array([Attack()]), allow_pickle=True)
    for value in [
        ["ndarray", _values.text((tmp_path / "array.npy").read_bytes())],
        ["ndarray", _values.text(pickle.dumps(Attack()))],
        ["open", str(tmp_path / "attacked"), "w"],
        ["namedtuple", "a, open('attacked', 'w')", []],
        ["deque", ["range", 0, 10**15, 1], None],
        ["Fraction", "1e999999999"],
        {"a": 1},
        [],
    ]:
        with pytest.raises(manyhands.Error, match="no value"):
            received({"value": value})
    assert not (tmp_path / "attacked").exists()
    for name in ["builtins.SystemExit", "builtins.print", "os.system"]:
        error = {"class": name, "args": ["tuple", "\x1b[2J"], "traceback": "\x1b[2J"}
        with pytest.raises(manyhands.RemoteError) as raised:
            received({"error": error})
        assert "\x1b" not in f"{raised.value}{raised.value.__cause__}"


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


def test_packages_get_the_installed_versions_and_own_modules_are_followed(
    tmp_path, monkeypatch
):
    (tmp_path / "first.py").write_text(
        "import simpy\ndef plot(): import matplotlib, second"
    )
    (tmp_path / "second.py").write_text("import numpy, json")
    monkeypatch.syspath_prepend(tmp_path)
    packages, own = _imports.sort(
        ["first", "mpmath.libmp", "os.path"], ["MPMath>=1", "unknown"]
    )
    assert packages == ["MPMath>=1", "numpy", "simpy==4.1.2", "unknown"]
    assert own == {name: tmp_path / f"{name}.py" for name in ["first", "second"]}
