"""The rules of docs/spec/LEDGER.md section 2 for results taken from earlier jobs and for standing jobs."""

import re
import struct

import ed25519
from verify import begin, need, sha256, signed, split, utf8

ZERO = bytes(32)
YEAR = 365 * 24 * 3600 * 1000
MAX_TASKS = 1_048_576
# What must be equal in the job that takes a result and in the one that has computed it.
EQUAL = ("submitter", "module", "manifest", "argv_mode", "args", "common", "seed", "pages", "policy", "referee")


def var8(data):
    return struct.pack(">B", len(data)) + data


def var16(data):
    return struct.pack(">H", len(data)) + data


class Reuse:
    """The part of the ledger's state about taken results and standing jobs."""

    # Whether every entry of the log is known. Of a bundle's earlier jobs some Certs are missing.
    is_whole = True

    def __init__(self):
        self.orders = {}

    # ---------------------------------------------------------------- Reuse

    def is_void(self, fact):
        if fact["of"] is None:
            return fact["void"]
        lender = self.tasks.get(fact["of"])
        return self.is_whole if lender is None else lender["void"] or lender["index"] > fact["index"]

    def same(self, data):
        reader = begin(b"manyhands/same/1", self.chain, data)
        job_id, of_job = reader.hash(), reader.hash()
        ranges = [(reader.u32(), reader.u32(), reader.u32()) for _ in range(reader.u16())]
        reader.end()
        counts = [count for _, _, count in ranges]
        fits = job_id != of_job and 1 <= len(ranges) <= 5000 and min(counts) >= 1 and sum(counts) <= 16_384
        need(fits, "canonical", "the ranges of a Reuse entry")
        need(all(max(task, of) + count <= MAX_TASKS for task, of, count in ranges), "canonical", "no such task")
        for (task, of, count), (next_task, next_of, _) in zip(ranges, ranges[1:]):
            in_order = next_task >= task + count and (next_task, next_of) != (task + count, of + count)
            need(in_order, "canonical", "ranges do not ascend, or two are one")
        job, lender = self.known(job_id), self.known(of_job)
        need(self.can_take(job, lender), "same_equal", "the jobs do not compute the same")
        pairs = [(task + at, of + at) for task, of, count in ranges for at in range(count)]
        for task, of_task in pairs:
            need(task < job["tasks"], "task", "task %d" % task)
            self.undecided(job_id, task)
            lent = self.tasks.get((of_job, of_task))
            is_good = lent["accepted"] and not lent["void"] and lent["of"] is None if lent else not self.is_whole
            need(is_good and of_task < lender["tasks"], "same_result", "task %d has no good answer" % of_task)
            inputs = self.input_of(job, task), self.input_of(lender, of_task)
            need(None in inputs or inputs[0] == inputs[1], "input", "task %d reads something else" % task)
        for task, of_task in pairs:
            self.take(job_id, task, (of_job, of_task))

    @staticmethod
    def can_take(job, lender):
        is_shared = job["flags"] & 4 and lender["flags"] & 2 and job["parent"] == lender["parent"] == ZERO
        is_equal = all(job[field] == lender[field] for field in EQUAL) and job["flags"] & 8 == lender["flags"] & 8
        fits = job["trust"] <= lender["trust"] and job["fuel"] >= lender["fuel"] and job["output"] >= lender["output"]
        return is_shared and is_equal and fits

    def take(self, job_id, task, of):
        self.put_decision(job_id, task, True, of)

    # ---------------------------------------------------------------- StandingJob and Run

    def read_order(self, data):
        need(len(data) <= 32 * 1024, "canonical", "the StandingJob is too long")
        body, signature = split(data)
        reader = begin(b"manyhands/ordr/1", self.chain, body)
        order = {"id": sha256(body), "body": body, "runs": reader.u32(), "until": reader.u64()}
        name, reach, title, about = reader.text8(), reader.one_of((0, 1)), reader.var8(), reader.var16()
        keep, order["at"] = reader.u16(), reader.at
        job = self.read_job(reader)
        reader.end()
        utf8(title), utf8(about)
        need(1 <= order["runs"] <= 10_000, "canonical", "the number of runs")
        is_template = job["source"] is not None and job["root"] == ZERO and not job["deadline"] and job["flags"] & 2
        need(is_template, "canonical", "the job of a StandingJob")
        if name:
            need(re.fullmatch("[a-z][a-z0-9-]{1,39}", name), "canonical", "the name %r" % name)
            need(keep and len(about) <= 1024, "canonical", "keep, or the description")
        else:
            need((reach, title, about, keep) == (0, b"", b"", 0), "canonical", "a title without a name")
        need(not ed25519.is_weak(job["submitter"]), "weak_key", "the submitter's")
        signed(job["submitter"], body, signature, "the submitter's")
        order.update(job=job, name=name, reach=reach, title=title, about=about, keep=keep)
        return order

    def order(self, data):
        order = self.read_order(data)
        job, source = order["job"], order["job"]["source"]
        need(order["id"] not in self.orders, "order_once", "the standing job is there")
        need(self.time < order["until"] <= self.time + YEAR, "order_until", "it ends too early or too late")
        self.check_programs(job)
        need(source in self.versions, "job_source", "its first version is not there")
        self.check_reader(source, job["submitter"])
        first = self.versions[source]
        known = {"submitter": job["submitter"], "until": order["until"], "done": False, "published": None}
        self.orders[order["id"]] = {**known, "source": first["name"], "version": first["version"] - 1, "runs": 0}

    def run_body(self, order, source, count, root):
        """The Job that a Run stands for."""
        body, at = order["body"], order["job"]["at"]
        nonce = sha256(order["id"] + source)[:12] + body[order["at"] + 12 : order["at"] + 16]
        chunks = source + struct.pack(">I", count) + root
        return b"manyhands/jobs/1" + self.chain + nonce + body[order["at"] + 16 : at] + chunks + body[at + 68 :]

    def run(self, data):
        reader = begin(b"manyhands/runs/1", self.chain, data)
        source, count, root, order = reader.hash(), reader.u32(), reader.hash(), reader.var16()
        reader.end()
        order = self.read_order(order)
        body = self.run_body(order, source, count, root)
        reader = begin(b"manyhands/jobs/1", self.chain, body)
        self.add_job(sha256(body), self.read_job(reader), order)

    def open_order(self, order):
        known = self.orders.get(order["id"])
        need(known, "order_known", "the standing job is not earlier")
        need(not known["done"], "order_ended", "the standing job has ended")
        return known

    def check_run(self, order, job):
        known, version = self.open_order(order), self.versions.get(job["source"])
        need(self.time < known["until"], "order_ended", "its time is over")
        need(known["runs"] < order["runs"], "run_count", "it has had its %d runs" % order["runs"])
        need(job["tasks"] <= order["job"]["tasks"], "run_tasks", "%d tasks" % job["tasks"])
        is_newer = not version or version["name"] == known["source"] and version["version"] > known["version"]
        need(is_newer, "run_version", "not a newer version of its source")

    def count_run(self, order, job):
        known = self.orders[order["id"]]
        known["runs"] += 1
        known["version"] = self.versions[job["source"]]["version"]

    # ---------------------------------------------------------------- PublishedOutputs

    def publication(self, data):
        reader = begin(b"manyhands/publ/1", self.chain, data)
        version, before, made_by = reader.take(8), reader.hash(), reader.hash()
        size, order = reader.take(4 + 8 + 32), reader.var16()
        reader.end()
        order = self.read_order(order)
        need(order["name"], "canonical", "the StandingJob names no source for its outputs")
        body = b"manyhands/srce/1" + self.chain + var8(order["name"].encode()) + version + order["job"]["submitter"]
        body += before + struct.pack(">B", order["reach"]) + ZERO + made_by + var16(b"files")
        body += var8(order["title"]) + var16(order["about"]) + size + struct.pack(">H", order["keep"])
        self.add_source(sha256(body), self.read_source(body), order)

    def check_publication(self, order, made_by, root):
        known, job = self.open_order(order), self.jobs[made_by]
        is_run = job["source"] is not None
        is_run = is_run and sha256(self.run_body(order, job["source"], job["tasks"], job["root"])) == made_by
        need(is_run, "publ_run", "the job is no run of the standing job")
        index, before = known["published"] or (-1, None)
        is_newer = index < job["index"] or index == job["index"] and root != before
        need(is_newer, "publ_run", "the outputs of this run or of a later one are published")
        known["published"] = job["index"], root
