//! What a submitter signs, and the jobs and versions that follow from it.

use super::*;
use crate::ids::JobNonce;
use crate::job::{Input, SignedJob, read_job};
use crate::ledger::fixture::{
    chain, publication, run, signed_standing, source, standing_job, submitter,
};
use crate::source::{SignedSource, Source, read_source};

/// Makes one part of a standing job wrong.
type Change = fn(&mut StandingJob);

#[test]
fn a_standing_job_reads_back_with_and_without_a_source_for_its_outputs() {
    let silent = StandingJob {
        publishes: None,
        ..standing_job()
    };
    for standing in [standing_job(), silent] {
        let signed = signed_standing(&standing);
        assert_eq!(
            SignedStandingJob::decode(chain(), &signed.encode()),
            Ok(signed)
        );
    }
}

#[test]
fn what_a_standing_job_says_must_fit_together() {
    let changes: [(&str, Change); 10] = [
        ("runs", |it| it.runs = 0),
        ("runs", |it| it.runs = MAX_RUNS + 1),
        ("trust", |it| it.job.trust = 2),
        ("input_kind", |it| it.job.input = Input::Chunks),
        ("input_root", |it| it.job.input_root = Digest::of(b"")),
        ("input_root", |it| it.job.deadline_ms = UnixMs(1)),
        ("flags", |it| it.job.reuse = ReuseMode::Never),
        ("publishes", |it| published(it).name = "A".to_owned()),
        ("title", |it| published(it).title = "x".repeat(256)),
        ("keep", |it| published(it).keep = 0),
    ];
    for (field, change) in changes {
        let mut standing = standing_job();
        change(&mut standing);
        let problem = standing.check().unwrap_err().to_string();
        assert!(problem.starts_with(&format!("{field} is ")), "{problem}");
    }
}

fn published(standing: &mut StandingJob) -> &mut PublishedAs {
    standing.publishes.as_mut().unwrap()
}

#[test]
fn a_run_is_a_job_that_its_submitter_has_signed() {
    let run = run(&standing_job(), &source(2));
    let entry = run.encode(chain());
    let signed = SignedJob::decode(chain(), &entry).unwrap();
    assert_eq!(signed.encode(), entry);
    assert_eq!(signed.run(), Some(&run));
    assert_eq!(read_job(&entry).as_ref(), Ok(signed.job()));
    let job = signed.job();
    assert_eq!(job.submitter_key, submitter().submitter_key());
    assert_eq!((job.task_count, job.input_root), (4, source(2).root));
    assert!(run.standing.has_run(job) && !run.standing.has_run(&standing_job().job));

    let mut forged = run.clone();
    forged.standing.standing.job.trust = 5;
    let refused = SignedJob::decode(chain(), &forged.encode(chain()));
    assert_eq!(refused, Err(SignedError::BadSignature));
}

#[test]
fn each_version_has_a_nonce_of_its_own_that_still_says_how_outputs_are_joined() {
    let mut standing = standing_job();
    standing.job.nonce = JobNonce(*b"drawn nonce line");
    let nonce = |version| run(&standing, &source(version)).job().unwrap().nonce.0;
    assert_ne!(nonce(1), nonce(2));
    assert!(nonce(1).ends_with(b"line") && nonce(2).ends_with(b"line"));
}

#[test]
fn a_publication_is_a_version_of_its_submitters_source() {
    let run = run(&standing_job(), &source(1)).job().unwrap();
    let publication = publication(&standing_job(), &run, None);
    let entry = publication.encode(chain());
    let version = SignedSource::decode(chain(), &entry).unwrap();
    assert_eq!(version.publication(), Some(&publication));
    assert_eq!(read_source(&entry), Ok(version.clone().into_source()));
    assert_eq!(version.label(), "counts@1");
    assert_eq!(version.owner_key, submitter().submitter_key());
    // Nobody may post it as a version that its owner has signed.
    assert!(Source::decode_signed(chain(), &entry).is_err());

    let unordered = PublishedOutputs {
        standing: signed_standing(&StandingJob {
            publishes: None,
            ..standing_job()
        }),
        ..publication
    };
    assert!(unordered.source().is_err());
}
