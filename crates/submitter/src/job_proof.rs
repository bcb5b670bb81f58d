//! Finds the entries of a result on the ledger: in the job's proof bundle, or by themselves. A
//! certificate that is not there does not count, even if its signatures are valid.

#[cfg(test)]
pub(crate) mod tests;

use crate::client::Client;
use crate::collection::{Collection, EntryChecklist, Host, Place};
use crate::error::MissingEvidence;
use crate::following::section_len;
use crate::log::error::LedgerError;
use crate::log::reader::{self, LogReader};
use crate::log::{LogPaths, blocks, job_bundle};
use crate::transport::Transport;
use bytes::Bytes;
use shared::api::feed::{FeedProof, LedgerPart};
use shared::api::problem::ProblemCode;
use shared::crypto::merkle::leaf_hash;
use shared::ids::{Digest, JobId};
use shared::job::Input;
use shared::ledger::bundle::{ProofBundle, VerifiedBundle};
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::note::Note;
use shared::ledger::log::policy_text::{CertifiedCheckpoint, QuorumPolicy};
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

/// How long the newest checkpoint may lack entries that the server says are stored.
const TIMEOUT: Duration = Duration::from_mins(2);
/// Time before the second poll, which then doubles. A quiet ledger needs only a few milliseconds
/// to give its storage nodes a block's certificate.
const FIRST_PAUSE: Duration = Duration::from_millis(10);
/// Longest time between two polls.
const LOOK_EVERY: Duration = Duration::from_millis(100);
/// Wait this long before telling the user.
const SILENCE: Duration = Duration::from_secs(5);
const ALL_TASKS: Range<u32> = 0..u32::MAX;

/// The ledger as its reader has pinned it, and the machine that verifies proofs.
pub trait PinnedLog {
    /// Where the log is read.
    type Paths: LogPaths;

    /// Maximum number of tasks in one bundle, unless it is saved.
    const PAGE: u32;
    /// Largest bundle that this machine reads, bytes.
    const MAX_BYTES: u64;

    fn paths(&self) -> &Self::Paths;

    /// The pinned policy, and its text byte for byte.
    fn policy(&self) -> (&QuorumPolicy, &str);

    /// Checks that a certified checkpoint belongs to the log that the reader has seen before, and
    /// remembers it if it is newer. `parts` came with the checkpoint, and need not be asked for.
    fn check_head(
        &self,
        head: &Note,
        parts: Vec<LedgerPart>,
    ) -> impl Future<Output = Result<(), LedgerError>>;

    /// Does work that may take seconds. Where threads are, other work goes on meanwhile.
    fn run<R: Send + 'static>(work: impl FnOnce() -> R + Send + 'static)
    -> impl Future<Output = R>;
}

/// A bundle, and what it proves.
pub(crate) type Proven = (ProofBundle, VerifiedBundle);

/// Looks for the entries of one result, while it is collected or afterwards.
#[derive(Debug, Default)]
pub(crate) struct JobProof {
    /// The last checkpoint that was compared with the log that the reader has seen before.
    compared: Option<String>,
    /// Since when the newest checkpoint has been too old.
    behind_since: Option<Duration>,
    /// The proof of all tasks that a feed has just brought. It takes the place of the next download.
    pub(crate) delivered: Option<FeedProof>,
}

/// Finds all entries of a result, page by page. Waits for storage nodes that are behind. Returns
/// the smallest checkpoint under which some of them were found.
pub(crate) async fn find_all<T: Transport, L: PinnedLog, H: Host>(
    client: &Client<T>,
    log: &L,
    collection: &mut Collection<H>,
    delivered: Option<FeedProof>,
) -> Result<CertifiedCheckpoint, LedgerError> {
    let mut proof = JobProof::new(delivered);
    // If the result depends on no entry, this bundle shows that the job itself is on the ledger.
    let first = collection.used().next(L::PAGE).unwrap_or(0..L::PAGE);
    let finding = proof.until_found(client, log, collection, Some(&first));
    let (_, verified) = finding.await?;
    let mut smallest = verified.checkpoint;

    while let Some(tasks) = collection.used().next(L::PAGE) {
        let finding = proof.until_found(client, log, collection, Some(&tasks));
        let (_, verified) = finding.await?;
        let found = verified.checkpoint;
        if found.checkpoint.size < smallest.checkpoint.size {
            smallest = found;
        }
    }
    Ok(smallest)
}

