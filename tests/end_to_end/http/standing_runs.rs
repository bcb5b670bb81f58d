//! Runs of standing jobs, and what is published of them. Tests decide the tasks in the volunteers'
//! place.

use super::standing_jobs::{
    body, open_source, post, published_as, publishing, standing_job, until,
};
use coordinator::store::{Contradicted, JobEnd, Voided};
use reqwest::Method;
use shared::api::chain::ChainView;
use shared::api::jobs::{JobState, JobView, ResultsPage};
use shared::api::sources::SourceView;
use shared::api::standing_jobs::{
    StandingJobEnd, StandingJobPosted, StandingJobProblem, StandingJobState, StandingJobView,
};
use shared::api::status::Submitters;
use shared::api::tokens::Scope;
use shared::ids::{Digest, JobId, StandingJobId};
use shared::job::SignedJob;
use shared::standing_job::StandingJob;
use std::collections::BTreeSet;
use std::time::Duration;
use tests::decided::Voters;
use tests::programs::{self, Program};
use tests::server::TestServer;
use tests::user::{TestUser, VersionBuilder};

/// Ann's source `air`, and Bob with a program.
pub(super) async fn users(server: &TestServer) -> (TestUser, VersionBuilder, TestUser, Program) {
    let (ann, bob) = (server.submitter(), server.submitter());
    let first = open_source("air", &[b"one", b"two"]);
    ann.publish_version(&first).await;
    let program = programs::nothing("nothing", "1.0.0");
    bob.publish(&program).await;
    (ann, first, bob, program)
}

/// A run that has looked for earlier results.
pub(super) async fn begun(user: &TestUser, run: JobId) -> JobView {
    let path = format!("jobs/{run}");
    let begun = async {
        loop {
            let view: JobView = user.get(&path).await.ok();
            if view.reuse.is_some() {
                return view;
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    let begun = tokio::time::timeout(Duration::from_mins(1), begun);
    begun.await.expect("it looks for results")
}

/// The volunteers of a run.
pub(super) async fn voters<'a>(server: &'a TestServer, run: &JobView) -> Voters<'a> {
    let signed = SignedJob::decode(server.chain, &run.job);
    Voters::of(server, signed.expect("the server makes valid runs")).await
}

/// Decides the tasks that have taken no earlier result. Each output is the first letter of the
/// input. Then the run ends.
pub(super) async fn complete(server: &TestServer, user: &TestUser, run: JobId, inputs: &[&[u8]]) {
    decide(server, user, run, inputs).await;
    end(server, run).await;
}

/// As [`complete`], but the run does not end.
pub(super) async fn decide(server: &TestServer, user: &TestUser, run: JobId, inputs: &[&[u8]]) {
    let voters = voters(server, &begun(user, run).await).await;
    let decided: ResultsPage = user.get(&format!("jobs/{run}/results")).await.ok();
    let decided: BTreeSet<u32> = decided.results.iter().map(|one| one.task).collect();
    for (task, input) in (0..).zip(inputs) {
        if !decided.contains(&task) {
            voters.accept(task, input, &input[..1], None).await;
        }
    }
}

/// Ends a run whose tasks are decided. One that took all results has ended by itself.
pub(super) async fn end(server: &TestServer, run: JobId) {
    let (store, lease, now) = (&server.store, &server.lease, server.clock.now());
    let ending = store.job_close(lease, run, &JobEnd::Complete, None, now);
    ending.await.expect("the store works");
    server.until_stored().await;
}

/// Posts a standing job and completes its first run.
pub(super) async fn run_once(
    server: &TestServer,
    user: &TestUser,
    standing: &StandingJob,
    inputs: &[&[u8]],
) -> StandingJobId {
    let id = post(user, standing).await.standing_id;
    let view = until(user, id, "the first run", |view| view.runs == 1).await;
    complete(server, user, view.newest_runs[0].job_id, inputs).await;
    until(user, id, "its end", |view| has_settled(view, 1)).await;
    id
}

/// Whether the newest run is the `number`th one and is over.
pub(super) fn has_settled(view: &StandingJobView, number: u32) -> bool {
    view.runs == number && view.state == StandingJobState::Waiting
}

#[tokio::test]
async fn the_newest_version_is_run_once_the_last_run_has_ended() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let standing = StandingJob {
        runs: 2,
        ..standing_job(&server, &bob, &program, first.id(&ann))
    };
    let id = post(&bob, &standing).await.standing_id;
    let anyone = server.anyone();
    let view = until(&anyone, id, "the first run", |view| view.runs == 1).await;
    let run = &view.newest_runs[0];
    assert_eq!((run.version, run.state), (1, JobState::Running));
    assert_eq!(view.state, StandingJobState::Running);
    let earlier = run.job_id;

    let second = first.next(&ann, &[b"two", b"three"]);
    ann.publish_version(&second).await;
    let third = second.next(&ann, &[b"four", b"one", b"two"]);
    ann.publish_version(&third).await;
    complete(&server, &bob, earlier, &[b"one", b"two"]).await;
    let view = until(&anyone, id, "the second run", |view| view.runs == 2).await;
    let run = &view.newest_runs[0];
    assert_eq!(run.version, 3, "the second version is left out");
    let job = begun(&bob, run.job_id).await;
    assert_eq!(job.standing, Some(id));
    let taken = job.reuse.unwrap().taken;
    assert!(taken >= 1);

    // What was taken comes with the job that has computed it.
    let results: ResultsPage = bob.get(&format!("jobs/{}/results", run.job_id)).await.ok();
    assert_eq!(results.results.len(), taken as usize);
    for result in &results.results {
        let job = result.earlier_job.as_ref().unwrap();
        assert_eq!(JobId(Digest::of(job).0), earlier);
    }
    complete(&server, &bob, run.job_id, &[b"four", b"one", b"two"]).await;
    let ended = until(&anyone, id, "its end", |view| view.end.is_some()).await;
    assert_eq!(ended.end, Some(StandingJobEnd::Runs));
    assert_eq!((ended.runs, ended.newest_runs.len()), (2, 2));
    assert_eq!(ended.newest_runs[0].taken, taken);
    let metrics = anyone.ask_target(Method::GET, "/metrics").send().await;
    let metrics = String::from_utf8(metrics.body).unwrap();
    for line in [
        "manyhands_standing_jobs{state=\"ended\"} 1",
        "manyhands_results_taken_total ",
    ] {
        assert!(metrics.contains(line), "{line}: {metrics}");
    }

    ann.publish_version(&third.next(&ann, &[b"five"])).await;
    let other = StandingJob {
        runs: 1,
        ..standing
    };
    let other = post(&bob, &other).await.standing_id;
    until(&anyone, other, "a run of another one", |view| {
        view.runs == 1
    })
    .await;
    let ended: StandingJobView = anyone.get(&format!("orders/{id}")).await.ok();
    assert_eq!(ended.runs, 2, "none follows the end");
}

