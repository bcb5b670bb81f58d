//! Questions and their states.

use super::study::{StudyRecord, asked};
use crate::store::column::text;
use crate::store::ledger::queue::add_sum;
use crate::store::names::named;
use crate::store::page::one_more;
use crate::store::{EntryKind, Lease, Page, Result, Store, StoreError, Tx};
use private_sums::PrivateSum;
use private_sums::aggregator::Secrets;
use server::query::{Columns as _, sql};
use shared::api::sums::{QuestionState, QuestionView};
use shared::ids::{QuestionId, UnixMs};
use shared::sum::OpenQuestion;
use sqlx::any::AnyRow;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QuestionRecord {
    pub num: i64,
    /// The `num` of its study.
    pub study: i64,
    pub study_entry: Vec<u8>,
    pub view: QuestionView,
}

macro_rules! select {
    ($tail:literal) => {
        concat!(
            "SELECT q.num, q.id, q.study, q.entry, q.idx, q.state, q.reason, q.asked_at_ms, q.waiting, q.counted, ",
            "q.refused, q.total, q.total_idx, s.name, s.entry AS study_entry ",
            "FROM questions q JOIN studies s ON s.num = q.study WHERE ",
            $tail
        )
    };
}
const GET: &str = select!("q.id = $1");
const PAGE: &str = select!("q.study = $1 AND q.num < $2 ORDER BY q.num DESC LIMIT $3");
const PAGE_UNFINISHED: &str =
    select!("q.study = $1 AND q.num < $2 AND q.ended_at_ms IS NULL ORDER BY q.num DESC LIMIT $3");
const ASKED: &str = concat!("SELECT ", asked!(), " FROM studies s WHERE s.num = $1");
const ADD: &str = "INSERT INTO questions (id, study, entry, state, asked_at_ms, closes_ms, collector_key, waiting, counted, refused) \
     SELECT $1, num, $3, 'recording', $4, $5, $6, 0, 0, 0 FROM studies WHERE id = $2 \
     ON CONFLICT (id) DO UPDATE SET entry = excluded.entry RETURNING num";
const ADD_AGGREGATE: &str = "INSERT INTO aggregates (question, hpke_seed, verify_key, reports, checksum, share) \
     VALUES ($1, $2, $3, 0, $4, $5)";
const EXISTS: &str = "SELECT 1 AS yes FROM questions WHERE id = $1";
const UNFINISHED: &str = "SELECT id, CASE WHEN waiting > 0 OR (state = 'closing' AND total IS NULL) \
     OR (state = 'open' AND closes_ms <= $1) THEN 1 ELSE 0 END AS is_due FROM questions WHERE ended_at_ms IS NULL";
const CLOSE: &str = "UPDATE questions SET state = 'closing' WHERE num = $1 AND state = 'open'";
const CLOSE_TOO_FEW: &str = "UPDATE questions SET state = 'closing' WHERE num = $1 \
     AND state IN ('open', 'closing') AND counted < $2";
const NOTE: &str = "UPDATE questions SET reason = $2 WHERE num = $1 AND ended_at_ms IS NULL";
const END: &str = "UPDATE questions SET state = $2, reason = $3, ended_at_ms = $4, waiting = 0 \
     WHERE num = $1 AND ended_at_ms IS NULL";
const DISCARD: [&str; 4] = [
    "DELETE FROM aggregates WHERE question = $1",
    "DELETE FROM total_shares WHERE question = $1",
    "DELETE FROM waiting_reports WHERE question = $1",
    named!(
        "UPDATE reports SET state = {ReportStage::Refused} WHERE question = $1 AND state = {ReportStage::Waiting}"
    ),
];
const STATES: [(QuestionState, &str); 6] = [
    (QuestionState::Recording, "recording"),
    (QuestionState::Open, "open"),
    (QuestionState::Closing, "closing"),
    (QuestionState::Complete, "complete"),
    (QuestionState::TooFew, "too_few"),
    (QuestionState::Failed, "failed"),
];

impl Store {
    /// Records a question and queues it for the ledger. Does nothing if it is known, or if `study`
    /// has got another question since it was read.
    pub async fn question_add(
        &self,
        lease: &Lease,
        study: &StudyRecord,
        sum: &PrivateSum,
        secrets: &Secrets,
        now: UnixMs,
    ) -> Result<()> {
        let mut tx = self.tx("question_add").await?;
        lease.check(&mut tx).await?;
        let asked = sql!(ASKED, study.num).fetch_one(tx.conn()).await?;
        let query = sql!(EXISTS, sum.open.id());
        let known = query.fetch_optional(tx.conn()).await?;
        if known.is_some() || asked.number::<u32>("questions")? != study.view.questions {
            return Ok(());
        }
        let (num, empty) = (add(&mut tx, &sum.open, now).await?, sum.empty_aggregate());
        let aggregate = sql!(
            ADD_AGGREGATE,
            num,
            secrets.hpke_seed,
            secrets.verify_key,
            empty.checksum,
            empty.share
        );
        aggregate.execute(tx.conn()).await?;
        self.commit_queued(tx).await
    }

