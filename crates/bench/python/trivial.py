"""Prints the seconds that warm workers need for a small and a large map of trivial calls.

trivial.py SMALL LARGE dask | URL [RECOMPUTE]
"""

import statistics
import sys
import time
from collections.abc import Callable

# Calls of a first map, after which the volunteers have compiled Python.
WARM_UP = 500
# The small map counts with its median time.
ROUNDS = 5


def count_words(line: str) -> int:
    return len(line.split())


def measure(run: Callable[[list[str]], list[int]], small: int, large: int) -> None:
    def seconds(calls: int) -> float:
        lines = [str(number) for number in range(calls)]
        began = time.monotonic()
        if run(lines) != [1] * calls:
            raise SystemExit("the result is wrong")
        return time.monotonic() - began

    seconds(WARM_UP)
    print(statistics.median(seconds(small) for _ in range(ROUNDS)), seconds(large))


def main(small: int, large: int, way: str, recompute: int | None) -> None:
    if way == "dask":
        from dask.distributed import Client, LocalCluster

        with LocalCluster(dashboard_address=None) as cluster, Client(cluster) as client:

            def run(lines: list[str]) -> list[int]:
                return list(client.gather(client.map(count_words, lines, pure=False)))

            measure(run, small, large)
    else:
        import manyhands

        with manyhands.Pool(
            url=way, fresh=True, progress=False, recompute=recompute
        ) as pool:
            measure(lambda lines: pool.map(count_words, lines), small, large)


if __name__ == "__main__":
    recompute = int(sys.argv[4]) if sys.argv[4:] else None
    main(int(sys.argv[1]), int(sys.argv[2]), sys.argv[3], recompute)
