//! Standing jobs of a scripted coordinator.

use super::*;
use crate::scripted::sources::source_view;
use crate::scripted::{Scripted, ScriptedAnswer, at_once, chain};
use shared::api::blobs::BlobStored;
use shared::api::problem::ProblemCode;
use shared::ledger::feature;
use shared::ledger::fixture::{self, job_entry, publication, run, run_entry, source, standing_job};

const COMMON: &[u8] = b"the common file";

/// A client of a coordinator that knows standing jobs.
async fn client(answers: impl IntoIterator<Item = ScriptedAnswer>) -> Client<Scripted> {
    let transport = Scripted::with_features(feature::known(), answers);
    Client::open(transport).await.unwrap()
}

fn with_common_file() -> StandingJob {
    let mut standing = standing_job();
    standing.job.common_sha256 = Digest::of(COMMON);
    standing
}

fn posted(standing: &StandingJob, missing: Option<Digest>) -> ScriptedAnswer {
    ScriptedAnswer::json(&StandingJobPosted {
        missing_chunks: Vec::new(),
        standing_id: standing.id(chain()),
        missing,
        replaces: None,
    })
}

#[test]
fn the_common_file_is_uploaded_only_if_it_is_missing() {
    let standing = with_common_file();
    let sha256 = standing.job.common_sha256;
    let stored = BlobStored {
        sha256,
        len: COMMON.len() as u64,
    };
    let with_upload = vec![
        posted(&standing, Some(sha256)),
        ScriptedAnswer::json(&stored),
        posted(&standing, None),
    ];
    let upload = format!("PUT blobs/{sha256}");
    for (answers, expected) in [
        (vec![posted(&standing, None)], vec!["POST orders"]),
        (with_upload, vec!["POST orders", &upload, "POST orders"]),
    ] {
        at_once(async {
            let client = client(answers).await;
            let posted = client
                .post_standing(&standing, UnsignedOptions::default(), Some(COMMON))
                .await;
            assert_eq!(posted.unwrap().standing_id, standing.id(chain()));
            assert_eq!(client.transport().asked.borrow()[1..], expected);
        });
    }
}

#[test]
fn only_missing_chunks_of_files_are_read_and_each_must_be_unchanged() {
    let list = fixture::file_list(&[("a", b"known"), ("b", b"new"), ("c", b"new")]);
    let mut standing = standing_job();
    (standing.job.files, standing.job.common_sha256) = (true, Digest::of(&list));
    let stored = |bytes: &[u8]| {
        ScriptedAnswer::json(&BlobStored {
            sha256: Digest::of(bytes),
            len: bytes.len() as u64,
        })
    };
    let waits = StandingJobPosted {
        standing_id: standing.id(chain()),
        missing: Some(Digest::of(b"new")),
        missing_chunks: vec![Digest::of(b"new")],
        replaces: None,
    };
    let post = |on_disk: &[u8]| {
        let answers = [
            stored(&list),
            ScriptedAnswer::json(&waits),
            stored(b"new"),
            posted(&standing, None),
        ];
        let client = at_once(client(answers));
        let read = |chunk: usize| {
            assert_eq!(chunk, 1);
            std::future::ready(Ok(on_disk.to_vec()))
        };
        at_once(client.post_standing_with_files(
            &standing,
            UnsignedOptions::default(),
            Some(&list),
            read,
            drop,
        ))
    };
    post(b"new").unwrap();
    assert!(matches!(post(b"old"), Err(SubmitError::FilesChanged)));
}

#[test]
fn a_common_file_that_the_coordinator_has_lost_must_be_given_again() {
    let standing = with_common_file();
    for common in [None, Some(&b"another file"[..])] {
        at_once(async {
            let client = client([posted(&standing, Some(standing.job.common_sha256))]).await;
            let refused = client
                .post_standing(&standing, UnsignedOptions::default(), common)
                .await;
            assert!(matches!(refused, Err(SubmitError::CommonGone)));
        });
    }
}

#[test]
fn a_coordinator_with_older_storage_nodes_gets_no_standing_job() {
    at_once(async {
        let client = Client::open(Scripted::new([])).await.unwrap();
        let refused = client
            .post_standing(&standing_job(), UnsignedOptions::default(), None)
            .await;
        assert!(matches!(refused, Err(SubmitError::NoStandingJobs)));
        assert_eq!(client.transport().asked.borrow().len(), 1, "the status");
    });
}

#[test]
fn a_standing_job_is_checked_before_it_is_sent() {
    at_once(async {
        let client = client([]).await;
        let endless = StandingJob {
            runs: 0,
            ..standing_job()
        };
        let refused = client
            .post_standing(&endless, UnsignedOptions::default(), None)
            .await;
        assert!(matches!(refused, Err(SubmitError::Job(_))));
        assert_eq!(client.transport().asked.borrow().len(), 1, "the status");
    });
}

