"""Maps for `room.py` to time as a whole process: MODULE PROCESSES MAPS CALLS SECONDS."""

import importlib
import sys
import time


def spin(seconds: float) -> int:
    end = time.process_time() + seconds
    while time.process_time() < end:
        pass
    return 1


if __name__ == "__main__":
    processes, maps, calls = map(int, sys.argv[2:5])
    with importlib.import_module(sys.argv[1]).Pool(processes) as pool:
        for _ in range(maps):
            if pool.map(spin, [float(sys.argv[5])] * calls) != [1] * calls:
                raise SystemExit("the result is wrong")
