//! Catching up: takes missed blocks from other storage nodes. Every rule is checked, and acks of a
//! quorum must show that each block was committed.
//!
//! Fetches chunks of sources from other storage nodes. The leader brings them to a quorum, and to
//! the others only if they are not much slower.

use super::append::{Approval, Ballot};
use super::blobs::InlineBlobs;
use super::state::State;
use super::{StorageNode, Wiped};
use crate::asking::Asking;
use crate::error::Result;
use crate::gone::gone;
use crate::link::Link;
use crate::wire::{Append, AppendAnswer, CommittedBlock, LogEnd, ReadBlocks, WhichMissing};
use shared::ids::Digest;
use shared::ledger::ack::Ack;
use shared::ledger::entry::header::Header;
use shared::ledger::rules::LedgerRule;
use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

/// How often a block is tried, with missing blobs fetched in between. Other blobs may be known only
/// after its leaf lists are here.
const TRIES: usize = 4;

/// Chunks that are fetched before the node takes new blocks again.
const AT_ONCE: usize = 256;

/// Result of taking a block from another node.
enum TakeResult {
    Done,
    Missing(Vec<Digest>),
    Refused(String),
}

/// One attempt to reach the state of the other nodes.
pub(super) struct CatchUp<'a> {
    pub(super) node: &'a StorageNode,
    pub(super) others: &'a [Link],
}

