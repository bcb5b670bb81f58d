"""Spells options for advice: as arguments, or as the flags of `python -m manyhands`."""

import json
import shlex


def option(name: str, item: str, *, has_flags: bool) -> str:
    """An option that takes a list."""
    if has_flags:
        return f"--{'with' if name == 'packages' else name} {shlex.quote(item)}"
    return f"{name}=[{json.dumps(item, ensure_ascii=False)}]"


def limit(name: str, value: str, *, has_flags: bool) -> str:
    if has_flags:
        return f"--limit {name}={value}"
    return f"limits={json.dumps({name: value})}"
