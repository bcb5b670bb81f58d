"""With `where="volunteers"`, a call has the value of this machine, or raises an error."""

import calendar
import csv
import decimal
import importlib
import locale
import os
import random
import subprocess
import sys
import time
import types
import warnings
from pathlib import Path

import numpy as np
import pytest

import manyhands
import unlike
import unlike_numpy
from manyhands._capture import machine, versions

server = pytest.mark.server
pytestmark = pytest.mark.filterwarnings("ignore:.* reads the clock")


def outcomes(functions, **options):
    """The value or the exception of each."""
    # One job, even if this process stalls.
    with manyhands.Executor(**options) as pool, pool._poster._changed:
        futures = list(map(pool.submit, functions))
    return [future.exception() or future.result() for future in futures]


def assert_outcomes(equal=(), refused=None, **options):
    """`refused` has the topic of each. A job takes long, so they share one."""
    refused = refused or {}
    found = outcomes([*equal, *refused], **options)
    assert found[: len(equal)] == [function() for function in equal]
    for (function, topic), error in zip(refused.items(), found[len(equal) :]):
        assert type(error) is manyhands.ResultDiffers, (function, error)
        assert f'accept_differences=["{topic}"]' in str(error), function


@pytest.fixture
def set_zone(monkeypatch):
    def set_zone(name):
        monkeypatch.setenv("TZ", name)
        time.tzset()

    yield set_zone
    monkeypatch.undo()
    time.tzset()


@pytest.mark.usefixtures("anywhere")
@pytest.mark.parametrize("zone", ["Europe/Berlin", "America/New_York"])
def test_volunteers_have_the_time_zone(set_zone, zone):
    set_zone(zone)
    stamps = [stamp + shift for stamp in unlike.STAMPS for shift in (-1, 0, -7200)]
    with manyhands.Executor() as pool:
        times = list(pool.map(unlike.local_times, stamps, chunksize=len(stamps)))
    assert times == list(map(unlike.local_times, stamps))


@pytest.mark.usefixtures("here")
def test_a_zone_without_a_file_is_refused_where_it_matters(set_zone):
    set_zone("ABC-3")
    error, value = outcomes([lambda: unlike.local_times(0), unlike.whole_budget])
    assert "time zone, which cannot be sent" in str(error)
    assert value == unlike.whole_budget()


@pytest.mark.usefixtures("anywhere")
def test_volunteers_have_the_settings_and_the_sum_of_this_python(monkeypatch):
    monkeypatch.setattr(calendar.c, "firstweekday", calendar.SUNDAY)
    limit = csv.field_size_limit(10**7)
    try:
        with decimal.localcontext() as context:
            context.prec = 50
            limits = unlike.long_field, unlike.unlimited_fields
            others = unlike.plain_module, unlike.whole_budget, unlike.harmless
            assert_outcomes([unlike.seventh, *limits, *others])
    finally:
        csv.field_size_limit(limit)


@pytest.mark.usefixtures("here")
def test_a_setting_counts_as_it_is_at_each_call_and_the_initializer_has_the_last_word():
    def set_precision():
        decimal.getcontext().prec = 3

    def digits():
        return len(unlike.seventh()[0]) - 2

    with manyhands.Executor() as pool, decimal.localcontext() as context:
        with pool._poster._changed:
            futures = [pool.submit(digits) for context.prec in (5, 50, 28)]
        assert [future.result() for future in futures] == [5, 50, 28]
        assert outcomes([digits], initializer=set_precision) == [3]


