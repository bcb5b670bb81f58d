//! What the node keeps as the helper of private sums: its secrets, its share of the sum so far, and
//! which report counts for each contributor.

use super::{Db, Tx};
use crate::error::Result;
use crate::wire::HelperTotal;
use private_sums::PrivateSum;
use private_sums::aggregator::{Aggregate, Secrets, Verified};
use server::query::{Columns as _, sql};
use shared::ids::{Digest, UnixMs};
use sqlx::sqlite::SqliteRow;

const ADD: &str = "INSERT INTO aggregations \
     (opening, study, question, forget_at_ms, hpke_seed, verify_key, share, reports, checksum) \
     VALUES (?, ?, ?, ?, ?, ?, ?, 0, ?)";
const GET: &str = "SELECT * FROM aggregations WHERE opening = ?";
const AGGREGATE: &str =
    "SELECT reports, checksum, share FROM aggregations WHERE num = ? AND total IS NULL";
const COUNT: &str = "INSERT INTO counted_reports (aggregation, contributor, report) VALUES (?, ?, ?) ON CONFLICT DO NOTHING";
const COUNTED: &str =
    "SELECT report FROM counted_reports WHERE aggregation = ? AND contributor = ?";
const PUT_AGGREGATE: &str =
    "UPDATE aggregations SET reports = ?, checksum = ?, share = ? WHERE num = ?";
const CLOSE: &str = "UPDATE aggregations SET total = ?, total_share = ?, hpke_seed = NULL, verify_key = NULL, \
     share = NULL WHERE num = ? AND reports = ? AND total IS NULL";
const FORGET_COUNTED: &str = "DELETE FROM counted_reports WHERE aggregation = ?";
const DELETE: &str = "DELETE FROM aggregations WHERE opening = ?";
const FORGET: &str = "DELETE FROM aggregations WHERE forget_at_ms <= ?";

#[derive(Debug)]
pub(crate) struct Aggregation {
    pub(crate) num: i64,
    /// The ledger entries of its study and its question.
    pub(crate) study: Vec<u8>,
    pub(crate) question: Vec<u8>,
    pub(crate) stage: Stage,
}

#[derive(Debug)]
pub(crate) enum Stage {
    Open(Secrets, Aggregate),
    Closed(HelperTotal),
}

impl Db {
    pub(crate) async fn add_aggregation(
        &self,
        sum: &PrivateSum,
        secrets: &Secrets,
        forget_at: UnixMs,
    ) -> Result<()> {
        let empty = sum.empty_aggregate();
        let add = sql!(
            ADD,
            sum.open.opening.hash(),
            sum.study.bytes(),
            sum.open.encode(),
            forget_at,
            secrets.hpke_seed,
            secrets.verify_key,
            empty.share,
            empty.checksum
        );
        add.execute(&self.writer).await?;
        Ok(())
    }

    pub(crate) async fn aggregation(&self, opening: Digest) -> Result<Option<Aggregation>> {
        let Some(row) = sql!(GET, opening).fetch_optional(&self.reader).await? else {
            return Ok(None);
        };
        let stage = if let Some(total) = row.bytes_or_null("total")? {
            Stage::Closed(HelperTotal {
                total,
                share: row.bytes("total_share")?,
            })
        } else {
            let secrets = Secrets {
                hpke_seed: row.array("hpke_seed")?,
                verify_key: row.array("verify_key")?,
            };
            Stage::Open(secrets, aggregate(&row)?)
        };
        Ok(Some(Aggregation {
            num: row.signed("num")?,
            study: row.bytes("study")?,
            question: row.bytes("question")?,
            stage,
        }))
    }

    /// Their questions can then get no total: the secrets are gone.
    pub(crate) async fn delete_aggregations(&self, openings: &[Digest]) -> Result<()> {
        for opening in openings {
            sql!(DELETE, opening).execute(&self.writer).await?;
        }
        Ok(())
    }

    /// Keeps the total of so many reports, and deletes the secrets. Returns `false` if another
    /// request has changed the aggregation meanwhile.
    pub(crate) async fn close_aggregation(
        &self,
        num: i64,
        reports: u32,
        total: &HelperTotal,
    ) -> Result<bool> {
        let mut tx = self.tx("close_aggregation").await?;
        let close = sql!(CLOSE, total.total, total.share, num, reports);
        if close.execute(tx.conn()).await?.rows_affected() == 0 {
            return Ok(false);
        }
        sql!(FORGET_COUNTED, num).execute(tx.conn()).await?;
        tx.commit().await?;
        Ok(true)
    }
}

impl Tx {
    /// `None` once there is a total.
    pub(crate) async fn aggregate(&mut self, num: i64) -> Result<Option<Aggregate>> {
        let row = sql!(AGGREGATE, num).fetch_optional(self.conn()).await?;
        row.as_ref().map(aggregate).transpose()
    }

    /// Records a contributor's report, or returns the one that counts already.
    pub(crate) async fn count_report(
        &mut self,
        num: i64,
        verified: &Verified,
    ) -> Result<Option<Digest>> {
        let count = sql!(COUNT, num, verified.contributor, verified.report);
        if count.execute(self.conn()).await?.rows_affected() == 1 {
            return Ok(None);
        }
        let counted = sql!(COUNTED, num, verified.contributor);
        counted
            .fetch_one(self.conn())
            .await?
            .digest("report")
            .map(Some)
    }

    pub(crate) async fn put_aggregate(&mut self, num: i64, aggregate: &Aggregate) -> Result<()> {
        let put = sql!(
            PUT_AGGREGATE,
            aggregate.reports,
            aggregate.checksum,
            aggregate.share,
            num
        );
        put.execute(self.conn()).await?;
        Ok(())
    }

    /// Deletes the aggregations that are to be forgotten by this time.
    pub(crate) async fn forget_aggregations(&mut self, now: UnixMs) -> Result<()> {
        sql!(FORGET, now).execute(self.conn()).await?;
        Ok(())
    }
}

fn aggregate(row: &SqliteRow) -> Result<Aggregate> {
    Ok(Aggregate {
        reports: row.number("reports")?,
        checksum: row.digest("checksum")?,
        share: row.bytes("share")?,
    })
}
