"""The package has no import cycle, and the folder that volunteers get is complete in itself."""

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


def is_for_types(node):
    return isinstance(node, ast.If) and ast.unparse(node.test) == "TYPE_CHECKING"


def imports_of(file, package):
    """The files of the package that this one imports, even in functions, but not for types."""
    tree = ast.parse(file.read_bytes())
    tree.body = [one for one in tree.body if not is_for_types(one)]
    for node in ast.walk(tree):
        if isinstance(node, ast.ImportFrom) and node.level:
            base = file.parents[node.level - 1].joinpath(
                *(node.module or "").split(".")
            )
            for path in (base, *(base / one.name for one in node.names)):
                for module in (path.with_suffix(".py"), path / "__init__.py"):
                    if path != package and module.is_file() and module != file:
                        yield module


def test_the_client_has_no_import_cycle():
    package = Path(_guest.__file__).parents[1]
    graph = {file: {*imports_of(file, package)} for file in package.rglob("*.py")}
    # With `where=`, each of the two public pools can return the other.
    graph[package / "multiprocessing/pool.py"].remove(package / "_pool.py")
    graphlib.TopologicalSorter(graph).prepare()


def test_a_task_starts_without_the_slow_modules_and_can_import_them_later():
    script = """import sys, _guest.task
print(*sys.modules.keys() & {"collections", "functools", "re", "typing"})
from functools import lru_cache
"""
    command = [sys.executable, "-BSc", script]
    folder = Path(_guest.__file__).parents[1]
    assert subprocess.check_output(command, cwd=folder).split() == []
