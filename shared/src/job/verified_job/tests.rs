//! Tests of job verification.

use super::*;
use crate::crypto::SecretKey;
use crate::ids::{JobNonce, JobSeed, Signature, SourceId};
use crate::job::ReuseMode;
use crate::job::leaf::{RangeInput, encode_list};
use crate::ledger::fixture;
use crate::vote::cert::Relaxed;
use crate::vote::outcome::Outcome;

fn chain() -> ChainId {
    ChainId::of_origin("test")
}

fn job(input: Input, task_count: u32, root: Digest) -> SignedJob {
    let key = SecretKey::from_seed(&[1; 32]);
    let job = Job {
        submitter_key: key.submitter_key(),
        module_sha256: Digest::of(b"module"),
        input,
        task_count,
        input_root: root,
        referee_allowed: false,
        seed: JobSeed([0; 32]),
        ..fixture::job()
    };
    job.sign(chain(), &key).unwrap()
}

fn chunk_leaves() -> Vec<Leaf> {
    let leaf = |text: &[u8]| Leaf::Chunk {
        sha256: Digest::of(text),
        len: text.len() as u64,
    };
    vec![leaf(b"first"), leaf(b"second")]
}

fn chunk_job() -> SignedJob {
    job(Input::Chunks, 2, input_root(chunk_leaves()))
}

fn verified() -> VerifiedJob {
    let signed = chunk_job();
    let leaves = encode_list(&chunk_leaves());
    VerifiedJob::new(chain(), signed.id(), &signed.encode(), &leaves).unwrap()
}

/// A certificate of task 1 with correctly signed votes, one for each of `seeds`.
fn cert(job: &VerifiedJob, seeds: &[u8], output: &[u8]) -> Cert {
    let mut cert = Cert {
        job_id: job.id(),
        task: 1,
        attempt: 1,
        chosen: 3,
        relaxed: Relaxed::NONE,
        input_sha256: Digest::of(b"second"),
        module_sha256: Digest::of(b"module"),
        outcome: Outcome::ok(output, 0),
        agree: Vec::new(),
        dissent: Vec::new(),
        referee: None,
    };
    fixture::add_votes(&mut cert, chain(), seeds);
    cert
}

fn result(cert: &Cert) -> TaskResult {
    TaskResult {
        task: 1,
        entry: cert.encode(chain()),
        failed: false,
        index: Some(0),
        earlier_job: None,
        output: None,
    }
}

#[test]
fn a_certificate_of_two_signed_votes_of_three_is_accepted() {
    let job = verified();
    let cert = cert(&job, &[10, 11], b"out");
    assert_eq!(
        job.check(&result(&cert)).unwrap(),
        Decision::Accepted(cert.clone())
    );
    check_output(&cert, b"out").unwrap();
}

/// The chunk job, with results that later jobs can take.
fn sharing(reuse: ReuseMode, change: impl FnOnce(&mut Job)) -> VerifiedJob {
    let mut job = Job {
        reuse,
        ..chunk_job().job().clone()
    };
    change(&mut job);
    let signed = job.sign(chain(), &SecretKey::from_seed(&[1; 32])).unwrap();
    let leaves = encode_list(&chunk_leaves());
    VerifiedJob::new(chain(), signed.id(), &signed.encode(), &leaves).unwrap()
}

#[test]
fn a_result_of_an_earlier_job_is_accepted_if_it_is_the_same() {
    let earlier = sharing(ReuseMode::Fresh, |job| job.nonce.0[0] ^= 1);
    // The second chunk of the job is the earlier job's task 1, too.
    let original = cert(&earlier, &[10, 11], b"out");
    let taken = TaskResult {
        earlier_job: Some(earlier.job().encode(chain())),
        ..result(&original)
    };
    let job = sharing(ReuseMode::Full, |_| {});
    assert_eq!(job.check(&taken), Ok(Decision::Accepted(original)));

    let refused = |job: &VerifiedJob, taken: &TaskResult, rule: &str| {
        let error = job.check(taken).unwrap_err().to_string();
        assert!(error.contains(rule), "{rule}: {error}");
    };
    let other = sharing(ReuseMode::Full, |job| job.args = vec![b"a=1".to_vec()]);
    refused(&other, &taken, "rule same_equal");
    refused(
        &sharing(ReuseMode::Fresh, |_| {}),
        &taken,
        "rule same_equal",
    );
    let of_first = TaskResult {
        task: 0,
        ..taken.clone()
    };
    refused(&job, &of_first, "rule input");
    let mut forged = taken;
    forged.earlier_job = Some(job.job().encode(chain()));
    refused(&job, &forged, "rule job");
}

