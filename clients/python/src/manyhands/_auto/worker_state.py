"""The state of a process at home, to compare with what tasks report (`_guest.pieces`)."""

import types
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

from .._guest import fingerprints, scopes, settings

if TYPE_CHECKING:
    from .._guest.scopes import Reach


def script(reach: "Reach") -> dict[str, Any]:
    return scopes.own_scopes(reach["modules"])["__main__"]


def checksums(reach: "Reach") -> dict[str, int]:
    found = fingerprints.take(reach, script(reach))
    for name, value in settings.present().items():
        found[name] = fingerprints.fingerprint(name, value, reach)
    return {name: shared for name, (shared, _) in found.items()}


def code(reach: "Reach") -> dict[str, int]:
    """A notebook may have defined a function again since its workers were forked.

    Volunteers have other bytecode, so these checksums are compared with those of the script.
    """
    found = {}
    for name, value in scopes.reachable(reach, script(reach)):
        members = vars(value).values() if isinstance(value, type) else [value]
        functions = [one for one in members if type(one) is types.FunctionType]
        if steps := [step for one in functions for step in steps_of(one.__code__)]:
            found[name] = fingerprints.fingerprint(name, steps, reach)[0]
    return found


def steps_of(code: types.CodeType) -> Iterator[object]:
    yield code.co_code, code.co_names
    for constant in code.co_consts:
        is_code = isinstance(constant, types.CodeType)
        yield from steps_of(constant) if is_code else [constant]
