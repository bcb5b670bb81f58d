//! Results of earlier jobs: which jobs ask for them, what is said about them, and forged ones.

use crate::cli::fake::{Fake, run, status, status_with};
use crate::cli::signed::{ORIGIN, SignedWork};
use serde_json::json;
use shared::api::events::JobEvent;
use shared::api::jobs::{JobState, JobView, ReuseView, SubmitJob, TaskCounts, TaskResult};
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, UnixMs};
use shared::job::{NotReused, ReuseMode, SignedJob};
use shared::ledger::feature;
use std::fs;
use tests::command_line::CommandLine;

const STATUS: &str = "/api/v1/status";
const JOBS: &str = "/api/v1/jobs";

fn decode(job: &[u8]) -> SignedJob {
    SignedJob::decode(ChainId::of_origin(ORIGIN), job).expect("it is signed")
}

#[test]
fn only_a_ledger_that_knows_shared_results_gets_jobs_with_them() {
    let user = CommandLine::default();
    user.file("text", "one\n");
    let submit = ["job", "submit", "--program", "upper", "--input", "text"];
    let (old, new): (&[&str], &[&str]) = (&[feature::SOURCES], &[feature::SOURCES, feature::REUSE]);
    let (all, fresh): (&[&str], &[&str]) = (&[], &["--fresh"]);
    for (features, more, expected) in [
        (old, all, ReuseMode::Never),
        (old, fresh, ReuseMode::Never),
        (new, all, ReuseMode::Full),
        (new, fresh, ReuseMode::Fresh),
    ] {
        let fake = Fake::start();
        fake.answers(STATUS, 200, status_with(ORIGIN, features));
        let program = SignedWork::new().program();
        fake.answers("/api/v1/programs/upper", 200, json!(program));
        fake.replies(JOBS, |body| {
            let posted: SubmitJob = serde_json::from_slice(body).unwrap();
            let id = decode(&posted.job).id();
            json!({ "job_id": id, "missing": [], "missing_total": 0 }).to_string()
        });
        let _ = run(&user, &fake, &[&submit[..], more].concat()).ended(0);
        let posted: SubmitJob = fake.posted(JOBS);
        assert_eq!(decode(&posted.job).job().reuse, expected, "{more:?}");
    }
}

#[test]
fn a_user_is_told_how_many_results_were_there_and_why_others_are_computed() {
    let (user, fake) = (CommandLine::default(), Fake::start());
    fake.answers(STATUS, 200, status(ORIGIN));
    let view = JobView {
        reuse: Some(ReuseView::count([None, Some(NotReused::Failed)])),
        ..SignedWork::sharing(ReuseMode::Full, 3).view(UnixMs(0))
    };
    let id = view.job_id.to_string();
    fake.answers(&format!("{JOBS}/{id}"), 200, json!(view));
    let end = JobEvent::JobState {
        state: JobState::Complete,
        tasks: TaskCounts::default(),
        reason: None,
        program_withdrawn: None,
        program_newer: None,
    };
    let end = serde_json::to_string(&end).unwrap();
    fake.answers(
        &format!("{JOBS}/{id}/events"),
        200,
        format!("data: {end}\n\n"),
    );
    let said = run(&user, &fake, &["job", "watch", &id]).ended(0).stderr;
    let words = "1 of 2 results were there already; the others are computed: it failed before (1)";
    assert_eq!(said.matches(words).count(), 1, "{said}");
}

/// The results of an earlier job, as those of a job that has taken them.
fn taken(lender: &SignedWork) -> [TaskResult; 2] {
    [0, 1].map(|task| TaskResult {
        earlier_job: Some(lender.job.job().encode(lender.job.chain())),
        ..lender.result(task, &[10, 11])
    })
}

#[test]
fn a_result_of_a_job_that_computed_something_else_fails_the_verification() {
    let (user, fake) = (CommandLine::default(), Fake::start());
    fake.answers(STATUS, 200, status(ORIGIN));
    let taker = SignedWork::sharing(ReuseMode::Full, 3);
    let view = taker.view(UnixMs(0));
    let id = view.job_id.to_string();
    let leaves = view.leaves_sha256.expect("it has chunks");
    fake.answers(&format!("{JOBS}/{id}"), 200, json!(view));
    let leaves = format!("/api/v1/blobs/{leaves}?job={id}");
    fake.answers_bytes(&leaves, SignedWork::leaf_list());
    let program = taker.program();
    fake.answers("/api/v1/programs/upper@1.0.0", 200, json!(program));
    let module = format!("/api/v1/programs/{}.wasm", program.module_sha256);
    fake.answers_bytes(&module, taker.module.clone());
    let results = format!("{JOBS}/{id}/results?page_size=500");
    // The earlier job shares no results, so its random numbers may differ.
    let page = json!({ "results": taken(&SignedWork::new()), "last_task": 1, "more": false });
    fake.answers(&results, 200, page);
    let refused = run(&user, &fake, &["job", "results", &id]).ended(7).stderr;
    assert!(refused.contains("rule same_equal"), "{refused}");
}

#[test]
fn an_export_has_the_earlier_job_of_each_taken_result() {
    let user = CommandLine::default();
    let directory = user.home().join("exported");
    let (lender, taker) = (
        SignedWork::sharing(ReuseMode::Fresh, 2),
        SignedWork::sharing(ReuseMode::Full, 3),
    );
    taker.export(&directory, &taken(&lender));
    let results = ["job", "results", "--from", "exported"];
    assert_eq!(user.run(&results).ended(0).text(), "ALPHA\nBETA\n");
    let other = taker.job.job().encode(taker.job.chain());
    fs::write(directory.join("certs/1.job"), other).expect("the home can be written");
    let refused = user.run(&results).ended(7).stderr;
    assert!(refused.contains("rule job"), "{refused}");
}
