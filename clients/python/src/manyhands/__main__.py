"""`python -m manyhands script.py` runs a script with its process pools on volunteers."""

import argparse
import builtins
import concurrent.futures
import copy
import functools
import importlib.machinery
import importlib.util
import multiprocessing.pool
import os
import runpy
import sys
import types
import warnings
from collections.abc import Callable
from pathlib import Path
from typing import Any

from . import _dry_run
from ._auto.executor import HomeExecutor
from ._auto.pool import Mixin, subclass_of
from ._executor import Executor
from ._pool import Pool
from ._poster import DEFAULT_URL
from ._processes import ProcessExecutor
from ._report import report, say
from .multiprocessing import Pool as AutoPool


def limit(text: str) -> tuple[str, str]:
    name, value = text.split("=")
    return name, value


def count(text: str) -> int | str:
    return text if text == "all" else int(text)


def make_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="python -m manyhands",
        description="Run a Python script with its multiprocessing.Pool, "
        "ProcessPoolExecutor and joblib on volunteers.",
        argument_default=argparse.SUPPRESS,
        allow_abbrev=False,
    )
    add = parser.add_argument
    add(
        "--url",
        default=os.environ.get("MANYHANDS_URL") or DEFAULT_URL,
        help=f"address of the server (default: MANYHANDS_URL, or {DEFAULT_URL})",
    )
    add(
        "--where",
        choices=["auto", "home", "volunteers"],
        help="where calls run: auto uses this machine's cores, and volunteers too if that "
        "saves time (default: volunteers)",
    )
    for flag, name, metavar, text in [
        ("--files", "files", "PATH", "file or folder that functions can read"),
        ("--exclude", "exclude", "PATH", "file or folder to leave out"),
        (
            "--include-secret",
            "include_secrets",
            "NAME|PATH",
            "variable, file or folder to send even if it looks like a secret",
        ),
        ("--outputs", "outputs", "FOLDER", "folder whose new files come back"),
        ("--with", "packages", "PACKAGE", "package that functions need"),
        (
            "--env",
            "environment",
            "NAME",
            "environment variable that functions can read",
        ),
        (
            "--accept-difference",
            "accept_differences",
            "KIND",
            "kind of difference from this machine that does not matter, such as ties",
        ),
    ]:
        text += "; can be repeated"
        add(flag, dest=name, action="append", metavar=metavar, help=text)
    add(
        "--dry-run",
        action="store_true",
        help="print all that the script's pools would send, and run their calls on this "
        "machine instead",
    )
    add("--requirements", metavar="FILE", help="file that lists more packages")
    add("--python", metavar="VERSION", help="the volunteers' Python: 3.14 or 3.12")
    add("--wheels", metavar="DIR|URL", help="where the wheels of native packages are")
    add("--trust", type=int, metavar="K", help="volunteers for each task (default: 3)")
    add(
        "--policy",
        metavar="NAME|FILE",
        help="how volunteers are chosen, as for manyhands job submit (default: balanced)",
    )
    add(
        "--priority",
        choices=["low", "normal", "high"],
        help="which of your jobs get volunteers first (default: normal)",
    )
    add(
        "--limit",
        dest="limits",
        type=limit,
        action="append",
        metavar="NAME=VALUE",
        help="limit for each task, such as wall=1h or memory=1GiB; can be repeated",
    )
    add("--seed", type=int, help="seed for all random numbers (default: 0)")
    add("--fresh", action="store_true", help="do not reuse results of earlier jobs")
    add(
        "--check",
        action=argparse.BooleanOptionalAction,
        help="run one call of each job on this machine too, and stop if the results "
        "differ (default: only where the call can be kept from the network and from "
        "changing your files)",
    )
    add(
        "--recompute",
        type=count,
        metavar="N|all|0",
        help="recompute so many random tasks of each job on this machine, and wait for "
        "them (default: up to 5%% of the script's tasks, while its jobs run)",
    )
    add(
        "--accept-doubt",
        action="store_true",
        help="use results without waiting for their repair, even if they are known to be "
        "wrong",
    )
    add(
        "--compute-here",
        action="store_true",
        help="once a job stands still, compute its missing, doubted and wrong tasks on "
        "this machine",
    )
    add("--title", help="title of the jobs, shown to volunteers")
    add("--project", metavar="NAME", help="your project, which shows the jobs publicly")
    for flag in ("--data", "--key", "--token-file", "--ca"):
        add(flag, metavar="PATH", help="as for manyhands job submit")
    add("-m", action="store_true", help="run a module, as python -m does")
    add("script", help="the Python file to run, or with -m the name of the module")
    args = add("args", nargs=argparse.REMAINDER, default=[], help="its arguments")
    args.required = False
    return parser


