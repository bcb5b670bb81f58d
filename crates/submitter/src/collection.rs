//! Collects the results of a job and its subset jobs. Each is verified before it counts.
//!
//! Other crates can see how many results a collection has, but not its outputs. They get those from
//! a [`Reader`](crate::reader::Reader).

mod entry_checklist;
mod part;
mod unsealed;

pub use entry_checklist::EntryChecklist;
pub(crate) use entry_checklist::{Place, Publication};

use crate::client::Client;
use crate::error::ClientError;
use crate::routes::RESULTS_PAGE;
use crate::transport::Transport;
use futures_util::{StreamExt as _, TryStreamExt as _};
use part::Part;
use shared::api::feed::Release;
use shared::api::jobs::{JobView, TaskResult};
use shared::crypto::codec::Canonical as _;
use shared::guest::exit_codes::SuccessCodes;
use shared::guest::files::TaskOutput;
use shared::ids::{Digest, JobId};
use shared::job::backing::Backing;
use shared::job::precedence::Rank;
use shared::job::results::{Decisions, Incomplete, TaskFate, Votes, incomplete};
use shared::job::subset::{MAX_SUBSETS, failed, merge_by_leaf};
use shared::job::verified_job::{
    Decision, VerifiedJob, VerifyError, check_received, must_fetch_output,
};
use shared::vote::cert::Cert;
use shared::vote::outcome::Outcome;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::sync::Arc;
use submitter_core::equal_runs::Answer;
use submitter_core::failure_counts::FailureCounts;
use submitter_core::folding::Piece;
use submitter_core::output_tree::{StoredOutput, is_plain_text};
use submitter_core::raising::Overruns;
use submitter_core::reports::Checked;
use unsealed::may_be_early;

/// Parallel downloads of large outputs.
const FETCHES_AT_ONCE: usize = 6;

#[derive(Debug, thiserror::Error)]
pub enum CollectError {
    #[error(transparent)]
    Client(#[from] ClientError),
    #[error(transparent)]
    Verify(#[from] VerifyError),
}

/// What collecting needs from the machine that it runs on.
pub trait Host: Debug {
    /// Place of a stored output.
    type Piece: Piece + Debug;

    /// `sha256` is the verified hash of the output.
    fn store(&mut self, output: &[u8], sha256: Digest) -> Result<Self::Piece, ClientError>;

    /// Reads stored bytes back.
    fn load(&self, piece: &Self::Piece) -> impl Future<Output = Result<Vec<u8>, ClientError>>;

    /// Checks the entries of decided tasks. Other work must go on meanwhile.
    fn check(
        job: &Arc<VerifiedJob>,
        results: Vec<TaskResult>,
    ) -> impl Future<Output = Result<Vec<(TaskResult, Decision)>, VerifyError>>;
}

/// A decided task, with its output if that was received.
#[derive(Debug)]
#[cfg(not(target_family = "wasm"))]
pub(crate) struct Received {
    /// The coordinator's statement, and the ledger entry that proves it.
    pub(crate) result: TaskResult,
    /// The unchecked output. `None` if it was not fetched.
    pub(crate) output: Option<Vec<u8>>,
}

/// The certificate that counts for a task.
#[derive(Debug, Clone, Copy)]
pub struct CountedResult<'a> {
    /// The job itself, or the subset job that ran the task again.
    pub job: &'a Arc<VerifiedJob>,
    /// The task's number in that job.
    pub task: u32,
    /// The index of its entry on the ledger. 0 in an export, and before its block.
    pub index: u64,
    pub backing: &'a Backing,
}

/// What the reader's own machine has computed for a task.
#[derive(Debug, Clone)]
pub(crate) struct OwnResult<P> {
    pub(crate) outcome: Outcome,
    /// `None` if the guest has failed.
    pub(crate) output: Option<StoredOutput<P>>,
}

/// Gets a copy of each verified task.
pub(crate) trait Recorder: Debug + Send {
    /// Forgets all tasks, because they are read again.
    fn clear(&mut self) -> Result<(), ClientError>;

