"""Spells options for advice: as arguments, or as the flags of `python -m manyhands`."""

import json
import shlex
from collections.abc import Callable, Iterable
from typing import Any

# An item of the field `remedies` of an event or an error (docs/reference/pool.md).
Remedy = dict[str, Any]

# Ranges of positions in one message.
MOST_NAMED = 20
# The flags that differ from the names of their arguments.
FLAGS = {
    "accept_differences": "accept-difference",
    "environment": "env",
    "include_secrets": "include-secret",
    "packages": "with",
}


def option(name: str, *items: str, has_flags: bool) -> str:
    """An option that takes a list."""
    if has_flags:
        flag = FLAGS.get(name, name)
        return " ".join(f"--{flag} {shlex.quote(item)}" for item in items)
    return f"{name}={json.dumps(items, ensure_ascii=False)}"


def accepting(topic: str, *, has_flags: bool) -> str:
    """The end of a message about a difference between volunteers and this machine."""
    accept = option("accept_differences", topic, has_flags=has_flags)
    return f"If that does not matter, pass {accept}."


def receiver(*, has_flags: bool) -> str:
    """What takes the options."""
    return "python -m manyhands" if has_flags else "the Pool or Executor"


def respelled(
    message: str,
    remedies: Iterable[Remedy],
    users_path: Callable[[str], str] = str,
    *,
    has_flags: bool,
) -> str:
    """Puts this client's options in place of those that a message of the command recommends."""
    done, rest = "", message
    for remedy in remedies:
        before, _, rest = rest.partition(remedy["text"])
        spelled = (
            spell(one["name"], one["value"], users_path, has_flags=has_flags)
            for one in remedy["options"]
            if one["name"] != "limit"
        )
        given = (one["value"] for one in remedy["options"] if one["name"] == "limit")
        higher = dict(one.split("=", 1) for one in given)
        every = [*spelled, limits(higher, has_flags=has_flags)] if higher else spelled
        text = (" " if has_flags else ", ").join(every)

        # `hidden_cells` is an argument of the method that has failed.
        if remedy["options"][0]["name"] == "hidden-cells":
            text = f"pass {text}"
        elif remedy["form"] != "mention":
            text = f"pass {text} to {receiver(has_flags=has_flags)}"
        if remedy["form"] == "command":
            # A rerun keeps the finished tasks. Other commands would print no values of calls.
            text += f", or run: {remedy['text']}" if higher else "."
        done += before + text
    return done + rest


def spell(
    flag: str, value: str | None, users_path: Callable[[str], str], *, has_flags: bool
) -> str:
    name = flag.replace("-", "_")
    if value is None:
        return f"--{flag}" if has_flags else f"{name}=True"
    if flag in ("exclude", "include-secret"):
        name = "exclude" if flag == "exclude" else "include_secrets"
        return option(name, users_path(value), has_flags=has_flags)
    if has_flags:
        return f"--{flag} {value}"
    return f"{name}={value if value.isdecimal() else json.dumps(value)}"


def limits(values: dict[str, str], *, has_flags: bool) -> str:
    if has_flags:
        return " ".join(f"--limit {name}={value}" for name, value in values.items())
    return f"limits={json.dumps(values)}"


def ranges(positions: tuple[int, ...]) -> str:
    """Such as "3, 7 to 9". They are sorted."""
    runs: list[list[int]] = []
    for position in positions:
        if runs and runs[-1][1] + 1 == position:
            runs[-1][1] = position
        else:
            runs.append([position, position])
    names = [str(a) if a == b else f"{a} to {b}" for a, b in runs[:MOST_NAMED]]
    return ", ".join(names) + " and more" * (len(runs) > MOST_NAMED)
