//! Deletes idle nodes that have earned nothing. Anyone can make any number of keys, and each one
//! that joins gets a row.

use crate::store::column::at;
use crate::store::{Result, Store};
use shared::ids::{DAY_MS, UnixMs};

/// Time since the node was last seen, in ms.
const FORGOTTEN_MS: u64 = 30 * DAY_MS;
/// Rows deleted in one transaction. Few, so that commits of certificates do not wait for long.
const AT_ONCE: i64 = 500;

/// `standing` holds what admins have decided about a node and its misbehaviour, so such a node
/// stays.
const FORGET: &str = "DELETE FROM nodes WHERE node_key IN \
     (SELECT n.node_key FROM nodes n WHERE n.last_seen_ms < $1 AND n.accepted = 0 AND n.standing IS NULL \
     AND NOT EXISTS (SELECT 1 FROM pool_members p WHERE p.node_key = n.node_key) LIMIT $2)";

impl Store {
    /// Deletes nodes that never had a vote accepted and were not seen for 30 days, and their names.
    pub(in crate::store) async fn forget_idle_nodes(&self, now: UnixMs) -> Result<()> {
        let seen_before = UnixMs(now.0.saturating_sub(FORGOTTEN_MS));
        loop {
            let forget = sqlx::query(FORGET).bind(at(seen_before)).bind(AT_ONCE);
            if forget.execute(&self.writer).await?.rows_affected() == 0 {
                return self.forget_node_names().await;
            }
        }
    }
}
