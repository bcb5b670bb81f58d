"""Explains errors, and warns of mistakes that would give a wrong result without one."""

import io
import sys

import harness
from harness import NAME, warn

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

FILES = "tasks read the files of --files, and write to out/ with --output-dir"
NOT_BUILT = "functions have only a part of the standard library"
PACKAGE = "give a package with --with NAME, or its wheel as a file"
NO_BROWSER = "tasks have no JavaScript, although sys.platform is 'emscripten'"
NARROW = "numpy's default integers have 32 bits here: use dtype=np.int64"
BROWSER_MODULES = ("js", "pyodide", "pyodide_js", "_pyodide")
# The innermost frames of a failed import that are shown.
MOST_FRAMES = 8
# Parts of errors that Python on the user's machine would not raise, and their causes.
CAUSES = {
    "pbkdf2_hmac": "this Python has no OpenSSL",
    "scrypt": "this Python has no OpenSSL",
    "C ssize_t": "lengths and indexes have 32 bits here",
    "convert to C long": NARROW,
    "out of bounds for int32": NARROW,
    "index-sized integer": "lengths and indexes have 32 bits here",
    "No such file or directory": FILES,
    "Read-only file system": FILES,
    "start new thread": "a task has one thread and no other processes",
    "does not support processes": "a task has one thread and no other processes",
    "ffi_prep_closure": "ctypes has no callbacks here",
    "event loop": "functions have no asyncio",
    "reduce() missing": "reduce is called once, with all lines: write reduce(lines)",
    "reduce_values() missing": "it is called once, with a list of all values",
}


def explain(error: BaseException) -> str:
    """Says what was raised, with the innermost place in the script."""
    kind, message, place = type(error).__name__, str(error), ""
    if isinstance(error, SyntaxError) and error.filename == NAME:
        message, place = error.msg, f", at {NAME}:{error.lineno}"
    trace = error.__traceback__
    imported: list[str] = []
    while trace:
        code = trace.tb_frame.f_code
        if code.co_filename == NAME:
            place = f", at {code.co_name} ({NAME}:{trace.tb_lineno})"
        elif imported or code.co_name == "<module>":
            module = str(trace.tb_frame.f_globals.get("__name__"))
            if not module.startswith(("harness", "importlib", "_frozen_importlib")):
                imported.append(f"{code.co_filename.lstrip('/')}:{trace.tb_lineno}")
        trace = trace.tb_next
    if imported:
        place += f", while importing {' > '.join(imported[-MOST_FRAMES:])}"
    cause = next((f"; {why}" for part, why in CAUSES.items() if part in message), "")
    if isinstance(error, ModuleNotFoundError):
        package = str(error.name).partition(".")[0]
        advice = NO_BROWSER if package in BROWSER_MODULES else PACKAGE
        cause = f"; {NOT_BUILT if package in sys.stdlib_module_names else advice}"
    return f"{kind}: {message}{place}{cause}" if message else f"{kind}{place}"


class InputCopy(io.RawIOBase):
    """Standard input for a script. Reading it takes no lines from its functions."""

    copy: io.BytesIO | None = None

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: "Any") -> int:
        if self.copy is None:
            warn("the script reads sys.stdin, but the result is what map returns")
            data = harness.stdin.read()
            harness.stdin, self.copy = io.BytesIO(data), io.BytesIO(data)
        return self.copy.readinto(buffer)


def copy_stdin() -> None:
    sys.stdin = io.TextIOWrapper(io.BufferedReader(InputCopy()), "utf-8", "replace")


def steps_of(code: "Any") -> "list[Any]":
    from dis import get_instructions

    inner = [part for part in code.co_consts if isinstance(part, type(code))]
    return [*get_instructions(code), *(step for one in inner for step in steps_of(one))]


def is_only_read(code: "Any", variable: str) -> bool:
    """Whether the code reads the variable, and neither sets it nor fills it as a cache."""
    steps = steps_of(code)
    uses = {step.opname for step in steps if step.argval == variable}
    # The container comes before the key, if that is a single name.
    is_cache = any(
        container.argval == variable and store.opname == "STORE_SUBSCR"
        for container, store in zip(steps, steps[2:])
    )
    return "LOAD_GLOBAL" in uses and "STORE_GLOBAL" not in uses and not is_cache


def check_variables(
    name: str, of_reduce: "Any", before: dict[str, str], after: dict[str, str]
) -> None:
    """`before` and `after` have the variables of reduce around the map stage."""
    for variable, value in after.items():
        if value != before.get(variable) and is_only_read(of_reduce, variable):
            harness.fail(
                f"{name} changes the variable {variable}, but reduce runs elsewhere "
                "and sees its first value: return the values, and add them up in "
                + ("reduce_values(values)" if harness.write_values else "reduce(lines)")
            )


def check_returns(script: str, functions: list[object]) -> None:
    for function in functions:
        code = getattr(function, "__code__", None)
        if code and code.co_filename == NAME and code.co_name != "<lambda>":
            last = max(line or 0 for _, _, line in code.co_lines())
            text = "".join(script.split("\n")[code.co_firstlineno - 1 : last])
            if "return" not in text and "yield" not in text:
                warn(f"{code.co_name} returns nothing: it has no return")
