//! Reads the result of a job, for the command line and the pages (TRUST.md, "The verdict").
//!
//! A [`Reader`] collects the results, waits for repairs, asks what is in doubt, finds the results on
//! the ledger and recomputes a sample. It alone hands out [`Outputs`], and only with a verdict.
//!
//! The caller drives it: it passes on what the coordinator says about the job, calls
//! [`step`](Reader::step), shows the [`Stage`], and calls [`idle`](Reader::idle) before the next
//! step. A step waits for the network, but never for volunteers or for a run on this machine.

mod collecting;
mod computing;
mod correcting;
mod delivered;
mod disproofs;
mod early;
mod findings;
mod interpreting;
mod opening;
mod outage;
mod outputs;
mod proving;
mod reviewing;
mod runs;
mod sample;
mod single_result;
mod version;

pub use correcting::{Correction, MergeError};
pub use disproofs::{Disproof, DisproofChanges};
pub use early::{Unconfirmed, UnconfirmedCause};
pub use findings::{Findings, SavedFindings};
pub use opening::{LoadedJob, Setup};
pub use outputs::{Outputs, Refusal};
pub use proving::Ledger;
pub use reviewing::Appealed;
pub use runs::{Machine, OwnRuns, Run, RunMode};
pub use sample::{Recomputed, UnfinishedSample};
pub use version::{AcceptedVersion, VersionError};

use crate::client::Client;
use crate::collection::{CollectError, Collection, Host};
use crate::error::ClientError;
use crate::following::FollowedJobs;
use crate::log::error::LedgerError;
use crate::transport::Transport;
use collecting::Collecting;
use correcting::Corrections;
use delivered::Delivered;
use disproofs::Disproofs;
use early::HandedOut;
use futures_util::future::{Either, select};
use interpreting::Interpreting;
use outage::Outage;
use proving::Proving;
use reviewing::Reviewing;
use runs::RunQueue;
use sample::Sample;
use shared::api::feed::Release;
use shared::api::jobs::JobView;
use shared::api::public::JobProgress;
use shared::api::verdict::{Evidence, Verdict};
use shared::guest::exit_codes::SuccessCodes;
use shared::job::verified_job::VerifiedJob;
use shared::ledger::bundle::VOID_CERT_RULE;
use shared::program::compiling::Compile;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use submitter_core::sample::Budget;

/// Time between two steps while the reader waits for something else than new results.
const PAUSE: Duration = Duration::from_millis(500);

/// What the user has chosen.
#[derive(Debug, Clone)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "they are independent choices"
)]
pub struct Options {
    pub wait: Wait,
    pub accept: Accept,
    /// Exit codes that count as success. If `None`, those in the program's notes.
    pub success: Option<SuccessCodes>,
    /// The size of the sample, and the time for it.
    pub budget: Budget,
    /// The order of the sample, if the caller has kept its inputs. Otherwise one is drawn.
    pub secret: Option<[u8; 32]>,
    /// Tasks to recompute besides the sample.
    pub named_tasks: Vec<u32>,
    /// Whether this machine computes the tasks that are missing, in doubt or wrong.
    pub computes_here: bool,
    /// Whether a result may leave out tasks that have no output.
    pub is_partial: bool,
    /// Whether differences are reported to the server, which takes that only from the owner.
    pub may_appeal: bool,
    /// Whether to find all results in one proof bundle, and to keep it.
    pub keeps_proof: bool,
}

/// What a reader waits for before it is done.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Wait {
    /// Nothing: it takes the results that are there.
    No,
    /// The end of the job and its reruns.
    ForJob,
    /// That, and the repair of results in doubt.
    ForRepair,
}

/// Which results the user takes although they are in doubt, or known to be wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Accept {
    Nothing,
    /// All but those that differ from a run of this reader, as opposed to an earlier one.
    Doubt,
    Anything,
}

/// The server that a step talks to.
#[derive(Debug)]
pub struct Server<'a, T, L> {
    pub client: &'a Client<T>,
    pub ledger: &'a L,
    pub pace: Pace<'a>,
}

/// When results are fetched and found on the ledger.
#[derive(Debug, Clone, Copy)]
pub enum Pace<'a> {
    /// In large batches. They are looked up and judged at the end.
    Bulk,
    /// As soon as they are there. Only a reader that waits, and computes nothing for the result,
    /// releases outputs before their block.
    Stream(Release),
    /// In the sections that all visitors of a page share. A storage node reports no progress.
    Page(Option<&'a JobProgress>),
}

