"""pandas, scipy, scikit-learn and other native packages, without a server."""

import datetime
import importlib
import json
import pickle
import sys
from pathlib import Path

import joblib
import numpy as np
import pandas as pd
import pytest
import sklearn
from scipy import optimize, sparse, stats
from scipy.special import gamma
from scipy.stats import norm
from sklearn.compose import make_column_transformer
from sklearn.linear_model import LogisticRegression, Ridge
from sklearn.model_selection import GridSearchCV, RepeatedKFold, cross_val_score
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import StandardScaler

import manyhands
import without_server
from manyhands import _batch, _job_files
from manyhands._capture import package_plan
from manyhands._capture.pickling import Pickles
from manyhands._check import differences
from manyhands._guest import loading
from manyhands._guest.values import encode
from manyhands._results import answers

DAYS = pd.date_range("2026-03-28", periods=3, freq="D", tz="Europe/Berlin", name="day")
FRAME = pd.DataFrame(
    {
        "small": np.array([1, 2, 3], "u1"),
        "text": ["a", None, "众"],
        "string": pd.array(["a", None, "c"], "string"),
        "objects": [1, (2, "b"), None],
        "nullable": pd.array([1 << 60, None, 3], "Int64"),
        "flag": pd.array([True, None, False], "boolean"),
        "grade": pd.Categorical(["b", None, "a"], ["b", "a", "z"], ordered=True),
        "bin": pd.cut([1, 5, 9], 2),
        "when": DAYS.as_unit("ms"),
        "naive": np.array([0, "NaT", 5], "M8[s]"),
        "span": pd.to_timedelta([1, None, 3], "s"),
        "month": pd.period_range("2026-01", periods=3, freq="M"),
    },
    index=DAYS,
)
FRAME.attrs["unit"] = {"small": "kg"}
TABLES = [
    FRAME,
    FRAME.iloc[:0],
    FRAME[[]],
    FRAME.set_index(["grade", "text", "when"]),
    pd.DataFrame([[1, 2.5, 3]], columns=pd.Index(["a", "a", 0], name="twice")),
    pd.DataFrame(np.eye(4), columns=pd.MultiIndex.from_product([range(2), ["x", "y"]])),
    pd.Series([0.5, np.nan], pd.RangeIndex(10, 0, -5), name=("a", 1)),
    pd.Series([datetime.datetime(2026, 1, 1)], dtype=object),
    pd.bdate_range("2026-01-01", periods=4, freq="C", holidays=["2026-01-02"]),
    pd.date_range("2026-01-01", periods=2, freq="2QE-NOV", tz="+05:30"),
    pd.timedelta_range(0, periods=2, freq="90min"),
    pd.Index([(1, 2), (3,)], tupleize_cols=False),
]
SCALARS = [
    *(pd.NA, pd.NaT, pd.Timedelta(1, "ns"), pd.Period("2026Q1"), pd.Int8Dtype()),
    pd.Timestamp("2026-10-25 01:30", tz="UTC").tz_convert("Europe/Berlin"),
    pd.Interval(pd.Timestamp(0), pd.Timestamp(1), "both"),
    pd.DateOffset(months=2),
]
MATRICES = [
    getattr(sparse, f"{name}_{end}")(np.array([[0, 1.5, 0, 0], [2, 0, 0, 3]], "f4"))
    for name in ("bsr", "coo", "csc", "csr", "dia", "dok", "lil")
    for end in ("array", "matrix")
]
DRAW = np.random.default_rng(1)
X = DRAW.normal(size=(40, 3))
Y = X @ [1, 2, 0] + DRAW.normal(size=40)


def received(value):
    answer = json.dumps({"value": value}).encode()
    return answers.value_of(answer, None, Pickles())


def sent(value):
    return pickle.loads(Pickles().dumps(value, "it"))


def assert_same(back, value):
    assert type(back) is type(value)
    if isinstance(value, pd.DataFrame):
        pd.testing.assert_frame_equal(back, value, check_exact=True)
        assert back.attrs == value.attrs
    elif isinstance(value, pd.Series):
        pd.testing.assert_series_equal(back, value, check_exact=True)
    elif isinstance(value, pd.Index):
        pd.testing.assert_index_equal(back, value)
        assert getattr(back, "freq", None) == getattr(value, "freq", None)
    elif sparse.issparse(value):
        np.testing.assert_array_equal(back.toarray(), value.toarray(), strict=True)
    else:
        assert repr(back) == repr(value)


@pytest.fixture
def pool(monkeypatch):
    monkeypatch.setattr(_batch.Batch, "post", without_server.post)
    with manyhands.Executor() as pool:
        yield pool


