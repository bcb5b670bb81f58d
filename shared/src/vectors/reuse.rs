//! Vectors of Reuse, of a standing job with its run and publication, of a log with all of them, and
//! of the bundle of the run.

use super::entries::chunks_job;
use super::*;
use crate::crypto::Strict;
use crate::ids::{StandingJobId, UnixMs};
use crate::job::{Input, Job, ReuseMode, SignedJob};
use crate::ledger::bundle::ProofBundle;
use crate::ledger::entry::Entry;
use crate::ledger::entry::reuse::{Reuse, ReuseRange, Taken};
use crate::ledger::facts::Facts;
use crate::ledger::log::policy_text::QuorumPolicy;
use crate::ledger::rules;
use crate::source::{Reach, SignedSource};
use crate::standing_job::{PublishedAs, PublishedOutputs, Run, SignedStandingJob, StandingJob};
use proptest::prelude::*;

/// Entries of the second block, without its header.
const ENTRIES: [&str; 16] = [
    "prog.named",
    "source.first",
    "grant.for_ever",
    "source.second",
    "job.lends",
    "cert.lent.0",
    "cert.lent.1",
    "cert.lent.2",
    "cert.lent.3",
    "cert.lent.4",
    "order.standing",
    "run",
    "same",
    "done.run",
    "publication",
    "done.order",
];

fn standing_job() -> StandingJob {
    StandingJob {
        runs: 3,
        until_ms: UnixMs(1_701_000_000_000),
        publishes: Some(PublishedAs {
            name: "counts".to_owned(),
            reach: Reach::Everybody,
            title: "Counts".to_owned(),
            about: "of Greek letters".to_owned(),
            keep: 9,
        }),
        job: Job {
            input: Input::Source {
                source: source_id("source_id.second"),
            },
            task_count: 6,
            input_root: Digest::NONE,
            reuse: ReuseMode::Full,
            ..chunks_job()
        },
    }
}

#[test]
fn standing_jobs_with_and_without_a_source_for_their_outputs() {
    let silent = StandingJob {
        publishes: None,
        ..standing_job()
    };
    for (name, standing) in [("standing", standing_job()), ("silent", silent)] {
        let entry = format!("order.{name}");
        let signed = standing.sign(chain(), &submitter()).unwrap();
        assert_eq!(signed.encode(), vector(&entry), "{name}");
        let id = StandingJobId(digest(&format!("order_id.{name}")).0);
        assert_eq!(signed.id(), id, "{name}");
        assert_eq!(
            SignedStandingJob::decode(chain(), &vector(&entry)),
            Ok(signed)
        );
        assert_only_these_bytes(&entry, |bytes| SignedStandingJob::decode(chain(), bytes));
    }
}

#[test]
fn a_run_and_the_job_that_it_stands_for() {
    let signed = standing_job().sign(chain(), &submitter()).unwrap();
    let run = Run {
        source: source_id("source_id.second"),
        task_count: 5,
        input_root: digest("root.chunks"),
        standing: signed,
    };
    assert_eq!(run.encode(chain()), vector("run"));
    let job = SignedJob::of_run(run).unwrap();
    assert_eq!(job.id(), job_id("job_id.run"));
    assert_eq!(SignedJob::decode(chain(), &vector("run")), Ok(job));
}

#[test]
fn the_outputs_of_a_run_as_a_version() {
    let version = SignedSource::decode(chain(), &vector("publication")).unwrap();
    let publication: &PublishedOutputs = version.publication().unwrap();
    assert_eq!(publication.encode(chain()), vector("publication"));
    assert_eq!(version.made_by, Some(job_id("job_id.run")));
    assert_eq!(
        (version.label(), version.bytes),
        ("counts@1".to_owned(), 30)
    );
}

#[test]
fn tasks_that_take_results() {
    let taken = |task, of_task| Taken {
        task,
        of_job: job_id("job_id.lends"),
        of_task,
    };
    let pairs = [taken(0, 2), taken(1, 0), taken(2, 1), taken(4, 3)];
    let entries = Reuse::of_tasks(job_id("job_id.run"), pairs);
    let encoded: Vec<_> = entries.iter().map(|reuse| reuse.encode(chain())).collect();
    assert_eq!(encoded, [vector("same.of_ranges")]);
    let (_, reuse) = Reuse::decode(&vector("same")).unwrap();
    let all = ReuseRange {
        task: 0,
        of_task: 0,
        count: 5,
    };
    assert_eq!(reuse.ranges, [all]);
}

#[test]
fn the_log_with_reused_results_keeps_every_rule() {
    let mut facts = Facts::new(chain(), false);
    let blocks = [
        ("header.0", vec![vector("policy.zero")]),
        ("header.of_reuse", ENTRIES.map(vector).to_vec()),
    ];
    for (header, entries) in blocks {
        let decoded = rules::decode(&facts, &entries).unwrap();
        rules::check_block(&mut facts, &vector(header), &entries, decoded, &Strict).unwrap();
    }
    assert_eq!(facts.jobs[&job_id("job_id.run")].accepted, 5);
    assert_eq!(facts.sources["counts"].version, 1);
}

#[test]
fn the_bundle_of_a_run_that_took_all_results() {
    let text = text("bundle.reused");
    let bundle = ProofBundle::parse(text.as_bytes()).unwrap();
    assert_eq!(bundle.to_string(), text);
    let pinned = QuorumPolicy::parse(&super::text("policy.text")).unwrap();
    let verified = bundle.verify(&pinned, &BTreeMap::new()).unwrap();
    assert!(!verified.partial);
    let counted = &verified.tasks[&4];
    assert_eq!((counted.index, counted.reuse), (11, Some(14)));
    assert!(counted.input_checked);
}

proptest! {
    #[test]
    fn damaged_entries_are_refused_or_canonical_and_never_panic(
        name in prop::sample::select(vec!["order.standing", "run", "publication", "same"]),
        at in any::<prop::sample::Index>(),
        damage in prop::collection::vec(any::<u8>(), 0..9),
        removed in 0usize..9,
    ) {
        let mut bytes = vector(name);
        let at = at.index(bytes.len());
        let end = (at + removed).min(bytes.len());
        bytes.splice(at..end, damage);
        let survives = match Entry::decode(chain(), &bytes) {
            Ok(Entry::Job(job)) => job.encode() == bytes,
            Ok(Entry::Reuse(reuse)) => reuse.encode(chain()) == bytes,
            Ok(Entry::Source(version)) => {
                let publication = version.publication();
                publication.is_some_and(|one| one.encode(chain()) == bytes)
            }
            // The submitter has signed every byte of a standing job.
            Ok(_) => bytes == vector(name),
            Err(_) => true,
        };
        prop_assert!(survives);
    }
}
