"""A module of the user's own."""


def inverse(n):
    return 1 / n
