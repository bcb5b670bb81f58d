//! Verified tasks of one job, and what is counted of them for people.

use shared::guest::files::TaskLabel;
use shared::ids::NodeKey;
use shared::job::backing::Backing;
use shared::job::results::{JobResults, TaskFate};
use shared::job::verified_job::{Decision, VerifiedJob};
use shared::vote::cert::{Cert, Relaxed};
use shared::vote::fail::Fail;
use shared::vote::outcome::Status;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use submitter_core::equal_runs::Answer;
use submitter_core::output_tree::StoredOutput;
use submitter_core::reports::{Checked, DissentLine, MAX_DISSENTS};

#[derive(Debug)]
pub(super) struct Part<P> {
    pub(super) job: Arc<VerifiedJob>,
    pub(super) results: JobResults<P>,
    /// The outputs of a job with files, by task.
    pub(super) unpacked: BTreeMap<u32, StoredOutput<P>>,
    /// By task, for those with a certificate.
    pub(super) backings: BTreeMap<u32, Box<Backing>>,
    pub(super) checked: Checked,
    /// Keys of the volunteers whose votes agreed.
    keys: BTreeSet<NodeKey>,
}

impl<P> Part<P> {
    pub(super) fn new(job: Arc<VerifiedJob>) -> Self {
        Self {
            results: JobResults::new(job.job().task_count),
            job,
            unpacked: BTreeMap::new(),
            backings: BTreeMap::new(),
            checked: Checked::default(),
            keys: BTreeSet::new(),
        }
    }

    /// The whole output of each task. Tasks without one are open here.
    pub(super) fn outputs(&self) -> Vec<TaskFate<StoredOutput<P>>>
    where
        P: Clone,
    {
        let tasks = self.results.tasks().iter().zip(0_u32..);
        let outputs = tasks.map(|(fate, task)| match (fate, self.unpacked.get(&task)) {
            (_, Some(output)) => TaskFate::Ok(output.clone()),
            (TaskFate::Ok(stdout), None) => TaskFate::Ok(StoredOutput {
                task,
                label: TaskLabel::default(),
                stdout: stdout.clone(),
                files: Vec::new(),
                is_plain_text: false,
                answer: Answer::NONE,
            }),
            _ => TaskFate::Open,
        });
        outputs.collect()
    }

    /// Adds a verified task. `piece` is the place of its output, if that counts.
    pub(super) fn keep(&mut self, decision: &Decision, piece: Option<P>, index: Option<u64>) {
        match decision {
            Decision::Accepted(cert) => self.count_cert(cert, piece.is_some()),
            Decision::Failed(fail) => self.count_fail(fail),
        }
        self.results.keep(decision, piece, index);
        let votes = self.results.votes();
        self.checked.votes = votes.counted;
        self.checked.outvoted = votes.outvoted;
    }

    fn count_cert(&mut self, cert: &Cert, is_good: bool) {
        let checked = &mut self.checked;
        if is_good {
            checked.good += 1;
            checked.answers += u32::from(cert.outcome.status == Status::Exit);
        } else {
            checked.not_good += 1;
        }
        let agree = u8::try_from(cert.agree.len()).unwrap_or(u8::MAX);
        checked.least_agree = least(checked.least_agree, agree);
        checked.one_network += u32::from(cert.relaxed.contains(Relaxed::NETWORK));
        checked.unproven += u32::from(cert.relaxed.contains(Relaxed::UNPROVEN));
        self.keys
            .extend(cert.agree.iter().map(|vote| vote.node_key));
        checked.keys = u32::try_from(self.keys.len()).unwrap_or(u32::MAX);
        for one in &cert.dissent {
            self.list(DissentLine {
                task: cert.task,
                node_key: one.vote.node_key,
                said: one.outcome,
                accepted: Some(cert.outcome),
            });
        }
    }

    fn count_fail(&mut self, fail: &Fail) {
        self.checked.failed += 1;
        for one in &fail.votes {
            self.list(DissentLine {
                task: fail.task,
                node_key: one.vote.node_key,
                said: one.outcome,
                accepted: None,
            });
        }
    }

    fn list(&mut self, line: DissentLine) {
        if self.checked.dissents.len() < MAX_DISSENTS {
            self.checked.dissents.push(line);
        }
    }
}

/// The smaller number of votes. 0 stands for none.
fn least(one: u8, other: u8) -> u8 {
    match (one, other) {
        (0, least) | (least, 0) => least,
        (one, other) => one.min(other),
    }
}

/// Counts the tasks of a job together with those of its subset jobs, which follow it in `parts`.
/// `merged` are the merged tasks, if they differ from those of the job.
pub(super) fn count<P>(parts: &[Part<P>], merged: Option<&[TaskFate<P>]>) -> Checked {
    let Some((own, subsets)) = parts.split_first() else {
        return Checked::default();
    };
    let mut sum = own.checked.clone();
    let Some(tasks) = merged else {
        return sum;
    };
    let count = |is: fn(&TaskFate<P>) -> bool| {
        let found = tasks.iter().filter(|fate| is(fate)).count();
        u32::try_from(found).unwrap_or(u32::MAX)
    };
    sum.good = count(|fate| matches!(fate, TaskFate::Ok(_)));
    sum.not_good = count(|fate| matches!(fate, TaskFate::NotOk(_)));
    sum.failed = count(|fate| matches!(fate, TaskFate::Failed(_)));
    let mut keys: BTreeSet<&NodeKey> = own.keys.iter().collect();
    for part in subsets {
        let checked = &part.checked;
        sum.answers += checked.answers;
        sum.votes += checked.votes;
        sum.outvoted += checked.outvoted;
        sum.one_network += checked.one_network;
        sum.unproven += checked.unproven;
        sum.least_agree = least(sum.least_agree, checked.least_agree);
        keys.extend(&part.keys);
        let room = MAX_DISSENTS.saturating_sub(sum.dissents.len());
        let tasks = part.job.parent_tasks();
        let lines = checked.dissents.iter().filter_map(|line| {
            let task = *tasks.get(usize::try_from(line.task).ok()?)?;
            Some(DissentLine { task, ..*line })
        });
        sum.dissents.extend(lines.take(room));
    }
    sum.keys = u32::try_from(keys.len()).unwrap_or(u32::MAX);
    sum
}
