"""Spells options for advice: as arguments, or as the flags of `python -m manyhands`."""

import json
import re
import shlex

RERUN = re.compile(r"run them again with other limits: manyhands job submit .*")
# The flags that differ from the names of their arguments.
FLAGS = {"packages": "with", "environment": "env"}


def option(name: str, item: str, *, has_flags: bool) -> str:
    """An option that takes a list."""
    if has_flags:
        return f"--{FLAGS.get(name, name)} {shlex.quote(item)}"
    return f"{name}=[{json.dumps(item, ensure_ascii=False)}]"


def in_message(message: str, *, has_flags: bool) -> str:
    """Respells the flags for reading results in a message of the command."""
    if has_flags:
        return message
    if found := RERUN.search(message):
        if higher := dict(re.findall(r"--limit (\w+)=(\w+)", found[0])):
            advice = f"pass {limits(higher, has_flags=False)} to the Executor, or "
            message = message.replace(found[0], advice + found[0])
    message = re.sub(r"--recompute (\d+)", r"recompute=\1", message)
    message = message.replace("--recompute all", 'recompute="all"')
    return message.replace("--accept-doubt", "accept_doubt=True")


def limits(values: dict[str, str], *, has_flags: bool) -> str:
    if has_flags:
        return " ".join(f"--limit {name}={value}" for name, value in values.items())
    return f"limits={json.dumps(values)}"
