"""Three analyses with scipy, pandas and scikit-learn, on seeded synthetic data.

`python analyses.py URL` runs them on the volunteers of a server, and compares the results with
those of this machine.
"""

import sys
from typing import Any

import numpy as np
import pandas as pd
from scipy import integrate, optimize
from sklearn.ensemble import RandomForestClassifier
from sklearn.linear_model import LogisticRegression
from sklearn.model_selection import StratifiedKFold, cross_val_score
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import StandardScaler

import manyhands

SEEDS = (1, 2, 3)


def fit_ode(seed: int) -> dict[str, Any]:
    """Fits the four rates of a predator-prey model to noisy counts."""
    times = np.linspace(0, 20, 80)

    def solve(rates: Any) -> Any:
        birth, predation, death, growth = rates

        def change(_: float, state: Any) -> list[float]:
            prey, hunters = state
            return [
                prey * (birth - predation * hunters),
                hunters * (growth * prey - death),
            ]

        return integrate.solve_ivp(
            change, (0, times[-1]), [10, 5], t_eval=times, rtol=1e-8, atol=1e-10
        ).y

    noise = np.random.default_rng(seed).normal(0, 0.3, (2, len(times)))
    counts = solve([1.1, 0.4, 0.4, 0.1]) + noise
    fit = optimize.least_squares(
        lambda rates: (solve(rates) - counts).ravel(), [1.0, 0.38, 0.43, 0.11]
    )
    return {"rates": fit.x, "cost": float(fit.cost)}


def make_sales(seed: int, rows: int = 3000) -> pd.DataFrame:
    """The input of `bootstrap_groups`."""
    draw = np.random.default_rng(seed)
    regions = ["east", "north", "south", "west"]
    return pd.DataFrame(
        {
            "region": pd.Categorical.from_codes(draw.integers(0, 4, rows), regions),
            "channel": np.array(["shop", "web"])[draw.integers(0, 2, rows)],
            "amount": draw.lognormal(3, 0.8, rows),
        },
        index=pd.date_range("2026-01-01", periods=rows, freq="h", tz="UTC"),
    )


def bootstrap_groups(sales: pd.DataFrame, rounds: int = 300) -> pd.DataFrame:
    """The median amount of each region and channel, with a 95 % interval."""
    draw = np.random.default_rng(0)

    def medians(table: pd.DataFrame) -> pd.Series:
        return table.groupby(["region", "channel"], observed=True)["amount"].median()

    samples = (
        sales.iloc[draw.integers(0, len(sales), len(sales))] for _ in range(rounds)
    )
    estimates = pd.concat(map(medians, samples), axis=1)
    return pd.DataFrame(
        {
            "median": medians(sales),
            "low": estimates.quantile(0.025, axis=1),
            "high": estimates.quantile(0.975, axis=1),
        }
    )


def cross_validate(seed: int, n_jobs: int | None = None) -> dict[str, Any]:
    """The area under the ROC curve of two classifiers, in each of five folds."""
    draw = np.random.default_rng(seed)
    features = draw.normal(size=(800, 12))
    signal = features[:, 0] + features[:, 1] * features[:, 2] - 0.5 * features[:, 3]
    labels = signal + draw.normal(0, 0.5, len(signal)) > 0
    models = {
        "linear": make_pipeline(StandardScaler(), LogisticRegression(tol=1e-8)),
        # Large leaves avoid equally good splits, between which rounding would decide.
        "forest": RandomForestClassifier(40, min_samples_leaf=10, random_state=seed),
    }
    folds = StratifiedKFold(5, shuffle=True, random_state=seed)
    return {
        name: cross_val_score(
            model, features, labels, cv=folds, scoring="roc_auc", n_jobs=n_jobs
        )
        for name, model in models.items()
    }


def assert_close(ours: Any, theirs: Any) -> None:
    if isinstance(ours, pd.DataFrame):
        pd.testing.assert_frame_equal(theirs, ours, rtol=1e-9)
    else:
        assert ours.keys() == theirs.keys()
        for name in ours:
            np.testing.assert_allclose(theirs[name], ours[name], 1e-5, err_msg=name)


def main(url: str, **options: Any) -> None:
    """`options` are those of `manyhands.Pool`."""
    analyses = [
        (fit_ode, SEEDS),
        (bootstrap_groups, [make_sales(seed) for seed in SEEDS]),
        (cross_validate, SEEDS),
    ]
    # With the same packages, the three jobs share one program.
    options = {"packages": ["pandas", "scikit-learn", "scipy"], **options}
    # The tested set is older than the packages of this machine.
    options["accept_differences"] = ["versions"]
    with manyhands.Pool(url=url, check=False, **options) as pool:
        for analysis, inputs in analyses:
            for given, result in zip(inputs, pool.map(analysis, inputs), strict=True):
                assert_close(analysis(given), result)
            print(f"{analysis.__name__}: equal within rounding")
        # A task has no threads or processes, so its folds run one after the other.
        assert_close(cross_validate(1), pool.apply(cross_validate, (1, 4)))


if __name__ == "__main__":
    main(sys.argv[1])
