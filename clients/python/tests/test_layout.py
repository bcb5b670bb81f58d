"""The folder that volunteers get is complete in itself."""

import ast
import graphlib
import subprocess
import sys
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


def test_a_task_starts_without_the_slow_modules_and_can_import_them_later():
    script = """import sys, _guest.task
print(*sys.modules.keys() & {"collections", "functools", "re", "typing"})
from functools import lru_cache
"""
    command = [sys.executable, "-BSc", script]
    folder = Path(_guest.__file__).parents[1]
    assert subprocess.check_output(command, cwd=folder).split() == []
