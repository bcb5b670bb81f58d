//! Reads the reviews that concern a job: those of its own tasks and of the results that it reuses.

use super::ReviewState;
use crate::store::decision::outcome;
use crate::store::names::named;
use crate::store::numbers::{DecisionKind, variant_or_null};
use crate::store::page::{Page, one_more};
use crate::store::{Result, Store};
use server::query::{Columns as _, sql};
use shared::api::doubts::{CheckVote, TaskReview};
use shared::ids::{JobId, NodeKey};
use sqlx::any::AnyRow;
use std::collections::BTreeMap;

/// Results in doubt that are in the same state and have their certificates in the same job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DoubtCounts {
    pub origin: JobId,
    pub state: ReviewState,
    pub results: u32,
    /// Those that only caught keys have signed.
    pub only_liars: u32,
    /// Those that their owner has appealed against, or that repeat a void outcome.
    pub disproved: u32,
    /// Those of the disproved ones that repeat a void outcome.
    pub repeated: u32,
}

const ANY: &str = concat!(
    "SELECT 1 AS yes FROM repairs p WHERE ",
    concerns_job!("p"),
    " UNION ALL SELECT 1 AS yes FROM vote_searches s WHERE ",
    concerns_job!("s"),
    " LIMIT 1"
);
/// The time grows with the results in doubt, not with the job: `CROSS JOIN` and `+` make SQLite
/// begin with the reviews ("The SQLite Query Optimizer Overview").
const COUNTS: &str = named!(
    "SELECT j.id, r.state, COUNT(*) AS results, CAST(SUM(r.only_liars) AS BIGINT) AS only_liars, \
     CAST(SUM(r.is_disproved) AS BIGINT) AS disproved, \
     COUNT(CASE WHEN r.is_disproved = 1 THEN r.void_index END) AS repeated \
     FROM jobs j CROSS JOIN reviews r CROSS JOIN decisions d \
     WHERE j.id = $1 AND r.job = j.num AND r.state IN ({ReviewState::IN_DOUBT}) \
     AND d.job = r.job AND d.task = r.task AND d.kind = {DecisionKind::Cert} AND d.of_job IS NULL \
     GROUP BY j.id, r.state \
     UNION ALL SELECT o.id, r.state, COUNT(*), CAST(SUM(r.only_liars) AS BIGINT), \
     CAST(SUM(r.is_disproved) AS BIGINT), \
     COUNT(CASE WHEN r.is_disproved = 1 THEN r.void_index END) \
     FROM jobs j CROSS JOIN repairs p CROSS JOIN jobs o CROSS JOIN reviews r CROSS JOIN decisions d \
     WHERE j.id = $1 AND p.computation = j.computation AND p.job <> j.num AND o.num = p.job AND r.job = p.job \
     AND r.state IN ({ReviewState::IN_DOUBT}) AND d.of_job = r.job AND d.of_task = r.task AND +d.job = j.num \
     GROUP BY o.id, r.state"
);
const OWN: &str = "SELECT r.task, r.state, r.is_disproved, r.is_upheld, r.caught, r.checks, \
     d.kind, d.status, d.code, d.fuel, d.output_len, d.output_sha256 \
     FROM reviews r LEFT JOIN decisions d ON d.job = r.job AND d.task = r.task \
     WHERE r.job = (SELECT num FROM jobs WHERE id = $1) AND r.task >= $2 ORDER BY r.task LIMIT $3";
const REUSED: &str = "SELECT d.task, r.state, r.is_disproved, r.is_upheld, r.caught, r.checks, \
     d.kind, d.status, d.code, d.fuel, d.output_len, d.output_sha256 \
     FROM decisions d CROSS JOIN reviews r WHERE d.job = (SELECT num FROM jobs WHERE id = $1) AND d.task BETWEEN $2 AND $4 \
     AND r.job = d.of_job AND r.task = d.of_task ORDER BY d.task LIMIT $3";
/// The tasks of the job `$1` that have lost a result. One that has got the same outcome again has not.
macro_rules! from_void_tasks {
    () => {
        " FROM reviews r LEFT JOIN decisions d ON d.job = r.job AND d.task = r.task \
         WHERE r.job = $1 AND r.was_void = 1 AND (r.void_index IS NULL OR d.idx IS NULL)"
    };
}
const VOIDS: &str = concat!(
    "SELECT COUNT(*) AS tasks, COUNT(d.idx) AS replaced",
    from_void_tasks!()
);
const VOID_TASKS: &str = concat!("SELECT r.task", from_void_tasks!());

impl Store {
    /// Whether any review or search may concern the job. Most jobs need only this query.
    pub async fn may_have_doubts(&self, job: JobId) -> Result<bool> {
        Ok(sql!(ANY, job).fetch_optional(&self.reader).await?.is_some())
    }

    pub async fn doubt_counts(&self, job: JobId) -> Result<Vec<DoubtCounts>> {
        let rows = sql!(COUNTS, job).fetch_all(&self.reader).await?;
        let counts = rows.iter().map(|row| {
            Ok(DoubtCounts {
                origin: row.id("id")?,
                state: ReviewState::read(row)?,
                results: row.number("results")?,
                only_liars: row.number("only_liars")?,
                disproved: row.number("disproved")?,
                repeated: row.number("repeated")?,
            })
        });
        counts.collect()
    }

    /// The reviews from task `from` on. The cursor is the next `from`.
    pub async fn reviews_page(
        &self,
        job: JobId,
        from: u32,
        limit: u32,
    ) -> Result<Page<TaskReview, u32>> {
        let own = sql!(OWN, job, from, one_more(limit))
            .fetch_all(&self.reader)
            .await?;
        let until = own
            .get(limit as usize)
            .map_or(Ok(u32::MAX), |row| row.number("task"))?;
        let reused = sql!(REUSED, job, from, one_more(limit), until)
            .fetch_all(&self.reader)
            .await?;
        let mut reviews = BTreeMap::new();
        for row in own.iter().chain(&reused) {
            let review = review(row)?;
            reviews.insert(review.task, review);
        }
        let reviews = reviews.into_values().collect();
        Ok(Page::cut(reviews, limit, |last: &TaskReview| last.task + 1))
    }

    /// The number of tasks whose result was declared void, and how many of them have a new one on
    /// the ledger. `job` is the `num` of its record.
    pub async fn void_counts(&self, job: i64) -> Result<(u32, u32)> {
        let row = sql!(VOIDS, job).fetch_one(&self.reader).await?;
        Ok((row.number("tasks")?, row.number("replaced")?))
    }

    /// The tasks whose result was declared void, whether or not they have a new one.
    pub async fn void_tasks(&self, job: i64) -> Result<Vec<u32>> {
        let rows = sql!(VOID_TASKS, job).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.number("task")).collect()
    }
}

fn review(row: &AnyRow) -> Result<TaskReview> {
    let has_cert = variant_or_null(row, "kind")? == Some(DecisionKind::Cert);
    let caught: Vec<NodeKey> = row.json_or_null("caught")?.unwrap_or_default();
    let mut checks: Vec<CheckVote> = row.json_or_null("checks")?.unwrap_or_default();
    checks.retain(|check| !caught.contains(&check.node_key));
    let disproved = has_cert && row.flag("is_disproved")?;
    Ok(TaskReview {
        task: row.number("task")?,
        outcome: has_cert.then(|| outcome(row)).transpose()?,
        caught,
        disputed: disproved || (has_cert && ReviewState::read(row)?.is_contradicted()),
        disproved,
        upheld: has_cert && row.flag("is_upheld")?,
        checks,
    })
}