/// Finds all entries of a result in one bundle, to save it. If the list of the job's inputs is
/// known, it is part of that.
pub(crate) async fn find_in_one<T: Transport, L: PinnedLog, H: Host>(
    client: &Client<T>,
    log: &L,
    collection: &mut Collection<H>,
    delivered: Option<FeedProof>,
) -> Result<Proven, LedgerError> {
    let mut proof = JobProof::new(delivered);
    proof.until_found(client, log, collection, None).await
}

impl JobProof {
    fn new(delivered: Option<FeedProof>) -> Self {
        Self {
            delivered,
            ..Self::default()
        }
    }

    /// Whether it waits for a newer checkpoint.
    pub(crate) const fn is_behind(&self) -> bool {
        self.behind_since.is_some()
    }

    /// Finds the entries of these tasks, or of all, and those that no bundle contains. Returns
    /// `None` if the newest checkpoint is too old: try again a little later. The storage node that
    /// answered may be behind. After two minutes, that is an error.
    pub(crate) async fn find<T: Transport, L: PinnedLog, H: Host>(
        &mut self,
        client: &Client<T>,
        log: &L,
        collection: &mut Collection<H>,
        tasks: Option<&Range<u32>>,
    ) -> Result<Option<Proven>, LedgerError> {
        let (bundle, parts) = match self.delivered.take() {
            Some(FeedProof { bundle, parts }) => (Some(bundle.into()), parts),
            None => (None, Vec::new()),
        };

        let proven = fetch(client, log, collection, tasks, bundle).await;
        let now = client.transport().elapsed();
        let proven = match proven {
            Ok(Some(proven)) => proven,
            Ok(None) => {
                self.note_behind(now)?;
                return Ok(None);
            }
            // No certified checkpoint covers the job yet.
            Err(LedgerError::Client(error)) if error.code() == Some(ProblemCode::NotFound) => {
                self.note_behind(now)?;
                return Ok(None);
            }
            // A storage node that is behind may not know the pinned policy yet.
            Err(error) if job_bundle::is_unknown_policy(&error) => {
                let (_, newest) = reader::newest(log.paths()).await?;
                blocks::check_not_behind(log.paths(), newest.size).await?;
                return Err(error);
            }
            Err(error) => return Err(error),
        };

        let (bundle, verified) = &proven;
        let head = bundle.checkpoint().to_string();
        if self.compared.as_ref() != Some(&head) {
            log.check_head(bundle.checkpoint(), parts).await?;
            self.compared = Some(head);
        }

        let under = &verified.checkpoint.checkpoint;
        if !find_alone(client, log.paths(), collection.used_mut(), under).await? {
            self.note_behind(now)?;
            return Ok(None);
        }

        let repeated = verified.repeated_outcomes();
        collection.used_mut().repeated.extend(repeated);
        collection.used_mut().set_found(tasks.unwrap_or(&ALL_TASKS));
        self.behind_since = None;
        Ok(Some(proven))
    }

    /// Like [`find`](Self::find), but waits for a newer checkpoint.
    async fn until_found<T: Transport, L: PinnedLog, H: Host>(
        &mut self,
        client: &Client<T>,
        log: &L,
        collection: &mut Collection<H>,
        tasks: Option<&Range<u32>>,
    ) -> Result<Proven, LedgerError> {
        if self.delivered.is_some()
            && let Some(proven) = self.find(client, log, collection, tasks).await?
        {
            return Ok(proven);
        }

        let transport = client.transport();
        let began = transport.elapsed();
        let mut is_announced = false;
        let mut pause = FIRST_PAUSE;
        loop {
            // Reading the checkpoint costs less than a bundle that is too old.
            let (_, newest) = reader::newest(log.paths()).await?;
            if !collection.used().is_covered(newest.size) {
                self.note_behind(transport.elapsed())?;
            } else if let Some(proven) = self.find(client, log, collection, tasks).await? {
                return Ok(proven);
            }
            if !is_announced && transport.elapsed().saturating_sub(began) > SILENCE {
                transport.notice("Waiting for the storage nodes' newest checkpoint");
                is_announced = true;
            }
            transport.wait(pause).await;
            pause = LOOK_EVERY.min(pause * 2);
        }
    }

