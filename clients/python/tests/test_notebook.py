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


@pytest.mark.server
def test_a_cell_uses_both_places_and_says_so():
    cells = [
        "import eager, manyhands.multiprocessing as mp\neager.install()",
        "def square(n):\n    return n * n",
        "pool = mp.get_context('fork').Pool(1, recompute=0)\n"
        "sum(pool.map(square, range(8), 1))",
        "with mp.get_context('spawn').Pool(1) as spawned:\n    spawned.map(square, [1])",
    ]
    notebook = nbformat.v4.new_notebook(cells=[*map(nbformat.v4.new_code_cell, cells)])
    limits = {"timeout": 600, "startup_timeout": 600}
    nbclient.execute(notebook, Path(__file__).parent, allow_errors=True, **limits)
    forked, spawned = (str(cell.outputs) for cell in notebook.cells[2:])
    assert "'140'" in forked and "3 calls ran at home and 5 on volunteers" in forked
    assert "move it into a module" in spawned
