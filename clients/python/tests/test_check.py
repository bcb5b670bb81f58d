"""The call that runs on the user's machine too. Only the first test needs MANYHANDS_URL."""

import ctypes
import errno
import fcntl
import json
import math
import os
import random
import signal
import socket
import subprocess
import sys
import tempfile
import time
import uuid
import warnings
from pathlib import Path

import numpy as np
import pytest

import manyhands
from manyhands import _batch, _command
from manyhands.__main__ import make_parser
from manyhands._check import comparison
from manyhands._check.differences import first_difference
from manyhands._guest.values import encode
from test_executor import until

# Asks the kernel for its version of Landlock (landlock_create_ruleset(2)).
CAN_CONFINE = (
    sys.platform == "linux" and ctypes.CDLL(None).syscall(444, None, 0, 1) >= 3
)
NAN = math.nan


@pytest.fixture(autouse=True)
def scratch(tmp_path, monkeypatch):
    """The folder in which checks create theirs."""
    folder = tmp_path / "scratch"
    folder.mkdir()
    monkeypatch.setenv("TMPDIR", str(folder))
    monkeypatch.delenv("PYTHONHASHSEED", raising=False)
    monkeypatch.setattr(comparison, "claims", {})
    monkeypatch.chdir(tmp_path)
    return folder


def started(function, item=0, **options):
    """Starts the check of a `Pool`, without a job.

    The function must be a local one. Otherwise each run would import this file.
    """
    batch = manyhands.Pool(**options)._executor._batch_of(function, [[item]], None)
    check = comparison.Check()
    check.start(batch)
    return check


def finished(function, item=0, **options):
    check = started(function, item, **options)
    check.thread.join()
    return check


def answer(value):
    return json.dumps({"value": encode(value)}).encode()


def failure(name, traceback=""):
    error = {"class": f"builtins.{name}", "args": ["tuple", 1], "traceback": traceback}
    return json.dumps({"error": error}).encode()


def errors_for(check, theirs, recompute=lambda: ""):
    said = []
    check.compare(
        check.line, theirs, lambda describe: said.append(describe(recompute()))
    )
    check.stop()
    return list(filter(None, said))


@pytest.mark.server
def test_volunteers_draw_the_same_numbers_and_a_true_difference_is_raised(monkeypatch):
    post, begin, checks, ours = _batch.Batch.post, comparison.Check.start, [], []

    def start(check, batch):
        checks.append(check)
        begin(check, batch)

    def post_after_the_check(batch, *args):
        checks[-1].thread.join()
        ours.append(json.loads(checks[-1].ours[0])["value"])
        return post(batch, *args)

    def draw(_):
        return [random.random(), random.Random().random(), uuid.uuid4().hex]

    def system(_):
        return {"systems": [1, sys.platform]}

    monkeypatch.setattr(comparison.Check, "start", start)
    monkeypatch.setattr(_batch.Batch, "post", post_after_the_check)
    with manyhands.Executor(check=True, seed=7) as executor:
        assert encode(executor.submit(draw, bytes(5000)).result()) == ours[0]
        with pytest.raises(manyhands.ResultDiffers) as raised:
            list(executor.map(system, [5]))
    text = str(raised.value)
    assert "system gives different results for the input 5" in text
    assert f"result['systems'][1]:\n  this machine: {sys.platform!r}\n" in text
    assert "volunteers:   'emscripten'\n" in text and "check=False" in text


@pytest.mark.parametrize(
    ("ours", "theirs", "expected"),
    [
        ([0.3, NAN, 1e-17, 1j], [0.1 + 0.2, NAN, -2e-17, 1j + 1e-12], None),
        ({"scalar": 0.3, "b": {1, 9}}, {"b": {9, 1}, "scalar": 0.1 + 0.2}, None),
        ({np.int64(256), np.int64(1)}, {np.int32(1), np.int32(256)}, None),
        (np.arange(3, dtype="i8"), np.arange(3, dtype="i4"), None),
        (np.ones(2, "i8,f8"), np.ones(2, "i4,f8"), None),
        (np.array([NAN, 1], "f4"), np.array([NAN, 1.00001], "f4"), None),
        (10**12, 10**12 + 1, ("", "1000000000000", "1000000000001")),
        ([(1, 1.0)], [(1, 1.001)], ("[0][1]", "1.0", "1.001")),
        ({"a": NAN}, {"a": 0.0}, ("['a']", "nan", "0.0")),
        ({"a": 1}, {"b": 1}, ("", "the key 'a'", "the key 'b'")),
        ({1, 2}, {1, 3}, ("", "the item 2", "the item 3")),
        ([1], [1, 2], ("", "[1] (1 items)", "[1, 2] (2 items)")),
        ("x" * 500 + "a", "x" * 500 + "b", ("[500:]", "'a'", "'b'")),
        (np.eye(2), np.ones((2, 2)), ("[0, 1]", "0.0", "1.0")),
        (np.int64(2**31), np.int32(-(2**31)), ("", "2147483648", "-2147483648")),
        (np.ones(1), np.ones(2), ("", "the shape (1,)", "the shape (2,)")),
    ],
    ids=lambda _: "",
)
def test_the_first_difference_is_found_with_a_tolerance(ours, theirs, expected):
    found = first_difference(encode(ours), encode(theirs))
    assert (found and (found.place, found.ours, found.theirs)) == expected


