"""Lets modules be imported under a second name, without loading them in advance."""

import importlib
import importlib.util
import sys
from typing import Any

from ._guest import PICKLED_NAMES

# Users may keep pickles of results that name these modules.
FORMER = {
    "manyhands._finished": "manyhands._results.finished",
    **{
        f"manyhands.{old}": f"manyhands._guest.{new}"
        for new, old in PICKLED_NAMES.items()
    },
}


def real_name(name: str) -> str | None:
    if name.startswith("manyhands.multiprocessing.") and not name.endswith(".pool"):
        return name.removeprefix("manyhands.")
    return FORMER.get(name)


class Aliases:
    """A finder and loader for `sys.meta_path`."""

    def find_spec(self: Any, name: str, *_: object) -> Any:
        exists = (real := real_name(name)) and importlib.util.find_spec(real)
        return importlib.util.spec_from_loader(name, self) if exists else None

    def create_module(self, _: object) -> None:
        """Asks for the default."""

    def exec_module(self, module: Any) -> None:
        """An import returns what `sys.modules` has afterwards ("The import system", 5.4)."""
        sys.modules[module.__name__] = importlib.import_module(
            str(real_name(module.__name__))
        )