#[test]
fn a_standing_job_has_neither_the_deadline_nor_the_inputs_of_the_job_that_it_repeats() {
    let (newest, args) = (source(2), vec![b"width=7".to_vec()]);
    let request = request_of(&Job {
        deadline_ms: UnixMs(9),
        args: args.clone(),
        ..standing_job().job
    });
    let bounds = Bounds {
        runs: 5,
        until_ms: UnixMs(1),
        most_tasks: 9,
    };
    let client = at_once(client([]));
    let standing = client.standing_job_over(&request, (newest.id(chain()), &newest), bounds, None);
    let standing = standing.unwrap();
    assert_eq!(standing.check(), Ok(()));
    let job = standing.job;
    assert_eq!((job.deadline_ms, job.input_root), (UnixMs(0), Digest::NONE));
    assert_eq!(job.args, args);
}

#[test]
fn a_standing_job_has_the_choices_of_the_job_and_can_be_signed_again() {
    let (first, newest) = (source(1), source(2));
    let request = request_of(&standing_job().job);
    let bounds = Bounds {
        runs: 7,
        until_ms: UnixMs(9),
        most_tasks: 20,
    };
    let client = at_once(client([]));
    let over = |source: &Source| {
        let standing =
            client.standing_job_over(&request, (source.id(chain()), source), bounds, None);
        standing.unwrap()
    };
    let again = over(&newest);
    again.check().unwrap();
    assert_eq!((again.runs, again.until_ms), (7, UnixMs(9)));
    assert_eq!(again.job.task_count, 20);
    assert_eq!(again.first_version(), Some(newest.id(chain())));
    assert_eq!(request_of(&again.job), request);
    assert!(again.job.nonce.0.ends_with(b"line"), "lines stay whole");
    // The runs of both take each other's results.
    assert_eq!(over(&first).job.difference(&again.job), None);
}

/// The outputs of a run over the first version, as a version of the source `counts`.
fn published() -> SourceView {
    let made_by = run(&standing_job(), &source(1)).job().unwrap();
    let publication = publication(&standing_job(), &made_by, None);
    let version = publication.source().unwrap();
    SourceView {
        made_with: Some(run_entry(&standing_job(), &source(1))),
        ..source_view(&version, chain(), publication.encode(chain()))
    }
}

#[test]
fn the_job_that_made_a_version_is_the_signed_one() {
    at_once(async {
        let client = client([]).await;
        let view = published();
        let made_by = run(&standing_job(), &source(1)).job().unwrap();
        assert_eq!(client.made_with(&view).unwrap(), Some(made_by));
        let without = SourceView {
            made_with: None,
            ..published()
        };
        assert_eq!(client.made_with(&without).unwrap(), None);

        let other_run = run_entry(&standing_job(), &source(2));
        for forged in [other_run, job_entry(&fixture::job()), vec![7]] {
            let view = SourceView {
                made_with: Some(forged),
                ..published()
            };
            let refused = client.made_with(&view);
            assert!(matches!(refused, Err(ClientError::WrongBytes { .. })));
        }
    });
}

#[test]
fn a_version_of_a_standing_job_is_made_by_its_runs_only() {
    // The submitter's own job, of which the coordinator publishes the outputs.
    let job = fixture::job();
    let publication = publication(&standing_job(), &job, None);
    let version = publication.source().unwrap();
    let view = SourceView {
        made_with: Some(job_entry(&job)),
        ..source_view(&version, chain(), publication.encode(chain()))
    };
    at_once(async {
        let refused = client([]).await.made_with(&view);
        assert!(matches!(refused, Err(ClientError::WrongBytes { .. })));
    });
}

#[test]
fn nobody_has_signed_the_data_that_a_standing_job_publishes() {
    let published = published();
    let signed = source(1);
    let signed = source_view(&signed, chain(), fixture::source_entry(&signed));
    at_once(async {
        let client = client([]).await;
        assert_eq!(client.owners_of(&published).unwrap(), 0);
        assert_eq!(client.owners_of(&signed).unwrap(), 1);
    });
}

#[test]
fn each_call_asks_its_route_with_its_credentials() {
    let refusals = std::iter::repeat_with(|| ScriptedAnswer::refused(ProblemCode::NotFound));
    let (callers, asked) = at_once(async {
        let client = client(refusals.take(5)).await;
        let id = StandingJobId([0x11; 32]);
        client.standing_jobs(None).await.unwrap_err();
        client
            .standing_jobs(Some(StandingJobState::Blocked))
            .await
            .unwrap_err();
        client.standing_job(id).await.unwrap_err();
        client.cancel_standing(id).await.unwrap_err();
        client.source_chain("logs").await.unwrap_err();
        let requests = client.transport().requests.borrow();
        let callers: Vec<_> = requests.iter().map(|(caller, _)| *caller).collect();
        (callers, client.transport().asked.borrow().clone())
    });
    let id = "11".repeat(32);
    let expected = [
        (Caller::Anyone, "GET status".to_owned()),
        (Caller::Submitter, "GET orders?page_size=200".to_owned()),
        (
            Caller::Submitter,
            "GET orders?state=blocked&page_size=200".to_owned(),
        ),
        (Caller::Anyone, format!("GET orders/{id}")),
        (Caller::Submitter, format!("POST orders/{id}/cancel")),
        (Caller::Anyone, "GET sources/logs/chain".to_owned()),
    ];
    let found: Vec<_> = callers.into_iter().zip(asked).collect();
    assert_eq!(found, expected);
}
