"""The example notebook, executed by a real kernel."""

from pathlib import Path

import nbclient
import nbformat
import pytest


@pytest.mark.server
def test_the_notebook_shows_a_bar_the_results_of_python_and_a_plot():
    path = Path(__file__).parent.parent / "examples/sweep.ipynb"
    notebook = nbformat.read(path, as_version=4)
    nbclient.execute(notebook, timeout=600, startup_timeout=600)
    *bar, is_equal = notebook.cells[3].outputs
    shown = "".join(output.text for output in bar)
    assert "9/9" in shown and "Took " in shown
    assert is_equal.data["text/plain"] == "True"
    assert "image/png" in notebook.cells[4].outputs[0].data
