//! Follows the corrections of the open job, and merges their outputs into its result.
//!
//! Each has a reader of its own. A job's progress does not mention corrections, so a job that may
//! need one is read again whenever the page has asked how far it is.

use super::OpenJob;
use super::followed_job::{FollowedJob, open_reader};
use super::page_ledger::PageLedger;
use super::rights::Rights;
use super::this_browser::ThisBrowser;
use crate::submitter::api::Api;
use crate::submitter::pieces::Outputs;
use crate::submitter::result_error::ResultError;
use page_protocol::submit::{CorrectionUpdate, Fault};
use shared::api::verdict::{Evidence, Verdict};
use shared::ids::{Digest, JobId, UnixMs};
use shared::job::verified_job::VerifiedJob;
use std::rc::Rc;
use submitter::following::Polling;
use submitter::reader::{MergeError, OwnRuns, Pace, Reader, Server, Stage};

type PageReader = Reader<Outputs, ThisBrowser>;

#[derive(Debug, Default)]
pub(super) struct Corrections {
    /// Oldest first.
    all: Vec<Correction>,
    /// The time of the report on the job after which they were last asked for.
    asked_at: Option<UnixMs>,
}

#[derive(Debug)]
struct Correction {
    program: String,
    reader: PageReader,
    /// Its state when it was last merged.
    merged: Option<State>,
}

/// Everything of a correction that the merged result depends on.
#[derive(Debug, PartialEq, Eq)]
struct State {
    is_settled: bool,
    /// `None` unless its reader hands out the outputs.
    outputs_root: Option<Digest>,
    verdict: Verdict,
}

/// What corrections are read with.
pub(super) struct Context<'a> {
    pub(super) api: &'a Rc<Api>,
    pub(super) ledger: &'a PageLedger,
    pub(super) open: &'a OpenJob,
    pub(super) polling: &'a Polling,
}

impl Correction {
    fn id(&self) -> JobId {
        self.reader.collection().job().id()
    }

    fn is_pending(&self) -> bool {
        self.reader.stage() != Stage::Settled || self.reader.findings().may_change
    }

    fn state(&mut self) -> State {
        let has_outputs = self.reader.outputs().is_ok();
        State {
            is_settled: self.reader.stage() == Stage::Settled,
            outputs_root: has_outputs.then(|| self.reader.outputs_root()),
            verdict: self.reader.verdict().clone(),
        }
    }
}

impl Corrections {
    /// Whether one of them may soon change the result.
    pub(super) fn are_pending(&self) -> bool {
        self.all.iter().any(Correction::is_pending)
    }

    pub(super) fn readers(&mut self) -> impl Iterator<Item = &mut PageReader> {
        self.all.iter_mut().map(|one| &mut one.reader)
    }

    /// Makes the next step ask the coordinator about them.
    pub(super) fn ask_again(&mut self) {
        self.asked_at = None;
        self.readers().for_each(PageReader::ask_again);
    }

    /// `original` is the reader of the open job.
    pub(super) fn updates(&self, original: &PageReader) -> Vec<CorrectionUpdate> {
        let updates = self.all.iter().map(|one| {
            let merged = original
                .corrections()
                .find(|merged| merged.job_id == one.id());
            let tasks = merged.map_or(0, |merged| merged.tasks.len());
            CorrectionUpdate {
                job_id: one.id(),
                program: one.program.clone(),
                tasks: u32::try_from(tasks).unwrap_or(u32::MAX),
                is_pending: one.is_pending(),
                // As on the correction's own page.
                verdict: Verdict::of(Evidence {
                    is_partial: false,
                    ..one.reader.verdict().evidence.clone()
                }),
            }
        });
        updates.collect()
    }
}

impl Context<'_> {
    /// Takes a step of each correction. Returns whether they were merged anew, so that the result
    /// must be made again.
    pub(super) async fn follow(&self, known: &mut FollowedJob) -> Result<bool, ResultError> {
        let is_new = known.corrections.all.is_empty();
        let lacks_outputs = known.jobs().has_ended()
            && known.reader.stage() == Stage::Settled
            && known.collection().incomplete().is_some();
        // A storage node reports no progress, and knows no corrections.
        let is_told = self.polling.progress().is_some();
        if !is_told || (is_new && !lacks_outputs) {
            return Ok(false);
        }

        if known.corrections.asked_at != Some(known.at_ms) {
            Box::pin(self.ask(known)).await?;
            known.corrections.asked_at = Some(known.at_ms);
        }

        let server = Server {
            client: self.api,
            ledger: self.ledger,
            pace: Pace::Page(None),
        };
        let mut stepped = Ok(());
        for reader in known.corrections.readers() {
            reader.accept(known.reader.options().accept);
            if let Err(error) = reader.step(Some(&server), &mut |_| {}).await {
                stepped = Err(error.into());
                break;
            }
        }

        // Also after an error: what is already known against a correction must reach the result.
        let is_merged = Box::pin(merge(known)).await?;
        stepped.map(|()| is_merged)
    }

    /// Reads the job's corrections again, and opens new ones.
    async fn ask(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        for id in self.api.job(self.open.id).await?.corrections {
            let view = self.api.job(id).await?;
            let all = &mut known.corrections.all;
            if let Some(correction) = all.iter_mut().find(|one| one.id() == id) {
                correction.reader.update(view);
            } else if known.reader.is_worth_reading(&view) {
                let program = view.program.clone();
                let rights = |job: &VerifiedJob| Rights::of(self.api, job.job().submitter_key);
                let opening = open_reader(self.api, self.open, view, OwnRuns::default(), rights);
                let (mut reader, _) = Box::pin(opening).await?;
                // A correction need not have an output for each of its tasks.
                reader.allow_partial();
                all.push(Correction {
                    program,
                    reader,
                    merged: None,
                });
            }
        }
        Ok(())
    }
}

/// Merges all corrections anew if one has changed, or the job's reader has forgotten them.
async fn merge(known: &mut FollowedJob) -> Result<bool, ResultError> {
    let all = &mut known.corrections.all;
    let is_forgotten = !all.is_empty() && !known.reader.has_merged_corrections();
    let is_current = |one: &mut Correction| Some(one.state()) == one.merged;
    if !is_forgotten && all.iter_mut().all(is_current) {
        return Ok(false);
    }

    known.reader.forget_corrections();
    for one in all {
        let program = one.program.clone();
        match known
            .reader
            .merge_correction(&mut one.reader, program)
            .await
        {
            Ok(()) => one.merged = Some(one.state()),
            Err(MergeError::Client(error)) => return Err(error.into()),
            Err(error) => return Err(ResultError::Broken(Fault::new("correction", error))),
        }
    }
    Ok(true)
}
