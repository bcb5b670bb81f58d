//! Records of volunteers.

use crate::store::fixture::{NOW, node, on_both_databases};
use coordinator::store::NodeDelta;
use shared::api::nodes::NodeRecord;

fn delta(n: u8, accepted: u64, reputation: Option<&str>) -> NodeDelta {
    NodeDelta {
        node_key: node(n),
        add: NodeRecord {
            accepted,
            credit: 10 * accepted,
            ..NodeRecord::default()
        },
        reputation: reputation.map(str::to_owned),
        ban_reason: None,
    }
}

on_both_databases! {
    async fn a_node_keeps_its_record_when_it_joins_again(db) {
        let first = db.store.node_joined(node(1), "wasmi\0", "manyhands 0.1", NOW).await.unwrap();
        assert_eq!((first.engine.as_str(), first.reputation), ("wasmi\u{fffd}", None));
        db.store.nodes_apply(&[delta(1, 3, Some("good"))], NOW.plus(1)).await.unwrap();
        let again = db.store.node_joined(node(1), "V8", "page 0.2", NOW.plus(2)).await.unwrap();
        assert_eq!((again.first_seen_ms, again.last_seen_ms), (NOW, NOW.plus(2)));
        assert_eq!((again.engine.as_str(), again.agent.as_str()), ("V8", "page 0.2"));
        assert_eq!((again.record.accepted, again.record.credit), (3, 30));
        assert_eq!(again.reputation.as_deref(), Some("good"));
    }

    async fn counters_grow_and_the_last_reputation_stays(db) {
        let apply = async |deltas: &[NodeDelta]| db.store.nodes_apply(deltas, NOW).await.unwrap();
        apply(&[delta(1, 5, Some("five")), delta(2, 1, None)]).await;
        apply(&[delta(1, 2, Some("seven"))]).await;
        apply(&[delta(1, 1, None)]).await;
        let record = db.store.node_get(node(1)).await.unwrap().unwrap();
        assert_eq!((record.record.accepted, record.reputation.as_deref()), (8, Some("seven")));
        let other = db.store.node_get(node(2)).await.unwrap().unwrap();
        assert_eq!((other.record.accepted, other.reputation), (1, None));
    }

    async fn several_deltas_of_one_node_in_one_commit_add_up_in_their_order(db) {
        let deltas = [delta(1, 4, Some("four")), delta(1, 0, Some("none")), delta(1, 2, None)];
        db.store.nodes_apply(&deltas, NOW).await.unwrap();
        let record = db.store.node_get(node(1)).await.unwrap().unwrap();
        assert_eq!((record.record.accepted, record.reputation.as_deref()), (6, Some("none")));
    }

    async fn a_node_that_has_earned_nothing_is_forgotten_after_30_days(db) {
        let deltas = [delta(1, 0, None), delta(2, 1, None), delta(3, 0, Some("banned")), delta(4, 0, None)];
        db.store.nodes_apply(&deltas, NOW).await.unwrap();
        db.store.pool_add(node(4), "lab").await.unwrap();
        let days = NOW.plus(30 * 24 * 3600 * 1000);
        for (time, left) in [(days, vec![1, 2, 3, 4]), (days.plus(1), vec![2, 3, 4])] {
            db.store.gc(time, 30).await.unwrap();
            let nodes = db.store.nodes_page(None, 100).await.unwrap();
            let keys: Vec<_> = nodes.items.iter().map(|node| node.node_key).collect();
            assert_eq!(keys, left.into_iter().map(node).collect::<Vec<_>>());
        }
    }

    async fn nodes_are_paged(db) {
        let deltas: Vec<_> = (0..10).map(|n| delta(n, 1, None)).collect();
        db.store.nodes_apply(&deltas, NOW).await.unwrap();
        let first = db.store.nodes_page(None, 4).await.unwrap();
        let second = db.store.nodes_page(first.next, 100).await.unwrap();
        assert_eq!((first.items.len(), second.items.len(), second.next), (4, 6, None));
    }

    async fn a_node_is_a_member_of_groups_until_that_is_ended(db) {
        for pool in ["lab", "attic", "lab"] {
            db.store.pool_add(node(1), pool).await.unwrap();
        }
        assert_eq!(db.store.pools_of(node(1)).await.unwrap(), ["attic", "lab"]);
        assert!(db.store.pool_remove(node(1), "lab").await.unwrap());
        assert!(!db.store.pool_remove(node(1), "lab").await.unwrap());
        assert_eq!(db.store.pools_of(node(1)).await.unwrap(), ["attic"]);
        assert!(db.store.pools_of(node(2)).await.unwrap().is_empty());
    }

    async fn concurrent_deltas_of_the_same_nodes_are_all_counted(db) {
        let mut writers = tokio::task::JoinSet::new();
        for _ in 0..8 {
            let store = db.store.clone();
            writers.spawn(async move {
                let deltas: Vec<_> = (0..20).rev().map(|n| delta(n, 1, None)).collect();
                for _ in 0..5 {
                    store.nodes_apply(&deltas, NOW).await.unwrap();
                }
            });
        }
        writers.join_all().await;
        let nodes = db.store.nodes_page(None, 100).await.unwrap().items;
        assert!(nodes.iter().all(|one| one.record.accepted == 40));
    }
}
