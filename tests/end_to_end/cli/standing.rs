//! Standing jobs: what is signed for them, how they are renewed, and the picture of a chain.

use crate::cli::fake::{Fake, run, status, status_with};
use crate::cli::shown_sources::{source_view, standing_view};
use crate::cli::signed::{MANIFEST, SignedWork};
use serde_json::{Value, json};
use shared::api::behind::{Behind, BehindCause, VersionName};
use shared::api::chain::{ChainInput, ChainSource, ChainView};
use shared::api::jobs::{CancelJob, JobState};
use shared::api::programs::ProgramView;
use shared::api::standing_jobs::{
    PostStandingJob, RunView, StandingJobProblem, StandingJobState, StandingJobView,
};
use shared::ids::{Digest, JobId, StandingJobId, SubmitterKey, UnixMs};
use shared::job::{Job, ReuseMode};
use shared::ledger::feature;
use shared::ledger::fixture::{self, ORIGIN, chain, chunks, source_entry};
use shared::source::Reach;
use shared::standing_job::{SignedStandingJob, StandingJob};
use tests::command_line::CommandLine;

const STATUS: &str = "/api/v1/status";
const STANDING_JOBS: &str = "/api/v1/orders";
const NEWEST_VERSION: &str = "/api/v1/programs/upper";
const FIRST_VERSION: &str = "/api/v1/programs/upper@1.0.0";
const SUBMIT: [&str; 6] = ["job", "submit", "--program", "upper", "--source", "logs"];

/// A coordinator that knows standing jobs, with the program `upper` and version 1 of `logs`.
fn coordinator() -> Fake {
    let fake = Fake::start();
    let features = [feature::SOURCES, feature::REUSE];
    fake.answers(STATUS, 200, status_with(ORIGIN, &features));
    let program = SignedWork::new().program();
    fake.answers(NEWEST_VERSION, 200, json!(program));
    shows(&fake, 1);
    fake.replies(STANDING_JOBS, |body| {
        let posted: PostStandingJob = serde_json::from_slice(body).unwrap();
        let signed = SignedStandingJob::decode(chain(), &posted.standing).unwrap();
        json!({ "order_id": signed.id(), "missing": null }).to_string()
    });
    fake
}

/// Has this version of `logs` as the newest one.
fn shows(fake: &Fake, version: u64) {
    let source = fixture::source(version);
    let view = source_view(&source, chain(), source_entry(&source), &chunks(version));
    let id = source.id(chain());
    for target in ["logs".to_owned(), id.to_string()] {
        fake.answers(&format!("/api/v1/sources/{target}"), 200, json!(view));
    }
}

/// The standing job that was posted last.
fn posted(fake: &Fake) -> SignedStandingJob {
    let posted: PostStandingJob = fake.posted(STANDING_JOBS);
    SignedStandingJob::decode(chain(), &posted.standing).expect("it is signed")
}

#[test]
fn options_that_a_standing_job_cannot_have_are_refused() {
    let user = CommandLine::default();
    user.file("text", "one\n");
    let job = "11".repeat(32);
    let standing = [&SUBMIT[..], &["--standing"]].concat();
    for more in [
        &["--wait"][..],
        &["--output", "result"],
        &["--input", "text"],
        &["--range", "0..9"],
        &["--rerun", &job],
        &["--deadline", "6h"],
        &["--agreed", "2"],
        &["--until", "soon"],
        &["--runs", "0"],
        &["--keep", "3"],
    ] {
        let _ = user.run(&[&standing[..], more].concat()).ended(2);
    }
    for more in [&["--until", "9d"][..], &["--publish", "counts"]] {
        let _ = user.run(&[&SUBMIT[..], more].concat()).ended(2);
    }
    let without_source = ["job", "submit", "--program", "upper", "--standing"];
    let _ = user.run(&without_source).ended(2);
    let of_version = [&without_source[..], &["--source", "logs@1"]].concat();
    let refused = user.run(&of_version).ended(2).stderr;
    assert!(refused.contains("only the NAME"), "{refused}");
}

