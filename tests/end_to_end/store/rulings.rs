//! What lasts of the referee's rulings: void outcomes, unbans, and repairs of jobs that have ended.

use super::doubts::{change, doubts, finished, key, open, review, uphold, void, vote};
use crate::store::fixture::{Database, NOW, on_both_databases};
use crate::store::sharing::{decision, sharing, unsigned};
use coordinator::store::{
    JobEnd, JobStage, OutputPlace, RefutedKey, ReviewChange, ReviewState, VoidVotes,
};
use shared::api::doubts::Obstacle;
use shared::api::jobs::JobReason;
use shared::ids::JobId;
use shared::job::{Job, ReuseMode};
use shared::ledger::fixture::{add_votes, chain};
use shared::vote::cert::Dissent;
use shared::vote::outcome::Outcome;

fn first_job() -> Job {
    sharing(1, 2, ReuseMode::Fresh)
}

/// A job of two tasks, for which the nodes 1 and 2 have signed `x`. That of task 0 is void.
async fn voided(db: &Database) -> JobId {
    let job = finished(db, 1, 2, b"x").await;
    void(db, job, 0).await;
    db.store_all().await;
    job
}

/// The nodes 3 and 4 decide a task.
async fn sign(db: &Database, job: &Job, task: u32, output: &[u8]) {
    let mut cert = unsigned(job, task, Outcome::ok(output, 5));
    add_votes(&mut cert, chain(), &[3, 4]);
    let decided = decision(&cert, OutputPlace::Here(output.to_vec()));
    db.decide(vec![decided]).await;
    db.store_all().await;
}

async fn disproved(db: &Database, job: JobId) -> u32 {
    let counts = db.store.doubt_counts(job).await.unwrap();
    assert!(counts.iter().all(|one| one.repeated == one.disproved));
    counts.iter().map(|one| one.disproved).sum()
}

async fn void_counts(db: &Database, job: JobId) -> (u32, u32) {
    let num = db.record(job).await.num;
    db.store.void_counts(num).await.unwrap()
}

async fn unban(db: &Database, number: u8) -> u32 {
    let lease = db.lease().await;
    let pardoned = db.store.node_pardon(&lease, key(number), NOW).await;
    pardoned.unwrap().void_results
}

fn void_votes(job: JobId, index: u64) -> VoidVotes {
    let lie = |number| Dissent {
        vote: vote(number),
        outcome: Outcome::ok(b"x", 5),
    };
    VoidVotes {
        job,
        index,
        votes: vec![lie(1), lie(2)],
    }
}

async fn restore(db: &Database, job: JobId) -> Vec<RefutedKey> {
    let index = db.count("SELECT MIN(idx) FROM void_certificates").await;
    let voids = [void_votes(job, index.try_into().unwrap())];
    let lease = db.lease().await;
    let restored = db.store.refutations_restore(&lease, &voids, NOW).await;
    restored.unwrap()
}

async fn obstacle(db: &Database, job: JobId) -> Option<Obstacle> {
    let repair = db.store.repair_get(job, NOW).await.unwrap();
    repair.unwrap().obstacle
}

/// Makes the database one of version 0.6.0.
pub(super) async fn take_back_migration(db: &Database) {
    for sql in [
        "DROP INDEX reviews_repeated",
        "DROP INDEX void_certificates_input",
        "DROP INDEX jobs_taken_back",
        "DROP INDEX lost_of",
        "ALTER TABLE reviews DROP COLUMN void_index",
        "ALTER TABLE reviews DROP COLUMN is_upheld",
        "ALTER TABLE void_certificates DROP COLUMN is_pardoned",
        "ALTER TABLE nodes DROP COLUMN unbanned_at_ms",
        "DELETE FROM _sqlx_migrations WHERE version = 30",
    ] {
        db.execute(sql).await;
    }
}

async fn upgrade_with_repeated_outcome(db: &Database) {
    db.execute("UPDATE reviews SET state = 0, is_disproved = 0")
        .await;
    take_back_migration(db).await;
    db.open_again().await.unwrap().close().await;
}

