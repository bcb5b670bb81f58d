"""Finds the longest Collatz sequence in each of four ranges."""

from manyhands.multiprocessing import Pool  # instead of multiprocessing


def steps(number: int) -> int:
    count = 0
    while number != 1:
        number = 3 * number + 1 if number % 2 else number // 2
        count += 1
    return count


def longest(start: int) -> int:
    return max(range(start, start + 250), key=steps)


if __name__ == "__main__":
    with Pool(where="volunteers") as pool:
        print(pool.map(longest, [1, 251, 501, 751]))
