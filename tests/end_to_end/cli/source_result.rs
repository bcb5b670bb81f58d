//! `source result`: readers reduce published outputs, which must be those of the signed job or of a
//! version on the ledger.

use crate::cli::fake::{Fake, status};
use crate::cli::shown_sources::source_view;
use crate::cli::signed::{ORIGIN, SignedWork, output};
use serde_json::json;
use shared::api::chain::ChainView;
use shared::api::sources::SourceView;
use shared::crypto::SecretKey;
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, Digest};
use shared::job::ReuseMode;
use shared::job::leaf::{Leaf, encode_list};
use shared::ledger::fixture::{
    self, ShownLedger, TestLedger, outputs, publication, run, run_entry,
};
use shared::source::Source;
use tests::command_line::{CommandLine, Ran};
use tests::user::leaf_of;

const STATUS: &str = "/api/v1/status";
const COUNTS: &str = "/api/v1/sources/counts";
const RESULT: [&str; 3] = ["source", "result", "counts"];

fn result(user: &CommandLine, fake: &Fake) -> Ran {
    user.run(&[&RESULT[..], &["--url", fake.url()]].concat())
}

/// A coordinator of the ledger `origin` without programs and standing jobs.
fn coordinator(origin: &str) -> Fake {
    let fake = Fake::start();
    fake.answers(STATUS, 200, status(origin));
    let chain = format!("{COUNTS}/chain");
    fake.answers(&chain, 200, json!(ChainView::default()));
    let programs = "/api/v1/programs?page_size=200";
    fake.answers(programs, 200, json!({ "items": [] }));
    fake
}

/// Serves the list of a version's chunks.
fn serve_chunks(fake: &Fake, view: &SourceView, chunks: &[Leaf]) {
    let (list, id) = (view.version.leaves_sha256, view.version.source_id);
    let target = format!("/api/v1/blobs/{list}?source={id}");
    fake.answers_bytes(&target, encode_list(chunks));
}

/// The outputs of a job, published by its submitter.
fn published(work: &SignedWork) -> (SourceView, Vec<Leaf>) {
    let chunks = [0, 1].map(|task| leaf_of(output(task)));
    let key = SecretKey::from_seed(&[1; 32]);
    let chain = ChainId::of_origin(ORIGIN);
    let source = Source {
        name: "counts".to_owned(),
        owner_key: key.submitter_key(),
        made_by: Some(work.job.id()),
        split: "files".to_owned(),
        ..fixture::source(1)
    };
    let source = source.with_chunks(&chunks);
    let entry = source.sign(chain, &key).expect("the version is valid");
    let view = SourceView {
        made_with: Some(work.job.encode()),
        ..source_view(&source, chain, entry, &chunks)
    };
    (view, chunks.to_vec())
}

#[test]
fn a_reader_gets_the_result_of_published_outputs() {
    let (user, fake) = (CommandLine::default(), coordinator(ORIGIN));
    let work = SignedWork::new();
    let (view, chunks) = published(&work);
    fake.answers(COUNTS, 200, json!(view));
    serve_chunks(&fake, &view, &chunks);
    let withdrawn = result(&user, &fake).ended(3).stderr;
    assert!(withdrawn.contains("was withdrawn"), "{withdrawn}");

    let program = work.program();
    let programs = json!({ "items": [program] });
    fake.answers("/api/v1/programs?page_size=200", 200, programs);
    let module = format!("/api/v1/programs/{}.wasm", program.module_sha256);
    fake.answers_bytes(&module, work.module.clone());
    for task in [0, 1] {
        let output = output(task).into_bytes();
        let (sha256, id) = (Digest::of(&output), view.version.source_id);
        fake.answers_bytes(&format!("/api/v1/blobs/{sha256}?source={id}"), output);
    }
    assert_eq!(result(&user, &fake).ended(0).text(), "ALPHA\nBETA\n");
}

#[test]
fn outputs_of_another_job_than_the_signed_one_are_not_reduced() {
    let (user, fake) = (CommandLine::default(), coordinator(ORIGIN));
    let (view, _) = published(&SignedWork::new());
    let other = SignedWork::sharing(ReuseMode::Never, 3);
    let forged = SourceView {
        made_with: Some(other.job.encode()),
        ..view.clone()
    };
    fake.answers(COUNTS, 200, json!(forged));
    let refused = result(&user, &fake).ended(7).stderr;
    assert!(refused.contains("VERIFICATION FAILED"), "{refused}");
    let without = SourceView {
        made_with: None,
        ..view
    };
    fake.answers(COUNTS, 200, json!(without));
    let _ = result(&user, &fake).ended(2);
}

#[test]
fn a_version_of_a_standing_job_counts_only_if_it_is_on_the_ledger() {
    let (user, fake) = (CommandLine::default(), coordinator(fixture::ORIGIN));
    let (chain, standing) = (fixture::chain(), fixture::standing_job());
    let logs = fixture::source(1);
    let job = run(&standing, &logs).job().expect("the run is valid");
    let version = publication(&standing, &job, None);
    let (entry, chunks) = (version.encode(chain), outputs(&job));
    let source = version.source().expect("the version is valid");
    let mut ledger = TestLedger::with_job();
    let index = ledger.size();
    ledger.log.push(entry.clone());
    fake.shows(ShownLedger::new(ledger));
    let mut view = SourceView {
        made_with: Some(run_entry(&standing, &logs)),
        ..source_view(&source, chain, entry, &chunks)
    };
    serve_chunks(&fake, &view, &chunks);
    for (claimed, code, words) in [
        (None, 6, "not on the ledger"),
        (Some(index - 1), 7, "rule inclusion"),
        // The coordinator of the test has no programs.
        (Some(index), 3, "was withdrawn"),
    ] {
        view.version.index = claimed;
        fake.answers(COUNTS, 200, json!(view));
        let said = result(&user, &fake).ended(code).stderr;
        assert!(said.contains(words), "{said}");
    }
}