#[test]
fn a_coordinator_with_older_storage_nodes_is_asked_for_no_standing_job() {
    let (user, fake) = (CommandLine::default(), Fake::start());
    fake.answers(STATUS, 200, status(ORIGIN));
    let refused = run(&user, &fake, &[&SUBMIT[..], &["--standing"]].concat());
    let refused = refused.ended(6).stderr;
    assert!(refused.contains("older release"), "{refused}");
}

#[test]
fn a_standing_job_is_signed_with_its_bounds_and_renewed_over_the_newest_version() {
    let (user, fake) = (CommandLine::default(), coordinator());
    let bounds = ["--standing", "--runs", "7", "--until", "90d"];
    let publish = ["--publish", "counts", "--everybody", "--title", "Counts"];
    let submit = [&SUBMIT[..], &bounds, &publish, &["--json"]].concat();
    let ran = run(&user, &fake, &submit).ended(0);
    assert!(
        ran.stderr.contains("also that of the source counts"),
        "{ran:?}"
    );
    let summary = ran.json();
    let signed = posted(&fake);
    assert_eq!(summary["order_id"], signed.id().to_string());
    let first = signed.standing_job().clone();
    assert_eq!((first.runs, first.until_ms), (7, UnixMs(90 * 86_400_000)));
    assert_eq!(first.job.task_count, 6, "twice the present number");
    for (name, number) in [
        ("runs", 7),
        ("most_tasks", 6),
        ("until_ms", first.until_ms.0),
    ] {
        assert_eq!(summary[name], number, "{name}");
    }
    assert_eq!(first.job.reuse, ReuseMode::Full);
    let published = first.publishes.clone().expect("it publishes its outputs");
    assert_eq!(published.name, "counts");
    assert_eq!(published.title, "Counts");
    assert_eq!(published.reach, Reach::Everybody);

    let (id, view) = (signed.id().to_string(), standing_view(&signed));
    fake.answers(&format!("{STANDING_JOBS}/{id}"), 200, json!(view));
    let cancel = format!("{STANDING_JOBS}/{id}/cancel");
    fake.answers(&cancel, 200, json!(view));
    shows(&fake, 2);
    let shown = run(&user, &fake, &["standing", "show", &id]).ended(0);
    assert!(shown.text().contains("0 of 7"), "{}", shown.text());
    let renewed = run(&user, &fake, &["standing", "renew", &id]).ended(0);
    let signed = posted(&fake);
    assert_eq!(renewed.text().trim(), signed.id().to_string());
    let second = signed.standing_job();
    let newest = fixture::source(2).id(chain());
    assert_eq!(second.first_version(), Some(newest));
    let expected = StandingJob {
        until_ms: second.until_ms,
        job: second.job.clone(),
        ..first.clone()
    };
    assert_eq!(*second, expected);
    // Its runs take the results of the old one.
    assert_eq!(second.job.difference(&first.job), None);
    assert!(fake.posted::<CancelJob>(&cancel).cancel.is_some());
}

/// Posts a standing job with these options, and lets the coordinator show and end it. Returns its
/// id.
fn begin(user: &CommandLine, fake: &Fake, options: &[&str]) -> String {
    let _ = run(
        user,
        fake,
        &[&SUBMIT[..], &["--standing"], options].concat(),
    )
    .ended(0);
    let signed = posted(fake);
    let (id, view) = (signed.id().to_string(), json!(standing_view(&signed)));
    fake.answers(&format!("{STANDING_JOBS}/{id}"), 200, view.clone());
    fake.answers(&format!("{STANDING_JOBS}/{id}/cancel"), 200, view);
    id
}

