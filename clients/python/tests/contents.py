"""A user's script with native imports, large arguments, its own classes, and output.

Its arguments are an empty folder and the names of checks. With a server, all their calls run
as one job.
"""

import collections
import contextlib
import enum
import functools
import io
import json
import logging
import os
import random
import sys
import tempfile
import warnings
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

import manyhands._batch
import manyhands._guest.loading
import without_server
from manyhands import _job_files

# Installed packages by their tags, requirements and files. Only the native modules' names
# count, and this machine gets Python in their place.
PACKAGES = {
    "plots": (
        "cp3-abi3-linux",
        "",
        {"__init__.py": "from ._core import *", "pen.py": ""},
    ),
    "parser_": (
        "cp3-abi3-linux",
        "",
        {
            "__init__.py": "try: from ._core import KIND\nexcept ImportError: KIND = 'pure'",
            "fast.py": "from ._core import *",
            "slow.py": "KIND = 'slow'",
        },
    ),
    "wrapper": (
        "py3-none-any",
        "plots",
        {"__init__.py": "import plots\nNAME = 'wrapper'"},
    ),
}
CORE = """
KIND = 'native'
class Figure: pass
def draw(*_): return 'drawn'
def jit(function): return function
def round(_): return 'native'
"""
MODEL = """
import contextlib, enum, typing
import parser_, plots, plots.pen as ink, wrapper
from parser_ import fast, slow
from plots import *
from plots import Figure, draw

try:
    import plots as optional
except ImportError:
    optional = None
suppressed = None
with contextlib.suppress(ImportError):
    from plots import draw as suppressed
plots.draw("Agg")

class Chart(Figure): pass
class Mode(enum.Enum):
    FAST = 1
class Failure(Exception): pass

@plots.jit
def compiled(figure: typing.Optional[Figure] = None): pass

def inner_import():
    import plots

def kinds():
    use("inner_import()")
    return parser_.KIND, slow.KIND, wrapper.NAME, optional, suppressed

def use(name):
    return eval(name)
"""
Pair = collections.namedtuple("Pair", "a b")


def install(folder):
    site = folder / "site-packages"
    for name, (tag, required, files) in PACKAGES.items():
        info = f"{name}-1.dist-info"
        files = {f"{name}/{path}": text for path, text in files.items()}
        files[f"{info}/WHEEL"] = f"Tag: {tag}\n"
        files[f"{info}/top_level.txt"] = name
        files[f"{info}/METADATA"] = f"Name: {name}\nVersion: 1\n"
        if required:
            files[f"{info}/METADATA"] += f"Requires-Dist: {required}\n"
        else:
            files[f"{name}/_core.other.so"] = ""
        files[f"{info}/RECORD"] = "".join(f"{path},,\n" for path in files)
        for path, text in {**files, f"{name}/_core.py": CORE}.items():
            (site / path).parent.mkdir(parents=True, exist_ok=True)
            (site / path).write_text(text)
    (folder / "model.py").write_text(MODEL)
    (folder / "filled.py").write_text("import plots\nGRID = []\nplots.draw(GRID)")
    sys.path += [str(site), str(folder)]


class Report:
    """No call names these methods, so the client takes `plots` for unused."""

    def maybe_draw(self, is_drawn):
        return draw(FIGURE) if is_drawn else plots is not None

    def unused_here(self):
        import plots.pen as pen  # noqa: F401
        from plots import Figure  # noqa: F401

        return "fine"


def unused_imports_get_stand_ins_and_fallbacks_work(pool):
    def report(method, *args):
        return getattr(Report(), method)(*args)

    def absent():
        import installed_nowhere  # noqa: F401

    uses = [
        "draw()",
        "ink.width + 1",
        "fast.KIND",
        "Chart()",
        "compiled()",
        "round(1.5)",
    ]
    used = [pool.submit(model.use, use) for use in uses]
    kinds, here = pool.submit(model.kinds), pool.submit(report, "unused_here")
    undrawn, drawn = (pool.submit(report, "maybe_draw", one) for one in (False, True))
    missing, grid = pool.submit(absent), pool.submit(lambda: len(filled.GRID))
    assert "plots" not in _job_files.Code(pool._poster._batches[-1]).used
    yield
    assert kinds.result() == ("pure", "slow", "wrapper", None, None)
    assert here.result() == "fine" and undrawn.result() is True
    for future, line in zip(used, [6, 3, 4, 6, 3, 5]):
        assert isinstance(future.exception(), ImportError), future.result()
        assert f'model.py", line {line})' in str(future.exception()), future.exception()
    for part in ["draw is used", f'"{__file__}", line', 'packages=["plots"]']:
        assert part in str(drawn.exception()), drawn.exception()
    assert missing.exception().name == "installed_nowhere"
    assert "filled.GRID is used" in str(grid.exception())


