"""Gives uncompiled functions the integers of numba, or an error where those would wrap around.

numba computes with 64 bits, whatever the width of the operands ("NBEP 1: Changes in integer typing"
in its documentation). Python's integers have no limit, and numpy's keep their width.
"""

import ast
import builtins
import operator
import re
import sys
from collections.abc import Iterator
from functools import cache
from types import CodeType
from typing import Any

import harness

PROBLEM = (
    "numba would wrap this integer around, or round it to 0, but volunteers do not compile "
    "the function: compute with floats, or with np.uint64 for all operands"
)
# The names by which changed code finds `compute` and `seed`.
COMPUTE, SEED = "__numba_compute__", "__numba_seed__"
OPERATORS = {
    ast.Add: "add",
    ast.LShift: "lshift",
    ast.Mult: "mul",
    ast.Pow: "pow",
    ast.Sub: "sub",
}
LIMIT = 1 << 63
ALIASES = {"byte": "u1", "intc": "i4", "intp": "i8", "uintc": "u4", "uintp": "u8"}


def kind_of(value: Any) -> str:
    """As in numpy: "i" for a signed integer and "u" for an unsigned one. Empty for other values."""
    if isinstance(value, int):
        return "i"
    numpy = sys.modules.get("numpy")
    if not numpy or not isinstance(value, (numpy.integer, numpy.bool_)):
        return ""
    return "u" if value.dtype.kind == "u" else "i"


def compute(name: str, left: Any, right: Any) -> Any:
    operate = getattr(operator, name)
    if type(left) is int and type(right) is int:
        result = operate(left, right)
    elif isinstance(left, float) or not (kind_of(left) and kind_of(right)):
        return operate(left, right)
    elif kind_of(left) == kind_of(right) == "u":
        wrapped = operate(int(left), int(right)) % (2 * LIMIT)
        return sys.modules["numpy"].uint64(wrapped)
    else:
        result = operate(int(left), int(right))

    if type(result) is not int or not -LIMIT <= result < LIMIT:
        raise OverflowError(PROBLEM)
    return result


@cache
def range_of(name: str) -> range | None:
    """The values of numba's type with this name, if they are integers."""
    name = ALIASES.get(name, name)
    found = re.fullmatch(r"(int|uint|i|u)(\d+)", name)
    if not found:
        return None
    count = 1 << int(found[2]) * (1 if "int" in name else 8)
    return range(count) if name[0] == "u" else range(-count // 2, count // 2)


def convert(value: Any, name: str) -> Any:
    """An argument or a result, whose type in the signature has this name."""
    values = range_of(name)
    if values is None:
        return value
    return values.start + (int(value) - values.start) % (values.stop - values.start)


def seed(module: Any, value: Any) -> None:
    """numba seeds `random` with `init_genrand` of MT19937, and Python with `init_by_array`."""
    if getattr(module, "__name__", "") != "random":
        module.seed(value)
        return

    words = [int(value) % (1 << 32)]
    for index in range(1, 624):
        words.append((1812433253 * (words[-1] ^ words[-1] >> 30) + index) % (1 << 32))
    module.setstate((3, (*words, len(words)), None))


class Arithmetic(ast.NodeTransformer):
    """Puts in calls of `compute` and `seed`."""

    def call(self, name: str, left: Any, right: Any, place: ast.AST) -> Any:
        function = ast.Name(COMPUTE, ast.Load())
        made = ast.Call(function, [ast.Constant(name), left, right], [])
        return ast.copy_location(made, place)

    def visit_BinOp(self, node: ast.BinOp) -> Any:
        self.generic_visit(node)
        name = OPERATORS.get(type(node.op))
        return self.call(name, node.left, node.right, node) if name else node

    def visit_AugAssign(self, node: ast.AugAssign) -> Any:
        self.generic_visit(node)
        name = OPERATORS.get(type(node.op))
        if not name or not isinstance(node.target, ast.Name):
            return node
        old = ast.Name(node.target.id, ast.Load())
        new = self.call(f"i{name}", old, node.value, node)
        return ast.copy_location(ast.Assign([node.target], new), node)

    def visit_Call(self, node: ast.Call) -> Any:
        function = node.func
        if isinstance(function, ast.Attribute) and function.attr == "seed":
            node.func = ast.Name(SEED, ast.Load())
            node.args.insert(0, function.value)
        return self.generic_visit(node)

    def visit_MatchValue(self, node: ast.MatchValue) -> Any:
        """A pattern such as `1 + 2j` must stay a literal."""
        return node


def source_of(file: str) -> str:
    """The client replaces this, because it sends functions without files."""
    if file == harness.NAME:
        return harness.source()
    with open(file, encoding="utf-8-sig", errors="replace") as module:
        return module.read()


def codes_in(code: CodeType) -> Iterator[CodeType]:
    for inner in code.co_consts:
        if isinstance(inner, CodeType):
            yield inner
            yield from codes_in(inner)


@cache
def changed_codes(source: str, file: str) -> list[CodeType]:
    tree = ast.fix_missing_locations(Arithmetic().visit(ast.parse(source)))
    return list(codes_in(compile(tree, file, "exec", dont_inherit=True)))


def identity_of(code: CodeType) -> object:
    return code.co_qualname, code.co_firstlineno, code.co_varnames, code.co_freevars


def check_arithmetic(function: Any) -> None:
    """Compiles the function again, if its source can be found."""
    try:
        code = function.__code__
        codes = changed_codes(source_of(code.co_filename), code.co_filename)
    except (AttributeError, OSError):
        return
    found = [one for one in codes if identity_of(one) == identity_of(code)]
    if len(found) == 1:
        function.__code__ = found[0]


vars(builtins).update({COMPUTE: compute, SEED: seed})
