//! Who publishes a source: only its newest standing job, and none against the owner's later choice.

use super::standing_jobs::{body, open_source, post, publishing, signed_cancel, until};
use super::standing_outputs::nth_run;
use super::standing_runs::{complete, run_once, users};
use shared::api::sources::SourceView;
use shared::api::standing_jobs::{StandingJobState, StandingJobView};
use shared::source::{KEEP_ALL, Reach};
use tests::server::TestServer;

#[tokio::test]
async fn an_older_standing_job_runs_no_more_until_the_newer_one_is_cancelled() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let mut standing = publishing(&server, &bob, &program, first.id(&ann), "letters");
    let old = run_once(&server, &bob, &standing, &[b"one", b"two"]).await;
    standing.runs += 1;
    let posted = post(&bob, &standing).await;
    assert_eq!(posted.replaces, Some(old));
    let new = posted.standing_id;
    let run = nth_run(&bob, new, 1).await;
    ann.publish_version(&first.next(&ann, &[b"three"])).await;
    complete(&server, &bob, run, &[b"one", b"two"]).await;
    nth_run(&bob, new, 2).await;
    let view: StandingJobView = bob.get(&format!("orders/{old}")).await.ok();
    assert_eq!((view.state, view.runs), (StandingJobState::Blocked, 1));
    assert!(view.status().to_string().contains(&new.to_string()));

    let path = format!("orders/{new}/cancel");
    assert_eq!(bob.post(&path, &signed_cancel(&bob, new)).await.status, 200);
    nth_run(&bob, old, 2).await;
}

on_both_databases! {
    async fn a_run_neither_opens_a_source_that_was_closed_meanwhile_nor_drops_its_versions(server) {
        let (ann, first, bob, program) = users(&server).await;
        for (name, reach, keep, why) in [
            ("closed", Reach::Readers, 5, "only for its readers"),
            ("kept", Reach::Everybody, KEEP_ALL, "keeps more versions"),
        ] {
            let mut standing = publishing(&server, &bob, &program, first.id(&ann), name);
            // It takes no earlier results, so its run waits for the test.
            standing.job.common_sha256 = bob.upload(name.as_bytes()).await;
            let id = post(&bob, &standing).await.standing_id;
            let run = nth_run(&bob, id, 1).await;
            let own = open_source(name, &[b"secret"]);
            let own = own.with(|source| (source.reach, source.keep) = (reach, keep));
            assert_eq!(bob.publish_version(&own).await.written_by, Some(id));
            complete(&server, &bob, run, &[b"one", b"two"]).await;
            until(&bob, id, why, |view| {
                view.status().to_string().contains(why)
            })
            .await;
            let source = format!("sources/{name}");
            assert_eq!(bob.get(&source).await.ok::<SourceView>().newest, 1);

            // As an older client renews it.
            standing.runs += 1;
            let refused = bob.post("orders", &body(&bob, &standing)).await.problem();
            assert!(refused.detail.contains("standing cancel"), "{refused:?}");
            let path = format!("orders/{id}/cancel");
            assert_eq!(bob.post(&path, &signed_cancel(&bob, id)).await.status, 200);
            run_once(&server, &bob, &standing, &[b"one", b"two"]).await;
            assert_eq!(bob.get(&source).await.ok::<SourceView>().newest, 2);
        }
    }
}
