//! Rebuilds a lost or outdated store from the storage nodes (ADR 12).
//!
//! Every block is checked from the first one on, whichever storage node gives it. Blocks that the
//! store has are compared, and the others are written one by one. An interrupted rebuilding
//! continues where it stopped.

mod inputs;
mod job_ends;
mod lists;
mod replay;
mod rulings;
mod sources;

use crate::store::{Lease, NodeRow, Store, StoreError};
use platform::clock::Clock;
use rulings::Rulings;
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, Digest, JobId};
use shared::ledger::entry::ban::Ban;
use shared::ledger::entry::policy::PolicyEntry;
use sources::Sources;
use storage_node::wire::CommittedBlock;
use storage_node::{LedgerVerifier, Link, RemoteAccess, VerifierError};
use tokio::sync::watch;

/// Blocks between two progress messages.
const SAY_EVERY: u64 = 1000;

#[derive(Debug)]
pub struct Rebuilding {
    store: Store,
    lease: Lease,
    clock: Clock,
    chain: ChainId,
    verifier: LedgerVerifier,
    sources: Sources,
    with_ban: ReputationWithBan,
    rulings: Rulings,
    rebuilt: Rebuilt,
    progress: watch::Sender<(u64, u64)>,
}

/// Makes the reputation of a node after a Ban. The caller provides this, as only the hub knows how
/// a reputation is encoded.
pub type ReputationWithBan = fn(Option<&NodeRow>, &Ban) -> Result<String, StoreError>;

/// Numbers of what was written.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Rebuilt {
    /// Blocks that the store did not have.
    pub blocks: u64,
    /// Jobs in these blocks.
    pub jobs: u64,
    /// Certificates and failures in these blocks.
    pub decisions: u64,
    /// Outputs that no storage node has, because their retention time is over.
    pub outputs_gone: u64,
    /// Versions of sources in these blocks.
    pub sources: u64,
    /// Refutations that follow from Voids, and that the store did not have.
    pub refutations: u64,
}

#[derive(Debug, thiserror::Error)]
pub enum RebuildError {
    /// The store failed, or another coordinator leads.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The ledger breaks a rule.
    #[error(transparent)]
    Verify(#[from] VerifierError),
    /// No storage node gives the next block.
    #[error("the storage nodes do not give the ledger from block {height} on: {errors}")]
    NotGiven {
        height: u64,
        /// The answer of each storage node.
        errors: String,
    },
    /// The database and the storage nodes have different ledgers.
    #[error(
        "this database has another block {0} than the storage nodes: it belongs to another ledger, and nothing was \
         changed. To rebuild from nothing, move the database away first, or name an empty one with --database"
    )]
    OtherLedger(u64),
    /// The database has data that contradicts the ledger.
    #[error(
        "block {height} does not fit what this database has ({what}). Move the database away, or name an empty one with \
         --database, and rebuild it from nothing"
    )]
    DoesNotFit {
        height: u64,
        /// The part that does not fit.
        what: String,
    },
    /// No storage node that answers has a blob that they never delete.
    #[error("{what} {sha256} is on none of the storage nodes that answer{}", also(.errors))]
    BlobGone {
        /// Kind of blob.
        what: &'static str,
        sha256: Digest,
        /// Storage nodes that do not answer.
        errors: String,
    },
    /// Inputs of a running job are missing, and not all storage nodes answer.
    #[error(
        "inputs of job {job} are on none of the storage nodes that answer; start the others too: {errors}"
    )]
    InputsGone {
        job: JobId,
        /// Storage nodes that do not answer.
        errors: String,
    },
    /// Chunks of sources are missing, and not all storage nodes answer.
    #[error(
        "{count} chunks of shared data are on none of the storage nodes that answer; start the others too: {errors}"
    )]
    ChunksGone {
        count: u64,
        /// Storage nodes that do not answer.
        errors: String,
    },
}

fn also(errors: &str) -> String {
    if errors.is_empty() {
        return String::new();
    }
    format!("; start the others too: {errors}")
}

/// Whether a storage node's block was taken.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Took {
    Yes,
    No,
}

