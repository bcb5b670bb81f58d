"""Checksums tell values apart, but not the machines that have computed them."""

import collections
import math
import re
import types

import numpy
import pytest

from manyhands._guest.fingerprints import fingerprint


def checksums(value):
    return fingerprint("x", value, {"modules": [], "names": None})


def test_different_values_have_different_checksums():
    row = [1]
    values = [None, 0, False, 0.0, 1e-300, 2e-300, "0", b"0", 1j, [], (), {}, set()]
    values += [[[1], 2], [1, [2]], [[1, 2]], [[1], [2]], [row, row], [[1], [1]]]
    values += [{1: 2}, {2: 1}, {1: 1, 2: 2}, {2: 2, 1: 1}, {1}, {(1,)}, {(1, 2)}]
    values += [
        re.compile("a"),
        re.compile("a", re.IGNORECASE),
        collections.Counter("a"),
    ]
    values += [numpy.zeros(2), numpy.zeros((1, 2)), numpy.zeros(2, int), numpy.ones(2)]
    values += [types.SimpleNamespace(a=1), types.SimpleNamespace(b=1)]
    assert len({checksums(one)[0] for one in values}) == len(values)


@pytest.mark.parametrize(
    "wrap", [float, complex, numpy.array, lambda x: [{"a": (x, 1)}]]
)
def test_the_last_digit_counts_only_within_a_process(wrap):
    ours, theirs = checksums(wrap(1.0)), checksums(wrap(math.nextafter(1, 0)))
    assert ours[0] == theirs[0] and ours[1] != theirs[1]


def test_the_width_of_integers_and_the_order_of_sets_do_not_count():
    narrow = [numpy.arange(3, dtype="int32"), numpy.int32(1), numpy.int32(2), {0, 8}]
    wide = [numpy.arange(3, dtype="int64"), numpy.int32(1), numpy.int64(2), {8, 0}]
    assert checksums(narrow)[0] == checksums(wide)[0]


def test_a_change_within_an_object_of_another_package_is_seen():
    before = checksums(polynomial := numpy.poly1d([1.0, 2.0]))
    polynomial[0] = 3.0
    assert checksums(polynomial) != before
