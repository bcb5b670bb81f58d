//! Reports, the coordinator's share of their sum, and the shares of the total.
//!
//! A report is stored before the helper hears of it, and leaves `waiting_reports` in the
//! transaction that adds it. So it counts once, wherever either aggregator is killed.

use crate::store::ledger::queue::add_sum;
use crate::store::names::named;
use crate::store::numbers::{ReportStage, variant};
use crate::store::{EntryKind, Lease, Result, Store, StoreError};
use private_sums::aggregator::{Aggregate, ForHelper, Secrets, Waiting};
use server::query::{Columns as _, bind, sql};
use shared::api::sums::{ReportState, TotalShares};
use shared::ids::{Digest, SubmitterKey, UnixMs};
use shared::sum::{Signed, Total};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReportAdded {
    New,
    /// Its key has a report.
    Known,
    /// The question takes none now.
    Closed,
}

/// The coordinator's share of a total.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Closing {
    pub checksum: Digest,
    pub leader_share: Vec<u8>,
}

const SECRETS: &str = "SELECT hpke_seed, verify_key FROM aggregates WHERE question = $1";
const AGGREGATE: &str = "SELECT reports, checksum, share FROM aggregates WHERE question = $1";
const WAITS: &str = "UPDATE questions SET waiting = waiting + 1 WHERE num = $1 AND state = 'open' AND closes_ms > $2";
const ADD: &str = named!(
    "INSERT INTO reports (question, contributor, sha256, state) VALUES ($1, $2, $3, {ReportStage::Waiting}) \
     ON CONFLICT DO NOTHING"
);
const ADD_WAITING: &str = "INSERT INTO waiting_reports (question, contributor, sha256, report, admission, verifier_share, state) \
     VALUES ($1, $2, $3, $4, $5, $6, $7)";
const REPORT: &str = "SELECT sha256, state FROM reports WHERE question = $1 AND contributor = $2";
const WAITING: &str = "SELECT num, contributor, sha256, report, admission, verifier_share, state FROM waiting_reports \
     WHERE question = $1 ORDER BY num LIMIT $2";
const DECIDE: &str = "UPDATE reports SET state = $3 WHERE question = $1 \
     AND contributor = (SELECT contributor FROM waiting_reports WHERE num = $2)";
const TAKE: &str = "DELETE FROM waiting_reports WHERE num = $1";
const PUT_AGGREGATE: &str =
    "UPDATE aggregates SET reports = $2, checksum = $3, share = $4 WHERE question = $1";
const COUNT: &str = "UPDATE questions SET waiting = waiting - $2, refused = refused + $3, counted = $4 WHERE num = $1";
/// The first condition spares the search while many are still to answer.
const CLOSE_IF_ALL: &str = "UPDATE questions SET state = 'closing' WHERE num = $1 AND state = 'open' AND counted >= $2 \
     AND CASE WHEN counted + refused >= (SELECT s.admitted FROM studies s WHERE s.num = questions.study) \
     THEN NOT EXISTS (SELECT 1 FROM admissions a WHERE a.study = questions.study AND NOT EXISTS \
     (SELECT 1 FROM reports r WHERE r.question = $1 AND r.contributor = a.contributor)) ELSE 1 = 0 END";
const OPEN: &str = "SELECT num FROM questions WHERE study = $1 AND state = 'open'";
const ADD_SHARE: &str = "INSERT INTO total_shares (question, checksum, leader) VALUES ($1, $2, $3)";
const FORGET_AGGREGATE: &str = "DELETE FROM aggregates WHERE question = $1";
const SHARES: &str = "SELECT checksum, leader, helper FROM total_shares WHERE question = $1";
const PUT_HELPER_SHARE: &str = "UPDATE total_shares SET helper = $2 WHERE question = $1";
const PUT_TOTAL: &str =
    "UPDATE questions SET total = $2, counted = $3 WHERE id = $1 AND total IS NULL RETURNING num";

impl Store {
    /// `None` once the question has a share of its total, or has ended.
    pub async fn question_secrets(&self, question: i64) -> Result<Option<Secrets>> {
        let row = sql!(SECRETS, question).fetch_optional(&self.reader).await?;
        row.map(|row| {
            Ok(Secrets {
                hpke_seed: row.array("hpke_seed")?,
                verify_key: row.array("verify_key")?,
            })
        })
        .transpose()
    }

    /// For a question that has its secrets.
    pub async fn question_aggregate(&self, question: i64) -> Result<Aggregate> {
        let row = sql!(AGGREGATE, question).fetch_one(&self.reader).await?;
        Ok(Aggregate {
            reports: row.number("reports")?,
            checksum: row.digest("checksum")?,
            share: row.bytes("share")?,
        })
    }

    pub async fn report_add(
        &self,
        question: i64,
        waiting: &Waiting,
        now: UnixMs,
    ) -> Result<ReportAdded> {
        let mut tx = self.tx("report_add").await?;
        let waits = sql!(WAITS, question, now).execute(tx.conn()).await?;
        if waits.rows_affected() == 0 {
            return Ok(ReportAdded::Closed);
        }
        let of_report = |sql| sql!(sql, question, waiting.contributor, waiting.hash);
        if of_report(ADD).execute(tx.conn()).await?.rows_affected() == 0 {
            return Ok(ReportAdded::Known);
        }
        let sent = &waiting.for_helper;
        let add = bind!(
            of_report(ADD_WAITING),
            sent.report,
            sent.admission,
            sent.verifier_share,
            waiting.state
        );
        add.execute(tx.conn()).await?;
        tx.commit().await?;
        Ok(ReportAdded::New)
    }

