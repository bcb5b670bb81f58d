"""pandas' objects as plain parts that every version of pandas can rebuild.

Tasks and the client share this. pandas' own pickles would tie both to one version. The parts of
a result come from strangers, so `build` checks their types: a range in place of a list could
take any amount of memory.

The values of a column or an index are a numpy array, a list of objects, one of pandas' arrays,
or a tuple. The tuple has texts and None, and gets the type that pandas gives texts by default:
`str` since version 3, and `object` before.
"""

from __future__ import annotations

import datetime
import importlib
import warnings

from . import register_pickled_name

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

numpy: Any = importlib.import_module("numpy")
pandas: Any = importlib.import_module("pandas")
__name__ = register_pickled_name(__name__)

# By the kind of their numbers.
MASKED = {
    "b": "BooleanArray",
    "i": "IntegerArray",
    "u": "IntegerArray",
    "f": "FloatingArray",
}
# The last part of these is a time zone.
ZONED = ("Timestamp", "DatetimeArray")
OFFSET_ARGUMENTS = (
    *(type(None), bool, int, float, str),
    *(datetime.time, datetime.timedelta, numpy.datetime64),
)


def text_dtype() -> Any:
    return pandas.Index([""]).dtype


def describe(value: Any, *, is_result: bool) -> tuple[Any, ...]:
    """The arguments of `build`. Raises `TypeError` if the value cannot travel."""
    kind = type(value)
    if kind is pandas.DataFrame:
        columns = [
            values_of(column, is_result, f"the column {name!r}")
            for name, column in value.items()
        ]
        axes = value.index, value.columns, value.flags.allows_duplicate_labels
        return "DataFrame", columns, value.attrs, *axes
    if kind is pandas.Series:
        values = values_of(value, is_result, "a series")
        axes = value.index, value.name, value.flags.allows_duplicate_labels
        return "Series", values, value.attrs, *axes
    if str(kind.__module__).partition(".")[0] == "pandas":
        if isinstance(value, pandas.Index):
            return describe_index(value, is_result)
        if isinstance(value, pandas.api.extensions.ExtensionArray):
            parts = describe_array(value)
        else:
            parts = describe_scalar(value)
        if parts:
            return parts
    raise TypeError(
        f"a value of the type {kind.__name__} cannot travel: of pandas' types, use "
        "DataFrame, Series, Index or a scalar such as Timestamp"
    )


def is_plain(dtype: Any) -> bool:
    # Processors differ in the layout of long double.
    return bool(dtype.kind in "biufcmM" and dtype.char not in "gG" and dtype.isnative)


def values_of(column: Any, is_result: bool, name: str) -> Any:
    """`column` is a series or an index."""
    dtype = column.dtype
    if not isinstance(dtype, numpy.dtype):
        try:
            parts = describe_array(column.array)
        except TypeError as error:
            raise TypeError(f"{name}: {error}") from None
        if parts:
            return parts[1] if parts[0] == "texts" else column.array
    elif dtype.kind == "O":
        items = column.to_numpy().tolist()
        # Before version 3, pandas has computed as `object` what is `str` at home.
        if is_result and are_texts(items) and text_dtype() == dtype:
            return texts_in(items)
        return items
    elif is_plain(dtype):
        return numpy.ascontiguousarray(column.to_numpy())
    raise TypeError(
        f"{name} has the type {dtype}, which cannot travel: convert it with astype()"
    )


def are_texts(items: list[Any]) -> bool:
    others = [one for one in items if type(one) is not str]
    are_missing = all(type(one) is float and one != one for one in others)
    return are_missing and len(others) < len(items)


def texts_in(items: Any) -> tuple[str | None, ...]:
    return tuple(str(one) if isinstance(one, str) else None for one in items)


