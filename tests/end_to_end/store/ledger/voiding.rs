//! Void certificates: after the referee contradicts a certificate, its task is decided again.

use crate::store::fixture::{DAY, Database, NOW, cert, decisions, fail, on_both_databases};
use coordinator::store::{
    Contradicted, Dropped, EntryKind, JobClosed, JobEnd, JobRecord, JobStage, QueuedFact, Voided,
};
use shared::api::events::JobEvent;
use shared::api::jobs::{AttemptReason, JobState};
use shared::ids::JobId;

/// The bytes of the fixture's certificates.
fn bytes(task: u32) -> Vec<u8> {
    format!("cert of {task}").into_bytes()
}

async fn contradict(db: &Database, job: JobId, task: u32) -> Voided {
    let contradicted = Contradicted {
        job,
        task,
        cert: &bytes(task),
    };
    let void = |index| format!("void of {index}").into_bytes();
    let (lease, store) = (db.lease().await, &db.store);
    let voiding = store.certificate_void(&lease, contradicted, void, NOW);
    voiding.await.unwrap()
}

async fn decide(db: &Database, commit: coordinator::store::Commit) {
    let committing = db
        .store
        .commit_decisions(&db.lease().await, &commit, NOW)
        .await;
    assert!(
        committing
            .unwrap()
            .iter()
            .all(|one| { matches!(one, coordinator::store::Committed::First { .. }) })
    );
}

/// The outputs that readers get, by task.
async fn results(db: &Database, job: JobId) -> Vec<(u32, Option<Vec<u8>>)> {
    let page = db
        .store
        .decisions_after(job, None, 100, true)
        .await
        .unwrap();
    let decided = page.items.into_iter();
    decided.map(|one| (one.task, one.output)).collect()
}

fn counts(record: &JobRecord) -> (u32, u32, u32, u64, u64) {
    let JobRecord {
        accepted,
        stored,
        failed,
        votes,
        dissent,
        ..
    } = record;
    (*accepted, *stored, *failed, *votes, *dissent)
}

/// A job of three tasks, two of which are decided and stored.
async fn two_of_three(db: &Database) -> JobId {
    let job = db.running_job("job", 3).await;
    decide(db, decisions([cert(job, 0, b"lie"), cert(job, 1, b"x")])).await;
    db.store_all().await;
    job
}

