//! Saved tasks as the store keeps them: as JSON, with the connections that hold their seats.

use super::{HubContext, reputation_record};
use crate::store::{LongTaskRecord, StoreError};
use scheduler::{Network, NodeId, Reputation, SavedTask};
use serde::{Deserialize, Serialize};
use shared::api::disputes::KeptOutput;
use shared::ids::{Digest, JobId, NodeKey, SubmitterKey};
use shared::volunteer::protocol::{Capabilities, Capacity};
use std::collections::{BTreeMap, BTreeSet};

/// The text of one row. Later versions read it, so new fields need a default.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Row {
    pub(super) task: SavedTask,
    /// Those that are resumed.
    pub(super) connections: Vec<(NodeId, SavedConnection)>,
    /// The bytes of the task's output, unless they are in the store.
    #[serde(default)]
    pub(super) output: Option<KeptOutput>,
}

/// What the next coordinator needs to continue a connection.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct SavedConnection {
    pub(super) token_sha256: Digest,
    pub(super) owners: Vec<SubmitterKey>,
    pub(super) capabilities: Capabilities,
    pub(super) capacity: Option<Capacity>,
    #[serde(default)]
    pub(super) loads_code: bool,
}

/// What the last coordinator has left.
#[derive(Debug, Default)]
pub(super) struct Saved {
    /// Their seats name the connections in `nodes`.
    pub(super) tasks: BTreeMap<JobId, Vec<SavedTask>>,
    pub(super) nodes: BTreeMap<NodeKey, SavedNode>,
    /// Small outputs, by job and task.
    pub(super) outputs: BTreeMap<(JobId, u32), KeptOutput>,
    /// Jobs that have ended, and whose results were being checked.
    pub(super) ended_jobs: BTreeSet<JobId>,
    /// Rows to delete: their seats are no longer needed, or they cannot be read.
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
    /// `None` if its connection is not resumed.
    pub(super) connection: Option<SavedConnection>,
}

impl Row {
    pub(super) fn encode(&self) -> String {
        serde_json::to_string(self).expect("a saved task has no type that cannot serialise")
    }
}

/// Reads all saved tasks, without the seats of nodes that are banned or unknown.
pub(super) async fn read(hub: &HubContext) -> Result<Saved, StoreError> {
    let mut saved = Saved::default();
    let mut rows = Vec::new();
    for record in hub.store.long_tasks().await? {
        let row = serde_json::from_str::<Row>(&record.body).inspect_err(|error| {
            tracing::warn!(job.id = %record.job, task.id = record.task, %error, "the saved seats of a task cannot be read: it starts over");
        });
        match row {
            Ok(row) if is_needed(hub, &record, &row.task).await? => {
                if !record.is_job_running {
                    saved.ended_jobs.insert(record.job);
                }
                rows.push((record.job, row));
            }
            _ => saved.obsolete.push((record.job, record.task)),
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

    for (job, row) in rows {
        let mut task = row.task;
        if let Some(output) = row.output {
            saved.outputs.insert((job, task.task), output);
        } else if let Some(sha256) = task.output
            && hub.store.blob_info(sha256).await?.is_none()
        {
            task.output = None;
        }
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

/// A task is needed while its job runs, and a check while the result that it checks counts. That
/// may have changed if the database comes from a backup.
async fn is_needed(
    hub: &HubContext,
    record: &LongTaskRecord,
    task: &SavedTask,
) -> Result<bool, StoreError> {
    let Some(checked) = task.checked_outcome() else {
        return Ok(record.is_job_running);
    };
    let decision = hub.store.decision_get(record.job, record.task).await?;
    Ok(decision.is_some_and(|decision| decision.outcome == Some(checked)))
}

/// One connection for each key. A row with a vote may name an older connection than other rows do.
fn newest_connections(
    rows: &[(JobId, Row)],
) -> BTreeMap<NodeKey, (Network, Option<SavedConnection>)> {
    let mut seats = Vec::new();
    for (_, row) in rows {
        for seat in &row.task.seats {
            let found = row.connections.iter().find(|(node, _)| *node == seat.node);
            seats.push((seat, found.map(|(_, connection)| connection)));
        }
    }
    seats.sort_by_key(|(seat, connection)| (!seat.has_vote(), connection.is_some(), seat.node));

    let mut newest = BTreeMap::new();
    for (seat, connection) in seats {
        newest.insert(seat.key, (seat.network, connection.cloned()));
    }
    newest
}