def test_an_exception_on_one_side_is_a_difference_unless_the_check_may_cause_it():
    differ = comparison.difference_of
    assert differ(answer(1), failure("ValueError")).theirs == "raises ValueError(1)"
    assert differ(failure("ValueError"), answer(1)).ours == "raises ValueError(1)"
    assert not differ(failure("ValueError", "here"), failure("ValueError", "there"))
    assert not differ(failure("OSError", "PermissionError: …"), answer(1))


@pytest.mark.parametrize("remark", ["", " (the volunteers may be wrong)"])
def test_an_unsent_file_is_recomputed_but_not_blamed_on_arithmetic(tmp_path, remark):
    (tmp_path / "unsent").touch()
    check = finished(lambda path: open(path).read(), f"{tmp_path}/unsent", check=True)
    remarks = [remark]
    said = errors_for(check, failure("FileNotFoundError"), remarks.pop)
    assert not remarks and len(said) == bool(remark)


def test_a_difference_gets_a_short_and_harmless_message_and_is_checked_again(capfd):
    def noisy(_):
        print("noise", flush=True)
        os.write(2, b"noise")
        return os.nice(0)

    check = finished(noisy, check=True)
    (text,) = errors_for(check, failure("\x1b[2J" * 1000))
    assert "this machine: 19\n" in text and "\x1b" not in text and len(text) < 1000
    assert capfd.readouterr() == ("", "")
    assert finished(noisy, check=True).ours


def test_a_function_that_is_not_repeatable_gets_no_error_and_is_checked_again():
    def unrepeatable(index):
        return [time.time(), random.random(), list(set("abcdefgh"))][index]

    for index in range(3):
        check = finished(unrepeatable, index, check=True)
        assert len(check.ours) == 2 and not errors_for(check, answer(None))


def test_only_pools_check_by_default_and_only_if_the_call_is_confined(monkeypatch):
    def setting(pool):
        return getattr(pool, "_executor", pool)._settings.check

    assert setting(manyhands.Executor()) is False
    assert setting(manyhands.Pool(executor=manyhands.Executor())) is None
    for flag, expected in [("--check", True), ("--no-check", False)]:
        base = manyhands.Executor(check=make_parser().parse_args([flag, "a.py"]).check)
        assert setting(manyhands.Pool(executor=base)) is expected
    assert started(abs, check=False).thread.ident is None
    monkeypatch.setattr(comparison, "can_confine", lambda: False)
    assert not finished(abs).ours


GROWING = [*range(17), 32, 64, 128]


@pytest.mark.parametrize(
    ("chunksize", "most", "argument", "firsts"),
    [
        (None, None, int, GROWING),
        (7, None, int, range(0, 200, 7)),
        (None, 3, int, GROWING),
        (None, None, lambda _: bytes(60_000), GROWING),
        # Sixteen of these exceed the input of a task.
        (None, None, lambda n: bytes(60_000 + n), GROWING[:-3]),
    ],
)
def test_the_checked_call_is_the_first_of_any_task(
    monkeypatch, chunksize, most, argument, firsts
):
    """test_limits.py compares these positions with the command's cuts."""
    executor = manyhands.Pool(maxtasksperchild=most)._executor
    batch = executor._batch_of(abs, zip(map(argument, range(200))), chunksize)
    monkeypatch.setattr(comparison.secrets, "choice", list)
    assert comparison.index_of_call(batch) == list(firsts)


