"""The executor: takes the options, chooses where calls run, and posts jobs of programs."""

import concurrent.futures
import contextlib
import json
import os
import posixpath
import tempfile
from collections.abc import Callable, Generator, Iterable, Iterator, Mapping
from pathlib import Path
from types import TracebackType
from typing import TYPE_CHECKING, Any, Literal, ParamSpec, TypeVar

from . import _dry_run, _progress, _secrets, _windows
from ._auto.dispatcher import check_where
from ._batch import Settings
from ._errors import VerificationFailed
from ._guest.obstacles import TOPICS
from ._job import Job, Priority, Server
from ._paths import Outputs
from ._pool_process import PoolProcess
from ._poster import Poster, check_count
from ._processes import ProcessExecutor
from ._results.sample import Budget, Recompute, Sample, check_recompute

if TYPE_CHECKING:
    from ._auto.executor import HomeExecutor

P = ParamSpec("P")
T = TypeVar("T")
PathLike = str | os.PathLike[str]
HiddenCells = Literal["include", "exclude"]


def flags_of(**options: object) -> list[str]:
    """`None` and `False` are left out, and a mapping repeats its flag."""
    flags = []
    for name, value in options.items():
        flag = "--" + name.replace("_", "-")
        if isinstance(value, Mapping):
            flags += [f"{flag}={key}={shown(item)}" for key, item in value.items()]
        elif value is True:
            flags.append(flag)
        elif value is not None and value is not False:
            flags.append(f"{flag}={value}")
    return flags


