"""A user's script with much that must travel. It compares volunteers with this Python."""

from __future__ import annotations

import collections
import contextlib
import csv
import enum
import functools
import math as m
import re
import time
import xml.dom.minidom
from dataclasses import dataclass, field
from typing import NamedTuple

import manyhands

SCALE, WORD = 3, re.compile(r"\w+")
MODEL = None
Pair = collections.namedtuple("Pair", "a b", defaults=[2])
csv.own_setting = xml.dom.minidom.own_setting = "set at the top level"


class Colour(enum.Enum):
    RED = SCALE


class Span(NamedTuple):
    start: int
    end: int = 9


def no_notes():
    return [] if Square else None


class Shape:
    def area(self):
        return SCALE


@dataclass
class Square(Shape):
    side: float
    notes: list[str] = field(default_factory=no_notes)

    def area(self):
        return super().area() * self.side**2 + len(Square(0).notes)


def twice(function):
    @functools.wraps(function)
    def wrapper(x):
        return function(function(x))

    return wrapper


@twice
def grow(x, by=SCALE, *, then=m.sqrt):
    return then(x) + by


@functools.cache
def fibonacci(n):
    return n if n < 2 else fibonacci(n - 1) + fibonacci(n - 2)


def is_even(n):
    return n == 0 or not is_even(n - 1)


@contextlib.contextmanager
def greeting():
    yield """Hello
  you"""


def uses_all(n):
    with greeting() as text:
        tag = xml.dom.minidom.parseString("<a/>").firstChild.tagName
        return (
            WORD.findall(text),
            tag,
            Colour(SCALE).name,
            Pair(n),
            Span(n),
            csv.own_setting + xml.dom.minidom.own_setting,
        )


def load(size):
    global MODEL
    MODEL = list(range(size))


def adder(n):
    return lambda x: x + n


if __name__ == "__main__":
    functions = [grow, fibonacci, is_even, uses_all, adder(5), m.factorial]
    functions += [
        lambda x: x + 1,
        lambda x: x * 1,
        functools.partial(grow.__wrapped__, by=1),
    ]
    calls = [*((function, 20) for function in functions), (Square.area, Square(2))]
    calls += [(Square(3).area,)]
    calls += [(lambda: MODEL,), (lambda: time.strptime("2026", "%Y").tm_year,)]
    with manyhands.Executor(initializer=load, initargs=(3,), recompute=0) as pool:
        futures = [pool.submit(*call) for call in calls]
        load(3)
        for future, (function, *args) in zip(futures, calls):
            assert future.result() == function(*args), function
