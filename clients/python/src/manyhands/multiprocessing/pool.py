"""`multiprocessing.pool`, with a `Pool` that uses both this machine's cores and volunteers."""

import multiprocessing.pool as _standard
from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING, Any

from .._auto.pool import Mixin

if TYPE_CHECKING:
    from .._executor import Executor

__all__ = list(_standard.__all__)


class Pool(Mixin, _standard.Pool):  # type: ignore[misc, unused-ignore]
    """`multiprocessing.Pool`, which also posts calls to volunteers if that saves time.

    Args:
        where: `"auto"` by default. `"home"` uses no server, and `"volunteers"` gives a
            `manyhands.Pool`, which starts no processes.
        executor: Gives the server and the options, such as `manyhands.local()`.
        options: Otherwise those of `manyhands.Executor`, such as `url` and `files`.
    """

    _module = _standard
    # The options of `python -m manyhands`, and its executor. A pool's own options go first.
    _flags: dict[str, Any] = {}
    _default: "Executor | None" = None

    def __new__(cls, *args: Any, **options: Any) -> Any:
        where = cls._place(options.pop("where", None), options.get("executor"))
        if where != "volunteers" or cls is not Pool:
            return object.__new__(cls)
        from .. import _pool

        options.pop("context", None)
        names = "processes", "initializer", "initargs", "maxtasksperchild"
        given = {name: options.pop(name) for name in names if name in options}
        return _pool.Pool(
            *args[:4], **given, where=where, executor=cls._executor_of(**options)
        )

    def __init__(
        self,
        processes: int | None = None,
        initializer: Callable[..., object] | None = None,
        initargs: Iterable[Any] = (),
        maxtasksperchild: int | None = None,
        context: Any = None,
        *,
        where: str | None = None,
        executor: "Executor | None" = None,
        **options: Any,
    ) -> None:
        base, where = (
            self._executor_of(executor, **options),
            self._place(where, executor),
        )
        if where == "volunteers":
            raise TypeError(
                "to use only volunteers, derive your class from manyhands.Pool"
            )
        setup = initializer, initargs, maxtasksperchild, context
        super().__init__(
            processes, *setup, where=where, base=base, make_base=new_executor
        )

    @classmethod
    def _place(cls, where: str | None, executor: "Executor | None") -> str:
        inherited = (one._where for one in (executor, cls._default) if one)
        return where or next(filter(None, inherited), "auto")

    @classmethod
    def _executor_of(
        cls, executor: "Executor | None" = None, **options: Any
    ) -> "Executor | None":
        if not options:
            return executor or cls._default
        if executor:
            raise TypeError(f"give {', '.join(options)} to the executor, not the pool")
        return new_executor(**{**cls._flags, **options})


def new_executor(**options: Any) -> "Executor":
    """Cheap maps must not pay for importing it."""
    from .._executor import Executor

    return Executor(**options)


def __getattr__(name: str) -> Any:
    return getattr(_standard, name)
