//! Caught keys, and the search for their votes. The transaction of a ban only marks the jobs that
//! may have any. Until a job is searched, its results are neither reused nor reported as sound.

use super::{Review, Standing, load, repair, save};
use crate::store::names::named;
use crate::store::{Lease, Result, Store, Tx};
use server::query::{Columns as _, sql};
use shared::ids::{JobId, NodeKey};
use std::collections::{BTreeMap, BTreeSet};

/// Tasks that one step searches. Few, so that commits of certificates do not wait for long.
const AT_ONCE: u32 = 1024;

/// A key whose votes up to now no longer count.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct CaughtKey {
    pub key: NodeKey,
    /// The job in which it has lied, if that is known.
    pub job: Option<JobId>,
}

const LAST: &str = "SELECT COALESCE(MAX(num), 0) AS num FROM caught_keys";
const ADD: &str = "INSERT INTO caught_keys (num, node_key, job) VALUES ($1, $2, (SELECT num FROM jobs WHERE id = $3)) RETURNING job";
/// A ban takes the place of the key's refutations.
const END_REFUTATIONS: &str =
    "UPDATE caught_keys SET is_lifted = 1 WHERE node_key = $1 AND owner_key IS NOT NULL";
/// A job whose helpers are all counted is searched only if one of them was caught.
const MARK: &str = "INSERT INTO vote_searches (job, computation, first_num, pass_num, last_num) \
     SELECT j.num, j.computation, $1, $1, $1 FROM jobs j WHERE j.votes > 0 \
     AND EXISTS (SELECT 1 FROM caught_keys c WHERE c.num = $1 AND (c.owner_key IS NULL OR c.owner_key = j.submitter_key) \
     AND (EXISTS (SELECT 1 FROM decisions d WHERE d.job = j.num AND d.seq > j.helpers_seq) \
     OR EXISTS (SELECT 1 FROM job_helpers h WHERE h.job = j.num AND h.node_key = c.node_key))) \
     ON CONFLICT (job) DO UPDATE SET last_num = excluded.last_num";
const NEWEST: &str = "SELECT job FROM vote_searches ORDER BY job DESC LIMIT 1";
const OF_JOB: &str = concat!(
    "SELECT s.job FROM vote_searches s WHERE ",
    concerns_job!("s"),
    " AND s.first_num <= $2 LIMIT 1"
);
const SEARCH: &str = "SELECT j.id, s.first_num, s.pass_num, s.next_task FROM vote_searches s \
     JOIN jobs j ON j.num = s.job WHERE s.job = $1";
/// A key stays struck in the job `$3` as long as any row about it holds there.
const KEYS: &str = "SELECT c.node_key, CASE WHEN EXISTS (SELECT 1 FROM caught_keys o WHERE o.node_key = c.node_key \
     AND o.is_lifted = 0 AND (o.owner_key IS NULL OR o.owner_key = j.submitter_key)) THEN 1 ELSE 0 END AS is_struck \
     FROM jobs j CROSS JOIN caught_keys c WHERE j.num = $3 AND c.num BETWEEN $1 AND $2 \
     AND (c.owner_key IS NULL OR c.owner_key = j.submitter_key)";
const CERTS: &str = named!(
    "SELECT d.job AS num, d.task, d.kind, d.entry, r.state, r.caught, r.checks, r.dissent, r.is_disproved, r.is_upheld, r.void_index \
     FROM decisions d \
     LEFT JOIN reviews r ON r.job = d.job AND r.task = d.task \
     WHERE d.job = $1 AND d.task >= $2 AND d.kind = {DecisionKind::Cert} AND d.of_job IS NULL \
     ORDER BY d.task LIMIT $3"
);
/// Another request may have done the same step.
const ADVANCE: &str =
    "UPDATE vote_searches SET next_task = $4 WHERE job = $1 AND pass_num = $2 AND next_task = $3";
const END_PASS: [&str; 2] = [
    "DELETE FROM vote_searches WHERE job = $1 AND pass_num = last_num",
    "UPDATE vote_searches SET first_num = pass_num + 1, pass_num = last_num, next_task = 0 WHERE job = $1",
];

