"""Runs pip for the volunteers' Python. Arguments: its version, its platform tags, then pip's own.

pip has no options for this. It evaluates markers for the interpreter that runs it (pip #11664), and
with --python-version it builds no package from source. The user's Python can be as old as 3.6.
"""

import re
import runpy
import sys
from importlib.util import find_spec

import pip
from pip._internal.cli import cmdoptions
from pip._internal.cli.req_command import RequirementCommand
from pip._internal.models import target_python
from pip._vendor.packaging import markers, tags

version, platforms = sys.argv[1], sys.argv[2].split()
major, minor, micro = version.split(".")
del sys.argv[1:3]
sys.argv.insert(2, f"--python-version={version}")
# Without `wheel`, pip before 23.1 runs `setup.py install`, which writes no `.dist-info`.
pip_version = [int(part) for part in re.findall(r"\d+", pip.__version__)]
if pip_version < [23, 1] and not find_spec("wheel"):
    sys.argv.insert(2, "--use-pep517")

# The names are those of "Dependency specifiers" in the Python Packaging User Guide.
ENVIRONMENT = {
    "implementation_name": "cpython",
    "implementation_version": version,
    "os_name": "posix",
    "platform_machine": "wasm32",
    "platform_python_implementation": "CPython",
    "platform_release": "0",
    "platform_system": "Emscripten",
    "platform_version": "",
    "python_full_version": version,
    "python_version": f"{major}.{minor}",
    "sys_platform": "emscripten",
}
get_supported = target_python.get_supported
make_resolver = RequirementCommand.make_resolver


def accepted_tags(**_: object) -> "list[tags.Tag]":
    """Pure wheels come first, then those for WebAssembly.

    Wheels for this machine come last. They show that a package is native, where pip would otherwise
    compile it, or go back to an old version in pure Python.
    """
    short = major + minor
    pure = get_supported(version=short, platforms=["any"], abis=["none"])
    wasm = get_supported(
        version=short, platforms=[*platforms, "any"], abis=[f"cp{short}"]
    )
    return list(
        dict.fromkeys([*pure, *wasm, *get_supported(), *get_supported(version=short)])
    )


def resolver(_: object, **options: object) -> object:
    """pip 23.2 would compare `Requires-Python` with the interpreter that runs it."""
    options["py_version_info"] = (int(major), int(minor), int(micro))
    return make_resolver(**options)


RequirementCommand.make_resolver = resolver
markers.default_environment = ENVIRONMENT.copy
target_python.get_supported = accepted_tags
cmdoptions.check_dist_restriction = lambda *_, **__: None
runpy.run_module("pip", run_name="__main__", alter_sys=True)
