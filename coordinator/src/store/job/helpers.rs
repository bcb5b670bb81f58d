//! Helpers of jobs: the number of accepted results of each volunteer. The numbers are updated when
//! they are read, so that committing a decision needs no extra work.

use crate::store::device::listed_key;
use crate::store::job::{JobRecord, listing};
use crate::store::names::named;
use crate::store::project::jobs_of_project;
use crate::store::{Lease, Result, Store, StoreError, Tx};
use futures_util::TryStreamExt as _;
use server::query::{Batch, Columns as _, bind, sql};
use shared::api::accounts::NodeJob;
use shared::api::public::Helper;
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, NodeKey, TeamId};
use shared::vote::cert::Cert;
use sqlx::any::AnyRow;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// Maximum number of decisions that are counted at once.
const AT_ONCE: u32 = 5_000;
/// Maximum number of helpers that are named.
const NAMED: i64 = 100;

/// Volunteers that helped with a job and its reruns.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Helpers {
    /// Number of volunteers, with and without a name.
    pub total: u32,
    /// Names and numbers of results, most results first; at most 100.
    pub named: Vec<(NodeKey, Helper)>,
}

/// A helper, with the id and name of its team if it chose to show that.
type TeamHelper = (Helper, Option<(TeamId, String)>);

/// Results of decisions that are not counted yet.
struct NextResults {
    results: BTreeMap<NodeKey, i64>,
    /// Number of these decisions.
    decisions: u32,
    /// Number of the last event that they take into account.
    until: u64,
}

/// Nobody helped with results that were taken from earlier jobs.
const DECISIONS: &str = "SELECT seq, kind, idx, entry FROM decisions \
     WHERE job = $1 AND seq > $2 AND of_job IS NULL ORDER BY seq LIMIT $3";
/// Another request may have counted the same decisions, or the referee may have declared one void.
const ADVANCE: &str =
    "UPDATE jobs SET helpers_seq = $2 WHERE num = $1 AND helpers_seq = $3 AND taken_back = $4";
static ADD: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "INSERT INTO job_helpers (job, node_key, results)",
        3,
        "ON CONFLICT (job, node_key) DO UPDATE SET results = job_helpers.results + excluded.results",
    )
});
const COUNTED_UNTIL: &str = "SELECT helpers_seq FROM jobs WHERE num = $1";
const SUBTRACT: &str =
    "UPDATE job_helpers SET results = results - 1 WHERE job = $1 AND node_key = $2";
