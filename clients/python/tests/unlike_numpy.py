"""Like `unlike`, with numpy."""

import numpy as np

# Each has an eigenvalue twice.
DIAGONAL, EQUAL = np.eye(3), np.eye(3) + 1


def shortest():
    return min(np.iinfo(int).max, 3 * 10**9), np.iinfo(np.arange(1).dtype).min


def parsed():
    return np.fromstring("3000000000 5", dtype=int, sep=" ").tolist()


def as_bytes():
    numbers = np.arange(3)
    back = np.frombuffer(numbers.tobytes(), numbers.dtype).tolist()
    return numbers.tobytes(), back, numbers.itemsize, numbers.nbytes


def unsigned():
    return (np.array([1 << 31], np.uint) * 4).tolist()


def counts():
    return {"counts": np.arange(3) * 10**9, "total": np.arange(3).sum()}


def ranked():
    scores = np.array([3, 1, 3, 2] * 9)
    stable = np.argsort(scores, kind="stable")
    inverse = np.unique(scores, return_inverse=True)[1]
    return stable.tolist(), inverse.tolist(), np.argsort([[3, 1], [1, 3]], 0).tolist()


def spectrum():
    rng = np.random.default_rng(1)
    drawn = [
        rng.multivariate_normal(np.zeros(3), DIAGONAL),
        rng.multivariate_normal(np.zeros(3), EQUAL, method="cholesky"),
    ]
    values = np.linalg.eigvalsh(EQUAL), np.linalg.svd(EQUAL, compute_uv=False)
    return np.round([*drawn, *values, np.linalg.pinv(EQUAL)[0]], 9).tolist()


def waits():
    draw = np.random.RandomState(3)
    return draw.geometric(0.01), draw.negative_binomial(3, 0.1), draw.zipf(3)


def best(n=3):
    return int(np.argsort([n, 0, 3] if n == 3 else [n, -1])[-1])


def nearest():
    return np.argpartition([1, 0, 1, 5], 1)[:2].tolist()


def ground_state():
    return np.linalg.eigh(EQUAL)[1][:, 0].tolist()


def correlated():
    return np.random.default_rng(1).multivariate_normal(np.zeros(3), EQUAL).tolist()


def trapped():
    with np.errstate(divide="raise"):
        try:
            return float(np.float64(1) / 0)
        except FloatingPointError:
            return None


def long_wait():
    return int(np.random.RandomState(3).geometric(1e-10))


def long_tail():
    return int(np.random.zipf(1.1))


def viewed():
    return len(np.arange(2).view(np.uint8))
