//! Sends purged deletions to each storage node, independently of the other nodes.
//!
//! A deletion is recorded as done for a node only after the node has answered all requests. After a
//! failure, it is sent again from the beginning, with growing pauses, so a node that is unavailable
//! gets it when it returns. The reason for a delay is kept in memory only, for `GET deletions/{id}`.

use super::SHARE;
use crate::background::Context;
use crate::store::{DeletionRecord, NodeDeletion, StoreError};
use futures_util::future::join_all;
use server::blob_store::Ownership;
use server::outage::Outage;
use shared::api::deletions::Target;
use shared::ids::{AckKey, DAY_MS, Digest, SubmitterKey, UnixMs};
use std::collections::BTreeSet;
use std::time::Duration;
use storage_node::wire::{Delete, Deleted};
use storage_node::{Link, LinkError};
use tokio::time::{Instant, sleep, timeout};

/// Blobs in one request. A node must answer within a minute.
const PAGE: u32 = 16_384;
/// Pause after a node could not delete, at first and at most. It doubles.
const RETRY: (Duration, Duration) = (Duration::from_millis(250), Duration::from_secs(8));
/// How often the list of storage nodes is read again.
const LOOK_EVERY: Duration = Duration::from_mins(1);

#[derive(Debug, thiserror::Error)]
enum Trouble {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Link(#[from] LinkError),
    #[error("it must catch up with the ledger first")]
    Behind,
    #[error("this coordinator is a copy, or a copy has replaced it")]
    NotOwner,
    #[error(
        "it says that a copy of this coordinator has taken over with --take-over-blobs; if so, stop this coordinator"
    )]
    Replaced,
}

impl Trouble {
    /// Words for the owner of the data, without addresses and paths.
    fn words(&self) -> String {
        match self {
            Self::Behind | Self::Replaced => return self.to_string(),
            Self::Link(error) if error.is_unknown_request() => {
                "it runs an earlier release, which deletes data only when that expires"
            }
            Self::NotOwner => Outage::NotOwner.detail(),
            Self::Link(error) if error.is_not_owner() => Outage::NotOwner.detail(),
            Self::Link(LinkError::Unreachable { .. }) => "it does not answer",
            Self::Link(_) | Self::Store(_) => "it has failed; the coordinator's log says why",
        }
        .to_owned()
    }
}

/// Never returns.
pub(super) async fn work(cx: &Context<'_>) {
    loop {
        let until = Instant::now() + LOOK_EVERY;
        let nodes = cx.policy.nodes().await.inspect_err(|error| {
            tracing::warn!(%error, "deletions wait, because the storage nodes cannot be listed");
        });
        let Ok(nodes) = nodes else {
            sleep(RETRY.1).await;
            continue;
        };
        let each = nodes
            .iter()
            .map(|(_, key, link)| serve(cx, *key, link, until));
        join_all(each).await;
        let forgetting = cx.store.forget_deleted_blobs(kept_since(cx), nodes.len());
        if let Err(error) = forgetting.await {
            tracing::warn!(%error, "old deletions cannot be forgotten yet");
        }
    }
}

/// Until the data would have expired anyway, each deletion is repeated daily.
fn kept_since(cx: &Context<'_>) -> UnixMs {
    let kept_ms = DAY_MS.saturating_mul(cx.keep_days.into());
    UnixMs(cx.hub.time().now().0.saturating_sub(kept_ms))
}

async fn serve(cx: &Context<'_>, key: AckKey, link: &Link, until: Instant) {
    let mut purged = cx.deleting.purged.subscribe();
    let mut pause = RETRY.0;
    while Instant::now() < until {
        let (erasing, trouble) = match deliver_all(cx, key, link).await {
            Ok(erasing) => (erasing, None),
            Err(trouble) => (Duration::ZERO, Some(trouble)),
        };
        // A node is often one block behind for a moment.
        let is_brief = matches!(trouble, Some(Trouble::Behind)) && pause < RETRY.1 / 2;
        let words = trouble.as_ref().filter(|_| !is_brief).map(Trouble::words);
        if let Some(error) = trouble
            .as_ref()
            .filter(|_| words != cx.deleting.trouble(Some(key)))
        {
            tracing::warn!(storage.node = link.label(), %error, "a storage node cannot delete data yet");
        }
        cx.deleting.set_trouble(Some(key), words);
        if trouble.is_some() {
            sleep(pause).await;
            pause = (pause * 2).min(RETRY.1);
        } else {
            pause = RETRY.0;
            sleep(erasing.saturating_mul(SHARE - 1).min(LOOK_EVERY)).await;
            // Both outcomes mean to look again.
            let _ = timeout(
                until.saturating_duration_since(Instant::now()),
                purged.changed(),
            )
            .await;
        }
    }
}

