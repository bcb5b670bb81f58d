"""Prints the seconds that a started local cluster of Dask needs for so many trivial tasks."""

import sys
import time


def count_words(line: str) -> int:
    return len(line.split())


def seconds(tasks: int) -> float:
    from dask.distributed import Client, LocalCluster

    with LocalCluster(dashboard_address=None) as cluster, Client(cluster) as client:
        client.gather(
            client.map(count_words, [f"first {number}" for number in range(100)])
        )
        lines = [str(number) for number in range(tasks)]
        began = time.monotonic()
        if sum(client.gather(client.map(count_words, lines))) != tasks:
            raise SystemExit("Dask has a wrong result")
        return time.monotonic() - began


if __name__ == "__main__":
    print(seconds(int(sys.argv[1])))