/// Version 2.0.0 of `upper`, with `old` replaced by `new` in its manifest.
fn second_version(old: &str, new: &str) -> ProgramView {
    let manifest = MANIFEST.replace("1.0.0", "2.0.0").replace(old, new);
    ProgramView {
        version: "2.0.0".to_owned(),
        module_sha256: Digest::of(b"another module"),
        manifest_sha256: Digest::of(manifest.as_bytes()),
        manifest: manifest.into_bytes(),
        ..SignedWork::new().program()
    }
}

#[test]
fn an_upgrade_changes_the_program_of_a_standing_job_and_nothing_else() {
    let (user, fake) = (CommandLine::default(), coordinator());
    let id = begin(&user, &fake, &["--fresh", "--trust", "5"]);
    let first = posted(&fake).standing_job().job.clone();
    assert_ne!(first.reuse, ReuseMode::Full);
    fake.answers(FIRST_VERSION, 200, json!(SignedWork::new().program()));
    let newest = second_version("letters", "words");
    fake.answers(NEWEST_VERSION, 200, json!(newest));
    let _ = run(&user, &fake, &["standing", "renew", &id, "--upgrade"]).ended(0);
    let second = posted(&fake).standing_job().job.clone();
    let expected = Job {
        nonce: second.nonce,
        module_sha256: newest.module_sha256,
        manifest_sha256: newest.manifest_sha256,
        ..first
    };
    assert_eq!(second, expected);
}

#[test]
fn an_upgrade_to_a_version_that_does_not_fit_is_refused() {
    let (user, fake) = (CommandLine::default(), coordinator());
    let id = begin(&user, &fake, &[]);
    fake.answers(FIRST_VERSION, 200, json!(SignedWork::new().program()));
    for (old, new, cause) in [
        ("lines", "bytes", "does not take logs@1"),
        ("staged", "plain", "takes arguments in another way"),
    ] {
        fake.answers(NEWEST_VERSION, 200, json!(second_version(old, new)));
        let refused = run(&user, &fake, &["standing", "renew", &id, "--upgrade"]);
        let refused = refused.ended(2).stderr;
        assert!(refused.contains(cause), "{refused}");
    }
    assert_eq!(posted(&fake).id().to_string(), id, "nothing new is signed");
}

#[test]
fn a_coordinator_cannot_choose_the_program_of_an_upgrade() {
    let (user, fake) = (CommandLine::default(), coordinator());
    let id = begin(&user, &fake, &[]);
    // The name in its view of the standing job stands for a program that was not signed.
    let other = json!(second_version("letters", "words"));
    fake.answers(FIRST_VERSION, 200, other.clone());
    fake.answers(NEWEST_VERSION, 200, other);
    let _ = run(&user, &fake, &["standing", "renew", &id, "--upgrade"]).ended(7);
    assert_eq!(posted(&fake).id().to_string(), id, "nothing new is signed");
}

#[test]
fn a_standing_job_that_the_submitter_has_not_signed_is_not_renewed() {
    let (user, fake) = (CommandLine::default(), coordinator());
    let signed = fixture::signed_standing(&fixture::standing_job());
    let id = signed.id().to_string();
    let (target, renew) = (format!("{STANDING_JOBS}/{id}"), ["standing", "renew", &id]);
    fake.answers(&target, 200, json!(standing_view(&signed)));
    let refused = run(&user, &fake, &renew).ended(4).stderr;
    assert!(refused.contains("another key"), "{refused}");
    let other = StandingJob {
        runs: 9000,
        ..fixture::standing_job()
    };
    let forged = StandingJobView {
        standing_id: signed.id(),
        ..standing_view(&fixture::signed_standing(&other))
    };
    fake.answers(&target, 200, json!(forged));
    let _ = run(&user, &fake, &renew).ended(7);
}

fn chain_source(name: &str) -> ChainSource {
    ChainSource {
        name: name.to_owned(),
        owner_key: SubmitterKey([1; 32]),
        version: 3,
        chunk_count: 9,
        new_chunks: 2,
        published_at_ms: UnixMs(0),
        made_by: None,
        made_from: None,
        behind: None,
    }
}

