//! Index of results by computation. Later jobs of the submitter take these results, and a new
//! certificate may contradict an earlier one.

use super::locked_job::LockedJob;
use super::rows::Row;
use super::{Decided, NewDecision};
use crate::store::decision::outcome;
use crate::store::names::named;
use crate::store::numbers::ResultProblem;
use crate::store::{Result, StoreError, Tx, contradiction};
use server::query::{Batch, Columns as _, bind, sql};
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, JobId, SubmitterKey};
use shared::job::{Limits, read_job};
use shared::vote::cert::Cert;
use shared::vote::fail::Fail;
use shared::vote::outcome::{Outcome, Status};
use sqlx::any::AnyRow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// What must be known of a job whose results others can take.
pub(super) struct SharingJob {
    computation: i64,
    submitter_key: SubmitterKey,
    trust: u8,
    limits: Limits,
}

/// Input and computation.
type Key = (Digest, i64);

/// What is known about a computation for one input.
#[derive(Clone, Copy)]
struct Known {
    /// Number of the job.
    num: i64,
    job: JobId,
    task: u32,
    trust: u8,
    limits: Limits,
    /// `None` if no job can take the result.
    good: Option<Outcome>,
    /// False during a comparison with another certificate, which decides who keeps the place.
    is_in_doubt: bool,
}

/// A new decision of a job that shares its results.
struct Found<'a> {
    key: Key,
    row: &'a Row<'a>,
    job: &'a SharingJob,
}

/// A result that is only being compared keeps its place. Its rival is noted beside it.
static KNOWN: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH wanted (input_sha256, computation) AS (",
        2,
        named!(
            ") SELECT r.input_sha256, r.computation, r.job AS num, r.task, r.trust, j.id AS job, j.signed, \
             CASE WHEN r.problem IS NULL AND d.task IS NOT NULL THEN 1 ELSE 0 END AS is_good, \
             (SELECT COUNT(*) FROM reviews v \
             WHERE v.job = r.job AND v.task = r.task AND v.state IN ({ReviewState::IN_DOUBT}) \
             AND v.state <> {ReviewState::Comparing}) AS is_in_doubt, \
             d.status, d.code, d.fuel, d.output_len, d.output_sha256 \
             FROM wanted w CROSS JOIN results r JOIN jobs j ON j.num = r.job \
             LEFT JOIN decisions d ON d.job = r.job AND d.task = r.task \
             WHERE r.input_sha256 = w.input_sha256 AND r.computation = w.computation"
        ),
    )
});
static SET: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "INSERT INTO results (input_sha256, computation, job, task, trust, holder, holder_task, problem, \
         submitter_key)",
        9,
        "ON CONFLICT (input_sha256, computation) DO UPDATE SET job = excluded.job, task = excluded.task, \
         trust = excluded.trust, holder = excluded.holder, holder_task = excluded.holder_task, \
         problem = excluded.problem, submitter_key = excluded.submitter_key",
    )
});
const SET_OTHER: &str = "UPDATE results SET other_job = $3, other_task = $4, other_trust = $5 \
     WHERE input_sha256 = $1 AND computation = $2";

impl SharingJob {
    /// `None` if no other job can take its results.
    pub(super) fn read(row: &AnyRow) -> Result<Option<Self>> {
        let Some(computation) = row.signed_or_null("computation")? else {
            return Ok(None);
        };
        let job =
            read_job(&row.bytes("signed")?).map_err(|_| StoreError::Corrupt("jobs.signed"))?;
        Ok(Some(Self {
            computation,
            submitter_key: job.submitter_key,
            trust: job.trust,
            limits: job.limits,
        }))
    }

    /// Whether a run that ended so keeps within the limits of this job. Only then must its own run
    /// end in the same way.
    fn allows(&self, outcome: &Outcome) -> bool {
        outcome.fuel <= self.limits.fuel
            && outcome.output_len <= u64::from(self.limits.output_bytes)
    }
}

impl Known {
    /// A good result stays, so that jobs can take long rows of results from few other jobs. It
    /// gives way to one whose job could not take it, as the next such job could not either: one
    /// with a higher trust level, or the same outcome within a lower limit. A result in doubt gives
    /// way to any.
    fn gives_way_to(&self, next: &Self) -> bool {
        let has_lower_limit = next.limits.fuel < self.limits.fuel
            || next.limits.output_bytes < self.limits.output_bytes;
        let serves_more = next.trust > self.trust || (has_lower_limit && next.good == self.good);
        next.good.is_some() && (self.good.is_none() || self.is_in_doubt || serves_more)
    }
}

