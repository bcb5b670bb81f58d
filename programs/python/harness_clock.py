"""Refuses results that depend on the date, because the clock is simulated.

After the last call of a stage, the script runs again on a sample, at several dates.
Durations and logs are the same at each date. `readings.js` in the program javascript
does the same.
"""

import os
import sys
import time

import harness
from _runtime import swap_clock  # type: ignore[import-not-found]

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

PROBLEM = (
    "the result depends on the current date, which functions do not know: their clock is "
    "simulated. Write the date into the script, as in date(2030, 1, 31)"
)
# Source code with one of these reads the clock.
CLOCKS = "monotonic now( perf_counter process_time time() time_ns( timeit".split()
# Source code that reads the date.
DATE_READING = (
    r"\.(today|now|utcnow)\b|\b(gm|local|c|asc)?time(_ns)?\(\)|\btime\.strftime\("
    r"|\([\"'](today|now)[\"']"
)
CLOCK_CALL = r"[\w.]*\b(?:time|time_ns|now)\(\)"
SEED_CALL = r"(?:seed\w*\s*=|(?:seed|Random|RandomState|default_rng)\()"
LOG_LINE = r"(?m)^\s*(#.*|(print|[\w.]*(?i:log)\w*\.\w+|sys\.std\w+\.write)\([^;\n]*)"

# The clock begins at this time: 2000-01-01.
FIRST_SECOND = 946_684_800
# It differs from that in every field: 2101-07-17 13:47:29.
LATE_SECOND = 4_151_051_249
# Calls at the beginning that are kept, and later ones that have read the clock.
KEPT_CALLS = 32
# Items of a list that are kept.
KEPT_ITEMS = 256
# Lines of Python after which a replay begins no further call.
REPLAY_STEPS = 20_000
# Audit events that change files, besides `open`.
CHANGES = ("os.remove", "os.rename", "os.truncate", "sqlite3.connect")

first_calls: list[tuple[object, str]] = []
later_calls: list[tuple[object, str]] = []
call_count = 0
has_read_clock = False
is_replaying = has_audit_hook = False


class WouldWrite(BaseException):
    """A replay must not change the files of the task."""


def copied(value: "Any") -> object:
    """Unlike `copy.deepcopy`, it reads no ambiguous column of a row."""
    if isinstance(value, list):
        return [copied(item) for item in value]
    if not isinstance(value, dict):
        return value

    copy = dict.__new__(type(value))
    dict.update(copy, {key: copied(item) for key, item in dict.items(value)})
    if hasattr(value, "__dict__"):
        vars(copy).update(vars(value))
    return copy


