"""A user's script that changes things between calls, and draws random numbers."""

import functools
import operator
import os
import random
import sys
import threading
from dataclasses import dataclass
from random import gauss

import manyhands._batch
import settings
import without_server
from settings import Config

CONFIG = {"rate": 0}
SEEDED, UNSEEDED = random.Random(1), random.Random()


@dataclass
class Model:
    scale = 1
    __hidden = 1

    def hidden(self):
        return self.__hidden


class Simulation:
    def __init__(self, seed):
        self.random = random.Random(seed)

    def run(self, _):
        return self.random.random()


def look():
    return [
        (CONFIG["rate"], Model.scale, Model().hidden(), getattr(Model, "added", None)),
        (Config.steps, Config.Solver.tolerance, settings.STEP, settings.lookup("a")),
        (dict(settings.COUNTS), settings.OPTIONS.mode, settings.apply_kernel(3)),
        (list(settings.GRID), os.environ.get("MODE")),
    ]


def each_submit_sees_the_state_of_its_moment(pool):
    calls, factor = [], 1

    def scaled():
        return factor, look()

    def submit():
        calls.append((pool.submit(scaled), scaled()))

    with (
        pool._poster._changed
    ):  # One job, even if this process stalls between the calls.
        submit()
        CONFIG["rate"] = 2
        submit()
        factor = 3
        submit()
        Model.scale, Model._Model__hidden, Model.added = 4, 5, 6
        Config.steps, Config.Solver.tolerance = 99, 0.5
        settings.TABLE["a"] = 5
        settings.COUNTS["b"] += 1
        settings.OPTIONS.mode = "fast"
        settings.configure(0.5)
        operator.setitem(settings.GRID, 0, 7)
        settings.kernel = lambda n: n * 2
        os.environ["MODE"] = "fast"
        submit()
        submit()
        Config.steps = 10
        settings.TABLE.clear()
        del os.environ["MODE"]
        submit()
    for future, expected in calls:
        assert future.result() == expected
    assert [len(batch.snapshots) for batch in pool._poster._batches] == [5]


def what_cannot_travel_or_is_not_reached_stays_here(pool):
    def look(_):
        own = settings.PROCESS == os.getpid()
        own &= settings.PLACES["module"] == settings.__file__
        return own, settings.GUARD, os.getenv("TOKEN")

    assert settings.PLACES
    settings.GUARD, settings.PRIVATE = threading.Event(), "not for volunteers"
    os.environ.update(dict.fromkeys(["TOKEN"], "not for volunteers"))
    try:
        pool.submit(look, 0)
        raise AssertionError
    except manyhands.CannotTravel as error:
        assert "settings.GUARD" in str(error) and "variable TOKEN" in str(error)
    assert pool.submit(abs, -1).result() == 1
    pool = manyhands.Executor(recompute=0, accept_differences=["variables"])
    assert list(pool.map(look, [0])) == [(True, None, None)]
    assert b"not for volunteers" not in pool._poster._batches[0].setup


def a_seed_is_kept_and_calls_without_one_differ(pool):
    assert list(pool.map(Simulation(2).run, [0])) == [Simulation(2).run(0)]
    with pool._poster._changed:
        seeded = [pool.submit(lambda: SEEDED.random()) for _ in range(2)]
        shared = Simulation(None)
        draws = [lambda: UNSEEDED.random(), functools.partial(shared.run, 0)]
        draws.append(lambda: gauss(0, 1))
        others = [pool.submit(draw) for draw in draws * 3]
    assert "the same generator with a seed" in str(seeded[1].exception())
    assert len({future.result() for future in others}) == 9
    assert len(set(pool.map(shared.run, range(3)))) == 3


def the_seed_of_the_module_counts(_):
    def draw():
        pool = manyhands.Executor(recompute=0)
        random.seed(len(numbers) % 2)
        numbers.append(next(pool.map(lambda _: random.random(), [0])))

    numbers = []
    for _ in range(3):
        draw()
    assert numbers[0] == numbers[2] != numbers[1]


def numpy_has_the_same_rules(_):
    import numpy as np

    large = 0x8C3C010CB4754C905776BDAC5EE7501
    jumped = np.random.Generator(np.random.PCG64(1).jumped())
    seeded = [np.random.default_rng(large), np.random.RandomState(1), jumped]
    unseeded = [np.random.default_rng(), np.random.RandomState()]
    unseeded[1].normal()  # It keeps a second deviate.

    def draw(_):
        return [generator.normal() for generator in seeded + unseeded]

    pool = manyhands.Executor(recompute=0, accept_differences=["generators"])
    with pool._poster._changed:
        futures = [pool.submit(draw, n) for n in range(3)]
    columns = list(zip(*(future.result() for future in futures)))
    assert list(map(len, map(set, columns))) == [1, 1, 1, 3, 3]
    assert [column[0] for column in columns] == draw(0)


if __name__ == "__main__":
    if "MANYHANDS_URL" not in os.environ:
        manyhands._batch.Batch.post = without_server.post
    with manyhands.Executor(recompute=0) as pool:
        globals()[sys.argv[1]](pool)