    /// Notes that the newest checkpoint is too old. Fails if it has been so for too long.
    fn note_behind(&mut self, now: Duration) -> Result<(), LedgerError> {
        let since = *self.behind_since.get_or_insert(now);
        if now.saturating_sub(since) < TIMEOUT {
            return Ok(());
        }
        let what = "the result";
        Err(MissingEvidence::NotCovered { what }.into())
    }
}

/// Fetches the bundle of these tasks, or of all, unless one was `delivered`. Verifies it, and checks
/// that it has their entries. `None` if its checkpoint is older than one of them.
async fn fetch<T: Transport, L: PinnedLog, H: Host>(
    client: &Client<T>,
    log: &L,
    collection: &Collection<H>,
    tasks: Option<&Range<u32>>,
    delivered: Option<Bytes>,
) -> Result<Option<Proven>, LedgerError> {
    let own = Arc::clone(collection.job());
    let id = bundle_job(collection);
    let (policy, text) = log.policy();
    let policy = policy.clone();
    let sha256 = Digest::of(text.as_bytes());

    let bytes = match delivered {
        Some(bytes) => bytes,
        None => download(client, sha256, collection, tasks, L::MAX_BYTES).await?,
    };
    let used = match tasks {
        Some(tasks) => collection.used().open_in(tasks),
        None => collection.used().all_in_bundle(),
    };
    let has_list = tasks.is_none() && own.job().input.is_chunks() && !own.lacks_list();

    let verifying = L::run(move || {
        let mut bundle = job_bundle::read(&bytes, id)?;
        let head: Checkpoint = bundle.checkpoint_text().parse()?;
        if used.newest().is_some_and(|newest| newest >= head.size) {
            return Ok(None);
        }
        if has_list {
            bundle.add_leaves(id, own.leaf_list());
        }
        let verified = bundle.verify_after(&policy, &BTreeMap::new(), &used)?;
        used.check(&ALL_TASKS, &bundle, &verified)?;
        Ok::<_, LedgerError>(Some((bundle, verified)))
    });
    verifying.await
}

/// Downloads the bundle of these tasks, or of all, of at most `max` bytes. Nothing of it is
/// verified. `policy` is the hash of the pinned policy's text.
async fn download<T: Transport, H: Host>(
    client: &Client<T>,
    policy: Digest,
    collection: &Collection<H>,
    tasks: Option<&Range<u32>>,
    max: u64,
) -> Result<Bytes, LedgerError> {
    let own = collection.job();
    let id = bundle_job(collection);

    // All open pages ask for the same sections, so they can share a bundle. The coordinator does
    // not make that again when a result of a subset job is taken back.
    let has_subsets = id != own.id() || collection.jobs().count() > 1;
    let len = if has_subsets {
        None
    } else {
        section_len(own.job().task_count)
    };

    let section = tasks.filter(|tasks| len == Some(tasks.end.saturating_sub(tasks.start)));
    let newest = section.and_then(|tasks| collection.used().open_in(tasks).newest());
    let min_size = newest.map(|index| index.saturating_add(1));
    job_bundle::download(client, id, policy, tasks.cloned(), min_size, max).await
}

/// The job whose bundle has the entries. That of a job also has those of its subset jobs.
fn bundle_job<H: Host>(collection: &Collection<H>) -> JobId {
    let own = collection.job();
    match own.job().input {
        Input::Subset { parent } => parent,
        Input::Chunks | Input::Range(_) | Input::Source { .. } => own.id(),
    }
}

/// Finds the entries that no bundle contains: answers of subset jobs with a non-zero exit code, and
/// the publication of a program whose notes were used. Returns `false` if the checkpoint is older
/// than one of them.
async fn find_alone<T: Transport, S: LogPaths>(
    client: &Client<T>,
    paths: &S,
    used: &mut EntryChecklist,
    under: &Checkpoint,
) -> Result<bool, LedgerError> {
    let mut log = LogReader::new(paths, under.size);
    while let Some(next) = used.next_alone() {
        let index = match &next.place {
            Place::Index(index) => Some(*index),
            Place::Pending { program } => client.program(program).await?.index,
        };
        let Some(index) = index.filter(|index| *index < under.size) else {
            return Ok(false);
        };

        let leaf = leaf_hash(&next.entry);
        log.check_inclusion(leaf, index, under.root).await?;
        used.set_alone_found();
    }
    Ok(true)
}
