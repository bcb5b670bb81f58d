"""The stages that submitters run to make programs and the files of jobs."""

import gc
import importlib
import marshal
import sys
import warnings
import zlib
from collections.abc import Callable
from importlib.util import MAGIC_NUMBER

import harness
import harness_packages

# Such bytecode is not compared with a source (PEP 552).
BYTECODE_HEADER = MAGIC_NUMBER + (1).to_bytes(4, "little") + bytes(8)


def compile_files(folder: str, encode: Callable[[bytes], bytes]) -> None:
    """Copies files from stdin to stdout, with bytecode in place of Python.

    Each file is a line with its length and its path below `folder`, and then its content.
    """
    warnings.simplefilter("ignore")
    stdin, stdout = sys.stdin.buffer, sys.stdout.buffer
    while line := stdin.readline():
        length, _, path = line[:-1].decode().partition(" ")
        content = stdin.read(int(length))
        if path.endswith(".py"):
            try:
                code = compile(content, f"{folder}/{path}", "exec", dont_inherit=True)
            except (SyntaxError, ValueError, RecursionError):
                pass  # It fails only if it is imported, as it does at home.
            else:
                path, content = path + "c", BYTECODE_HEADER + marshal.dumps(code)
        content = encode(content)
        stdout.write(f"{len(content)} {path}\n".encode() + content)
    stdout.flush()


def packed(content: bytes) -> bytes:
    """As manyhands/src/python/archive.rs takes a file."""
    smaller = min(content, zlib.compress(content, 9), key=len)
    return len(content).to_bytes(4, "little") + smaller


def prepare_snapshot(names: list[str]) -> None:
    """Imports what a script will import. A name may also be that of a function."""
    harness_packages.install()
    import harness_clock  # noqa: F401
    import harness_hints  # noqa: F401
    import harness_points  # noqa: F401
    import harness_random
    import harness_typed  # noqa: F401
    import harness_values  # noqa: F401

    for name in names:
        try:
            importlib.import_module(name)
        except Exception:  # noqa: BLE001, S112
            continue  # If the script imports it, it gets the error then.
    if "numpy" in sys.modules:
        importlib.import_module("numpy.random")
    sys.stdout.flush()
    gc.collect()
    # Tasks then search and collect only their own objects. They must still find the
    # unseeded generators of packages, if there are any.
    if not (harness_random.numpy and harness_random.numpy.entropies):
        gc.freeze()


def run(stage: str) -> None:
    """Returns only for a snapshot."""
    names = harness.args.get("modules", "").split()
    if stage == "compile":
        compile_files(harness_packages.PACKAGES, bytes)
    elif stage == "pack":
        compile_files(harness.args["folder"], packed)
    elif stage == "check":
        import harness_check

        sys.stdout = sys.stderr
        harness_check.run(names)
    elif stage == "snapshot":
        # What packages print must not get into the snapshot's bytes.
        stdout, sys.stdout = sys.stdout, sys.stderr
        prepare_snapshot(names)
        sys.stdout = stdout
        return
    else:
        harness.fail(f"there is no stage {stage}")
    harness.end(0)