/// A source that the run `0x33…` has made of a version of `input`, whose newest version is 3.
fn made_source(name: &str, input: &str, version: u64) -> ChainSource {
    let newest = |name: &str| VersionName {
        name: name.to_owned(),
        version: 3,
    };
    ChainSource {
        behind: (version < 3).then(|| Behind {
            step: newest(name),
            cause: BehindCause::Data,
            newest: Some(newest(input)),
            standing: None,
        }),
        made_by: Some(JobId([0x33; 32])),
        made_from: Some(ChainInput {
            name: input.to_owned(),
            version,
            newest_version: 3,
        }),
        ..chain_source(name)
    }
}

#[test]
fn a_tree_has_the_newest_run_and_what_each_version_was_made_from() {
    let (user, fake) = (CommandLine::default(), coordinator());
    let failed = RunView {
        job_id: JobId([0x44; 32]),
        version: 3,
        state: JobState::Complete,
        task_count: 9,
        taken: 7,
        failed: 1,
        created_at_ms: UnixMs(0),
        ended_at_ms: Some(UnixMs(1)),
        published: None,
    };
    let standing = StandingJobView {
        runs: 3,
        most_runs: 50,
        newest_runs: vec![failed],
        ..standing_view(&fixture::signed_standing(&fixture::standing_job()))
    };
    for (version, behind) in [(2, ", behind logs@3"), (3, "")] {
        let view = ChainView {
            sources: vec![made_source("counts", "logs", version), chain_source("logs")],
            standing_jobs: vec![standing.clone()],
            cut: false,
        };
        fake.answers("/api/v1/sources/logs/chain", 200, json!(view));
        let shown = run(&user, &fake, &["source", "show", "logs", "--tree"]).ended(0);
        let lines: Vec<&str> = shown.text().lines().skip(2).collect();
        let newest = "     run 3 of 50: 44444444 over logs@3  complete  \
                      7 of 9 results were there already, 1 failed";
        let made = format!(
            "    counts@3  1970-01-01 00:00  9 chunks, 2 new  \
             from logs@{version} by run 33333333{behind}"
        );
        assert_eq!(lines, [newest, made.as_str()]);
    }
}

#[test]
fn a_chain_of_three_sources_is_shown_as_a_tree() {
    let (user, fake) = (CommandLine::default(), coordinator());
    let waiting = standing_view(&fixture::signed_standing(&fixture::standing_job()));
    let blocked = StandingJobView {
        standing_id: StandingJobId([0x22; 32]),
        reads: "counts".to_owned(),
        publishes: Some("totals".to_owned()),
        state: StandingJobState::Blocked,
        problem: Some(StandingJobProblem::TooManyTasks { found: 9, most: 5 }),
        ..waiting.clone()
    };
    let view = ChainView {
        sources: ["counts", "logs", "totals"].map(chain_source).to_vec(),
        standing_jobs: vec![waiting, blocked],
        cut: false,
    };
    fake.answers("/api/v1/sources/logs/chain", 200, json!(view));
    let tree = ["source", "show", "logs", "--tree"];
    let shown = run(&user, &fake, &tree).ended(0);
    let lines: Vec<&str> = shown.text().lines().collect();
    let starts = [
        "logs@3  1970-01-01 00:00  9 chunks, 2 new",
        "  -> upper@1.0.0  waiting  ",
        "    counts@3  ",
        "      -> upper@1.0.0  blocked: the newest version has 9 chunks, a run may have 5 tasks",
        "        totals@3  ",
    ];
    assert_eq!(lines.len(), starts.len(), "{lines:#?}");
    for (line, start) in lines.iter().zip(starts) {
        assert!(line.starts_with(start), "{line}");
    }
    let shown: Value = run(&user, &fake, &[&tree[..], &["--json"]].concat())
        .ended(0)
        .json();
    assert_eq!(shown, json!(view));
}