/// Queries for the number of helpers of these jobs, and for their names. Linked devices are one
/// volunteer. `$before` and `$after` enclose the second query.
macro_rules! helper_queries {
    ($jobs:expr $(, $before:literal, $after:literal)?) => {
        (
            concat!(
                "SELECT COUNT(DISTINCT COALESCE(d.account, h.node_key)) AS total FROM job_helpers h \
                 LEFT JOIN devices d ON d.node_key = h.node_key WHERE ",
                "h.results > 0 AND h.job IN (", $jobs, ")"
            ),
            named!(
                $($before,)?
                "SELECT ",
                listed_key!(),
                ", g.name, g.total FROM (SELECT COALESCE(d.account, h.node_key) AS who, n.name, CAST(SUM(h.results) AS BIGINT) AS total \
                 FROM job_helpers h JOIN node_names n ON n.node_key = h.node_key LEFT JOIN devices d ON d.node_key = h.node_key \
                 WHERE n.hidden = 0 AND n.name <> '' AND ",
                "h.results > 0 AND h.job IN (", $jobs, ")",
                " GROUP BY who, n.name) g ORDER BY g.total DESC, g.name LIMIT $2",
                $($after)?
            ),
        )
    };
}
const OF_JOB: (&str, &str) = helper_queries!(
    "SELECT num FROM jobs WHERE id = $1 UNION ALL SELECT num FROM jobs WHERE parent = $1"
);
const OF_PROJECT: (&str, &str) = helper_queries!(
    jobs_of_project!("$1"),
    "SELECT p.*, m.team, COALESCE(m.name, '') AS team_name FROM (",
    ") p LEFT JOIN team_members m ON m.node_key = p.node_key AND m.ranked = {Ranking::Public} \
     ORDER BY p.total DESC, p.name"
);
const OF_NODE_IN_PROJECT: &str = concat!(
    "SELECT CAST(COALESCE(SUM(h.results), 0) AS BIGINT) AS total FROM job_helpers h \
     WHERE h.node_key = $2 AND h.job IN (",
    jobs_of_project!("$1"),
    ")"
);
/// Few jobs are public, and with `CROSS JOIN` SQLite reads their listings first.
const UNCOUNTED: &str = named!(
    "SELECT j.id FROM job_faces f CROSS JOIN jobs j WHERE j.num = f.job \
     AND f.shown > {Shown::Nothing} AND f.hidden = 0 AND j.helpers_seq < j.last_seq ORDER BY f.job DESC LIMIT 100"
);
const OF_NODE: &str = named!(
    "SELECT f.signed, j.id, j.ended_at_ms, h.results \
     FROM job_faces f CROSS JOIN job_helpers h CROSS JOIN jobs j WHERE f.shown > {Shown::Nothing} AND f.hidden = 0 \
     AND h.job = f.job AND h.node_key = $1 AND h.results > 0 AND j.num = f.job ORDER BY f.job DESC LIMIT 60"
);

impl Store {
    /// Counts the helpers of decisions that are stored since the last call, job after job. Ends
    /// after 5,000 decisions, and the next call goes on.
    pub async fn count_helpers(&self, lease: &Lease, jobs: &[&JobRecord]) -> Result<()> {
        let mut left = AT_ONCE;
        for job in jobs.iter().filter(|job| job.helpers_seq < job.last_seq) {
            if left == 0 {
                break;
            }
            let next = self.next_results(job, left).await?;
            left = left.saturating_sub(next.decisions);
            if next.until > job.helpers_seq {
                self.add_results(lease, job, next).await?;
            }
        }
        Ok(())
    }

    async fn add_results(&self, lease: &Lease, job: &JobRecord, next: NextResults) -> Result<()> {
        let mut tx = self.tx("count_helpers").await?;
        lease.check(&mut tx).await?;
        let advance = sql!(
            ADVANCE,
            job.num,
            next.until,
            job.helpers_seq,
            job.taken_back
        );
        if advance.execute(tx.conn()).await?.rows_affected() == 0 {
            return Ok(());
        }
        let results: Vec<(NodeKey, i64)> = next.results.into_iter().collect();
        for (sql, rows) in ADD.cut(tx.dialect, &results) {
            let mut query = sqlx::query(sql);
            for (node, count) in rows {
                query = bind!(query, job.num, node, count);
            }
            query.execute(tx.conn()).await?;
        }
        tx.commit().await
    }

    /// Reads at most `limit` decisions after the counted ones.
    async fn next_results(&self, job: &JobRecord, limit: u32) -> Result<NextResults> {
        let query = sql!(DECISIONS, job.num, job.helpers_seq, limit);
        let mut rows = query.fetch(&self.reader);
        let mut next = NextResults {
            results: BTreeMap::new(),
            decisions: 0,
            until: job.helpers_seq,
        };
        while let Some(row) = rows.try_next().await? {
            // Storage nodes may still refuse this decision.
            if row.signed_or_null("idx")?.is_none() {
                return Ok(next);
            }
            next.until = row.number("seq")?;
            next.decisions += 1;
            if row.flag("kind")? {
                continue;
            }
            for vote in decode(&row.bytes("entry")?)?.agree {
                *next.results.entry(vote.node_key).or_default() += 1;
            }
        }
        if next.decisions < limit {
            // There is no further decision, so the other events need not be looked at again.
            next.until = next.until.max(job.last_seq);
        }
        Ok(next)
    }

