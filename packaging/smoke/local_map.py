"""Checks an installed wheel: a map runs on volunteers, with the wheel's own files."""

import json
import subprocess
import sys
import sysconfig
from pathlib import Path

import manyhands


def square(number: int) -> tuple[int, str]:
    return number * number, sys.platform


def check_packaged_python() -> None:
    """A command that misses the wheel's `python` links another one, and the map passes."""
    command = Path(sysconfig.get_path("scripts"), "manyhands")
    args = ["program", "add-python", "--local", "--json"]
    used = json.loads(subprocess.check_output([command, *args]))["file"]

    packaged = Path(sysconfig.get_path("data"), "share/manyhands/python.wasm")
    assert packaged.samefile(used), f"the command uses {used} instead of {packaged}"


def check_map() -> None:
    with manyhands.local(where="volunteers") as pool:
        results = list(pool.map(square, range(5)))

    # Only a volunteer's sandbox has this platform.
    assert results == [(value, "emscripten") for value in (0, 1, 4, 9, 16)], results


if __name__ == "__main__":
    check_packaged_python()
    check_map()
    print("The wheel works.")
