//! Standing jobs: recorded once, open while their entry is on the ledger, and what their runs say.

use crate::store::fixture::{DAY, Database, HOUR, NOW, job as new_job, on_both_databases};
use crate::store::sharing::Book;
use coordinator::store::{
    Dropped, EntryKind, GrantAdded, JobAdded, NewJob, NewStandingJob, NewVersion, PublishedRun,
    SourceAdded, StandingJobRecord, StandingJobStage, WhichStandingJobs,
};
use shared::api::jobs::Priority;
use shared::api::standing_jobs::{StandingJobEnd, StandingJobProblem};
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, JobId, StandingJobId};
use shared::job::SignedJob;
use shared::job::leaf::encode_list;
use shared::ledger::entry::done::DoneReason;
use shared::ledger::fixture::{self, chain};
use shared::standing_job::StandingJob;

fn new_standing(standing: &StandingJob) -> NewStandingJob {
    let signed = fixture::signed_standing(standing);
    NewStandingJob {
        id: signed.id(),
        submitter_key: standing.submitter_key(),
        signed: signed.encode(),
        title: "Words of the logs".to_owned(),
        program: "count@1.0.0".to_owned(),
        reads: "logs".to_owned(),
        publishes: Some("counts".to_owned()),
        version: 0,
        created_at_ms: NOW,
        priority: Priority::Normal,
        refuses_wrong_input: false,
    }
}

/// The fixture's standing job, with a common file.
fn with_file() -> StandingJob {
    let mut standing = fixture::standing_job();
    standing.job.common_sha256 = Digest::of(b"common");
    standing
}

async fn get(db: &Database, id: StandingJobId) -> StandingJobRecord {
    db.store.standing_get(id).await.unwrap().unwrap()
}

/// Publishes a version of the source that the fixture's standing job reads.
async fn publish(db: &Database, book: &mut Book, version: u64) {
    let (source, chunks) = (fixture::source(version), fixture::chunks(version));
    let list = db.store.blob_put(&encode_list(&chunks), NOW).await.unwrap();
    let new = NewVersion {
        id: source.id(chain()),
        source: &source,
        signed: &fixture::source_entry(&source),
        chunks: &chunks,
        leaves_sha256: Some(list.sha256),
        added: (0, 0),
        is_by_leader: false,
    };
    let lease = db.lease().await;
    let added = db.store.source_add(&lease, &new, None, NOW).await;
    assert_eq!(added.unwrap(), SourceAdded::New);
    assert!(db.store.source_begin(&lease, new.id).await.unwrap());
    book.store_all(db).await;
}

/// Queues the run over a version.
async fn run(db: &Database, standing: &StandingJob, version: u64) -> JobId {
    let source = fixture::source(version);
    let signed = SignedJob::of_run(fixture::run(standing, &source)).unwrap();
    let new = NewJob {
        id: signed.id(),
        signed: signed.encode(),
        source: Some(source.id(chain())),
        ..new_job(standing.submitter_key(), "run", source.chunk_count)
    };
    assert_eq!(db.store.job_add(&new, &[]).await.unwrap(), JobAdded::New);
    let begun = db.store.job_begin(&db.lease().await, new.id, NOW).await;
    assert!(begun.unwrap().is_some());
    new.id
}

