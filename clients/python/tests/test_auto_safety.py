"""A volunteer's value is used only if the standard pool would have had the same.

With `eager`, the first of eight calls runs at home, and the last two are compared.
"""

import csv
import decimal
import functools
import multiprocessing as standard
import os
import pickle
import sys
import time
import warnings
from pathlib import Path

import joblib
import pytest

import hazards
import manyhands
from eager import counts
from manyhands import multiprocessing
from manyhands._auto import offer, placing

Pool = multiprocessing.get_context("fork").Pool
NUMBERS = list(range(8))
pytestmark = pytest.mark.usefixtures("fresh_report", "placed_eagerly")


@pytest.fixture(autouse=True)
def task_for_each_call(placed_eagerly, monkeypatch):
    monkeypatch.setattr(placing, "PIECE_S", 0)


def assert_usual(function, inputs=NUMBERS):
    """Pickles also show types, widths and shared parts."""
    runs = []
    for kind in (standard.get_context("fork").Pool, Pool):
        with kind(1) as pool:
            values = pool.map(function, inputs, 1)
            # The standard method, because `eager` would wait for more calls.
            changes = standard.pool.Pool.apply_async(pool, hazards.changes).get()
            runs.append((list(map(pickle.dumps, values)), changes))
    assert runs[1] == runs[0]


@pytest.mark.usefixtures("anywhere")
@pytest.mark.parametrize(
    ("function", "reason"),
    [
        (hazards.appending, "it changes hazards.ROWS"),
        (hazards.assigning, "it changes hazards.TOTAL"),
        (hazards.counting, "it changes hazards.Tally"),
        (hazards.remembering, "it changes hazards.remembering"),
        (hazards.rounding, "it changes the decimal context"),
        (hazards.extending, "it changes sys.path"),
    ],
)
def test_a_function_that_changes_its_state_stays_at_home(function, reason, capfd):
    assert_usual(function)
    assert capfd.readouterr().err.count(f"stays at home: {reason}") == 1


@pytest.mark.usefixtures("anywhere")
@pytest.mark.parametrize(
    ("function", "reason"),
    [
        (hazards.registering, "they load registry.NAME"),
        (hazards.exporting, "it changes the environment"),
        (hazards.with_default, "the default of a defaultdict cannot travel back"),
        (hazards.with_twins, "a list that occurs twice in one result"),
        (hazards.with_zone, "the time zone of a date cannot travel back"),
        (hazards.trapping, "it catches numpy's floating-point errors"),
        (hazards.ranking, "argsort meets equal items"),
        (hazards.vibrating, "the signs of the vectors from eigh"),
    ],
)
def test_only_the_unsafe_call_runs_at_home(function, reason, capfd):
    assert_usual(function)
    assert capfd.readouterr().err.count(reason) == 1 and counts()[1] >= 2


@pytest.mark.server
@pytest.mark.parametrize(
    ("function", "reason"),
    [
        (hazards.recursing, "RecursionError"),
        (hazards.dating, "it reads the clock"),
        (hazards.timing_out, "has no attribute 'alarm'"),
        (hazards.dividing, "it counts your machine's cores"),
    ],
)
def test_a_call_that_has_met_the_sandbox_runs_at_home(function, reason, capfd):
    assert_usual(function)
    assert capfd.readouterr().err.count(reason) == 1 and counts()[1] >= 2


@pytest.mark.usefixtures("anywhere")
def test_a_warning_that_a_filter_would_raise_is_raised_within_the_call():
    with warnings.catch_warnings():
        warnings.simplefilter("error", RuntimeWarning)
        with Pool(1) as pool:
            assert pool.map(hazards.fitting, NUMBERS, 1) == [0, 1, 2, -3, 4, 5, 6, 7]
    assert counts()[1] == 4