impl Rebuilding {
    /// `nodes` are the first sources. The ledger's policies name more.
    pub fn new(
        store: Store,
        lease: Lease,
        clock: Clock,
        verifier: LedgerVerifier,
        reach: RemoteAccess,
        nodes: Vec<Link>,
        with_ban: ReputationWithBan,
    ) -> Self {
        Self {
            store,
            lease,
            clock,
            chain: reach.chain,
            verifier,
            sources: Sources::new(reach, nodes),
            with_ban,
            rulings: Rulings::default(),
            rebuilt: Rebuilt::default(),
            progress: watch::Sender::default(),
        }
    }

    /// Reports progress: the number of checked blocks, and of all.
    #[must_use]
    pub fn telling(self, progress: watch::Sender<(u64, u64)>) -> Self {
        Self { progress, ..self }
    }

    pub const fn rebuilt(&self) -> Rebuilt {
        self.rebuilt
    }

    /// Reads as far as any storage node goes, and writes what the store lacks. Fails if there are
    /// no new blocks.
    pub async fn read(&mut self) -> Result<(), RebuildError> {
        self.sources.ask_all_again();
        let before = self.verifier.next_height();
        // Each policy that is read may add storage nodes. One whose block is refused is left out.
        while let Some(page) = self.sources.blocks(self.verifier.next_height()).await {
            self.progress
                .send_modify(|(_, of)| *of = page.total.max(*of));
            for block in page.blocks {
                if self.take(&page.node, block).await? == Took::No {
                    break;
                }
            }
        }
        if self.verifier.next_height() > before {
            return Ok(());
        }
        Err(self.not_given())
    }

    /// Reads only the blocks that the store has, for their rulings.
    pub async fn read_known(&mut self) -> Result<(), RebuildError> {
        while self.has_next_block().await? {
            let page = self.sources.blocks(self.verifier.next_height()).await;
            let page = page.ok_or_else(|| self.not_given())?;
            for block in page.blocks {
                if !self.has_next_block().await? || self.take(&page.node, block).await? == Took::No
                {
                    break;
                }
            }
        }
        Ok(())
    }

    async fn has_next_block(&self) -> Result<bool, StoreError> {
        let known = self.store.ledger_block(self.verifier.next_height()).await?;
        Ok(known.is_some_and(|known| known.certificate.is_some()))
    }

    fn not_given(&self) -> RebuildError {
        let errors = match self.sources.errors() {
            none if none.is_empty() => "they have no blocks".to_owned(),
            errors => errors,
        };
        let height = self.verifier.next_height();
        RebuildError::NotGiven { height, errors }
    }

    async fn take(&mut self, node: &Link, block: CommittedBlock) -> Result<Took, RebuildError> {
        let height = self.verifier.next_height();
        self.progress
            .send_modify(|(at, of)| (*at, *of) = (height, (*of).max(height.saturating_add(1))));
        let proven = match self.verifier.prove(block) {
            Ok(proven) => proven,
            Err(why) => return Ok(self.refuse(node, height, &why)),
        };
        let known = self.store.ledger_block(height).await?;
        if let Some(known) = known.filter(|known| known.certificate.is_some()) {
            if known.block.header != proven.bytes().header {
                return Err(RebuildError::OtherLedger(height));
            }
            self.note_policy(proven.entries());
            let void = self.know_void(&proven).await?;
            let followed = self.verifier.take(proven).await?;
            self.rulings.note(&followed, &void);
            return Ok(Took::Yes);
        }
        let lists = match self.lists(&proven).await {
            Ok(lists) => lists,
            Err(why) => return Ok(self.refuse(node, height, &why)),
        };
        self.note_policy(proven.entries());
        let void = self.know_void(&proven).await?;
        let followed = self.verifier.take(proven).await?;
        self.rulings.note(&followed, &void);
        self.write(&followed, &lists, &void).await?;
        if self.rebuilt.blocks % SAY_EVERY == 1 {
            tracing::info!(block.height = height, "rebuilding the database");
        }
        Ok(Took::Yes)
    }

    fn refuse(&self, node: &Link, height: u64, why: &str) -> Took {
        self.sources
            .note_error(node, format!("its block {height} is refused: {why}"));
        Took::No
    }

    /// Adds the storage nodes of new policies as sources.
    fn note_policy(&mut self, entries: &[Vec<u8>]) {
        for entry in entries {
            if let Ok((_, policy)) = PolicyEntry::decode(entry) {
                self.sources.add_members(&policy);
            }
        }
    }
}
