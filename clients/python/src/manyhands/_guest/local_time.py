"""Gives a task the time zone of the user's machine. The sandbox itself has only UTC."""

from __future__ import annotations

import io
import math
import time

from . import obstacles, wrapping

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

UNKNOWN = (
    "it uses your machine's time zone, which cannot be sent: name the zone, as in "
    'datetime.fromtimestamp(stamp, ZoneInfo("Europe/Berlin"))'
)

# The zone's file (RFC 8536). It is empty if the user's machine has none.
zone_file = b""
loaded_zone: Any = None


def install(file: bytes, constants: dict[str, Any]) -> None:
    """`constants` are the variables of the module `time` that describe the zone."""
    global zone_file
    zone_file = file
    vars(time).update(constants)
    # Packages convert the present time for their logs, which needs no true zone.
    wrap = wrapping.wrap if file else wrapping.wrap_for_user
    for around in (localtime, ctime, mktime, strftime):
        wrap(time, around.__name__, around)
    if hasattr(time, "tzset"):
        # `strptime` calls it, which would reset the constants (_strptime.py).
        wrapping.wrap(time, "tzset", lambda _: None)

    def wrap_classes(datetime: Any) -> None:
        wrap(datetime.date, "fromtimestamp", date_from_timestamp)
        for around in (fromtimestamp, timestamp, astimezone):
            wrap(datetime.datetime, around.__name__, around)

    wrapping.when_loaded("datetime", wrap_classes)


def zone() -> Any:
    global loaded_zone
    import datetime

    if not zone_file:
        obstacles.note("dates", UNKNOWN)
        return datetime.timezone.utc
    if not loaded_zone:
        import zoneinfo

        loaded_zone = zoneinfo.ZoneInfo.from_file(io.BytesIO(zone_file))
    return loaded_zone


def moment_at(seconds: float) -> Any:
    import datetime

    return datetime.datetime.fromtimestamp(math.floor(seconds), zone())


def date_from_timestamp(_: object, kind: Any, seconds: float) -> Any:
    moment = moment_at(seconds)
    return kind(moment.year, moment.month, moment.day)


def fromtimestamp(real: Any, kind: Any, timestamp: float, tz: Any = None) -> Any:
    if tz is not None:
        return real(kind, timestamp, tz)
    return real(kind, timestamp, zone()).replace(tzinfo=None)


def made_aware(moment: Any) -> Any:
    return moment.replace(tzinfo=zone()) if moment.tzinfo is None else moment


def timestamp(real: Any, moment: Any) -> Any:
    return real(made_aware(moment))


def astimezone(real: Any, moment: Any, tz: Any = None) -> Any:
    from datetime import timezone

    moment = made_aware(moment)
    if tz is None:
        local = real(real(moment, timezone.utc), zone())
        tz = timezone(local.utcoffset(), local.tzname())
    return real(moment, tz)


def localtime(_: object, seconds: float | None = None) -> time.struct_time:
    moment = moment_at(time.time() if seconds is None else seconds)
    offset = int(moment.utcoffset().total_seconds())
    return time.struct_time((*moment.timetuple(), moment.tzname(), offset))


def ctime(_: object, seconds: float | None = None) -> str:
    return time.asctime(localtime(None, seconds))


def mktime(real: Any, fields: Any) -> float:
    """`real` reads the fields as UTC, and carries those that are out of range."""
    import datetime

    seconds = real((*fields[:8], 0))
    wall = datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc)
    is_summer = fields[8]
    for fold in (0, 1):
        moment = wall.replace(tzinfo=zone(), fold=fold)
        if is_summer < 0 or bool(is_summer) == bool(moment.dst()):
            return float(moment.timestamp())

    reason = (
        "it gives mktime the wrong tm_isdst, which systems treat differently: use -1"
    )
    obstacles.note("dates", reason)
    return float(moment.timestamp())


def strftime(real: Any, format: str, *fields: Any) -> Any:
    """`datetime.strftime` replaces %z and %Z itself, and then calls this."""
    if any(field in format.replace("%%", "") for field in ("%s", "%z", "%Z")):
        reason = (
            "it formats %s, %z or %Z, for which volunteers have only UTC: use datetime"
        )
        obstacles.note("dates", reason)
    return real(format, *(fields or [localtime(None)]))
