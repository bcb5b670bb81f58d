//! Rules for private sums: who may ask what and how often, the privacy budget, and one total of
//! enough reports.

use super::{At, LedgerRule, broken};
use crate::crypto::Signatures;
use crate::ids::{AckKey, Digest, QuestionId, StudyId, SubmitterKey, UnixMs};
use crate::sum::{OpenQuestion, Question, Signed, Study, Total};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// What the rules know of private sums.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SumFacts {
    /// Names of studies.
    pub names: BTreeSet<String>,
    pub studies: BTreeMap<StudyId, StudyFact>,
    pub questions: BTreeMap<QuestionId, QuestionFact>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StudyFact {
    pub name: String,
    /// With the owner.
    collectors: Vec<SubmitterKey>,
    programs: Vec<Digest>,
    helper_key: AckKey,
    min_contributors: u32,
    interval_s: u32,
    max_questions: Option<u32>,
    /// Number of questions so far.
    pub questions: u32,
    /// Time of the block with the newest one.
    pub asked_ms: Option<UnixMs>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuestionFact {
    /// Hash of its Opening.
    pub opening: Digest,
    helper_key: AckKey,
    min_contributors: u32,
    pub has_total: bool,
}

impl StudyFact {
    /// A study without questions.
    pub fn new(study: &Study) -> Self {
        Self {
            name: study.name.clone(),
            collectors: [study.collectors.as_slice(), &[study.owner_key]].concat(),
            programs: study.programs.clone(),
            helper_key: study.helper.key,
            min_contributors: study.min_contributors,
            interval_s: study.interval_s,
            max_questions: study.max_questions(),
            questions: 0,
            asked_ms: None,
        }
    }

    /// Checks that the study allows this question as its next one, at this time.
    pub fn check_question(&self, question: &Question, time: UnixMs) -> Result<(), LedgerRule> {
        let name = &self.name;
        if !self.collectors.contains(&question.collector_key) {
            let words = format!("the key {} may not ask {name}", question.collector_key);
            return broken("question_collector", words);
        }
        if !self.programs.contains(&question.program) {
            let words = format!("{name} does not allow the program {}", question.program);
            return broken("question_program", words);
        }
        if let Some(most) = self.max_questions.filter(|most| self.questions >= *most) {
            let words =
                format!("the privacy budget of {name} is spent; questions that it allowed: {most}");
            return broken("question_budget", words);
        }
        let next = self
            .asked_ms
            .map(|asked| asked.plus(u64::from(self.interval_s) * 1000));
        if let Some(next) = next.filter(|next| time < *next) {
            let seconds = next.since(time).div_ceil(1000);
            return broken(
                "question_interval",
                format!("{name} allows the next question in {seconds} s"),
            );
        }
        Ok(())
    }
}

impl<S: Signatures> At<'_, S> {
    pub(super) fn study(self, study: &Signed<Study>) -> Result<(), LedgerRule> {
        let helper = &study.helper;
        let policy = self.facts.policy.as_ref();
        let member = policy.and_then(|policy| policy.entry.member(helper.key));
        if member.is_none_or(|member| member.name != helper.name) {
            let words = format!(
                "the policy has no storage node {:?} with this key",
                helper.name
            );
            return broken("study_helper", words);
        }
        let sums = &mut self.facts.sums;
        if !sums.names.insert(study.name.clone()) {
            return broken(
                "study_name",
                format!("an earlier study has the name {}", study.name),
            );
        }
        sums.studies.insert(study.id(), StudyFact::new(study));
        Ok(())
    }

    pub(super) fn question(self, open: &OpenQuestion) -> Result<(), LedgerRule> {
        let (id, study_id) = (open.id(), open.question.study_id);
        let sums = &mut self.facts.sums;
        let Some(study) = sums.studies.get_mut(&study_id) else {
            return broken(
                "question_study",
                format!("the study {study_id} is not earlier"),
            );
        };
        if sums.questions.contains_key(&id) {
            return broken("question_once", format!("the question {id} is earlier"));
        }
        if open.opening.helper_key != study.helper_key {
            return broken(
                "question_helper",
                "the study's helper has not signed the Opening",
            );
        }
        study.check_question(&open.question, self.time_ms)?;
        study.questions = study.questions.saturating_add(1);
        study.asked_ms = Some(self.time_ms);
        let fact = QuestionFact {
            opening: open.opening.hash(),
            helper_key: study.helper_key,
            min_contributors: study.min_contributors,
            has_total: false,
        };
        sums.questions.insert(id, fact);
        Ok(())
    }

    pub(super) fn total(self, total: &Signed<Total>) -> Result<(), LedgerRule> {
        let id = total.question_id;
        let Some(question) = self.facts.sums.questions.get_mut(&id) else {
            return broken(
                "total_question",
                format!("the question {id} is not earlier"),
            );
        };
        if total.helper_key != question.helper_key {
            return broken("total_helper", "the study's helper has not signed it");
        }
        if question.has_total {
            return broken("total_once", format!("the question {id} has a total"));
        }
        if total.reports < question.min_contributors {
            let (reports, least) = (total.reports, question.min_contributors);
            return broken(
                "total_reports",
                format!("it has {reports} of at least {least} reports"),
            );
        }
        question.has_total = true;
        Ok(())
    }
}