def redirect(kind: Any, make: Callable[..., object]) -> None:
    """Makes `kind(…)` return `make(…)`, under whatever name the script imports it.

    The class itself must stay, because `ThreadPool` calls the methods of `Pool` by name.
    """

    def new(cls: type, /, *args: Any, **kwargs: Any) -> object:
        if cls is kind:
            # Python calls the `__init__` of a subclass's instance itself.
            return (
                object.__new__(make)
                if isinstance(make, type)
                else make(*args, **kwargs)
            )
        has_threads = any(one.__name__ == "ThreadPool" for one in cls.__mro__)
        is_ours = issubclass(cls, (Mixin, HomeExecutor))
        if not (has_threads or is_ours) and cls.__module__ != "joblib.pool":
            warnings.warn(
                f"{cls.__name__} runs on this machine, because it is a subclass of "
                f"{kind.__name__}",
                stacklevel=2,
            )
        return object.__new__(cls)

    kind.__new__ = staticmethod(new)


def with_arguments(kind: Any, *args: Any, **kwargs: Any) -> type:
    """A subclass whose constructor has these arguments already."""
    init = functools.partialmethod(kind.__init__, *args, **kwargs)
    return type(kind.__name__, (kind,), {"__init__": init})


class ImportWatcher:
    """A finder for `sys.meta_path` that calls `then` with a package once it is imported."""

    def __init__(self, package: str, then: Callable[[Any], None]) -> None:
        self.package, self.then = package, then

    def find_spec(self, name: str, *args: Any) -> Any:
        if name != self.package:
            return None
        spec: Any = importlib.machinery.PathFinder.find_spec(name, *args)
        # A script of the user's may have the same name.
        if not (spec and spec.loader and spec.submodule_search_locations):
            return None
        execute = spec.loader.exec_module

        def exec_module(module: types.ModuleType) -> None:
            execute(module)
            self.then(module)

        spec.loader = copy.copy(spec.loader)
        spec.loader.exec_module = exec_module
        return spec


def redirect_pools(base: Executor) -> None:
    def make_pool(
        processes: int | None = None,
        initializer: Callable[..., object] | None = None,
        initargs: tuple[Any, ...] = (),
        maxtasksperchild: int | None = None,
        context: object = None,
    ) -> Pool:
        """`context` says how to start processes on this machine, and none is started."""
        return Pool(processes, initializer, initargs, maxtasksperchild, executor=base)

    def redirect_pool(kind: Any) -> None:
        mixed = with_arguments(subclass_of(kind), where=base._where, base=base)
        redirect(kind, mixed if base._is_mixed else make_pool)

    def redirect_multiprocess(package: Any) -> None:
        if hasattr(package, "Pool"):
            # Scripts catch its own class when they wait for a result of our pool.
            for owner in (package, package.context, package.context.BaseContext):
                owner.TimeoutError = multiprocessing.TimeoutError
            redirect_pool(importlib.import_module("multiprocess.pool").Pool)

    redirect_pool(multiprocessing.pool.Pool)
    # It imports dill, which changes `pickle`, so only the script may import it.
    sys.meta_path.insert(0, ImportWatcher("multiprocess", redirect_multiprocess))
    redirect(
        concurrent.futures.ProcessPoolExecutor,
        with_arguments(HomeExecutor, base)
        if base._is_mixed
        else functools.partial(ProcessExecutor, base),
    )
    if importlib.util.find_spec("joblib"):
        from ._joblib import replace_process_backends

        replace_process_backends(base)


def run_as_main(script: str, source: bytes | None, args: list[str]) -> None:
    """Does what `python script.py` does, or without a source, `python -m script`.

    The public functions of `runpy` would take the module away while threads and exit handlers
    still need it.
    """
    module = types.ModuleType("__main__")
    vars(module).update(__builtins__=builtins)
    # multiprocessing keeps this second name for it.
    sys.modules["__main__"] = sys.modules["__mp_main__"] = module
    if source is None:
        sys.argv[:] = ["-m", *args]
        # The interpreter calls this for its own -m (`pymain_run_module` in Modules/main.c).
        runpy._run_module_as_main(script)  # type: ignore[attr-defined]
        return
    sys.argv[:], module.__file__ = [script, *args], os.path.abspath(script)
    if not (sys.flags.isolated or getattr(sys.flags, "safe_path", False)):
        sys.path[0] = str(Path(script).resolve().parent)
    exec(compile(source, module.__file__, "exec", dont_inherit=True), vars(module))  # noqa: S102


def main() -> None:
    parser = make_parser()
    options = vars(parser.parse_args())
    script, is_module = options.pop("script"), options.pop("m", False)
    # argparse drops a `--` that follows the script.
    count = len(options.pop("args"))
    args = sys.argv[len(sys.argv) - count :]
    if sys.argv[-count - 1] == "--":
        args.insert(0, "--")
    options["limits"] = dict(options.get("limits", []))
    if options.get("dry_run"):
        os.environ[_dry_run.VARIABLE] = "1"
    try:
        source = None if is_module else Path(script).read_bytes()
        base = Executor(**options)
        base._settings.outputs.check([] if is_module else [Path(script)])
        base._settings.outputs.has_flags = True
    except (OSError, ValueError) as error:
        parser.error(str(error))
    if not (base._is_mixed or base._settings.is_dry_run):
        say(
            f"the server {base.url} and its volunteers will see the code and the data that "
            f"{script} gives to its process pools. To list them first, pass --dry-run."
        )
    report.enable(even_if_idle=True)
    AutoPool._flags, AutoPool._default = options, base
    redirect_pools(base)
    run_as_main(script, source, args)


if __name__ == "__main__":
    main()
