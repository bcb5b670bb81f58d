"""Calls the user's function over the values, lines or rows of the input.

The function is the common file. The arguments are the stage, map or reduce, and the
args of the manifest as name=value. Submitters also run the stage entry, which names the
function that map would call, and the stages of `harness_stages`.
"""

import posix
import sys

import harness_imports  # noqa: F401
from _runtime import swap_clock  # type: ignore[import-not-found]

TYPE_CHECKING = False
if TYPE_CHECKING:  # At run time, these imports take longer than the rest of this text.
    from collections.abc import Callable
    from typing import Any, BinaryIO, NoReturn

# Where a guest finds the job's common file.
COMMON = "/common"
# What messages call the script. A program does not learn the name of the common file.
NAME = "function.py"
# How the file names of code begin that is not the user's own.
LIBRARIES = ("<frozen ", "/usr/local/", "/site-packages/", "/tmp/site-packages/")  # noqa: S108
# Exit code for a script that fails, and for invalid args or input.
FAILED = 2
# Characters of a line in messages.
SHOWN_CHARS = 80
# Warnings of one run. Volunteers send only the last 4 KiB of stderr.
MAX_WARNINGS = 5
# The clock advances by this much whenever it is read (runtime/clock.c).
TICK_NS = 10**6
# Names of the function of the map stage. The first one that a script has counts.
MAP_NAMES = ("map_lines", "map", "map_rows", "map_row")
# The same for functions on values.
VALUE_NAMES = ("map_batch", "map_value")
# Those that get all of a task at once.
BATCH_NAMES = ("map_batch", "map_lines", "map_rows")

stdin = sys.stdin.buffer
# `main` sets these three, because a snapshot has this module already.
stage = ""
args: dict[str, str] = {}
has_files = False
# Writes what a function on values returns. None for a function on text.
write_values: "Callable[[object], str] | None" = None
# The clock at the end of the script's top level. Calls begin at this time, or later.
first_call_ns: int | None = None
# Whether the script may take a seed from the clock. Each call then begins at its own time.
may_seed = False
# Whether the clock was read twice, by one call or by it and the top level.
has_time_passed = False
# The module `harness_clock`, while it keeps a sample of the calls.
clock_watcher: "Any" = None
# Whether the function of this stage gets a list of values or lines.
gets_list = False
# How often the function has been called with each text, if it may draw random numbers.
repeats: dict[str, int] = {}
# Each warning once, with the first line that caused it.
warnings: dict[str, int] = {}
# Line for which the script is called now, or 0.
line_number = 0
# The whole input of a map task.
task_input = ""


def warn(warning: str) -> None:
    """Keeps a warning for the end, so that notes of the script do not displace it."""
    if len(warnings) < MAX_WARNINGS:
        warnings.setdefault(warning, line_number)


def end(code: int) -> "NoReturn":
    """Ends the program at once. Freeing every object would only cost time."""
    sys.stderr.flush()
    posix._exit(code)


def fail(problem: str) -> "NoReturn":
    for warning in warnings:
        print("Warning:", warning, file=sys.stderr)
    print(problem, file=sys.stderr)
    end(FAILED)


def muted(check: "Callable[[], object]") -> object:
    """Runs the script for a check, without notes or warnings. None if it fails."""
    global warnings, has_time_passed
    import io

    before = sys.stdout, sys.stderr, dict(warnings), has_time_passed
    sys.stdout = sys.stderr = io.StringIO()
    try:
        return check()
    except BaseException:  # noqa: BLE001
        return None
    finally:
        sys.settrace(None)
        sys.stdout, sys.stderr, warnings, has_time_passed = before


def shortened(text: str) -> str:
    shown = text[:SHOWN_CHARS].partition("\n")[0]
    return text if shown == text else shown + "…"


def fail_in_line(line: int, text: str, problem: str) -> "NoReturn":
    """A program does not know where its task begins: the submitter translates it."""
    shown = shortened(text)
    fail(f"line {line} of this task's input: {problem}\nThis line is: {shown}")


def explain(error: BaseException) -> str:
    import harness_hints

    return harness_hints.explain(error)


def number(text: object, mark: str = "") -> float:
    """For scripts: reads a number as its table writes it."""
    import harness_table

    return harness_table.number(text, mark)


