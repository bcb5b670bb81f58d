"""What runs on volunteers. Every job gets this whole folder, and nothing else of the client.

Each task compiles the modules that it imports, so those that only some jobs need are imported
late. `typing` is slow to import too, which is why modules define their own `TYPE_CHECKING`.
"""

import sys

if "functools" not in sys.modules:
    # `_pickle` takes only `partial` from it (`_Pickle_InitState` in CPython's _pickle.c), which
    # is written in C. The rest would import `collections` and what that needs.
    sys.modules["functools"] = __import__("_functools")
    try:
        __import__("_pickle")
    finally:
        del sys.modules["functools"]

# The names by which pickles know these modules. They must never change: a call's random numbers
# follow from its pickle, and users keep pickles of results.
PICKLED_NAMES = {
    "frames": "_frames",
    "loading": "_task",
    "randomness": "_task_random",
    "science_inputs": "_task_science",
    "sparse": "_sparse",
}


def register_pickled_name(module: str) -> str:
    """Returns the `__name__` that the module must take before it defines anything."""
    name = "manyhands." + PICKLED_NAMES[module.rpartition(".")[2]]
    sys.modules[name] = sys.modules[module]
    return name
