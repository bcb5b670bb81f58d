//! Which outputs standing jobs publish: after corrections, after failures, and along a chain.

use super::standing_jobs::{open_source, post, published_as, publishing, standing_job, until};
use super::standing_runs::{begun, complete, end, has_settled, run_once, users, voters};
use coordinator::store::{Contradicted, JobEnd, Voided};
use platform::clock::Clock;
use shared::api::jobs::JobView;
use shared::api::sources::SourceView;
use shared::api::standing_jobs::{
    StandingJobEnd, StandingJobProblem, StandingJobState, StandingJobView,
};
use shared::ids::{Digest, JobId, StandingJobId};
use shared::standing_job::StandingJob;
use tests::server::TestServer;
use tests::user::TestUser;

/// Waits until the `number`th run has begun.
pub(super) async fn nth_run(user: &TestUser, id: StandingJobId, number: u32) -> JobId {
    let view = until(user, id, "a run", |view| view.runs == number).await;
    view.newest_runs[0].job_id
}

/// Makes the result of a run's first task void, and decides the task again with `output`.
pub(super) async fn correct(
    server: &TestServer,
    user: &TestUser,
    run: JobId,
    input: &[u8],
    output: &[u8],
) {
    server.until_stored().await;
    let store = &server.store;
    let decision = store.decision_get(run, 0).await.expect("the store works");
    let cert = decision.expect("the task is decided").entry;
    let contradicted = Contradicted {
        job: run,
        task: 0,
        cert: &cert,
    };
    let void = |_| b"void".to_vec();
    let voided = store.certificate_void(&server.lease, contradicted, void, server.clock.now());
    let voided = voided.await.expect("the store works");
    assert!(matches!(voided, Voided::Declared { .. }));
    let job: JobView = user.get(&format!("jobs/{run}")).await.ok();
    let voters = voters(server, &job).await;
    voters.accept(0, input, output, None).await;
    end(server, run).await;
}

#[tokio::test]
async fn a_correction_does_not_replace_what_the_next_standing_job_has_published() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let once = |version| StandingJob {
        runs: 1,
        publishes: Some(published_as("letters")),
        ..standing_job(&server, &bob, &program, version)
    };
    let has_ended = |view: &StandingJobView| view.end == Some(StandingJobEnd::Runs);
    let old = post(&bob, &once(first.id(&ann))).await.standing_id;
    let old_run = nth_run(&bob, old, 1).await;
    complete(&server, &bob, old_run, &[b"one", b"two"]).await;
    until(&bob, old, "the end of the old one", has_ended).await;

    let second = first.next(&ann, &[b"five", b"six"]);
    ann.publish_version(&second).await;
    let new = post(&bob, &once(second.id(&ann))).await.standing_id;
    let new_run = nth_run(&bob, new, 1).await;
    complete(&server, &bob, new_run, &[b"five", b"six"]).await;
    until(&bob, new, "the end of the new one", has_ended).await;

    for output in [b"v", b"w"] {
        correct(&server, &bob, old_run, b"one", output).await;
        until(&bob, old, "the end after a correction", has_ended).await;
        let letters: SourceView = bob.get("sources/letters").await.ok();
        assert_eq!(letters.version.made_by, Some(new_run));
    }
}