def is_for_client() -> bool:
    """Whether the script is that of the Python client, which checks each call itself."""
    return "manyhands._guest.task" in sys.modules


def source() -> str:
    """The script: the common file, or the arg `code`."""
    try:
        with open(COMMON, "rb") as file:
            return str(file.read(), "utf-8-sig")
    except UnicodeDecodeError:
        fail(f"{NAME} is not text in UTF-8: save it as UTF-8")
    except FileNotFoundError:
        code = args.get("code")
        return code or fail("there is no script: give it as the job's common file")


def load(code: str) -> "dict[str, Callable[..., object]]":
    """Runs the script and returns what can be called, by its name.

    A script that is one expression, such as a lambda, is `map`.
    """
    global may_seed
    may_seed = has_files or any(word in code for word in ("random", "seed", "getpid"))
    # Modules such as dataclasses look for the module of a class.
    module = sys.modules["function"] = type(sys)("function")
    module.__file__ = "/" + NAME
    sys.modules["builtins"].__dict__["number"] = number
    # Importing `random` takes time, so scripts go without that cannot come to use it.
    if may_seed or any(name in code for name in ("secrets", "uuid")):
        import harness_random

        harness_random.start()
    if any(word in code for word in ("stdin", "input(")):
        import harness_hints

        harness_hints.copy_stdin()
    try:
        lone = compile(code, NAME, "eval")
    except SyntaxError:
        exec(compile(code, NAME, "exec"), module.__dict__)  # noqa: S102
    else:
        module.__dict__["map"] = eval(lone, module.__dict__)  # noqa: S307
    names = module.__dict__
    functions = {name: value for name, value in names.items() if callable(value)}
    if own_map := functions.get("map"):

        def either_map(*args: "Any") -> object:
            """Python's `map` for `map(int, words)`, which scripts need too."""
            is_for_python = len(args) > 1 and callable(args[0])
            return (map if is_for_python else own_map)(*args)

        names["map"] = either_map
    # Scripts import that of functools for their own use.
    if getattr(functions.get("reduce"), "__module__", None) == "_functools":
        del functions["reduce"]
    return functions


def to_line(value: object) -> str:
    """A value as one text that ends its last line. Nothing for None."""
    if value is None:
        return ""
    if not isinstance(value, (str, int, float)):
        import harness_values

        return harness_values.to_line(value)
    text = str(value)
    return text if text.endswith("\n") else text + "\n"


def call(function: "Callable[..., object]", given: object, text: str) -> str:
    """Calls a function of the script and returns the lines of its result.

    Random numbers and the clock depend on `text`, of which `given` is made, so the split
    does not change them. If a task has a text several times, each further one gets its own.
    """
    global first_call_ns, has_time_passed
    if first_call_ns is None:
        first_call_ns = swap_clock(0)
    offset_ns = 0
    if "random" in sys.modules:
        # An import statement would take longer than a quick function.
        numbers = sys.modules.get("harness_random") or __import__("harness_random")
        earlier = repeats.get(text, 0)
        repeats[text] = earlier + 1
        numbers.begin(f"{text}\n{earlier}" if earlier else text)
        if may_seed:
            offset_ns = numbers.clock_offset_ns()
    if clock_watcher:
        clock_watcher.before_call(given, text)
    swap_clock(first_call_ns + offset_ns)
    result = function(given)
    if write_values:
        output = write_values(result)
    elif result is None or isinstance(result, (int, float, str, dict)):
        output = to_line(result)
    elif isinstance(result, (list, tuple)):
        output = "".join([to_line(item) for item in result])
    else:
        import harness_values

        output = "".join([to_line(item) for item in harness_values.items_of(result)])
    end_ns = swap_clock(first_call_ns) - offset_ns
    if end_ns > first_call_ns and end_ns > TICK_NS:
        has_time_passed = True
    if clock_watcher and end_ns > 0:
        clock_watcher.after_reading(given, text)
    if " at 0x" in output and " at 0x" not in text and not is_for_client():
        import harness_values

        if harness_values.has_address(output):
            advice = "return its values instead"
            raise TypeError(f"the result has the address of an object: {advice}")
    return output


def read() -> str:
    return str(stdin.read(), "utf-8", "replace")


