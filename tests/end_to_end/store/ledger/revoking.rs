//! Results whose certificate is void, in every job that took them.

use crate::store::fixture::{Database, NOW, on_both_databases};
use crate::store::sharing::{Book, decision, input, sharing, signed};
use coordinator::store::{
    Contradicted, Dropped, EntryKind, JobClosed, JobEnd, JobStage, OutputPlace, Voided,
};
use shared::api::events::JobEvent;
use shared::api::jobs::AttemptReason;
use shared::crypto::codec::Canonical as _;
use shared::ids::JobId;
use shared::job::{Job, NotReused, ReuseMode};
use shared::ledger::fixture::{chain, id_of, void};

/// Accepts these outputs of tasks.
async fn accept(db: &Database, job: &Job, outputs: &[(u32, &[u8])]) {
    let decisions = outputs.iter().map(|(task, output)| {
        let cert = signed(job, *task, output);
        decision(&cert, OutputPlace::Here(output.to_vec()))
    });
    db.decide(decisions.collect()).await;
}

/// Two tasks, of which the first has a wrong result.
async fn lender(db: &Database, book: &mut Book) -> Job {
    let job = sharing(1, 2, ReuseMode::Fresh);
    db.submit(&job).await;
    book.store_all(db).await;
    accept(db, &job, &[(0, b"lie"), (1, b"x")]).await;
    book.store_all(db).await;
    job
}

/// A job that takes both results. They are still queued.
async fn taker(db: &Database, book: &mut Book, number: u8, lender: &Job) -> Job {
    let job = sharing(number, 2, ReuseMode::Full);
    let id = db.submit(&job).await;
    book.store_all(db).await;
    assert_eq!(db.take(id, id_of(lender), 0..2).await, 2);
    job
}

/// Declares the wrong result void. Returns the jobs that run again because of it.
async fn contradict(db: &Database, lender: &Job) -> Vec<JobId> {
    let lie = signed(lender, 0, b"lie");
    let contradicted = Contradicted {
        job: lie.job_id,
        task: 0,
        cert: &lie.encode(chain()),
    };
    let (lease, store) = (db.lease().await, &db.store);
    let declare = |index| void(&lie, index).encode(chain());
    let voiding = store.certificate_void(&lease, contradicted, declare, NOW);
    match voiding.await.unwrap() {
        Voided::Declared { again, .. } => again,
        other => panic!("{other:?}"),
    }
}

async fn stage(db: &Database, job: JobId) -> JobStage {
    db.record(job).await.stage
}

