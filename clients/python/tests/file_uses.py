"""Ways in which calls use a file that may exist only on the user's machine."""

import contextlib
import glob
import os
import shelve
import shutil
import sqlite3
import sys
import tempfile
import zipfile
from pathlib import Path


def write(path, mode="w"):
    with open(path, mode) as file:
        file.write("new")


def rename_over(path):
    write(f"{path}.part")
    os.replace(f"{path}.part", path)


def copy_over(path, copy=shutil.copy2):
    with tempfile.TemporaryDirectory() as folder:
        write(f"{folder}/a")
        copy(f"{folder}/a", path)


def attempt(function, *args):
    with contextlib.suppress(FileNotFoundError):
        function(*args)


def add_table(name, **options):
    with contextlib.closing(sqlite3.connect(name, **options)) as database:
        database.execute("create table runs(run)")


def add_to_shelf(path):
    if sys.version_info < (3, 13) and sys.platform != "emscripten":
        # This Python may have a native `dbm`, which volunteers lack.
        shelf = shelve.Shelf(__import__("dbm.dumb").dumb.open(str(path)))
    else:
        shelf = shelve.open(str(path))
    with shelf:
        shelf["run"] = 2


UPDATES = {
    "exists": lambda p: (p.exists(), write(p)),
    "access": lambda p: (os.access(p, os.R_OK), write(p)),
    "read": lambda p: (attempt(p.read_text), write(p)),
    "read-delete": lambda p: (attempt(p.read_text), attempt(p.unlink), write(p)),
    "read-rename": lambda p: (attempt(p.read_text), rename_over(p)),
    "header": lambda p: (os.path.isfile(p), write(p, "a")),
    "size": lambda p: (p.touch(), os.path.getsize(p), write(p, "a")),
    "append-read": lambda p: (write(p, "a"), p.read_text(), write(p)),
    "x": lambda p: write(p, "x"),
    "a+": lambda p: write(p, "a+"),
    "r+": lambda p: (p.touch(), write(p, "r+")),
    "create": lambda p: os.close(os.open(p, os.O_CREAT | os.O_WRONLY)),
    "zip": lambda p: zipfile.ZipFile(p, "a").close(),
    "sqlite": add_table,
    "sqlite uri": lambda p: add_table(p.absolute().as_uri(), uri=True),
    "shelf": add_to_shelf,
    "listdir": lambda p: (os.listdir(p.parent), write(p)),
    "glob": lambda p: (glob.glob(f"{p}*"), write(p)),
    "rglob": lambda p: (list(p.parent.rglob("f")), write(p)),
    "backup": lambda p: (attempt(os.rename, p, f"{p}.old"), write(p)),
    "backup-copy": lambda p: (attempt(shutil.copy, p, f"{p}.old"), write(p)),
    "backup-all": lambda p: (
        p.parent.rename(f"{p.parent}2"),
        p.parent.mkdir(),
        write(p),
    ),
    "index": lambda p: (p.exists(), write(f"{p}.0"), write(p)),
}
# Each with what becomes of a file that has the text "old".
PLAIN = {
    "w": (write, "new"),
    "w+": (lambda p: write(p, "w+"), "new"),
    "a": (lambda p: write(p, "a"), "oldnew"),
    "touch": (lambda p: p.touch(), "old"),
    "touch-append": (lambda p: (p.touch(), write(p, "a")), "oldnew"),
    "resolve": (lambda p: write(p.resolve()), "new"),
    "rename": (rename_over, "new"),
    "copy": (copy_over, "new"),
    "move": (lambda p: copy_over(p, shutil.move), "new"),
    "delete": (lambda p: (p.unlink(missing_ok=True), write(p, "x")), "new"),
    "rmtree": (lambda p: (shutil.rmtree(p.parent), p.parent.mkdir(), write(p)), "new"),
    "look-later": (lambda p: (write(p), p.read_text(), write(p, "r+")), "new"),
    "other-glob": (lambda p: (list(p.parent.glob("*.csv")), write(p)), "new"),
}
# Each gets a folder with the file a.txt. The advice names that folder with this ending.
SEARCHES = {
    "pattern": (lambda p: glob.glob(f"{p}/*.txt"), ""),
    "path": (lambda p: list(p.glob("a*")), ""),
    "deep": (lambda p: list(p.rglob("*.txt")), ""),
    "walk": (lambda p: list(os.walk(p)), ""),
    "test": (lambda p: (p / "a.txt").exists(), "/a.txt"),
    "caught": (lambda p: attempt(open, p / "a.txt"), "/a.txt"),
}
HARMLESS = {
    "sent": os.listdir,
    "named": os.listdir,
    "nowhere": lambda p: ((p / "b.txt").exists(), list(p.glob("*.csv"))),
    "made": lambda p: p.exists() or p.mkdir(),
    "text": lambda _: [os.path.exists(one) for one in ("a" * 5000, "\0", "", "\ud800")],
}


def use(path):
    name = path.parent.name
    (UPDATES.get(name) or PLAIN[name][0])(path)


def search(name):
    (HARMLESS.get(name) or SEARCHES[name][0])(Path(name))
