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


def describe() -> tuple[Any, ...]:
    """The arguments of `_guest.settings.adopt_machine`."""
    constants = {name: getattr(time, name) for name in ZONE_CONSTANTS}
    zone = None
    if time.tzname != ("UTC", "UTC") or time.timezone:
        zone = zone_file(os.environ.get("TZ"), time.tzname, time.timezone), constants
    return sys.maxsize, sys.version_info < (3, 12), zone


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