#[tokio::test]
async fn a_correction_is_published_after_runs_that_published_nothing() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let standing = publishing(&server, &bob, &program, first.id(&ann), "letters");
    let id = run_once(&server, &bob, &standing, &[b"one", b"two"]).await;
    let published = nth_run(&bob, id, 1).await;

    let second = first.next(&ann, &[b"three"]);
    ann.publish_version(&second).await;
    let run = nth_run(&bob, id, 2).await;
    let voters = voters(&server, &begun(&bob, run).await).await;
    voters.exit(0, b"three", 1, b"no such word").await;
    end(&server, run).await;
    let has_failed =
        |view: &StandingJobView| view.problem == Some(StandingJobProblem::Failed { tasks: 1 });
    until(&bob, id, "a failed task", has_failed).await;

    ann.publish_version(&second.next(&ann, &[b"four"])).await;
    let run = nth_run(&bob, id, 3).await;
    begun(&bob, run).await;
    let (store, now) = (&server.store, server.clock.now());
    let expiring = store.job_close(&server.lease, run, &JobEnd::Expired, None, now);
    assert!(expiring.await.unwrap().is_some());
    let has_expired =
        |view: &StandingJobView| view.problem == Some(StandingJobProblem::RunUnfinished);
    let view = until(&bob, id, "an expired run", has_expired).await;
    assert_eq!(view.state, StandingJobState::Waiting);

    correct(&server, &bob, published, b"one", b"v").await;
    let is_corrected = |view: &StandingJobView| view.newest_runs[2].published == Some(2);
    until(&bob, id, "the corrected outputs", is_corrected).await;
    let chunk = format!("blobs/{}?source=letters@2", Digest::of(b"v"));
    assert_eq!(server.anyone().get(&chunk).await.body, b"v");
}

#[tokio::test]
async fn a_standing_job_does_not_end_before_its_last_outputs_are_published() {
    let clock = Clock::manual(Clock::System.now());
    let server = TestServer::builder().clock(clock).start().await;
    let (ann, first, bob, program) = users(&server).await;
    let letters = open_source("letters", &[b"a"]);
    bob.publish_version(&letters).await;
    let standing = StandingJob {
        runs: 1,
        publishes: Some(published_as("letters")),
        ..standing_job(&server, &bob, &program, first.id(&ann))
    };
    let id = post(&bob, &standing).await.standing_id;
    let run = nth_run(&bob, id, 1).await;
    let down = letters.next(&bob, &[]);
    bob.publish_version(&down).await;
    complete(&server, &bob, run, &[b"one", b"two"]).await;
    let view = until(&bob, id, "the problem", |view| view.problem.is_some()).await;
    let problem = view.problem;
    assert!(matches!(
        problem,
        Some(StandingJobProblem::NotPublished { .. })
    ));

    let again = down.next(&bob, &[b"b"]).with(|source| source.keep = 5);
    bob.publish_version(&again).await;
    server.clock.advance(60_000);
    let view = until(&bob, id, "its end", |view| view.end.is_some()).await;
    assert_eq!((view.end, view.problem), (Some(StandingJobEnd::Runs), None));
    let letters: SourceView = bob.get("sources/letters").await.ok();
    assert_eq!(letters.version.made_by, Some(run));
}

#[tokio::test]
async fn a_chain_of_two_standing_jobs_computes_only_what_has_changed() {
    let server = TestServer::start().await;
    let (ann, _, bob, program) = users(&server).await;
    let words: [&[u8]; 5] = [b"ant", b"bee", b"cat", b"dog", b"eel"];
    let first = open_source("words", &words);
    ann.publish_version(&first).await;
    let stage = |version, name: &str| publishing(&server, &bob, &program, version, name);
    let letters = run_once(&server, &bob, &stage(first.id(&ann), "letters"), &words).await;
    let read: SourceView = bob.get("sources/letters").await.ok();
    let copies = stage(read.version.source_id, "copies");
    let copies = run_once(&server, &bob, &copies, &words.map(|word| &word[..1])).await;

    let edited: [&[u8]; 5] = [b"ant", b"bee", b"fox", b"dog", b"eel"];
    ann.publish_version(&first.next(&ann, &edited)).await;
    for (id, inputs) in [(letters, edited), (copies, edited.map(|word| &word[..1]))] {
        let run = nth_run(&bob, id, 2).await;
        complete(&server, &bob, run, &inputs).await;
        until(&bob, id, "the second run", |view| has_settled(view, 2)).await;
        let view: StandingJobView = bob.get(&format!("orders/{id}")).await.ok();
        let run = &view.newest_runs[0];
        // Two tasks are computed: the edited one, and one that checks an earlier result.
        assert_eq!((run.task_count, run.taken), (5, 3));
        assert_eq!((run.version, run.published), (2, Some(2)));
    }
    let chunk = format!("blobs/{}?source=copies@2", Digest::of(b"f"));
    assert_eq!(server.anyone().get(&chunk).await.body, b"f");
}
