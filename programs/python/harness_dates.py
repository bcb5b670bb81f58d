"""Dates as tables write them, and their form in ISO 8601, as `date.rs` in the crate `tables`."""

from datetime import date, time, timedelta

MONTHS = ["january", "february", "march", "april", "may", "june", "july", "august"]
MONTHS += ["september", "october", "november", "december"]
# The day before the serial number 1, for dates after February 1900.
SERIAL_ZERO = date(1899, 12, 30)


def iso_date(cell: str, order: str) -> str:
    """`order` is the letter of the column's type. Raises ValueError if this is no date."""
    before, colon, _ = cell.partition(":")
    if not colon:
        return read_day(cell, order).isoformat()
    day = before.rstrip("0123456789")
    if not day.endswith((" ", "T")):
        raise ValueError(cell)
    return f"{read_day(day[:-1], order).isoformat()}T{read_time(cell[len(day) :])}"


def read_day(text: str, order: str) -> date:
    if text.isdigit() and len(text) == 5:
        return SERIAL_ZERO + timedelta(int(text))
    if text.isdigit() and len(text) == 8:
        return date(int(text[:4]), int(text[4:6]), int(text[6:]))

    first, second, third = text.translate(str.maketrans("-/.,", "    ")).split()
    if len(first) == 4 and first.isdigit():
        return date(int(first), int(second), int(third))
    if len(third) != 4:
        raise ValueError(text)

    if month := named_month(first):
        return date(int(third), month, int(second))
    if month := named_month(second):
        return date(int(third), month, int(first))
    if order == "m":
        return date(int(third), int(first), int(second))
    if order == "d" or "." in text:
        return date(int(third), int(second), int(first))
    raise ValueError(text)


def read_time(text: str) -> str:
    rest = text.lstrip("0123456789:")
    hour, minute, *seconds = map(int, text.removesuffix(rest).split(":"))
    half = rest.strip().upper()
    if half in ("AM", "PM") and hour <= 12:
        hour = hour % 12 + (12 if half == "PM" else 0)
        rest = ""
    if len(seconds) > 1 or rest.strip("0123456789.:+-Z"):
        raise ValueError(text)
    return time(hour, minute, sum(seconds)).isoformat() + rest


def named_month(text: str) -> int:
    """From 1. It is 0 if the text names no month."""
    for number, name in enumerate(MONTHS, 1):
        if len(text) >= 3 and name.startswith(text.lower()):
            return number
    return 0
