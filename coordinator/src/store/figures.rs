//! Metrics of the whole store.

use super::column::Columns as _;
use super::target::Dialect;
use super::{NodeRow, Result, Store, node};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoreMetrics {
    /// Number of jobs by state.
    pub jobs: Vec<(String, u64)>,
    /// Number of results that were taken from earlier jobs.
    pub taken_results: u64,
    /// Number of standing jobs by state, with the words of
    /// [`shared::api::standing_jobs::StandingJobState`].
    pub standing_jobs: Vec<(String, u64)>,
    pub database_bytes: u64,
    /// Nodes that were ever banned. Their reputation says until when.
    pub once_banned: Vec<NodeRow>,
}

const JOBS: &str = "SELECT state, COUNT(*) AS jobs FROM jobs WHERE state <> 'receiving' GROUP BY state ORDER BY state";
const TAKEN: &str = "SELECT CAST(COALESCE(SUM(taken), 0) AS BIGINT) AS taken FROM hours";
const STANDING_JOBS: &str = "SELECT s.state, COUNT(*) AS orders FROM (SELECT CASE \
     WHEN o.state IN ('uploading', 'recording') THEN 'recording' WHEN o.state <> 'open' THEN 'ended' \
     WHEN EXISTS (SELECT 1 FROM jobs j WHERE j.order_id = o.id \
     AND j.state IN ('uploading', 'recording', 'running', 'closing')) THEN 'running' \
     WHEN o.problem IS NOT NULL THEN 'blocked' ELSE 'waiting' END AS state FROM orders o) s GROUP BY s.state ORDER BY s.state";
const SQLITE_SIZE: &str = "SELECT CAST(page_count * page_size AS BIGINT) AS bytes \
     FROM pragma_page_count(), pragma_page_size()";
const POSTGRES_SIZE: &str = "SELECT pg_database_size(current_database()) AS bytes";

impl Store {
    pub async fn figures(&self) -> Result<StoreMetrics> {
        let size = match self.dialect {
            Dialect::Sqlite => SQLITE_SIZE,
            Dialect::Postgres => POSTGRES_SIZE,
        };
        let size = sqlx::query(size).fetch_one(&self.reader).await?;
        let jobs = sqlx::query(JOBS).fetch_all(&self.reader).await?;
        let jobs = jobs
            .iter()
            .map(|row| Ok((row.string("state")?, row.number("jobs")?)));
        let taken = sqlx::query(TAKEN).fetch_one(&self.reader).await?;
        let standing_jobs = sqlx::query(STANDING_JOBS).fetch_all(&self.reader).await?;
        let standing_jobs = standing_jobs
            .iter()
            .map(|row| Ok((row.string("state")?, row.number("orders")?)));
        Ok(StoreMetrics {
            jobs: jobs.collect::<Result<_>>()?,
            taken_results: taken.number("taken")?,
            standing_jobs: standing_jobs.collect::<Result<_>>()?,
            database_bytes: size.number("bytes")?,
            once_banned: node::once_banned(&self.reader).await?,
        })
    }
}