#[tokio::test]
async fn outputs_are_published_when_they_are_new_and_again_when_one_was_wrong() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let standing = publishing(&server, &bob, &program, first.id(&ann), "letters");
    let id = run_once(&server, &bob, &standing, &[b"one", b"two"]).await;
    let anyone = server.anyone();
    let view: StandingJobView = anyone.get(&format!("orders/{id}")).await.ok();
    let run = view.newest_runs[0].job_id;
    assert_eq!(view.newest_runs[0].published, Some(1));
    let letters: SourceView = anyone.get("sources/letters").await.ok();
    let version = &letters.version;
    assert_eq!((letters.owner_key, version.chunk_count), (bob.key(), 2));
    assert_eq!(version.made_by, Some(run));
    assert_eq!(version.title, "Title of letters");
    let job: JobView = bob.get(&format!("jobs/{run}")).await.ok();
    assert_eq!(letters.made_with, Some(job.job));
    let chunk = format!("blobs/{}?source=letters", Digest::of(b"o"));
    assert_eq!(anyone.get(&chunk).await.body, b"o");

    let second = first.next(&ann, &[b"oven", b"tea"]);
    ann.publish_version(&second).await;
    let view = until(&anyone, id, "the second run", |view| view.runs == 2).await;
    let run = view.newest_runs[0].job_id;
    complete(&server, &bob, run, &[b"oven", b"tea"]).await;
    let view = until(&anyone, id, "equal outputs", |view| has_settled(view, 2)).await;
    assert_eq!(view.newest_runs[0].published, None);

    let store = &server.store;
    let cert = store.decision_get(run, 0).await.unwrap().unwrap().entry;
    let contradicted = Contradicted {
        job: run,
        task: 0,
        cert: &cert,
    };
    let void = |_| b"void".to_vec();
    let now = server.clock.now();
    let voided = store.certificate_void(&server.lease, contradicted, void, now);
    assert!(matches!(voided.await.unwrap(), Voided::Declared { .. }));
    let job: JobView = bob.get(&format!("jobs/{run}")).await.ok();
    let voters = voters(&server, &job).await;
    voters.accept(0, b"oven", b"v", None).await;
    end(&server, run).await;
    let is_corrected = |view: &StandingJobView| view.newest_runs[0].published == Some(2);
    until(&anyone, id, "the corrected outputs", is_corrected).await;
    let chunk = format!("blobs/{}?source=letters@2", Digest::of(b"v"));
    assert_eq!(anyone.get(&chunk).await.body, b"v");
}