def test_values_travel_both_ways_and_packages_work_in_tasks(pool):
    arrays = np.arange(8).reshape(2, 2, 2).transpose(1, 0, 2), np.array([1], "M8[D]")
    values, frozen = [*TABLES, *SCALARS, *MATRICES, *arrays], norm(1, scale=2)
    model = make_pipeline(StandardScaler().set_output(transform="pandas"), Ridge(5))
    folds, cdf, special = (
        RepeatedKFold(n_splits=2, n_repeats=2, random_state=1),
        norm,
        gamma,
    )
    x, y = X, Y

    def work(given):
        numbers = cross_val_score(model, x, y, cv=folds), cdf.cdf(1), frozen.mean()
        fit = optimize.minimize(lambda at: (at[0] - 2) ** 2, [0.0], bounds=[(-5, 5)])
        tests = stats.ttest_1samp(y, 0), stats.linregress(x[:, 0], y)
        scaled = model[0].fit_transform(x)
        return {"nested": given}, values, (*numbers, special(5)), fit, tests, scaled

    nested, shared, numbers, fit, (test, line), scaled = pool.submit(
        work, values
    ).result()
    for value, *both in zip(values, nested["nested"], shared, strict=True):
        for back in both:
            assert_same(back, value)
    expected = work([])
    assert np.hstack(numbers) == pytest.approx(np.hstack(expected[2]))
    assert type(fit) is optimize.OptimizeResult and fit.x == pytest.approx([2])
    assert fit.hess_inv.todense().shape == (1, 1)
    assert (*test, test.df) == pytest.approx((*expected[4][0], 39))
    copy = pickle.loads(pickle.dumps(line))
    assert copy.intercept_stderr == pytest.approx(expected[4][1].intercept_stderr)
    assert list(scaled.columns) == ["x0", "x1", "x2"]


def test_the_searches_of_sklearn_score_in_tasks_and_refit_here(pool):
    scaler = make_column_transformer((StandardScaler(), [0, 1]))
    search = GridSearchCV(
        make_pipeline(scaler, Ridge()), {"ridge__alpha": [0.1, 99]}, scoring="r2", cv=2
    )
    expected = search.fit(X, Y).cv_results_["mean_test_score"]
    with joblib.parallel_config(backend=pool.joblib()):
        search.fit(pd.DataFrame(X), pd.Series(Y))
    assert search.cv_results_["mean_test_score"] == pytest.approx(expected)
    assert search.best_estimator_[-1].alpha == 0.1
    assert sum(sum(job.calls_per_task) for job in pool.jobs) == 4


def test_pickles_name_nothing_private_and_no_default_of_a_package():
    values = [TABLES, SCALARS, MATRICES, LogisticRegression(C=2), optimize.minimize]
    pickled = Pickles().dumps([*values, norm, gamma], "it")
    for part in b"pandas.core pandas._ scipy.sparse ._minimize ._logistic lbfgs ._ufuncs".split():
        assert part not in pickled


def test_the_results_of_statistical_tests_can_be_saved_and_sent_again():
    for value in stats.linregress(X[:, 0], Y), stats.shapiro(Y):
        result = received(encode(value))
        # Tasks do not have the modules that decode results.
        assert b"_decoding" not in Pickles().dumps(result, "it")
        for back in pickle.loads(pickle.dumps(result)), received(encode(sent(result))):
            assert back._asdict() == value._asdict()


def test_a_fitted_estimator_needs_the_same_version(monkeypatch):
    model = make_pipeline(Ridge()).fit(X, Y)
    assert (sent(model).predict(X) == model.predict(X)).all()
    pickled = Pickles().dumps(model, "it")
    monkeypatch.setattr(sklearn, "__version__", "0.1")
    with pytest.raises(
        loading.OtherVersion, match="fitted Ridge .* fit it in the function"
    ):
        pickle.loads(pickled)


def test_what_cannot_travel_is_named():
    from matplotlib.figure import Figure

    class Table(pd.DataFrame):
        pass

    for value, named in [
        (
            pd.DataFrame({"few": pd.arrays.SparseArray([0, 1])}),
            "column 'few' .* Sparse",
        ),
        (pd.DataFrame({"long": np.ones(1, "g")}), "column 'long'"),
        (FRAME.groupby("small"), "DataFrameGroupBy"),
        (Table(), "Table"),
    ]:
        with pytest.raises(manyhands.CannotTravel, match=named):
            sent(value)
        with pytest.raises(TypeError, match=named):
            encode(value)
    for value, advice in [(Ridge(), "its scores"), (Figure(), "savefig.* outputs=")]:
        with pytest.raises(TypeError, match=advice):
            encode([value])


