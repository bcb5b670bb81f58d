"""Functions for test_auto_safety.py. Most misbehave only for 3, which is never a first probe."""

import collections
import contextlib
import csv
import datetime
import decimal
import functools
import logging
import os
import random
import signal
import sys
import time
import warnings

ROWS = []
TOTAL = 1e10
LOG = logging.getLogger(__name__)
DRAW = random.Random()


class Tally:
    count = 0


class Zone(datetime.tzinfo):
    def utcoffset(self, _):
        return datetime.timedelta(hours=1)


class Node:
    def __init__(self, number, following):
        self.number, self.next, self.near = number, following, {following}


CHAIN = functools.reduce(lambda last, n: Node(n, last), range(2000), None)


def is_remote():
    return "manyhands._auto" not in sys.modules


def appending(n):
    if n == 3:
        ROWS.append(n)
    return n


def assigning(n):
    global TOTAL
    if n == 3:
        TOTAL += 1
    return n


def counting(n):
    if n == 3:
        Tally.count += 1
    return n


def remembering(n, seen=[]):  # noqa: B006
    if n == 3:
        seen.append(n)
    return n


def rounding(n):
    if n == 3:
        decimal.getcontext().prec = 5
    return n


def extending(n):
    if n == 3:
        sys.path.append("plugins")
    return n


def registering(n):
    if n == 3:
        import registry

        registry.NAME = "three"
    return n


def exporting(n):
    if n == 3:
        os.environ["HAZARD"] = "3"
    return n


def changes():
    seen, digits = remembering.__defaults__[0], decimal.getcontext().prec
    outside = os.environ.get("HAZARD"), sys.path[-1]
    is_registered = hasattr(sys.modules.get("registry"), "NAME")
    return ROWS, TOTAL, Tally.count, seen, digits, outside, is_registered


def saving(n):
    if n == 3:
        with open("results/3", "w") as file:
            file.write(str(is_remote()))
    return n


def with_default(n):
    return collections.defaultdict(int, a=n) if n == 3 else {"a": n}


def with_twins(n):
    row = [n]
    return [row, row if n == 3 else [n]]


def with_zone(n):
    zone = Zone() if n == 3 else datetime.timezone.utc
    return datetime.datetime(2024, 3, 30, tzinfo=zone)


def fitting(n):
    try:
        if n == 3:
            warnings.warn("did not converge", RuntimeWarning, stacklevel=1)
    except RuntimeWarning:
        return -n
    return n


def trapping(n):
    import numpy

    if n == 3:
        with contextlib.suppress(FloatingPointError), numpy.errstate(all="raise"):
            return float(1 / numpy.float64(0))
    return float(n)


def recursing(n):
    @functools.cache
    def routes(k):
        return 1 if k < 2 else (routes(k - 1) + routes(k - 2)) % 1009

    try:
        return routes(200 if n == 3 else n)
    except Exception:  # noqa: BLE001
        return 1


def dating(n):
    return datetime.date.today().year if n == 3 else n


def timing_out(n):
    try:
        return n + signal.alarm(0) if n == 3 else n
    except AttributeError:
        return 1


def dividing(n):
    return n + os.cpu_count() if n == 3 else n


def smallest(n):
    return min([n] * (n != 3), default=sys.maxsize)


def following(n):
    node = CHAIN
    for _ in range(n):
        node = node.next
    return node.number


def rooting(n):
    return str(decimal.Decimal(n + 2).sqrt())


@functools.lru_cache
def square(n):
    return n * n


def ordinary(n):
    LOG.warning("call %d", n)
    print(n)
    return square(n % 2) + int(DRAW.random() + random.random() > 2)


def sleeping(n):
    time.sleep(0)
    return n


def searching(n):
    return [n + is_remote()] if n == 3 else []


def late(n):
    """Only the hit is compared, after volunteers have delivered wrong values above it."""
    return [n + is_remote()] if n == 1 else n + 100 * (is_remote() and n < 6)


def ranking(n):
    import numpy

    return int(numpy.argsort([n, 3])[-1] if n == 3 else n)


def vibrating(n):
    import numpy

    amplitude = numpy.linalg.eigh([[n, 1], [1, 0]])[1][0, 0]
    return round(float(amplitude if n == 3 else abs(amplitude)), 6)


def day_of(n):
    return datetime.date.fromtimestamp(n * 86400 - 1).isoformat()


def is_whole(n):
    return n + (sum([0.1] * 10 if n == 3 else [1]) >= 1)


def fields(n):
    try:
        return n + len(next(csv.reader(["a," + "x" * (200_000 if n == 3 else 5)])))
    except csv.Error:
        return 1


def tiny(n):
    return (1 + is_remote()) * 1e-12


def retyped(n):
    return float(n) if is_remote() else n


def reordered(n):
    return dict.fromkeys([n, -1][:: -1 if is_remote() else 1])


def default_integers(values):
    """As on a 32-bit machine, also if `without_server` runs the task."""
    import numpy

    return numpy.array(values, "int32" if is_remote() else "int64")


def counted(n):
    import numpy

    return default_integers([n, 100_000]), numpy.array([n], "int32")


def of_either_width(n):
    import numpy

    return default_integers([n]) if n % 2 else numpy.array([n], "int32")