    /// `output` is `None` if it was not fetched.
    fn record(
        &mut self,
        job: JobId,
        result: &TaskResult,
        output: Option<&[u8]>,
    ) -> Result<(), ClientError>;
}

/// Verified tasks of a job, merged with those of its subset jobs.
#[derive(Debug)]
pub struct Collection<H: Host> {
    /// The job itself, then its subset jobs, oldest first.
    parts: Vec<Part<H::Piece>>,
    task_count: u32,
    /// Results of this machine. They replace those of all parts.
    computed: BTreeMap<u32, OwnResult<H::Piece>>,
    /// Outputs of corrections, for tasks that have none in any part.
    corrected: BTreeMap<u32, StoredOutput<H::Piece>>,
    /// Merged tasks of all parts and of this machine. `None` if only the job itself has any.
    merged: Option<Vec<TaskFate<H::Piece>>>,
    success: SuccessCodes,
    release: Release,
    /// Ledger entries that the result depends on.
    used: EntryChecklist,
    publication: Option<Publication>,
    host: H,
    recorder: Option<Box<dyn Recorder>>,
    checked: Checked,
    lacking: FailureCounts,
    failed: Arc<[u32]>,
}

impl<H: Host> Collection<H> {
    /// An empty collection. `host` stores the outputs.
    pub fn on(host: H, job: Arc<VerifiedJob>) -> Self {
        Self {
            task_count: job.job().task_count,
            parts: vec![Part::new(job)],
            computed: BTreeMap::new(),
            corrected: BTreeMap::new(),
            merged: None,
            success: SuccessCodes::default(),
            release: Release::OnLedger,
            used: EntryChecklist::default(),
            publication: None,
            host,
            recorder: None,
            checked: Checked::default(),
            lacking: FailureCounts::default(),
            failed: Arc::default(),
        }
    }

    /// Sets the exit codes that count as answers. Does not change tasks that were taken before.
    pub fn accept(&mut self, success: SuccessCodes) {
        self.success = success;
    }

    /// Sets the publication of a program whose notes say which exit codes are answers.
    pub(crate) fn set_publication(&mut self, publication: Publication) {
        self.used.set_publication(publication.clone());
        self.publication = Some(publication);
    }

    /// Forgets all results and subset jobs, to read them again.
    pub(crate) fn clear(&mut self) -> Result<(), ClientError> {
        self.parts = vec![Part::new(Arc::clone(self.job()))];
        self.computed.clear();
        self.corrected.clear();
        self.used = EntryChecklist::default();
        if let Some(publication) = self.publication.clone() {
            self.used.set_publication(publication);
        }
        self.checked = Checked::default();
        self.merge();
        self.recorder
            .as_mut()
            .map_or(Ok(()), |recorder| recorder.clear())
    }

    /// Sets the results of this machine that count instead of those of volunteers.
    pub(crate) fn set_computed(&mut self, computed: BTreeMap<u32, OwnResult<H::Piece>>) {
        self.computed = computed;
        self.merge();
    }

    /// Adds outputs of a correction. Their tasks must have none yet.
    pub(crate) fn add_corrected(&mut self, outputs: Vec<StoredOutput<H::Piece>>) {
        let outputs = outputs.into_iter().map(|output| (output.task, output));
        self.corrected.extend(outputs);
        self.merge();
    }

    pub(crate) fn forget_corrected(&mut self) {
        self.corrected.clear();
        self.merge();
    }

    /// The tasks that have no output, ascending.
    pub fn missing(&self) -> Vec<u32> {
        let tasks = (0..).zip(self.tasks());
        let missing = tasks.filter(|(_, fate)| !matches!(fate, TaskFate::Ok(_)));
        missing.map(|(task, _)| task).collect()
    }

    /// The tasks whose result this machine has computed, ascending.
    pub fn computed_here(&self) -> impl ExactSizeIterator<Item = u32> {
        self.computed.keys().copied()
    }

    pub fn is_computed_here(&self, task: u32) -> bool {
        self.computed.contains_key(&task)
    }

    /// The outcome that counts for a task, whoever has computed it.
    pub fn outcome_of(&self, task: u32) -> Option<Outcome> {
        match self.computed.get(&task) {
            Some(own) => Some(own.outcome),
            None => Some(self.result_of(task)?.backing.outcome),
        }
    }

    /// The exit codes that count as answers.
    pub const fn success(&self) -> &SuccessCodes {
        &self.success
    }

    /// Number of accepted outputs with a non-zero exit code.
    pub fn answers(&self) -> u32 {
        self.parts.iter().map(|part| part.checked.answers).sum()
    }

    /// Adds a subset job, which must be newer than the others. Does nothing if it was added before.
    pub(crate) fn add_subset(&mut self, job: Arc<VerifiedJob>) {
        if !self.counts(job.id()) {
            self.parts.push(Part::new(job));
            self.merge();
        }
    }

