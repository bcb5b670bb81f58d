//! Standing jobs: what is taken, what is refused with which message, and who ends them. Their runs
//! are in `order_runs`.

use shared::api::Page;
use shared::api::jobs::{CancelJob, SubmitJob};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::sources::PublishSource;
use shared::api::standing_jobs::{
    PostStandingJob, StandingJobEnd, StandingJobPosted, StandingJobState, StandingJobView,
};
use shared::api::status::Submitters;
use shared::api::tokens::Scope;
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, JobId, SourceId, StandingJobId, UnixMs};
use shared::job::leaf::{Leaf, encode_list, input_root};
use shared::job::{Cancel, Input, Job, ReuseMode};
use shared::source::Reach;
use shared::standing_job::{PublishedAs, PublishedOutputs, Run, StandingJob};
use std::time::Duration;
use tests::programs::{self, Program};
use tests::server::TestServer;
use tests::user::{JobBuilder, TestUser, VersionBuilder};

/// Makes one part of a standing job wrong.
type Change = fn(&mut StandingJob);

/// The first version of a source that everybody may read.
pub(super) fn open_source(name: &str, chunks: &[&[u8]]) -> VersionBuilder {
    VersionBuilder::first(name, chunks).with(|source| source.reach = Reach::Everybody)
}

/// A standing job from this version on: within an hour ten runs of at most five tasks. Their
/// outputs are not published.
pub(super) fn standing_job(
    server: &TestServer,
    user: &TestUser,
    program: &Program,
    first: SourceId,
) -> StandingJob {
    let JobBuilder { job, .. } = JobBuilder::range(program, 0, 1, 1);
    StandingJob {
        runs: 10,
        until_ms: server.clock.now().plus(3_600_000),
        publishes: None,
        job: Job {
            submitter_key: user.key(),
            input: Input::Source { source: first },
            task_count: 5,
            input_root: Digest::NONE,
            reuse: ReuseMode::Full,
            ..job
        },
    }
}

/// Publishes outputs under this name, for everybody.
pub(super) fn published_as(name: &str) -> PublishedAs {
    PublishedAs {
        name: name.to_owned(),
        reach: Reach::Everybody,
        title: format!("Title of {name}"),
        about: "outputs of a test".to_owned(),
        keep: 5,
    }
}

/// A standing job that publishes its outputs as the source `name`.
pub(super) fn publishing(
    server: &TestServer,
    user: &TestUser,
    program: &Program,
    version: SourceId,
    name: &str,
) -> StandingJob {
    StandingJob {
        publishes: Some(published_as(name)),
        ..standing_job(server, user, program, version)
    }
}

/// The body that posts a standing job, which may break the rules.
pub(super) fn body(user: &TestUser, standing: &StandingJob) -> PostStandingJob {
    let mut signed = standing.encode(user.chain());
    let signature = user.secret().sign(&signed);
    signed.extend_from_slice(&signature.0);
    PostStandingJob {
        standing: signed,
        title: "a standing job of a test".to_owned(),
        priority: None,
        accept_doubt: None,
    }
}

pub(super) async fn post(user: &TestUser, standing: &StandingJob) -> StandingJobPosted {
    user.post("orders", &body(user, standing)).await.ok()
}

