"""Finds the source of functions and classes, in scripts and in notebooks.

Source travels instead of bytecode, because each version of Python has its own bytecode.
"""

import ast
import contextlib
import linecache
import re
import sys
import types
from collections.abc import Iterator
from dataclasses import dataclass
from functools import lru_cache

from .._errors import CannotTravel
from .._guest.loading import inner_code

DEFS = (ast.FunctionDef, ast.AsyncFunctionDef)
FUNCTIONS = (*DEFS, ast.Lambda)
# A line of IPython, such as `%time f()` or `!ls`.
MAGIC = re.compile(r"(?m)^([ \t]*)(?:[%!].*|\w+ *= *[%!].*)$")

# IPython's `%time` compiles as `<timed exec>` or `<timed eval>` (core/magics/execution.py).
TIMED = "<timed "


@dataclass(frozen=True)
class Source:
    """Text that compiles by itself."""

    text: str
    node: ast.AST
    file: str
    # What to add to a line of the text to get that of the file.
    offset: int


@lru_cache(maxsize=1024)
def parse(text: str) -> ast.Module:
    for attempt in (text, MAGIC.sub(r"\1pass", text)):
        try:
            return ast.parse(attempt)
        except SyntaxError:
            continue
    return ast.Module([], [])


def main_files() -> list[str]:
    """The user's script, or the cells of the notebook that have run, oldest first."""
    script = getattr(sys.modules["__main__"], "__file__", None)
    # IPython keeps each cell in linecache, without a time (`CachingCompiler.cache`).
    entries = list(linecache.cache.items())
    cells = [file for file, entry in entries if len(entry) > 1 and entry[1] is None]
    cells = [file for file in cells if not file.startswith(TIMED)]
    cells = [one for cell in cells for one in [cell, *timed_parts(cell)]]
    return [script, *cells] if script else cells


def timed_parts(cell: str) -> Iterator[str]:
    """Gives the code after each `%%time` or `%time` of a cell a file in linecache.

    IPython keeps that code only as an argument of `run_cell_magic` or `run_line_magic`.
    """
    text, ipython = text_of(cell), sys.modules.get("IPython")
    if "_magic('time'" not in text or not (shell := ipython and ipython.get_ipython()):
        return
    for node in ast.walk(parse(text)):
        if isinstance(node, ast.Call) and ast.unparse(node.func).endswith("_magic"):
            args = [one.value for one in node.args if isinstance(one, ast.Constant)]
            if args[:1] == ["time"]:
                file = f"{TIMED}at line {node.lineno} of {cell}>"
                if file not in linecache.cache:
                    code = shell.transform_cell(args[-1])
                    linecache.cache[file] = len(code), None, code.splitlines(True), file
                yield file


def codes_in(code: types.CodeType) -> Iterator[types.CodeType]:
    yield code
    for constant in code.co_consts:
        if isinstance(constant, types.CodeType):
            yield from codes_in(constant)


def fingerprint(code: types.CodeType) -> object:
    """Equal only for functions that do the same, and begin in the same line."""
    constants = [
        fingerprint(one) if isinstance(one, types.CodeType) else (type(one), one)
        for one in code.co_consts
    ]
    names = code.co_name, code.co_names, code.co_varnames
    return code.co_firstlineno, code.co_code, names, constants


def timed_file_of(code: types.CodeType) -> str:
    """IPython compiles all timed code under the same name, so this compares the bytecode."""
    for file in reversed(main_files()):
        if file.startswith(TIMED):
            with contextlib.suppress(SyntaxError):
                whole = compile(text_of(file), file, "exec", dont_inherit=True)
                if fingerprint(code) in map(fingerprint, codes_in(whole)):
                    return file
    return code.co_filename


def text_of(file: str) -> str:
    return "".join(linecache.getlines(file))


def cut_out(file: str, node: ast.AST, first: int, heading: str) -> Source:
    """The lines of a statement. `heading` opens a block if they are indented."""
    lines = linecache.getlines(file)[first - 1 : getattr(node, "end_lineno", first)]
    if lines[0][0] in " \t":
        return Source("".join([heading, *lines]), node, file, first - 2)
    return Source("".join(lines), node, file, first - 1)


def first_line(node: ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef) -> int:
    return node.decorator_list[0].lineno if node.decorator_list else node.lineno


