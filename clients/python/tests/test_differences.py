"""With `where="volunteers"`, a call has the value of this machine, or raises an error."""

import calendar
import csv
import decimal
import locale
import random
import subprocess
import sys
import time
from pathlib import Path

import pytest

import manyhands
import unlike
import unlike_numpy

server = pytest.mark.server
pytestmark = pytest.mark.filterwarnings("ignore:.* reads the clock")


def outcomes(functions, **options):
    """The value or the exception of each."""
    # One job, even if this process stalls.
    with manyhands.Executor(**options) as pool, pool._poster._changed:
        futures = list(map(pool.submit, functions))
    return [future.exception() or future.result() for future in futures]


def assert_as_at_home(*functions):
    assert outcomes(functions) == [function() for function in functions]


def assert_refused(topics):
    for (function, topic), error in zip(topics.items(), outcomes(topics)):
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
            assert_as_at_home(
                unlike.seventh,
                unlike.long_field,
                unlike.unlimited_fields,
                unlike.plain_module,
                unlike.whole_budget,
                unlike.harmless,
            )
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


def test_a_locale_is_refused(monkeypatch):
    monkeypatch.setattr(locale, "setlocale", lambda _: "de_DE.UTF-8")
    with pytest.raises(manyhands.CannotTravel, match="do not have the locale de_DE"):
        manyhands.Executor().submit(abs, 1)


@server
def test_the_date_cannot_reach_a_value_but_logs_and_durations_work():
    dated = unlike.age, unlike.days_left, unlike.is_recent, unlike.year
    assert_refused(dict.fromkeys([*dated, unlike.finished_at], "dates"))
    assert outcomes([unlike.logged, unlike.timed]) == [1, (True, True)]


@server
def test_the_widths_and_limits_of_the_sandbox_are_refused():
    narrow = unlike.hashed, unlike.packed, unlike.dumped, unlike.long_range
    assert_refused({**dict.fromkeys(narrow, "integers"), unlike.cores: "system"})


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
        assert pool.map(seed_and_draw, range(4)) == [*map(seed_and_draw, range(4))]


@server
def test_the_seeded_generator_of_a_module_is_refused():
    with manyhands.Pool(check=False) as pool:
        with pytest.raises(manyhands.ResultDiffers, match="the same numbers"):
            pool.map(unlike.draw, range(4))


@pytest.mark.usefixtures("anywhere")
def test_what_numpy_leaves_to_the_machine_is_refused():
    assert_as_at_home(unlike_numpy.ranked, unlike_numpy.spectrum)
    assert_refused(
        {
            unlike_numpy.best: "ties",
            unlike_numpy.nearest: "ties",
            unlike_numpy.ground_state: "signs",
            unlike_numpy.correlated: "signs",
            unlike_numpy.trapped: "float-errors",
        }
    )


@server
def test_default_integers_have_64_bits_or_are_refused():
    cases = unlike_numpy
    equal = cases.shortest, cases.parsed, cases.as_bytes, cases.unsigned, cases.waits
    assert_as_at_home(*equal)
    assert_refused(
        dict.fromkeys([cases.long_wait, cases.long_tail, cases.viewed], "integers")
    )
    (returned,) = outcomes([cases.counts])
    assert (returned["counts"] * 2).tolist() == [0, 2 * 10**9, 4 * 10**9]
    assert type(returned["total"]) is type(cases.counts()["total"])


SCIPY = """
import sys, types, numpy as np
from scipy import ndimage, signal, sparse
# On volunteers, the program tells that these arrays have the default integer.
sys.modules["harness_int32"] = types.SimpleNamespace(is_default=lambda *_: True)
from manyhands._guest import numpy_widths, obstacles, state
state.scopes["__main__"] = {}
numpy_widths.install()

def is_refused(code):
    obstacles.watch()
    eval(code)
    return bool(obstacles.stop())

for size in (3, 100_000, 1 << 30):
    dense = np.full((3, 3), size, "i4")
    matrix = sparse.csr_array(dense)
    print(*(int(is_refused(code)) for code in sys.argv[1:]), sep="")
"""


def test_loops_of_scipy_are_refused_only_if_they_could_overflow():
    products = "matrix @ dense", "signal.convolve2d(dense, dense)"
    products += ("ndimage.convolve(dense, weights=dense)",)
    command = [sys.executable, "-c", SCIPY, *products, "matrix + matrix", "matrix * 2"]
    printed = subprocess.check_output(command, text=True)
    assert printed.split() == ["00000", "11100", "11111"]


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
