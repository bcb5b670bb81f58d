//! Bundles made from the test ledger: whole, partial, refereed, voided, with subset jobs and new
//! policies, and each of them broken.

mod broken;
mod taken;
mod text;

use super::*;
use crate::crypto::codec::Canonical as _;
use crate::ids::{JobNonce, NodeKey};
use crate::job::subset;
use crate::job::verified_job::Decision;
use crate::job::{Input, Job};
use crate::ledger::entry::done::DoneReason;
use crate::ledger::fixture::*;

fn bundle(parts: BundleParts) -> ProofBundle {
    ProofBundle::new(parts).unwrap()
}

fn verified(parts: BundleParts) -> VerifiedBundle {
    let bundle = bundle(parts);
    bundle.verify(&quorum_policy(), &BTreeMap::new()).unwrap()
}

/// Name of the rule that the bundle breaks.
fn refused(parts: BundleParts) -> String {
    let refused = bundle(parts).verify(&quorum_policy(), &BTreeMap::new());
    refused.expect_err("a rule is broken").rule.name()
}

fn done(accepted: u32, failed: u32, reason: DoneReason) -> Vec<u8> {
    done_of(id_of(&job()), accepted, failed, reason).encode(chain())
}

fn good(task: u32) -> Vec<u8> {
    cert(&job(), task, &[0, 0, 1]).encode(chain())
}

/// Policy 0 is entry 0, the job entry 3, its Certs entries 5 to 7 and its Done entry 9.
fn finished() -> TestLedger {
    let mut book = TestLedger::with_job();
    book.add(&[good(0), good(1), good(2)]);
    book.add(&[done(3, 0, DoneReason::Complete)]);
    book
}

const FINISHED: [u64; 6] = [0, 3, 5, 6, 7, 9];

/// A Void for the Cert of task 0, which is entry `cert_index`.
fn void_at(cert_index: u64) -> Vec<u8> {
    void(&cert(&job(), 0, &[0, 0, 1]), cert_index).encode(chain())
}

#[test]
fn a_finished_job_is_proven_with_the_pinned_policy_alone() {
    let verified = verified(finished().bundle(&FINISHED));
    assert_eq!(verified.checkpoint.checkpoint.size, 11);
    assert_eq!(verified.checkpoint.cosigned.len(), 2);
    assert_eq!((verified.header.height, verified.policy.version), (3, 0));
    assert_eq!(verified.tasks.len(), 3);
    let counted = &verified.tasks[&1];
    assert_eq!((counted.index, counted.job_id), (6, id_of(&job())));
    let signers: Vec<NodeKey> = counted.signers();
    assert!(signers.contains(&node(0).node_key()) && signers.contains(&node(1).node_key()));
    assert_eq!(signers.len(), 2);
    for rule in ["inclusion", "majority", "signature", "input"] {
        assert!(counted.rules().contains(&rule), "{rule}");
    }
    let job = &verified.jobs[&id_of(&job())];
    assert_eq!((job.index, job.done.as_ref().unwrap().0), (3, 9));
}

#[test]
fn a_job_with_a_policy_program_is_proven_without_its_publication() {
    let mut book = TestLedger::with_job();
    let careful = with_policy("careful", job());
    let answer = cert(&careful, 0, &[0, 0, 1]).encode(chain());
    let published = prog_entry(&policy_prog("careful"));
    book.add(&[published, job_entry(&careful), answer]);
    let verified = verified(BundleParts {
        job_id: id_of(&careful),
        partial: true,
        ..book.bundle(&[0, 6, 7])
    });
    assert_eq!(verified.jobs[&id_of(&careful)].signed.job(), &careful);
    assert_eq!(verified.tasks[&0].index, 7);
}

#[test]
fn outputs_are_checked_against_what_counts() {
    let verified = verified(finished().bundle(&FINISHED));
    verified.check_output(2, &[0]).unwrap();
    let rule = |task, output: &[u8]| {
        let refused = verified.check_output(task, output);
        refused.unwrap_err().rule.name()
    };
    assert_eq!(rule(2, &[1]), "output_hash");
    assert_eq!(rule(2, &[0, 0]), "output_length");
    assert_eq!(rule(3, &[0]), "output_task");
}