def signature(code: types.CodeType) -> object:
    """What two compilations of the same function have in common."""
    constants = {repr(one) for one in code.co_consts if isinstance(one, (int, float))}
    return set(code.co_names), set(code.co_varnames), constants


def candidates(code: types.CodeType, file: str) -> Iterator[Source]:
    text = text_of(file)
    heading = f"def _({', '.join(code.co_freevars)}):"
    for node in ast.walk(parse(text)):
        if isinstance(node, ast.Lambda):
            if code.co_name == "<lambda>" and node.lineno == code.co_firstlineno:
                lone = f"{heading} return ({ast.get_source_segment(text, node)})"
                yield Source(lone, node, file, node.lineno - 1)
        elif isinstance(node, DEFS) and node.name == code.co_name:
            if first_line(node) == code.co_firstlineno:
                yield cut_out(file, node, node.lineno, heading + "\n")


@lru_cache(maxsize=1024)
def of_function(code: types.CodeType, file: str) -> Source:
    """`file` is that of the code. Equal code of another file is not the same."""
    if file.startswith(TIMED):
        file = timed_file_of(code)
    found = {source.text: source for source in candidates(code, file)}
    compiled = {text: inner_code(text, "", code.co_name) for text in found}
    alike = [text for text in found if signature(compiled[text]) == signature(code)]
    if len(alike) > 1:
        alike = [text for text in alike if compiled[text].co_code == code.co_code]
    if len(alike) == 1:
        return found[alike[0]]
    if len(found) > 1:
        why = "its line has several lambdas: give each a line"
    elif text_of(file):
        why = f"{file} has changed since it was run: run it again"
    else:
        why = "Python has not kept its source: define it in a file or a notebook"
    raise CannotTravel(f"the function {code.co_name} cannot travel, because {why}")


def of_class(kind: type) -> Source:
    """The last statement that defines a class of this name, beside its methods."""
    codes = (getattr(member, "__code__", None) for member in vars(kind).values())
    of_methods = [code.co_filename for code in codes if code]
    for file in [*of_methods, *reversed(main_files())]:
        nodes = ast.walk(parse(text_of(file)))
        classes = [one for one in nodes if isinstance(one, ast.ClassDef)]
        if named := [one for one in classes if one.name == kind.__name__]:
            node = max(named, key=lambda one: one.lineno)
            first = first_line(node)
            return cut_out(file, node, first, "if True:\n")
    raise CannotTravel(
        f"the class {kind.__name__} cannot travel, because it is not defined by a "
        "`class` statement in your script or notebook"
    )


def names_outside_functions(node: ast.AST) -> set[str]:
    """The variables that a statement reads while it runs."""
    if isinstance(node, ast.Name):
        return {node.id} if isinstance(node.ctx, ast.Load) else set()
    children = list(ast.iter_child_nodes(node))
    if isinstance(node, FUNCTIONS):
        body = node.body if isinstance(node.body, list) else [node.body]
        children = [child for child in children if child not in body]
    return set().union(*map(names_outside_functions, children))


def imported(nodes: "Iterator[ast.AST] | list[ast.stmt]") -> Iterator[str]:
    for node in nodes:
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.module and not node.level:
            yield node.module


def settings() -> Iterator[list[str]]:
    """Targets of statements such as `mpmath.mp.dps = 30` at the user's top level."""
    for file in main_files():
        statements = list(parse(text_of(file)).body)
        for statement in statements:
            if isinstance(statement, (ast.If, ast.With)):
                statements += statement.body
            for target in getattr(statement, "targets", []):
                path = ast.unparse(target).split(".")
                if len(path) > 1 and all(map(str.isidentifier, path)):
                    yield path


def place_of_import(package: str) -> str | None:
    """The first line of the user's script or notebook that imports from this package."""
    return import_places(tuple(main_files())).get(package)


@lru_cache(maxsize=1)
def import_places(files: tuple[str, ...]) -> dict[str, str]:
    places: dict[str, str] = {}
    for file in files:
        for node in ast.walk(parse(text_of(file))):
            if isinstance(node, ast.stmt):
                for module in imported([node]):
                    place = f'File "{file}", line {node.lineno}'
                    places.setdefault(module.partition(".")[0], place)
    return places