on_both_databases! {
    async fn another_outcome_replaces_a_void_one(db) {
        let job = voided(&db).await;
        sign(&db, &first_job(), 0, b"y").await;

        assert_eq!(doubts(&db, job).await, (0, 0));
        assert_eq!(void_counts(&db, job).await, (1, 1));
    }

    async fn a_void_outcome_that_is_signed_again_is_disproved_until_the_referee_upholds_it(db) {
        let job = voided(&db).await;
        sign(&db, &first_job(), 0, b"x").await;
        assert_eq!(disproved(&db, job).await, 1);
        assert_eq!(void_counts(&db, job).await, (0, 0), "nothing was replaced");
        assert_eq!(open(&db, job).await, [(0, ReviewState::Disputed)]);

        db.store.refutations_lift_all(&db.lease().await).await.unwrap();
        change(&db, job, 0, ReviewChange::Unresolved).await;
        assert_eq!(disproved(&db, job).await, 1);

        uphold(&db, job, 0).await;
        assert_eq!(doubts(&db, job).await, (0, 0));
        assert!(review(&db, job, 0).await.upheld);
        assert_eq!(restore(&db, job).await, [], "its signers were right");
    }

    async fn a_void_outcome_is_disproved_in_other_jobs_that_compute_the_same_from_that_input(db) {
        voided(&db).await;
        let same = sharing(2, 2, ReuseMode::Fresh);
        let other = Job { args: vec![b"other".to_vec()], ..sharing(3, 2, ReuseMode::Fresh) };

        for (job, expected) in [(same, 1), (other, 0)] {
            let id = db.submit(&job).await;
            db.store_all().await;
            for task in 0..2 {
                sign(&db, &job, task, b"x").await;
            }
            assert_eq!(disproved(&db, id).await, expected);
        }
    }

    async fn only_the_unban_of_a_signer_clears_a_void_outcome(db) {
        let job = voided(&db).await;
        sign(&db, &first_job(), 0, b"x").await;

        assert_eq!(unban(&db, 3).await, 0);
        assert_eq!(disproved(&db, job).await, 1);

        assert_eq!(unban(&db, 1).await, 1);
        assert_eq!(doubts(&db, job).await, (0, 0));

        let later = sharing(2, 1, ReuseMode::Fresh);
        let id = db.submit(&later).await;
        db.store_all().await;
        sign(&db, &later, 0, b"x").await;
        assert_eq!(doubts(&db, id).await, (0, 0));
    }

    async fn refutations_are_restored_once_and_an_unban_ends_their_dispute(db) {
        let job = voided(&db).await;
        let restored = restore(&db, job).await;
        assert_eq!(restored.iter().map(|one| one.key).collect::<Vec<_>>(), [key(1), key(2)]);
        assert_eq!(restore(&db, job).await, []);
        assert_eq!(doubts(&db, job).await, (1, 1), "they have signed task 1 too");
        let node = db.store.node_get(key(1)).await.unwrap().unwrap();
        assert_eq!((node.refutations, node.refuted_in), (1, Some(job)));
        assert!(open(&db, job).await.contains(&(0, ReviewState::Disputed)));

        unban(&db, 1).await;
        assert_eq!(doubts(&db, job).await, (1, 0));
        assert_eq!(open(&db, job).await, [(1, ReviewState::LacksVotes)]);
        let node = db.store.node_get(key(1)).await.unwrap().unwrap();
        assert_eq!((node.refutations, node.unbanned_at_ms), (0, Some(NOW)));

        unban(&db, 2).await;
        assert_eq!(doubts(&db, job).await, (0, 0));
        assert_eq!(open(&db, job).await, []);
    }

    async fn the_upgrade_disproves_a_repeated_outcome_unless_a_signer_was_unbanned(db) {
        let job = voided(&db).await;
        sign(&db, &first_job(), 0, b"x").await;
        upgrade_with_repeated_outcome(&db).await;
        assert_eq!(disproved(&db, job).await, 1);
        assert_eq!(open(&db, job).await, [(0, ReviewState::Disputed)]);

        let detail = format!("{} banned=false: a faulty referee", key(2));
        db.store.audit("admin", "node.ban", &detail, NOW).await.unwrap();
        upgrade_with_repeated_outcome(&db).await;
        assert_eq!(doubts(&db, job).await, (0, 0));
    }

    async fn a_job_that_ends_during_its_repair_has_that_end_and_does_not_run_again(db) {
        let job = voided(&db).await;
        assert_eq!(db.record(job).await.stage, JobStage::Running);

        db.end(job, JobEnd::Stopped).await;
        assert_eq!(db.record(job).await.stage, JobStage::Stopped);
        assert_eq!(obstacle(&db, job).await, Some(Obstacle::JobStopped));

        void(&db, job, 1).await;
        assert_eq!(db.record(job).await.stage, JobStage::Stopped);
    }

    async fn a_job_that_has_reached_its_limit_on_failures_is_repaired(db) {
        let job = db.running_job("failing", 1).await;
        let lease = db.lease().await;
        let reason = Some(JobReason::TooManyFailures.words());
        db.store.job_close(&lease, job, &JobEnd::Stopped, reason, NOW).await.unwrap();
        db.store_all().await;
        change(&db, job, 0, ReviewChange::Disputed(Vec::new())).await;

        assert_eq!(db.store.repairs_due(NOW).await.unwrap(), [job]);
    }

    async fn of_a_deleted_job_only_the_results_that_another_job_has_taken_are_repaired(db) {
        let job = finished(&db, 1, 2, b"x").await;
        let taker = db.submit(&sharing(2, 2, ReuseMode::Full)).await;
        db.store_all().await;
        assert_eq!(db.take(taker, job, [1]).await, 1);
        for task in 0..2 {
            change(&db, job, task, ReviewChange::Disputed(Vec::new())).await;
        }

        db.execute("UPDATE jobs SET blobs_deleted = 1 WHERE state = 'complete'").await;
        assert_eq!(obstacle(&db, job).await, None);
        assert_eq!(open(&db, job).await, [(1, ReviewState::Disputed)]);

        db.execute("UPDATE jobs SET blobs_deleted = 1").await;
        assert_eq!(obstacle(&db, job).await, Some(Obstacle::InputsDeleted));
    }
}
