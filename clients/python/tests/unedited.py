"""A user's script that knows nothing of Manyhands. It prints where its calls have run."""

import multiprocessing
import sys
from concurrent.futures import ProcessPoolExecutor
from multiprocessing.pool import ThreadPool

from joblib import Parallel, delayed

PREFIX = ""


def set_prefix(prefix: str) -> None:
    global PREFIX
    PREFIX = prefix


def place(_: int) -> str:
    return PREFIX + sys.platform


if __name__ == "__main__":
    print(*sys.argv[1:])
    with multiprocessing.Pool(2, set_prefix, ["pool:"]) as pool:
        with ProcessPoolExecutor(2, None, set_prefix, ("executor:",)) as executor:
            results, future = pool.imap(place, [0]), executor.submit(place, 0)
            print(*Parallel(n_jobs=2)([delayed(place)(0)]), *results, future.result())
    with ThreadPool(1) as threads:
        print(threads.apply(place, [0]), *Parallel()([delayed(place)(0)]))