impl Found<'_> {
    fn outcome(&self) -> Option<Outcome> {
        match self.row.new.decided {
            Decided::Cert { outcome, .. } => Some(outcome),
            Decided::Fail { .. } => None,
        }
    }

    fn known(&self) -> Known {
        Known {
            num: self.row.job,
            job: self.row.new.job_id,
            task: self.row.new.task,
            trust: self.job.trust,
            limits: self.job.limits,
            good: self.outcome().filter(|one| one.status == Status::Ok),
            is_in_doubt: false,
        }
    }

    fn contradicts(&self, earlier: &Known) -> bool {
        let good = earlier.good.filter(|good| self.job.allows(good));
        good.zip(self.outcome())
            .is_some_and(|(good, outcome)| good != outcome)
    }
}

/// Records the results of new decisions. Returns which of them contradict an earlier certificate,
/// by their position in the commit.
pub(super) async fn record(
    tx: &mut Tx,
    rows: &[Row<'_>],
    jobs: &BTreeMap<JobId, LockedJob>,
) -> Result<BTreeMap<usize, (JobId, u32)>> {
    let mut all = Vec::new();
    for row in rows {
        let job = jobs.get(&row.new.job_id);
        if let Some(job) = job.and_then(|job| job.sharing.as_ref()) {
            let key = (input_of(row.new)?, job.computation);
            all.push(Found { key, row, job });
        }
    }
    let mut known = load(tx, all.iter().map(|found| found.key).collect()).await?;
    let mut changed: BTreeMap<Key, &Found<'_>> = BTreeMap::new();
    let mut others = BTreeMap::new();
    let mut contradictions = BTreeMap::new();
    for found in &all {
        let next = found.known();
        if let Some(earlier) = known.get(&found.key).copied() {
            let stays = !earlier.gives_way_to(&next);
            if found.contradicts(&earlier) {
                contradiction::add(tx, (next.num, next.task), (earlier.num, earlier.task)).await?;
                contradictions.insert(found.row.index, (earlier.job, earlier.task));
                others.insert(found.key, if stays { next } else { earlier });
            }
            if stays {
                continue;
            }
        }
        known.insert(found.key, next);
        changed.insert(found.key, found);
    }
    set(tx, &changed.into_values().collect::<Vec<_>>()).await?;
    for ((input, computation), other) in others {
        if other.good.is_some() {
            let set = sql!(
                SET_OTHER,
                input,
                computation,
                other.num,
                other.task,
                other.trust
            );
            set.execute(tx.conn()).await?;
        }
    }
    Ok(contradictions)
}

/// SHA-256 of the task's input, from the entry.
fn input_of(new: &NewDecision) -> Result<Digest> {
    let input = match &new.decided {
        Decided::Cert { cert, .. } => Cert::decode(cert).map(|(_, cert)| cert.input_sha256),
        Decided::Fail { fail, .. } => Fail::decode(fail).map(|(_, fail)| fail.input_sha256),
    };
    input.map_err(|_| StoreError::Corrupt("decisions.entry"))
}

async fn load(tx: &mut Tx, keys: BTreeSet<Key>) -> Result<BTreeMap<Key, Known>> {
    let keys: Vec<Key> = keys.into_iter().collect();
    let mut known = BTreeMap::new();
    for (sql, chunk) in KNOWN.cut(tx.dialect, &keys) {
        let mut query = sqlx::query(sql);
        for (input, computation) in chunk {
            query = bind!(query, input, computation);
        }
        for row in query.fetch_all(tx.conn()).await? {
            let good = row.flag("is_good")?.then(|| outcome(&row));
            let job =
                read_job(&row.bytes("signed")?).map_err(|_| StoreError::Corrupt("jobs.signed"))?;
            let one = Known {
                num: row.signed("num")?,
                job: row.id("job")?,
                task: row.number("task")?,
                trust: row.number("trust")?,
                limits: job.limits,
                good: good.transpose()?,
                is_in_doubt: row.flag("is_in_doubt")?,
            };
            known.insert(
                (row.digest("input_sha256")?, row.signed("computation")?),
                one,
            );
        }
    }
    Ok(known)
}

async fn set(tx: &mut Tx, changed: &[&Found<'_>]) -> Result<()> {
    for (sql, chunk) in SET.cut(tx.dialect, changed) {
        let mut query = sqlx::query(sql);
        for found in chunk {
            let (job, task) = (found.row.job, i64::from(found.row.new.task));
            let is_good = found.known().good.is_some();
            query = bind!(
                query,
                found.key.0,
                found.key.1,
                job,
                task,
                found.job.trust,
                job,
                task,
                (!is_good).then_some(ResultProblem::Failed as u8),
                found.job.submitter_key
            );
        }
        query.execute(tx.conn()).await?;
    }
    Ok(())
}
