"""What distinguishes this machine from volunteers, and stays the same while a script runs."""

import functools
import io
import locale
import os
import sys
import time
from datetime import datetime
from pathlib import Path
from typing import Any

# The variables of `time` that describe the zone.
ZONE_CONSTANTS = ("altzone", "daylight", "timezone", "tzname")
# A zone's file must agree with the system at these times: in all seasons, from 1971 to 2037.
SAMPLES = range(40_000_000, 2_100_000_000, 10_000_000)
CATEGORIES = (locale.LC_COLLATE, locale.LC_MONETARY, locale.LC_NUMERIC, locale.LC_TIME)
# Packages read these when they are imported, and then compute differently. Others set the number
# of threads, or an option that tasks take over (`_guest.package_options`).
PACKAGE_VARIABLES = {
    "NPY_PROMOTION_STATE": "numpy",
    "PANDAS_COPY_ON_WRITE": "pandas",
    "PANDAS_FUTURE_INFER_STRING": "pandas",
    "SCIPY_ARRAY_API": "scipy",
}


def describe() -> tuple[Any, ...]:
    """The arguments of `_guest.settings.adopt_machine`."""
    constants = {name: getattr(time, name) for name in ZONE_CONSTANTS}
    zone = None
    if time.tzname != ("UTC", "UTC") or time.timezone:
        zone = zone_file(os.environ.get("TZ"), time.tzname, time.timezone), constants
    return sys.maxsize, sys.version_info[:2], zone, len(sys.argv) > 1


@functools.cache
def zone_file(variable: str | None, *_: object) -> bytes:
    """Empty if there is none, as on Windows. See tzset(3). The other arguments renew the cache."""
    import zoneinfo

    name = "/etc/localtime" if variable is None else variable.removeprefix(":")
    for folder in zoneinfo.TZPATH or ["/"]:
        try:
            content = Path(folder, name).read_bytes()
            zone = zoneinfo.ZoneInfo.from_file(io.BytesIO(content))
        except (OSError, ValueError):
            continue
        if all(is_local(datetime.fromtimestamp(one, zone)) for one in SAMPLES):
            return content
    return b""


def is_local(moment: datetime) -> bool:
    return moment.utcoffset() == moment.astimezone().utcoffset()


def own_locale() -> str | None:
    """The locale that the script has chosen with `setlocale`, if any."""
    names = (locale.setlocale(category) for category in CATEGORIES)
    return next(
        (one for one in names if one.partition(".")[0] not in ("C", "POSIX")), None
    )


def package_variables() -> list[str]:
    """Those that a package of this process has read."""
    read = (name for name, module in PACKAGE_VARIABLES.items() if module in sys.modules)
    return [name for name in read if name in os.environ]