#[test]
fn a_job_with_open_tasks_is_partial() {
    let mut book = TestLedger::with_job();
    let failed = fail(&job(), 2);
    book.add(&[good(0), failed.encode(chain())]);
    let partial = |partial| BundleParts {
        partial,
        ..book.bundle(&[0, 3, 5, 6])
    };
    let open = verified(partial(true));
    assert!(open.partial);
    assert_eq!(open.tasks.keys().copied().collect::<Vec<_>>(), [0, 2]);
    let failed_task = &open.tasks[&2];
    assert!(matches!(failed_task.verdict, Decision::Failed(_)));
    assert!(failed_task.rules().contains(&"reason"));
    assert_eq!(refused(partial(false)), "bundle_partial");
}

#[test]
fn one_task_of_a_finished_job_is_proven_as_partial() {
    let one = BundleParts {
        partial: true,
        ..finished().bundle(&[0, 3, 6, 9])
    };
    let one = verified(one);
    assert_eq!(one.tasks.keys().copied().collect::<Vec<_>>(), [1]);
    assert!(one.jobs[&one.job_id].done.is_some());
}

#[test]
fn a_voided_certificate_does_not_count_and_the_new_one_does() {
    let mut book = finished();
    book.add(&[void_at(5)]);
    book.add(&[refereed(&job()).encode(chain())]);
    let indexes = [0, 3, 5, 6, 7, 9, 11, 13];
    let whole = verified(book.bundle(&indexes));
    assert_eq!(whole.tasks[&0].index, 13);
    assert!(whole.tasks[&0].rules().contains(&"referee"));
    let voids = whole.voids.iter();
    let voids = voids.map(|void| (void.void_index, void.cert_index, void.job_id, void.task));
    assert_eq!(voids.collect::<Vec<_>>(), [(11, 5, id_of(&job()), 0)]);
    let without_the_void = [0, 3, 5, 6, 7, 9, 13];
    assert_eq!(refused(book.bundle(&without_the_void)), "task_once");
    let without_the_cert = [0, 3, 6, 7, 9, 11, 13];
    let without_the_cert = BundleParts {
        partial: true,
        ..book.bundle(&without_the_cert)
    };
    assert_eq!(refused(without_the_cert), "void_cert");
}

#[test]
fn what_a_referee_settled_needs_the_policy_that_names_it() {
    let mut book = TestLedger::with_job();
    book.add(&[refereed(&job()).encode(chain())]);
    let partial = |indexes: &[u64]| BundleParts {
        partial: true,
        ..book.bundle(indexes)
    };
    assert_eq!(verified(partial(&[0, 3, 5])).tasks.len(), 1);
    assert_eq!(refused(partial(&[3, 5])), "policy_sha256");
}

fn subset_job(tasks: &[u32]) -> Job {
    subset::again(
        &job(),
        id_of(&job()),
        tasks,
        job().limits,
        JobNonce([7; 16]),
    )
}

/// A ledger that ends with a subset job of task 1 (entry 11) and its Cert (entry 13), and the parts
/// of its bundle.
fn with_subset() -> (TestLedger, BundleParts) {
    let mut book = finished();
    let again = subset_job(&[1]);
    let id = id_of(&again);
    book.facts.subset_lists.insert(id, vec![1]);
    book.facts
        .leaves
        .insert((id, 0), crate::job::leaf::Leaf::Subset { task: 1 });
    book.add(&[job_entry(&again)]);
    book.add(&[cert_of(&again, 0, 1, &[0, 0, 0]).encode(chain())]);
    let mut all = FINISHED.to_vec();
    all.extend([11, 13]);
    let list = crate::job::leaf::encode_list(&[crate::job::leaf::Leaf::Subset { task: 1 }]);
    let parts = BundleParts {
        leaves: BTreeMap::from([(id, list)]),
        ..book.bundle(&all)
    };
    (book, parts)
}

#[test]
fn the_newest_good_certificate_of_job_and_subset_jobs_counts() {
    let (_, parts) = with_subset();
    let verified = verified(parts);
    let counted = &verified.tasks[&1];
    assert_eq!(
        (counted.index, counted.job_id),
        (13, id_of(&subset_job(&[1])))
    );
    assert!(counted.input_checked);
    assert_eq!(verified.tasks[&0].index, 5);
    assert_eq!(verified.jobs.len(), 2);
}

