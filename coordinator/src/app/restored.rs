//! Restored ledgers, which continue from a copy of their storage nodes (LEDGER.md section 8).
//! Nothing is signed twice. The operator can declare the loss, so that clients that saw the lost
//! entries can accept it.

use super::storage_nodes::{FOLDER, Opening};
use crate::backup::ALSO_REVERTED;
use crate::backup::mark::{ContinuationPoint, CopyMark};
use anyhow::{Context as _, Result};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use platform::data_dir::DataDir;
use shared::crypto::SecretKey;
use shared::ids::{ChainId, UnixMs};
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::note::{Note, VKey};
use shared::ledger::log::restore_notice::RestoreNotice;
use std::sync::Arc;
use std::time::Duration;
use storage_node::wire::{Prepare, PrepareAnswer};
use storage_node::{Asking, Link, LinkError, StorageNode, ballot_after_copy};
use tokio_util::sync::CancellationToken;

/// File with the notices that the operator has signed: one in each line, in base64.
const NOTICES: &str = "keys/restored";
/// Delay before storage nodes are asked again.
const RETRY: Duration = Duration::from_secs(1);
/// The same for a storage node that did not accept the notices.
const RETRY_NOTICES: Duration = Duration::from_secs(30);

impl Opening<'_> {
    /// Detects that the storage nodes in the data directory come from a copy. This must happen
    /// before anything is signed: they then promise a ballot that was not used since the copy was
    /// made. Returns whether this is the first start of a copied data directory.
    pub(super) async fn detect_copy(&self, embedded: &mut Vec<Arc<StorageNode>>) -> Result<bool> {
        let folder = self.data.join(FOLDER);
        let data = self.data.path();
        let known = CopyMark::load(data)?;
        if !folder.exists() {
            // The storage nodes are elsewhere, so they do not come from the copy.
            CopyMark::remove(data)?;
            return Ok(known.is_some());
        }
        let was_copied = platform::copied::was_copied(&folder)?;
        let mark = match known {
            Some(mark) if mark.went_on.is_none() => mark,
            _ if was_copied => CopyMark {
                made_at_ms: None,
                went_on: None,
            },
            _ => {
                platform::copied::settle(&folder).context("cannot write to the data directory")?;
                return Ok(false);
            }
        };
        // A rebuild warns at its end.
        if self.config.recover_from.is_empty() {
            self.warn_about_permissions().await?;
        }
        let links = self.all_embedded(embedded).await?;
        match promise_new_ballot(&links, self.clock.now()).await {
            Some(Continuation { went_on, .. }) => {
                warn_about_copy(&mark, &went_on);
                let went_on = Some(went_on);
                CopyMark { went_on, ..mark }.save(data)?;
            }
            // They recover from the storage nodes elsewhere.
            None => CopyMark::remove(data)?,
        }
        platform::copied::settle(&folder).context("cannot write to the data directory")?;
        Ok(true)
    }

    /// Logs the permissions of a database that may be an older copy.
    pub(super) async fn warn_about_permissions(&self) -> Result<()> {
        tracing::warn!(
            "if this database is an older copy, access that was revoked since is valid again: check the following list"
        );
        for one in self.store.permissions(self.clock.now()).await? {
            tracing::warn!(name = ?one.name, "valid: {} {}", one.kind.words(), one.id);
        }
        tracing::warn!("{ALSO_REVERTED}");
        Ok(())
    }

    /// Marks new storage nodes as belonging to this data directory.
    pub(super) fn mark_new_nodes(&self) -> Result<()> {
        let folder = self.data.join(FOLDER);
        if folder.exists() && !platform::copied::is_settled(&folder) {
            platform::copied::settle(&folder).context("cannot write to the data directory")?;
        }
        Ok(())
    }

    /// Signs the operator's notice, if one is requested and was not signed before. `false` if
    /// `stop` was cancelled first.
    pub(super) async fn declare_restored(
        &self,
        links: &[Link],
        threshold: usize,
        stop: &CancellationToken,
    ) -> Result<bool> {
        let Some(reason) = &self.config.declare_restored else {
            return Ok(true);
        };
        let (data, chain) = (self.data.path(), self.identity.chain);
        let log = self.keys.log_vkey(&self.identity.origin)?;
        let mut notices = Notices::load(self.data)?;
        let mark = CopyMark::load(data)?.and_then(|mark| mark.went_on);
        if mark.is_none() && notices.newest_reason(&log).as_ref() == Some(reason) {
            tracing::info!(
                "this restored ledger was declared before: leave --declare-restored out"
            );
            return Ok(true);
        }
        let went_on = if let Some(went_on) = mark {
            went_on
        } else {
            tokio::select! {
                went_on = self.wait_for_quorum(links, threshold) => went_on,
                () = stop.cancelled() => return Ok(false),
            }
        };
        notices.add(&went_on, reason, chain, self.keys.checkpoint()?);
        notices.save(self.data)?;
        CopyMark::remove(data)?;
        let mut telling = Asking::at_once(links, |link| link.note_restored(&notices.0));
        while let Some((link, told)) = telling.next().await {
            if let Err(error) = told {
                tracing::warn!(storage.node = link.label(), %error, "the notice is brought later");
            }
        }
        tracing::warn!(
            ledger.size = went_on.size,
            epoch = went_on.epoch,
            reason,
            "the ledger is declared as restored: clients that saw more entries are shown this notice, and may accept it once"
        );
        Ok(true)
    }

    /// Waits until a quorum of storage nodes continues from what it has.
    async fn wait_for_quorum(&self, links: &[Link], threshold: usize) -> ContinuationPoint {
        let mut warned = false;
        loop {
            if let Some(begun) = promise_new_ballot(links, self.clock.now()).await
                && begun.nodes >= threshold
            {
                return begun.went_on;
            }
            if !warned {
                tracing::warn!("waiting for a quorum of the storage nodes to declare the ledger");
                warned = true;
            }
            tokio::time::sleep(RETRY).await;
        }
    }
}

