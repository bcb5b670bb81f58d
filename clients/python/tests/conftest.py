"""Fixtures that choose where jobs are computed."""

import pytest

import without_server
from manyhands import _batch


@pytest.fixture
def here(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_batch.Batch, "post", without_server.post)


@pytest.fixture(params=["here", pytest.param("volunteers", marks=pytest.mark.server)])
def anywhere(request: pytest.FixtureRequest) -> None:
    if request.param == "here":
        request.getfixturevalue("here")
