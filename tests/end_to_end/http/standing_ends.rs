//! What keeps a standing job from going on: its time, a late cancel, and a withdrawn program.

use super::programs::withdrawal;
use super::standing_jobs::{post, published_as, signed_cancel, standing_job, until};
use super::standing_outputs::{correct, nth_run};
use super::standing_runs::{complete, decide, end, run_once, users};
use super::table_lock::TableLock;
use platform::clock::Clock;
use shared::api::problem::ProblemCode;
use shared::api::standing_jobs::{
    StandingJobEnd, StandingJobProblem, StandingJobState, StandingJobView,
};
use shared::standing_job::StandingJob;
use tests::server::TestServer;

#[tokio::test]
async fn a_standing_job_ends_when_its_time_is_over() {
    let clock = Clock::manual(Clock::System.now());
    let server = TestServer::builder().clock(clock).start().await;
    let (ann, first, bob, program) = users(&server).await;
    let standing = StandingJob {
        until_ms: server.clock.now().plus(60_000),
        ..standing_job(&server, &bob, &program, first.id(&ann))
    };
    let id = run_once(&server, &bob, &standing, &[b"one", b"two"]).await;
    server.clock.advance(60_000);
    ann.publish_version(&first.next(&ann, &[b"three"])).await;
    let view = until(&bob, id, "its end", |view| view.end.is_some()).await;
    assert_eq!((view.end, view.runs), (Some(StandingJobEnd::Until), 1));
    assert_eq!((view.state, view.problem), (StandingJobState::Ended, None));
}

#[tokio::test]
async fn a_cancel_after_the_last_run_withdraws_the_right_to_publish() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let standing = StandingJob {
        runs: 1,
        publishes: Some(published_as("letters")),
        ..standing_job(&server, &bob, &program, first.id(&ann))
    };
    let id = post(&bob, &standing).await.standing_id;
    let run = nth_run(&bob, id, 1).await;
    complete(&server, &bob, run, &[b"one", b"two"]).await;
    until(&bob, id, "its end", |view| {
        view.end == Some(StandingJobEnd::Runs)
    })
    .await;

    let path = format!("orders/{id}/cancel");
    let view: StandingJobView = bob.post(&path, &signed_cancel(&bob, id)).await.ok();
    assert_eq!(view.end, Some(StandingJobEnd::Cancelled));
    correct(&server, &bob, run, b"one", b"v").await;
    let view: StandingJobView = bob.get(&format!("orders/{id}")).await.ok();
    assert_eq!(
        view.end,
        Some(StandingJobEnd::Cancelled),
        "it is not open again"
    );
    assert_eq!(view.newest_runs[0].published, Some(1));
    let again = bob.post(&path, &signed_cancel(&bob, id)).await;
    assert_eq!(again.code(), ProblemCode::JobEnded);
}

#[tokio::test]
async fn a_standing_job_whose_program_is_withdrawn_is_blocked() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let standing = standing_job(&server, &bob, &program, first.id(&ann));
    let id = run_once(&server, &bob, &standing, &[b"one", b"two"]).await;
    let request = withdrawal(&bob, "1.0.0", "it counts wrong");
    let withdrawn = bob.post("programs/nothing@1.0.0/withdraw", &request).await;
    assert_eq!(withdrawn.status, 200);
    server.until_stored().await;
    ann.publish_version(&first.next(&ann, &[b"three"])).await;
    let view = until(&bob, id, "the problem", |view| view.problem.is_some()).await;
    assert_eq!(view.problem, Some(StandingJobProblem::ProgramWithdrawn));
    assert_eq!((view.state, view.runs), (StandingJobState::Blocked, 1));
}

mod postgres {
    use super::*;

    #[tokio::test]
    async fn no_run_begins_if_the_time_ends_while_the_newest_version_is_looked_up() {
        let clock = Clock::manual(Clock::System.now());
        let server = TestServer::builder().clock(clock).on_postgres();
        let server = server.start().await;
        let (ann, first, bob, program) = users(&server).await;
        let standing = StandingJob {
            until_ms: server.clock.now().plus(60_000),
            ..standing_job(&server, &bob, &program, first.id(&ann))
        };
        let id = post(&bob, &standing).await.standing_id;
        let run = nth_run(&bob, id, 1).await;
        ann.publish_version(&first.next(&ann, &[b"three"])).await;
        decide(&server, &bob, run, &[b"one", b"two"]).await;
        // The run ends between two rounds of the engine. So the engine's next query of `sources` is for
        // the newest version, and not for an event.
        let mut next_round = TableLock::take(&server, "orders").await;
        next_round.until_waited_for().await;
        end(&server, run).await;
        let mut sources = TableLock::take(&server, "sources").await;
        next_round.release().await;
        sources.until_waited_for().await;
        server.clock.advance(60_000);
        sources.release().await;
        let is_decided = |view: &StandingJobView| view.end.is_some() || view.runs > 1;
        let view = until(&bob, id, "its end", is_decided).await;
        assert_eq!((view.end, view.runs), (Some(StandingJobEnd::Until), 1));
    }
}