class Table:
    def __init__(self, rows):
        self.rows = rows

    def pick(self, index):
        return self.rows[index]


def a_shared_argument_is_sent_once(pool):
    def take(index, rows, alias):
        rows.append(None)
        return rows[index], len(rows), rows is alias[0], random.random()

    rows = [n / 7 for n in range(10_000)]
    taken = [pool.submit(take, n, rows, alias=[rows]) for n in range(3)]
    others = [pool.submit(Table(rows).pick, 7)]
    batch_of_joblib = [(functools.partial(max, rows), (), {})]
    others += [pool.submit(manyhands._guest.loading.call_all, batch_of_joblib)]
    rows[0] = -1.0
    changed = pool.submit(take, 0, rows, alias=[rows])
    with tempfile.TemporaryDirectory() as folder:
        _job_files.write(pool._poster._batches[-1], Path(folder))
        assert len(list(Path(folder, "manyhands/arguments").iterdir())) == 1
        lines = Path(folder, "manyhands/calls").iterdir()
        # Only the changed list is in a line.
        assert 120_000 < sum(file.stat().st_size for file in lines) < 140_000
    yield
    assert [one.result()[:3] for one in taken] == [
        (n / 7, 10_001, True) for n in range(3)
    ]
    assert len({one.result()[3] for one in taken}) == 3
    assert [one.result() for one in others] == [1, [9999 / 7]]
    assert changed.result()[0] == -1


class Access(enum.Flag):
    READ = 1
    WRITE = 2


@dataclass(frozen=True, slots=True)
class Point:
    x: int
    access: Access


class Span(NamedTuple):
    start: Point


def own_objects_and_imported_exceptions_come_back(pool):
    def make():
        point = Point(1, Access.READ | Access.WRITE)
        return {point: model.Mode.FAST}, Span(point), Pair(1, 2), Table([Path("a")])

    def fail():
        raise model.Failure(Access.READ)

    def contain_itself():
        table = Table([])
        table.rows.append(table)
        return table

    made, own, cyclic = (
        pool.submit(make),
        pool.submit(fail),
        pool.submit(contain_itself),
    )
    invalid = pool.submit(json.loads, "[")
    yield
    assert made.result()[:3] == make()[:3] and made.result()[3].rows == [Path("a")]
    assert list(map(type, made.result())) == [dict, Span, Pair, Table]
    assert "contains itself" in str(cyclic.exception())
    for future, kind in [(own, model.Failure), (invalid, json.JSONDecodeError)]:
        assert isinstance(future.exception(), kind)
        assert isinstance(future.exception(), manyhands.RemoteError)
    assert own.exception().args == (Access.READ,) and invalid.exception().pos == 1
    assert str(invalid.exception()) == "Expecting value: line 1 column 2 (char 1)"


def what_calls_print_and_log_is_shown(pool):
    def talk(n):
        print("step", n)
        logging.info("half of %d", n)
        logging.debug("hidden")
        for _ in range(2):
            warnings.warn("did not converge", RuntimeWarning, stacklevel=1)
        return 1 / n

    out, err, log = io.StringIO(), io.StringIO(), io.StringIO()
    logging.basicConfig(
        level=logging.INFO, stream=log, format="%(funcName)s: %(message)s"
    )
    with contextlib.redirect_stdout(out), contextlib.redirect_stderr(err):
        with warnings.catch_warnings(record=True) as said:
            warnings.simplefilter("default")
            (
                pool.submit(talk, 0),
                pool.submit(talk, 1),
                pool.submit(lambda: print("x" * 20_000)),
            )
            yield
    # Tasks arrive in any order, so the line that was cut must end too.
    assert sorted(out.getvalue().splitlines())[:2] == ["step 0", "step 1"]
    assert "x\n" in out.getvalue()
    assert (
        16_000 < out.getvalue().count("x") < 17_000 and "was dropped" in err.getvalue()
    )
    assert sorted(log.getvalue().splitlines()) == ["talk: half of 0", "talk: half of 1"]
    place = RuntimeWarning, __file__, talk.__code__.co_firstlineno + 5
    assert [(one.category, one.filename, one.lineno) for one in said] == [place]


if __name__ == "__main__":
    install(Path(sys.argv[1]))
    import filled
    import model
    import plots
    from plots import draw

    FIGURE = plots.Figure()
    if "MANYHANDS_URL" not in os.environ:
        manyhands._batch.Batch.post = without_server.post
    with manyhands.Executor() as pool, pool._poster._changed:
        checks = [globals()[name](pool) for name in sys.argv[2:]]
        for check in checks:
            next(check)
    for check in reversed(checks):
        next(check, None)