on_both_databases! {
    async fn a_standing_job_waits_for_the_chunks_of_its_files_and_keeps_them_until_it_ends(db) {
        let (lease, mut standing) = (db.lease().await, fixture::standing_job());
        let key = standing.submitter_key();
        let list = fixture::file_list(&[("a", b"early"), ("b", b"late"), ("c", b"late")]);
        (standing.job.files, standing.job.common_sha256) = (true, Digest::of(&list));
        db.upload(key, &list).await;
        db.upload(key, b"early").await;
        let new = new_standing(&standing);
        assert!(!db.store.uses_files_feature().await.unwrap());
        db.store.standing_add(&new).await.unwrap();
        assert!(db.store.uses_files_feature().await.unwrap());
        assert_eq!(db.store.standing_missing(new.id).await.unwrap(), [Digest::of(b"late")]);
        assert!(!db.store.standing_begin(&lease, new.id).await.unwrap());
        db.upload(key, b"late").await;
        assert!(db.store.standing_begin(&lease, new.id).await.unwrap());
        assert_eq!(db.store.blob_unreferenced_usage(key).await.unwrap().count, 0);
        assert_eq!(db.store.gc(NOW.plus(DAY), 30).await.unwrap().blobs, 0);
        assert!(db.store.standing_end(&lease, new.id, StandingJobEnd::Until, None).await.unwrap());
        assert_eq!(db.store.gc(NOW.plus(DAY), 30).await.unwrap().blobs, 3);
    }

    async fn a_standing_job_waits_for_its_file_counts_its_runs_and_ends(db) {
        let (lease, mut book) = (db.lease().await, Book::new());
        publish(&db, &mut book, 1).await;
        let grant = fixture::grant(1, None);
        let entry = fixture::grant_entry(&grant);
        let granted = db.store.source_grant(&lease, &grant, &entry).await;
        assert_eq!(granted.unwrap(), GrantAdded::New);
        let standing = with_file();
        let new = new_standing(&standing);
        let id = new.id;
        for _ in 0..2 {
            db.store.standing_add(&new).await.unwrap();
        }
        let waiting = get(&db, id).await;
        assert_eq!((waiting.stage, waiting.runs, waiting.last_version), (StandingJobStage::Uploading, 0, 0));
        assert_eq!(waiting.posted, new);
        assert!(!db.store.standing_begin(&lease, id).await.unwrap(), "its file is missing");
        db.upload(standing.submitter_key(), b"common").await;
        assert!(db.store.standing_begin(&lease, id).await.unwrap());
        assert!(!db.store.standing_begin(&lease, id).await.unwrap());
        assert_eq!(get(&db, id).await.stage, StandingJobStage::Recording);
        book.store_all(&db).await;
        assert_eq!(get(&db, id).await.stage, StandingJobStage::Open);
        assert!(db.store.has_reuse().await.unwrap());

        let first = run(&db, &standing, 1).await;
        let running = get(&db, id).await;
        assert_eq!((running.runs, running.last_version), (1, 1));
        publish(&db, &mut book, 2).await;
        publish(&db, &mut book, 3).await;
        let second = run(&db, &standing, 3).await;
        book.store_all(&db).await;
        let running = get(&db, id).await;
        assert_eq!((running.runs, running.last_version), (2, 3));
        assert_eq!(book.0.facts.standing_jobs[&id].runs, 2);
        let runs = db.store.standing_runs(id, 10).await.unwrap();
        let runs: Vec<_> = runs.into_iter().map(|run| (run.job.id, run.standing)).collect();
        assert_eq!(runs, [(second, Some(id)), (first, Some(id))]);
        let figures = db.store.figures().await.unwrap();
        assert_eq!(figures.standing_jobs, [("running".to_owned(), 1)]);

        let done = fixture::done_of(JobId(id.0), 0, 0, DoneReason::Stopped);
        let done = done.encode(chain());
        let end = async |end, done| db.store.standing_end(&lease, id, end, done).await.unwrap();
        assert!(end(StandingJobEnd::Stopped, Some(&done[..])).await);
        assert!(!end(StandingJobEnd::Runs, None).await, "it is ending");
        assert_eq!(get(&db, id).await.stage, StandingJobStage::Closing);
        book.store_all(&db).await;
        assert!(book.0.facts.standing_jobs[&id].done.is_some());
        let ended = get(&db, id).await;
        assert_eq!((ended.stage, ended.end), (StandingJobStage::Ended, Some(StandingJobEnd::Stopped)));
        assert!(db.store.standing_jobs_open().await.unwrap().is_empty());
    }

    async fn a_refused_standing_job_has_ended_with_the_rule_as_its_problem(db) {
        let (lease, new) = (db.lease().await, new_standing(&fixture::standing_job()));
        db.store.standing_add(&new).await.unwrap();
        assert!(db.store.standing_begin(&lease, new.id).await.unwrap());
        // Its end is queued behind it, and must not go onto the ledger alone.
        let ending = db.store.standing_end(&lease, new.id, StandingJobEnd::Cancelled, Some(b"done"));
        assert!(ending.await.unwrap());
        let queued = db.store.ledger_uncut(10, u64::MAX).await.unwrap();
        assert_eq!(queued.len(), 2);
        let dropping = db.store.ledger_drop(&lease, queued[0].num, "order_until", NOW);
        assert_eq!(dropping.await.unwrap(), Some(Dropped::Entry(EntryKind::StandingJob)));
        assert!(db.store.ledger_uncut(10, u64::MAX).await.unwrap().is_empty());
        let ended = get(&db, new.id).await;
        assert_eq!((ended.stage, ended.end), (StandingJobStage::Ended, Some(StandingJobEnd::Cancelled)));
        let detail = "the storage nodes refused it: order_until".to_owned();
        assert_eq!(ended.problem, Some(StandingJobProblem::Submitter { detail }));
    }

    async fn the_common_file_of_a_standing_job_is_kept_until_that_ends(db) {
        let (lease, standing) = (db.lease().await, with_file());
        let (owner, new) = (standing.submitter_key(), new_standing(&standing));
        let (file, _) = db.upload(owner, b"common").await;
        db.store.standing_add(&new).await.unwrap();
        let unused = async || db.store.blob_unreferenced_usage(owner).await.unwrap().count;
        assert_eq!(unused().await, 0);
        db.store.gc(NOW.plus(40 * DAY), 30).await.unwrap();
        assert!(db.store.blob_info(file).await.unwrap().is_some());
        let ending = db.store.standing_end(&lease, new.id, StandingJobEnd::Until, None);
        assert!(ending.await.unwrap());
        assert_eq!(get(&db, new.id).await.stage, StandingJobStage::Ended);
        assert_eq!(unused().await, 1);
        db.store.gc(NOW.plus(40 * DAY + HOUR), 30).await.unwrap();
        assert_eq!(db.store.blob_info(file).await.unwrap(), None);
    }

    async fn standing_jobs_are_listed_by_their_key_and_by_their_sources(db) {
        let (lease, first) = (db.lease().await, fixture::standing_job());
        let second = StandingJob { runs: 2, ..first.clone() };
        let [first, second] = [first, second].map(|standing| new_standing(&standing));
        for new in [&first, &second] {
            db.store.standing_add(new).await.unwrap();
        }
        let list = async |which, before| {
            let page = db.store.standing_jobs_page(which, before, 1).await.unwrap();
            (page.items.into_iter().map(|one| one.posted.id).collect::<Vec<_>>(), page.next)
        };
        let key = first.submitter_key;
        for which in [WhichStandingJobs::Of(key), WhichStandingJobs::Reading("logs"), WhichStandingJobs::Publishing("counts")] {
            let (newest, next) = list(which, None).await;
            assert_eq!(newest, [second.id]);
            assert_eq!(list(which, next).await, (vec![first.id], None));
        }
        assert!(list(WhichStandingJobs::Publishing("logs"), None).await.0.is_empty());

        let published = PublishedRun {
            job: JobId([7; 32]),
            version: 4,
            root: Digest::of(b"root"),
            taken_back: 1,
        };
        db.store.standing_published(&lease, first.id, published).await.unwrap();
        let problem = StandingJobProblem::TooManyTasks { found: 6, most: 5 };
        for problem in [Some(problem), None] {
            db.store.standing_problem(&lease, first.id, problem.as_ref()).await.unwrap();
            let record = get(&db, first.id).await;
            assert_eq!((record.published, record.problem), (Some(published), problem));
        }
    }
}
