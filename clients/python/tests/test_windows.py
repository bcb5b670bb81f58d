"""The client's code for Windows and for builds without a server, run on any system."""

import base64
import json
import os
import sys
from pathlib import Path, PureWindowsPath

import pytest

import manyhands
import without_server
from manyhands import _batch, _command, _windows
from manyhands._executor import task_path
from manyhands._paths import Outputs
from manyhands._results.delivery import Delivery, is_safe
from manyhands._results.finished import Task


@pytest.fixture(autouse=True)
def on_windows(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(_windows, "IS_WINDOWS", True)


def test_tasks_see_the_paths_that_they_see_on_linux() -> None:
    for path in (r"data\a", r"..\data/a", r"C:\data\a", r"\\?\C:\data\a"):
        assert task_path(path) == task_path(PureWindowsPath(path)) == "data/a"


def test_a_result_cannot_name_a_drive_a_stream_or_a_device() -> None:
    for name in ("C:a", "a:b", "nul", "Com1 .txt", "CONOUT$", "a.", "a ", "a?", r"a\b"):
        assert not is_safe(name), name
    assert all(map(is_safe, ("null", "com10.txt", "a.con", ".a b")))


def test_files_travel_as_copies(monkeypatch: pytest.MonkeyPatch) -> None:
    def look(name: str) -> tuple[list[str], bool, str]:
        return os.listdir("data"), os.path.islink("data"), Path(name).read_text()

    monkeypatch.setattr(_batch.Batch, "post", without_server.post)
    Path("data/inner").mkdir(parents=True)
    Path("data/inner/a").write_text("a")
    Path("data/link").symlink_to("inner")
    with manyhands.Executor(files=["data", "data/inner/a"], check=False) as pool:
        assert pool.submit(look, "data/inner/a").result() == (["inner"], False, "a")


def test_results_are_not_written_through_links() -> None:
    Path("results").mkdir()
    Path("kept").write_text("old")
    Path("results/log").write_text("old ")
    Path("results/folder").symlink_to("..")
    Path("results/file").symlink_to("../kept")
    content = base64.b64encode(b"new").decode()
    writes = {"a/b": "write", "log": "append", "folder/kept": "write", "file": "write"}
    records = {
        path.encode(): json.dumps([[kind, "results", path, content]]).encode()
        for path, kind in writes.items()
    }
    delivery = Delivery(Outputs(["results"]))
    delivery.receive(Task(0, {}, [], records=records))
    assert set(delivery.errors) == {b"folder/kept", b"file"}
    texts = [Path(one).read_text() for one in ("results/a/b", "results/log", "kept")]
    assert texts == ["new", "old new", "old"]


def test_local_says_that_a_build_has_no_server(monkeypatch: pytest.MonkeyPatch) -> None:
    # `python serve --help` stands for the command of such a build.
    Path("serve").write_text("raise SystemExit('built without serve')")
    monkeypatch.setattr(_command, "binary", lambda: sys.executable)
    with pytest.raises(manyhands.Error, match=r"(?s)Executor\(.*built without serve"):
        manyhands.local()