/// Waits until a standing job is like this.
pub(super) async fn until(
    user: &TestUser,
    id: StandingJobId,
    what: &str,
    is_so: impl Fn(&StandingJobView) -> bool,
) -> StandingJobView {
    let path = format!("orders/{id}");
    let mut last = None;
    let reached = async {
        loop {
            let view: StandingJobView = user.get(&path).await.ok();
            if is_so(&view) {
                return view;
            }
            last = Some(view);
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    let reached = tokio::time::timeout(Duration::from_mins(1), reached).await;
    reached.unwrap_or_else(|_| panic!("{what}: {last:?}"))
}

async fn refused(user: &TestUser, standing: &StandingJob) -> Problem {
    user.post("orders", &body(user, standing)).await.problem()
}

pub(super) fn signed_cancel(user: &TestUser, id: StandingJobId) -> CancelJob {
    let cancel = Cancel {
        job_id: JobId(id.0),
        time_ms: UnixMs(1),
    };
    CancelJob {
        cancel: Some(cancel.sign(user.chain(), user.secret())),
    }
}

/// Ann's source `air`, and Bob with a program.
async fn users(server: &TestServer) -> (TestUser, SourceId, TestUser, Program) {
    let (ann, bob) = (server.submitter(), server.submitter());
    let first = open_source("air", &[b"one", b"two"]);
    let first = ann.publish_version(&first).await.version.source_id;
    let program = programs::nothing("nothing", "1.0.0");
    bob.publish(&program).await;
    (ann, first, bob, program)
}

#[tokio::test]
async fn a_standing_job_begins_with_its_common_file_and_is_ended_by_its_submitter() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let mut standing = standing_job(&server, &bob, &program, first);
    standing.job.common_sha256 = Digest::of(b"common");
    let posted = post(&bob, &standing).await;
    assert_eq!(posted.standing_id, standing.id(server.chain));
    assert_eq!(posted.missing, Some(Digest::of(b"common")));
    assert_eq!(post(&bob, &standing).await, posted, "the same again");

    let id = posted.standing_id;
    let anyone = server.anyone();
    let view: StandingJobView = anyone.get(&format!("orders/{id}")).await.ok();
    assert_eq!((view.state, view.runs), (StandingJobState::Recording, 0));
    assert_eq!(
        (view.submitter_key, view.reads),
        (bob.key(), "air".to_owned())
    );
    assert_eq!(view.program, "nothing@1.0.0");
    assert_eq!((view.most_runs, view.until_ms), (10, standing.until_ms));
    bob.upload(b"common").await;
    assert_eq!(post(&bob, &standing).await.missing, None);
    until(&anyone, id, "it runs", |view| view.runs == 1).await;

    let own: Page<StandingJobView> = bob.get("orders").await.ok();
    assert_eq!(own.items.len(), 1);
    for (filter, count) in [("running", 1), ("ended", 0)] {
        let page: Page<StandingJobView> = bob.get(&format!("orders?state={filter}")).await.ok();
        assert_eq!(page.items.len(), count, "{filter}");
    }
    let others: Page<StandingJobView> = ann.get("orders").await.ok();
    assert!(others.items.is_empty());

    let path = format!("orders/{id}/cancel");
    let view: StandingJobView = bob.post(&path, &signed_cancel(&bob, id)).await.ok();
    assert_eq!(view.state, StandingJobState::Ended);
    assert_eq!(view.end, Some(StandingJobEnd::Cancelled));
    let again = bob.post(&path, &signed_cancel(&bob, id)).await;
    assert_eq!(again.code(), ProblemCode::JobEnded);
}

#[tokio::test]
async fn only_its_submitter_and_an_admin_end_a_standing_job() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let id = post(&bob, &standing_job(&server, &bob, &program, first)).await;
    let id = id.standing_id;
    let path = format!("orders/{id}/cancel");
    let nothing = CancelJob { cancel: None };
    let writer = server.token(&[Scope::JobsWrite]).await;
    let admin = server.token(&[Scope::Admin]).await;
    let of_another = signed_cancel(&bob, StandingJobId([1; 32]));
    for (user, body, code) in [
        (&ann, signed_cancel(&ann, id), ProblemCode::Forbidden),
        (&bob, nothing.clone(), ProblemCode::InvalidRequest),
        (&bob, of_another, ProblemCode::InvalidRequest),
        (&writer, nothing.clone(), ProblemCode::MissingScope),
    ] {
        assert_eq!(user.post(&path, &body).await.code(), code);
    }
    let view: StandingJobView = admin.post(&path, &nothing).await.ok();
    assert_eq!(view.end, Some(StandingJobEnd::Stopped));

    let unknown = format!("orders/{}", StandingJobId([1; 32]));
    for (user, path, code) in [
        (&ann, unknown.as_str(), ProblemCode::NotFound),
        (&ann, "orders/air", ProblemCode::InvalidRequest),
        (&ann, "orders?state=asleep", ProblemCode::InvalidRequest),
        (&ann, "orders?page_token=AA", ProblemCode::NotFound),
        (&server.anyone(), "orders", ProblemCode::Unauthenticated),
    ] {
        assert_eq!(user.get(path).await.code(), code, "{path}");
    }
}

#[tokio::test]
async fn a_standing_job_that_breaks_a_rule_is_refused_with_the_rule() {
    let server = TestServer::builder().limits(|limits| limits.tasks = 100);
    let server = server.start().await;
    let (ann, first, bob, program) = users(&server).await;
    let own = ann.publish_source("diary", &[b"one"]).await;
    let standing = standing_job(&server, &bob, &program, first);
    let invalid = ProblemCode::JobInvalid;
    let cases: [(Change, ProblemCode, &str); 12] = [
        (|it| it.runs = 0, invalid, "runs is 0"),
        (|it| it.until_ms = UnixMs(1), invalid, "has passed"),
        (
            |it| it.until_ms = UnixMs(9_000_000_000_000),
            invalid,
            "more than 365 days",
        ),
        (
            |it| it.job.reuse = ReuseMode::Never,
            invalid,
            "shares results",
        ),
        (|it| it.job.input = Input::Chunks, invalid, "reads a source"),
        (|it| it.job.args.clear(), invalid, "with all defaults"),
        (
            |it| it.job.task_count = 101,
            ProblemCode::NotOffered,
            "task_count is 101",
        ),
        (
            |it| it.job.module_sha256 = Digest([1; 32]),
            ProblemCode::UnknownProgram,
            "no program with module",
        ),
        (
            |it| {
                it.job.input = Input::Source {
                    source: SourceId([1; 32]),
                };
            },
            ProblemCode::NotOffered,
            "no data with the version 0101",
        ),
        (
            |it| it.publishes = Some(published_as("air")),
            ProblemCode::NameTaken,
            "the name air belongs to",
        ),
        (
            |it| it.publishes = Some(published_as("Counts")),
            invalid,
            "publishes is",
        ),
        (
            |it| {
                it.publishes = Some(published_as("counts"));
                it.publishes.as_mut().unwrap().about = "\u{202e}".to_owned();
            },
            invalid,
            "U+202E",
        ),
    ];
    for (change, code, words) in cases {
        let mut changed = standing.clone();
        change(&mut changed);
        let problem = refused(&bob, &changed).await;
        assert_eq!(problem.code, code, "{problem:?}");
        assert!(problem.detail.contains(words), "{words}: {problem:?}");
        assert!(problem.errors.iter().all(|one| one.pointer == "/order"));
    }
    let mut unreadable = standing.clone();
    unreadable.job.input = Input::Source {
        source: own.version.source_id,
    };
    let problem = refused(&bob, &unreadable).await;
    assert_eq!(problem.code, ProblemCode::Forbidden);
    assert!(problem.detail.contains("`manyhands source ask diary`"));

    let posted = body(&bob, &standing);
    let problem = ann.post("orders", &posted).await.problem();
    assert!(problem.detail.contains("signed by"), "{problem:?}");
    let mut tampered = posted.clone();
    tampered.standing[60] ^= 1;
    assert_eq!(bob.post("orders", &tampered).await.code(), invalid);
    let titled = PostStandingJob {
        title: "a\nb".to_owned(),
        ..posted
    };
    assert_eq!(bob.post("orders", &titled).await.code(), invalid);
    post(&bob, &standing).await;
}