def shown(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def absolute(path: PathLike | None) -> Path | None:
    return None if path is None else Path(path).absolute()


def requirement_of(package: PathLike) -> str:
    """Makes a path absolute, because jobs are posted from another folder."""
    text = os.fspath(package)
    has_folder = "/" in text or os.sep in text
    is_path = has_folder or text.startswith(".") or text.endswith(".whl")
    return os.path.abspath(text) if is_path and os.path.exists(text) else text


def wheels_of(given: PathLike | None) -> str | None:
    """Makes a folder absolute, because jobs are posted from another one."""
    text = os.fspath(given or os.environ.get("MANYHANDS_WHEELS", ""))
    return (text if "://" in text else os.path.abspath(text)) if text else None


def policy_of(given: PathLike | None) -> str | None:
    """Makes a file absolute, because jobs are posted from another folder."""
    if not isinstance(given, str):
        return None if given is None else os.path.abspath(given)
    if given.startswith(("pool:", "program:")):
        return given
    # A name has dots only in its version, after an @.
    has_ending = given.lower().endswith((".js", ".mjs", ".wasm"))
    is_file = (
        has_ending or "/" in given or os.sep in given or "." in given.split("@")[0]
    )
    return os.path.abspath(given) if is_file else given


def task_path(path: PathLike) -> str:
    """Where tasks see a file, as with `--files`."""
    if seen := posixpath.normpath(f"/{_windows.as_in_tasks(path)}").lstrip("/"):
        return seen
    raise ValueError(f"files: instead of {path}, name the files and folders in it")


def job_path(path: PathLike) -> str:
    """Its name among a job's files. In /data/study, "data" must not get the name /data."""
    seen = task_path(path)
    is_in_the_way = Path(_windows.as_in_tasks(Path.cwd())).is_relative_to(f"/{seen}")
    return task_path(os.path.abspath(path)) if is_in_the_way else seen


def several(items: "Iterable[T] | str | os.PathLike[str]") -> list[Any]:
    return [items] if isinstance(items, (str, os.PathLike)) else list(items)


def variable_names(given: Iterable[str]) -> tuple[str, ...]:
    """A mapping is refused, because `environment=os.environ` would name all variables."""
    names = several(given)
    is_valid = all(isinstance(one, str) and one and "=" not in one for one in names)
    if isinstance(given, Mapping) or not is_valid:
        raise ValueError(
            "name environment variables without their values, and set these in os.environ"
        )
    return tuple(names)


def topics(given: Iterable[str]) -> tuple[str, ...]:
    names = sorted(set(several(given)))
    for name in names:
        if name not in TOPICS:
            known = ", ".join(TOPICS)
            raise ValueError(f"{name!r} is none of the known differences: {known}")
    return tuple(names)


class Executor(concurrent.futures.Executor):
    """Runs functions on the volunteers of a server. Each result is voted on and verified.

    Args:
        url: The server. By default that of `MANYHANDS_URL`, or this machine's.
            A number in its place is `max_workers`, as for `ProcessPoolExecutor`.
        max_workers: A job's calls are spread over at least so many tasks. It is no
            upper limit: the server decides how many volunteers work at once.
        where: `"volunteers"` by default. `"home"` runs calls in a `ProcessPoolExecutor`
            with `max_workers` processes. `"auto"` does too, and posts some if that saves
            time. Values from this machine are not voted on.
        packages: Requirements such as `"simpy"` or `"sympy==1.14.0"`. Those that a
            function imports are added, in the versions that are installed here. Native
            packages, such as scipy, come in the volunteers' versions.
        requirements: A file that lists more of them.
        python: The volunteers' version of Python, `"3.14"` or `"3.12"`. By default the
            newest one that can run the packages.
        wheels: A folder or a URL with the WebAssembly wheels of native packages. By
            default that of `MANYHANDS_WHEELS`.
        files: Files and folders that functions can read under the same paths.
        exclude: Files and folders that are left out of `files`, and of the input of `run`
            and `publish`.
        include_secrets: Variables, files and folders that are sent even if they look like
            credentials. Any other such finding stops the job before anything is sent.
        outputs: Folders. What functions write there appears on this machine.
        environment: Names of environment variables that functions can read. The server
            and the volunteers see their values.
        dry_run: Whether to print all that jobs would send, and to run their calls on this
            machine instead. No server is contacted. `MANYHANDS_DRY_RUN=1` turns it on too.
        trust: Volunteers for each task: odd, 3 to 15.
        policy: How volunteers are chosen: a name such as `"proven"` or `"careful"`, or
            the path of your own `.js` or `.wasm` file, which becomes public.
        priority: `"low"`, `"normal"` or `"high"`. Among the jobs of your key, those of
            a higher priority get volunteers first.
        limits: Such as `{"wall": "1h", "memory": "1GiB"}`, for each task. A task that
            exceeds a limit that you have not set runs again with a higher one.
        seed: Changes all random numbers.
        fresh: Whether to compute again what earlier jobs have computed.
        recompute: How many random tasks of each job this machine recomputes in the
            sandbox, or `"all"`. A difference raises `VerificationFailed`. By default
            up to 5 % of the tasks of all maps, from 1 to 300, while the jobs run.
        accept_doubt: Whether to use results and inputs without waiting for their repair,
            even if they are in doubt or wrong. A difference that is found here still raises.
        compute_here: Whether this machine's sandbox computes the tasks that are missing,
            in doubt or wrong, once a job that you wait for stands still or has ended.
            Nobody votes on these results, and the server does not get them.
        accept_differences: Kinds of differences from this machine that do not matter to
            you, such as `"ties"` or `"signs"`. A call that meets any other raises
            `ResultDiffers`, or runs at home with `where="auto"`.
        check: Whether to run a random call of each job in this Python too, and to raise
            `ResultDiffers` if the results differ. By default only a `Pool` does, and only
            where the call can be kept from the network and from changing your files.
        title: What volunteers see.
        project: The name of your project, which the jobs join. Their titles and progress
            become public. Their inputs and results do not.
        initializer: Called with `initargs` at the start of each task.
        progress: Whether to show a bar. By default in terminals and notebooks.
        data, key, token_file, ca: As the flags of the command line.
    """

    def __init__(
        self,
        url: str | int | None = None,
        *,
        max_workers: int | None = None,
        where: str | None = None,
        packages: Iterable[str] = (),
        requirements: PathLike | None = None,
        python: str | None = None,
        wheels: PathLike | None = None,
        files: Iterable[PathLike] = (),
        exclude: Iterable[PathLike] = (),
        include_secrets: Iterable[PathLike] = (),
        outputs: Iterable[PathLike] = (),
        environment: Iterable[str] = (),
        dry_run: bool = False,
        trust: int = 3,
        policy: PathLike | None = None,
        priority: Priority | None = None,
        limits: Mapping[str, object] | None = None,
        seed: int = 0,
        fresh: bool = False,
        recompute: Recompute = None,
        accept_doubt: bool = False,
        accept_differences: Iterable[str] = (),
        compute_here: bool = False,
        check: bool | None = None,
        title: str | None = None,
        project: str | None = None,
        initializer: Callable[..., object] | None = None,
        initargs: tuple[Any, ...] = (),
        progress: bool | None = None,
        data: PathLike | None = None,
        key: PathLike | None = None,
        token_file: PathLike | None = None,
        ca: PathLike | None = None,
    ) -> None:
        if isinstance(url, int):
            if max_workers is not None:
                raise TypeError("max_workers is given twice")
            url, max_workers = None, url
        check_count("max_workers", max_workers)
        check_recompute(recompute)
        paths = {"data": data, "key": key, "token_file": token_file, "ca": ca}
        flags = flags_of(
            url=url, **{name: absolute(one) for name, one in paths.items()}
        )
        self.url = url
        named = {job_path(one): os.fspath(one) for one in several(files)}
        needed = [one for one in (requirements, *paths.values()) if one is not None]
        settings = Settings(
            Server(
                PoolProcess(flags),
                _progress.is_wanted(progress),
                recompute,
                accept_doubt,
                tuple(limits or ()),
                compute_here,
            ),
            tuple(
                flags_of(trust=trust, limit=limits, seed=seed, fresh=fresh, title=title)
                + flags_of(policy=policy_of(policy), priority=priority, project=project)
            ),
            tuple(map(requirement_of, several(packages))),
            absolute(requirements),
            {name: Path(one).resolve(strict=True) for name, one in named.items()},
            Outputs(several(outputs), named, needed),
            initializer,
            initargs,
            tuple(flags_of(python=python, wheels=wheels_of(wheels))),
            max_workers or 1,
            check=bool(check),
            environment=variable_names(environment),
            accepted=topics(accept_differences),
            secrets=_secrets.Choices.of(
                map(os.fspath, several(include_secrets)),
                map(os.fspath, several(exclude)),
            ),
            is_dry_run=dry_run or _dry_run.is_demanded(),
        )
        self._poster = Poster(settings, max_workers)
        self._check, self._where, self._progress = check, where, progress
        check_where("volunteers" if where is None else where, self)
        self._is_mixed, self._workers = where in ("auto", "home"), max_workers
        self._max_workers = self._poster._max_workers
        self._home: HomeExecutor | None = None

    @property
    def _settings(self) -> Settings:
        return self._poster._settings

    @property
    def jobs(self) -> list[Job]:
        """The jobs that `map` and `submit` have posted so far."""
        return self._poster.jobs

    def submit(
        self, fn: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs
    ) -> "concurrent.futures.Future[T]":
        """The call sees variables as they are now.

        Calls that follow each other closely become one job.
        """
        return self._place().submit(fn, *args, **kwargs)

    def map(  # type: ignore[override, unused-ignore]
        self,
        fn: Callable[..., T],
        *iterables: Iterable[Any],
        timeout: float | None = None,
        chunksize: int | None = None,
        buffersize: int | None = None,
    ) -> Iterator[T]:
        """Posts all calls as one job. Without `chunksize`, tasks size themselves.

        With `buffersize`, it reads only so many chunks ahead, and posts several jobs.
        """
        return self._place().map(
            fn, *iterables, timeout=timeout, chunksize=chunksize, buffersize=buffersize
        )

    def start(
        self,
        fn: Callable[..., object],
        *iterables: Iterable[Any],
        chunksize: int | None = None,
    ) -> Job:
        """Posts the job of `map` and returns at once. It runs without this program."""
        if self._is_mixed:
            raise ValueError('start() needs where="volunteers"')
        return self._poster.start(fn, *iterables, chunksize=chunksize)

    def job(self, id: str) -> Job:
        """Returns to a job that was posted with the same key.

        Its files arrive in those of its output folders that this executor names too.
        """
        return Job(self._server(), id, self._settings.outputs)

    def notices(
        self, job: Job | None = None, *, waiting_after: str | None = None
    ) -> Generator[dict[str, Any], None, None]:
        """Yields a notice whenever a job ends or has waited long, like `job watch`.

        It ends with `job`. Without one, it watches all jobs and standing jobs of the key,
        from the first `next` on. `waiting_after` is a time such as `"1h"`.
        """
        watched = ["--all"] if job is None else ["--notices", "--", job.id]
        args = ["job", "watch", *flags_of(waiting_after=waiting_after), *watched]
        command = self._server().command(args)
        with contextlib.closing(command.lines()) as lines:
            # A command that was killed may end within a line, which `check` reports.
            yield from (json.loads(line) for line in lines if line.endswith("\n"))
        command.check()

    def run(
        self,
        program: str,
        input: bytes | PathLike | Iterable[PathLike] = (),
        *,
        source: str | None = None,
        input_from: Job | Iterable[Job] = (),
        range: "range | None" = None,
        args: Mapping[str, object] | Iterable[str] = (),
        split: str | None = None,
        hidden_cells: HiddenCells | None = None,
    ) -> Job:
        """Posts a job of a built-in or published program, such as `wordcount`.

        Its input is bytes, files, a source, a range, or the results of the jobs in
        `input_from`, which it waits for. `args` are named, or a tool's own.
        `hidden_cells` is needed for a workbook with hidden rows or columns.
        """
        if self._settings.outputs.folders:
            raise ValueError("outputs= works only for functions, not for run()")
        if self._settings.environment:
            raise ValueError("environment= works only for functions, not for run()")
        if range is not None and range.step != 1:
            raise ValueError("the step of a job's range must be 1")
        flags = flags_of(
            program=program,
            source=source,
            range=None if range is None else f"{range.start}..{range.stop}",
            split=split,
            hidden_cells=hidden_cells,
            arg=args if isinstance(args, Mapping) else None,
        )
        earlier = [input_from] if isinstance(input_from, Job) else input_from
        server = self._settings.server
        if stages := [f"--input-from={job.id}" for job in earlier]:
            flags += stages + server.reading_flags(waits=True)
        elif source is not None and server.accepts_doubt:
            flags.append("--accept-doubt")
        sample = Sample(server.recompute, Budget())
        flags += sample.keep_inputs()
        flags += self._settings.flags
        flags += [f"--files={place}" for place in self._given_files()]
        plain = [] if isinstance(args, Mapping) else several(args)
        posted = self._with_input(["job", "submit", *flags], input, plain)
        sample.task_count = posted["task_count"]
        job = self.job(posted["job_id"])
        job._sample = sample
        return job

    def publish(
        self,
        name: str,
        input: bytes | PathLike | Iterable[PathLike],
        *,
        split: str | None = None,
        hidden_cells: HiddenCells | None = None,
        title: str | None = None,
        everybody: bool = False,
    ) -> dict[str, Any]:
        """Publishes data as a source, or as its next version."""
        flags = flags_of(split=split, title=title, everybody=everybody)
        flags += flags_of(hidden_cells=hidden_cells)
        return self._with_input(["source", "publish", *flags], input, [name])

    def fetch(self, name: str, into: PathLike) -> Path:
        """Copies the newest version of a source below `into`, and returns its folder."""
        args = ["source", "follow", "--once", f"--into={os.fspath(into)}"]
        try:
            self._answer([*args, "--", name])
        except VerificationFailed as error:
            if not (error.verdict and self._server().accepts_doubt):
                raise
            # Only now, because commands that give no verdict do not know the flag.
            self._answer([*args, "--accept-doubt", "--", name])
        versions = (one for one in Path(into).iterdir() if one.name.isdecimal())
        return max(versions, key=lambda one: int(one.name))

    def joblib(self, *, where: str | None = None) -> Any:
        """A back end for `joblib.Parallel` and `joblib.parallel_config`.

        `where` is by default that of this executor.
        """
        from ._auto.backend import backend_for
        from ._joblib import Backend

        check_where(where := where or self._where or "volunteers", self)
        if where == "volunteers":
            return Backend(ProcessExecutor(self) if self._is_mixed else self)
        backend = backend_for(self, where, "loky", nesting_level=0)
        backend.default_n_jobs = self._workers or -1
        return backend

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        self._poster.shutdown(wait=False, cancel_futures=cancel_futures)
        if self._home:
            self._home.shutdown(wait, cancel_futures=cancel_futures)
        self._settings.retire()
        self._poster.shutdown(wait, cancel_futures=cancel_futures)

    def terminate_workers(self) -> None:
        """Cancels all calls and shuts down, without waiting."""
        processes = dict(getattr(self._home, "_processes", None) or {})
        self.shutdown(wait=False, cancel_futures=True)
        for process in processes.values():
            process.kill()

    kill_workers = terminate_workers

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        """After an exception, volunteers need not finish what nobody will read."""
        self.shutdown(cancel_futures=error is not None)

    def _server(self) -> Server:
        if self._where == "home":
            raise ValueError('this needs a server, and where="home" uses none')
        if self._settings.is_dry_run:
            raise ValueError("this needs a server, and a dry run uses none")
        return self._settings.server

    def _place(self) -> "Poster | HomeExecutor":
        """The executor that takes the calls."""
        if not self._is_mixed:
            return self._poster
        from ._auto.executor import HomeExecutor

        with self._poster._changed:
            self._poster._check_running()
            self._home = self._home or HomeExecutor(self, self._workers)
            return self._home

    def _bar_of_calls(self) -> Any:
        return _progress.bar_of_calls() if self._progress else None

    def _given_files(self) -> list[str]:
        given = self._settings.outputs.files
        files = [
            (task_path(given[name]), place)
            for name, place in self._settings.files.items()
        ]
        return [
            name if place == Path(name).resolve() else str(place)
            for name, place in files
        ]

    def _with_input(
        self,
        args: list[str],
        data: bytes | PathLike | Iterable[PathLike],
        plain: list[str],
    ) -> dict[str, Any]:
        with tempfile.NamedTemporaryFile() as file:
            if isinstance(data, bytes):
                file.write(data)
                file.flush()
            paths = [file.name] if isinstance(data, bytes) else several(data)
            args = [*args, *(f"--input={os.fspath(path)}" for path in paths)]
            args += self._settings.secrets.flags()
            if plain:
                args += ["--", *plain]
            answer: dict[str, Any] = self._answer(args)
            return answer

    def _answer(self, args: list[str]) -> Any:
        has_flags = self._settings.outputs.has_flags
        return self._server().command(args, has_flags=has_flags).answer()