def lines_of(text: str) -> list[str]:
    """Its lines without their ends. `splitlines` would also split at form feeds."""
    lines = text.replace("\r\n", "\n").split("\n")
    if not lines[-1]:
        lines.pop()
    return lines


def map_all_lines(
    function: "Callable[..., object]", lines: list[str], text: str
) -> str:
    """A second call without the empty lines would repeat what the first has changed."""
    try:
        return call(function, lines, text)
    except ValueError as error:
        blank = [at for at, line in enumerate(lines_of(text), 1) if not line.strip()]
        if blank and type(error).__name__ == "JSONDecodeError":
            place = f"line {blank[0]} of this task's input"
            advice = "leave them out in map_lines, or write map(line), which skips them"
            warn(f"{place}: empty lines are not JSON: {advice}")
        raise


def run_map(name: str, function: "Callable[..., object]") -> str:
    """The lines that the script makes of a task's input."""
    global line_number, task_input
    # With the split `files`, a file keeps its byte-order mark.
    text = task_input = read().removeprefix("\ufeff")
    if args.get("input", "data") != "data":
        from harness_points import map_point, map_range

        map_task = map_range if args["input"] == "range" else map_point
        return map_task(name, function, text)
    if write_values:
        from harness_typed import map_values

        return map_values(function, text, name in BATCH_NAMES)
    lines = lines_of(text)
    header_lines = 0
    if args.get("table") == "true":
        import harness_table

        table = harness_table.table = harness_table.Table(lines)
        if "row" in name:
            return table.map(function, name == "map_rows")
        header_lines = table.header_lines
    elif "row" in name:
        needs = "each task needs the header of the table"
        fail(f"{NAME} reads rows, so {needs}: use the split csv:1MiB")
    if name == "map_lines":
        return map_all_lines(function, lines, text)
    output = []
    for line_number, line in enumerate(lines[header_lines:], header_lines + 1):
        try:
            output.append(call(function, line, line))
        except BaseException as error:  # noqa: BLE001
            if line.strip() or type(error).__name__ != "JSONDecodeError":
                fail_in_line(line_number, line, explain(error))
            warn("empty lines are not JSON, and are left out")
    line_number = 0
    return "".join(output)


def variables_of(code: "Any") -> dict[str, str]:
    """The script's variables that this code uses, each with its value as text."""
    names = sys.modules["function"].__dict__
    found = {}
    for name in code.co_names:
        value = names.get(name, NAME)
        if isinstance(value, (int, float, str, tuple, list, dict, set, type(None))):
            try:
                found[name] = repr(value)
            except (ValueError, RecursionError):  # Too long or too deep to compare.
                continue
    for inner in code.co_consts:
        if isinstance(inner, type(code)):
            found |= variables_of(inner)
    return found


def choose_map(functions: "dict[str, Callable[..., object]]") -> str:
    """The name of the function of the map stage. Empty if the script has none."""
    on_text = next((name for name in MAP_NAMES if name in functions), "")
    on_values = next((name for name in VALUE_NAMES if name in functions), "")
    if not on_text or not on_values:
        return on_text or on_values

    from harness_entry import choose

    return choose(on_text, functions[on_text], on_values, functions[on_values])


def choose_reduce(
    functions: "dict[str, Callable[..., object]]", name: str
) -> "Callable[..., object] | None":
    """The reduce function that belongs to the map function with this name."""
    if name in VALUE_NAMES:
        for other in ("reduce", "reduce_value"):
            if other in functions and "reduce_values" not in functions:
                advice = f"{other} must be named reduce_values"
                fail(f"beside map_value or map_batch, {advice}")
        return functions.get("reduce_values")

    if name and "reduce_values" in functions and "reduce" not in functions:
        from harness_entry import uses

        if not uses(functions[name], "reduce_values"):
            advice = "write map_value, or rename it to reduce"
            fail(f"reduce_values is never called beside {name}: {advice}")
    return functions.get("reduce")


