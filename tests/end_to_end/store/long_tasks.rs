//! Saved seats of long tasks.

use crate::store::fixture::{NOW, on_both_databases};
use coordinator::store::{Commit, JobEnd, LongTaskRecord};
use shared::ids::JobId;
use std::ops::Range;

fn change(job: JobId, tasks: Range<u32>, body: Option<&str>) -> Commit {
    let changes = tasks.map(|task| ((job, task), body.map(str::to_owned)));
    Commit {
        long_tasks: changes.collect(),
        ..Commit::default()
    }
}

on_both_databases! {
    async fn long_tasks_are_saved_replaced_and_deleted_by_commits(db) {
        let (lease, job) = (db.lease().await, db.running_job("job", 100).await);
        let other = db.running_job("other", 1).await;
        for commit in [
            change(job, 0..75, Some("old")),
            change(other, 0..1, Some("other")),
            change(job, 74..75, Some("new")),
            change(job, 0..73, None),
        ] {
            db.store.commit_decisions(&lease, &commit, NOW).await.unwrap();
        }
        db.end(other, JobEnd::Stopped).await;
        let record = |job, task, body: &str, is_job_running| {
            LongTaskRecord { job, task, body: body.to_owned(), is_job_running }
        };
        let expected = [
            record(job, 73, "old", true),
            record(job, 74, "new", true),
            record(other, 0, "other", false),
        ];
        assert_eq!(db.store.long_tasks().await.unwrap(), expected);
    }
}