def test_by_default_the_call_changes_no_file_and_reaches_no_socket(tmp_path):
    def attempt(addresses):
        def send(family, kind, address):
            with socket.socket(family, kind) as connection:
                connection.connect(address)
                connection.send(b"x")

        refused = []
        for action in [
            lambda: open("data", "a"),
            lambda: open(outside + ".new", "w"),
            lambda: os.open(outside, os.O_RDONLY | os.O_TRUNC),
            lambda: os.remove(outside),
            lambda: os.chmod(outside, 0),
            lambda: os.utime(outside, (0, 0)),
            lambda: os.kill(os.getppid(), 0),
            lambda: os.chown(outside, -1, -1),
            lambda: os.setxattr(outside, "user.a", b""),
            lambda: fcntl.ioctl(0, 0),
            lambda: signal.raise_signal(0),
            os.setsid,
            os.setpgrp,
            socket.socketpair,
            *(lambda one=one: send(*one) for one in addresses),
        ]:
            try:
                action()
            except PermissionError as error:
                refused.append(error.errno)
        with open("own", "x"), open(os.devnull, "w"), tempfile.TemporaryFile():
            os.rename("own", Path(tempfile.mkdtemp(), "moved"))
            subprocess.check_call(
                ["sh", "-c", f"cat {outside} > copy && ! rm {outside}"]
            )
            return [Path("data").read_text(), refused]

    outside = str(tmp_path / "data")
    Path(outside).write_text("kept")
    with (
        socket.create_server(("127.0.0.1", 0)) as tcp,
        socket.socket(type=socket.SOCK_DGRAM) as udp,
        socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as unix,
        tempfile.TemporaryDirectory(dir="/tmp") as short,
    ):
        udp.bind(("127.0.0.1", 0))
        unix.bind(f"{short}/socket")
        addresses = [
            (one.family, one.type, one.getsockname()) for one in (tcp, udp, unix)
        ]
        check = finished(attempt, addresses, files=["data"])
    expected = {"value": encode(["kept", [errno.EACCES] * 17])}
    assert list(map(json.loads, check.ours)) == [expected] * 2 * CAN_CONFINE
    assert Path(outside).read_text() == "kept"


def test_without_confinement_a_demanded_check_works_on_copies_of_files(monkeypatch):
    def append(_):
        with open("data", "a") as file:
            file.write("!")
        return Path("data").read_text()

    Path("data").write_text("kept")
    use_binary(monkeypatch, 'test "$2" = --help')
    check = finished(append, check=True, files=["data"])
    assert list(map(json.loads, check.ours)) == [{"value": "kept!"}] * 2
    assert Path("data").read_text() == "kept"


def use_binary(monkeypatch, script):
    binary = Path("binary").absolute()
    binary.write_text(f"#!/bin/sh\n{script}")
    binary.chmod(0o755)
    monkeypatch.setattr(_command, "binary", lambda: str(binary))
    monkeypatch.setattr(comparison, "can_confine", comparison.can_confine.__wrapped__)


# A release without the command, and a binary that fails only once it gets the call.
@pytest.mark.parametrize("script", ["exit 2", "test $# -le 2"])
def test_the_call_does_not_run_if_its_confinement_fails(tmp_path, monkeypatch, script):
    use_binary(monkeypatch, script)
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        assert not finished(os.mkdir, str(tmp_path / "made")).ours
    assert any("too old" in str(one.message) for one in caught) == (script == "exit 2")
    comparison.claims.clear()
    with pytest.warns(RuntimeWarning, match="mkdir was not checked"):
        finished(os.mkdir, str(tmp_path / "made"), check=True)
    assert not (tmp_path / "made").exists()


# The call and its child hold a lock on a file for as long as they live.
ENDLESS = """
import fcntl, os, signal, sys, manyhands
from manyhands._check.comparison import Check

def endless(path):
    fcntl.flock(file := open(path), fcntl.LOCK_EX)
    if os.fork():
        open("ready", "w")
    signal.pause()

check = Check()
check.start(manyhands.Executor(check=True)._poster._batch_of(endless, [sys.argv[1:]], None))
if input() == "stop":
    check.stop()
    input()
"""


@pytest.mark.parametrize("end", ["stop", "exit", "kill"])
def test_the_call_and_its_children_end_with_the_job_or_with_python(
    tmp_path, scratch, end
):
    script = tmp_path / "endless.py"
    script.write_text(ENDLESS)
    command = [sys.executable, script, script]
    with subprocess.Popen(command, stdin=subprocess.PIPE, bufsize=0) as python:
        until(lambda: list(scratch.glob("*/*/ready")))
        if end == "kill":
            python.send_signal(signal.SIGKILL)
        else:
            python.stdin.write(f"{end}\n".encode())
        until(lambda: not list(scratch.iterdir()))
        with open(script) as file:
            until(lambda: is_unlocked(file))
        if end == "stop":
            python.stdin.write(b"\n")
    assert python.returncode == (-signal.SIGKILL if end == "kill" else 0)


def is_unlocked(file):
    try:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True