def describe_index(index: Any, is_result: bool) -> tuple[Any, ...]:
    if isinstance(index, pandas.RangeIndex):
        return "RangeIndex", range(index.start, index.stop, index.step), index.name
    if isinstance(index, pandas.MultiIndex):
        codes = [numpy.array(one) for one in index.codes]
        return "MultiIndex", list(map(flat, index.levels)), codes, list(index.names)
    has_freq = isinstance(index, (pandas.DatetimeIndex, pandas.TimedeltaIndex))
    values = values_of(index, is_result, "an index")
    return "Index", values, index.name, index.freq if has_freq else None


def flat(index: Any) -> Any:
    """An index that stores each of its items, as `checked_flat` demands."""
    if isinstance(index, pandas.RangeIndex):
        return pandas.Index(index.to_numpy(), name=index.name)
    return index.to_flat_index()


def describe_array(array: Any) -> tuple[Any, ...] | None:
    dtype, name = array.dtype, type(array).__name__
    if isinstance(dtype, pandas.StringDtype):
        kind = "strings" if dtype.na_value is pandas.NA else "texts"
        return kind, texts_in(array.to_numpy(object))
    if type(array).__module__.partition(".")[0] != "pandas":
        return None
    if name == "Categorical":
        return name, array.codes, flat(array.categories), bool(array.ordered)
    if name in MASKED.values():
        zero = dtype.numpy_dtype.type(0)
        return "masked", array.to_numpy(dtype.numpy_dtype, na_value=zero), array.isna()
    if name == "DatetimeArray":
        utc = array if array.tz is None else array.tz_convert(None)
        return name, utc.to_numpy(), zone_of(array.tz)
    if name == "TimedeltaArray":
        return name, array.to_numpy()
    if name == "PeriodArray":
        return name, array.asi8, array.freq
    if name == "IntervalArray":
        return name, flat(array.left), flat(array.right), array.closed
    return None


def describe_scalar(value: Any) -> tuple[Any, ...] | None:
    if value is pandas.NA or value is pandas.NaT:
        return ("NA" if value is pandas.NA else "NaT",)
    if isinstance(value, pandas.Timestamp):
        return "Timestamp", value.to_datetime64(), zone_of(value.tz)
    if isinstance(value, pandas.Timedelta):
        return "Timedelta", value.to_timedelta64()
    if isinstance(value, pandas.Period):
        return "Period", value.ordinal, value.freq
    if isinstance(value, pandas.Interval):
        return "Interval", value.left, value.right, value.closed
    if isinstance(value, pandas.offsets.BaseOffset):
        return describe_offset(value)
    if isinstance(value, pandas.api.extensions.ExtensionDtype):
        # An empty array would turn categories that are still open into none at all.
        if getattr(value, "categories", ()) is not None:
            return "dtype", pandas.array([], dtype=value)
    return None


def describe_offset(offset: Any) -> tuple[Any, ...] | None:
    """By its class, because versions differ in texts such as "M" and "ME"."""
    options = dict(offset.kwds)
    calendar = options.pop("calendar", None)
    parts = type(offset).__name__, offset.n, bool(offset.normalize), options
    try:
        rebuilt = build_offset(*parts)
    except (TypeError, ValueError):
        return None
    if calendar is not None and any(calendar.weekmask != rebuilt.calendar.weekmask):
        return None
    return ("offset", *parts) if rebuilt == offset else None


def zone_of(zone: Any) -> str | datetime.timedelta | None:
    """Its name in the tz database, or its fixed offset."""
    if zone is None:
        return None
    # These attributes are those of zoneinfo, pytz and dateutil.
    name = getattr(zone, "key", None) or getattr(zone, "zone", None)
    name = name or getattr(zone, "_filename", "").partition("zoneinfo/")[2]
    found: str | datetime.timedelta | None = name or zone.utcoffset(None)
    if found is None:
        raise TypeError(f"the time zone {zone!r} cannot travel: use its name")
    return found


