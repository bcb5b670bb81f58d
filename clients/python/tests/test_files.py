"""Files that calls read and write. Tests with the mark `server` need MANYHANDS_URL."""

import base64
import concurrent.futures
import errno
import glob
import json
import os
import queue
import subprocess
import sys
from pathlib import Path

import numpy as np
import pytest

import file_uses
import manyhands
from manyhands._capture.pickling import Pickles
from manyhands._check import comparison
from manyhands._paths import Outputs
from manyhands._results.delivery import Delivery
from manyhands._results.finished import Task

SCRIPT = """
import multiprocessing, os
from pathlib import Path
import helper

HERE = Path(__file__).parent

def work(step):
    if step == "read":
        places = ["../data", HERE / "../data"]
        return [Path(place, "in").read_text() for place in places]
    if step == "write":
        Path("results/empty/a").write_bytes(bytes(range(256)))
        (HERE / "results/b").write_text("b")
        (helper.folder("out") / "c").write_text("c")
        Path("out/d").write_text("d")
        Path("results/same").write_text("same")
        raise KeyError(step)
    if step == "lose":
        os.makedirs("plots/1")
        Path("plots/1/e").write_text("e")
        return Path("results/same").write_text("same")
    return open(HERE / "unsent").read()

os.makedirs("results/empty")
with multiprocessing.Pool() as pool:
    steps = ["read", "write", "lose", "miss"]
    with pool._executor._changed:  # One job, even if this process stalls.
        results = [pool.apply_async(work, [step]) for step in steps]
    for result in results:
        try:
            print(result.get())
        except (KeyError, FileNotFoundError) as error:
            print(type(error).__name__, error)
    print(pool.jobs[0].id)
"""
HELPER = """from pathlib import Path
def folder(name):
    return Path(__file__).parent / name
"""


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    (tmp_path / "home").mkdir()
    monkeypatch.chdir(tmp_path / "home")
    return Path.cwd()


def tree(folder: str) -> dict[str, bytes]:
    files = (one for one in Path(folder).rglob("*") if one.is_file())
    return {str(one.relative_to(folder)): one.read_bytes() for one in files}


def deliver(delivery: Delivery, number: int, *entries: tuple[str, str, bytes]) -> None:
    """As a task with one call."""
    rows = [
        [kind, "results", path, base64.b64encode(content).decode()]
        for kind, path, content in entries
    ]
    key, record = bytes([number]), json.dumps(rows).encode()
    task = Task(number, {key: b'{"value":1}'}, [], records={key: record})
    delivery.value(task, key, None, Pickles())


@pytest.mark.server
def test_files_travel_both_ways_by_relative_and_absolute_paths(home: Path) -> None:
    Path("../data").mkdir()
    texts = {"../data/in": "in", "unsent": "", "run.py": SCRIPT, "helper.py": HELPER}
    for name, text in texts.items():
        Path(name).write_text(text)
    flags = ["--files=../data", "--outputs=results", "--outputs=out", "--recompute=0"]
    command = [sys.executable, "-m", "manyhands", *flags, "--no-check", "run.py"]
    ran = subprocess.run(command, capture_output=True, text=True)
    assert ran.returncode == 0, ran.stderr
    *lines, job = ran.stdout.splitlines()
    assert lines == [
        "['in', 'in']",
        "KeyError 'write'",
        "4",
        "FileNotFoundError [Errno 2] No such file or directory on volunteers "
        f"(add --files unsent): '{home}/unsent'",
    ]
    assert "0 calls ran at home and 4 on" in ran.stderr.splitlines()[-1]
    # A busy machine can keep a job waiting.
    notices = ran.stderr.splitlines()[1:-1]
    assert [line for line in notices if "stands still" not in line] == [
        "manyhands:0: UserWarning: a call wrote plots/1/e, which does not come back: "
        "add --outputs plots"
    ]
    expected = {"empty/a": bytes(range(256)), "b": b"b", "same": b"same"}
    assert (tree("results"), tree("out")) == (expected, {"c": b"c", "d": b"d"})

    Path("elsewhere").mkdir()
    os.chdir("elsewhere")
    with pytest.warns(UserWarning) as caught:
        manyhands.Executor(outputs=["results"]).job(job).values(errors="return")
    assert any('add outputs=["out"]' in str(one.message) for one in caught)
    assert (os.listdir(), tree("results")) == (["results"], expected)


