"""Finds out whether this process still has the variables that its workers started with.

Volunteers get the values of this process. Forked workers have those from the start of the pool,
and spawned ones those of a new import. Calls change a worker's variables, so an idle process that
was started in the same way answers for the workers.
"""

import contextlib
import functools
import gc
import hashlib
import importlib
import itertools
import os
import pickle
import signal
import threading
import types
from collections.abc import Callable
from multiprocessing import Pipe
from typing import Any

from .._guest.pieces import is_generator

# A module, and the names that lead from it to a value.
Place = tuple[str, ...]
INITARGS: Place = ("initargs",)
# Modules of locks and the like, which have no value to compare.
STATELESS = ("_thread", "threading", "_io", "multiprocess")


def find(thing: object, is_wanted: Callable[[Any], bool]) -> list[Any]:
    """Searches all that a pickle of it would contain."""
    found = []

    class Search(pickle.Pickler):
        def reducer_override(self, one: Any) -> Any:
            if is_wanted(one):
                found.append(one)
                return int, ()
            parts = None if one is int else parts_of(one)
            return NotImplemented if parts is None else (int, (), parts)

    # What cannot be pickled is reported when it is sent.
    with contextlib.suppress(Exception):
        sink = types.SimpleNamespace(write=id)
        Search(sink, 5, buffer_callback=lambda _: False).dump(thing)
    return found


def size_of(thing: object) -> int:
    """About the bytes of its pickle."""
    sizes = []
    sink = types.SimpleNamespace(
        write=lambda data: sizes.append(memoryview(data).nbytes)
    )
    with contextlib.suppress(Exception):
        Hasher(sink, 5).dump(thing)
    return sum(sizes)


def parts_of(thing: Any) -> Any:
    """What stands for code and locks, which `pickle` would only name or refuse."""
    if isinstance(thing, types.FunctionType):
        cells = [cell.cell_contents for cell in thing.__closure__ or ()]
        return thing.__code__, thing.__defaults__, cells
    if isinstance(thing, types.CodeType):
        return thing.co_code, thing.co_names, thing.co_consts
    if isinstance(thing, (type, types.ModuleType)):
        return thing.__name__
    if callable(thing) and "__wrapped__" in getattr(thing, "__dict__", ()):
        return [thing.__wrapped__]
    is_stateless = str(type(thing).__module__).startswith(STATELESS)
    return () if is_stateless or is_generator(thing) else None


class Hasher(pickle.Pickler):
    def persistent_id(self, thing: Any) -> Any:
        """Processes differ in the order of sets, and in which equal strings are one object."""
        if type(thing) in (set, frozenset):
            return sorted(map(digest_of, thing))
        return thing.encode(errors="replace") if type(thing) is str else None

    def reducer_override(self, thing: Any) -> Any:
        parts = None if thing is int else parts_of(thing)
        return NotImplemented if parts is None else (int, (), parts)


def digest_of(thing: object) -> bytes:
    digest = hashlib.sha256()
    try:
        Hasher(types.SimpleNamespace(write=digest.update), 4).dump(thing)
    except Exception as error:  # noqa: BLE001
        digest.update(type(error).__name__.encode())
    return digest.digest()


def digest_at(place: Place, initargs: object) -> bytes | None:
    if place == INITARGS:
        return digest_of(initargs)
    try:
        module = importlib.import_module(place[0])
        return digest_of(functools.reduce(getattr, place[1:], module))
    except (ImportError, AttributeError):
        return None


def answer(pipe: Any, initargs: object = None) -> None:
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    with contextlib.suppress(EOFError, OSError):
        while True:
            pipe.send([digest_at(place, initargs) for place in pipe.recv()])


class Witness:
    """The idle process."""

    def __init__(self, context: Any, initargs: object) -> None:
        self.context, self.initargs = context, initargs
        self.method: str = context.get_start_method()
        self.environment, self.lock = dict(os.environ), threading.Lock()
        self.known: dict[Place, bytes | None] = {}
        self.pid = 0
        self.pipe: Any = None
        self.process: Any = None
        if self.method == "fork":
            self.fork()
        else:
            self.known[INITARGS] = digest_of(initargs)
        # These import the script. Later, its top level might delete what calls have written.
        if self.method in ("spawn", "forkserver"):
            self.spawn()

    def spawn(self) -> None:
        self.pipe, theirs = self.context.Pipe()
        process = self.context.Process(target=answer, args=[theirs], daemon=True)
        process.start()
        theirs.close()
        # Scripts count and number their workers (`BaseProcess` in multiprocessing/process.py).
        module = vars(importlib.import_module(process.start.__module__))
        module["_children"].discard(process)
        if self.method != "loky":
            module["_process_counter"] = itertools.count(process._identity[-1])
        self.process = process

    def fork(self) -> None:
        """Not a `Process`, because scripts rely on the numbers of their workers."""
        self.pipe, theirs = Pipe()
        self.pid = os.fork()
        if not self.pid:
            try:
                # It must not keep the script's pipes open, or finalize its objects.
                gc.disable()
                signal.set_wakeup_fd(-1)
                os.closerange(3, theirs.fileno())
                answer(theirs, self.initargs)
            finally:
                os._exit(0)
        theirs.close()

    def first_changed(self, places: list[Place]) -> Place | None:
        with self.lock:
            if new := [place for place in places if place not in self.known]:
                if not self.pipe:
                    self.spawn()
                self.pipe.send(new)
                self.known.update(zip(new, self.pipe.recv()))
        known, initargs = self.known, self.initargs
        return next(
            (one for one in places if digest_at(one, initargs) != known[one]), None
        )

    def stop(self) -> None:
        pid, self.pid = self.pid, 0
        with contextlib.suppress(OSError):
            # The script may have reaped it, and then the id may be another's.
            if pid and not os.waitpid(pid, os.WNOHANG)[0]:
                os.kill(pid, signal.SIGKILL)
                os.waitpid(pid, 0)
        if self.process and self.process.is_alive():
            # loky's `Popen` has no `kill`. On Windows, SIGTERM cannot be ignored (`os.kill`).
            with contextlib.suppress(OSError):
                os.kill(self.process.pid, getattr(signal, "SIGKILL", signal.SIGTERM))
            self.process.join()
