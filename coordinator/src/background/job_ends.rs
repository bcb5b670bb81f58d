//! Gives the storage nodes the notes on ends of jobs that the ledger does not record.

use super::Context;
use futures_util::future::join_all;
use shared::ids::AckKey;
use std::collections::HashMap;
use std::time::Duration;
use storage_node::Link;
use tokio::time::{Instant, sleep, timeout};

const TELL_EVERY: Duration = Duration::from_secs(5);
/// How often all notes are sent again, for a node that has lost its database.
const REPEAT_EVERY: Duration = Duration::from_hours(1);
/// Time for a node's answer. An admin's request waits for it.
const TIMEOUT: Duration = Duration::from_secs(2);

/// The number of the last note that each storage node has confirmed.
pub(crate) type Told = HashMap<AckKey, u64>;

/// Never returns.
pub(super) async fn work(cx: &Context<'_>) {
    loop {
        let repeat_at = Instant::now() + REPEAT_EVERY;
        while Instant::now() < repeat_at {
            tell_nodes(cx).await;
            sleep(TELL_EVERY).await;
        }
        cx.told_job_ends.lock().await.clear();
    }
}

/// Sends each node the notes that it has not confirmed. Those that fail get them later.
pub(crate) async fn tell_nodes(cx: &Context<'_>) {
    let Ok(nodes) = cx.policy.nodes().await else {
        return;
    };
    let telling = nodes.iter().map(async |(_, key, link)| {
        if let Err(error) = tell(cx, *key, link).await {
            tracing::debug!(storage.node = link.label(), %error, "the ends of jobs cannot be sent now");
        }
    });
    join_all(telling).await;
}

async fn tell(cx: &Context<'_>, key: AckKey, link: &Link) -> anyhow::Result<()> {
    loop {
        let confirmed = cx.told_job_ends.lock().await.get(&key).copied();
        let notes = cx.store.job_ends(confirmed.unwrap_or(0)).await?;
        let Some((last, _)) = notes.last() else {
            return Ok(());
        };

        let signed: Vec<_> = notes
            .iter()
            .map(|(_, note)| (note.job_id, note.sign(cx.chain, cx.leader)))
            .collect();
        timeout(TIMEOUT, link.keep_job_ends(&signed)).await??;
        cx.told_job_ends.lock().await.insert(key, *last);
    }
}
