"""The submitter of `bench room`. Its argument is a scenario as JSON (src/room/scenarios.rs).

It prints a line for each step of a map: `begin` with the seconds of all calls, `posted`
with the CPU time since then, and `end`. A comparison with `multiprocessing` prints only `against`.
"""

import functools
import inspect
import json
import os
import random
import statistics
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

from manyhands import Pool


def work(call: str) -> int:
    """Only trials run this. 2,930 turns use the fuel of one second on a stand-in."""
    total = 0
    for _ in range(int(float(call.split("=")[1].rstrip(";")) * 2930)):
        for j in range(1000):
            total = (total + j * j) % 1009
    return 1


def call_times(count: int, mean: float, shape: str) -> list[float]:
    times = [random.uniform(0.9, 1.1) * mean for _ in range(count)]
    if shape == "tail":
        # The guide allows a call about 100 seconds.
        return [min(random.lognormvariate(-1.125, 1.5) * mean, 100) for _ in times]
    if shape == "rising":
        return [2 * mean * number / count for number in range(count)]
    return [0, *times[1:]] if shape == "cheap-first" else times


def as_calls(times: list[float]) -> list[str]:
    """Stand-ins find this text in a task's input (src/room/task.rs)."""
    return [f"{number}:seconds={one:.6f};" for number, one in enumerate(times)]


def submit(calls: list[str], wall: str | None) -> list[int]:
    Path("work.py").write_text(inspect.getsource(work).replace("def work", "def map"))
    Path("calls.txt").write_text("\n".join(calls) + "\n")
    command = ["manyhands", "job", "submit", "--function=work.py", "--input=calls.txt"]
    command += ["--wait", "--recompute=0", "--output=result.txt"]
    command += [f"--limit=wall={wall}"] if wall else []
    subprocess.run(command, stdout=sys.stderr, check=True)  # noqa: S603
    return [int(line) for line in Path("result.txt").read_text().split()]


def new_pool(wall: str | None, priority: str | None) -> Pool:
    limits = {"wall": wall} if wall else None
    return Pool(check=False, recompute=0, limits=limits, priority=priority)


def post(pool: Pool, calls: list[str], chunksize: int | None) -> Any:
    before = len(pool.jobs)
    result = pool.map_async(work, calls, chunksize)
    while len(pool.jobs) == before and not result.ready():
        result.wait(0.02)
    return result


def measure(plan: dict[str, Any], priority: str | None) -> None:
    with new_pool(plan["wall"], priority) as pool:
        for _ in range(plan["maps"]):
            times = call_times(plan["calls"], plan["seconds"], plan["shape"])
            calls, cpu = as_calls(times), sum(os.times()[:4])
            print("begin", sum(times), flush=True)
            if plan["command"]:
                values = submit(calls, plan["wall"])
            else:
                result = post(pool, calls, plan["chunksize"])
                print("posted", sum(os.times()[:4]) - cpu, flush=True)
                values = result.get()
            if values != [1] * len(calls):
                raise SystemExit("the result is wrong")
            print("end", flush=True)


def rest(slowdown: float, call: str) -> int:
    """Workers at home wait like the stand-ins, so this machine needs no core for each."""
    time.sleep(float(call.split("=")[1].split(";")[0]) / slowdown)
    return 1


def measure_auto(plan: dict[str, Any]) -> None:
    times = call_times(plan["calls"], plan["seconds"], plan["shape"])
    calls = [f"{call}auto" for call in as_calls(times)]
    print("begin", sum(times), flush=True)
    with Pool(plan["home"], where="auto", recompute=0) as pool:
        if pool.map(functools.partial(rest, plan["slowdown"]), calls) != [1] * len(
            calls
        ):
            raise SystemExit("the result is wrong")
    print("end", flush=True)


def compare_with_standard(plan: dict[str, Any]) -> None:
    # An installed package has its bytecode. The first runs write it.
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    os.environ["PYTHONPYCACHEPREFIX"] = os.path.abspath("bytecode")

    def timed(*args: object) -> float:
        began = time.monotonic()
        subprocess.run([sys.executable, *map(str, args)], check=True)  # noqa: S603
        return time.monotonic() - began

    script = Path(__file__).with_name("maps.py")
    modules = "manyhands.multiprocessing", "multiprocessing"
    timed("-c", "import manyhands._auto.offer")
    timed(script, modules[0], 1, 1, 1, 0)
    sizes = [plan[name] for name in ("home", "maps", "calls", "seconds")]
    runs = [
        [timed(script, one, *sizes) for one in modules]
        for _ in range(plan["against_standard"])
    ]
    print("against", list(map(statistics.median, zip(*runs))))


def main(plan: dict[str, Any]) -> None:
    random.seed(plan["seed"])
    if plan["against_standard"]:
        return compare_with_standard(plan)
    if plan["home"]:
        return measure_auto(plan)
    if not plan["behind"]:
        return measure(plan, None)
    with new_pool("1h", "low") as pool:
        for _ in range(plan["earlier_maps"]):
            with new_pool(None, "high") as short:
                short.map(work, as_calls(call_times(60, plan["seconds"], "even")))
        result = post(pool, as_calls(call_times(180, plan["behind"], "even")), 1)
        time.sleep(10)
        if result.ready():
            result.get()  # Raises what has ended it so early.
        measure(plan, "high")


if __name__ == "__main__":
    main(json.loads(sys.argv[1]))