def begin_job(name: str) -> None:
    """Fails unless the job was posted for the kind of function that has this name."""
    global write_values
    is_for_values = bool(args.get("values"))
    if name and (name in VALUE_NAMES) != is_for_values:
        kind = "values" if is_for_values else "text"
        fail(
            f"{NAME} has {name}, but its job was posted for a function on {kind}: "
            "post it as a new job, with manyhands 0.7.0 or later"
        )
    if not is_for_values:
        return

    from harness_codec import text_of

    returns_list = stage == "reduce" or name in BATCH_NAMES
    # The result of `reduce_values` has no line end if it is a single value.
    end = "" if stage == "reduce" else "\n"
    write_values = lambda result: text_of(result, returns_list, end)  # noqa: E731
    sys.set_int_max_str_digits(0)


def run_reduce(reduce: "Callable[..., object]", text: str, code: str) -> str:
    if write_values:
        from harness_typed import reduce_values

        return reduce_values(reduce, text)

    from harness_text_check import checked_reduce

    return checked_reduce(reduce, text, code)


def watch_clock(code: str, name: str) -> None:
    """Keeps a sample of the calls, unless the script cannot come to read the clock."""
    global clock_watcher, gets_list
    gets_list = stage == "reduce" or name in BATCH_NAMES
    if (has_files or "time" in code or "date" in code) and not is_for_client():
        import harness_clock

        clock_watcher = harness_clock


def run(code: str, stdout: "BinaryIO") -> str:
    """Runs the stage. Without a reduce function, its input is the result."""
    functions = load(code)
    name = choose_map(functions)
    reduce = choose_reduce(functions, name)
    if stage == "entry":
        return f"\n{name or 'map'}\n"

    begin_job(name)
    watch_clock(code, name)
    if stage == "map":
        if not name:
            advice = "write def map_value(value): return …"
            fail(f"{NAME} has no function map_value: {advice}")
        if reduce and args.get("input") == "sweep":
            advice = "move reduce to a function that gets this table as its --input"
            fail(f"a sweep gives a table and calls no reduce: {advice}")
        of_reduce = getattr(reduce, "__code__", None)
        before = of_reduce and variables_of(of_reduce)
        output = run_map(name, functions[name])
        if random := sys.modules.get("harness_random"):
            random.check_generators()
        if of_reduce and (after := variables_of(of_reduce)) != before:
            import harness_hints

            harness_hints.check_variables(name, of_reduce, before or {}, after)
        if clock_watcher:
            clock_watcher.check(name)
        return output
    output, is_empty = "", True
    if reduce:
        text = read()
        output = run_reduce(reduce, text, code)
        is_empty = not text or not output
        if clock_watcher:
            clock_watcher.check("reduce_values" if write_values else "reduce")
    # Not kept in memory, where all results of a job may not fit.
    while part := stdin.read(1 << 16):
        stdout.write(part)
        is_empty = False
    if is_empty:
        import harness_hints

        harness_hints.check_returns(code, [functions.get(name), reduce])
    return output


def flush_files() -> None:
    """Writes what is buffered for files that the script has left open."""
    import gc
    import io

    kinds = {io.TextIOWrapper, io.BufferedWriter, io.BufferedRandom}
    for file in gc.get_referrers(*kinds):
        if type(file) in kinds:
            try:
                file.flush()
            except ValueError:  # It is closed or detached.
                continue


def main(arguments: bytes) -> None:
    """Each argument ends with NUL. It returns only so that the runtime takes a snapshot."""
    global stage, has_files
    sys.argv = arguments.decode(errors="surrogateescape").split("\0")[:-1]
    stage, has_files = sys.argv[1], posix.access("/out", posix.F_OK)
    args.clear()
    args.update(arg.partition("=")[::2] for arg in sys.argv[2:])
    if stage not in ("map", "reduce", "entry"):
        import harness_stages

        return harness_stages.run(stage)
    swap_clock(0)
    # What the script prints is a note, not a result.
    stdout, sys.stdout = sys.stdout.buffer, sys.stderr
    try:
        if has_files:
            import harness_packages

            harness_packages.install()
        output = run(source(), stdout)
        if has_files:
            flush_files()
    except BaseException as error:  # noqa: BLE001
        fail(explain(error))
    for warning, line in warnings.items():
        place = f"line {line} of this task's input: " if line else ""
        print(f"Warning: {place}{warning}", file=sys.stderr)
    # Within JSON, the escape of half a surrogate pair is that character again.
    stdout.write(
        output.encode(errors="backslashreplace" if write_values else "replace")
    )
    stdout.flush()
    end(0)