    /// The counted helpers of a job and its reruns.
    pub async fn helpers(&self, job: JobId) -> Result<Helpers> {
        let rows = sql!(OF_JOB.1, job, NAMED).fetch_all(&self.reader).await?;
        let named = rows.iter().map(helper).collect::<Result<_>>()?;
        let total = self.helper_count(job).await?;
        Ok(Helpers { total, named })
    }

    /// The number of counted helpers of all jobs of a project, and the named ones.
    pub async fn project_helpers(&self, name: &str) -> Result<(u32, Vec<(NodeKey, TeamHelper)>)> {
        let total = sql!(OF_PROJECT.0, name).fetch_one(&self.reader).await?;
        let rows = sql!(OF_PROJECT.1, name, NAMED).fetch_all(&self.reader);
        let named = rows.await?.iter().map(team_helper).collect::<Result<_>>()?;
        Ok((total.number("total")?, named))
    }

    /// The counted results of a node in all jobs of a project.
    pub async fn project_results_of(&self, name: &str, node: NodeKey) -> Result<u64> {
        let query = sql!(OF_NODE_IN_PROJECT, name, node);
        query.fetch_one(&self.reader).await?.number("total")
    }

    /// The newest public jobs that a node has helped.
    pub async fn node_jobs(&self, lease: &Lease, node: NodeKey) -> Result<Vec<NodeJob>> {
        let rows = sqlx::query(UNCOUNTED).fetch_all(&self.reader).await?;
        let ids: Vec<JobId> = rows.iter().map(|row| row.id("id")).collect::<Result<_>>()?;
        let jobs = self.jobs_by_id(&ids).await?;
        let jobs: Vec<&JobRecord> = jobs.values().collect();
        self.count_helpers(lease, &jobs).await?;
        let rows = sql!(OF_NODE, node).fetch_all(&self.reader).await?;
        let jobs = rows.iter().map(|row| {
            Ok(NodeJob {
                job_id: row.id("id")?,
                title: listing::decode(&row.bytes("signed")?)?.title,
                results: row.number("results")?,
                ended_at_ms: row.time_or_null("ended_at_ms")?,
            })
        });
        jobs.collect()
    }

    /// Number of volunteers that helped with a job and its reruns.
    pub async fn helper_count(&self, job: JobId) -> Result<u32> {
        let query = sql!(OF_JOB.0, job);
        query.fetch_one(&self.reader).await?.number("total")
    }
}

fn helper(row: &AnyRow) -> Result<(NodeKey, Helper)> {
    let (name, results) = (row.string("name")?, row.number("total")?);
    Ok((row.id("node_key")?, Helper { name, results }))
}

fn team_helper(row: &AnyRow) -> Result<(NodeKey, TeamHelper)> {
    let ((key, helper), name) = (helper(row)?, row.string("team_name")?);
    let id = (!name.is_empty()).then(|| row.id("team")).transpose()?;
    Ok((key, (helper, id.zip(Some(name)))))
}

fn decode(entry: &[u8]) -> Result<Cert> {
    let cert = Cert::decode(entry);
    let (_, cert) = cert.map_err(|_| StoreError::Corrupt("decisions.entry"))?;
    Ok(cert)
}

/// Subtracts the votes of a certificate that is void now, if they were counted. `seq` is the number
/// of its decision. The transaction must have locked the job.
pub(in crate::store) async fn uncount(tx: &mut Tx, job: i64, seq: u64, entry: &[u8]) -> Result<()> {
    let counted = sql!(COUNTED_UNTIL, job);
    let counted: u64 = counted.fetch_one(tx.conn()).await?.number("helpers_seq")?;
    if seq > counted {
        return Ok(());
    }
    for vote in decode(entry)?.agree {
        let subtract = sql!(SUBTRACT, job, vote.node_key);
        subtract.execute(tx.conn()).await?;
    }
    Ok(())
}
