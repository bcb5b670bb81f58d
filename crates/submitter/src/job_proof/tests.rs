//! Proofs of a scripted coordinator, for the job of the test ledger.

use super::*;
use crate::collection::Publication;
use crate::scripted::results::{certificate, collection, take};
use crate::scripted::{Scripted, ScriptedAnswer, at_once};
use shared::api::programs::ProgramView;
use shared::ids::UnixMs;
use shared::ledger::bundle::BundleParts;
use shared::ledger::fixture::{ShownLedger, TestLedger, prog, prog_entry, quorum_policy};
use std::cell::Cell;

/// Each certificate of the results below has this index plus its task.
const FIRST_CERT: u64 = 5;
/// Three tasks that ended with 0.
const RESULTS: [(u32, u32, u64); 3] = [(0, 0, 5), (1, 0, 6), (2, 0, 7)];

/// A reader who has pinned the policy of the test ledger.
pub(crate) struct Reader {
    shown: ShownLedger,
    policy: QuorumPolicy,
    text: String,
    heads_checked: Cell<u32>,
}

impl PinnedLog for Reader {
    type Paths = ShownLedger;

    const PAGE: u32 = 2;
    const MAX_BYTES: u64 = 1 << 20;

    fn paths(&self) -> &ShownLedger {
        &self.shown
    }

    fn policy(&self) -> (&QuorumPolicy, &str) {
        (&self.policy, &self.text)
    }

    async fn check_head(&self, _head: &Note, _: Vec<LedgerPart>) -> Result<(), LedgerError> {
        self.heads_checked.set(self.heads_checked.get() + 1);
        Ok(())
    }

    async fn run<R: Send + 'static>(work: impl FnOnce() -> R + Send + 'static) -> R {
        work()
    }
}

pub(crate) fn reader(book: &TestLedger) -> Reader {
    Reader {
        shown: ShownLedger::new(book.clone()),
        policy: quorum_policy(),
        text: quorum_policy().to_string(),
        heads_checked: Cell::new(0),
    }
}

/// The program is entry 2, the job entry 3. A later block has the certificates of tasks 0 to 2,
/// which ended with these exit codes.
pub(crate) fn finished(codes: [u32; 3]) -> TestLedger {
    let mut book = TestLedger::with_job();
    let certificates = (0..).zip(codes).map(|(task, code)| certificate(task, code));
    book.add(&certificates.collect::<Vec<_>>());
    book
}

/// The bundle of the job with the certificates of these tasks.
pub(crate) fn bundle(book: &TestLedger, tasks: &[u64]) -> ScriptedAnswer {
    let certificates = tasks.iter().map(|task| FIRST_CERT + task);
    let indexes: Vec<u64> = [0, 3].into_iter().chain(certificates).collect();
    let bundle = ProofBundle::new(BundleParts {
        partial: tasks.len() < 3,
        ..book.bundle(&indexes)
    });
    ScriptedAnswer::ok([bundle.unwrap().to_string()])
}

async fn client(answers: impl IntoIterator<Item = ScriptedAnswer>) -> Client<Scripted> {
    Client::open(Scripted::new(answers)).await.unwrap()
}

fn broken_rule<T: std::fmt::Debug>(found: Result<T, LedgerError>) -> String {
    match found {
        Err(LedgerError::Broken { rule, .. }) => rule,
        other => panic!("no rule is broken: {other:?}"),
    }
}

fn assert_not_covered<T: std::fmt::Debug>(found: Result<T, LedgerError>) {
    let error = found.unwrap_err();
    let evidence = error.missing_evidence();
    assert!(
        matches!(evidence, Some(MissingEvidence::NotCovered { .. })),
        "{error}"
    );
}

#[test]
fn a_result_is_found_page_by_page_and_its_saved_bundle_has_all_of_it() {
    let book = finished([0; 3]);
    let log = reader(&book);
    at_once(async {
        let pages = [bundle(&book, &[0, 1]), bundle(&book, &[2])];
        let whole = [bundle(&book, &[0, 1, 2]), bundle(&book, &[1, 2])];
        let client = client(pages.into_iter().chain(whole)).await;
        let mut collection = collection();
        take(&mut collection, &RESULTS).await;
        assert_eq!(collection.used().open(), 3);
        let certified = find_all(&client, &log, &mut collection, None)
            .await
            .unwrap();
        assert_eq!(certified.checkpoint.size, book.size());
        let used = collection.used();
        assert_eq!((used.open(), used.found_good()), (0, 3));
        assert_eq!(log.heads_checked.get(), 1, "both have the same checkpoint");

        let saved = find_in_one(&client, &log, &mut collection, None).await;
        assert_eq!(saved.unwrap().1.tasks.len(), 3);
        let lacking = find_in_one(&client, &log, &mut collection, None).await;
        assert_eq!(broken_rule(lacking), "bundle_used");

        let asked = client.transport().asked.borrow();
        let ranges = asked.iter().skip(1).map(|asked| asked.split_once('&'));
        let ranges: Vec<&str> = ranges.map(|asked| asked.map_or("", |(_, to)| to)).collect();
        assert_eq!(ranges, ["first=0&count=2", "first=2&count=2", "", ""]);
    });
}