def build(kind: str, *parts: Any) -> Any:
    """Raises one of the usual exceptions if the parts are not those of `describe`."""
    return BUILDERS[kind](*parts)


def checked(value: Any, *kinds: type) -> Any:
    if not issubclass(type(value), kinds):
        raise TypeError(f"{kinds[0].__name__} expected, not {type(value).__name__}")
    return value


def checked_array(values: Any, kinds: str) -> Any:
    """A copy, because a pickle may give an array that cannot be changed."""
    dtype = checked(values, numpy.ndarray).dtype
    if values.ndim != 1 or dtype.kind not in kinds or not is_plain(dtype):
        raise TypeError("an array has the wrong shape or type")
    return values.copy()


def checked_flat(index: Any) -> Any:
    """pandas would spell out the items of any other index."""
    lazy = pandas.RangeIndex, pandas.MultiIndex
    if isinstance(checked(index, pandas.Index), lazy):
        raise TypeError("an inner index must store its items")
    return index


def checked_unique(index: Any) -> Any:
    """pandas' own error would print all items."""
    if not checked_flat(index).is_unique:
        raise ValueError("levels and categories must be unique")
    return index


def build_values(values: Any) -> Any:
    if type(values) is tuple:
        return build_texts(values, text_dtype())
    if type(values) is list:
        # Unlike `array`, it does not look into the items.
        return numpy.fromiter(values, object, len(values))
    if type(values) is numpy.ndarray:
        return checked_array(values, "biufcmM")
    return checked(values, pandas.api.extensions.ExtensionArray)


def build_texts(texts: Any, dtype: Any) -> Any:
    items = [
        numpy.nan if one is None else checked(one, str) for one in checked(texts, tuple)
    ]
    values = build_values(items)
    return values if dtype == values.dtype else pandas.array(values, dtype=dtype)


def build_column(values: Any, index: Any) -> Any:
    """With `dtype`, pandas infers no other type for objects."""
    values = build_values(values)
    if len(values) != len(checked(index, pandas.Index)):
        raise ValueError("a column and its index differ in length")
    return pandas.Series(values, dtype=values.dtype, copy=False)


def finish(table: Any, attrs: Any, index: Any, allows_duplicates: Any) -> Any:
    table.index = checked(index, pandas.Index)
    table.attrs = checked(attrs, dict)
    table.flags.allows_duplicate_labels = checked(allows_duplicates, bool)
    return table


def build_series(values: Any, attrs: Any, index: Any, name: Any, flag: Any) -> Any:
    series = build_column(values, index)
    series.name = name
    return finish(series, attrs, index, flag)


def build_frame(values: Any, attrs: Any, index: Any, names: Any, flag: Any) -> Any:
    columns = [build_column(one, index) for one in checked(values, list)]
    rows = pandas.RangeIndex(len(checked(index, pandas.Index)))
    # Names may be repeated, so the columns get theirs afterwards.
    frame = pandas.DataFrame(dict(enumerate(columns)), index=rows)
    frame.columns = checked(names, pandas.Index)
    return finish(frame, attrs, index, flag)


def build_index(values: Any, name: Any, freq: Any) -> Any:
    values = build_values(values)
    index = pandas.Index(values, dtype=values.dtype, name=name, tupleize_cols=False)
    if freq is None:
        return index
    checked(index, pandas.DatetimeIndex, pandas.TimedeltaIndex)
    try:
        return type(index)(index, freq=checked(freq, pandas.offsets.BaseOffset))
    except ValueError:
        # pandas 2 keeps a daily frequency in `tz_convert`, even across a change of clocks.
        warnings.warn(
            "an index has lost a freq that its times do not have", stacklevel=1
        )
        return index


def build_multi_index(levels: Any, codes: Any, names: Any) -> Any:
    return pandas.MultiIndex(
        [checked_unique(one) for one in checked(levels, list)],
        [
            checked_codes(*both)
            for both in zip(checked(codes, list), levels, strict=True)
        ],
        names=checked(names, list),
    )