impl CatchUp<'_> {
    pub(super) async fn run(&self) -> Result<LogEnd> {
        self.catch_up_as(Wiped::Refused).await?;
        self.fetch_chunks().await?;
        Ok(self.node.view().place())
    }

    /// Takes all but the chunks of sources and files: those may be many, and a wiped node counts
    /// again only after this.
    pub(super) async fn catch_up_as(&self, wiped: Wiped) -> Result<()> {
        self.take_new_blocks(wiped).await?;
        self.node.certificates.fetch_missing(self.others).await?;
        self.node.certificates.certify_head(self.others).await?;
        self.fetch_common_files().await
    }

    async fn take_new_blocks(&self, wiped: Wiped) -> Result<()> {
        let mut givers: Vec<&Link> = self.others.iter().collect();
        while let Some((giver, blocks)) = self.read_missing(&givers).await {
            let before = self.node.view().place();
            // Without progress, a node that repeats old blocks would be asked without end.
            let taken = self.take_all(blocks, giver, wiped).await?;
            if !taken || self.node.view().place() == before {
                givers.retain(|other| !std::ptr::eq(*other, giver));
            }
        }
        Ok(())
    }

    /// The next blocks, and the node that has given them. `None` when no node that answers has any.
    async fn read_missing<'a>(
        &self,
        givers: &[&'a Link],
    ) -> Option<(&'a Link, Vec<CommittedBlock>)> {
        let from = self.node.view().place().next_height;
        let ask =
            move |giver: &'a Link| async move { giver.read_blocks(&ReadBlocks { from }).await };
        let mut asking = Asking::in_turn(givers.iter().copied(), ask);
        while let Some((giver, answer)) = asking.next_ok().await {
            if !answer.blocks.is_empty() {
                return Some((giver, answer.blocks));
            }
        }
        None
    }

    /// Takes these blocks of `giver`. Returns whether all were accepted.
    async fn take_all(
        &self,
        blocks: Vec<CommittedBlock>,
        giver: &Link,
        wiped: Wiped,
    ) -> Result<bool> {
        for block in blocks {
            if let Err(words) = self.take(block, giver, wiped).await? {
                tracing::warn!(
                    reason = words,
                    "a block from another storage node is refused"
                );
                return Ok(false);
            }
        }
        Ok(true)
    }

    async fn take(
        &self,
        block: CommittedBlock,
        giver: &Link,
        wiped: Wiped,
    ) -> Result<Result<(), String>> {
        let mut append = Arc::new(Append {
            ballot: 0,
            header: block.header,
            entries: block.entries,
            blobs: Vec::new(),
            leaf_lists: block.leaf_lists,
            previous: None,
            committed: block.proof,
            gone: Vec::new(),
        });
        for _ in 0..TRIES {
            let mut locked = self.node.lock_as(wiped).await?;
            let taken = self.take_locked(&mut locked.state, append.clone()).await?;
            locked.done();
            match taken {
                TakeResult::Done => return Ok(Ok(())),
                TakeResult::Refused(words) => return Ok(Err(words)),
                TakeResult::Missing(missing) => {
                    let gone = gone(&missing, giver, self.others).await;
                    for sha256 in missing.iter().filter(|blob| !gone.contains(blob)) {
                        self.node.blobs.fetch(*sha256, self.others).await?;
                    }
                    Arc::make_mut(&mut append).gone.extend(gone);
                }
            }
        }
        Ok(Err("its blobs cannot be fetched".to_owned()))
    }

    async fn take_locked(&self, state: &mut State, append: Arc<Append>) -> Result<TakeResult> {
        let ledger = state.ledger()?;
        let Some(proof) = &append.committed else {
            return Ok(TakeResult::Refused(
                "nothing shows that it was committed".to_owned(),
            ));
        };
        let header = match Header::decode_signed(ledger.chain, &append.header) {
            Ok(header) => header,
            Err(error) => return Ok(TakeResult::Refused(LedgerRule::from(error).to_string())),
        };
        let next = ledger.place().next_height;
        if header.height < next {
            return Ok(TakeResult::Done);
        }
        let is_proven = proof.height == header.height
            && proof.header_hash == header.hash(ledger.chain)
            && header.height == next;
        if !is_proven {
            return Ok(TakeResult::Refused(format!(
                "rule height: block {next} comes next"
            )));
        }
        if let Err(words) = ledger.quorum.check_acks(ledger.chain, proof) {
            return Ok(TakeResult::Refused(words));
        }
        let inline = InlineBlobs::default();
        let checked = match self
            .node
            .check(ledger, &append, &inline, Approval::Given)
            .await?
        {
            Ok(checked) => checked,
            Err(AppendAnswer::MissingBlobs(missing)) => return Ok(TakeResult::Missing(missing)),
            Err(refused) => return Ok(TakeResult::Refused(format!("{refused:?}"))),
        };
        let (size, root) = (header.size(), checked.block.root);
        let note = match ledger.quorum.check_note(&proof.log_note, size, root) {
            Ok(note) => note,
            Err(words) => return Ok(TakeResult::Refused(words)),
        };
        let first = proof
            .acks
            .first()
            .map(|ack| Ack::decode_signed(ledger.chain, ack));
        let ballot = first.and_then(Result::ok).map_or(0, |ack| ack.ballot);
        self.node
            .accept(state, &append, checked, &inline, Ballot::Others(ballot))
            .await?;
        let line = self.node.cosign(&note, self.node.clock.now())?;
        self.node.commit_accepted(state, proof, &line).await?;
        Ok(TakeResult::Done)
    }

    /// Fetches common files of jobs. The leader copies them only to a quorum, and blocks are
    /// accepted without them.
    async fn fetch_common_files(&self) -> Result<()> {
        let wanted = self.node.db.common_files(self.node.time.now()).await?;
        let wanted = wanted.into_iter().collect();
        let here = self.node.db.blobs(&wanted).await?;
        for sha256 in wanted.iter().filter(|common| !here.contains_key(common)) {
            self.node.blobs.fetch(*sha256, self.others).await?;
        }
        Ok(())
    }

    /// Fetches the chunks of kept versions and of files that this node lacks. Those that no other
    /// node has are looked for again at the next call.
    async fn fetch_chunks(&self) -> Result<()> {
        let db = &self.node.db;
        let mut answering = self.others.to_vec();
        for (id, root) in db.incomplete_versions().await? {
            let mut chunks = HashSet::new();
            self.node.blobs.chunks_of(root, &mut chunks).await?;
            if self
                .fetch_all(chunks.into_iter().collect(), &mut answering)
                .await?
            {
                let mut tx = db.tx("put_whole").await?;
                tx.put_whole(id).await?;
                tx.commit().await?;
            } else if answering.is_empty() {
                return Ok(());
            }
        }
        for list in db.incomplete_file_lists(self.node.time.now()).await? {
            if let Some(chunks) = db.file_chunks(list).await?
                && self.fetch_all(chunks, &mut answering).await?
            {
                let mut tx = db.tx("put_complete_file_list").await?;
                tx.put_complete_file_list(list).await?;
                tx.commit().await?;
            }
        }
        Ok(())
    }

    /// Fetches the `wanted` chunks that are not stored here, and takes new blocks in between.
    /// Returns whether all are stored now.
    async fn fetch_all(&self, wanted: BTreeSet<Digest>, answering: &mut Vec<Link>) -> Result<bool> {
        let here = self.node.db.blobs(&wanted).await?;
        let missing: Vec<Digest> = wanted
            .into_iter()
            .filter(|chunk| !here.contains_key(chunk))
            .collect();
        let mut is_whole = true;
        for chunks in missing.chunks(AT_ONCE) {
            is_whole &= self.fetch_some(chunks, answering).await?;
            if answering.is_empty() {
                return Ok(false);
            }
            CatchUp {
                node: self.node,
                others: answering.as_slice(),
            }
            .take_new_blocks(Wiped::Refused)
            .await?;
        }
        Ok(is_whole)
    }

    /// Fetches those of the `chunks` that another node has, and returns whether that was all of
    /// them. Nodes that do not answer are removed from `answering`, as each question may take long.
    async fn fetch_some(&self, chunks: &[Digest], answering: &mut Vec<Link>) -> Result<bool> {
        let question = WhichMissing {
            blobs: chunks.to_vec(),
        };
        let asked = std::mem::take(answering);
        let mut asking = Asking::at_once(&asked, |other| other.which_missing(&question));
        let mut nowhere: HashSet<Digest> = chunks.iter().copied().collect();
        while let Some((other, missing)) = asking.next_ok().await {
            let missing: HashSet<Digest> = missing.blobs.into_iter().collect();
            nowhere.retain(|chunk| missing.contains(chunk));
            answering.push(other.clone());
        }

        let mut is_whole = nowhere.is_empty();
        for sha256 in chunks.iter().filter(|chunk| !nowhere.contains(chunk)) {
            is_whole &= self.node.blobs.fetch(*sha256, answering).await?;
        }
        Ok(is_whole)
    }
}