#[test]
fn a_certificate_that_is_not_in_the_bundle_does_not_count() {
    let book = finished([0; 3]);
    at_once(async {
        let client = client([bundle(&book, &[0])]).await;
        let mut collection = collection();
        take(&mut collection, &RESULTS).await;
        let found = find_all(&client, &reader(&book), &mut collection, None).await;
        assert_eq!(broken_rule(found), "bundle_used");
        assert_eq!(collection.used().open(), 3);
    });
}

#[test]
fn entries_are_looked_up_again_while_the_storage_node_that_answers_is_behind() {
    let (before, book) = (TestLedger::with_job(), finished([0; 3]));
    let log = reader(&book);
    at_once(async {
        let answers = [
            ScriptedAnswer::refused(ProblemCode::NotFound),
            bundle(&before, &[]),
            bundle(&book, &[0, 1]),
        ];
        let client = client(answers).await;
        let mut collection = collection();
        take(&mut collection, &RESULTS).await;
        let (mut proof, tasks) = (JobProof::default(), 0..2);
        for _ in 0..2 {
            let found = proof.find(&client, &log, &mut collection, Some(&tasks));
            assert!(found.await.unwrap().is_none());
            assert!(proof.is_behind());
            assert_eq!(collection.used().open(), 3);
        }
        let found = proof.find(&client, &log, &mut collection, Some(&tasks));
        assert!(found.await.unwrap().is_some());
        assert!(!proof.is_behind());
        assert_eq!(collection.used().open(), 1);
    });
}

#[test]
fn what_comes_under_no_checkpoint_within_two_minutes_is_missing_evidence() {
    let log = reader(&TestLedger::with_job());
    at_once(async {
        let missing = || ScriptedAnswer::refused(ProblemCode::NotFound);
        let client = client([missing(), missing()]).await;
        let mut collection = collection();
        let mut proof = JobProof::default();
        let first = proof.find(&client, &log, &mut collection, None).await;
        assert!(first.unwrap().is_none());
        client.transport().wait(TIMEOUT).await;
        let unknown = proof.find(&client, &log, &mut collection, None).await;
        assert_not_covered(unknown);

        take(&mut collection, &RESULTS).await;
        let found = find_all(&client, &log, &mut collection, None).await;
        assert_not_covered(found);
        assert_eq!(
            client.transport().asked.borrow().len(),
            3,
            "no bundle was fetched"
        );
    });
}

#[test]
fn an_exit_code_counts_only_if_the_notes_that_list_it_have_a_publisher_on_the_ledger() {
    let book = finished([0, 10, 0]);
    let log = reader(&book);
    // The index when the job was opened, and the server's answers when it is asked again.
    let find = |index, later: &[Option<u64>]| {
        at_once(async {
            let first_page = later
                .iter()
                .flat_map(|index| [bundle(&book, &[0, 1]), program(*index)]);
            let mut answers: Vec<_> = first_page.collect();
            if later.is_empty() {
                answers.push(bundle(&book, &[0, 1]));
            }
            answers.push(bundle(&book, &[2]));
            let client = client(answers).await;
            let mut collection = collection();
            collection.accept("10".parse().unwrap());
            collection.set_publication(Publication {
                program: "count@1.0.0".to_owned(),
                prog: prog_entry(&prog()),
                index,
            });
            take(&mut collection, &[(0, 0, 5)]).await;
            assert_eq!(collection.used().open(), 1, "notes were not needed");
            take(&mut collection, &[(1, 10, 6), (2, 0, 7)]).await;
            assert_eq!(collection.used().open(), 4);
            let found = find_all(&client, &log, &mut collection, None).await;
            found.map(|_| collection.used().found_good())
        })
    };
    assert_eq!(find(Some(2), &[]).unwrap(), 3);
    assert_eq!(find(None, &[None, None, Some(2)]).unwrap(), 3);
    // Another entry is there.
    assert_eq!(broken_rule(find(Some(3), &[])), "inclusion");
    assert_eq!(broken_rule(find(None, &[Some(3)])), "inclusion");
}

/// The program of the job, whose publication has this index.
fn program(index: Option<u64>) -> ScriptedAnswer {
    let prog = prog();
    ScriptedAnswer::json(&ProgramView {
        prog: prog_entry(&prog),
        index,
        name: prog.name,
        version: prog.version,
        publisher_key: prog.publisher_key,
        original_sha256: prog.original_sha256,
        module_sha256: prog.module_sha256,
        module_bytes: 0,
        manifest_sha256: prog.manifest_sha256,
        rewriter: prog.rewriter,
        manifest: Vec::new(),
        created_at_ms: UnixMs(0),
        withdrawn: None,
        speed: None,
        notes: None,
    })
}