    /// The hash and the state of a contributor's report.
    pub async fn report_get(
        &self,
        question: i64,
        key: SubmitterKey,
    ) -> Result<Option<(Digest, ReportState)>> {
        let Some(row) = sql!(REPORT, question, key)
            .fetch_optional(&self.reader)
            .await?
        else {
            return Ok(None);
        };
        let state = match variant(&row, "state")? {
            ReportStage::Waiting => ReportState::Waiting,
            ReportStage::Counted => ReportState::Counted,
            ReportStage::Refused => ReportState::Refused,
        };
        Ok(Some((row.digest("sha256")?, state)))
    }

    /// The oldest reports that wait for the helper, with their numbers.
    pub async fn reports_waiting(&self, question: i64, limit: u32) -> Result<Vec<(i64, Waiting)>> {
        let query = sql!(WAITING, question, limit);
        let rows = query.fetch_all(&self.reader).await?;
        let waiting = rows.iter().map(|row| {
            let for_helper = ForHelper {
                report: row.bytes("report")?,
                admission: row.bytes("admission")?,
                verifier_share: row.bytes("verifier_share")?,
            };
            let waiting = Waiting {
                contributor: row.id("contributor")?,
                hash: row.digest("sha256")?,
                state: row.bytes("state")?,
                for_helper,
            };
            Ok((row.signed("num")?, waiting))
        });
        waiting.collect()
    }

    /// Records whether each of these waiting reports counts, and the aggregate with those that do.
    /// With `close_from`, the question closes once all admitted keys have answered and so many count.
    pub async fn reports_decide(
        &self,
        lease: &Lease,
        question: i64,
        decided: &[(i64, bool)],
        aggregate: &Aggregate,
        close_from: Option<u32>,
    ) -> Result<()> {
        let mut tx = self.tx("reports_decide").await?;
        lease.check(&mut tx).await?;
        let (mut taken, mut refused) = (0_i64, 0_i64);
        for (num, counts) in decided {
            let stage = if *counts {
                ReportStage::Counted
            } else {
                ReportStage::Refused
            };
            let query = sql!(DECIDE, question, num, stage as u8);
            query.execute(tx.conn()).await?;
            if sql!(TAKE, num).execute(tx.conn()).await?.rows_affected() != 1 {
                return Err(StoreError::Corrupt("waiting_reports"));
            }
            taken += 1;
            refused += i64::from(!counts);
        }
        let reports = i64::from(aggregate.reports);
        let put = sql!(
            PUT_AGGREGATE,
            question,
            reports,
            aggregate.checksum,
            aggregate.share
        );
        put.execute(tx.conn()).await?;
        let query = sql!(COUNT, question, taken, refused, reports);
        query.execute(tx.conn()).await?;
        if let Some(least) = close_from {
            let query = sql!(CLOSE_IF_ALL, question, least);
            query.execute(tx.conn()).await?;
        }
        tx.commit().await
    }

    /// Closes the questions of a study that all admitted keys have answered, if `least` count.
    pub async fn questions_close_answered(&self, study: i64, least: u32) -> Result<()> {
        for row in sql!(OPEN, study).fetch_all(&self.reader).await? {
            let close = sql!(CLOSE_IF_ALL, row.signed("num")?, least);
            close.execute(&self.writer).await?;
        }
        Ok(())
    }

    /// Keeps the coordinator's share of the total, and deletes what could make a second one.
    pub async fn total_begin(&self, lease: &Lease, question: i64, closing: &Closing) -> Result<()> {
        let mut tx = self.tx("total_begin").await?;
        lease.check(&mut tx).await?;
        let forget = sql!(FORGET_AGGREGATE, question);
        if forget.execute(tx.conn()).await?.rows_affected() == 0 {
            // The question was stopped meanwhile.
            return Ok(());
        }
        let add = sql!(ADD_SHARE, question, closing.checksum, closing.leader_share);
        add.execute(tx.conn()).await?;
        tx.commit().await
    }

    pub async fn total_closing(&self, question: i64) -> Result<Option<Closing>> {
        let row = sql!(SHARES, question).fetch_optional(&self.reader).await?;
        row.map(|row| {
            Ok(Closing {
                checksum: row.digest("checksum")?,
                leader_share: row.bytes("leader")?,
            })
        })
        .transpose()
    }

    /// Queues a Total for the ledger, unless its question has one. A rebuilt database has no share.
    pub async fn total_add(
        &self,
        lease: &Lease,
        total: &Signed<Total>,
        helper_share: Option<&[u8]>,
    ) -> Result<()> {
        let mut tx = self.tx("total_add").await?;
        lease.check(&mut tx).await?;
        let put = sql!(PUT_TOTAL, total.question_id, total.bytes(), total.reports);
        let Some(row) = put.fetch_optional(tx.conn()).await? else {
            return Ok(());
        };
        let num = row.signed("num")?;
        if let Some(share) = helper_share {
            let query = sql!(PUT_HELPER_SHARE, num, share);
            query.execute(tx.conn()).await?;
        }
        add_sum(&mut tx, EntryKind::Total, num, total.bytes()).await?;
        self.commit_queued(tx).await
    }

    /// `None` unless both are there.
    pub async fn total_shares(&self, question: i64) -> Result<Option<TotalShares>> {
        let Some(row) = sql!(SHARES, question).fetch_optional(&self.reader).await? else {
            return Ok(None);
        };
        let leader = row.bytes("leader")?;
        Ok(row
            .bytes_or_null("helper")?
            .map(|helper| TotalShares { leader, helper }))
    }
}
