"""Functions for test_auto.py."""

import contextlib
import functools
import glob
import os
import random
import sys
import time

from manyhands import multiprocessing

SCALE = 1
DRAW = random.Random(5)


def is_remote():
    return "manyhands._auto" not in sys.modules


def scaled(n):
    return n * SCALE


def set_scale(scale):
    global SCALE
    SCALE = scale


def logged(n):
    print(f"call {n}\n", end="", flush=True)
    if n == 1 and is_remote():
        raise multiprocessing.TimeoutError("only there")
    if n == 2:
        with open("results/log", "a") as log:
            log.write(f"{n}\n")
    if n == 4:
        print("past any redirection", file=sys.__stdout__, flush=True)
    return len(glob.glob("data/*")) if n == 3 else n


def differing(n):
    return [n, random.random() + is_remote()]


def drawn(_):
    numbers = [random.random(), DRAW.random(), random.Random().random()]
    random.seed()
    return [*numbers, random.random()]


def unreturnable(n):
    return slice(n)


@functools.cache
def has_file():
    return os.path.exists("3")


def cached(n):
    return n if n > 3 else n * has_file()


def deleting(n):
    with contextlib.suppress(FileNotFoundError):
        os.remove(str(n))
    return n


def spawning(n):
    if n == 3:
        import subprocess

        with contextlib.suppress(OSError):
            subprocess.run(["rm", "3"])
    return n


def shelling(n):
    if n == 3:
        os.system("rm -f 3")
    return n


def open_log():
    global LOG
    LOG = open("results/log", "w", buffering=1)


def writing(n):
    print(n, file=LOG)


def timed(_):
    return time.monotonic() > 0


def with_program(n):
    if not is_remote():
        os.system("exit")
    return n