    /// Fetches, verifies and adds the subset jobs that `view`, the job itself, lists. `on_added`
    /// gets each new one.
    pub(crate) async fn add_subsets_of<T: Transport>(
        &mut self,
        client: &Client<T>,
        view: &JobView,
        mut on_added: impl FnMut(JobView),
    ) -> Result<(), CollectError> {
        if view.subsets.len() > MAX_SUBSETS {
            let reason = format!("it names more than {MAX_SUBSETS} reruns of one job");
            return Err(client.not_understood(reason).into());
        }
        for id in &view.subsets {
            if self.counts(*id) {
                continue;
            }
            let view = client.job(*id).await?;
            let leaves = client.leaves(&view).await?;
            let subset = self.job().subset(*id, &view.job, &leaves)?;
            self.add_subset(Arc::new(subset));
            on_added(view);
        }
        Ok(())
    }

    /// Whether this job is part of the collection.
    pub fn counts(&self, id: JobId) -> bool {
        self.parts.iter().any(|part| part.job.id() == id)
    }

    /// The job, then its subset jobs, oldest first.
    pub fn jobs(&self) -> impl Iterator<Item = &Arc<VerifiedJob>> {
        self.parts.iter().map(|part| &part.job)
    }

    pub fn job(&self) -> &Arc<VerifiedJob> {
        &self.own().job
    }

    fn own(&self) -> &Part<H::Piece> {
        self.parts
            .first()
            .expect("the job itself is the first part")
    }

    /// The part of this job, with its position.
    fn find_part(&self, id: JobId) -> Option<(usize, &Part<H::Piece>)> {
        let mut parts = self.parts.iter().enumerate();
        parts.find(|(_, part)| part.job.id() == id)
    }

    /// State of each task, in task order. The newest good answer of the job and its subset jobs
    /// counts. Its piece is the standard output.
    pub(crate) fn tasks(&self) -> &[TaskFate<H::Piece>] {
        self.merged.as_deref().unwrap_or(self.own().results.tasks())
    }

    /// State of each task, without its output.
    pub fn fates(&self) -> Vec<TaskFate<()>> {
        let fates = self.tasks().iter().map(|fate| match fate {
            TaskFate::Open => TaskFate::Open,
            TaskFate::Ok(_) => TaskFate::Ok(()),
            TaskFate::NotOk(outcome) => TaskFate::NotOk(*outcome),
            TaskFate::Failed(reason) => TaskFate::Failed(*reason),
        });
        fates.collect()
    }

    /// `None` if every task has an output.
    pub fn incomplete(&self) -> Option<Incomplete> {
        incomplete(self.tasks())
    }

    /// Number of tasks that are not decided, or not fetched.
    pub const fn open(&self) -> u32 {
        let Checked {
            good,
            not_good,
            failed,
            ..
        } = self.checked;
        self.task_count.saturating_sub(good + not_good + failed)
    }

    /// The volunteers' certificate that counts for a task. `None` if the task is open, or no outcome
    /// was accepted.
    pub fn result_of(&self, task: u32) -> Option<CountedResult<'_>> {
        let candidates = self.parts.iter().filter_map(|part| {
            let at = if part.job.id() == self.job().id() {
                task as usize
            } else {
                part.job.parent_tasks().binary_search(&task).ok()?
            };
            let Decisions { fates, indexes } = part.results.decisions();
            let index = *indexes.get(at)?;
            Some((Rank::of_fate(fates.get(at)?).at(index), index, part, at))
        });
        let (_, index, part, at) = candidates.max_by_key(|(precedence, ..)| *precedence)?;
        let task = u32::try_from(at).ok()?;
        Some(CountedResult {
            job: &part.job,
            task,
            index,
            backing: part.backings.get(&task)?,
        })
    }

    /// [`result_of`](Self::result_of) for all tasks that have one.
    pub fn results(&self) -> impl Iterator<Item = (u32, CountedResult<'_>)> {
        (0..self.job().job().task_count).filter_map(|task| Some((task, self.result_of(task)?)))
    }

    /// The first task for which a rerun has an output that the job itself has not, and whether the
    /// job has another one.
    pub fn first_changed_by_rerun(&self) -> Option<(u32, bool)> {
        let own = self.own();
        self.results().find_map(|(task, counted)| {
            let has_output = matches!(own.results.tasks().get(task as usize)?, TaskFate::Ok(_));
            let output = own.backings.get(&task).map(|own| own.outcome.output_sha256);
            let is_same = has_output && output == Some(counted.backing.outcome.output_sha256);
            (counted.job.id() != own.job.id() && !is_same).then_some((task, has_output))
        })
    }

