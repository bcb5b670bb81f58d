"""The rules of docs/spec/LEDGER.md section 2 for private sums: Study, Question and Total."""

import re

import ed25519
from verify import begin, need, sha256, signed, split, utf8

OPENING_BYTES = 240


def check_signer(key, body, signature, whose):
    need(not ed25519.is_weak(key), "weak_key", whose)
    signed(key, body, signature, whose)


class Sums:
    """The part of the ledger's state about private sums."""

    def __init__(self):
        self.study_names, self.studies, self.questions = set(), {}, {}

    def study(self, data):
        body, signature = split(data)
        reader = begin(b"manyhands/stdy/1", self.chain, body)
        name, owner, _title = reader.text8(), reader.hash(), reader.text8()
        helper_name, _url, helper = reader.text8(), reader.text8(), reader.hash()
        is_open, least, interval = reader.one_of((0, 1)), reader.u32(), reader.u32()
        epsilon, budget = reader.u32(), reader.u32()
        collectors = [reader.hash() for _ in range(reader.u8())]
        programs = [reader.hash() for _ in range(reader.u8())]
        form = reader.var16()
        reader.end()
        need(re.fullmatch("[a-z][a-z0-9-]{1,39}", name), "canonical", f"the name {name!r}")
        need(least >= 2, "canonical", "min_contributors")
        need(epsilon or not is_open, "canonical", "anybody may contribute without noise")
        need(budget >= epsilon and (epsilon or not budget), "canonical", "the budget")
        need(len(collectors) <= 64 and 1 <= len(programs) <= 64, "canonical", "a list's length")
        need(len(form) <= 57_344, "canonical", "the form is too long")
        check_signer(owner, body, signature, "the owner's")
        is_member = (helper_name, helper) in self.rules_policy["acks"]
        need(is_member, "study_helper", "the helper is no storage node of the policy")
        need(name not in self.study_names, "study_name", f"an earlier study is named {name}")
        self.study_names.add(name)
        self.studies[sha256(body)] = {
            "collectors": [owner, *collectors],
            "programs": programs,
            "helper": helper,
            "least": least,
            "interval": interval * 1000,
            "epsilon": epsilon,
            "left": budget,
            "next": 0,
        }

    def question(self, data):
        body, signature = split(data[:-OPENING_BYTES])
        reader = begin(b"manyhands/ques/1", self.chain, body)
        study_id, _nonce, collector = reader.hash(), reader.take(16), reader.hash()
        _hpke_key, program = reader.hash(), reader.hash()
        args, purpose, _closes = reader.var16(), reader.var16(), reader.u64()
        reader.end()
        utf8(purpose)
        need(len(args) <= 8192 and len(purpose) <= 1024, "canonical", "args or purpose")
        check_signer(collector, body, signature, "the collector's")
        question_id = sha256(body)
        helper = self.opening(data[-OPENING_BYTES:], question_id)
        need(study_id in self.studies, "question_study", "the study is not earlier")
        study = self.studies[study_id]
        need(question_id not in self.questions, "question_once", "the question is earlier")
        need(helper == study["helper"], "question_helper", "another key has signed the Opening")
        need(collector in study["collectors"], "question_collector", "the key may not ask")
        need(program in study["programs"], "question_program", "the study does not name it")
        need(study["left"] >= study["epsilon"], "question_budget", "the budget is spent")
        need(self.time >= study["next"], "question_interval", "it comes too soon")
        study["left"] -= study["epsilon"]
        study["next"] = self.time + study["interval"]
        self.questions[question_id] = {"study": study, "has_total": False}

    def opening(self, data, question_id):
        """Returns the key that has signed it."""
        body, signature = split(data)
        reader = begin(b"manyhands/open/1", self.chain, body)
        named, _hpke_keys, helper = reader.hash(), reader.take(64), reader.hash()
        reader.end()
        check_signer(helper, body, signature, "the helper's")
        need(named == question_id, "canonical", "the Opening is of another question")
        return helper

    def total(self, data):
        body, signature = split(data)
        reader = begin(b"manyhands/totl/1", self.chain, body)
        question_id, reports = reader.hash(), reader.u32()
        _hashes, helper = reader.take(96), reader.hash()
        reader.end()
        check_signer(helper, body, signature, "the helper's")
        need(question_id in self.questions, "total_question", "the question is not earlier")
        question = self.questions[question_id]
        need(helper == question["study"]["helper"], "total_helper", "another key has signed it")
        need(not question["has_total"], "total_once", "the question has a total")
        need(reports >= question["study"]["least"], "total_reports", f"only {reports} reports")
        question["has_total"] = True
