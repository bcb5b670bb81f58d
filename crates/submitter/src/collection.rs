//! The verified results of a job and its subset jobs, merged into one result for each task.
//!
//! Other crates can see how many results a collection has, but not its outputs. They get those from
//! a [`Reader`](crate::reader::Reader).

mod entry_checklist;
mod fetching;
mod part;
mod unsealed;

pub use entry_checklist::EntryChecklist;
pub(crate) use entry_checklist::{Place, Publication};
pub use fetching::store_output;

use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use part::Part;
use shared::api::feed::Release;
use shared::api::jobs::{JobView, TaskResult};
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::{Digest, JobId};
use shared::job::backing::Backing;
use shared::job::precedence::Rank;
use shared::job::results::{Decisions, Incomplete, TaskFate, Votes, incomplete};
use shared::job::subset::{MAX_SUBSETS, failed, merge_by_leaf};
use shared::job::verified_job::{Decision, VerifiedJob, VerifyError};
use shared::vote::outcome::Outcome;
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::sync::Arc;
use submitter_core::failure_counts::FailureCounts;
use submitter_core::folding::Piece;
use submitter_core::output_tree::StoredOutput;
use submitter_core::raising::Overruns;
use submitter_core::reports::Checked;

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
}
