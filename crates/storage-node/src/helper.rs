//! The second aggregator of private sums (SUMS.md section 4). It trusts the leader with nothing:
//! its own copy of the ledger says which questions count.
//!
//! Only the HTTP server makes a helper, so storage nodes inside a coordinator are never one.
//!
//! An aggregation is open, with its secrets and the sum so far, or closed, with its signed total. A
//! batch of reports is counted in one transaction, and a total is stored before it is returned. So
//! the leader can repeat either request after a failure, and no report is counted twice.

use crate::db::{Aggregation, Stage};
use crate::error::{Result, StorageError};
use crate::node::StorageNode;
use crate::wire::{
    CLOSING_MS, HelperTotal, MakeTotal, OpenSum, Refusal, ReportCheck, SumOpened, VerifyReports,
};
use platform::copied;
use platform::entropy::random_bytes;
use private_sums::PrivateSum;
use private_sums::aggregator::{Aggregator, Rejection, Secrets};
use private_sums::vdaf::HELPER;
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, Digest, QuestionId, UnixMs};
use shared::sum::{MAX_OPEN_MS, OpenQuestion, Question, Signed, Study, Total};
use std::path::Path;
use tokio::task::spawn_blocking;

/// How far the leader's clock may be ahead, ms (LEDGER.md section 2, Header).
const CLOCK_MS: u64 = 120_000;
const HAS_TOTAL: &str = "the question has its total";

#[derive(Debug, Clone, Copy)]
pub(crate) struct Helper<'a> {
    pub(crate) node: &'a StorageNode,
    pub(crate) chain: ChainId,
}

fn refusal(words: impl std::fmt::Display) -> StorageError {
    Refusal::Sum(words.to_string()).into()
}

/// Deletes all aggregations if the node's folder is a copy: with older ones, the helper could give
/// out a second total.
pub(crate) async fn distrust_if_copied(node: &StorageNode, folder: &Path) -> anyhow::Result<()> {
    if copied::was_copied(folder)? {
        tracing::warn!("the data directory is a copy, so the open questions of private sums fail");
        let mut tx = node.db().tx("distrust_copy").await?;
        tx.forget_aggregations(UnixMs(u64::MAX)).await?;
        tx.commit().await?;
    }
    Ok(copied::settle(folder)?)
}