    /// The good answers among [`tasks`](Self::tasks), with their labels and files.
    pub(crate) fn outputs(&self) -> Vec<StoredOutput<H::Piece>> {
        let fates: Vec<_> = self.parts.iter().map(Part::outputs).collect();
        let mut parts = self.parts.iter().zip(&fates).map(|(part, fates)| {
            let indexes = part.results.decisions().indexes;
            (part.job.parent_tasks(), Decisions { fates, indexes })
        });
        let (_, own) = parts.next().expect("the job itself is the first part");
        let merged = merge_by_leaf(&own, parts).into_iter().zip(0..);
        let outputs = merged.filter_map(|(fate, task)| match (self.computed.get(&task), fate) {
            (Some(own), _) => own.output.as_ref().or(self.corrected.get(&task)).cloned(),
            (None, TaskFate::Ok(output)) => Some(StoredOutput { task, ..output }),
            (None, _) => self.corrected.get(&task).cloned(),
        });
        outputs.collect()
    }

    /// Whether the tasks have parameters. Known once a task has an output.
    pub fn is_sweep(&self) -> bool {
        let first = self.unpacked().next();
        first.is_some_and(|output| !output.label.parameters.is_empty())
    }

    /// Whether a task has written a file below `out/`.
    pub fn has_written_files(&self) -> bool {
        self.unpacked().any(|output| !output.files.is_empty())
    }

    fn unpacked(&self) -> impl Iterator<Item = &StoredOutput<H::Piece>> {
        let voted = self.parts.iter().flat_map(|part| part.unpacked.values());
        let computed = self.computed.values();
        let computed = computed.filter_map(|own| own.output.as_ref());
        computed.chain(voted).chain(self.corrected.values())
    }

    /// Updates [`tasks`](Self::tasks) and everything that is counted after results were taken.
    pub(crate) fn merge(&mut self) {
        self.merged = None;
        if let Some((own, subsets)) = self.parts.split_first()
            && !(subsets.is_empty() && self.computed.is_empty() && self.corrected.is_empty())
        {
            let subsets = subsets
                .iter()
                .map(|part| (part.job.parent_tasks(), part.results.decisions()));
            let mut merged = merge_by_leaf(&own.results.decisions(), subsets);
            for (task, own) in &self.computed {
                if let Some(fate) = merged.get_mut(*task as usize) {
                    *fate = match &own.output {
                        Some(output) => TaskFate::Ok(output.stdout.clone()),
                        None => TaskFate::NotOk(own.outcome),
                    };
                }
            }
            for (task, output) in &self.corrected {
                // A rerun may have given the task an output since.
                if let Some(fate) = merged.get_mut(*task as usize)
                    && !matches!(fate, TaskFate::Ok(_))
                {
                    *fate = TaskFate::Ok(output.stdout.clone());
                }
            }
            self.merged = Some(merged);
        }
        self.checked = Checked {
            folded: self.checked.folded,
            ..part::count(&self.parts, self.merged.as_deref())
        };
        self.lacking = FailureCounts::of(self.tasks());
        self.failed = failed(self.tasks()).into();
    }

    /// Numbers of verified tasks. While a job with subset jobs is fetched, they may lag behind.
    pub const fn checked(&self) -> &Checked {
        &self.checked
    }

    /// Why tasks have no output.
    pub const fn lacking(&self) -> FailureCounts {
        self.lacking
    }