#[tokio::test]
async fn a_standing_job_that_closes_a_circle_is_refused() {
    let server = TestServer::start().await;
    let (_, _, bob, program) = users(&server).await;
    let mut versions = Vec::new();
    for name in ["logs", "counts", "totals"] {
        let version = bob.publish_version(&open_source(name, &[b"one"])).await;
        versions.push(version.version.source_id);
    }
    let step = |from: usize, to: &str| publishing(&server, &bob, &program, versions[from], to);
    let circle = async |standing: &StandingJob, way: &str| {
        let problem = refused(&bob, standing).await;
        assert_eq!(problem.code, ProblemCode::JobInvalid);
        assert!(problem.detail.contains(way), "{problem:?}");
    };
    circle(&step(0, "logs"), "(logs, logs)").await;
    let first = post(&bob, &step(0, "counts")).await.standing_id;
    circle(&step(1, "logs"), "(counts, logs, counts)").await;
    post(&bob, &step(1, "totals")).await;
    let last = step(2, "logs");
    circle(&last, "(totals, logs, counts, totals)").await;

    let path = format!("orders/{first}/cancel");
    let cancelled = bob.post(&path, &signed_cancel(&bob, first)).await;
    assert_eq!(cancelled.status, 200);
    server.until_stored().await;
    post(&bob, &last).await;
}

#[tokio::test]
async fn no_client_posts_a_run_or_what_is_published_for_a_standing_job() {
    let server = TestServer::start().await;
    let (_, first, bob, program) = users(&server).await;
    let standing = publishing(&server, &bob, &program, first, "counts");
    let signed = standing.sign(server.chain, bob.secret()).unwrap();
    let chunks = [b"one", b"two"].map(|chunk| Leaf::Chunk {
        sha256: Digest::of(chunk),
        len: 3,
    });
    let run = Run {
        source: first,
        task_count: 2,
        input_root: input_root(chunks),
        standing: signed.clone(),
    };
    let body = SubmitJob {
        job: run.encode(server.chain),
        ..SubmitJob::default()
    };
    let problem = bob.post("jobs", &body).await.problem();
    assert_eq!(problem.code, ProblemCode::JobInvalid);
    assert!(problem.detail.contains("only the server"), "{problem:?}");

    let publication = PublishedOutputs {
        version: 1,
        before: None,
        made_by: JobId([1; 32]),
        chunk_count: 2,
        bytes: 6,
        root: input_root(chunks),
        standing: signed,
    };
    let body = PublishSource {
        source: publication.encode(server.chain),
        leaves: encode_list(&chunks),
    };
    let answer = bob.post("sources", &body).await;
    assert_eq!(answer.code(), ProblemCode::SourceInvalid);
}

#[tokio::test]
async fn a_token_lets_no_standing_job_in_whose_key_is_not_approved() {
    let server = TestServer::builder().submitters(Submitters::Approved);
    let server = server.start().await;
    let bob = server.submitter();
    let writer = server.token(&[Scope::JobsWrite]).await;
    let program = programs::nothing("nothing", "1.0.0");
    let standing = standing_job(&server, &bob, &program, SourceId([1; 32]));
    let problem = writer
        .post("orders", &body(&bob, &standing))
        .await
        .problem();
    assert_eq!(problem.code, ProblemCode::NotApproved);
    let words = format!("`manyhands key approve {}`", bob.key());
    assert!(problem.detail.contains(&words), "{problem:?}");
}