on_both_databases! {
    async fn a_void_certificate_opens_the_task_in_all_jobs_that_took_its_result(db) {
        let (lease, mut book) = (db.lease().await, Book::new());
        let lender = lender(&db, &mut book).await;
        let mut takers = Vec::new();
        for number in [2, 3, 4] {
            let taker = taker(&db, &mut book, number, &lender).await;
            assert!(db.close_job(id_of(&taker), JobEnd::Complete).await.is_some());
            assert_eq!(book.store_all(&db).await.ended, [id_of(&taker)]);
            takers.push(taker);
        }
        let ids: Vec<JobId> = takers.iter().map(id_of).collect();
        let ended = db.record(ids[0]).await;
        assert_eq!(contradict(&db, &lender).await, ids);
        let events = db.store.events_after(ids[0], ended.last_seq, 1).await.unwrap();
        let again = JobEvent::TaskAttempt { task: 0, attempt: 1, reason: AttemptReason::Void };
        assert_eq!(events[0].event, again);
        for id in &ids {
            assert_eq!(stage(&db, *id).await, JobStage::Running);
            assert_eq!(db.store.decided_tasks(*id).await.unwrap(), [1]);
            assert_eq!(db.store.lost_tasks(*id).await.unwrap(), [0]);
            assert_eq!(db.close_job(*id, JobEnd::Complete).await, None);
        }
        // One of them has computed the task before the Void is refused.
        accept(&db, &takers[0], &[(0, b"truth")]).await;
        let num = db.store.ledger_uncut(10, u64::MAX).await.unwrap()[0].num;
        let dropping = db.store.ledger_drop(&lease, num, "void_referee", NOW);
        assert_eq!(dropping.await.unwrap(), Some(Dropped::Entry(EntryKind::Void)));
        assert!(db.store.ledger_uncut(10, u64::MAX).await.unwrap().is_empty());
        for id in &ids {
            assert!(db.store.lost_tasks(*id).await.unwrap().is_empty());
            let decision = db.store.decision_get(*id, 0).await.unwrap().unwrap();
            assert_eq!(decision.output.as_deref(), Some(&b"lie"[..]));
            assert_eq!(decision.of_job, Some(id_of(&lender)));
            assert!(matches!(db.close_job(*id, JobEnd::Complete).await, Some(JobClosed::Ended(_))));
            let record = db.record(*id).await;
            assert_eq!((record.accepted, record.stored), (ended.accepted, ended.stored));
        }

        assert_eq!(contradict(&db, &lender).await, ids);
        book.store_all(&db).await;
        accept(&db, &lender, &[(0, b"truth")]).await;
        book.store_all(&db).await;
        // Two take the new result, and one computes it.
        assert_eq!(db.take(ids[0], id_of(&lender), 0..1).await, 1);
        assert_eq!(db.take(ids[1], id_of(&lender), 0..1).await, 1);
        accept(&db, &takers[2], &[(0, b"truth")]).await;
        for id in &ids {
            assert_eq!(db.close_job(*id, JobEnd::Complete).await, Some(JobClosed::Closing));
        }
        let stored = book.store_all(&db).await;
        assert_eq!(stored.ended.len(), 3);
        for id in &ids {
            assert_eq!(stage(&db, *id).await, JobStage::Complete);
            let decision = db.store.decision_get(*id, 0).await.unwrap().unwrap();
            assert_eq!(decision.output.as_deref(), Some(&b"truth"[..]));
        }
        assert_eq!(db.count("SELECT COUNT(*) FROM lost").await, 0);
    }

    async fn the_end_of_a_job_counts_results_that_became_void_as_the_ledger_does(db) {
        let mut book = Book::new();
        let lender = lender(&db, &mut book).await;
        let [stored, ending, queued] = [2, 3, 4].map(|number| id_of(&sharing(number, 2, ReuseMode::Full)));
        taker(&db, &mut book, 2, &lender).await;
        taker(&db, &mut book, 3, &lender).await;
        taker(&db, &mut book, 4, &lender).await;
        assert_eq!(db.record(stored).await.stored, 2);
        // The Done of one job is queued before the Void, and the results of another one are still
        // queued.
        assert_eq!(db.close_job(ending, JobEnd::Complete).await, Some(JobClosed::Closing));
        assert_eq!(contradict(&db, &lender).await, [stored, queued]);
        for id in [stored, queued] {
            assert_eq!(db.close_job(id, JobEnd::Stopped).await, Some(JobClosed::Closing));
        }
        // The ledger refuses a Done with other counts than its own.
        let block = book.store_all(&db).await;
        assert_eq!((&block.ended[..], &block.again[..]), (&[stored, queued][..], &[ending][..]));
        for id in [stored, ending, queued] {
            let fact = &book.0.facts.jobs[&id];
            assert_eq!((fact.accepted, fact.failed), (2, 0));
            assert_eq!(db.record(id).await.accepted, 1);
        }
        assert_eq!(stage(&db, ending).await, JobStage::Running);
        assert_eq!(db.store.lost_tasks(ending).await.unwrap(), [0]);
        accept(&db, &sharing(3, 2, ReuseMode::Full), &[(0, b"truth")]).await;
        book.store_all(&db).await;
        assert!(matches!(db.close_job(ending, JobEnd::Complete).await, Some(JobClosed::Ended(_))));
    }

    async fn a_task_that_lost_its_result_can_take_that_of_the_certificate_that_was_right(db) {
        let mut book = Book::new();
        let lender = lender(&db, &mut book).await;
        let taker = id_of(&taker(&db, &mut book, 2, &lender).await);
        let auditor = sharing(3, 2, ReuseMode::Full);
        db.submit(&auditor).await;
        book.store_all(&db).await;
        accept(&db, &auditor, &[(0, b"truth")]).await;
        book.store_all(&db).await;
        let known = async || {
            let computation = auditor.computation().unwrap();
            let known = db.store.results_of(computation, &[input(&lender, 0)], NOW).await;
            known.unwrap().into_iter().map(|one| (one.job, one.problem)).collect::<Vec<_>>()
        };
        assert_eq!(known().await, [(id_of(&lender), Some(NotReused::Audited))]);
        assert_eq!(contradict(&db, &lender).await, [taker]);
        db.store.contradiction_end(&db.lease().await, (id_of(&auditor), 0), true).await.unwrap();
        assert_eq!(known().await, [(id_of(&auditor), None)]);
        assert_eq!(db.take(taker, id_of(&auditor), 0..1).await, 1);
        assert_eq!(book.store_all(&db).await.reused, [taker]);
        assert!(db.store.lost_tasks(taker).await.unwrap().is_empty());
    }

    async fn taken_results_that_no_quorum_has_are_discarded_and_those_of_a_void_come_back(db) {
        let (lease, mut book) = (db.lease().await, Book::new());
        let lender = lender(&db, &mut book).await;
        let old = id_of(&taker(&db, &mut book, 2, &lender).await);
        book.store_all(&db).await;
        let new = id_of(&taker(&db, &mut book, 3, &lender).await);
        contradict(&db, &lender).await;
        db.store.ledger_take_back(&lease).await.unwrap();
        assert_eq!(db.store.decided_tasks(old).await.unwrap(), [0, 1]);
        assert!(db.store.decided_tasks(new).await.unwrap().is_empty());
        let counts = [db.record(old).await, db.record(new).await].map(|job| (job.accepted, job.stored));
        assert_eq!(counts, [(2, 2), (0, 0)]);
        assert_eq!(db.take(new, id_of(&lender), 0..2).await, 1, "the contradicted one stays in doubt");
    }
}