    /// The tasks that have no output because of a limit.
    pub fn overruns(&self) -> Overruns<'_> {
        let reruns = self
            .jobs()
            .skip(1)
            // A rerun without any result has not tried its limits.
            .filter(|job| self.decided(job.id()) > 0)
            .map(|job| (job.job(), job.parent_tasks()));
        Overruns::new(self.job().job(), reruns.collect(), self.tasks())
    }

    /// Decided tasks without output.
    pub fn failed(&self) -> Arc<[u32]> {
        Arc::clone(&self.failed)
    }

    /// Sets the number of tasks that are already reduced.
    pub(crate) fn set_reduced(&mut self, tasks: usize) {
        self.checked.folded = u32::try_from(tasks).unwrap_or(u32::MAX);
    }

    pub(crate) const fn set_all_reduced(&mut self) {
        self.checked.folded = self.checked.good;
    }

    /// Number of verified tasks of one job in the collection.
    pub fn decided(&self, id: JobId) -> u32 {
        let part = self.parts.iter().find(|part| part.job.id() == id);
        part.map_or(0, |part| part.results.decided())
    }

    /// Votes in the verified entries of all parts.
    pub fn votes(&self) -> Votes {
        let mut sum = Votes::default();
        for part in &self.parts {
            let votes = part.results.votes();
            sum.counted += votes.counted;
            sum.outvoted += votes.outvoted;
        }
        sum
    }

    /// Ledger entries that the result depends on. They must be found on the ledger:
    /// [`crate::job_proof`] does that.
    pub const fn used(&self) -> &EntryChecklist {
        &self.used
    }

    pub(crate) const fn used_mut(&mut self) -> &mut EntryChecklist {
        &mut self.used
    }

    /// Copies every task that is verified from now on to `recorder`.
    #[cfg(not(target_family = "wasm"))]
    pub(crate) fn copy_to(&mut self, recorder: Box<dyn Recorder>) {
        self.recorder = Some(recorder);
    }

    /// Where the outputs are stored.
    pub(crate) const fn host(&mut self) -> &mut H {
        &mut self.host
    }

    /// Fetches, verifies and stores all new results.
    pub(crate) async fn fetch<T: Transport>(
        &mut self,
        client: &Client<T>,
    ) -> Result<(), CollectError> {
        let is_open = |job: &&Arc<VerifiedJob>| self.sealed(job.id()) < job.job().task_count;
        let open: Vec<JobId> = self.jobs().filter(is_open).map(|job| job.id()).collect();
        for id in open {
            let mut after = self.asked_after(id);
            let mut has_more = true;
            while has_more {
                has_more = self
                    .fetch_page(client, id, &mut after, RESULTS_PAGE)
                    .await?;
            }
        }
        self.merge();
        Ok(())
    }

    /// The task after which the next new results of a job may come.
    pub(crate) fn asked_after(&self, id: JobId) -> Option<u32> {
        let part = self.parts.iter().find(|part| part.job.id() == id);
        let decided = part.and_then(|part| part.results.asked_after());
        match self.unsealed_of(id).next() {
            Some(first) => decided.min(first.checked_sub(1)),
            None => decided,
        }
    }

    /// Fetches, verifies and stores the results of one job after the task `after`, which is then
    /// the last one that was read. Returns whether there may be more. Call [`merge`](Self::merge)
    /// after the last page.
    pub(crate) async fn fetch_page<T: Transport>(
        &mut self,
        client: &Client<T>,
        id: JobId,
        after: &mut Option<u32>,
        page_size: u32,
    ) -> Result<bool, CollectError> {
        let page = client.results(id, *after, page_size).await?;
        self.take_fetched(client, id, page.results).await?;
        if self.merged.is_none() {
            self.checked = Checked {
                folded: self.checked.folded,
                ..self.own().checked.clone()
            };
        }
        if page.more && page.last_task <= *after {
            let error = client.not_understood("its pages of results do not go forward");
            return Err(error.into());
        }
        *after = page.last_task;
        Ok(page.more)
    }

    /// Verifies and stores results of one job from the coordinator. Call [`merge`](Self::merge)
    /// after the last ones.
    pub(crate) async fn take_fetched<T: Transport>(
        &mut self,
        client: &Client<T>,
        id: JobId,
        mut results: Vec<TaskResult>,
    ) -> Result<(), CollectError> {
        let unsealed: BTreeSet<u32> = self.unsealed_of(id).collect();
        let is_sealed = |result: &TaskResult| result.index.is_some();
        let recorded = results.extract_if(.., |one| is_sealed(one) && unsealed.contains(&one.task));
        self.seal(recorded.collect()).await?;
        let Some((at, part)) = self.find_part(id) else {
            return Ok(());
        };

        // A result that is not on the ledger yet may still change. A feed sends it again then.
        let is_early = at == 0 && self.takes_unsealed();
        let sealed = results.iter().filter(|result| is_sealed(result));
        let sealed: BTreeSet<u32> = sealed.map(|result| result.task).collect();
        results.retain(|result| {
            let is_wanted = is_sealed(result) || (is_early && !sealed.contains(&result.task));
            is_wanted && part.results.is_open(result.task)
        });
        if results.is_empty() {
            return Ok(());
        }
        let mut decisions = H::check(&part.job, results).await?;
        decisions.retain(|(result, decision)| is_sealed(result) || may_be_early(decision));

        // A later reader of the record may accept other exit codes, so fetch the outputs of all.
        let wanted = match self.recorder {
            Some(_) => &SuccessCodes::Any,
            None => &self.success.clone(),
        };
        let outputs = futures_util::stream::iter(decisions)
            .map(|(mut result, decision)| async move {
                let output = match (result.output.take(), &decision) {
                    (Some(output), _) => Some(output),
                    (None, Decision::Accepted(cert)) if must_fetch_output(cert, wanted) => {
                        let outcome = &cert.outcome;
                        let blob = client.blob(id, outcome.output_sha256, outcome.output_len);
                        Some(blob.await?.to_vec())
                    }
                    (None, _) => None,
                };
                Ok::<_, ClientError>((result, decision, output))
            })
            .buffered(FETCHES_AT_ONCE);
        let mut outputs = std::pin::pin!(outputs);
        while let Some((result, decision, output)) = outputs.try_next().await? {
            self.keep(at, &result, &decision, output.as_deref())?;
            if !is_sealed(&result) {
                self.used.unsealed.insert(decision.task());
            }
        }
        Ok(())
    }

    /// Verifies and stores results that were not fetched from the coordinator. Call
    /// [`merge`](Self::merge) after the last ones.
    #[cfg(not(target_family = "wasm"))]
    pub(crate) async fn take(
        &mut self,
        id: JobId,
        received: Vec<Received>,
    ) -> Result<(), CollectError> {
        let Some((at, part)) = self.find_part(id) else {
            return Ok(());
        };
        let (results, outputs): (Vec<_>, Vec<_>) = received
            .into_iter()
            .map(|one| (one.result, one.output))
            .unzip();
        let decisions = H::check(&part.job, results).await?;
        for ((result, decision), output) in decisions.into_iter().zip(outputs) {
            self.keep(at, &result, &decision, output.as_deref())?;
        }
        Ok(())
    }

    fn keep(
        &mut self,
        at: usize,
        result: &TaskResult,
        decision: &Decision,
        output: Option<&[u8]>,
    ) -> Result<(), CollectError> {
        if let Decision::Accepted(cert) = decision {
            check_received(cert, output, &self.success)?;
        }
        let part = self.parts.get_mut(at);
        let Some(part) = part.filter(|part| part.results.is_open(decision.task())) else {
            return Ok(());
        };
        if let Some(recorder) = &mut self.recorder {
            recorder.record(part.job.id(), result, output)?;
        }
        let piece = match decision {
            Decision::Accepted(cert) if self.success.accept(&cert.outcome) => {
                let sha256 = cert.outcome.output_sha256;
                let has_files = part.job.job().files;
                let output = output.unwrap_or_default();
                let stored = store_output(&mut self.host, has_files, cert.task, output, sha256)?;
                let stdout = stored.stdout.clone();
                if has_files {
                    part.unpacked.insert(cert.task, stored);
                }
                Some(stdout)
            }
            _ => None,
        };
        if let Some(index) = result.index {
            let entry = (result.entry.as_slice(), index);
            self.used.note(&part.job, decision, piece.is_some(), entry);
        }
        // The decision of a reused result lacks the task number that its votes name.
        if let Ok((_, cert)) = Cert::decode(&result.entry) {
            part.backings
                .insert(decision.task(), Box::new(Backing::of(&cert)));
        }
        part.keep(decision, piece, result.index);
        Ok(())
    }
}

/// Stores the output of `task`, whose hash is `sha256`. Unless the job `has_files`, all of it is
/// standard output.
pub fn store_output<H: Host>(
    host: &mut H,
    has_files: bool,
    task: u32,
    output: &[u8],
    sha256: Digest,
) -> Result<StoredOutput<H::Piece>, ClientError> {
    let unpacked = if has_files {
        TaskOutput::decode(output).map_err(|reason| ClientError::BadOutput { task, reason })?
    } else {
        TaskOutput {
            stdout: output,
            ..TaskOutput::default()
        }
    };
    let mut store = |part: &[u8]| {
        let is_whole = part.len() == output.len();
        host.store(part, if is_whole { sha256 } else { Digest::of(part) })
    };
    let answer = Answer::of(&unpacked);
    let stdout = store(unpacked.stdout)?;
    let mut files = Vec::with_capacity(unpacked.files.len());
    for (path, content) in unpacked.files {
        files.push((path.to_owned(), store(content)?));
    }
    Ok(StoredOutput {
        task,
        label: unpacked.label,
        stdout,
        files,
        is_plain_text: has_files && is_plain_text(unpacked.stdout),
        answer,
    })
}