@pytest.mark.usefixtures("anywhere")
def test_folders_are_listed_in_the_order_of_this_machine(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("data/inner").mkdir(parents=True)
    # Neither this order nor its reverse is that of the names.
    for number in range(20):
        for folder in ("data", "data/inner"):
            Path(folder, f"{number * 7 % 20}.csv").touch()
    assert os.listdir("data") != sorted(os.listdir("data"))

    assert_outcomes([unlike.listings], files=["data"])


def test_a_locale_is_refused(monkeypatch):
    monkeypatch.setattr(locale, "setlocale", lambda _: "de_DE.UTF-8")
    with pytest.raises(manyhands.CannotTravel, match="do not have the locale de_DE"):
        manyhands.Executor().submit(abs, 1)


@server
def test_the_date_cannot_reach_a_value_or_a_file_but_logs_and_durations_work(
    tmp_path, monkeypatch
):
    # The name of a folder above the outputs does not make them logs.
    (tmp_path / "log-analysis").mkdir()
    monkeypatch.chdir(tmp_path / "log-analysis")
    dated = [unlike.age, unlike.days_left, unlike.is_recent, unlike.year]
    dated += unlike.days_old, unlike.cached_year, unlike.saved_age, unlike.finished_at
    dated.append(unlike.modified)
    others = unlike.logged, unlike.timed, unlike.stamped_log
    found = outcomes([*others, *dated], outputs=["results"])
    assert found[:3] == [1, (True, True), 1]
    assert all('accept_differences=["dates"]' in str(one) for one in found[3:]), found
    assert Path("results/table").read_text() == "row\n"
    assert Path("results/run.log").read_text().count("\n") == 1


@server
def test_enums_have_the_texts_of_python_3_10(monkeypatch):
    size, _, *others = machine.describe()
    monkeypatch.setattr(machine, "describe", lambda: (size, (3, 10), *others))
    assert outcomes([unlike.enum_texts]) == [("Level.LOW", "1", "Colour.RED", " red")]


@server
def test_the_widths_and_limits_of_the_sandbox_are_refused():
    narrow = unlike.hashed, unlike.packed, unlike.dumped, unlike.long_range
    assert_outcomes([], {**dict.fromkeys(narrow, "integers"), unlike.cores: "system"})


@pytest.mark.usefixtures("anywhere")
def test_a_call_sees_no_arguments_of_the_script_unless_it_has_none(
    monkeypatch, tmp_path
):
    readers = [unlike.is_verbose, unlike.options]
    monkeypatch.setattr(sys, "argv", ["fit.py"])
    assert_outcomes(readers, {unlike.script_name: "variables"})

    monkeypatch.setattr(sys, "argv", ["fit.py", "-v"])
    refused = dict.fromkeys(readers, "variables")
    assert_outcomes([lambda: unlike.options(["-v"])], refused)

    (tmp_path / "flags.py").write_text("import sys\nIS_LOUD = '-v' in sys.argv\n")
    monkeypatch.syspath_prepend(tmp_path)
    flags = importlib.import_module("flags")
    assert_outcomes([], {lambda: flags.IS_LOUD: "variables"})
    del sys.modules["flags"]


@pytest.mark.usefixtures("anywhere")
def test_calls_must_not_share_a_seeded_generator_unless_each_seeds_it():
    shared = random.Random(42)

    def draw(_):
        return shared.random()

    def seed_and_draw(n):
        shared.seed(n)
        return shared.random()

    with manyhands.Pool(check=False) as pool:
        with pytest.raises(manyhands.ResultDiffers, match="generator with a seed"):
            pool.map(draw, range(4))
        # As in a notebook whose cell runs again.
        shared = random.Random(42)
        with pytest.raises(manyhands.ResultDiffers, match="generator with a seed"):
            pool.map(draw, range(4))
        assert pool.map(seed_and_draw, range(4)) == [*map(seed_and_draw, range(4))]


@server
def test_the_seeded_generator_of_a_module_is_refused():
    with manyhands.Pool(check=False) as pool:
        with pytest.raises(manyhands.ResultDiffers, match="the same numbers"):
            pool.map(unlike.draw, range(4))


@pytest.mark.usefixtures("anywhere")
def test_what_numpy_leaves_to_the_machine_is_refused():
    cases = unlike_numpy
    signs = cases.ground_state, cases.signed, cases.overlap, cases.cached_sign
    refused = dict.fromkeys([*signs, cases.correlated], "signs")
    refused |= {
        cases.best: "ties",
        cases.nearest: "ties",
        cases.trapped: "float-errors",
        cases.gap_as_integer: "float-errors",
    }
    equal = cases.ranked, cases.spectrum, cases.without_signs, cases.masked_gap
    assert_outcomes(equal, refused)


@server
def test_default_integers_have_64_bits_or_are_refused():
    cases = unlike_numpy
    equal = cases.shortest, cases.parsed, cases.as_bytes, cases.unsigned, cases.waits
    refused = dict.fromkeys(
        [cases.long_wait, cases.long_tail, cases.viewed], "integers"
    )
    assert_outcomes(equal, refused)

    functions = cases.counts, cases.rounded_otherwise, cases.mapped_once
    counts, (matrix, _), mapped, error = outcomes([*functions, cases.mapped_twice])
    assert (counts["counts"] * 2).tolist() == [0, 2 * 10**9, 4 * 10**9]
    assert type(counts["total"]) is type(cases.counts()["total"])
    assert matrix == pytest.approx(cases.rounded_otherwise()[0])
    assert mapped == 1 and "through a mapping" in str(error)


@server
def test_results_beside_int32_have_their_widths_or_are_refused():
    def known():
        grid = np.ones((2, 2), np.int32)
        narrow = grid[0], grid.copy(), (grid * 2).astype("i4")
        return (
            *narrow,
            np.arange(3),
            np.zeros(1, dtype=int),
            grid.sum(),
            np.argmax(grid),
        )

    def unknown():
        return np.arange(3) * 10**9 + np.zeros(1, np.int32)

    values, error = outcomes([known, unknown])
    assert [one.dtype for one in values] == [one.dtype for one in known()]
    assert "should have 32 or 64 bits" in str(error)


@server
def test_a_function_of_numba_does_not_go_beyond_64_bits():
    def power(count):
        import numba

        @numba.njit
        def multiply():
            product = 1
            for _ in range(count):
                product *= 3
            return product

        return multiply()

    with warnings.catch_warnings(), manyhands.Executor() as pool:
        warnings.filterwarnings("ignore", ".*runs as ordinary Python")
        with pool._poster._changed:
            small, large = pool.submit(power, 39), pool.submit(power, 40)
        assert small.result() == 3**39
        assert "numba would wrap" in str(large.exception())


@pytest.mark.usefixtures("here")
def test_signs_and_ties_in_a_package_count_only_if_they_reach_the_value():
    import scipy.linalg
    import scipy.optimize

    def basis():
        return scipy.linalg.orth(unlike_numpy.DISTINCT).tolist()

    def rank():
        return scipy.linalg.orth(unlike_numpy.DISTINCT).shape

    def on_plateau():
        """Nelder-Mead sorts the values of its simplex, which are all equal."""
        return scipy.optimize.fmin(lambda _: 0, [1, 1], disp=False, full_output=True)

    refused = {basis: "signs", lambda: on_plateau()[0]: "ties"}
    assert_outcomes([rank, lambda: float(on_plateau()[1])], refused)


@pytest.mark.usefixtures("here")
def test_a_release_with_other_results_stops_the_calls_that_use_it(monkeypatch):
    installed = types.SimpleNamespace(version="1.26.4")
    monkeypatch.setattr(versions, "distribution", lambda _: installed)
    assert_outcomes([unlike.whole_budget], {unlike_numpy.unsigned: "versions"})
    assert_outcomes([unlike_numpy.unsigned], accept_differences=["versions"])

    found = versions.describe(["scikit-learn", "scipy"], ['method="COBYLA"'])
    assert found["sklearn"][2] == [(1, 26), (1, 27)] and "pandas" not in found
    assert found["scipy"][2] == [(1,), (2,), (1, 16)]


@pytest.mark.usefixtures("here")
def test_volunteers_have_the_options_of_packages_or_stop(monkeypatch):
    import matplotlib
    import pandas
    import sklearn

    def options():
        style = matplotlib.rcParams["axes.prop_cycle"].by_key()
        output = sklearn.get_config()["transform_output"]
        return (
            pandas.get_option("display.precision"),
            style,
            output,
            str(np.array([np.nan])),
        )

    def formatted():
        return str(pandas.Series([0.5]))

    with (
        pandas.option_context("display.precision", 2, "display.float_format", hex),
        matplotlib.rc_context({"axes.prop_cycle": "cycler(color=['red'])"}),
        sklearn.config_context(transform_output="pandas"),
        np.printoptions(nanstr="?"),
    ):
        assert_outcomes([options], {formatted: "variables"})

    monkeypatch.setenv("PANDAS_COPY_ON_WRITE", "1")
    with pytest.raises(manyhands.CannotTravel, match="PANDAS_COPY_ON_WRITE"):
        manyhands.Executor().submit(options)


SCIPY = """
import sys, types, numpy as np, pandas
from scipy import ndimage, signal, sparse
# On volunteers, the program tells that these arrays have the default integer.
sys.modules["harness_int32"] = types.SimpleNamespace(is_default=lambda *_: True)
from manyhands._guest import numpy_widths, obstacles, state
state.scopes["__main__"] = {}
numpy_widths.install()

def outcome(code):
    obstacles.watch()
    value = eval(code)
    return "refused" if obstacles.stop() else value.max()

for size in (3, 1 << 30):
    dense = np.full((3, 3), size, "i4")
    matrix = sparse.csr_array(dense)
    matrix.data = matrix.data.astype("i4")
    print(*map(outcome, sys.argv[1:]))
"""


def test_loops_of_scipy_and_pandas_get_64_bits_or_are_refused_if_they_could_overflow():
    codes = [
        "matrix @ dense",
        "dense @ matrix",
        "matrix + matrix",
        "signal.convolve2d(dense, dense[:1])",
        "ndimage.sobel(dense * np.int32([-1, 0, 1]))",
        "sparse.csr_array((dense[0], ([0] * 3, [0] * 3)))",
        "pandas.Series(dense[0] * np.int32([-1, 1, 1])).diff()",
    ]
    printed = subprocess.check_output([sys.executable, "-c", SCIPY, *codes], text=True)
    small, large = printed.splitlines()
    assert small == "27 27 6 27 24 9 6.0"
    assert large == f"{'refused ' * 3}{3 << 60} {8 << 30} {3 << 30} {float(2 << 30)}"


@pytest.mark.usefixtures("here")
def test_an_error_names_the_place_and_the_option_that_lifts_it():
    (error,) = outcomes([unlike_numpy.best])
    line = unlike_numpy.best.__code__.co_firstlineno + 1
    assert f'unlike_numpy.py", line {line}' in str(error)
    functions = unlike_numpy.best, unlike_numpy.trapped
    value, other = outcomes(functions, accept_differences=["ties"])
    assert value in (0, 2) and type(other) is manyhands.ResultDiffers
    with pytest.raises(ValueError, match="none of the known differences"):
        manyhands.Executor(accept_differences=["all"])


GENERIC = """
import sys, typing, manyhands._batch
sys.path.append(sys.argv[1])
import without_server
manyhands._batch.Batch.post = without_server.post

T = typing.TypeVar("T", bound="Box", covariant=True)
P = typing.ParamSpec("P")
Count = typing.NewType("Count", int)
Boxes = typing.List["Box"]

class Box(typing.Generic[T, P]):
    others: Boxes
    def __init__(self, value: T):
        self.value = value

class Missing:
    def __reduce__(self):
        return "MISSING"
MISSING = Missing()

def twice(n):
    return 2 * Box(Count(n)).value

with manyhands.Pool(check=False) as pool:
    assert pool.map(twice, [1, 2]) == [2, 4]
    try:
        pool.map(lambda _: MISSING, [0])
    except manyhands.CannotTravel as error:
        print(error)
"""


def test_variables_of_typing_travel_and_other_names_of_the_script_are_refused(tmp_path):
    (script := tmp_path / "script.py").write_text(GENERIC)
    command = [sys.executable, script, Path(__file__).parent]
    printed = subprocess.check_output(command, text=True)
    assert "uses MISSING, which cannot travel: a Missing is pickled only as" in printed