#[test]
fn taken_results_over_data_that_the_reader_may_not_read_are_checked_without_its_list() {
    let earlier = sharing(ReuseMode::Fresh, |job| job.nonce.0[0] ^= 1);
    let original = cert(&earlier, &[10, 11], b"out");
    let taken = TaskResult {
        earlier_job: Some(earlier.job().encode(chain())),
        ..result(&original)
    };
    let over_source = Job {
        input: Input::Source {
            source: SourceId([7; 32]),
        },
        reuse: ReuseMode::Full,
        ..chunk_job().job().clone()
    };
    let signed = over_source.sign(chain(), &SecretKey::from_seed(&[1; 32]));
    let signed = signed.unwrap();
    let shown = VerifiedJob::shown(chain(), signed.id(), &signed.encode(), None).unwrap();
    assert_eq!(shown.check(&taken), Ok(Decision::Accepted(original)));
    let beyond = TaskResult { task: 2, ..taken };
    let error = shown.check(&beyond).unwrap_err().to_string();
    assert!(error.contains("rule entry_range"), "{error}");
}

#[test]
fn one_vote_of_three_is_no_majority() {
    let job = verified();
    let cert = cert(&job, &[10], b"out");
    let error = job.check(&result(&cert)).unwrap_err();
    assert!(error.to_string().contains("rule majority"), "{error}");
}

#[test]
fn any_changed_part_of_a_certificate_is_noticed() {
    let job = verified();
    let good = cert(&job, &[10, 11], b"out");
    let refused = |rule: &str, change: &dyn Fn(&mut Cert)| {
        let mut bad = good.clone();
        change(&mut bad);
        let error = job.check(&result(&bad)).unwrap_err().to_string();
        assert!(error.contains(rule), "{rule}: {error}");
    };
    refused("rule signature", &|cert| {
        cert.outcome = Outcome::ok(b"lie", 0);
    });
    refused("rule signature", &|cert| {
        cert.agree[0].signature = Signature([0; 64]);
    });
    refused("rule input", &|cert| {
        cert.input_sha256 = Digest::of(b"first");
    });
    refused("rule module", &|cert| {
        cert.module_sha256 = Digest::of(b"other");
    });
    refused("rule chosen", &|cert| {
        cert.chosen = 5;
    });
    refused("rule job", &|cert| cert.job_id = JobId([0; 32]));
}

#[test]
fn an_entry_of_another_task_ledger_or_kind_is_refused() {
    let job = verified();
    let good = result(&cert(&job, &[10, 11], b"out"));
    let refused = |rule: &str, change: &dyn Fn(&mut TaskResult)| {
        let mut bad = good.clone();
        change(&mut bad);
        let error = job.check(&bad).unwrap_err().to_string();
        assert!(error.contains(rule), "{rule}: {error}");
    };
    refused("rule input", &|result| {
        result.task = 0;
    });
    refused("rule entry_range", &|result| {
        result.task = 2;
    });
    refused("rule entry_encoding", &|result| {
        result.failed = true;
    });
    refused("rule entry_encoding", &|result| {
        result.entry.push(0);
    });
    refused("rule entry_chain", &|result| {
        result.entry[20] ^= 1;
    });
}

