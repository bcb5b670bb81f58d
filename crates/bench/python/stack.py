"""The analyses of `clients/python/tests/analyses.py`, as workloads of `cargo xtask bench`.

    stack.py NAME CALLS plain | dask | URL

It prints the numbers of all results as a JSON array. They must be equal within rounding.
"""

import json
import sys
from collections.abc import Callable

import numpy as np
from workloads import results

import analyses


def ode_fits(_call: int) -> object:
    return [
        [*fit["rates"], fit["cost"]] for fit in map(analyses.fit_ode, analyses.SEEDS)
    ]


def bootstraps(_call: int) -> object:
    tables = map(analyses.make_sales, analyses.SEEDS)
    return [analyses.bootstrap_groups(table).to_numpy() for table in tables]


def cross_validations(_call: int) -> object:
    return [list(analyses.cross_validate(seed).values()) for seed in analyses.SEEDS]


WORKLOADS: dict[str, Callable[[int], object]] = {
    "scipy": ode_fits,
    "pandas": bootstraps,
    "scikit-learn": cross_validations,
}

if __name__ == "__main__":
    name, calls, way = sys.argv[1:]
    # Without `fresh`, the measured job would reuse the results of the warm-up.
    options = {"packages": list(WORKLOADS), "python": "3.12", "fresh": True}
    options["accept_differences"] = ["versions"]
    values = results(WORKLOADS[name], range(int(calls)), way, **options)
    print(json.dumps(np.array(values).ravel().tolist()))
