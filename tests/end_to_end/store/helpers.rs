//! Helpers of jobs: each stored result counts once, also after a restart.

use crate::store::fixture::{Database, NOW, decisions, fail, node, on_both_databases};
use coordinator::store::{Committed, Helpers, NewDecision, OutputPlace};
use shared::api::public::Helper;
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, Digest, JobId, SeatNonce, Signature};
use shared::vote::cert::{Cert, Relaxed, SeatVote};
use shared::vote::outcome::Outcome;

/// The decision for a certificate with the votes of these nodes.
fn by(job_id: JobId, task: u32, nodes: &[u8]) -> NewDecision {
    let vote = |number: &u8| SeatVote {
        node_key: node(*number),
        attempt: 1,
        seat: *number,
        nonce: SeatNonce([0; 16]),
        signature: Signature([0; 64]),
    };
    let cert = Cert {
        job_id,
        task,
        attempt: 1,
        chosen: 3,
        relaxed: Relaxed::NONE,
        input_sha256: Digest::of(b"input"),
        module_sha256: Digest::of(b"module"),
        outcome: Outcome::ok(b"", 0),
        agree: nodes.iter().map(vote).collect(),
        dissent: Vec::new(),
        referee: None,
    };
    let encoded = cert.encode(ChainId([0; 32]));
    NewDecision::of_cert(&cert, encoded, OutputPlace::Here(Vec::new()))
}

async fn decide(db: &Database, all: Vec<NewDecision>) {
    let (lease, commit) = (db.lease().await, decisions(all));
    let committed = db.store.commit_decisions(&lease, &commit, NOW).await;
    let is_first = |one: &Committed| matches!(one, Committed::First { .. });
    assert!(committed.unwrap().iter().all(is_first));
}

on_both_databases! {
    async fn a_result_counts_once_it_is_stored_and_only_once(db) {
        let (lease, job) = (db.lease().await, db.running_job("job", 4).await);
        for (number, name) in [(1, "Ann"), (2, "Bob"), (3, "Eve")] {
            assert!(db.store.node_name_set(node(number), name, NOW).await.unwrap());
        }
        db.store.node_name_hide(node(3), true).await.unwrap();
        let counted = async || {
            let job = db.job_record(job).await;
            db.store.count_helpers(&lease, &[&job]).await.unwrap();
            db.store.helpers(job.job.id).await.unwrap()
        };
        decide(&db, vec![by(job, 0, &[1, 2]), fail(job, 1, "no majority")]).await;
        assert_eq!(counted().await, Helpers::default(), "it is not stored yet");
        let before = db.job_record(job).await;
        db.store_all().await;
        let helper = |number, name: &str, results| (node(number), Helper { name: name.to_owned(), results });
        let first = Helpers { total: 2, named: vec![helper(1, "Ann", 1), helper(2, "Bob", 1)] };
        assert_eq!(counted().await, first);
        assert_eq!(counted().await, first);
        // Another request that has read the job before.
        db.store.count_helpers(&lease, &[&before]).await.unwrap();
        assert_eq!(counted().await, first);

        decide(&db, vec![by(job, 2, &[2, 3])]).await;
        db.store_all().await;
        let restarted = db.open_again().await.unwrap();
        let again = db.job_record(job).await;
        restarted.count_helpers(&lease, &[&again]).await.unwrap();
        let all = Helpers { total: 3, named: vec![helper(2, "Bob", 2), helper(1, "Ann", 1)] };
        assert_eq!(restarted.helpers(job).await.unwrap(), all);
        assert_eq!(restarted.helper_count(job).await.unwrap(), 3);

        // Linked devices are one helper.
        for key in [node(1), node(2)] {
            restarted.node_joined(key, "wasmi", "test/1", NOW).await.unwrap();
            restarted.device_link(key, Some(Digest::of(b"account")), NOW, NOW).await.unwrap();
        }
        let Helpers { total, named } = restarted.helpers(job).await.unwrap();
        assert_eq!((total, named.len(), &named[0].1), (2, 1, &helper(1, "Ann", 3).1));
        assert_eq!(restarted.node_jobs(&lease, node(1)).await.unwrap(), [], "the job is private");
        restarted.close().await;
    }
}
