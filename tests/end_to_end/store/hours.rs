//! What volunteers have done in the last 24 hours.

use crate::store::fixture::{HOUR, NOW, cert, decisions, fail, node, on_both_databases};
use coordinator::store::{Commit, JobEnd, NodeDelta};
use shared::api::nodes::NodeRecord;
use shared::api::status::DayCounts;

fn accepted(n: u8, accepted: u64) -> NodeDelta {
    NodeDelta {
        node_key: node(n),
        add: NodeRecord {
            accepted,
            ..NodeRecord::default()
        },
        reputation: None,
        ban_reason: None,
    }
}

on_both_databases! {
    async fn a_day_is_counted_by_the_hour_also_after_a_restart(db) {
        let (lease, job) = (db.lease().await, db.running_job("job", 3).await);
        let decided = [cert(job, 0, b"a"), cert(job, 1, b"b"), fail(job, 2, "no majority")];
        let commit = Commit {
            nodes: vec![accepted(1, 2), accepted(2, 1), accepted(3, 0)],
            ..decisions(decided)
        };
        db.store.commit_decisions(&lease, &commit, NOW).await.unwrap();
        let before = db.store.last_day(NOW).await.unwrap();
        assert_eq!((before.volunteers, before.results[23]), (2, 0), "nothing is stored yet");
        db.store_all().await;
        db.end(job, JobEnd::Complete).await;
        let cancelled = db.running_job("cancelled", 1).await;
        db.end(cancelled, JobEnd::Stopped).await;

        let counts = |hour: usize| {
            let mut results = vec![0; 24];
            results[hour] = 2;
            DayCounts { volunteers: 2, jobs: 1, results }
        };
        assert_eq!(db.store.last_day(NOW).await.unwrap(), counts(23));
        // The nodes are seen again, but do nothing.
        let later = NOW.plus(23 * HOUR);
        db.store.nodes_apply(&[accepted(1, 0)], later).await.unwrap();
        let restarted = db.open_again().await.unwrap();
        assert_eq!(restarted.last_day(later).await.unwrap(), counts(0));
        let next = restarted.last_day(NOW.plus(24 * HOUR)).await.unwrap();
        assert_eq!(next, DayCounts { results: vec![0; 24], ..DayCounts::default() });
        restarted.close().await;
    }
}
