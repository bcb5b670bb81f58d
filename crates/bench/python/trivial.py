"""Prints the median seconds that warm workers need for a small and a large map of trivial calls.

trivial.py SMALL ROUNDS LARGE ROUNDS dask | URL [RECOMPUTE]
"""

import functools
import statistics
import sys
import time
from collections.abc import Callable

# Calls of a first map, after which the volunteers have compiled Python.
WARM_UP = 500


def count_words(line: str) -> int:
    return len(line.split())


def measure(
    run: Callable[[list[str]], list[int]], loops: list[tuple[int, int]]
) -> None:
    """Each loop has the calls of a map, and the number of maps."""

    def seconds(calls: int) -> float:
        lines = [str(number) for number in range(calls)]
        began = time.monotonic()
        if run(lines) != [1] * calls:
            raise SystemExit("the result is wrong")
        return time.monotonic() - began

    seconds(WARM_UP)
    print(*(statistics.median(map(seconds, [calls] * maps)) for calls, maps in loops))


def main(loops: list[tuple[int, int]], way: str, recompute: int | None) -> None:
    if way == "dask":
        from dask.distributed import Client, LocalCluster

        with LocalCluster(dashboard_address=None) as cluster, Client(cluster) as client:

            def run(lines: list[str]) -> list[int]:
                return list(client.gather(client.map(count_words, lines, pure=False)))

            measure(run, loops)
    else:
        import manyhands

        base = functools.partial(
            manyhands.Pool, url=way, fresh=True, progress=False, recompute=recompute
        )
        # The volunteers leave Python's machine code in the cache, where a new pool finds it.
        with base() as first:
            first.map(count_words, ["first"])
        with base() as pool:
            measure(lambda lines: pool.map(count_words, lines), loops)


if __name__ == "__main__":
    small, small_maps, large, large_maps = map(int, sys.argv[1:5])
    recompute = int(sys.argv[6]) if sys.argv[6:] else None
    main([(small, small_maps), (large, large_maps)], sys.argv[5], recompute)
