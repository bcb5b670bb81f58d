//! Waiting entries: what the sealer must know of the entries in no block to choose the next one.

use super::EntryKind;
use super::read::select_sizes;
use crate::store::names::named;
use crate::store::numbers::Numbered as _;
use crate::store::{JobStage, Result, Store, StoreError};
use server::query::{Columns as _, sql};
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, SourceId, SubmitterKey, UnixMs};
use shared::ledger::entry::ban::Ban;
use shared::ledger::entry::evidence::{Evidence, EvidenceKind};
use shared::vote::Vote;
use sqlx::any::AnyRow;

/// A Policy is left out, because it is always cut alone.
const WAITING: &str = named!(select_sizes!(
    "q.kind, q.job, q.name, q.version, o.id AS job_id, o.submitter_key, j.state, j.parent, j.program, \
     j.source, j.policy_module, j.deadline_ms, v.id AS source_id, \
     CASE WHEN q.kind IN ({EntryKind::Ban}, {EntryKind::Evidence}) THEN q.body END AS body, ",
    "LEFT JOIN jobs o ON o.num = q.job LEFT JOIN source_versions v ON v.num = q.source \
     WHERE q.num > $1 AND q.height IS NULL AND q.kind <> {EntryKind::Policy} ORDER BY q.num"
));

/// A queued entry that is in no block.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Waiting {
    /// Its number in the queue.
    pub num: i64,
    /// Its size with the blobs that it names.
    pub bytes: u64,
    pub fact: WaitingFact,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WaitingFact {
    Job {
        job: WaitingJob,
        /// The job whose tasks it runs again.
        parent: Option<JobId>,
        /// `name@version`.
        program: String,
        has_policy_program: bool,
        /// Whether its tasks are assigned only once it is stored.
        waits_for_block: bool,
        deadline_ms: UnixMs,
    },
    /// A Cert, Fail, Reuse, Void or Done.
    OfJob(EntryKind, WaitingJob),
    Source(SourceId),
    /// The withdrawal of `name@version`.
    Withdraw(String),
    /// Evidence, with the job that it needs on the ledger, if any.
    Evidence(Option<JobId>),
    Ban,
    /// The end of a ban.
    Unban,
    Other,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WaitingJob {
    pub num: i64,
    pub id: JobId,
    pub submitter: SubmitterKey,
}

/// Whose inputs storage nodes must hold before its entry is cut.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum InputsOf {
    Job(JobId),
    /// A version of a source, whose inputs are its chunks.
    Source(SourceId),
}

impl Waiting {
    pub const fn inputs(&self) -> Option<InputsOf> {
        match self.fact {
            WaitingFact::Job { job, .. } => Some(InputsOf::Job(job.id)),
            WaitingFact::Source(id) => Some(InputsOf::Source(id)),
            _ => None,
        }
    }
}

impl Store {
    /// The entries in no block with a higher number than `after`, in queue order.
    pub async fn ledger_waiting(&self, after: i64) -> Result<Vec<Waiting>> {
        let rows = sql!(WAITING, after).fetch_all(&self.reader).await?;
        let entries = rows.iter().map(|row| {
            Ok(Waiting {
                num: row.signed("num")?,
                bytes: row.number("bytes")?,
                fact: fact(row)?,
            })
        });
        entries.collect()
    }
}

fn fact(row: &AnyRow) -> Result<WaitingFact> {
    use EntryKind::{Cert, Done, Fail, Reuse, Void};

    let kind = EntryKind::from_column(row.signed("kind")?);
    let kind = kind.ok_or(StoreError::Corrupt("ledger_queue.kind"))?;
    Ok(match kind {
        EntryKind::Job => WaitingFact::Job {
            job: job(row)?,
            parent: row.id_or_null("parent")?,
            program: row.string("program")?,
            has_policy_program: row.bytes_or_null("policy_module")?.is_some(),
            // An earlier release may have queued a job without shared data in this state.
            waits_for_block: row.bytes_or_null("source")?.is_some()
                || row.string("state")? == JobStage::Recording.word(),
            deadline_ms: row.time("deadline_ms")?,
        },
        Cert | Fail | Reuse | Void | Done => WaitingFact::OfJob(kind, job(row)?),
        EntryKind::Source => WaitingFact::Source(row.id("source_id")?),
        EntryKind::Withdraw => {
            let name = row.string("name")?;
            let version = row.string("version")?;
            WaitingFact::Withdraw(format!("{name}@{version}"))
        }
        EntryKind::Evidence => WaitingFact::Evidence(refuted_job(&row.bytes("body")?)),
        EntryKind::Ban => match Ban::decode(&row.bytes("body")?) {
            Ok((_, ban)) if !ban.banned => WaitingFact::Unban,
            _ => WaitingFact::Ban,
        },
        _ => WaitingFact::Other,
    })
}

fn job(row: &AnyRow) -> Result<WaitingJob> {
    Ok(WaitingJob {
        num: row.signed("job")?,
        id: row.id("job_id")?,
        submitter: row.id("submitter_key")?,
    })
}

/// The job of the vote that this evidence refutes.
fn refuted_job(evidence: &[u8]) -> Option<JobId> {
    let (_, evidence) = Evidence::decode(evidence).ok()?;
    if evidence.kind != EvidenceKind::RefutedVote {
        return None;
    }
    let (vote, _signature) = evidence.first.split_last_chunk::<64>()?;
    Some(Vote::decode(vote).ok()?.1.job_id)
}
