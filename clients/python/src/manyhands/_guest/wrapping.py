"""Wraps functions of the standard library and of packages, including methods written in C."""

from __future__ import annotations

import gc
import os
import sys
import types

from . import state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    # Takes the original function, and then the arguments of the call.
    Around = Callable[..., Any]

# What to do once a module has been imported, by its name and then by a topic.
awaited: dict[str, dict[object, Callable[[Any], object]]] = {}


def when_loaded(name: str, work: Callable[[Any], object], topic: str = "") -> None:
    """`work` gets the module, now or after its import. It replaces earlier work on its topic."""
    awaited.setdefault(name, {})[topic or work] = work
    finish_imports()


def finish_imports() -> None:
    if sys.modules.keys().isdisjoint(awaited):
        return

    for name in [one for one in awaited if one in sys.modules]:
        module = sys.modules[name]
        # importlib sets this while the module runs (`_load_unlocked` in _bootstrap.py).
        if not getattr(module.__spec__, "_initializing", False):
            for work in awaited.pop(name, {}).values():
                work(module)


def replace(owner: Any, name: str, value: object) -> None:
    """Like `setattr`, which classes written in C refuse."""
    try:
        setattr(owner, name, value)
    except TypeError:
        (members,) = gc.get_referents(vars(owner))
        members[name] = value
        # Lookups in classes are cached. Python 3.13 has renamed this function.
        (vars(sys).get("_clear_internal_caches") or vars(sys)["_clear_type_cache"])()


def replace_os_function(module: Any, name: str, function: Callable[..., Any]) -> None:
    """The new one joins the sets in which `os` says what the real one supports."""
    real = getattr(module, name)
    # Like a built-in function, it must not become a method in a class.
    setattr(module, name, replacement := staticmethod(function))
    for able in (os.supports_dir_fd, os.supports_fd, os.supports_follow_symlinks):
        if real in able:
            able.add(replacement)


def original(owner: Any, name: str) -> Any:
    """That of a class method takes the class first."""
    found = vars(owner)[name]
    return found.__func__ if isinstance(found, classmethod) else found


def wrap(owner: Any, name: str, around: Around) -> None:
    """For a function of a module, or a method or class method of the class that defines it."""
    real = original(owner, name)

    def wrapper(*args: Any, **kwargs: Any) -> Any:
        return around(real, *args, **kwargs)

    install(owner, name, wrapper)


def wrap_for_user(owner: Any, name: str, around: Around) -> None:
    """Like `wrap`, but calls by packages go straight to the original."""
    real = original(owner, name)

    def wrapper(*args: Any, **kwargs: Any) -> Any:
        if state.is_users(caller(1)):
            return around(real, *args, **kwargs)
        return real(*args, **kwargs)

    install(owner, name, wrapper)


def caller(depth: int) -> types.FrameType:
    """The nearest frame, from so far above the calling one, that is no wrapper's."""
    frame = sys._getframe(depth + 1)
    while frame.f_globals is globals() and frame.f_back:
        frame = frame.f_back
    return frame


def install(owner: Any, name: str, wrapper: Callable[..., Any]) -> None:
    real = vars(owner)[name]
    wrapper.__name__ = name
    vars(wrapper)["__wrapped__"] = real
    if isinstance(real, (classmethod, types.ClassMethodDescriptorType)):
        replace(owner, name, classmethod(wrapper))
    elif isinstance(owner, type):
        replace(owner, name, wrapper)
    else:
        # Like a built-in function, it must not become a method in a class.
        replace(owner, name, staticmethod(wrapper))