@pytest.mark.usefixtures("anywhere")
def test_a_file_is_written_at_home(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    os.mkdir("results")
    with Pool(1, outputs=["results"]) as pool:
        assert pool.map(hazards.saving, NUMBERS, 1) == NUMBERS
    assert Path("results/3").read_text() == "False" and counts()[1] == 4


@pytest.mark.usefixtures("anywhere")
def test_volunteers_take_the_settings_of_the_workers():
    with decimal.localcontext() as context:
        context.prec = 60
        assert_usual(hazards.rooting)
    assert counts()[1] == 5


@pytest.mark.usefixtures("anywhere")
@pytest.mark.parametrize("function", [hazards.day_of, hazards.is_whole, hazards.fields])
def test_volunteers_have_the_zone_the_sum_and_the_limits_of_home(function, request):
    request.addfinalizer(time.tzset)
    request.addfinalizer(
        functools.partial(csv.field_size_limit, csv.field_size_limit())
    )
    csv.field_size_limit(10**7)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("TZ", "Europe/Berlin")
        time.tzset()
        assert_usual(function)
    assert counts()[1] == 5


LATE = list(map(hazards.late, NUMBERS))


@pytest.mark.usefixtures("here")
@pytest.mark.parametrize("method", ["map", "imap", "executor"])
def test_remote_calls_run_again_at_home_after_a_comparison_has_failed(method, capfd):
    if method == "executor":
        with manyhands.Executor(1, where="auto") as pool:
            values = list(pool.map(hazards.late, NUMBERS))
    else:
        with Pool(1) as pool:
            values = list(getattr(pool, method)(hazards.late, NUMBERS, 1))
    assert values == LATE and counts()[:2] == (8, 0)
    assert "late(1) gives different results" in capfd.readouterr().err


@pytest.mark.usefixtures("here")
def test_values_that_were_handed_out_before_a_failed_comparison_are_named():
    with Pool(1) as pool, pytest.raises(manyhands.ResultDiffers) as raised:
        list(pool.imap_unordered(hazards.late, NUMBERS))
    assert raised.value.calls == (2, 3, 4, 5)
    assert "Their positions are 2 to 5." in str(raised.value)


def late_in_joblib(return_as):
    with manyhands.Executor(where="auto") as pool:
        options = {"batch_size": 1, "pre_dispatch": "all", "return_as": return_as}
        parallel = joblib.Parallel(2, pool.joblib(), **options)
        return list(parallel(map(joblib.delayed(hazards.late), NUMBERS)))


@pytest.mark.usefixtures("here")
@pytest.mark.parametrize("return_as", ["list", "generator"])
def test_joblib_runs_remote_calls_again_after_a_failed_comparison(return_as, capfd):
    assert late_in_joblib(return_as) == LATE and counts()[:2] == (8, 0)
    assert "late(1) gives different results" in capfd.readouterr().err


@pytest.mark.usefixtures("here")
def test_joblib_names_the_values_that_it_has_handed_out():
    with pytest.raises(manyhands.ResultDiffers) as raised:
        late_in_joblib("generator_unordered")
    assert raised.value.calls == (2, 3, 4, 5)


@pytest.mark.usefixtures("here")
def test_the_values_of_an_earlier_pool_are_named_too():
    with Pool(1) as pool:
        pool.map(hazards.late, range(10, 18), 1)
    with Pool(1) as pool, pytest.raises(manyhands.ResultDiffers) as raised:
        pool.map(hazards.late, [10] * 7 + [1], 1)
    assert raised.value.calls == (1, 2, 3, 4, 5)


@pytest.mark.server
def test_volunteers_have_the_largest_size_of_the_workers():
    with Pool(1) as pool:
        assert pool.map(hazards.smallest, NUMBERS, 1)[3] == sys.maxsize
    assert counts()[1] == 5


@pytest.mark.usefixtures("anywhere")
def test_a_long_chain_of_objects_keeps_nothing_at_home():
    assert_usual(hazards.following)
    assert counts()[1] == 5


@pytest.mark.usefixtures("anywhere")
@pytest.mark.parametrize("method", ["fork", "spawn", "forkserver"])
def test_caches_loggers_prints_and_generators_keep_nothing_at_home(method):
    with multiprocessing.get_context(method).Pool(1) as pool:
        assert pool.map(hazards.ordinary, range(1, 17, 2), 1) == [1] * 8
    assert counts() == (3, 5, 2)


@pytest.mark.usefixtures("here")
@pytest.mark.parametrize(
    ("function", "shown"),
    [
        (hazards.searching, "searching(3) gives different results"),
        (hazards.tiny, "volunteers:   2e-12"),
        (hazards.reordered, "volunteers:   the key -1"),
        (hazards.retyped, "volunteers:   a value of the type float"),
    ],
)
def test_hits_small_values_orders_and_types_are_compared(function, shown, capfd):
    assert_usual(function)
    assert shown in capfd.readouterr().err


@pytest.mark.usefixtures("here")
def test_a_share_of_the_later_calls_is_compared(monkeypatch):
    monkeypatch.setattr(offer, "ONE_IN", 1)
    assert_usual(hazards.sleeping)
    assert counts()[2] > offer.PROBES


@pytest.mark.usefixtures("anywhere")
def test_default_integers_are_widened_and_chosen_ones_are_not():
    with Pool(1) as pool:
        rows = pool.map(hazards.counted, NUMBERS, 1)
    assert {(str(a.dtype), str(b.dtype)) for a, b in rows} == {("int64", "int32")}
    assert [(a**2).sum() - 10**10 for a, _ in rows] == [n * n for n in NUMBERS]
    assert counts()[1] == 5


@pytest.mark.usefixtures("here")
def test_integers_that_may_have_either_width_stay_at_home(capfd):
    assert_usual(hazards.of_either_width)
    assert "either width" in capfd.readouterr().err and not counts()[1]