fn warn_about_copy(mark: &CopyMark, went_on: &ContinuationPoint) {
    tracing::warn!(
        copy.made_at_ms = mark.made_at_ms.map(|at| at.0),
        ledger.size = went_on.size,
        "the storage nodes in this data directory come from a copy. What was recorded after it was made is lost, and clients that \
         saw it refuse this ledger until you declare it: start once with --declare-restored REASON. If nothing was recorded \
         since, there is nothing to do"
    );
}

/// Storage nodes that continue from what they have.
struct Continuation {
    /// Their number.
    nodes: usize,
    went_on: ContinuationPoint,
}

/// Has storage nodes promise a ballot that was not used yet. `None` if none takes part.
async fn promise_new_ballot(links: &[Link], now: UnixMs) -> Option<Continuation> {
    let mut found: Vec<(&Link, PrepareAnswer)> = Vec::new();
    let mut asking = Asking::at_once(links, Link::promised);
    while let Some(answer) = asking.next_ok().await {
        found.push(answer);
    }
    let promised = found.iter().map(|(_, one)| one.promised).max()?;
    let prepare = Prepare {
        ballot: ballot_after_copy(promised, now),
        policy: None,
    };
    let mut nodes = 0;
    let mut newest: Option<Checkpoint> = None;
    let answering: Vec<&Link> = found.iter().map(|(link, _)| *link).collect();
    let prepare = &prepare;
    let mut asking = Asking::at_once(answering, |link| async move {
        let prepared = link.prepare(prepare).await?;
        Ok((prepared.is_given, last_checkpoint(link, &prepared).await))
    });
    while let Some((_, (is_given, checkpoint))) = asking.next_ok().await {
        nodes += usize::from(is_given);
        if checkpoint.as_ref().map(|one| one.size) > newest.as_ref().map(|one| one.size) {
            newest = checkpoint;
        }
    }
    let newest = newest?;
    Some(Continuation {
        nodes,
        went_on: ContinuationPoint {
            epoch: prepare.ballot,
            time_ms: now,
            size: newest.size,
            root: newest.root,
        },
    })
}

/// The checkpoint of a storage node's last committed block. A node that has caught up past that
/// block has only the certified checkpoint.
async fn last_checkpoint(link: &Link, prepared: &PrepareAnswer) -> Option<Checkpoint> {
    let proof = prepared.committed.as_ref()?.proof.as_ref();
    let note = match proof {
        Some(proof) => Some(proof.log_note.clone()),
        None => link.checkpoint().await.ok().flatten(),
    };
    let note = Note::parse(note?.as_bytes()).ok()?;
    note.text().parse().ok()
}

/// The signed notices of this ledger.
#[derive(Debug, Clone, Default)]
pub(super) struct Notices(Vec<Vec<u8>>);

impl Notices {
    /// Reads the notices that are stored with the keys.
    pub(super) fn load(data: &DataDir) -> Result<Self> {
        let lines = data.text(NOTICES)?.unwrap_or_default();
        let notices = lines.lines().map(|line| {
            let decoded = BASE64_STANDARD.decode(line);
            decoded.with_context(|| format!("{} is damaged", data.join(NOTICES).display()))
        });
        notices.collect::<Result<_>>().map(Self)
    }

    fn save(&self, data: &DataDir) -> Result<()> {
        let lines = self.0.iter().map(|one| BASE64_STANDARD.encode(one) + "\n");
        data.replace(NOTICES, &lines.collect::<String>())
    }

    fn newest_reason(&self, log: &VKey) -> Option<String> {
        let notice = RestoreNotice::decode_signed(log, self.0.last()?).ok()?;
        Some(notice.reason)
    }

    fn add(
        &mut self,
        went_on: &ContinuationPoint,
        reason: &str,
        chain: ChainId,
        log_key: &SecretKey,
    ) {
        let notice = RestoreNotice {
            epoch: went_on.epoch,
            time_ms: went_on.time_ms,
            size: went_on.size,
            root: went_on.root,
            reason: reason.to_owned(),
        };
        self.0.push(notice.sign(chain, log_key));
    }

    /// Sends the notices to all storage nodes. Never returns.
    pub(super) async fn bring(&self, links: &[Link]) {
        let brought = links.iter().filter(|_| !self.0.is_empty());
        let brought = brought.map(async |link| {
            while let Err(error) = link.note_restored(&self.0).await {
                if is_unknown_route(&error) {
                    tracing::info!(storage.node = link.label(), %error, "a storage node does not serve notices");
                    return;
                }
                tokio::time::sleep(RETRY_NOTICES).await;
            }
        });
        futures_util::future::join_all(brought).await;
        std::future::pending::<()>().await;
    }
}

/// Whether a storage node of the first release answers. Other errors may pass.
fn is_unknown_route(error: &LinkError) -> bool {
    matches!(error, LinkError::Problem { problem, .. } if problem.status == 404)
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::problem::{Problem, ProblemCode};

    #[test]
    fn a_storage_node_that_is_busy_gets_the_notices_later() {
        let answer = |code: ProblemCode| LinkError::Problem {
            node: "s1".to_owned(),
            problem: Box::new(Problem::new(code, "")),
        };
        assert!(is_unknown_route(&answer(ProblemCode::NotFound)));
        assert!(!is_unknown_route(&answer(ProblemCode::Busy)));
        assert!(!is_unknown_route(&answer(ProblemCode::RateLimited)));
    }
}
