"""Packages of the index give the results that they give here."""

import os
import subprocess
import sys
from functools import partial
from pathlib import Path

import pytest

import manyhands

sys.path.append(str(Path(__file__).parents[3] / "crates/bench/python"))
import workloads  # noqa: E402

CALLS = [
    partial(workloads.queue, customers=2000),
    partial(workloads.zeta_zeros, count=1),
]
# Compiling it takes half a minute.
if os.environ.get("MANYHANDS_FULL"):
    CALLS.append(partial(workloads.integrals, count=1))


@pytest.mark.server
def test_simpy_mpmath_and_sympy_give_the_same_values():
    packages = ["simpy", "mpmath", "sympy"][: len(CALLS)]
    with manyhands.Executor(packages=packages) as pool:
        futures = [pool.submit(call, 1) for call in CALLS]
    assert [future.result() for future in futures] == [call(1) for call in CALLS]


@pytest.mark.server
def test_stand_ins_shared_arguments_objects_and_output_work_on_volunteers(tmp_path):
    checks = [
        "unused_imports_get_stand_ins_and_fallbacks_work",
        "a_shared_argument_is_sent_once",
        "own_objects_and_imported_exceptions_come_back",
        "what_calls_print_and_log_is_shown",
    ]
    script = Path(__file__).with_name("contents.py")
    subprocess.run([sys.executable, script, tmp_path, *checks], check=True)
