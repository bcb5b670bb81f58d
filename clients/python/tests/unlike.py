"""Functions for test_differences.py, which plain volunteers would compute differently."""

import argparse
import array
import calendar
import csv
import datetime
import decimal
import enum
import functools
import glob
import io
import logging
import os
import pathlib
import random
import struct
import sys
import time
import types

NO_LIMIT = sys.maxsize
SEEDED = random.Random(42)
# Around the changes of clocks in Berlin and New York in 2025, and long before and after.
STAMPS = [1_741_503_600, 1_743_296_400, 1_761_440_400, 1_762_063_200, -(10**8), 1 << 32]


def local_times(stamp):
    moment = datetime.datetime.fromtimestamp(stamp + 0.25)
    fields = time.localtime(stamp)
    return [
        datetime.date.fromtimestamp(stamp),
        (moment.isoformat(), moment.fold, moment.timestamp()),
        (moment.astimezone().isoformat(), moment.astimezone().tzname()),
        moment.astimezone(datetime.timezone.utc),
        datetime.datetime.strptime("2025-07-01", "%Y-%m-%d").timestamp(),
        (tuple(fields), fields.tm_zone, time.mktime(fields), time.ctime(stamp)),
        (time.timezone, time.tzname),
    ]


def whole_budget():
    return sum([0.1] * 10), sum([[1], [2]], []), sum(iter([1, 2]), start=0.5)


def long_field():
    return len(next(csv.reader(io.StringIO("a," + "x" * 200_000))))


def unlimited_fields():
    csv.field_size_limit(csv.field_size_limit(sys.maxsize))
    return NO_LIMIT


def plain_module():
    import colorsys

    return type(colorsys) is type(sys) is types.ModuleType


def seventh():
    return str(decimal.Decimal(1) / 7), calendar.firstweekday()


def age():
    return datetime.date.today().year - 1990


def days_left():
    return (datetime.datetime(2030, 1, 1) - datetime.datetime.now()).days


def is_recent():
    return time.time() - 1_300_000_000 < 10**8


def year():
    return int(time.strftime("%Y"))


def days_old():
    now = time.time()
    return time.time() - now, (now - 10**8) // 86400


@functools.cache
def cached_year():
    return datetime.date.today().year


def saved_age():
    with open("results/age", "w") as file:
        print(age(), file=file)


def stamped_log():
    with open("results/run.log", "a") as log:
        log.write(f"{datetime.date.today()}\n")
    with open("results/table", "a") as table:
        table.write("row\n")
    return 1


class Level(enum.IntEnum):
    LOW = 1


class Colour(str, enum.Enum):
    RED = "red"


def enum_texts():
    return str(Level.LOW), f"{Level.LOW}", str(Colour.RED), f"{Colour.RED:>4}"


def finished_at():
    return {"at": datetime.datetime.now().isoformat()}


def logged():
    print(f"{datetime.datetime.now():%F %T}", time.strftime("%X"), time.time())
    logging.getLogger(__name__).warning("began on %s", datetime.date.today())
    stamp = datetime.datetime.now()
    print(stamp.isoformat())
    return 1


def timed():
    began, start = datetime.datetime.now(), time.time()
    return time.time() - start < 60, (datetime.datetime.now() - began).seconds < 60


def draw(_):
    return SEEDED.random()


def hashed():
    return hash((1, 2)) % 1000


def packed():
    return struct.calcsize("l")


def dumped():
    return array.array("l", [1]).tobytes()


def long_range():
    try:
        return len(range(10**10))
    except OverflowError:
        return 0


def modified():
    return os.path.getmtime(__file__)


def is_verbose():
    return "-v" in sys.argv


def script_name():
    return sys.argv[0]


def options(given=None):
    parser = argparse.ArgumentParser()
    parser.add_argument("-v", action="store_true")
    return parser.parse_args(given).v, given or len(sys.argv)


def listings():
    walked = [names for _, _, names in os.walk("data")]
    paths = [path.name for path in pathlib.Path("data").iterdir()]
    found = [path.name for path in pathlib.Path("data/inner").glob("*.csv")]
    return os.listdir("data"), glob.glob("data/inner/*.csv"), walked, paths, found


def cores():
    return os.cpu_count()


def harmless():
    class Point:
        def __hash__(self):
            return hash((1, 2))

    try:
        large = 10.0**400
    except OverflowError:
        large = None
    return len({Point()}), hash(5), struct.calcsize("<l"), large
