"""Like `unlike`, with numpy."""

import functools

import numpy as np

# Each has an eigenvalue twice.
DIAGONAL, EQUAL = np.eye(3), np.eye(3) + 1
DISTINCT = EQUAL + np.diag([0, 1, 2])


def shortest():
    return min(np.iinfo(int).max, 3 * 10**9), np.iinfo(np.arange(1).dtype).min


def gap_as_integer():
    return np.array([1.5, np.nan]).astype(int).tolist()


def masked_gap():
    values = np.array([1.5, np.nan])
    with np.errstate(invalid="ignore"):
        return np.where(np.isnan(values), -1, values.astype(int)).tolist()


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
        [*rng.multivariate_normal(np.zeros(2), DISTINCT[:2, :2]), 0],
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


def signed():
    return bool(np.linalg.svd(DISTINCT)[2][1, 0] > 0)


def overlap():
    first, second = (np.linalg.eigh(DISTINCT + n)[1][:, 0] for n in (0, 1))
    return float(first @ second)


@functools.cache
def modes():
    return np.linalg.eigh(DISTINCT)[1]


def cached_sign():
    return float(modes()[0, 0])


def without_signs():
    values, vectors = np.linalg.eigh(EQUAL)
    left, singular, right = np.linalg.svd(DISTINCT)
    parts = (
        vectors * np.exp(values) @ vectors.T,
        left * singular @ right,
        modes.__wrapped__() ** 2,
    )
    return np.round(parts, 9).tolist()


def unseeded_normals():
    generators = np.random, np.random.default_rng()
    return [one.multivariate_normal(np.zeros(3), DISTINCT) for one in generators]


def rounded_otherwise():
    """Another choice of vectors changes its last digits. All runs must draw the same numbers."""
    values, vectors = np.linalg.eigh(EQUAL)
    return vectors * np.exp(values) @ vectors.T, unseeded_normals()


def correlated():
    return np.random.default_rng(1).multivariate_normal(np.zeros(3), DISTINCT).tolist()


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


def mapped_twice():
    mapping = np.memmap("/tmp/twice", float, "w+", shape=1)
    mapping[0] = 1
    return np.fromfile("/tmp/twice").item()


def mapped_once():
    np.memmap("/tmp/once", float, "w+", shape=1)[0] = 1
    return np.fromfile("/tmp/once").item()
