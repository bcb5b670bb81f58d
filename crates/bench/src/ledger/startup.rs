//! Start times of a coordinator and a storage node with a long ledger. Simulated volunteers and the
//! real coordinator make that ledger once, and it is kept.

use crate::job::{self, Load};
use crate::node::Volunteers;
use crate::process::{Server, target};
use crate::table::{Row, row};
use anyhow::Result;
use serde::Serialize;
use std::path::Path;
use std::time::{Duration, Instant};

/// Number of starts of each process. The shortest counts.
const STARTS: usize = 3;
/// File that marks a complete ledger in its folder.
const COMPLETE: &str = "complete";

/// What was measured.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Startup {
    /// Certificates on the ledger.
    pub(crate) certificates: u32,
    /// Time until a coordinator with embedded storage nodes is ready, ms.
    pub(crate) coordinator_ms: f64,
    /// Time until a separate storage node answers, ms.
    pub(crate) storage_node_ms: f64,
}

impl Startup {
    pub(super) fn rows(&self) -> [Row; 2] {
        [
            row(
                "coordinator, from its start until ready",
                self.coordinator_ms,
                "ms",
            ),
            row(
                "storage node, from its start until ready",
                self.storage_node_ms,
                "ms",
            ),
        ]
    }
}

pub(super) async fn run(load: Load, tasks: u32) -> Result<Startup> {
    // A ledger of another length gets a folder of its own.
    let kept = target("long-ledger")?.join(tasks.to_string());
    if !kept.join(COMPLETE).exists() {
        make(Load { tasks, ..load }, &kept).await?;
    }
    let data = kept.join("data");
    let node = data.join("storage/s1");
    let (mut coordinator, mut storage_node) = (Duration::MAX, Duration::MAX);
    for _ in 0..STARTS {
        let server = Server::serve(&data, &[]).await?;
        coordinator = coordinator.min(server.ready_after());
        server.stop().await?;
        let server = Server::store(&node, "s1").await?;
        storage_node = storage_node.min(server.ready_after());
        server.stop().await?;
    }
    Ok(Startup {
        certificates: tasks,
        coordinator_ms: coordinator.as_secs_f64() * 1e3,
        storage_node_ms: storage_node.as_secs_f64() * 1e3,
    })
}

/// Makes the ledger: one job with very many tasks.
async fn make(load: Load, kept: &Path) -> Result<()> {
    if kept.exists() {
        std::fs::remove_dir_all(kept)?;
    }
    std::fs::create_dir_all(kept)?;
    let tasks = load.tasks;
    eprintln!("making a ledger of {tasks} certificates, which is kept for the next time");
    let began = Instant::now();
    let server = Server::serve(&kept.join("data"), &[]).await?;
    let client = job::client(&server, kept).await?;
    let program = job::publish(&client).await?;
    let volunteers = Volunteers::start(server.address(), load.volunteers, Duration::ZERO);
    let volunteers = volunteers.await?;
    let submitted = job::submit(&client, &program, tasks, load.trust).await?;
    job::wait(&client, submitted).await?;
    volunteers.stop().await?;
    server.stop().await?;
    std::fs::write(kept.join(COMPLETE), "")?;
    eprintln!("that took {:.0} s", began.elapsed().as_secs_f64());
    Ok(())
}