/// Returns how long the node has taken to rewrite its database.
async fn deliver_all(cx: &Context<'_>, key: AckKey, link: &Link) -> Result<Duration, Trouble> {
    let now = cx.clock.now();
    let yesterday = UnixMs(now.0.saturating_sub(DAY_MS));
    let due = cx
        .store
        .deletions_due(key, yesterday, kept_since(cx))
        .await?;
    // Also while nothing is due, so that the node learns of a handover.
    let allowed = ensure_owner(cx, link).await;
    if due.is_empty() {
        return Ok(Duration::ZERO);
    }
    allowed?;
    let (mut answers, mut is_new) = (Vec::new(), false);
    for deletion in &due {
        is_new |= !cx
            .store
            .deletion_nodes(deletion.num)
            .await?
            .contains_key(&key);
        if let Target::Key(owner) = deletion.target {
            deliver_questions(cx, link, owner).await?;
        }
        answers.push((deletion, deliver(cx, link, deletion).await?));
    }

    let began = Instant::now();
    let mut is_erased = false;
    if is_new {
        let erase = Delete {
            is_last: true,
            ..Delete::default()
        };
        match link.delete(&erase).await? {
            Deleted::Done {
                is_erased: done, ..
            } => is_erased = done,
            Deleted::Behind => return Err(Trouble::Behind),
        }
    }
    let erasing = began.elapsed();

    for (deletion, kept) in answers {
        let answer = NodeDeletion { kept, is_erased };
        cx.store
            .deletion_node_done(deletion, key, answer, now)
            .await?;
    }
    Ok(erasing)
}

/// Fails unless this coordinator may have the node delete data.
async fn ensure_owner(cx: &Context<'_>, link: &Link) -> Result<(), Trouble> {
    if !matches!(link, Link::Remote(_)) {
        return Ok(());
    }
    if cx.store.ownership().await? != Ownership::Owner {
        return Err(Trouble::NotOwner);
    }
    // The answer counts only for this node, which may be lying.
    if link.is_replaced(cx.store.handover().await?).await? {
        return Err(Trouble::Replaced);
    }
    Ok(())
}

/// Has the node delete what it keeps as the helper of a key's deleted questions.
async fn deliver_questions(
    cx: &Context<'_>,
    link: &Link,
    key: SubmitterKey,
) -> Result<(), Trouble> {
    let mut after = 0;
    loop {
        let page = cx.store.deleted_openings(cx.chain, key, after).await?;
        let Some((last, _)) = page.last() else {
            return Ok(());
        };
        after = *last;
        let request = Delete {
            openings: page.into_iter().map(|(_, opening)| opening).collect(),
            ..Delete::default()
        };
        if link.delete(&request).await? == Deleted::Behind {
            return Err(Trouble::Behind);
        }
    }
}

/// Has the node delete those blobs of a deletion that the coordinator no longer has. Returns how
/// many of them it keeps.
async fn deliver(cx: &Context<'_>, link: &Link, deletion: &DeletionRecord) -> Result<u64, Trouble> {
    let (store, mut after, mut all_kept) = (cx.store, None, 0);
    loop {
        let mut blobs = store.deletion_blobs(deletion.num, after, PAGE).await?;
        let Some(last) = blobs.last() else {
            return Ok(all_kept);
        };
        after = Some(*last);
        let stored: BTreeSet<Digest> = store.blobs_stored(&blobs).await?.into_iter().collect();
        blobs.retain(|blob| !stored.contains(blob));
        let request = Delete {
            log_size: deletion.log_size.unwrap_or(u64::MAX),
            blobs,
            ..Delete::default()
        };
        match link.delete(&request).await? {
            Deleted::Done { kept, .. } => all_kept += kept,
            Deleted::Behind => return Err(Trouble::Behind),
        }
        // Another job may have brought the same bytes meanwhile, and found them at the node.
        for sha256 in store.blobs_stored(&request.blobs).await? {
            if !store.blob_is_lost(sha256).await?
                && let Some(bytes) = store.blob_bytes(sha256, u64::MAX).await?
            {
                link.put_blob(sha256, bytes).await?;
            }
        }
    }
}