on_both_databases! {
    async fn a_task_whose_certificate_is_void_is_decided_again_and_only_that_answer_is_read(db) {
        let job = two_of_three(&db).await;
        let before = db.job_record(job).await;
        assert_eq!(counts(&before), (2, 2, 0, 6, 2));
        let index = db.store.decision_get(job, 0).await.unwrap().unwrap().index.unwrap();
        assert_eq!(contradict(&db, job, 0).await, Voided::Declared { runs: true, again: Vec::new() });
        assert_eq!(contradict(&db, job, 0).await, Voided::NotCounting);
        assert_eq!(counts(&db.job_record(job).await), (1, 1, 0, 3, 1));
        assert_eq!(db.store.decided_tasks(job).await.unwrap(), [1]);
        assert_eq!(results(&db, job).await, [(1, Some(b"x".to_vec()))]);
        let events = db.store.events_after(job, before.last_seq, 10).await.unwrap();
        let again = JobEvent::TaskAttempt { task: 0, attempt: 1, reason: AttemptReason::Void };
        assert_eq!(events.into_iter().map(|one| one.event).collect::<Vec<_>>(), [again]);
        let queued = db.store.ledger_uncut(10, u64::MAX).await.unwrap();
        assert_eq!(queued[0].fact, QueuedFact::Other(EntryKind::Void));
        assert_eq!(queued[0].body, format!("void of {index}").into_bytes());
        decide(&db, decisions([cert(job, 0, b"truth")])).await;
        db.store_all().await;
        assert_eq!(counts(&db.job_record(job).await), (2, 2, 0, 6, 2));
        let expected = [(0, Some(b"truth".to_vec())), (1, Some(b"x".to_vec()))];
        assert_eq!(results(&db, job).await, expected);
        let known = db.store.certificate_at(job, 0, index).await.unwrap();
        assert_eq!(known, Some(bytes(0)), "a rebuild of the ledger still finds it");
    }

    async fn a_void_deletes_the_votes_that_a_backup_has_saved_of_its_task(db) {
        let job = two_of_three(&db).await;
        let mut backup = coordinator::store::Commit::default();
        backup.long_tasks.extend([0, 2].map(|task| ((job, task), Some("votes".to_owned()))));
        decide(&db, backup).await;
        contradict(&db, job, 0).await;
        let saved = db.store.long_tasks().await.unwrap();
        assert_eq!(saved.iter().map(|row| row.task).collect::<Vec<_>>(), [2]);
    }

    async fn a_job_that_was_complete_runs_again_and_has_one_done(db) {
        let job = db.running_job("job", 2).await;
        decide(&db, decisions([cert(job, 0, b"lie"), fail(job, 1, "no majority")])).await;
        db.end(job, JobEnd::Complete).await;
        let ended = db.job_record(job).await;
        assert_eq!(contradict(&db, job, 0).await, Voided::Declared { runs: true, again: Vec::new() });
        let again = db.job_record(job).await;
        assert_eq!((again.stage, again.ended_at_ms), (JobStage::Running, None));
        assert_eq!(again.done_index, ended.done_index);
        let events = db.store.events_after(job, ended.last_seq + 1, 10).await.unwrap();
        assert!(matches!(events[0].event, JobEvent::JobState { state: JobState::Running, .. }));
        // The coordinator was closing the job when the certificate was declared void. Then this has
        // no effect.
        assert_eq!(db.close_job(job, JobEnd::Complete).await, None);
        decide(&db, decisions([cert(job, 0, b"truth")])).await;
        assert_eq!(db.close_job(job, JobEnd::Complete).await, Some(JobClosed::Closing));
        let queued = db.store.ledger_uncut(10, u64::MAX).await.unwrap();
        let facts: Vec<_> = queued.into_iter().map(|one| one.fact).collect();
        let expected = [QueuedFact::Other(EntryKind::Void), QueuedFact::Cert { job, task: 0 }];
        assert_eq!(facts, expected);
        assert_eq!(db.job_record(job).await.stage, JobStage::Closing);
        assert_eq!(db.store_all().await.pop().unwrap().ended, [job]);
        let last = db.job_record(job).await;
        assert_eq!((last.stage, last.ended_at_ms), (JobStage::Complete, Some(NOW)));
        assert_eq!(last.done_index, ended.done_index);
    }

    async fn a_job_that_runs_again_ends_at_once_when_all_of_it_is_stored(db) {
        let job = db.running_job("job", 1).await;
        decide(&db, decisions([cert(job, 0, b"lie")])).await;
        db.end(job, JobEnd::Complete).await;
        contradict(&db, job, 0).await;
        decide(&db, decisions([cert(job, 0, b"truth")])).await;
        db.store_all().await;
        assert_eq!(db.job_record(job).await.stage, JobStage::Running);
        assert!(matches!(db.close_job(job, JobEnd::Complete).await, Some(JobClosed::Ended(_))));
        assert_eq!(db.job_record(job).await.stage, JobStage::Complete);
    }

    async fn a_job_that_was_cancelled_or_whose_inputs_are_gone_does_not_run_again(db) {
        let cancelled = two_of_three(&db).await;
        db.end(cancelled, JobEnd::Stopped).await;
        assert_eq!(contradict(&db, cancelled, 0).await, Voided::Declared { runs: false, again: Vec::new() });
        let after = db.job_record(cancelled).await;
        assert_eq!((after.stage, after.accepted), (JobStage::Stopped, 1));
        let old = db.running_job("old", 1).await;
        decide(&db, decisions([cert(old, 0, b"lie")])).await;
        db.end(old, JobEnd::Complete).await;
        db.store.gc(NOW.plus(40 * DAY), 30).await.unwrap();
        assert_eq!(contradict(&db, old, 0).await, Voided::Declared { runs: false, again: Vec::new() });
        assert_eq!(db.job_record(old).await.stage, JobStage::Complete);
    }

    async fn a_certificate_that_is_in_no_block_is_taken_back_without_a_void(db) {
        let job = db.running_job("job", 1).await;
        decide(&db, decisions([cert(job, 0, b"lie")])).await;
        assert_eq!(db.close_job(job, JobEnd::Complete).await, Some(JobClosed::Closing));
        assert_eq!(contradict(&db, job, 0).await, Voided::TakenBack);
        assert!(db.store.ledger_uncut(10, u64::MAX).await.unwrap().is_empty());
        let after = db.job_record(job).await;
        assert_eq!((after.stage, counts(&after)), (JobStage::Running, (0, 0, 0, 0, 0)));
    }

    async fn what_is_on_its_way_to_its_quorum_is_waited_for(db) {
        let (lease, job) = (db.lease().await, db.running_job("job", 1).await);
        decide(&db, decisions([cert(job, 0, b"lie")])).await;
        let (block, entries) = tests::playing_sealer::cut(&db.store, &lease, NOW).await.unwrap();
        assert_eq!(contradict(&db, job, 0).await, Voided::OnItsWay);
        db.store.ledger_stored(&lease, block.height, &entries, "", NOW).await.unwrap();
        db.close_job(job, JobEnd::Complete).await;
        assert_eq!(contradict(&db, job, 0).await, Voided::OnItsWay, "its Done is queued");
        db.store_all().await;
        assert_eq!(contradict(&db, job, 0).await, Voided::Declared { runs: true, again: Vec::new() });
    }

    async fn another_certificate_than_the_contradicted_one_stands(db) {
        let (lease, job) = (db.lease().await, two_of_three(&db).await);
        let contradicted = Contradicted { job, task: 0, cert: b"another" };
        let voiding = db.store.certificate_void(&lease, contradicted, |_| Vec::new(), NOW);
        assert_eq!(voiding.await.unwrap(), Voided::NotCounting);
        assert_eq!(contradict(&db, job, 2).await, Voided::NotCounting);
        assert_eq!(results(&db, job).await.len(), 2);
    }

    async fn the_certificate_of_a_refused_void_counts_again(db) {
        let (lease, job) = (db.lease().await, db.running_job("job", 1).await);
        decide(&db, decisions([cert(job, 0, b"x")])).await;
        db.end(job, JobEnd::Complete).await;
        for decided_again in [false, true] {
            let before = db.job_record(job).await;
            contradict(&db, job, 0).await;
            if decided_again {
                decide(&db, decisions([cert(job, 0, b"other")])).await;
            }
            let num = db.store.ledger_uncut(10, u64::MAX).await.unwrap()[0].num;
            let dropped = db.store.ledger_drop(&lease, num, "void_referee", NOW).await.unwrap();
            let expected = if decided_again {
                Dropped::Decision { job, task: 0 }
            } else {
                Dropped::Entry(EntryKind::Void)
            };
            assert_eq!(dropped, Some(expected));
            assert!(db.store.ledger_uncut(10, u64::MAX).await.unwrap().is_empty());
            assert_eq!(results(&db, job).await, [(0, Some(b"x".to_vec()))]);
            assert_eq!(counts(&db.job_record(job).await), counts(&before));
            assert!(matches!(db.close_job(job, JobEnd::Complete).await, Some(JobClosed::Ended(_))));
        }
    }

    async fn a_void_that_no_quorum_has_is_taken_back_with_the_rest(db) {
        let lease = db.lease().await;
        let job = two_of_three(&db).await;
        let before = db.job_record(job).await;
        contradict(&db, job, 0).await;
        decide(&db, decisions([cert(job, 0, b"truth")])).await;
        contradict(&db, job, 1).await;
        db.store.ledger_take_back(&lease).await.unwrap();
        let expected = [(0, Some(b"lie".to_vec())), (1, Some(b"x".to_vec()))];
        assert_eq!(results(&db, job).await, expected);
        assert_eq!(counts(&db.job_record(job).await), counts(&before));
        contradict(&db, job, 0).await;
        db.store_all().await;
        db.store.ledger_take_back(&lease).await.unwrap();
        assert_eq!(results(&db, job).await, [(1, Some(b"x".to_vec()))], "this one is stored");
    }
}