#[test]
fn a_new_policy_is_certified_by_the_one_before_and_certifies_what_follows() {
    let mut book = finished();
    let next = policy_of_three(1);
    book.add(&[next.encode(chain())]);
    book.add(&[prog_entry(&other_prog())]);
    // The Policy is entry 11, its header entry 12, the program entry 13.
    let size = book.size();
    let mut parts = book.bundle(&FINISHED);
    parts.changes = vec![book.certification(11, 13)];
    parts.head.checkpoint = book.cosigned(size, &[1, 2, 3]);
    let verified = verified(parts.clone());
    assert_eq!(verified.policy.version, 1);
    let mut old_quorum = parts.clone();
    old_quorum.head.checkpoint = book.cosigned(size, &[1, 2]);
    assert_eq!(refused(old_quorum), "certificate");
    let mut skipped = parts.clone();
    skipped.changes.clear();
    assert_eq!(refused(skipped), "policy_sha256");
    let mut uncertified = parts.clone();
    uncertified.changes[0].checkpoint = book.cosigned(13, &[2]);
    assert_eq!(refused(uncertified), "certificate");
    let mut later = parts.clone();
    later.changes = vec![book.certification(11, size)];
    assert_eq!(refused(later), "policy_block");
    let mut not_in_force = parts;
    not_in_force.head = book.certification(12, 13);
    not_in_force.head.checkpoint = book.cosigned(13, &[1, 2, 3]);
    not_in_force.records = FINISHED
        .iter()
        .map(|index| book.record(*index, 13))
        .collect();
    assert_eq!(refused(not_in_force), "policy_block");
}

fn other_prog() -> crate::program::Prog {
    crate::program::Prog {
        version: "2.0.0".to_owned(),
        ..prog()
    }
}

#[test]
fn what_was_used_must_be_in_the_bundle_and_not_void() {
    let mut book = finished();
    book.add(&[void_at(5)]);
    book.add(&[refereed(&job()).encode(chain())]);
    let bundle = bundle(book.bundle(&[0, 3, 5, 6, 7, 9, 11, 13]));
    let verified = bundle.verify(&quorum_policy(), &BTreeMap::new()).unwrap();
    let check = |used: &UsedEntries, tasks| {
        let checked = used.check(&tasks, &bundle, &verified);
        checked.map_err(|fault| (fault.place, fault.rule.name()))
    };
    let mut used = UsedEntries::default();
    assert!(used.is_empty() && used.newest().is_none());
    used.note(0, &refereed(&job()).encode(chain()), 13);
    used.note(2, &good(2), 7);
    assert_eq!(check(&used, 0..3), Ok(()));
    let broken = |task| Err((BundlePlace::Task(task), "bundle_used".to_owned()));
    let mut of_the_void = used.clone();
    of_the_void.note(0, &good(0), 5);
    let void = (BundlePlace::Task(0), "bundle_void".to_owned());
    assert_eq!(check(&of_the_void, 0..3), Err(void));
    let mut another = UsedEntries::default();
    another.note(1, &cert(&job(), 1, &[0, 0, 0]).encode(chain()), 6);
    another.extend(&used);
    assert_eq!(another.newest(), Some(13));
    assert_eq!(check(&another, 0..3), broken(1));
    // A bundle with only some tasks says nothing about the others.
    assert_eq!(check(&another, 2..3), Ok(()));
    assert_eq!(check(&another.within(&(2..3)), 0..3), Ok(()));
}

#[test]
fn signatures_are_skipped_only_in_the_very_certs_that_were_checked_and_never_the_referees() {
    let mut book = finished();
    book.add(&[void_at(5)]);
    book.add(&[refereed(&job()).encode(chain())]);
    let bundle = bundle(book.bundle(&[0, 3, 5, 6, 7, 9, 11, 13]));
    let decode = |record: &Record| (record.index, Entry::decode(chain(), &record.entry).unwrap());
    let entries: Vec<_> = bundle.records.iter().map(decode).collect();

    let mut used = UsedEntries::default();
    used.note(0, &refereed(&job()).encode(chain()), 13);
    // The server has named the index of another certificate for this task.
    used.note(1, &cert(&job(), 1, &[0, 0, 0]).encode(chain()), 6);
    used.note(2, &good(2), 7);

    let skipped = used.checked_certs(&bundle.records, &entries);
    assert_eq!(Vec::from_iter(skipped), [7]);
    let verified = bundle.verify_after(&quorum_policy(), &BTreeMap::new(), &used);
    assert_eq!(verified.unwrap().tasks.len(), 3);
}
