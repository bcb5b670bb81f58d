//! Cost of the ledger with three storage nodes in processes of their own. They are paused until
//! every task has its certificate. So the coordinator's CPU time before that is for votes, and what
//! follows is for the ledger.

use super::each_us;
use crate::job::{self, Load};
use crate::node::Volunteers;
use crate::process::Server;
use crate::table::{Row, row};
use anyhow::Result;
use serde::Serialize;
use shared::api::jobs::WaitingReason;
use std::path::Path;
use std::time::{Duration, Instant};
use storage_node::approve;

const NAMES: [&str; 3] = ["s1", "s2", "s3"];
/// The coordinator gives out no task while 10,000 certificates wait for their quorum.
const MOST_TASKS: u32 = 9_000;

/// What was measured.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Apart {
    /// Certificates that got their quorum each second, while there was nothing else to do.
    pub(crate) certificates_per_second: f64,
    /// CPU time of the coordinator until the certificate is committed, µs: sockets, two votes and
    /// its database.
    pub(crate) votes_us: f64,
    /// CPU time of the coordinator from then to the quorum, µs.
    pub(crate) leader_us: f64,
    /// CPU time of one storage node, µs.
    pub(crate) storage_node_us: f64,
}

impl Apart {
    pub(super) fn rows(&self) -> [Row; 4] {
        let rate = self.certificates_per_second;
        [
            row("certificates to their quorum", rate, "/s"),
            row(
                "coordinator's CPU until the certificate",
                self.votes_us,
                "µs",
            ),
            row(
                "coordinator's CPU from there to the quorum",
                self.leader_us,
                "µs",
            ),
            row("CPU of a storage node", self.storage_node_us, "µs"),
        ]
    }
}

pub(super) async fn run(load: Load, folder: &Path) -> Result<Apart> {
    let tasks = load.tasks.min(MOST_TASKS);
    let mut nodes = Vec::new();
    let mut flags = Vec::new();
    for name in NAMES {
        let node = Server::store(&folder.join(name), name).await?;
        flags.extend(["--storage".to_owned(), format!("http://{}", node.address())]);
        nodes.push(node);
    }
    let leader = folder.join("leader");
    let leader = Server::serve(&leader, &flags).await?;
    let policy = leader.policy()?.parse()?;
    for name in NAMES {
        approve(&folder.join(name), policy)?;
    }
    let client = job::client(&leader, folder).await?;
    let program = job::publish(&client).await?;
    let submitted = job::submit(&client, &program, tasks, load.trust).await?;
    job::until(&client, submitted, |view| {
        matches!(view.waiting, Some(WaitingReason::TooFewVolunteers { .. }))
    })
    .await?;

    for node in &nodes {
        node.hold(true)?;
    }
    let volunteers = Volunteers::start(leader.address(), load.volunteers, Duration::ZERO);
    let volunteers = volunteers.await?;
    let before = leader.cpu()?;
    job::until(&client, submitted, |view| view.tasks.accepted == tasks).await?;
    let certified = leader.cpu()?;
    let used = || nodes.iter().map(Server::cpu).sum::<Result<Duration>>();
    let by_nodes_before = used()?;
    let began = Instant::now();
    for node in &nodes {
        node.hold(false)?;
    }
    job::wait(&client, submitted).await?;
    let seconds = began.elapsed().as_secs_f64();
    let by_nodes = used()?.saturating_sub(by_nodes_before);
    let stored = leader.cpu()?;
    volunteers.stop().await?;
    leader.stop().await?;
    let count = u32::try_from(nodes.len())?;
    for node in nodes {
        node.stop().await?;
    }
    Ok(Apart {
        certificates_per_second: f64::from(tasks) / seconds,
        votes_us: each_us(certified.saturating_sub(before), tasks),
        leader_us: each_us(stored.saturating_sub(certified), tasks),
        storage_node_us: each_us(by_nodes / count, tasks),
    })
}
