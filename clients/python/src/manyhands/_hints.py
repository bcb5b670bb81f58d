"""Spells options for advice: as arguments, or as the flags of `python -m manyhands`."""

import json
import re
import shlex

RERUN = re.compile(r"run them again with other limits: manyhands job submit .*")
# The command's remedy for a standstill (manyhands/src/job/verdict.rs).
COMPUTE_HERE = re.compile(
    r"(To finish the job on this machine): manyhands job results \w+ --compute-here"
)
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


def in_message(message: str, *, has_flags: bool) -> str:
    """Respells the flags for reading results in a message of the command."""
    message = in_remedy(message, has_flags=has_flags)
    if has_flags:
        return message
    if found := RERUN.search(message):
        if higher := dict(re.findall(r"--limit (\w+)=(\w+)", found[0])):
            advice = f"pass {limits(higher, has_flags=False)} to the Executor, or "
            message = message.replace(found[0], advice + found[0])
    message = message.replace("--accept-doubt --", "--accept-doubt, --")
    message = re.sub(r"--recompute (\d+)", r"recompute=\1", message)
    message = message.replace("--recompute all", 'recompute="all"')
    return message.replace("--accept-doubt", "accept_doubt=True")


def in_remedy(message: str, *, has_flags: bool) -> str:
    """Respells the remedy for a standstill, because the command prints no values of calls."""
    option = "--compute-here" if has_flags else "compute_here=True"
    advice = f"pass {option} to {receiver(has_flags=has_flags)}."
    return COMPUTE_HERE.sub(rf"\1, {advice}", message)


def limits(values: dict[str, str], *, has_flags: bool) -> str:
    if has_flags:
        return " ".join(f"--limit {name}={value}" for name, value in values.items())
    return f"limits={json.dumps(values)}"