#[tokio::test]
async fn a_standing_job_reads_what_another_one_publishes() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let common = bob.upload(b"common").await;
    let mut letters = standing_job(&server, &bob, &program, first.id(&ann));
    letters.publishes = Some(published_as("letters"));
    letters.job.common_sha256 = common;
    let letters = run_once(&server, &bob, &letters, &[b"one", b"two"]).await;
    let anyone = server.anyone();
    let read: SourceView = anyone.get("sources/letters").await.ok();
    let copies = publishing(&server, &bob, &program, read.version.source_id, "copies");
    let copies = run_once(&server, &bob, &copies, &[b"o", b"t"]).await;

    for name in ["air", "letters", "copies"] {
        let chain: ChainView = anyone.get(&format!("sources/{name}/chain")).await.ok();
        let sources = chain.sources.iter().map(|source| source.name.as_str());
        let sources: Vec<&str> = sources.collect();
        assert_eq!(sources, ["air", "copies", "letters"], "from {name}");
        let found = chain
            .standing_jobs
            .iter()
            .map(|standing| standing.standing_id);
        let found: Vec<StandingJobId> = found.collect();
        assert_eq!(found, [letters, copies], "from {name}");
        assert!(!chain.cut);
    }
    let unknown = anyone.get("sources/unknown/chain").await;
    assert_eq!(unknown.status, 404);

    // Readers of the outputs need it to reduce them.
    for (source, status) in [("letters", 200), ("air", 404), ("copies", 404)] {
        let path = format!("blobs/{common}?source={source}");
        assert_eq!(anyone.get(&path).await.status, status, "{source}");
    }
}

#[tokio::test]
async fn a_run_with_a_failed_task_publishes_nothing() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let standing = publishing(&server, &bob, &program, first.id(&ann), "letters");
    let id = post(&bob, &standing).await.standing_id;
    let view = until(&bob, id, "a run", |view| view.runs == 1).await;
    let run = view.newest_runs[0].job_id;
    let voters = voters(&server, &begun(&bob, run).await).await;
    voters.accept(0, b"one", b"o", None).await;
    voters.exit(1, b"two", 1, b"no such word").await;
    end(&server, run).await;
    let view = until(&bob, id, "the problem", |view| view.problem.is_some()).await;
    assert_eq!(view.problem, Some(StandingJobProblem::Failed { tasks: 1 }));
    assert_eq!(view.state, StandingJobState::Waiting);
    assert_eq!(bob.get("sources/letters").await.status, 404);
}

#[tokio::test]
async fn a_standing_job_that_is_blocked_goes_on_when_the_reason_is_gone() {
    let server = TestServer::builder().submitters(Submitters::Approved);
    let server = server.start().await;
    let admin = server.token(&[Scope::Admin]).await;
    let (ann, bob) = (server.submitter(), server.submitter());
    let approve = async |user: &TestUser| {
        admin.approve(user.key()).await;
    };
    approve(&ann).await;
    approve(&bob).await;
    let first = open_source("air", &[b"one"]);
    ann.publish_version(&first).await;
    let program = programs::nothing("nothing", "1.0.0");
    bob.publish(&program).await;
    let mut standing = standing_job(&server, &bob, &program, first.id(&ann));
    standing.job.task_count = 1;
    // Once it is approved, a token posts it too.
    let writer = server.token(&[Scope::JobsWrite]).await;
    let posted: StandingJobPosted = writer.post("orders", &body(&bob, &standing)).await.ok();
    let id = posted.standing_id;
    let view = until(&bob, id, "the first run", |view| view.runs == 1).await;
    complete(&server, &bob, view.newest_runs[0].job_id, &[b"one"]).await;

    let is_blocked = |view: &StandingJobView| view.state == StandingJobState::Blocked;
    let second = first.next(&ann, &[b"two", b"three"]);
    ann.publish_version(&second).await;
    let view = until(&bob, id, "too many tasks", is_blocked).await;
    let too_many = StandingJobProblem::TooManyTasks { found: 2, most: 1 };
    assert_eq!(view.problem, Some(too_many.clone()));

    let revoked = admin.delete(&format!("admin/keys/{}", bob.key())).await;
    assert_eq!(revoked.status, 204);
    ann.publish_version(&second.next(&ann, &[b"four"])).await;
    let has_changed = |view: &StandingJobView| view.problem.as_ref() != Some(&too_many);
    let view = until(&bob, id, "a revoked key", has_changed).await;
    let words = format!("`manyhands key approve {}`", bob.key());
    assert!(
        matches!(&view.problem, Some(StandingJobProblem::Submitter { detail }) if detail.contains(&words)),
        "{view:?}"
    );
    approve(&bob).await;
    let goes_on = |view: &StandingJobView| view.runs == 2 && view.problem.is_none();
    let view = until(&bob, id, "the second run", goes_on).await;
    assert_eq!(view.newest_runs[0].version, 3);
}