def test_calls_of_one_task_append_rewrite_rename_and_delete(here: None) -> None:
    def work(step: int) -> None:
        with open("results/log", "a") as log:
            log.write(str(step))
        Path("results/last").write_text(str(step))
        if step == 0:
            os.makedirs("results/draft/empty")
            Path("results/draft/a").write_text("a")
            Path("results/scratch").write_text("x")
            sys.kept = open("results/kept", "wb", buffering=0)
        elif step == 1:
            os.rename("results/draft", "results/final")
            os.remove("results/scratch")
        sys.kept.write(b"k")

    Path("results").mkdir()
    Path("results/log").write_text("old ")
    with manyhands.Executor(outputs=["results"]) as pool:
        list(pool.map(work, range(3), chunksize=3))
    expected = {"log": b"old 012", "last": b"2", "final/a": b"a", "kept": b"kkk"}
    assert tree("results") == expected
    assert Path("results/final/empty").is_dir()


def test_an_existing_file_is_overwritten_or_appended_to_but_never_updated(
    anywhere: None,
) -> None:
    names = [*file_uses.UPDATES, *file_uses.PLAIN]
    for name in names:
        Path("results/new", name).mkdir(parents=True)
        Path("results/old", name).mkdir(parents=True)
        Path("results/old", name, "f").write_text("old")
    Path("results/old/private-name").touch()
    Path("results/old/shelf/f").rename("results/old/shelf/f.dat")
    if sys.version_info >= (3, 13):
        Path("results/old/shelf/f").write_text("old")
    before = {name: tree(f"results/old/{name}") for name in names}
    paths = [
        Path("results", age, name, "f") for age in ("old", "new") for name in names
    ]
    with manyhands.Executor(outputs=["results"]) as pool:
        assert "private-name" not in repr(pool._settings.outputs.layout([]))
        job = pool.start(file_uses.use, paths, chunksize=len(paths))
        results = job.values(errors="return")
    assert results[len(names) :] == [None] * len(names)
    for name, result in zip(names, results):
        assert tree(f"results/new/{name}"), name
        if name in file_uses.PLAIN:
            found = result, Path("results/old", name, "f").read_text()
            assert found == (None, file_uses.PLAIN[name][1]), name
        else:
            assert type(result) is manyhands.Error, name
            assert "update the file in your script" in str(result)
            assert tree(f"results/old/{name}") == before[name]


def test_what_the_initializer_has_missed_is_kept(here: None) -> None:
    path = Path("results/a")
    with manyhands.Executor(outputs=["results"], initializer=path.exists) as pool:
        pool.submit(path.write_text, "1").result()
        with pytest.raises(manyhands.ResultDiffers, match="do not have results/a"):
            pool.submit(path.write_text, "1").result()
        with pytest.raises(manyhands.Error, match="results/a exists on this machine"):
            pool.submit(path.write_text, "2").result()
    assert path.read_text() == "1"


def test_a_search_for_unsent_files_is_refused(anywhere: None) -> None:
    names = [*file_uses.SEARCHES, *file_uses.HARMLESS]
    for name in names:
        Path(name).mkdir()
        Path(name, "a.txt").touch()
    with manyhands.Executor(files=["sent", "named/a.txt"]) as pool:
        job = pool.start(file_uses.search, names * 2, chunksize=99)
        outcomes = job.values(errors="return")
    advised = [name + end for name, (_, end) in file_uses.SEARCHES.items()]
    assert advised_files(outcomes) == advised * 2


def advised_files(outcomes: list[object]) -> list[str]:
    errors = (one for one in outcomes if type(one) is manyhands.ResultDiffers)
    return [str(one).partition('add files=["')[2].partition('"')[0] for one in errors]


def test_a_search_above_the_working_directory_is_reported(
    anywhere: None, home: Path
) -> None:
    (home.parent / "config.json").touch()

    def search() -> bool:
        return os.path.exists("../config.json")

    with pytest.raises(manyhands.ResultDiffers, match=r"add files=.*config\.json"):
        manyhands.Executor().submit(search).result()
    assert not manyhands.Executor(accept_differences="files").submit(search).result()


