"""Run each night: python nightly.py PROJECT PROGRAM@VERSION"""

import json
import sys
from pathlib import Path
from subprocess import check_output

project, program = sys.argv[1:]
jobs = check_output(["manyhands", "job", "list", "--project", project, "--json"])
for job in json.loads(jobs):
    has_crashed = job["ended_at_ms"] and job["tasks"]["failed"]
    if has_crashed and job["program"] != program and not job.get("corrections"):
        again = ["--rerun", job["job_id"], "--program", program]
        check_output(["manyhands", "job", "submit", *again])
check_output(["manyhands", "project", "follow", project, "--into=results", "--once"])
results = Path().glob("results/*/result")
print(sum(json.loads(file.read_text())["count"] for file in results))