def test_the_frames_and_matrices_of_a_liar_are_refused():
    def array(*items):
        return encode(np.array(items, "i8"))

    endless, one = encode(range(10**15)), encode(np.ones(1))
    lazy, pair = ["pandas", "RangeIndex", endless, None], encode(pd.Index([1, 2]))
    square, empty = ["tuple", 2, 2], encode(np.ones(0))
    for value in [
        ["sparse", "csr_array", square, one, array(2), array(0, 1, 1)],
        ["sparse", "csc_array", square, one, array(-1), array(0, 1, 1)],
        ["sparse", "csr_array", square, empty, array(), array(0, 99, 0)],
        ["sparse", "lil_array", ["tuple", 10**10, 1], empty, array(), array(0)],
        ["sparse", "coo_array", square, one, array(0), array(2)],
        ["sparse", "dia_array", square, encode(np.ones((1, 2))), array(2**31 - 1)],
        ["sparse", "load_npz", square, one],
        ["pandas", "Series", endless, ["dict"], lazy, None, True],
        ["pandas", "DataFrame", ["list", one], ["dict"], lazy, pair, True],
        ["pandas", "Categorical", array(2), pair, False],
        ["pandas", "Categorical", array(0), lazy, False],
        ["pandas", "MultiIndex", ["list", pair], ["list", array(-2)], ["list", None]],
        ["pandas", "IntervalArray", lazy, lazy, "left"],
        ["pandas", "Index", encode(np.array(["\x1b"])), None, None],
        ["pandas", "offset", "CDay", 1, False, ["dict", ["holidays", endless]]],
        ["pandas", "read_pickle", "file"],
        ["fields", "scipy.stats", "A", 0, ["dict", ["_repr_html_", 1]]],
    ]:
        with pytest.raises(manyhands.Error, match="not in the format"):
            received(value)
    with pytest.raises(TypeError, match="time zone"):
        received([*encode(pd.Timestamp(0))[:-1], "dateutil//dev/zero"])
    no_columns = [
        "pandas",
        "DataFrame",
        ["list"],
        ["dict"],
        lazy,
        encode(pd.Index([])),
        True,
    ]
    assert received(no_columns).shape == (10**15, 0)


def test_a_result_imports_no_package_that_the_script_has_not(monkeypatch):
    encoded = {"pandas": encode(FRAME), "scipy": encode(MATRICES[0])}
    fit = encode(optimize.OptimizeResult(x=1))
    for package, value in encoded.items():
        monkeypatch.delitem(sys.modules, package)
        with pytest.raises(TypeError, match=f"add `import {package}`"):
            received(value)
    monkeypatch.delitem(sys.modules, fit[1])
    assert received(fit).x == 1 and fit[1] not in sys.modules


def test_the_check_compares_frames_and_matrices_within_its_tolerance():
    def place(ours, theirs):
        found = differences.first_difference(encode(ours), encode(theirs))
        return found and found.place

    table = FRAME.assign(x=[1.0, 2, 3], y=pd.array([1.0, None, 3], "Float64"))
    close = table.assign(x=table.x + 1e-12, y=table.y + 1e-12).astype({"small": "i4"})
    assert place(table, close) is None
    assert place([table], [close.assign(x=[1, 2.1, 3])]) == "[0]['x'].iloc[1]"
    assert place(table, close.assign(y=table.x)) == "['y'].iloc[1]"
    assert place(table.x, table.x.shift(1, "D")) == ".index[0]"
    matrix = sparse.csr_array([[0, 1.0], [0, 0]])
    assert place(matrix, sparse.csr_array([[1e-12, 1], [0, 0]])) is None
    assert place(matrix, sparse.csr_array([[0, 1], [0.5, 0]])) == "[1, 0]"
    fits = [optimize.OptimizeResult(nfev=n, x=x) for n, x in [(1, 1.0), (2, 1.1)]]
    assert place(*fits) == ".x"