/// How far a reader is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    /// It waits for results. The caller passes on news of the job with [`Reader::receive`].
    Collecting,
    /// The job and its reruns have just ended. The caller may add another rerun.
    Collected,
    /// It waits for the server to repair results in doubt.
    Repairing,
    /// A certificate was declared void, so the reader has forgotten all results.
    Restarted,
    /// This machine computes tasks. So many have a sound result.
    Computing { done: u32 },
    /// It waits for a checkpoint of the ledger that has all results.
    Proving,
    /// It recomputes the sample.
    Recomputing { done: u32, count: u32 },
    /// Every task has an output that is released, the sample has ended, and the verdict accepts
    /// them. It waits for their block, as in [`Collecting`](Self::Collecting).
    Confirming,
    /// A result has just turned out to differ from a run of this machine. The verdict stands, but
    /// further steps would follow the repair.
    Differs,
    /// Nothing is left to do, unless the job changes.
    Settled,
}

#[derive(Debug, thiserror::Error)]
pub enum ReadError<E> {
    #[error(transparent)]
    Collect(#[from] CollectError),
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// Volunteers have agreed on an output that no program can have made.
    #[error("{error}")]
    Malformed {
        error: ClientError,
        task: u32,
        appealed: Box<Appealed>,
    },
    /// This machine cannot compute a task, and has stopped computing. The reader can go on.
    #[error("task {task} cannot be computed here")]
    Computing { task: u32, error: E },
    #[error(transparent)]
    Unconfirmed(#[from] Unconfirmed),
}

impl<E> From<ClientError> for ReadError<E> {
    fn from(error: ClientError) -> Self {
        Self::Collect(error.into())
    }
}

/// The reading of one job and its reruns. Dropping it stops its runs.
#[derive(Debug)]
pub struct Reader<H: Host, M: Machine> {
    collection: Collection<H>,
    /// `None` for an exported job.
    jobs: Option<FollowedJobs>,
    options: Options,
    stage: Stage,
    delivered: Delivered,
    collecting: Collecting,
    handed_out: HandedOut,
    reviewing: Reviewing,
    proving: Proving,
    outage: Outage,
    runs: RunQueue<M, H::Piece>,
    sample: Sample<M::Error>,
    /// Whether this machine has taken over the tasks that lack a sound result.
    is_computing: bool,
    disproofs: Disproofs,
    corrections: Corrections,
    findings: Findings,
    verdict: Verdict,
}

impl<H: Host, M: Machine> Reader<H, M> {
    /// Starts on the sample. `view` is `None` if the collection was read from an export. `runs` are
    /// those of an earlier reader of the job, or none.
    pub(crate) fn new(
        collection: Collection<H>,
        view: Option<JobView>,
        machine: M,
        runs: OwnRuns<H::Piece>,
        options: Options,
    ) -> Result<Self, ClientError> {
        let secret = options.secret.map_or_else(|| machine.secret(), Ok)?;
        let is_compiled = Compile::of(&collection.job().job().args) != Compile::Never;
        let mut reader = Self {
            disproofs: Disproofs::new(collection.job()),
            collection,
            jobs: view.map(FollowedJobs::new),
            options,
            stage: Stage::Collecting,
            delivered: Delivered::default(),
            collecting: Collecting::default(),
            handed_out: HandedOut::default(),
            reviewing: Reviewing::default(),
            proving: Proving::default(),
            outage: Outage::default(),
            runs: RunQueue::new(machine, runs, Interpreting::new(is_compiled)),
            sample: Sample::new(secret),
            is_computing: false,
            corrections: Corrections::default(),
            findings: Findings::default(),
            verdict: Verdict::of(Evidence::default()),
        };

        reader.begin_sample();
        reader.judge();
        Ok(reader)
    }

    pub const fn collection(&self) -> &Collection<H> {
        &self.collection
    }

    /// The job and its reruns as the coordinator reports them. `None` for an exported job.
    pub const fn jobs(&self) -> Option<&FollowedJobs> {
        self.jobs.as_ref()
    }

    pub const fn options(&self) -> &Options {
        &self.options
    }

    pub fn machine(&self) -> &M {
        self.runs.machine()
    }

    pub const fn stage(&self) -> Stage {
        self.stage
    }

    /// The verdict on the results so far.
    pub const fn verdict(&self) -> &Verdict {
        &self.verdict
    }

    /// The tasks behind the numbers of the verdict.
    pub const fn findings(&self) -> &Findings {
        &self.findings
    }

    /// Takes a newer description of the job, or of one of its reruns.
    pub fn update(&mut self, view: JobView) {
        let Some(jobs) = &mut self.jobs else { return };
        let known = jobs.all().find(|known| known.job_id == view.job_id);
        let progress = |view: &JobView| (view.state, view.ended_at_ms, view.subsets.len());
        if known.is_none_or(|known| progress(known) != progress(&view)) {
            self.collecting.expect_results();
        }
        if known.is_some_and(|known| reviewing::has_news(known, &view)) {
            self.reviewing.outdate();
        }
        jobs.update(view);
    }

    /// Adds a rerun that the caller has just posted.
    pub fn add_rerun(&mut self, rerun: Arc<VerifiedJob>, view: JobView) {
        self.collection.add_subset(rerun);
        self.update(view);
    }

    pub const fn accept(&mut self, accept: Accept) {
        self.options.accept = accept;
    }

    /// Lets the result leave out tasks that have no output.
    pub const fn allow_partial(&mut self) {
        self.options.is_partial = true;
    }

    /// Does what can be done now. `server` is `None` for an exported job. `on_progress` is called
    /// after each page of results or proofs of a page's reader.
    pub async fn step<T: Transport, L: Ledger>(
        &mut self,
        server: Option<&Server<'_, T, L>>,
        on_progress: &mut impl FnMut(&Self),
    ) -> Result<Stage, ReadError<M::Error>> {
        let was_overdue = self.is_block_overdue();
        let time = self.time_for_step();
        let machine = self.runs.shared_machine();
        // After an error nothing is settled.
        self.stage = Stage::Collecting;

        let stepped = {
            let stepping = Box::pin(self.try_step(server, on_progress));
            match select(stepping, pin!(wait_for(&*machine, time))).await {
                Either::Left((stepped, _)) => Some(stepped),
                Either::Right(_) => None,
            }
        };
        let stage = match stepped {
            Some(stepped) => stepped.map_err(|error| self.name_unconfirmed(error))?,
            None => return Err(self.give_up().into()),
        };

        self.track_released(was_overdue)?;
        self.stage = stage;
        Ok(stage)
    }

    async fn try_step<T: Transport, L: Ledger>(
        &mut self,
        server: Option<&Server<'_, T, L>>,
        on_progress: &mut impl FnMut(&Self),
    ) -> Result<Stage, ReadError<M::Error>> {
        let advanced = Box::pin(self.advance(server, on_progress)).await;
        self.judge();
        let advanced = self.outlast_outage(server, advanced);

        // Also after an error, and before a restart forgets the results.
        Box::pin(self.save_disproofs()).await;
        match (advanced, server) {
            (Err(ReadError::Ledger(error)), Some(server)) if is_void(&error) => {
                Box::pin(self.restart(server, error)).await
            }
            (Err(ReadError::Collect(error)), Some(server)) => {
                Box::pin(self.handle_malformed(server, error)).await
            }
            (advanced, _) => advanced,
        }
    }

    async fn advance<T: Transport, L: Ledger>(
        &mut self,
        server: Option<&Server<'_, T, L>>,
        on_progress: &mut impl FnMut(&Self),
    ) -> Result<Stage, ReadError<M::Error>> {
        self.store_runs()?;
        if !self.disproofs.is_recalled {
            Box::pin(self.recall_disproofs()).await?;
        }

        // Whether results are reviewed and looked up while others are still to come.
        let is_early = server.is_some_and(|server| !matches!(server.pace, Pace::Bulk));
        if let Some(server) = server {
            Box::pin(self.collect(server, on_progress)).await?;
            self.check_withheld()?;
            self.begin_computing_if_due();
            if is_early || self.has_last_results() {
                // Before the proofs, with which results are released.
                Box::pin(self.review(server)).await?;
                if Box::pin(self.repeat_appeal(server.client)).await {
                    Box::pin(self.review(server)).await?;
                }
            }
        }

        self.judge();
        let waiting = self.waiting_stage();
        // Other readers finish their sample first, so that they can report all differences.
        let is_watched = match server.map(|server| server.pace) {
            Some(Pace::Page(_)) => true,
            Some(Pace::Stream(_)) => waiting.is_some(),
            Some(Pace::Bulk) | None => false,
        };
        if is_watched && Box::pin(self.appeal(server)).await && !self.options.computes_here {
            return Ok(Stage::Differs);
        }

        if is_early && let Some(server) = server {
            Box::pin(self.prove_new(server, on_progress)).await?;
        }
        if waiting == Some(Stage::Collecting) && self.has_all_early() {
            return Box::pin(self.sample_early()).await;
        }
        if let Some(waiting) = waiting {
            return Ok(waiting);
        }

        self.is_computing = self.options.computes_here;
        if let Some(computing) = self.compute()? {
            return Ok(computing);
        }
        if let Some(server) = server
            && !Box::pin(self.prove_all(server)).await?
        {
            return Ok(Stage::Proving);
        }
        if let Some(recomputing) = self.recompute()? {
            return Ok(recomputing);
        }

        // Runs may have ended while the results were looked up, here or in another reader.
        Box::pin(self.recall_disproofs()).await?;
        self.judge();
        if let Some(computing) = self.compute()? {
            return Ok(computing);
        }
        if Box::pin(self.appeal(server)).await {
            return Ok(Stage::Differs);
        }
        if self.is_behind_appeal() && !self.is_computing && !self.skips_repair(None) {
            // The next review says whether a repair is coming.
            return Ok(Stage::Repairing);
        }
        Ok(Stage::Settled)
    }

    /// What the reader still waits for from the server and its volunteers.
    fn waiting_stage(&mut self) -> Option<Stage> {
        if self.is_computing {
            None
        } else if !self.is_collected() {
            Some(Stage::Collecting)
        } else if self.collecting.announce_end() {
            Some(Stage::Collected)
        } else {
            self.waits_for_repair().then_some(Stage::Repairing)
        }
    }

    /// Time until the next step. `None` if only news of the job or the user can give it work.
    pub fn pause(&self) -> Option<Duration> {
        let now = self.machine().elapsed();
        let pause = match self.stage {
            Stage::Collected | Stage::Differs => Some(Duration::ZERO),
            Stage::Restarted => Some(self.collecting.restart_pause()),
            Stage::Repairing => Some(self.reviewing.rest(now).max(PAUSE)),
            Stage::Proving if self.outage.lasts() => Some(outage::PAUSE),
            Stage::Computing { .. } | Stage::Proving => Some(PAUSE),
            Stage::Recomputing { .. } => Some(self.sample.time_left().min(PAUSE)),
            Stage::Collecting | Stage::Confirming | Stage::Settled => {
                self.proving.is_behind().then_some(PAUSE)
            }
        };
        pause.into_iter().chain(self.time_for_block()).min()
    }

    /// Runs tasks on this machine until the next step is due. Returns early with the output of
    /// `news`, which is dropped otherwise.
    pub async fn idle<N>(&mut self, news: impl Future<Output = N>) -> Option<N> {
        let pause = self.pause();
        if pause == Some(Duration::ZERO) {
            return None;
        }

        let machine = self.runs.shared_machine();
        let paused = wait_for(&*machine, pause);
        // In other stages, the end of the runs changes nothing that the caller waits for.
        let needs_runs = matches!(
            self.stage,
            Stage::Computing { .. } | Stage::Recomputing { .. }
        );
        let ran = async {
            self.runs.until_idle().await;
            if !needs_runs {
                std::future::pending::<()>().await;
            }
        };

        match select(pin!(news), select(pin!(paused), pin!(ran))).await {
            Either::Left((news, _)) => Some(news),
            Either::Right(_) => None,
        }
    }
}

/// Never ends without a `time`.
async fn wait_for(machine: &impl Machine, time: Option<Duration>) {
    match time {
        Some(time) => machine.wait(time).await,
        None => std::future::pending().await,
    }
}

/// Whether the result uses a certificate that was declared void.
fn is_void(error: &LedgerError) -> bool {
    matches!(error, LedgerError::Broken { rule, .. } if rule == VOID_CERT_RULE)
}
