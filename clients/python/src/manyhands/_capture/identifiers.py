"""What the user's source does with names: which it mentions, binds and writes."""

import ast
import functools
from dataclasses import dataclass, field

from .source_code import DEFS, FUNCTIONS

# Methods that change the containers, arrays and generators that they are called on.
MUTATORS = frozenset(
    "add append appendleft clear discard extend fill insert pop popitem popleft remove "
    "reverse seed setdefault setstate sort update".split()
)
# Stands for the value of an expression that is not a literal.
COMPUTED = object()


@dataclass
class Writes:
    """Names of the variables and attributes that some code may change."""

    # `a.NAME = …`, `global NAME`
    assigned: set[str] = field(default_factory=set)
    # `NAME[key] = …`, `NAME.a = …`, `NAME.append(…)`
    mutated: set[str] = field(default_factory=set)
    # `NAME.method(…)`
    called: set[str] = field(default_factory=set)
    # `setattr(NAME, …)`, `vars(NAME).update(…)`
    opened: set[str] = field(default_factory=set)

    def add(self, node: ast.AST) -> None:
        owners: list[str] = []
        if isinstance(node, ast.Global):
            self.assigned.update(node.names)
        elif isinstance(node, (ast.Attribute, ast.Subscript)):
            owners = [] if isinstance(node.ctx, ast.Load) else path_of(node.value)
            if isinstance(node, ast.Attribute) and owners not in ([], ["self"]):
                self.assigned.add(node.attr)
        elif isinstance(node, ast.Call):
            called, *path = path_of(node.func) or [""]
            self.called.update(path[:1])
            if called == "setattr" and node.args:
                owners = ["__dict__", *path_of(node.args[0])]
            elif called in MUTATORS:
                owners = path
        self.mutated.update(owners)
        if owners[:1] == ["__dict__"]:
            self.opened.update(owners[1:2])


def path_of(node: ast.AST) -> list[str]:
    """For `a.b[c].d` it is d, b and a."""
    if isinstance(node, ast.Attribute):
        return [node.attr, *path_of(node.value)]
    if isinstance(node, ast.Subscript):
        return path_of(node.value)
    if isinstance(node, ast.Call) and node.args and path_of(node.func) == ["vars"]:
        return ["__dict__", *path_of(node.args[0])]
    return [node.id] if isinstance(node, ast.Name) else []


@functools.lru_cache(maxsize=4096)
def mentioned(tree: ast.AST) -> frozenset[str]:
    """All variables, attributes and imported names in this code."""
    fields: dict[type, str] = {ast.Name: "id", ast.Attribute: "attr", ast.alias: "name"}
    nodes = (node for node in ast.walk(tree) if type(node) in fields)
    return frozenset(getattr(node, fields[type(node)]) for node in nodes)


@functools.lru_cache(maxsize=4096)
def used_outside(tree: ast.AST, left_out: frozenset[ast.AST]) -> set[str]:
    """The variables and attributes that this code uses, without some of its parts."""
    nodes = [tree]
    for node in nodes:
        nodes += (one for one in ast.iter_child_nodes(node) if one not in left_out)
    named = (one for one in nodes if isinstance(one, (ast.Name, ast.Attribute)))
    return {path_of(one)[0] for one in named}


@functools.lru_cache(maxsize=4096)
def paths_in(scope: ast.AST) -> set[str]:
    """The variables that follow from the place of this module, which differs in tasks."""
    found = {"__file__", "getcwd", "cwd", "abspath", "resolve"}
    for statement in getattr(scope, "body", []):
        if not isinstance(statement, DEFS) and found & mentioned(statement):
            found |= bindings_of(ast.Module([statement], [])).keys()
            found |= writes_of(statement)[0].mutated
    return found


@functools.lru_cache(maxsize=1024)
def writes_of(tree: ast.AST) -> tuple[Writes, Writes]:
    """Those outside its functions, and those inside them."""
    outside, inside = Writes(), Writes()
    nodes = [(tree, outside)]
    for node, writes in nodes:
        writes.add(node)
        below = inside if isinstance(node, FUNCTIONS) else writes
        nodes += ((child, below) for child in ast.iter_child_nodes(node))
    return outside, inside


@functools.lru_cache(maxsize=4096)
def bindings_of(scope: ast.AST) -> dict[str, list[ast.stmt]]:
    """The statements of a module or class that bind each of its names."""
    found: dict[str, list[ast.stmt]] = {}
    for statement in getattr(scope, "body", []):
        nodes: list[ast.AST] = [statement]
        for node in nodes:
            name = ""
            if isinstance(node, (*DEFS, ast.ClassDef)):
                name = node.name
            elif isinstance(node, ast.alias):
                name = node.asname or node.name.partition(".")[0]
            elif isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store):
                name = node.id
            else:
                nodes += ast.iter_child_nodes(node)
            if name:
                found.setdefault(name, []).append(statement)
    return found


@functools.lru_cache(maxsize=4096)
def literal_of(statement: ast.stmt) -> object:
    """The value that `NAME = literal` gives, or `COMPUTED`."""
    if isinstance(statement, (ast.Assign, ast.AnnAssign)) and statement.value:
        targets = getattr(statement, "targets", [])
        if all(isinstance(target, ast.Name) for target in targets):
            try:
                return ast.literal_eval(statement.value)
            except (ValueError, TypeError):
                pass
    return COMPUTED
