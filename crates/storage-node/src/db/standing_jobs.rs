//! Standing jobs, as the committed entries about them say.

use super::{Db, Tx};
use crate::error::Result;
use server::query::{Columns as _, sql};
use shared::ids::StandingJobId;
use shared::job::Job;
use shared::ledger::entry::Entry;
use shared::ledger::facts::{Facts, Needs, StandingJobFact};
use shared::ledger::rules::Block;
use std::collections::BTreeMap;

const GET: &str = "SELECT idx, submitter_key, until_ms, source, runs, version, published_idx, published_root, \
     done_idx FROM orders WHERE id = ?";
const PUT: &str = "INSERT INTO orders (id, idx, submitter_key, until_ms, source, runs, version, published_idx, \
     published_root, done_idx, common, files) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) \
     ON CONFLICT (id) DO UPDATE SET runs = excluded.runs, version = excluded.version, \
     published_idx = excluded.published_idx, published_root = excluded.published_root, \
     done_idx = excluded.done_idx";

impl Db {
    /// Loads the standing jobs that the check looks up.
    pub(super) async fn load_standing_jobs(&self, facts: &mut Facts, needs: &Needs) -> Result<()> {
        for id in &needs.standing_jobs {
            let query = sql!(GET, id);
            let Some(row) = query.fetch_optional(&self.reader).await? else {
                continue;
            };
            let published = match row.number_or_null("published_idx")? {
                Some(index) => Some((index, row.digest("published_root")?)),
                None => None,
            };
            let standing = StandingJobFact {
                index: row.number("idx")?,
                submitter_key: row.id("submitter_key")?,
                until_ms: row.time("until_ms")?,
                source: row.string_or_null("source")?.unwrap_or_default(),
                runs: row.number("runs")?,
                version: row.number("version")?,
                published,
                done: row.number_or_null("done_idx")?,
            };
            facts.standing_jobs.insert(*id, standing);
        }
        Ok(())
    }
}

impl Tx {
    /// Records what a committed block says about standing jobs. `facts` are those after it.
    pub(super) async fn record_standing_jobs(
        &mut self,
        facts: &Facts,
        needs: &Needs,
        block: &Block,
    ) -> Result<()> {
        let begun = with_common_file(block);
        for id in &needs.standing_jobs {
            let Some(standing) = facts.standing_jobs.get(id) else {
                continue;
            };
            let (published, root) = standing.published.unzip();
            let put = sql!(
                PUT,
                id,
                standing.index,
                standing.submitter_key,
                standing.until_ms,
                standing.source,
                standing.runs,
                standing.version,
                published,
                root,
                standing.done,
                begun.get(id).map(|job| job.common_sha256),
                begun.get(id).is_some_and(|job| job.files)
            );
            put.execute(self.conn()).await?;
        }
        Ok(())
    }
}

/// The standing jobs that begin in the block and have a common file or a file list.
fn with_common_file(block: &Block) -> BTreeMap<StandingJobId, &Job> {
    let jobs = block.entries.iter().filter_map(|entry| match entry {
        Entry::StandingJob(signed) => Some((signed.id(), &signed.standing_job().job)),
        _ => None,
    });
    jobs.filter(|(_, job)| !job.common_sha256.is_none())
        .collect()
}
