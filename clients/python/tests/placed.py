"""Functions for test_auto.py."""

import glob
import os
import random
import sys
import time

from manyhands import multiprocessing

SCALE = 1
DRAW = random.Random(5)


def is_remote():
    return "manyhands_job" in sys.modules


def scaled(n):
    return n * SCALE


def set_scale(scale):
    global SCALE
    SCALE = scale


def logged(n):
    print(f"call {n}\n", end="", flush=True)
    with open("results/log", "a") as log:
        log.write(f"{n}\n")
    if n == 1 and is_remote():
        raise multiprocessing.TimeoutError("only there")
    if n == 2:
        open("stray", "w").close()
    return len(glob.glob("data/*")) if n == 3 else n


def differing(n):
    return [n, random.random() + is_remote()]


def drawn(_):
    numbers = [random.random(), DRAW.random(), random.Random().random()]
    random.seed(os.getpid() + time.time_ns())
    return [*numbers, random.random()]


def unreturnable(n):
    return slice(n)


def with_program(n):
    if not is_remote():
        os.system("exit")
    return n
