"""Refuses results that depend on the date, because the clock is simulated.

After the last call of a stage, the script runs again on a sample, at several dates.
Durations and logs are the same at each date. `readings.js` in the program javascript
does the same.
"""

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

first_calls: list[tuple[object, str]] = []
later_calls: list[tuple[object, str]] = []
call_count = 0
has_read_clock = False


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


def exact_time() -> float:
    """Its differences are the same at every date, because a float keeps all its bits."""
    return time.time_ns() * 1024 // 10**9 / 1024


def result_at(second: int, compute: "Callable[[], object]") -> object:
    """None if `compute` fails. It has no effect on the log or on files."""
    import harness_undo

    clocks = ("time", "monotonic", "perf_counter", "process_time")
    own_clocks = {name: vars(time)[name] for name in clocks}
    logging = sys.modules.get("logging")
    log_level = logging.root.manager.disable if logging else 0
    outer_ns = swap_clock((second - FIRST_SECOND) * 10**9)
    vars(time).update(dict.fromkeys(clocks, exact_time))
    if logging:
        logging.disable()
    try:
        return harness_undo.outcome_of(compute)
    finally:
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
    """Whether `compute` fails, or gives other results at other dates. `text` is its input."""
    first = result_at(FIRST_SECOND, compute)
    seconds = filter(None, [LATE_SECOND, own_day(text)])
    return first is None or any(result_at(one, compute) != first for one in seconds)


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
            except OSError:
                # It has met the files of the first run, so nothing is known.
                raise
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


def check_date(name: str, sources: dict[str, str]) -> None:
    texts = list(sources.values())
    if not any(word in text for text in texts for word in ("time", "today", "now")):
        return
    from harness_date_uses import first_doubtful_line

    for module, source in sources.items():
        if line := first_doubtful_line(source, texts):
            if depends_on_date(Replay(name, list(sources)).outputs, first_calls[0][1]):
                harness.fail(f"{PROBLEM}, at {module.replace('.', '/')}.py:{line}")
            return


def check(name: str) -> None:
    """Checks the calls of the function with this name. The stage's result is complete."""
    harness.clock_watcher = None
    if not has_read_clock:
        return

    sources = own_sources()
    check_date(name, sources)

    # `logging` and `sleep` advance the clock too.
    is_timed = any(word in source for source in sources.values() for word in CLOCKS)
    if harness.has_time_passed and is_timed:
        harness.warn(
            "the function reads the clock, which is simulated: it advances by 1 ms at each "
            "reading, so durations and time limits are not real. Count steps instead"
        )
