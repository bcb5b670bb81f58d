"""A module with locks, for test_auto_locks.py."""

import multiprocessing

UNUSED = multiprocessing.Lock()


class Log:
    lock = multiprocessing.Lock()


def append(n, *_):
    with Log.lock, open("results/log", "a") as log:
        print(n, file=log)
