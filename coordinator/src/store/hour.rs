//! Hourly totals of the volunteers' work. Results are counted block by block, because there are too
//! many to count for each request.

use super::{Result, Store, Tx};
use server::query::{Columns as _, big, sql};
use shared::api::status::DayCounts;
use shared::ids::{HOUR_MS, UnixMs};

/// Number of hours in [`DayCounts`].
const HOURS: u8 = 24;

const ADD: &str = "INSERT INTO hours (hour, results, jobs) VALUES ($1, $2, $3) ON CONFLICT (hour) DO UPDATE \
     SET results = hours.results + excluded.results, jobs = hours.jobs + excluded.jobs";
const ADD_TAKEN: &str = "INSERT INTO hours (hour, results, jobs, taken) VALUES ($1, 0, 0, $2) \
     ON CONFLICT (hour) DO UPDATE SET taken = hours.taken + excluded.taken";
const AFTER: &str = "SELECT hour, results, jobs FROM hours WHERE hour > $1";
const HELPED: &str = "SELECT COUNT(*) AS volunteers FROM nodes WHERE helped_hour > $1";

impl Store {
    /// What volunteers have done in the last 24 hours, of which the present one has just begun.
    pub async fn last_day(&self, now: UnixMs) -> Result<DayCounts> {
        let before = hour_of(now).saturating_sub(HOURS.into());
        let hours = sql!(AFTER, before).fetch_all(&self.reader);
        let hours = hours.await?;
        let helped = sql!(HELPED, before).fetch_one(&self.reader);
        let mut day = DayCounts {
            volunteers: helped.await?.number("volunteers")?,
            jobs: 0,
            results: vec![0; HOURS.into()],
        };
        for row in &hours {
            let at = row.signed("hour")?.saturating_sub(before) - 1;
            let results = usize::try_from(at).ok();
            // There may be later hours if the clock was set back.
            if let Some(results) = results.and_then(|at| day.results.get_mut(at)) {
                *results = row.number("results")?;
                day.jobs = day.jobs.saturating_add(row.number("jobs")?);
            }
        }
        Ok(day)
    }
}

/// Number of the hour since 1970.
pub(super) fn hour_of(time: UnixMs) -> i64 {
    big(time.0 / HOUR_MS)
}

/// Counts results and complete jobs whose block has this time, in ms.
pub(super) async fn add(tx: &mut Tx, block_ms: i64, results: u64, jobs: u64) -> Result<()> {
    let time = UnixMs(u64::try_from(block_ms).unwrap_or_default());
    let add = sql!(ADD, hour_of(time), results, jobs);
    add.execute(tx.conn()).await?;
    Ok(())
}

/// Counts results that were taken from earlier jobs. No volunteer has computed them, so they are
/// not among the results.
pub(super) async fn add_taken(tx: &mut Tx, block_ms: i64, taken: u64) -> Result<()> {
    let time = UnixMs(u64::try_from(block_ms).unwrap_or_default());
    let add = sql!(ADD_TAKEN, hour_of(time), taken);
    add.execute(tx.conn()).await?;
    Ok(())
}