#[test]
fn a_changed_output_is_noticed_by_length_and_by_hash() {
    let cert = cert(&verified(), &[10, 11], b"out");
    for (output, rule) in [
        (b"outs".as_slice(), "output_length"),
        (b"owt", "output_hash"),
    ] {
        let error = check_output(&cert, output).unwrap_err().to_string();
        assert!(error.contains(rule), "{error}");
    }
}

#[test]
fn the_job_must_be_the_one_asked_for_and_the_leaves_those_it_was_signed_over() {
    let signed = chunk_job();
    let (id, bytes) = (signed.id(), signed.encode());
    let leaves = encode_list(&chunk_leaves());
    let refused = |rule: &str, id: JobId, bytes: &[u8], leaves: &[u8]| {
        let error = VerifiedJob::new(chain(), id, bytes, leaves).unwrap_err();
        assert!(error.to_string().contains(rule), "{rule}: {error}");
    };
    refused("rule job_id", JobId([0; 32]), &bytes, &leaves);
    let mut forged = bytes.clone();
    *forged.last_mut().unwrap() ^= 1;
    refused("rule job_signature", id, &forged, &leaves);
    let mut swapped = chunk_leaves();
    swapped.reverse();
    refused("rule leaves_root", id, &bytes, &encode_list(&swapped));
    refused("rule leaves_root", id, &bytes, &leaves[..40]);
    refused("rule leaves_encoding", id, &bytes, &leaves[..41]);
}

#[test]
fn results_over_data_that_the_reader_may_not_read_are_checked_without_its_list() {
    let source = SourceId([7; 32]);
    let signed = job(Input::Source { source }, 2, input_root(chunk_leaves()));
    let shown = VerifiedJob::shown(chain(), signed.id(), &signed.encode(), None).unwrap();
    assert!(shown.lacks_list() && shown.leaf_list().is_empty());
    let good = result(&cert(&shown, &[10, 11], b"out"));
    shown.check(&good).unwrap();
    let refused = |rule: &str, wrong: &TaskResult| {
        let error = shown.check(wrong).unwrap_err().to_string();
        assert!(error.contains(rule), "{rule}: {error}");
    };
    refused("rule majority", &result(&cert(&shown, &[10], b"out")));
    refused("rule entry_range", &TaskResult { task: 2, ..good });

    let again = subset::again(
        shown.job(),
        shown.id(),
        &[1],
        shown.job().limits,
        JobNonce([3; 16]),
    );
    let again = again
        .sign(chain(), &SecretKey::from_seed(&[1; 32]))
        .unwrap();
    let list = encode_list(&[Leaf::Subset { task: 1 }]);
    let rerun = shown.subset(again.id(), &again.encode(), &list).unwrap();
    assert!(rerun.lacks_list());
    let mut first = cert(&rerun, &[], b"out");
    first.task = 0;
    fixture::add_votes(&mut first, chain(), &[10, 11]);
    let found = TaskResult {
        task: 0,
        ..result(&first)
    };
    assert_eq!(rerun.check(&found).unwrap(), Decision::Accepted(first));
}

#[test]
fn only_jobs_over_shared_data_are_checked_without_their_list() {
    let signed = chunk_job();
    let (id, bytes) = (signed.id(), signed.encode());
    let refused = VerifiedJob::shown(chain(), id, &bytes, None).unwrap_err();
    assert_eq!(refused, VerifyError::LeavesRoot);
    let leaves = encode_list(&chunk_leaves());
    let shown = VerifiedJob::shown(chain(), id, &bytes, Some(&leaves)).unwrap();
    assert!(!shown.lacks_list());
}

#[test]
fn leaves_of_a_range_are_computed() {
    let range = RangeInput {
        start: -5,
        end: 10,
        chunk: 10,
    };
    let signed = job(Input::Range(range), 2, input_root(range.leaves()));
    let verified = VerifiedJob::new(chain(), signed.id(), &signed.encode(), &[]).unwrap();
    assert_eq!(verified.input_sha256(1), Some(Digest::of(b"5 10\n")));
    assert_eq!(verified.input_sha256(2), None);
}
