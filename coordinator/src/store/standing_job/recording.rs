//! Updates a standing job when its entry or Done is stored or refused.

use crate::store::column::text;
use crate::store::names::named;
use crate::store::{Result, Tx};
use server::query::sql;
use shared::api::standing_jobs::{StandingJobEnd, StandingJobProblem};

const STORED: &str = "UPDATE orders SET idx = $2, state = CASE state WHEN 'recording' THEN 'open' ELSE state END \
     WHERE num = $1";
const ENDED: &str = "UPDATE orders SET done_idx = $2, state = 'ended' WHERE num = $1";
const REFUSED: &str = "UPDATE orders SET state = 'ended', problem = $2, end_reason = COALESCE(end_reason, $3) \
     WHERE num = $1";
const TAKE_DONE: &str = named!(
    "DELETE FROM ledger_queue WHERE order_num = $1 AND kind = {EntryKind::StandingJobDone} AND height IS NULL"
);
/// One that the submitter or the operator has ended stays so.
const REOPEN: &str = "UPDATE orders SET state = 'open', end_reason = NULL \
     WHERE id = (SELECT order_id FROM jobs WHERE num = $1) AND publishes IS NOT NULL AND end_reason IN ($2, $3)";
/// Its files count towards the submitter's quota again, unless a job or another standing job uses
/// them.
const RELEASE: &str = named!(
    "UPDATE blob_owners SET referenced = {Reference::None} WHERE referenced = {Reference::Job} \
     AND owner = (SELECT o.submitter_key FROM orders o WHERE o.num = $1) \
     AND sha256 IN (SELECT k.sha256 FROM order_blobs k WHERE k.order_num = $1) \
     AND NOT EXISTS (SELECT 1 FROM job_blobs b JOIN jobs j ON j.num = b.job \
     WHERE b.sha256 = blob_owners.sha256 AND j.submitter_key = blob_owners.owner) \
     AND NOT EXISTS (SELECT 1 FROM order_blobs k JOIN orders o ON o.num = k.order_num \
     WHERE k.sha256 = blob_owners.sha256 AND o.submitter_key = blob_owners.owner AND o.state <> 'ended')"
);

/// Opens the standing job `num`, whose entry is stored at `index`. One that has ended meanwhile
/// stays so.
pub(in crate::store) async fn stored(tx: &mut Tx, num: i64, index: i64) -> Result<()> {
    sql!(STORED, num, index).execute(tx.conn()).await?;
    Ok(())
}

/// Ends a standing job whose Done is stored.
pub(in crate::store) async fn ended(tx: &mut Tx, num: i64, index: i64) -> Result<()> {
    sql!(ENDED, num, index).execute(tx.conn()).await?;
    release_file(tx, num).await
}

/// Ends a standing job whose entry or Done was refused because of this `rule`.
pub(in crate::store) async fn refused(tx: &mut Tx, num: i64, rule: &str) -> Result<()> {
    stop(tx, num, &format!("the storage nodes refused it: {rule}")).await
}

/// Ends a standing job without a Done. Its submitter is told the `reason`.
pub(super) async fn stop(tx: &mut Tx, num: i64, reason: &str) -> Result<()> {
    let problem = StandingJobProblem::Submitter {
        detail: text(reason),
    };
    let refused = sql!(
        REFUSED,
        num,
        super::json(&problem),
        super::json(&StandingJobEnd::Stopped)
    );
    refused.execute(tx.conn()).await?;
    sql!(TAKE_DONE, num).execute(tx.conn()).await?;
    release_file(tx, num).await
}

/// Opens a standing job again that had ended by itself. Its run `job` runs again, and corrected
/// outputs may have to be published.
pub(in crate::store) async fn reopen(tx: &mut Tx, job: i64) -> Result<()> {
    let reopen = sql!(
        REOPEN,
        job,
        super::json(&StandingJobEnd::Runs),
        super::json(&StandingJobEnd::Until)
    );
    reopen.execute(tx.conn()).await?;
    Ok(())
}

/// Lets go of the files of a standing job that has ended.
pub(super) async fn release_file(tx: &mut Tx, num: i64) -> Result<()> {
    sql!(RELEASE, num).execute(tx.conn()).await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use crate::store::fixture::{TestStore, job};
    use crate::store::{
        Commit, Contradicted, JobEnd, NewDecision, NewJob, NewStandingJob, OutputPlace,
        StandingJobStage, Voided,
    };
    use shared::api::jobs::Priority;
    use shared::api::standing_jobs::StandingJobEnd;
    use shared::crypto::codec::Canonical as _;
    use shared::job::SignedJob;
    use shared::ledger::fixture::{self, BEGAN, chain};

    /// The stage of a standing job that has ended so, after the result of its only run was void.
    async fn stage_after_a_void(end: StandingJobEnd) -> StandingJobStage {
        let db = TestStore::new().await;
        let (store, lease) = (&db.store, &db.lease);
        let standing = fixture::standing_job();
        let signed = fixture::signed_standing(&standing);
        let new = NewStandingJob {
            id: signed.id(),
            submitter_key: standing.submitter_key(),
            signed: signed.encode(),
            title: String::new(),
            program: "count@1.0.0".to_owned(),
            reads: "logs".to_owned(),
            publishes: Some("counts".to_owned()),
            version: 0,
            created_at_ms: BEGAN,
            priority: Priority::Normal,
            refuses_wrong_input: false,
        };
        store.standing_add(&new).await.unwrap();
        assert!(store.standing_begin(lease, new.id).await.unwrap());
        db.store_next(BEGAN).await;

        let run = SignedJob::of_run(fixture::run(&standing, &fixture::source(1))).unwrap();
        let id = run.id();
        let recorded = NewJob {
            id,
            signed: run.encode(),
            ..job(1)
        };
        store.job_add(&recorded, &[]).await.unwrap();
        let begun = store.job_begin(lease, id, BEGAN).await;
        assert!(begun.unwrap().is_some());
        db.store_next(BEGAN).await;
        let cert = fixture::cert(run.job(), 0, &[0, 0, 0]);
        let bytes = cert.encode(chain());
        let output = OutputPlace::Here(vec![0]);
        let commit = Commit {
            decisions: vec![NewDecision::of_cert(&cert, bytes.clone(), output)],
            ..Commit::default()
        };
        store.commit_decisions(lease, &commit, BEGAN).await.unwrap();
        db.store_next(BEGAN).await;
        let closing = store.job_close(lease, id, &JobEnd::Complete, None, BEGAN);
        assert!(closing.await.unwrap().is_some());
        db.store_next(BEGAN).await;
        assert!(store.standing_end(lease, new.id, end, None).await.unwrap());

        let contradicted = Contradicted {
            job: id,
            task: 0,
            cert: &bytes,
        };
        let void = |index| fixture::void(&cert, index).encode(chain());
        let voiding = store.certificate_void(lease, contradicted, void, BEGAN);
        let runs_again = matches!(voiding.await.unwrap(), Voided::Declared { runs: true, .. });
        assert!(runs_again);
        store.standing_get(new.id).await.unwrap().unwrap().stage
    }

    #[tokio::test]
    async fn a_standing_job_that_ended_by_itself_is_open_again_while_its_run_is() {
        for (end, stage) in [
            (StandingJobEnd::Runs, StandingJobStage::Open),
            (StandingJobEnd::Until, StandingJobStage::Open),
            (StandingJobEnd::Cancelled, StandingJobStage::Ended),
            (StandingJobEnd::Stopped, StandingJobStage::Ended),
        ] {
            assert_eq!(stage_after_a_void(end).await, stage, "{end:?}");
        }
    }
}
