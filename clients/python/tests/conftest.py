"""Fixtures that choose where jobs are computed."""

import pytest

import without_server
from manyhands import Executor, _batch


@pytest.fixture(autouse=True)
def no_sample(monkeypatch: pytest.MonkeyPatch) -> None:
    """Saves a run of Python in the sandbox for each pool. test_trust.py has the default."""
    monkeypatch.setitem(Executor.__init__.__kwdefaults__, "recompute", 0)


@pytest.fixture
def here(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_batch.Batch, "post", without_server.post)


@pytest.fixture(params=["here", pytest.param("volunteers", marks=pytest.mark.server)])
def anywhere(request: pytest.FixtureRequest) -> None:
    if request.param == "here":
        request.getfixturevalue("here")
