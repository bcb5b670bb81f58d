"""`dry_run=True`: shows what jobs would contain, and runs their calls on this machine."""

import os

# `python -m manyhands --dry-run` sets it, so that it reaches every pool and child process.
VARIABLE = "MANYHANDS_DRY_RUN"


def is_demanded() -> bool:
    return os.environ.get(VARIABLE, "") not in ("", "0")