STUDY = """
import matplotlib.pyplot as plt, numba, pandas as pd
import scipy.stats
from sklearn import ensemble

class Model:
    def run(self, table: pd.DataFrame): return helper(1)
    def plot(self): plt.plot()

def helper(plt): return plt
def run(): return Model().run(None)
def draw(): Model().plot()
def test(): return scipy.stats.norm, ensemble
def late():
    from PIL import Image
def optional():
    try: import pandas
    except ImportError: pass
@numba.njit
def fast(): pass

if __name__ == "__main__":
    helper = pd.DataFrame()
"""
# The attributes are those of numba/core/dispatcher.py. Installing numba would take too long.
NUMBA = """
import functools
class CPUDispatcher:
    def __init__(self, function, options):
        self.py_func, self.targetoptions = function, options
        functools.update_wrapper(self, function)
    def __call__(self, *args): return self.py_func(*args)
def jit(**options): return lambda function: CPUDispatcher(function, options)
njit = jit(nopython=True)
"""


@pytest.fixture
def study(tmp_path, monkeypatch):
    (tmp_path / "study.py").write_text(STUDY)
    (tmp_path / "numba.py").write_text(NUMBA)
    monkeypatch.syspath_prepend(tmp_path)
    yield importlib.import_module("study")
    del sys.modules["study"], sys.modules["numba"]


def job_of(function, folder, **options):
    """The flags for Python, and the modules that the job's script names."""
    batch = manyhands.Executor(**options)._poster._batch_of(function, [()], None)
    flags = _job_files.write_for_command(batch, folder)
    lines = (folder / "manyhands_job.py").read_text().splitlines()
    return (
        [one for one in flags if one.startswith(("--with", "--python", "--wheels"))],
        [one.split()[-1] for one in lines if one.startswith("if False")],
    )


def test_only_the_native_packages_that_calls_reach_are_sent(
    study, tmp_path, monkeypatch
):
    monkeypatch.delenv("MANYHANDS_WHEELS", raising=False)
    frame = pd.DataFrame([[0.5]])
    for number, (function, packages, modules) in enumerate(
        [
            (study.run, "", "study"),
            (lambda: study.run(), "", "study"),
            (study.optional, "", "study"),
            (study.fast, "", "study"),
            (study.draw, "matplotlib", "matplotlib matplotlib.pyplot study"),
            (study.Model().plot, "matplotlib", "matplotlib matplotlib.pyplot study"),
            (study.late, "pillow", "PIL PIL.Image study"),
            (
                study.test,
                "scikit-learn scipy",
                "scipy scipy.stats sklearn sklearn.ensemble study",
            ),
            (lambda: frame, "numpy pandas", "numpy pandas"),
        ]
    ):
        flags = [f"--with={one}" for one in packages.split()]
        given, named = job_of(function, tmp_path / str(number))
        # The pickles of arrays name other modules in each version of numpy.
        named = [one for one in named if not one.startswith("numpy.")]
        assert (given, named) == (flags, modules.split())


def test_options_and_pins_of_the_user_reach_the_command(study, tmp_path):
    packages = ["scipy==1.14.1", "pandas", "numba"]
    options = {"packages": packages, "python": "3.12", "wheels": "wheels"}
    assert job_of(study.run, tmp_path / "job", **options)[0] == [
        "--with=pandas",
        "--with=scipy==1.14.1",
        "--python=3.12",
        f"--wheels={Path.cwd() / 'wheels'}",
    ]
    assert package_plan.advice("scipy") == 'To send it, pass packages=["scipy"].'


def test_a_refused_package_is_named_with_its_import(study, monkeypatch):
    refusal = {"kind": "usage", "message": "Pillow has no wheel for volunteers."}
    without_server.play_lines([refusal], monkeypatch)
    with pytest.raises(
        manyhands.Error, match=r'use pillow \(File ".*study.py", line 15\)'
    ):
        manyhands.Executor().start(lambda _: study.late(), [1])


def test_a_pure_package_on_scipy_is_installed_if_it_is_used(tmp_path, monkeypatch):
    info = tmp_path / "on_scipy-1.dist-info"
    info.mkdir()
    (info / "METADATA").write_text("Name: on-scipy\nVersion: 1\nRequires-Dist: scipy\n")
    monkeypatch.syspath_prepend(tmp_path)
    assert package_plan.Plan(["on-scipy==1"], [], ["on-scipy"]).requirements == [
        "on-scipy==1"
    ]
    assert package_plan.Plan(["on-scipy==1"], [], []).requirements == []


def test_a_compiled_function_travels_as_source_with_its_decorator(study, monkeypatch):
    pickles = Pickles()
    pickled = pickles.dumps(study.numba.njit(lambda x: x + 1), "it")
    monkeypatch.setattr(loading, "definitions", pickles.definitions)
    monkeypatch.setattr(loading, "built", {})
    back = pickle.loads(pickled)
    assert (back(1), back.targetoptions) == (2, {"nopython": True})
    assert b"CPUDispatcher" not in pickled
