//! Cost of the ledger with three storage nodes inside the coordinator: CPU time, latency and bytes
//! for each certificate.

use super::each_us;
use crate::job::{self, Load};
use crate::node::Volunteers;
use crate::process::Server;
use crate::table::{Row, row};
use anyhow::{Context as _, Result};
use serde::Serialize;
use std::path::Path;
use std::time::Duration;

/// Tasks of the job whose certificates are timed, and the time that volunteers take for the tasks
/// that they get together. At this load blocks are cut by time, and no queue grows.
const CALM_TASKS: u32 = 2_000;
const CALM_PAUSE: Duration = Duration::from_millis(500);
const CALM_VOLUNTEERS: u32 = 16;

/// What was measured.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Embedded {
    /// Certificates that got their quorum each second.
    pub(crate) certificates_per_second: f64,
    /// CPU time of the whole process for a certificate, from the assignment of its task to its
    /// place on the ledger, µs.
    pub(crate) all_us: f64,
    /// Median time from the report of a certificate to that of its quorum, ms. Blocks are cut every
    /// 250 ms.
    pub(crate) to_quorum_p50_ms: f64,
    /// 99th percentile of the same, ms.
    pub(crate) to_quorum_p99_ms: f64,
    /// Bytes of one storage node's database for each certificate, with its output.
    pub(crate) storage_node_bytes: f64,
    /// Bytes of the coordinator's own database for each certificate.
    pub(crate) coordinator_bytes: f64,
}

impl Embedded {
    pub(super) fn rows(&self) -> [Row; 6] {
        let rate = self.certificates_per_second;
        [
            row("certificates to their quorum", rate, "/s"),
            row("CPU for a certificate, all of it", self.all_us, "µs"),
            row(
                "certificate to quorum, half within",
                self.to_quorum_p50_ms,
                "ms",
            ),
            row(
                "certificate to quorum, 99 % within",
                self.to_quorum_p99_ms,
                "ms",
            ),
            row(
                "on disk for a certificate, storage node",
                self.storage_node_bytes,
                "bytes",
            ),
            row(
                "on disk for a certificate, coordinator",
                self.coordinator_bytes,
                "bytes",
            ),
        ]
    }
}

pub(super) async fn run(load: Load, folder: &Path) -> Result<Embedded> {
    let data = folder.join("embedded");
    let server = Server::serve(&data, &[]).await?;
    let client = job::client(&server, folder).await?;
    let program = job::publish(&client).await?;

    let volunteers = Volunteers::start(server.address(), load.volunteers, Duration::ZERO);
    let volunteers = volunteers.await?;
    let (seconds, cpu) = job::measure(&server, &client, &program, load).await?;
    volunteers.stop().await?;

    let calm = Volunteers::start(server.address(), CALM_VOLUNTEERS, CALM_PAUSE).await?;
    let submitted = job::submit(&client, &program, CALM_TASKS, load.trust).await?;
    job::wait(&client, submitted).await?;
    let stored = calm.stop().await?.stored;
    server.stop().await?;

    let certificates = f64::from(load.tasks.saturating_add(CALM_TASKS));
    Ok(Embedded {
        certificates_per_second: f64::from(load.tasks) / seconds,
        all_us: each_us(cpu, load.tasks),
        to_quorum_p50_ms: stored.percentile_ms(50),
        to_quorum_p99_ms: stored.percentile_ms(99),
        storage_node_bytes: database_bytes(&data.join("storage/s1/storage.sqlite"))? / certificates,
        coordinator_bytes: database_bytes(&data.join("manyhands.sqlite"))? / certificates,
    })
}

/// Size of a stopped server's database. The other files, such as programs and the reserve for a full
/// disk, do not grow with the number of certificates.
fn database_bytes(file: &Path) -> Result<f64> {
    let found = std::fs::metadata(file).with_context(|| format!("reading {}", file.display()))?;
    // Counted in KiB, so that a large database fits. Every page is a whole number of them.
    Ok(f64::from(u32::try_from(found.len() / 1024)?) * 1024.0)
}
