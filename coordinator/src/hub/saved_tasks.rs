//! Saved long tasks as the store keeps them: as JSON, with the connections that hold their seats.

use super::{HubContext, reputation_record};
use crate::store::StoreError;
use scheduler::{Network, NodeId, Reputation, SavedTask};
use serde::{Deserialize, Serialize};
use shared::ids::{Digest, JobId, NodeKey, SubmitterKey};
use shared::volunteer::protocol::{Capabilities, Capacity};
use std::collections::BTreeMap;

/// The text of one row. Later versions read it, so new fields need a default.
#[derive(Debug, Serialize, Deserialize)]
struct Row {
    task: SavedTask,
    /// A voter that has left has none.
    connections: Vec<(NodeId, SavedConnection)>,
}

/// What the next coordinator needs to continue a connection.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct SavedConnection {
    pub(super) token_sha256: Digest,
    pub(super) owners: Vec<SubmitterKey>,
    pub(super) capabilities: Capabilities,
    pub(super) capacity: Option<Capacity>,
}

/// What the last coordinator has left.
#[derive(Debug, Default)]
pub(super) struct Saved {
    /// Their seats name the connections in `nodes`.
    pub(super) tasks: BTreeMap<JobId, Vec<SavedTask>>,
    pub(super) nodes: BTreeMap<NodeKey, SavedNode>,
    /// Rows to delete: their job has ended, or they cannot be read.
    pub(super) obsolete: Vec<(JobId, u32)>,
}

/// A node that holds a saved seat or has voted on one.
#[derive(Debug)]
pub(super) struct SavedNode {
    /// A new number.
    pub(super) node: NodeId,
    pub(super) network: Network,
    pub(super) reputation: Reputation,
    pub(super) pools: Vec<String>,
    /// `None` if it has voted and left.
    pub(super) connection: Option<SavedConnection>,
}

/// Encodes a task for the store.
pub(super) fn write(task: SavedTask, connections: Vec<(NodeId, SavedConnection)>) -> String {
    let row = Row { task, connections };
    serde_json::to_string(&row).expect("a saved task has no type that cannot serialise")
}

/// Reads all saved tasks, without the seats of nodes that are banned or unknown.
pub(super) async fn read(hub: &HubContext) -> Result<Saved, StoreError> {
    let mut saved = Saved::default();
    let mut rows = Vec::new();
    for record in hub.store.long_tasks().await? {
        match serde_json::from_str::<Row>(&record.body) {
            Ok(row) if record.is_job_running => rows.push((record.job, row)),
            Ok(_) => saved.obsolete.push((record.job, record.task)),
            Err(error) => {
                tracing::warn!(job.id = %record.job, task.id = record.task, %error, "the saved seats of a task cannot be read: it starts over");
                saved.obsolete.push((record.job, record.task));
            }
        }
    }
    for (key, (network, connection)) in newest_connections(&rows) {
        let stored = hub.store.node_get(key).await?;
        let reputation = stored.and_then(|node| reputation_record::read(&node).ok());
        let Some(reputation) = reputation.filter(|one| !one.is_banned(hub.clock.now())) else {
            continue;
        };
        let node = SavedNode {
            node: hub.next_node(),
            network,
            reputation,
            pools: hub.store.pools_of(key).await?,
            connection,
        };
        saved.nodes.insert(key, node);
    }
    for (job, Row { mut task, .. }) in rows {
        task.seats.retain_mut(|seat| {
            let Some(node) = saved.nodes.get(&seat.key) else {
                return false;
            };
            seat.node = node.node;
            true
        });
        saved.tasks.entry(job).or_default().push(task);
    }
    Ok(saved)
}

/// One connection for each key. A row with a vote may name an older connection than other rows do.
fn newest_connections(
    rows: &[(JobId, Row)],
) -> BTreeMap<NodeKey, (Network, Option<SavedConnection>)> {
    let mut seats = Vec::new();
    for (_, row) in rows {
        seats.extend(row.task.seats.iter().map(|seat| (seat, row)));
    }
    seats.sort_by_key(|(seat, _)| (!seat.has_vote(), seat.node));
    let mut newest = BTreeMap::new();
    for (seat, row) in seats {
        let found = row.connections.iter().find(|(node, _)| *node == seat.node);
        let connection = found.map(|(_, connection)| connection.clone());
        newest.insert(seat.key, (seat.network, connection));
    }
    newest
}
