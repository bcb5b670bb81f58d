//! The priority of a job: where it comes from, and until when it can be changed.

use super::standing_jobs::{body, standing_job, until};
use super::standing_runs::users;
use serde_json::json;
use shared::api::jobs::{JobSubmitted, JobView, Priority, SetPriority, SubmitJob};
use shared::api::problem::ProblemCode;
use shared::api::standing_jobs::{PostStandingJob, StandingJobPosted};
use shared::api::tokens::Scope;
use shared::ids::JobId;
use tests::user::{JobBuilder, TestUser};

async fn submit(user: &TestUser, job: &JobBuilder, priority: Option<Priority>) -> JobId {
    let request = SubmitJob {
        priority,
        ..job.body(user)
    };
    let submitted: JobSubmitted = user.post("jobs", &request).await.ok();
    submitted.job_id
}

async fn priority_of(user: &TestUser, id: JobId) -> Priority {
    let view: JobView = user.get(&format!("jobs/{id}")).await.ok();
    view.priority
}

on_both_databases! {
    async fn a_job_has_its_last_priority_and_reruns_inherit_it(server) {
        let (ann, program) = server.publisher().await;
        let plain = submit(&ann, &JobBuilder::range(&program, 0, 1, 1), None).await;
        assert_eq!(priority_of(&ann, plain).await, Priority::Normal);
        let job = JobBuilder::range(&program, 0, 2, 1);
        let id = submit(&ann, &job, Some(Priority::Low)).await;
        assert_eq!(priority_of(&ann, id).await, Priority::Low);

        let path = format!("jobs/{id}/priority");
        let high = SetPriority { priority: Priority::High };
        assert_eq!(ann.post(&path, &high).await.ok::<JobView>().priority, Priority::High);
        // Clients submit a job again while they upload its inputs.
        submit(&ann, &job, Some(Priority::Low)).await;
        assert_eq!(priority_of(&ann, id).await, Priority::High);
        let unknown = ann.post(&path, &json!({"priority": "urgent"})).await;
        assert_eq!(unknown.code(), ProblemCode::InvalidRequest);

        server.until_stored().await;
        let inheriting = submit(&ann, &job.again(&ann, &[0]), None).await;
        assert_eq!(priority_of(&ann, inheriting).await, Priority::High);
        let own = submit(&ann, &job.again(&ann, &[1]), Some(Priority::Normal)).await;
        assert_eq!(priority_of(&ann, own).await, Priority::Normal);

        let admin = server.token(&[Scope::Admin]).await;
        let stopped = admin.post(&format!("jobs/{id}/cancel"), &json!({})).await;
        assert_eq!(stopped.status, 200);
        assert_eq!(ann.post(&path, &high).await.code(), ProblemCode::JobEnded);
    }

    async fn the_runs_of_a_standing_job_begin_with_its_priority(server) {
        let (ann, first, bob, program) = users(&server).await;
        let standing = standing_job(&server, &bob, &program, first.id(&ann));
        let request = PostStandingJob {
            priority: Some(Priority::Low),
            ..body(&bob, &standing)
        };
        let posted: StandingJobPosted = bob.post("orders", &request).await.ok();
        let view = until(&bob, posted.standing_id, "the first run", |view| view.runs == 1).await;
        assert_eq!(view.priority, Priority::Low);
        assert_eq!(priority_of(&bob, view.newest_runs[0].job_id).await, Priority::Low);
    }
}
