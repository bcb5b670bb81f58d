"""Adapts the library and packages to the sandbox while they are imported.

All their modules are bytecode without source, unlike the user's own. Importing one takes no time
on the task's clock and none of its random numbers, as if a snapshot had it already.
"""

import sys
from _frozen_importlib import ModuleSpec
from _frozen_importlib_external import SourcelessFileLoader

from _runtime import swap_clock  # type: ignore[import-not-found]

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from types import ModuleType
    from typing import Any

# The modules that are being imported, the innermost last.
importing: list[str] = []
# `harness_random` sets it.
run_import: "Callable[[str, Callable[[], None]], None] | None" = None
execute_module = SourcelessFileLoader.exec_module


def discard_font_list(font_manager: "ModuleType") -> None:
    """Pyodide's matplotlib saves its list of fonts in its own folder, which is read-only."""
    import contextlib
    import io
    import logging

    def open_file(path: str, mode: str = "r", **options: "Any") -> object:
        is_list = mode == "w" and str(path).endswith("/matplotlib/fontlist.json")
        return io.StringIO() if is_list else open(path, mode, **options)

    vars(font_manager)["open"] = open_file
    vars(sys.modules["matplotlib.cbook"])["_lock_path"] = contextlib.nullcontext
    log = logging.getLogger(font_manager.__name__)
    log.addFilter(lambda record: "building the font cache" not in record.getMessage())


def prepare(name: str, module: "ModuleType") -> None:
    if name == "numpy.random":
        import harness_random  # noqa: F401
    elif name == "matplotlib":
        import os

        os.environ.setdefault("MPLBACKEND", "agg")
        os.environ.setdefault("MPLCONFIGDIR", "/tmp")  # noqa: S108
        os.environ.setdefault("HOME", "/tmp")  # noqa: S108
    elif name == "matplotlib.font_manager":
        discard_font_list(module)
    elif name == "joblib":
        import os

        # It then runs every call in this process, and does not warn of that
        # (joblib/_multiprocessing_helpers.py).
        os.environ["JOBLIB_MULTIPROCESSING"] = "0"


def exec_module(loader: SourcelessFileLoader, module: "ModuleType") -> None:
    name, now_ns = loader.name, swap_clock(0)
    try:
        prepare(name, module)
        importing.append(name)
        try:
            if run_import:
                run_import(name, lambda: execute_module(loader, module))
            else:
                execute_module(loader, module)
        finally:
            importing.pop()
    finally:
        swap_clock(now_ns)
    if name == "numpy.linalg._linalg":
        import harness_linalg

        harness_linalg.install(module)
    elif name == "numpy":
        import harness_numpy

        harness_numpy.install()
    elif name == "numpy.random":
        import harness_numpy

        harness_numpy.install_random(module.RandomState, module.Generator)
    elif name == "scipy.sparse._sputils":
        import harness_numpy

        harness_numpy.install_sparse(module)
    elif name == "threadpoolctl" and hasattr(module, "ThreadpoolController"):
        # No library has threads here, and looking for them would cause a warning.
        module.ThreadpoolController._load_libraries = lambda _: None


class Numba:
    """Finder that gives scripts a stand-in for numba, which needs a compiler.

    Packages that can do without numba must find that it is missing.
    """

    def find_spec(self, name: str, *_: object) -> ModuleSpec | None:
        if name != "numba" or importing:
            return None
        import harness_numba

        return ModuleSpec(name, harness_numba.Loader(), is_package=True)


class BrowserSupport:
    """Finder and loader of stand-ins for modules that would call Pyodide's JavaScript.

    urllib3 and pyarrow import them at their start, and work without them.
    """

    def find_spec(self, name: str, *_: object) -> ModuleSpec | None:
        if name not in ("urllib3.contrib.emscripten", "unix_timezones"):
            return None
        return ModuleSpec(name, self)  # type: ignore[arg-type]

    def create_module(self, _: ModuleSpec) -> None:
        return None

    def exec_module(self, module: "ModuleType") -> None:
        vars(module)["inject_into_urllib3"] = lambda: None


SourcelessFileLoader.exec_module = exec_module  # type: ignore[method-assign, assignment]
sys.meta_path.insert(0, BrowserSupport())
sys.meta_path.append(Numba())
# The packages that are linked into the program.
sys.path.append("/usr/local/lib/python{}.{}/site-packages".format(*sys.version_info))
