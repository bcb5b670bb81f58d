"""The packages of a job: compiles those of `--with`, and makes them importable."""

import marshal
import posix
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# Folder of the packages among the job's files.
PACKAGES = "/site-packages"
# Where wheels are unpacked. Packages expect their data files on a disk.
UNPACKED = "/tmp/site-packages"  # noqa: S108


def compile_files() -> None:
    """Copies files from stdin to stdout, with bytecode in place of Python.

    Each file is a line with its length and its path, and then its content.
    """
    import warnings
    from importlib.util import MAGIC_NUMBER

    # Such bytecode is not compared with a source (PEP 552).
    header = MAGIC_NUMBER + (1).to_bytes(4, "little") + bytes(8)
    warnings.simplefilter("ignore")
    stdin, stdout = sys.stdin.buffer, sys.stdout.buffer
    while line := stdin.readline():
        length, _, path = line[:-1].decode().partition(" ")
        content = stdin.read(int(length))
        if path.endswith(".py"):
            try:
                code = compile(content, f"{PACKAGES}/{path}", "exec", dont_inherit=True)
            except (SyntaxError, ValueError, RecursionError):
                pass  # It fails only if it is imported, as it does at home.
            else:
                path, content = path + "c", header + marshal.dumps(code)
        stdout.write(f"{len(content)} {path}\n".encode() + content)
    stdout.flush()


class SizeOfLong:
    """Finder that gives sympy the only thing it wants of `ctypes` (external/gmpy.py).

    Other packages must find that there is no `ctypes`, and do without it.
    """

    def find_spec(self, name: str, path: "Any" = None, _: object = None) -> "Any":
        if name != "sympy.external.gmpy":
            return None
        from importlib.machinery import PathFinder

        spec: Any = PathFinder.find_spec(name, path)
        if spec:
            execute = spec.loader.exec_module

            def execute_with_ctypes(module: object) -> None:
                ctypes = sys.modules["ctypes"] = type(sys)("ctypes")
                vars(ctypes).update(c_long=4, sizeof=int)
                try:
                    execute(module)
                finally:
                    del sys.modules["ctypes"]

            spec.loader.exec_module = execute_with_ctypes
        return spec


def install() -> None:
    """Lets scripts import the modules, packages and wheels among the job's files."""
    sys.path += ["/", PACKAGES]
    sys.meta_path.insert(0, SizeOfLong())
    if wheels := [name for name in posix.listdir("/") if name.endswith(".whl")]:
        import zipfile

        for name in wheels:
            with zipfile.ZipFile("/" + name) as wheel:
                used = [path for path in wheel.namelist() if "/tests/" not in path]
                wheel.extractall(UNPACKED, used)  # noqa: S202
        sys.path.append(UNPACKED)
