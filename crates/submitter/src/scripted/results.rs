//! The job of the test ledger, whose results are collected in memory.

use crate::collection::{Collection, Host, Received};
use crate::error::ClientError;
use shared::api::jobs::{JobState, JobView, Priority, TaskCounts, TaskResult};
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, UnixMs};
use shared::job::verified_job::{Decision, VerifiedJob, VerifyError};
use shared::ledger::fixture::{add_votes, cert, chain, id_of, job, job_entry};
use shared::vote::outcome::Outcome;
use std::sync::Arc;
use submitter_core::folding::Piece;
use submitter_core::folding::joining::is_open_text;

#[derive(Debug)]
pub(crate) struct Memory;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Output(Vec<u8>);

impl Piece for Output {
    fn len_bytes(&self) -> u64 {
        self.0.len() as u64
    }

    fn is_open_text(&self) -> bool {
        is_open_text(&self.0)
    }
}

impl Host for Memory {
    type Piece = Output;

    fn store(&mut self, output: &[u8], _sha256: Digest) -> Result<Output, ClientError> {
        Ok(Output(output.to_vec()))
    }

    async fn load(&self, piece: &Output) -> Result<Vec<u8>, ClientError> {
        Ok(piece.0.clone())
    }

    async fn check(
        job: &Arc<VerifiedJob>,
        results: Vec<TaskResult>,
    ) -> Result<Vec<(TaskResult, Decision)>, VerifyError> {
        let results = results.into_iter();
        let checked = results.map(|one| job.check(&one).map(|decision| (one, decision)));
        checked.collect()
    }
}

/// The job as its coordinator describes it when the results of so many tasks are stored.
pub(crate) fn view(state: JobState, stored: u32) -> JobView {
    let job = job();
    JobView {
        job_id: id_of(&job),
        submitter_key: job.submitter_key,
        title: String::new(),
        program: "count@1.0.0".to_owned(),
        program_withdrawn: None,
        program_newer: None,
        args: Vec::new(),
        state,
        reason: None,
        waiting: None,
        tasks: TaskCounts {
            stored,
            ..TaskCounts::default()
        },
        task_count: job.task_count,
        answers: 0,
        trust: job.trust,
        policy: "balanced".to_owned(),
        policy_program: None,
        limits: job.limits,
        votes: 0,
        dissent: 0,
        created_at_ms: UnixMs(0),
        ended_at_ms: None,
        deleted_at_ms: None,
        deadline_ms: UnixMs(0),
        kept_until_ms: None,
        outputs_expired: false,
        inputs_shared: false,
        priority: Priority::Normal,
        seconds_left: None,
        activity: None,
        job: job_entry(&job),
        leaves_sha256: None,
        parent: None,
        subsets: Vec::new(),
        reuse: None,
        standing: None,
        doubts: None,
        verdict: None,
        corrections: Vec::new(),
        listing_title: None,
        corrects: None,
        project: None,
    }
}

/// Without any result.
pub(crate) fn collection() -> Collection<Memory> {
    let job = job();
    let verified = VerifiedJob::new(chain(), id_of(&job), &job_entry(&job), &[]);
    Collection::on(Memory, Arc::new(verified.unwrap()))
}

/// The certificate of a task that ended with this exit code. Its output is the byte 0.
pub(crate) fn certificate(task: u32, code: u32) -> Vec<u8> {
    let mut cert = cert(&job(), task, &[0, 0, 0]);
    if code != 0 {
        cert.outcome = Outcome::exit(code, &[0], 5);
        cert.agree.clear();
        add_votes(&mut cert, chain(), &[10, 11]);
    }
    cert.encode(chain())
}

/// The result of a task that ended with 0. `index` is `None` before its block.
pub(crate) fn result(task: u32, index: Option<u64>) -> TaskResult {
    TaskResult {
        task,
        entry: certificate(task, 0),
        failed: false,
        index,
        earlier_job: None,
        output: Some(vec![0]),
    }
}

/// Takes the results of tasks, each with its exit code and the claimed index of its certificate.
pub(crate) async fn take(collection: &mut Collection<Memory>, results: &[(u32, u32, u64)]) {
    let received = results.iter().map(|(task, code, index)| Received {
        result: TaskResult {
            task: *task,
            entry: certificate(*task, *code),
            failed: false,
            index: Some(*index),
            earlier_job: None,
            output: None,
        },
        output: Some(vec![0]),
    });
    let id = collection.job().id();
    collection.take(id, received.collect()).await.unwrap();
    collection.merge();
}