impl Helper<'_> {
    pub(crate) async fn open(self, request: OpenSum) -> Result<SumOpened> {
        let (chain, db) = (self.chain, self.node.db());
        let study = Signed::<Study>::decode(chain, &request.study).map_err(refusal)?;
        let question = Signed::<Question>::decode(chain, &request.question).map_err(refusal)?;
        let fact = db.study(study.id()).await?.ok_or(Refusal::Behind)?;
        let latest = self.node.clock().now().plus(CLOCK_MS);
        fact.check_question(&question, latest).map_err(refusal)?;
        if question.closes_ms > latest.plus(MAX_OPEN_MS) {
            return Err(refusal("a question is open for at most 90 days"));
        }
        let forget_at = question.closes_ms.plus(CLOSING_MS);
        let secrets = Secrets {
            hpke_seed: random_bytes(),
            verify_key: random_bytes(),
        };
        let opened = secrets.open(
            chain,
            question.id(),
            request.leader_hpke_key,
            &self.node.keys().ack,
        );
        let (opening, verify_key) = opened.ok_or_else(|| refusal("the leader's key is weak"))?;
        let sum =
            PrivateSum::new(chain, study, OpenQuestion { question, opening }).map_err(refusal)?;
        db.add_aggregation(&sum, &secrets, forget_at).await?;
        Ok(SumOpened {
            opening: sum.open.opening.bytes().to_vec(),
            verify_key,
        })
    }

    pub(crate) async fn verify(self, request: VerifyReports) -> Result<Vec<ReportCheck>> {
        let (aggregation, sum) = self.load(request.question).await?;
        let Stage::Open(secrets, _) = &aggregation.stage else {
            return Err(refusal(HAS_TOTAL));
        };
        let aggregator = Aggregator::new(sum, secrets);
        let verifying = spawn_blocking(move || {
            let results = request
                .reports
                .into_iter()
                .map(|sent| aggregator.verify(&sent.into()));
            (results.collect::<Vec<_>>(), aggregator)
        });
        let (results, aggregator) = verifying.await?;
        let mut tx = self.node.db().tx("count_reports").await?;
        let aggregate = tx
            .aggregate(aggregation.num)
            .await?
            .ok_or_else(|| refusal(HAS_TOTAL))?;
        let (mut verdicts, mut new) = (Vec::new(), Vec::new());
        for result in results {
            verdicts.push(match result {
                Err(rejection) => Err(rejection),
                Ok((verified, message)) => match tx.count_report(aggregation.num, &verified).await?
                {
                    None => {
                        new.push(verified);
                        Ok(message)
                    }
                    Some(counted) if counted == verified.report => Ok(message),
                    Some(_) => Err(Rejection::Duplicate),
                },
            });
        }
        let aggregate = aggregator
            .add(&aggregate, &new)
            .map_err(|_| StorageError::Corrupt("aggregations"))?;
        tx.put_aggregate(aggregation.num, &aggregate).await?;
        tx.commit().await?;
        Ok(verdicts)
    }

    pub(crate) async fn total(self, request: MakeTotal) -> Result<HelperTotal> {
        let (aggregation, sum) = self.load(request.question).await?;
        let total_of = |share: &[u8]| Total {
            question_id: request.question,
            reports: request.reports,
            checksum: request.checksum,
            leader_share_sha256: request.leader_share_sha256,
            helper_share_sha256: Digest::of(share),
            helper_key: self.node.ack_key(),
        };
        let (secrets, aggregate) = match aggregation.stage {
            Stage::Open(secrets, aggregate) => (secrets, aggregate),
            Stage::Closed(made)
                if made
                    .total
                    .starts_with(&total_of(&made.share).encode(self.chain)) =>
            {
                return Ok(made);
            }
            Stage::Closed(_) => return Err(refusal(HAS_TOTAL)),
        };
        if (aggregate.reports, aggregate.checksum) != (request.reports, request.checksum) {
            return Err(refusal(
                "the two aggregators have counted different reports",
            ));
        }
        let sharing =
            spawn_blocking(move || Aggregator::new(sum, &secrets).total_share(HELPER, &aggregate));
        let share = sharing.await?.map_err(refusal)?;
        let total = Signed::sign(total_of(&share), self.chain, &self.node.keys().ack);
        let made = HelperTotal {
            total: total.bytes().to_vec(),
            share,
        };
        if self
            .node
            .db()
            .close_aggregation(aggregation.num, request.reports, &made)
            .await?
        {
            return Ok(made);
        }
        Err(StorageError::Later(
            "another request has changed the question",
        ))
    }

    /// The aggregation whose Opening is on the ledger, and so within the study's budget.
    async fn load(self, id: QuestionId) -> Result<(Aggregation, PrivateSum)> {
        let db = self.node.db();
        let fact = db.question(id).await?.ok_or(Refusal::Behind)?;
        let aggregation = db.aggregation(fact.opening).await?;
        let aggregation = aggregation
            .ok_or_else(|| refusal("the helper no longer has the keys of the question"))?;
        // The files of the database may have been replaced by older ones.
        if fact.has_total && matches!(aggregation.stage, Stage::Open(..)) {
            return Err(refusal(HAS_TOTAL));
        }
        let study = Signed::read(self.chain, &aggregation.study).ok();
        let entries = study.zip(OpenQuestion::read(self.chain, &aggregation.question).ok());
        let sum = entries.and_then(|(study, open)| PrivateSum::new(self.chain, study, open).ok());
        Ok((
            aggregation,
            sum.ok_or(StorageError::Corrupt("aggregations"))?,
        ))
    }
}