impl Store {
    /// A number that grows whenever keys are caught.
    pub async fn last_catch(&self) -> Result<u64> {
        sqlx::query(LAST)
            .fetch_one(&self.reader)
            .await?
            .number("num")
    }

    /// Does at most `steps` steps of the searches that concern a job, or with `None` any job.
    /// Returns whether these are finished. The number beside the job is a [`Store::last_catch`]:
    /// keys that were caught later need not be searched for.
    pub async fn search_votes(
        &self,
        lease: &Lease,
        of: Option<(JobId, u64)>,
        mut steps: u32,
    ) -> Result<bool> {
        loop {
            let next = match of {
                Some((job, catch)) => sql!(OF_JOB, job, catch),
                None => sqlx::query(NEWEST),
            };
            let Some(next) = next.fetch_optional(&self.reader).await? else {
                return Ok(true);
            };
            if steps == 0 {
                return Ok(false);
            }
            steps -= 1;
            Box::pin(self.search_step(lease, next.signed("job")?)).await?;
        }
    }

    async fn search_step(&self, lease: &Lease, job: i64) -> Result<()> {
        let Some(search) = sql!(SEARCH, job).fetch_optional(&self.reader).await? else {
            return Ok(());
        };
        let id: JobId = search.id("id")?;
        let (pass, from) = (search.signed("pass_num")?, search.signed("next_task")?);
        let keys = sql!(KEYS, search.signed("first_num")?, pass, job);
        let mut standings = BTreeMap::new();
        for row in keys.fetch_all(&self.reader).await? {
            let standing = if row.flag("is_struck")? {
                Standing::Struck
            } else {
                Standing::Restored
            };
            standings.insert(row.id("node_key")?, standing);
        }
        let certs = sql!(CERTS, job, from, AT_ONCE)
            .fetch_all(&self.reader)
            .await?;
        let (mut signed, mut next) = (Vec::new(), 0);
        for row in &certs {
            let review = Review::read(row)?;
            next = review.task + 1;
            if review.is_changed_by(&standings) {
                signed.push((id, review.task));
            }
        }
        let mut tx = self.tx("search_votes").await?;
        lease.check(&mut tx).await?;
        let advance = sql!(ADVANCE, job, pass, from, next);
        if advance.execute(tx.conn()).await?.rows_affected() == 0 {
            return Ok(());
        }
        let mut reviews = load(&mut tx, &signed).await?;
        for review in reviews.values_mut() {
            review.recount(&standings);
        }
        save(&mut tx, reviews).await?;
        if certs.len() < AT_ONCE as usize {
            for sql in END_PASS {
                sql!(sql, job).execute(tx.conn()).await?;
            }
        }
        tx.commit().await?;
        // This spares the job the searches for keys that never worked on it.
        match self.job_get(id).await? {
            Some(record) => self.count_helpers(lease, &[&record]).await,
            None => Ok(()),
        }
    }
}

/// Records caught keys. Without any it sends no statement.
pub(in crate::store) async fn add(tx: &mut Tx, caught: &BTreeSet<CaughtKey>) -> Result<()> {
    if caught.is_empty() {
        return Ok(());
    }
    let num = next_num(tx).await?;
    for CaughtKey { key, job } in caught {
        sql!(END_REFUTATIONS, key).execute(tx.conn()).await?;
        let added = sql!(ADD, num, key, job).fetch_one(tx.conn()).await?;
        if let Some(job) = added.signed_or_null("job")? {
            repair::note_change(tx, job).await?;
        }
    }
    mark_jobs(tx, num).await
}

/// The number for the rows that this transaction adds or changes.
pub(super) async fn next_num(tx: &mut Tx) -> Result<i64> {
    let last = sqlx::query(LAST).fetch_one(tx.conn()).await?;
    Ok(last.signed("num")? + 1)
}

/// Has the jobs searched that may have votes of the keys with this number.
pub(super) async fn mark_jobs(tx: &mut Tx, num: i64) -> Result<()> {
    sql!(MARK, num).execute(tx.conn()).await?;
    Ok(())
}