@pytest.mark.server
def test_searches_from_the_home_folder_or_a_parent_are_reported(
    home: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    user = home.parent / "user"
    searches = {
        "../a/f": lambda: (Path.cwd().parent / "a/f").exists(),
        "../b": lambda: glob.glob(os.path.abspath("../b") + "/*"),
        "../c.csv": lambda: list(Path.cwd().parent.glob("*.csv")),
        "../sent/f": lambda: os.path.exists("../sent/f"),
        "var/f": lambda: (Path.cwd() / "var/f").exists(),
        f"{user}/d/f": lambda: os.path.exists(os.path.expanduser("~/d/f")),
        f"{user}/e.csv": lambda: glob.glob(os.path.expandvars("$HOME/*.csv")),
        f"{user}/sent/f": lambda: os.path.exists(os.path.expanduser("~/sent/f")),
    }
    for name in searches:
        file = Path("../b/f" if name == "../b" else name)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.touch()
    calls = [
        *searches.values(),
        lambda: Path.home(),
        lambda: open(Path.cwd().parent / "a/f"),
    ]
    monkeypatch.setenv("HOME", str(user))
    sent = [home.parent / "sent", user / "sent"]
    with manyhands.Executor(files=sent, check=False) as pool:
        job = pool.start(lambda call: call(), calls, chunksize=len(calls))
        *found, no_home, not_opened = job.values(errors="return")
    assert advised_files(found) == list(searches)
    assert "build the path in your script, and add files=" in str(no_home)
    assert 'add files=["../a/f"]' in str(not_opened)
    with manyhands.Executor(files=list(searches)[:5], check=False) as pool:
        assert all(pool.map(lambda call: call(), calls[:5], chunksize=5))


@pytest.mark.server
def test_searches_in_folders_that_are_named_like_the_systems_are_reported(
    home: Path,
) -> None:
    def search(place: int) -> bool:
        folders = [Path("dev"), Path.cwd() / "etc", Path.cwd().parent / "lib"]
        paths = ["/etc/passwd", "/bin/sh", *(folder / "f" for folder in folders)]
        return os.path.exists(paths[place])

    names = ["dev/f", "etc/f", "../lib/f"]
    for file in map(Path, names):
        file.parent.mkdir()
        file.touch()
    with manyhands.Executor() as pool:
        found = pool.start(search, range(5), chunksize=5).values(errors="return")
    assert found[:2] == [False, False] and advised_files(found) == names


def test_splitting_the_working_directory_counts_as_asking_for_its_parent() -> None:
    from manyhands._job_files import may_climb

    assert may_climb(["os.path.split(os.getcwd())[0]"])
    assert not may_climb(["os.getcwd(), line.split()"])


def test_numpy_saves_and_loads_without_the_dup_that_wasi_lacks(here: None) -> None:
    def work() -> None:
        del os.dup
        np.save("results/b", np.load("a.npy") * 2)

    np.save("a", [1, 2])
    with manyhands.Executor(files=["a.npy"], outputs=["results"]) as pool:
        pool.submit(work).result()
    assert np.load("results/b.npy").tolist() == [2, 4]


def test_an_input_may_have_the_name_of_a_folder_above(here: None, home: Path) -> None:
    top = home.parts[1]
    Path(top).mkdir()
    Path(top, "a").touch()
    with manyhands.Executor(files=[top]) as pool:
        assert pool.submit(os.listdir, top).result() == ["a"]


def test_errors_and_warnings_name_the_option(here: None) -> None:
    def use(path: str, mode: str) -> None:
        os.makedirs("out", exist_ok=True)
        open(path, mode).close()

    for name in ("data/in", "results/old"):
        Path(name).parent.mkdir()
        Path(name).touch()
    cases = {
        ("data/in", "r"): 'add files=["data/in"]',
        ("data/new", "w"): 'add outputs=["data"]',
        ("results/old", "r"): "output folders are not sent",
        ("nowhere", "r"): "No such file or directory: 'nowhere'",
    }
    with pytest.warns(UserWarning) as caught:
        # One job, even if this process stalls.
        with manyhands.Executor(outputs="results") as pool, pool._poster._changed:
            futures = [pool.submit(use, *case) for case in cases]
            pool.submit(use, "out/a", "w")
            pool.submit(use, "out/b", "w")
    assert [str(one.message) for one in caught] == [
        'a call wrote out/a, which does not come back: add outputs=["out"]'
    ]
    for future, ((path, _), advice) in zip(futures, cases.items()):
        error = future.exception()
        assert type(error) is FileNotFoundError and advice in str(error)
        assert (error.errno, error.filename) == (errno.ENOENT, path)


def test_calls_have_the_working_directory_of_a_local_pool(
    here: None, home: Path
) -> None:
    def work(name: str) -> list[str]:
        Path(name).write_text(Path("../data/in").read_text())
        return os.listdir()

    for folder in ("data", "results", "other"):
        Path(folder).mkdir()
    Path("data/in").write_text("in")
    Path("other/unsent").touch()
    base = manyhands.Executor(
        files=["data"], outputs=["results"], check=False, accept_differences=["files"]
    )
    released = manyhands.Executor(files=["data"])
    os.chdir("results")
    with base, manyhands.Pool(executor=base) as pool:
        assert list(base.map(work, "a")) == [["a"]]
        os.chdir("../other")
        assert (pool.map(work, "b"), base.submit(work, "c").result()) == (
            [["b"]],
            ["c"],
        )
    assert tree(f"{home}/results") == dict.fromkeys("abc", b"in")
    with released:
        paths = [Path("../data/in"), Path("data/in")]
        assert list(released.map(Path.read_text, paths)) == ["in", "in"]
        with pytest.raises(FileNotFoundError, match='"other/unsent"'):
            released.submit(open, "unsent").result()


def test_advice_for_an_appended_file_names_its_folder_or_its_header(here: None) -> None:
    def log(path: str) -> None:
        with open(path, "a") as file:
            file.write("row" if file.tell() else "header")

    Path("logs").mkdir()
    with manyhands.Executor(outputs=["results"]) as pool:
        with pytest.warns(UserWarning) as caught:
            job = pool.start(log, ["all", "logs/all", "results/all"])
            _, no_folder, header = job.values(errors="return")
    (lost,) = (str(one.message) for one in caught)
    assert '(add outputs=["logs"])' in str(no_folder) and "is repeated" in str(header)
    assert "back: write into a separate" in lost


@pytest.mark.parametrize("is_windows", [False, True])
def test_tasks_append_once_each_to_a_log_that_the_script_has_open(
    monkeypatch: pytest.MonkeyPatch, is_windows: bool
) -> None:
    monkeypatch.setattr(manyhands._windows, "IS_WINDOWS", is_windows)
    delivery = Delivery(Outputs(["results"]))
    deliver(delivery, 0, ("append", "log", b"a"), ("write", "whole", b"w"))
    with open("results/log", "a") as log:
        for number, row in [(2, b"b"), (1, b"b"), (2, b"b")]:
            deliver(delivery, number, ("append", "log", row))
        log.write(".")
    with pytest.raises(manyhands.Error, match="Write any header in your script"):
        deliver(delivery, 3, ("absent", "log", b""), ("append", "log", b"!"))
    for number, kind, name in [(4, "write", "log"), (5, "append", "whole")]:
        with pytest.raises(manyhands.Error, match="another task"):
            deliver(delivery, number, (kind, name, b"!"))
    assert tree("results") == {"log": b"abb.", "whole": b"w"}


def test_a_long_log_can_grow_be_truncated_and_be_edited(here: None) -> None:
    def work(letter: str) -> None:
        for name in ("grown", "cut", "edited"):
            with open(f"results/{name}", "a") as log:
                if (name, letter) == ("cut", "b"):
                    log.truncate(0)
                log.write(letter * 2000)
        if letter == "b":
            with open("results/edited", "r+") as log:
                log.write("!")

    with manyhands.Executor(outputs=["results"]) as pool:
        list(pool.map(work, "abc", chunksize=3))
    whole = bytes(sorted(b"abc" * 2000))
    expected = {"grown": whole, "cut": whole[2000:], "edited": b"!" + whole[1:]}
    assert tree("results") == expected


@pytest.mark.server
def test_each_run_appends_its_rows_even_if_results_are_reused() -> None:
    def log(row: str) -> None:
        with open("results/log", "a") as file:
            file.write(row)

    Path("results").mkdir()
    Path("results/log").write_text("0")
    for rows in ("012", "01122"):
        with manyhands.Executor(outputs=["results"]) as pool:
            list(pool.map(log, "12"))
        pool.jobs[0].values()
        assert sorted(Path("results/log").read_text()) == list(rows)


def test_tasks_of_one_job_must_agree_on_a_file_but_a_later_job_replaces_it() -> None:
    delivery = Delivery(Outputs(["results"]))
    deliver(delivery, 0, ("write", "a", b"1"))
    deliver(delivery, 1, ("write", "a", b"0"), ("write", "a", b"1"))
    with pytest.raises(manyhands.Error, match="results/a was not saved: another task"):
        deliver(delivery, 2, ("write", "a", b"2"))
    with pytest.raises(manyhands.Error, match="the same file as results/a"):
        deliver(delivery, 3, ("write", "A", b"1"))
    assert tree("results") == {"a": b"1"}
    deliver(Delivery(delivery.outputs), 0, ("write", "a", b"2"))
    assert tree("results") == {"a": b"2"}


def test_the_jobs_of_one_imap_must_agree_on_a_file(here: None) -> None:
    texts: queue.Queue[str | None] = queue.Queue()
    with manyhands.Pool(outputs=["results"], check=False) as pool:
        results = pool.imap(Path("results/a").write_text, iter(texts.get, None))
        texts.put("1")
        assert next(results) == 1
        texts.put("2")
        texts.put(None)
        with pytest.raises(manyhands.Error, match="another task"):
            next(results)
    assert len(pool.jobs) == 2 and tree("results") == {"a": b"1"}


def test_jobs_that_append_at_once_lose_nothing() -> None:
    outputs = Outputs(["results"])
    with concurrent.futures.ThreadPoolExecutor(8) as threads:
        for _ in range(200):
            threads.submit(deliver, Delivery(outputs), 0, ("append", "log", b"x"))
    assert tree("results") == {"log": b"x" * 200}


@pytest.mark.parametrize("kind", ["write", "append"])
def test_a_result_changes_nothing_outside_its_folder(home: Path, kind: str) -> None:
    for folder in ("results", "private"):
        Path(folder).mkdir()
    Path("private/a").write_text("kept")
    Path("private/a").chmod(0o755)
    os.symlink("../private", "results/folder")
    os.symlink("../private/a", "results/file")
    os.link("private/a", "results/hard")
    delivery = Delivery(Outputs(["results"]))
    paths = ["../private/a", f"{home}/private/a", "folder/a", "folder/b/c", "file", ""]
    paths += [".git/config", ".G\u200cit./x", "a\\b", "\x1b[2J", "a\0", "a/" * 99 + "a"]
    for number, path in enumerate(paths):
        with pytest.raises(manyhands.Error) as caught:
            deliver(delivery, number, (kind, path, b"!"))
        assert str(caught.value).isprintable()
    deliver(delivery, 99, (kind, "hard", b"!"), ("remove", "file", b""))
    assert tree("private") == {"a": b"kept"}
    assert sorted(os.listdir("results")) == ["file", "folder", "hard"]
    assert not os.stat("results/hard").st_mode & 0o111


def test_a_folder_with_code_or_inputs_is_refused() -> None:
    Path("data/raw").mkdir(parents=True)
    os.symlink("data", "link")
    package = Path(manyhands.__file__).parent
    for folder in (".", "..", "data", "link", "data/raw/results", package):
        with pytest.raises(ValueError, match="cannot be an output folder"):
            manyhands.Pool(files=["data/raw"], outputs=[folder])


@pytest.mark.parametrize("is_confined", [False, True])
def test_the_check_writes_into_its_own_output_folders(
    home: Path, monkeypatch: pytest.MonkeyPatch, is_confined: bool
) -> None:
    def work(folder: Path) -> list[str]:
        Path("results/empty/a").write_text("a")
        (folder / "empty/b").write_text("b")
        return sorted(os.listdir(folder / "empty"))

    Path("results/empty").mkdir(parents=True)
    monkeypatch.setattr(comparison, "claims", {})
    if not is_confined:
        monkeypatch.setattr(comparison, "can_confine", lambda: False)
    pool = manyhands.Pool(outputs=["results"], check=True)
    check = comparison.Check()
    check.start(pool._executor._batch_of(work, [[home / "results"]], None))
    check.thread.join()
    assert list(map(json.loads, check.ours)) == [{"value": ["list", "a", "b"]}] * 2
    assert tree("results") == {}
