"""Files from volunteers must not come between a worker's writes under a lock."""

import copy
import multiprocessing
from pathlib import Path

import pytest

import locked
from manyhands._auto import locking
from manyhands._results.delivery import Delivery
from test_auto import NUMBERS, Pool, counts, fresh_report, here, placed_eagerly  # noqa: F401


@pytest.fixture
def write_rows(request, tmp_path, monkeypatch):
    request.getfixturevalue("here")
    monkeypatch.chdir(tmp_path)
    Path("results").mkdir()

    def write(lock):
        with Pool(1, outputs=["results"]) as pool:
            pool.starmap(
                locked.append, [(n, lock, copy.copy(lock)) for n in NUMBERS], 1
            )
        assert sorted(map(int, Path("results/log").read_text().split())) == NUMBERS

    return write


def test_locks_are_held_while_files_are_saved(write_rows, monkeypatch):
    store_all, was_free = Delivery.store_all, []

    def observe(*args):
        for lock in (locked.Log.lock, argument):
            was_free.append(lock.acquire(False))
            if was_free[-1]:
                lock.release()
        store_all(*args)

    monkeypatch.setattr(Delivery, "store_all", observe)
    with multiprocessing.get_context("fork").Manager() as manager:
        write_rows(argument := manager.Lock())
    assert was_free == [False] * 10 and counts() == (3, 5, 2)


def test_calls_run_at_home_if_a_lock_stays_held(write_rows, monkeypatch, capfd):
    monkeypatch.setattr(locking, "WAIT_S", 0)
    with locked.UNUSED:
        write_rows(None)
    assert counts()[:2] == (8, 0) and "locks is held" in capfd.readouterr().err
