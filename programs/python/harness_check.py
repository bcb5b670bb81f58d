"""Checks a newly linked program: its packages must import, and give known answers.

Each answer comes from native code, and together they use exceptions of C++, `longjmp`, callbacks
from Fortran, and data files.
"""

import importlib
import math
import sys
import warnings
from collections.abc import Callable
from io import BytesIO
from typing import Any

import harness

load: Callable[[str], Any] = importlib.import_module


def raises(kind: type[Exception], function: Callable[[], object]) -> bool:
    try:
        function()
    except kind:
        return True
    return False


def library() -> list[tuple[Any, float]]:
    zone = load("zoneinfo").ZoneInfo("Europe/Berlin")
    summer = load("datetime").datetime(2026, 7, 1, tzinfo=zone)
    database = load("sqlite3").connect(":memory:")
    return [
        (summer.utcoffset().seconds, 7200),
        (database.execute("select 6 * 7").fetchone()[0], 42),
        (load("bz2").decompress(load("bz2").compress(b"a"))[0], 97),
    ]


def numpy() -> list[tuple[Any, float]]:
    np = load("numpy")
    return [
        (np.linalg.det([[4, 1], [2, 3]]), 10),
        (np.fft.fft([1, 2, 3, 4])[1].imag, 2),
        (np.random.default_rng(1).random(), 0.5118216247002567),
        (raises(np.linalg.LinAlgError, lambda: np.linalg.inv(np.ones((2, 2)))), True),
        *numpy_hooks(np),
    ]


def numpy_hooks(np: Any) -> list[tuple[Any, float]]:
    """One case for each kind of hook of `harness_numpy`, which depend on numpy's structures."""
    large, square = np.full(4, 1 << 30), np.tri(32)
    return [
        ((large * 4)[0], 1 << 32),
        ((large << 2)[0], 1 << 32),
        ((large << (1 << 32))[0], 0),
        (np.int64(-8) >> (1 << 32), -1),
        (large[0] * 4, 1 << 32),
        (large.sum(), 1 << 32),
        (large @ large, 1 << 62),
        (large.dot(large), 1 << 62),
        (np.einsum("i->", large), 1 << 32),
        (np.arange(0, 4e9, 1e9, dtype=int)[3], 3e9),
        (np.array([1e12]).astype(int)[0], 1e12),
        (np.full(1000, 255, np.uint8).sum() ** 2, 255_000**2),
        (large.take(np.zeros(1, np.int64))[0], 1 << 30),
        (np.random.RandomState(1).randint(1 << 32), 1791095845),
        (raises(OverflowError, lambda: np.add.at(+large, [-1], large[:1])), True),
        (raises(OverflowError, lambda: np.copyto(+large, large * 4)), True),
        (raises(IndexError, lambda: large[large * 4]), True),
        (square.dot(square)[31, 1], 31),
        (np.matmul(square, square, dtype=np.float32)[31, 1], 31),
    ]


def scipy() -> list[tuple[Any, float]]:
    spatial = load("scipy.spatial")
    best = load("scipy.optimize").minimize(
        lambda x: (x[0] - 3) ** 2, [0], bounds=[(0, 2)]
    )
    return [
        (best.x[0], 2),
        (load("scipy.linalg").eigh([[2, 1], [1, 2]])[0][1], 3),
        (load("scipy.integrate").quad(math.sin, 0, math.pi)[0], 2),
        (load("scipy.special").betainc(2, 1, 0.5), 0.25),
        (raises(ValueError, lambda: load("scipy.io").mmread(BytesIO(b"a\n"))), True),
        (raises(spatial.QhullError, lambda: spatial.ConvexHull([[0, 0]] * 4)), True),
    ]


def pandas() -> list[tuple[Any, float]]:
    pd = load("pandas")
    table = pd.read_csv(BytesIO(b"key,value\na,1\nb,2\na,4\n"))
    return [
        (table.groupby("key")["value"].mean()["a"], 2.5),
        (pd.Timestamp("2026-07-01", tz="Europe/Berlin").tz_convert("UTC").hour, 22),
    ]


def sklearn() -> list[tuple[Any, float]]:
    points, values = [[0], [1], [2]], [1, 3, 5]
    line = load("sklearn.linear_model").LinearRegression().fit(points, values)
    tree = load("sklearn.tree").DecisionTreeRegressor().fit(points, values)
    return [(line.coef_[0], 2), (tree.predict([[1.1]])[0], 3)]


def matplotlib() -> list[tuple[Any, float]]:
    figure, file = load("matplotlib.figure").Figure(figsize=(1, 1)), BytesIO()
    figure.text(0, 0, "a")
    figure.savefig(file, format="png", dpi=20)
    return [(load("PIL.Image").open(file).width, 20)]


def contourpy() -> list[tuple[Any, float]]:
    contours = load("contourpy").contour_generator(z=[[0, 0], [2, 2]])
    answers = [(contours.lines(1)[0][0][1], 0.5)]
    # Its wheel for Python 3.12 cannot catch exceptions.
    if sys.version_info >= (3, 14):
        answers.append((raises(ValueError, lambda: contours.filled(2, 1)), True))
    return answers


# By the name of the package.
ANSWERS = {
    answers.__name__: answers
    for answers in (numpy, scipy, pandas, sklearn, matplotlib, contourpy)
}


def run(names: list[str]) -> None:
    """Ends the program with a message if a check fails."""
    warnings.simplefilter("ignore")
    for name in ["zoneinfo", *names]:
        try:
            load(name)
            answers = library() if name == "zoneinfo" else ANSWERS.get(name, list)()
        except Exception as error:  # noqa: BLE001
            harness.fail(f"{name} does not work: {type(error).__name__}: {error}")
        for found, expected in answers:
            if not math.isclose(found, expected, rel_tol=1e-9):
                harness.fail(f"{name} gives {found} instead of {expected}")
