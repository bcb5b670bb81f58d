"""The folder that volunteers get is complete in itself."""

import ast
import graphlib
from pathlib import Path

from manyhands import _guest


def test_the_guest_has_no_import_cycle_and_needs_nothing_of_the_client():
    graph = graphlib.TopologicalSorter()
    for file in Path(_guest.__file__).parent.glob("*.py"):
        for node in ast.walk(ast.parse(file.read_bytes())):
            if isinstance(node, ast.ImportFrom) and node.level:
                assert node.level == 1, file
                graph.add(file.stem, *(node.module or one.name for one in node.names))
    assert "state" in list(graph.static_order())
