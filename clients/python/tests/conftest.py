"""Fixtures that choose where jobs are computed."""

import pytest

import eager
import without_server
from manyhands import Executor, _batch, _job
from manyhands._auto import offer
from manyhands._report import report


@pytest.fixture(autouse=True)
def no_sample(monkeypatch: pytest.MonkeyPatch) -> None:
    """Saves a run of Python in the sandbox for each pool. test_trust.py has the default."""
    monkeypatch.setitem(Executor.__init__.__kwdefaults__, "recompute", 0)


@pytest.fixture
def here(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_batch.Batch, "post", without_server.post)
    monkeypatch.setattr(_job.Server, "count_volunteers", lambda *_: 2)


@pytest.fixture(params=["here", pytest.param("volunteers", marks=pytest.mark.server)])
def anywhere(request: pytest.FixtureRequest) -> None:
    if request.param == "here":
        request.getfixturevalue("here")


@pytest.fixture
def fresh_report():
    report.reset()
    yield
    report.reset()


@pytest.fixture
def placed_eagerly(monkeypatch: pytest.MonkeyPatch) -> None:
    eager.install(monkeypatch.setattr)
    # The probes are then the last two calls.
    monkeypatch.setattr(offer.secrets, "choice", lambda pieces: pieces[0])
    monkeypatch.setattr(without_server.Job, "cancel", lambda _: None)
