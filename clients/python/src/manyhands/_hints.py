"""Spells options for advice: as arguments, or as the flags of `python -m manyhands`."""

import json
import re
import shlex


def option(name: str, item: str, *, has_flags: bool) -> str:
    """An option that takes a list."""
    if has_flags:
        return f"--{'with' if name == 'packages' else name} {shlex.quote(item)}"
    return f"{name}=[{json.dumps(item, ensure_ascii=False)}]"


def in_message(message: str, *, has_flags: bool) -> str:
    """Respells the flags for reading results in a message of the command."""
    if has_flags:
        return message
    message = re.sub(r"--recompute (\d+)", r"recompute=\1", message)
    message = message.replace("--recompute all", 'recompute="all"')
    return message.replace("--accept-doubt", "accept_doubt=True")


def limit(name: str, value: str, *, has_flags: bool) -> str:
    if has_flags:
        return f"--limit {name}={value}"
    return f"limits={json.dumps({name: value})}"
