"""Puts the user's modules at the paths that they have at home.

A job has them at the top, where `Path(__file__).parents[2]` does not exist. They are copied,
because `resolve` would follow a link back to the top.
"""

from __future__ import annotations

import os
import sys
from importlib.machinery import ModuleSpec, PathFinder

from . import files, state

# The folder that has each moved module or package.
parents: dict[str, str] = {}


class Finder:
    """Adding the folders to `sys.path` could make other files hide packages."""

    def find_spec(self, name: str, *_: object) -> ModuleSpec | None:
        spec = PathFinder.find_spec(name, [parents[name]]) if name in parents else None
        if spec and spec.submodule_search_locations:
            # Those of a namespace package would be recomputed from `sys.path`.
            spec.submodule_search_locations = list(spec.submodule_search_locations)
        return spec


def move(places: dict[str, str]) -> None:
    """`places` has the path from the top of each module's file or folder."""
    for name, place in places.items():
        source = os.path.join(state.ROOT, os.path.basename(place))
        target, spec = os.path.join(state.ROOT, place), PathFinder.find_spec(name)
        # The check on the user's machine imports the originals.
        if spec and source in [spec.origin, *(spec.submodule_search_locations or ())]:
            try:
                copy_code(source, target)
            except (OSError, UnicodeError):
                continue  # The sandbox does not allow this path, so it stays at the top.
            parents[name] = os.path.dirname(target)
    sys.meta_path.insert(0, Finder())


def copy_code(source: str, target: str) -> None:
    below = [f"{folder}/{one}" for folder, _, names in os.walk(source) for one in names]
    for file in (one for one in below or [source] if one.endswith(".py")):
        copy = target + file[len(source) :]
        os.makedirs(folder := os.path.dirname(copy), exist_ok=True)
        # It is there already if the user has named its folder by the absolute path.
        if not os.path.exists(copy) or read(copy) != read(file):
            with open(copy, "xb") as new:
                new.write(read(file))
        while folder != state.ROOT:
            files.code_folders.add(folder)
            folder = os.path.dirname(folder)


def read(path: str) -> bytes:
    with open(path, "rb") as file:
        return file.read()