def sample_of(given: object, text: str) -> tuple[object, str]:
    if harness.gets_list and isinstance(given, list):
        given = given[:: len(given) // KEPT_ITEMS + 1]
    return copied(given), text


def before_call(given: object, text: str) -> None:
    """The function may change its argument."""
    global call_count
    call_count += 1
    if call_count <= KEPT_CALLS:
        first_calls.append(sample_of(given, text))


def after_reading(given: object, text: str) -> None:
    """The last call, or the top level of the script, has read the clock."""
    global has_read_clock
    has_read_clock = True
    if call_count > KEPT_CALLS and len(later_calls) < KEPT_CALLS:
        later_calls.append(sample_of(given, text))


def may_return_date(source: str) -> bool:
    """False if the source reads the date only for logs, durations and seeds.

    Slow functions are often timed, and replays would multiply their work.
    """
    if not any(word in source for word in ("time", "today", "now")):
        return False
    import re

    source = re.sub(LOG_LINE, "", source)
    names = re.findall(rf"(?m)(\w+)\s*=\s*{CLOCK_CALL}\s*$", source)
    any_name = "|".join(names)
    harmless = [rf"{SEED_CALL}.*"]
    for statement, name in re.findall(rf"((\w+)\s*=\s*int\(.*{CLOCK_CALL}.*)", source):
        if re.search(rf"{SEED_CALL}.*\b{name}\b", source):
            harmless.append(re.escape(statement))
    for name in names:
        difference = rf"(?:{CLOCK_CALL}|\b(?:{any_name}))\s*-\s*{name}\b"
        uses = rf"{difference}|\b{name}\s*-\s*({any_name})\b|{SEED_CALL}.*\b{name}\b"
        if re.search(uses, source) and not re.search(rf"\b{name}\.", source):
            harmless += [difference, rf"\b{name}\s*=\s*{CLOCK_CALL}"]
    return bool(re.search(DATE_READING, re.sub("|".join(harmless), "", source)))


def block_writes(event: str, args: "tuple[Any, ...]") -> None:
    if not is_replaying:
        return
    if event in CHANGES or (event == "open" and args[2] & (os.O_WRONLY | os.O_RDWR)):
        raise WouldWrite


def exact_time() -> float:
    """Its differences are the same at every date, because a float keeps all its bits."""
    return time.time_ns() * 1024 // 10**9 / 1024


def result_at(second: int, compute: "Callable[[], object]") -> object:
    """None if `compute` fails. It has no effect on the log or on files."""
    global is_replaying, has_audit_hook
    if not has_audit_hook:
        sys.addaudithook(block_writes)
        has_audit_hook = True

    clocks = ("time", "monotonic", "perf_counter", "process_time")
    own_clocks = {name: vars(time)[name] for name in clocks}
    logging = sys.modules.get("logging")
    log_level = logging.root.manager.disable if logging else 0
    outer_ns = swap_clock((second - FIRST_SECOND) * 10**9)
    vars(time).update(dict.fromkeys(clocks, exact_time))
    if logging:
        logging.disable()
    is_replaying = True
    try:
        return harness.muted(compute)
    finally:
        is_replaying = False
        if logging:
            logging.disable(log_level)
        vars(time).update(own_clocks)
        swap_clock(outer_ns)


def own_day(text: str) -> int | None:
    """Noon of the first date in the text. A period in it contains no other tried date."""
    import calendar
    import re

    found = re.search(r"(20\d\d)-(0[1-9]|1[0-2])-([0-3]\d)", text[:1000])
    if not found:
        return None
    year, month, day = map(int, found.groups())
    return calendar.timegm((year, month, day, 12, 0, 0))


def depends_on_date(compute: "Callable[[], object]", text: str) -> bool:
    """Whether `compute` gives another result at another date. `text` is its input."""
    first = result_at(FIRST_SECOND, compute)
    if first is None:
        return False
    for second in (LATE_SECOND, own_day(text)):
        if second and result_at(second, compute) not in (first, None):
            # A function that counts its calls gives another result each time.
            return result_at(FIRST_SECOND, compute) == first
    return False


class Replay:
    """Loads the script afresh, and calls one of its functions with the sample."""

    def __init__(self, name: str, own_modules: list[str]) -> None:
        self.name = name
        self.own_modules = own_modules
        self.calls = later_calls + first_calls
        self.steps = 0

    def count_step(self, *_: object) -> "Any":
        self.steps += 1
        if self.steps > REPLAY_STEPS:
            sys.settrace(None)
        return self.count_step

    def outputs(self) -> list[str | None]:
        for module in self.own_modules:
            sys.modules.pop(module, None)
        if random := sys.modules.get("harness_random"):
            random.forget_generators()
        harness.repeats.clear()
        harness.first_call_ns = None
        function = harness.load(harness.source())[self.name]
        # Its calls must begin at the date that is tried.
        harness.may_seed = False

        outputs: list[str | None] = []
        if not self.steps:
            sys.settrace(self.count_step)
        for given, text in self.calls:
            try:
                outputs.append(harness.call(function, copied(given), text))
            except Exception:  # noqa: BLE001
                outputs.append(None)
            if self.steps > REPLAY_STEPS:
                break

        # The first replay decides how many calls all of them make.
        self.calls = self.calls[: len(outputs)]
        self.steps = 1
        return outputs


def own_sources() -> dict[str, str]:
    """The source of the script and of the user's modules, by their names."""
    sources = {"function": harness.source()}
    for name, module in list(sys.modules.items()):
        path = str(vars(module).get("__file__")) if type(module) is type(sys) else ""
        if path.endswith(".py") and not path.startswith(harness.LIBRARIES):
            try:
                with open(path, encoding="utf-8", errors="replace") as file:
                    sources[name] = file.read()
            except OSError:
                continue
    return sources


def place_of_reading(script: str) -> str:
    """The first line that may be the cause. Nothing if that is in another module."""
    for number, line in enumerate(script.split("\n"), 1):
        if may_return_date(line):
            return f", at {harness.NAME}:{number}"
    return ""


def check(name: str) -> None:
    """Checks the calls of the function with this name. The stage's result is complete."""
    harness.clock_watcher = None
    if not has_read_clock:
        return

    sources = own_sources()
    if any(map(may_return_date, sources.values())):
        replay = Replay(name, list(sources))
        if depends_on_date(replay.outputs, first_calls[0][1]):
            harness.fail(PROBLEM + place_of_reading(sources["function"]))

    # `logging` and `sleep` advance the clock too.
    is_timed = any(word in source for source in sources.values() for word in CLOCKS)
    if harness.has_time_passed and is_timed:
        harness.warn(
            "the function reads the clock, which is simulated: it advances by 1 ms at each "
            "reading, so durations and time limits are not real. Count steps instead"
        )
