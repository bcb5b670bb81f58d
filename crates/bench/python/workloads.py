"""Python's workloads of `cargo xtask bench workloads`, as one `map` in three ways.

    workloads.py NAME CALLS plain | dask | URL

It prints the results, which must be equal in all three.
"""

import random
import sys
from collections.abc import Callable
from typing import Any


def queue(seed: int, customers: int = 400_000) -> float:
    """Mean wait at four desks that are busy nine tenths of the time."""
    import simpy

    draw, world, waits = random.Random(seed), simpy.Environment(), []
    desks = simpy.Resource(world, 4)

    def customer() -> Any:
        came = world.now
        with desks.request() as turn:
            yield turn
            waits.append(world.now - came)
            yield world.timeout(draw.expovariate(1))

    def door() -> Any:
        for _ in range(customers):
            world.process(customer())
            yield world.timeout(draw.expovariate(3.6))

    world.process(door())
    world.run()
    return round(sum(waits) / customers, 6)


def zeta_zeros(seed: int, count: int = 20) -> list[str]:
    import mpmath

    with mpmath.workdps(30):
        return [str(mpmath.zetazero(100 + seed * count + n)) for n in range(count)]


def integrals(seed: int, count: int = 8) -> list[str]:
    import sympy

    x = sympy.Symbol("x")
    terms = [
        x ** (2 + n % 2) * sympy.exp((seed * count + n + 1) * x) * sympy.sin(x)
        for n in range(count)
    ]
    return [str(sympy.integrate(term, x)) for term in terms]


def primes(seed: int, count: int = 600_000) -> int:
    """A plain loop over integers."""
    found = 0
    for number in range(seed + 2, seed + count):
        divisor = 2
        while divisor * divisor <= number and number % divisor:
            divisor += 1
        found += divisor * divisor > number
    return found


def arrays(seed: int, rounds: int = 100) -> float:
    """Diffusion on a grid, random walks and their spectrum."""
    import numpy as np

    draw, total = np.random.default_rng(seed), 0.0
    for _ in range(rounds):
        grid = draw.random((400, 400))
        for _ in range(40):
            around = grid[2:, 1:-1] + grid[:-2, 1:-1] + grid[1:-1, 2:] + grid[1:-1, :-2]
            grid[1:-1, 1:-1] = around / 4
        walks = np.exp(draw.normal(size=(2000, 256)).cumsum(axis=1) / 100)
        total += float(grid.mean() + np.abs(np.fft.rfft(walks)).mean())
    return round(total, 6)


WORKLOADS: dict[str, Callable[[int], object]] = {
    "simpy": queue,
    "mpmath": zeta_zeros,
    "sympy": integrals,
    "integers": primes,
    "numpy": arrays,
}


def results(
    function: Callable[[int], object], calls: range, way: str, **options: Any
) -> list[object]:
    """`options` are those of `manyhands.Executor`."""
    if way == "plain":
        return list(map(function, calls))
    if way == "dask":
        from dask.distributed import Client, LocalCluster

        with LocalCluster(dashboard_address=None) as cluster, Client(cluster) as client:
            return list(client.gather(client.map(function, calls)))
    import manyhands

    # Only the volunteers are measured.
    with manyhands.Executor(way, recompute=0, **options) as pool:
        return list(pool.map(function, calls))


if __name__ == "__main__":
    print(results(WORKLOADS[sys.argv[1]], range(int(sys.argv[2])), sys.argv[3]))
