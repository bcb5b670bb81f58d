"""Three small jobs. `functions.js` has the same, and there is a program in Rust for each."""

import re
import sys


def map_lines(lines):
    """The first line of a task names its job."""
    job, *lines = lines
    # The benchmark sees this note when the task has ended.
    print(job, file=sys.stderr)
    jobs = {"nothing": nothing, "words": words, "table": table, "primes": primes}
    return jobs[job](lines)


def nothing(lines):
    return lines


def words(lines):
    """Counts how often each word occurs."""
    counts = {}
    for line in lines:
        for word in re.findall("[a-z0-9]+", line.lower()):
            counts[word] = counts.get(word, 0) + 1
    return [f"{word}\t{counts[word]}" for word in sorted(counts)]


def table(lines):
    """Describes columns of numbers."""
    header, *rows = lines
    names = header.split(",")
    minimum = [float("inf")] * len(names)
    maximum = [float("-inf")] * len(names)
    totals = [0] * len(names)
    for row in rows:
        for at, cell in enumerate(row.split(",")):
            number = int(cell)
            if number < minimum[at]:
                minimum[at] = number
            if number > maximum[at]:
                maximum[at] = number
            totals[at] += number
    count = len(rows)
    return ["column\tnumbers\ttexts\tempty\tminimum\tmaximum\tsum\tmean"] + [
        f"{name}\t{count}\t0\t0\t{low}\t{high}\t{total}\t{total / count}"
        for name, low, high, total in zip(names, minimum, maximum, totals)
    ]


def primes(lines):
    """Finds primes with the sieve of Eratosthenes, as often as the line says."""
    checksum = 0
    for _ in range(int(lines[0])):
        limit = 2_000_000 + checksum % 1_000
        is_composite = bytearray(limit)
        count = largest = 0
        for number in range(2, limit):
            if is_composite[number]:
                continue
            count += 1
            largest = number
            for multiple in range(number * number, limit, number):
                is_composite[multiple] = 1
        checksum = (checksum * 31 + (count << 32 | largest)) % 2**64
    return [f"{checksum:016x}"]