def checked_codes(codes: Any, items: Any) -> Any:
    """pandas' native code trusts them. A missing value has the code -1."""
    codes = checked_array(codes, "i")
    if len(codes) and not -1 <= int(codes.min()) <= int(codes.max()) < len(items):
        raise ValueError("a code is out of range")
    return codes


def build_categorical(codes: Any, categories: Any, is_ordered: Any) -> Any:
    dtype = pandas.CategoricalDtype(
        checked_unique(categories), checked(is_ordered, bool)
    )
    return pandas.Categorical.from_codes(checked_codes(codes, categories), dtype=dtype)


def build_masked(values: Any, mask: Any) -> Any:
    values = checked_array(values, "biuf")
    make = getattr(pandas.arrays, MASKED[values.dtype.kind])
    return make(values, checked_array(mask, "b"))


def in_zone(utc: Any, zone: Any) -> Any:
    if zone is None:
        return utc
    if type(zone) is not str:
        zone = datetime.timezone(checked(zone, datetime.timedelta))
    return utc.tz_localize("UTC").tz_convert(zone)


def build_offset(name: Any, count: Any, normalize: Any, options: Any) -> Any:
    kind = vars(pandas.offsets).get(checked(name, str))
    if not isinstance(kind, type) or not issubclass(kind, pandas.offsets.BaseOffset):
        raise TypeError("pandas has no such offset")
    for option in checked(options, dict).values():
        for item in option if type(option) is tuple else [option]:
            checked(item, *OFFSET_ARGUMENTS)
    return kind(checked(count, int), normalize=checked(normalize, bool), **options)


def build_interval(left: Any, right: Any, closed: Any) -> Any:
    kinds = int, float, numpy.number, pandas.Timestamp, pandas.Timedelta
    ends = checked(left, *kinds), checked(right, *kinds)
    return pandas.Interval(*ends, checked(closed, str))


BUILDERS: dict[str, Callable[..., Any]] = {
    "DataFrame": build_frame,
    "Series": build_series,
    "Index": build_index,
    "MultiIndex": build_multi_index,
    "RangeIndex": lambda items, name: pandas.RangeIndex.from_range(items, name=name),
    "Categorical": build_categorical,
    "masked": build_masked,
    "texts": lambda texts: build_texts(texts, text_dtype()),
    "strings": lambda texts: build_texts(texts, pandas.StringDtype()),
    "DatetimeArray": lambda utc, zone: in_zone(
        pandas.DatetimeIndex(checked_array(utc, "M")).array, zone
    ),
    "TimedeltaArray": lambda values: (
        pandas.TimedeltaIndex(checked_array(values, "m")).array
    ),
    "PeriodArray": lambda ordinals, freq: pandas.arrays.PeriodArray(
        checked_array(ordinals, "i"),
        dtype=pandas.PeriodDtype(checked(freq, pandas.offsets.BaseOffset)),
    ),
    "IntervalArray": lambda left, right, closed: (
        pandas.arrays.IntervalArray.from_arrays(
            checked_flat(left), checked_flat(right), checked(closed, str)
        )
    ),
    "NA": lambda: pandas.NA,
    "NaT": lambda: pandas.NaT,
    "Timestamp": lambda utc, zone: in_zone(
        pandas.Timestamp(checked(utc, numpy.datetime64)), zone
    ),
    "Timedelta": lambda value: pandas.Timedelta(checked(value, numpy.timedelta64)),
    "Period": lambda ordinal, freq: pandas.Period(
        ordinal=checked(ordinal, int), freq=checked(freq, pandas.offsets.BaseOffset)
    ),
    "Interval": build_interval,
    "offset": build_offset,
    "dtype": lambda array: (
        checked(array, pandas.api.extensions.ExtensionArray, numpy.ndarray).dtype
    ),
}
