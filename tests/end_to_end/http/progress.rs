//! Progress of a job: squares, counts and helpers, with reruns, exit codes that are answers, and
//! certificates that are void.

use super::jobs::until_loaded;
use coordinator::store::{Contradicted, JobEnd, Voided};
use platform::clock::Clock;
use shared::api::jobs::{JobState, JobView, TaskCounts, TaskView};
use shared::api::nodes::NodeView;
use shared::api::public::{Helper, JobProgress, NameNode};
use shared::crypto::SecretKey;
use shared::ids::{JobId, UnixMs};
use shared::job::Shown;
use shared::volunteer::name::NodeName;
use shared::volunteer::protocol::{ToCoordinator, ToNode};
use std::time::Duration;
use tests::decided::Voters;
use tests::playing_sealer;
use tests::programs;
use tests::server::TestServer;
use tests::user::{JobBuilder, TestUser};

/// A job of six tasks that runs. The exit code 20 of its program is an answer.
async fn running(server: &TestServer) -> (TestUser, JobBuilder, JobId) {
    let user = server.submitter();
    let program = programs::nothing("solver", "1.0.0");
    user.publish(&program).await;
    user.note(&program, r#"{"success_exit_codes": [20]}"#).await;
    let job = JobBuilder::range(&program, 0, 60, 10);
    let id = user.submit(&job).await.job_id;
    (user, job, id)
}

/// The present progress. Setting the listing makes a new answer at once.
async fn progress(user: &TestUser, id: JobId) -> JobProgress {
    user.show(id, Shown::Progress).await
}

async fn cancel(server: &TestServer, id: JobId) {
    server.stop_storing();
    let (store, lease, now) = (&server.store, &server.lease, server.clock.now());
    let closed = store.job_close(lease, id, &JobEnd::Stopped, None, now);
    assert!(closed.await.unwrap().is_some());
    playing_sealer::store_all(store, lease, now).await;
}

async fn name(server: &TestServer, node: &SecretKey, name: &str) {
    let key = node.node_key();
    let joined = server
        .store
        .node_joined(key, "wasmi", "test/1", server.clock.now());
    joined.await.unwrap();
    let statement = NodeName {
        node_key: key,
        time_ms: server.clock.now(),
        name: name.to_owned(),
    };
    let request = NameNode {
        statement: statement.sign(server.chain, node).unwrap(),
    };
    let path = format!("nodes/{key}/name");
    let named: NodeView = server.anyone().post(&path, &request).await.ok();
    assert_eq!(named.name.as_deref(), Some(name));
}

on_both_databases! {
    async fn squares_and_counts_have_reruns_and_answers(server) {
        let (user, job, id) = running(&server).await;
        let voters = Voters::of(&server, job.sign(&user)).await;
        voters.accept(0, b"0 10\n", b"", None).await;
        voters.exit(1, b"10 20\n", 20, b"satisfiable").await;
        voters.exit(2, b"20 30\n", 1, b"no such file").await;
        voters.fail(4, b"40 50\n").await;
        let before = progress(&user, id).await;
        assert_eq!((before.squares.as_str(), before.tasks_per_square), ("++x0x0", 1));
        let view: JobView = user.get(&format!("jobs/{id}")).await.ok();
        assert_eq!(view.answers, 1);

        let again = job.again(&user, &[2, 5]);
        let rerun = user.submit(&again).await.job_id;
        let voters = Voters::of(&server, again.sign(&user)).await;
        voters.accept(0, b"20 30\n", b"", None).await;
        cancel(&server, id).await;
        let after = progress(&user, id).await;
        assert_eq!((after.squares.as_str(), after.reruns), ("+++0x0", 1));
        let counts = TaskCounts { waiting: 2, stored: 3, failed: 1, ..TaskCounts::default() };
        assert_eq!((after.job.tasks, after.job.state), (counts, JobState::Stopped));
        assert_eq!(after.job.helpers, 4);
        assert!(after.activity.is_some() && after.took_ms.is_none(), "its rerun goes on");
        assert!(after.deadline_ms > Some(server.clock.now()));

        let own: JobProgress = server.anyone().get(&format!("jobs/{rerun}/progress")).await.ok();
        assert_eq!((own.squares.as_str(), own.job.task_count), ("+0", 2));
        assert_eq!(own.listing, after.listing, "a rerun has the listing of its parent");
    }

    async fn a_void_certificate_counts_neither_as_done_nor_for_its_voters(server) {
        let (user, job, id) = running(&server).await;
        until_loaded(&user, id).await;
        let voters = Voters::of(&server, job.sign(&user)).await;
        let [ann, bob, _] = voters.secrets();
        name(&server, ann, "Ann").await;
        name(&server, bob, "Bob").await;
        voters.accept(0, b"0 10\n", b"lie", None).await;
        voters.accept(1, b"10 20\n", b"", None).await;
        let helpers = |results| ["Ann", "Bob"].map(|name| Helper { name: name.into(), results });
        let before = progress(&user, id).await;
        assert_eq!((before.squares.as_str(), before.job.helpers), ("++0000", 2));
        assert_eq!(before.helpers, helpers(2));

        let cert = server.store.decision_get(id, 0).await.unwrap().unwrap().entry;
        let contradicted = Contradicted { job: id, task: 0, cert: &cert };
        let now = server.clock.now();
        let voiding = server.store.certificate_void(&server.lease, contradicted, |_| b"void".to_vec(), now);
        assert_eq!(voiding.await.unwrap(), Voided::Declared { runs: true, again: Vec::new() });
        let after = progress(&user, id).await;
        assert_eq!(after.squares, "0+0000");
        assert_eq!(after.helpers, helpers(1));
        server.until_stored().await;
        voters.accept(0, b"0 10\n", b"truth", None).await;
        let last = progress(&user, id).await;
        assert_eq!((last.squares.as_str(), last.helpers), ("++0000", helpers(2).to_vec()));
    }
}

#[tokio::test]
async fn only_volunteers_that_report_on_their_seats_count_as_answering() {
    let began = UnixMs(1_800_000_000_000);
    let server = TestServer::builder()
        .clock(Clock::manual(began))
        .start()
        .await;
    let mut peers = [server.volunteer(1).await, server.volunteer(2).await];
    for peer in &mut peers {
        peer.send(&ToCoordinator::Slots { free: 1 }).await.unwrap();
    }
    let (user, _, id) = running(&server).await;
    let mut seats = Vec::new();
    for peer in &mut peers {
        seats.extend(loop {
            if let ToNode::Assign(assigned) = peer.receive().await.unwrap() {
                break assigned;
            }
        });
    }
    let until_answering = async |count| {
        let counted = async {
            loop {
                let view: JobView = user.get(&format!("jobs/{id}")).await.ok();
                if view.activity.unwrap().volunteers == Some(count) {
                    return;
                }
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        };
        tokio::time::timeout(Duration::from_mins(1), counted)
            .await
            .unwrap();
    };
    server.clock.advance(31_000);
    until_answering(0).await;
    let running = vec![seats[0].nonce];
    peers[0]
        .send(&ToCoordinator::Alive { running })
        .await
        .unwrap();
    until_answering(1).await;
    let task: TaskView = user
        .get(&format!("jobs/{id}/tasks/{}", seats[0].task))
        .await
        .ok();
    assert_eq!(task.running_since_ms, Some(began));
    let stranger = server.submitter().get(&format!("jobs/{id}/progress")).await;
    assert_eq!(stranger.status, 404);
}

#[tokio::test]
async fn everybody_gets_the_same_answer_for_a_second() {
    let clock = Clock::manual(UnixMs(1_800_000_000_000));
    let server = TestServer::builder().clock(clock).start().await;
    let (user, job, id) = running(&server).await;
    let voters = Voters::of(&server, job.sign(&user)).await;
    let before = progress(&user, id).await;
    voters.accept(0, b"0 10\n", b"", None).await;
    let path = format!("jobs/{id}/progress");
    let anyone = server.anyone();
    server.clock.advance(999);
    for client in [&anyone, &user] {
        assert_eq!(client.get(&path).await.ok::<JobProgress>(), before);
    }
    server.clock.advance(1);
    let after: JobProgress = anyone.get(&path).await.ok();
    assert_eq!(after.squares, "+00000");
    assert_eq!(user.get(&path).await.ok::<JobProgress>(), after);
}
