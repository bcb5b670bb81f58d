"""Chooses between a function on text and one on values, if a script has both."""

import harness

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType


def is_own(function: object) -> bool:
    """Whether the script defines it, and does not import it."""
    return getattr(function, "__module__", None) == "function"


def has_name(code: "CodeType", name: str) -> bool:
    inner = [part for part in code.co_consts if isinstance(part, type(code))]
    return name in code.co_names or any(has_name(part, name) for part in inner)


def uses(function: object, name: str) -> bool:
    code = getattr(function, "__code__", None)
    return code is not None and has_name(code, name)


def needs_several_arguments(function: object) -> bool:
    count = getattr(getattr(function, "__code__", None), "co_argcount", 0)
    defaults = getattr(function, "__defaults__", None) or ()
    return count - len(defaults) > 1


def choose(text_name: str, on_text: object, value_name: str, on_values: object) -> str:
    """The name of the function that is not a helper."""
    if is_own(on_text) != is_own(on_values):
        return text_name if is_own(on_text) else value_name
    if uses(on_text, value_name):
        return text_name
    if needs_several_arguments(on_text) != needs_several_arguments(on_values):
        return value_name if needs_several_arguments(on_text) else text_name

    both = f"{text_name} and {value_name}"
    harness.fail(f"{harness.NAME} has both {both}: rename the one that is a helper")