    /// Records a question that a rebuilt database finds on the ledger. Its secrets are lost.
    pub async fn question_restore(
        &self,
        lease: &Lease,
        open: &OpenQuestion,
        now: UnixMs,
    ) -> Result<()> {
        let mut tx = self.tx("question_restore").await?;
        lease.check(&mut tx).await?;
        let num = add(&mut tx, open, now).await?;
        end(
            &mut tx,
            num,
            Some("the coordinator has lost its database"),
            now,
        )
        .await?;
        self.commit_queued(tx).await
    }

    pub async fn question_get(&self, id: QuestionId) -> Result<Option<QuestionRecord>> {
        let row = sql!(GET, id).fetch_optional(&self.reader).await?;
        row.as_ref().map(record).transpose()
    }

    /// Newest first.
    pub async fn questions_page(
        &self,
        study: i64,
        only_unfinished: bool,
        before: Option<i64>,
        limit: u32,
    ) -> Result<Page<QuestionRecord, i64>> {
        let query = sql!(
            if only_unfinished {
                PAGE_UNFINISHED
            } else {
                PAGE
            },
            study,
            before.unwrap_or(i64::MAX),
            one_more(limit)
        );
        let questions = query
            .fetch_all(&self.reader)
            .await?
            .iter()
            .map(record)
            .collect::<Result<_>>()?;
        Ok(Page::cut(questions, limit, |question| question.num))
    }

    /// The questions that have not ended, and whether the aggregators have work for each.
    pub async fn questions_unfinished(&self, now: UnixMs) -> Result<Vec<(QuestionId, bool)>> {
        let rows = sql!(UNFINISHED, now).fetch_all(&self.reader).await?;
        rows.iter()
            .map(|row| Ok((row.id("id")?, row.flag("is_due")?)))
            .collect()
    }

    /// From now on an open question takes no reports.
    pub async fn question_close(&self, num: i64) -> Result<()> {
        sql!(CLOSE, num).execute(&self.writer).await?;
        Ok(())
    }

    /// Ends a question without a total if fewer than `needed` reports count. Waiting reports are
    /// discarded, so that they cannot make a total later.
    pub async fn question_abandon(
        &self,
        lease: &Lease,
        num: i64,
        needed: u32,
        now: UnixMs,
    ) -> Result<()> {
        let mut tx = self.tx("question_abandon").await?;
        lease.check(&mut tx).await?;
        let close = sql!(CLOSE_TOO_FEW, num, needed);
        if close.execute(tx.conn()).await?.rows_affected() == 1 {
            end(&mut tx, num, None, now).await?;
        }
        tx.commit().await
    }

    /// Says what a question waits for.
    pub async fn question_note(&self, num: i64, reason: Option<&str>) -> Result<()> {
        let query = sql!(NOTE, num, reason.map(text));
        query.execute(&self.writer).await?;
        Ok(())
    }

    /// Ends a question without a total: for this `failure`, or else for lack of reports.
    pub async fn question_end(
        &self,
        lease: &Lease,
        num: i64,
        failure: Option<&str>,
        now: UnixMs,
    ) -> Result<()> {
        let mut tx = self.tx("question_end").await?;
        lease.check(&mut tx).await?;
        end(&mut tx, num, failure, now).await?;
        tx.commit().await
    }
}

async fn add(tx: &mut Tx, open: &OpenQuestion, now: UnixMs) -> Result<i64> {
    let entry = open.encode();
    let add = sql!(
        ADD,
        open.id(),
        open.question.study_id,
        entry,
        now,
        open.question.closes_ms,
        open.question.collector_key
    );
    let num = add.fetch_one(tx.conn()).await?.signed("num")?;
    add_sum(tx, EntryKind::Question, num, &entry).await?;
    Ok(num)
}

/// Also deletes the secrets and the shares.
pub(super) async fn end(tx: &mut Tx, num: i64, failure: Option<&str>, now: UnixMs) -> Result<()> {
    let state = if failure.is_some() {
        "failed"
    } else {
        "too_few"
    };
    let end = sql!(END, num, state, failure.map(text), now);
    if end.execute(tx.conn()).await?.rows_affected() == 1 {
        for sql in DISCARD {
            sql!(sql, num).execute(tx.conn()).await?;
        }
    }
    Ok(())
}

fn record(row: &AnyRow) -> Result<QuestionRecord> {
    let word = row.string("state")?;
    let state = STATES.iter().find(|(_, known)| *known == word);
    Ok(QuestionRecord {
        num: row.signed("num")?,
        study: row.signed("study")?,
        study_entry: row.bytes("study_entry")?,
        view: QuestionView {
            id: row.id("id")?,
            study: row.string("name")?,
            entry: row.bytes("entry")?,
            index: row.number_or_null("idx")?,
            state: state.ok_or(StoreError::Corrupt("questions.state"))?.0,
            reason: row.string_or_null("reason")?,
            asked_at_ms: row.time("asked_at_ms")?,
            counted: row.number("counted")?,
            waiting: row.number("waiting")?,
            refused: row.number("refused")?,
            total: row.bytes_or_null("total")?,
            total_index: row.number_or_null("total_idx")?,
        },
    })
}
