//! Row locks on the jobs of a commit, with their event numbers and counters.

use super::super::{Result, Tx};
use super::results::SharingJob;
use super::{Commit, Decided, NewDecision};
use server::query::{Columns as _, sql};
use shared::ids::{DAY_MS, JobId, SubmitterKey, UnixMs};
use shared::vote::outcome::Status;
use std::collections::BTreeMap;

pub(super) struct LockedJob {
    pub(super) num: i64,
    pub(super) runs: bool,
    pub(super) submitter: SubmitterKey,
    /// `None` if no other job can take its results.
    pub(super) sharing: Option<SharingJob>,
    /// False if no certificate of its owner is void.
    pub(super) may_repeat_void: bool,
    next_seq: u64,
    counts: Counts,
}

/// Added to the job's counters at the end of the commit.
#[derive(Default, PartialEq)]
struct Counts {
    accepted: i64,
    failed: i64,
    votes: i64,
    dissent: i64,
    output_bytes: u64,
    /// Of all votes.
    fuel: u64,
}

const LOCK: &str = "UPDATE jobs SET last_seq = last_seq + $2 WHERE id = $1 \
     RETURNING num, last_seq, state, submitter_key, computation, \
     CASE WHEN computation IS NULL THEN NULL ELSE signed END AS signed, \
     CASE WHEN EXISTS (SELECT 1 FROM jobs o WHERE o.submitter_key = jobs.submitter_key AND o.taken_back > 0) \
     THEN 1 ELSE 0 END AS may_repeat_void";
/// The bound on the fuel keeps sums in range, whatever volunteers claim.
const COUNT: &str = "UPDATE jobs SET accepted = accepted + $2, failed = failed + $3, votes = votes + $4, \
     dissent = dissent + $5, output_bytes = output_bytes + $6, fuel_day = $7, \
     kilofuel = CASE WHEN fuel_day <> $7 THEN $8 WHEN kilofuel > 1000000000000000 THEN kilofuel ELSE kilofuel + $8 END \
     WHERE num = $1";

/// Locks all jobs of the commit and reserves event numbers for them.
///
/// The locks last until the end of the transaction, so events become visible in the order of their
/// numbers. Jobs are locked in the order of their ids, so two transactions cannot deadlock.
pub(super) async fn lock(tx: &mut Tx, commit: &Commit) -> Result<BTreeMap<JobId, LockedJob>> {
    let mut wanted: BTreeMap<JobId, u64> = BTreeMap::new();
    let decided = commit.decisions.iter().map(|one| one.job_id);
    for job in decided.chain(commit.events.iter().map(|one| one.job_id)) {
        let numbers = wanted.entry(job).or_default();
        *numbers = numbers.saturating_add(1);
    }
    let mut jobs = BTreeMap::new();
    for (id, numbers) in wanted {
        let query = sql!(LOCK, id, numbers);
        if let Some(row) = query.fetch_optional(tx.conn()).await? {
            let last: u64 = row.number("last_seq")?;
            let job = LockedJob {
                num: row.signed("num")?,
                runs: row.string("state")? == "running",
                submitter: row.id("submitter_key")?,
                sharing: SharingJob::read(&row)?,
                may_repeat_void: row.flag("may_repeat_void")?,
                next_seq: last.saturating_sub(numbers).saturating_add(1),
                counts: Counts::default(),
            };
            jobs.insert(id, job);
        }
    }
    Ok(jobs)
}

pub(super) async fn write_counts(
    tx: &mut Tx,
    jobs: &BTreeMap<JobId, LockedJob>,
    now: UnixMs,
) -> Result<()> {
    for job in jobs.values().filter(|job| job.counts != Counts::default()) {
        let query = sql!(
            COUNT,
            job.num,
            job.counts.accepted,
            job.counts.failed,
            job.counts.votes,
            job.counts.dissent,
            job.counts.output_bytes,
            now.0 / DAY_MS,
            job.counts.fuel.div_ceil(1000).min(1 << 50)
        );
        query.execute(tx.conn()).await?;
    }
    Ok(())
}

impl LockedJob {
    pub(super) fn take_seq(&mut self) -> u64 {
        let seq = self.next_seq;
        self.next_seq = seq.saturating_add(1);
        seq
    }

    /// Counts a decision that was inserted.
    pub(super) fn count(&mut self, decision: &NewDecision) {
        let counts = &mut self.counts;
        let is_ok = matches!(&decision.decided,
            Decided::Cert { outcome, .. } if outcome.status == Status::Ok);
        let decided = if is_ok {
            &mut counts.accepted
        } else {
            &mut counts.failed
        };
        *decided = decided.saturating_add(1);
        if let Decided::Cert { outcome, .. } = &decision.decided {
            counts.output_bytes = counts.output_bytes.saturating_add(outcome.output_len);
            let fuel = outcome.fuel.saturating_mul(decision.votes.into());
            counts.fuel = counts.fuel.saturating_add(fuel);
        }
        counts.votes = counts.votes.saturating_add(i64::from(decision.votes));
        counts.dissent = counts.dissent.saturating_add(i64::from(decision.dissent));
    }
}
