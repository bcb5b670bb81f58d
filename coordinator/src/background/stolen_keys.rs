//! Tells the storage nodes which keys are stolen, because they serve results to submitters too.
//!
//! The whole list is sent again and again. So it also reaches a node that was unavailable, is new,
//! was upgraded or has lost its database, and nothing has to be recorded about any node.

use super::Context;
use futures_util::future::join_all;
use server::problem::ApiError;
use shared::api::keys::PendingNode;
use shared::ids::SubmitterKey;
use std::time::Duration;
use storage_node::{Link, LinkError};
use tokio::time::{sleep, timeout};

/// A node that returns may serve a stolen key for about this long.
const TELL_EVERY: Duration = Duration::from_secs(5);
/// Time for a node's answer.
const TIMEOUT: Duration = Duration::from_secs(5);

/// Never returns.
pub(super) async fn work(cx: &Context<'_>) {
    loop {
        if let Err(error) = tell_nodes(cx).await {
            tracing::debug!(?error, "the list of stolen keys cannot be sent now");
        }
        sleep(TELL_EVERY).await;
    }
}

/// Sends the list once. Returns the nodes that have not confirmed it.
pub(crate) async fn tell_nodes(cx: &Context<'_>) -> Result<Vec<PendingNode>, ApiError> {
    let _turn = cx.telling_stolen_keys.lock().await;
    let marks = cx.store.stolen_marks().await?;
    if marks.is_empty() {
        return Ok(Vec::new());
    }
    let nodes = cx.policy.nodes().await?.into_iter();
    let pending = join_all(nodes.map(|(name, _, link)| tell(name, link, &marks))).await;
    Ok(pending.into_iter().flatten().collect())
}

async fn tell(name: String, link: Link, marks: &[(SubmitterKey, bool)]) -> Option<PendingNode> {
    let reason = match timeout(TIMEOUT, link.note_stolen_keys(marks)).await {
        Ok(Ok(())) => return None,
        Ok(Err(error)) if error.is_unknown_request() => {
            "it is older than version 0.6.0, and must be upgraded".to_owned()
        }
        Ok(Err(LinkError::Unreachable { .. })) | Err(_) => "it does not answer".to_owned(),
        Ok(Err(error)) => error.to_string(),
    };
    let url = link.label().to_owned();
    Some(PendingNode { name, url, reason })
}
