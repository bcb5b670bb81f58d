"""`multiprocessing.pool`, with a `Pool` that uses both this machine's cores and volunteers."""

import multiprocessing.pool as _standard
from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING, Any

from .._auto.pool import Mixin

if TYPE_CHECKING:
    from .._executor import Executor

__all__ = list(_standard.__all__)


class Pool(Mixin, _standard.Pool):  # type: ignore[misc]
    """`multiprocessing.Pool`, which also posts calls to volunteers if that saves time.

    Args:
        where: `"auto"` by default. `"home"` uses no server, and `"volunteers"` gives a
            `manyhands.Pool`, which starts no processes.
        executor: Gives the server and the options, such as `manyhands.local()`.
        options: Otherwise those of `manyhands.Executor`, such as `url` and `files`.
    """

    _module = _standard
    # The options of `python -m manyhands`, for pools that have none of their own.
    _default: "Executor | None" = None

    def __new__(cls, *args: Any, **options: Any) -> Any:
        options.pop("context", None)
        if options.keys() <= {
            "processes",
            "initializer",
            "initargs",
            "maxtasksperchild",
            "where",
        }:
            options["executor"] = cls._default
        where = options.get("where") or getattr(options.get("executor"), "_where", None)
        if where != "volunteers" or cls is not Pool:
            return object.__new__(cls)
        from .. import _pool

        return _pool.Pool(*args[:4], **options)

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
        if executor and options:
            raise TypeError(f"give {', '.join(options)} to the executor, not the pool")
        if options:
            from .._executor import Executor

            executor = Executor(**options)
        base = executor or self._default
        where = where or (base._where if base else None) or "auto"
        if where == "volunteers":
            raise TypeError(
                "to use only volunteers, derive your class from manyhands.Pool"
            )
        setup = initializer, initargs, maxtasksperchild, context
        super().__init__(processes, *setup, where=where, base=base)


def __getattr__(name: str) -> Any:
    return getattr(_standard, name)
