//! Cuts blocks from the ledger queue, brings each to a quorum of the storage nodes, and reports
//! what is stored (LEDGER.md sections 4 and 5).
//!
//! Each storage node has a replicator, which sends it the blocks at its own pace. `rebuilding`
//! works the other way: it restores a lost store from the storage nodes.
//!
//! The sealer first takes the lead among the storage nodes (`leading`). Then it repeats three
//! steps: cut a block and record it (`cutting`), get its quorum (`round`), and mark it as stored.
//! Entries stay in the queue until the last step, so a failure loses none:
//!
//! - After a crash, an outage of the database or a higher ballot, it takes the lead again. This
//!   finishes the block that a storage node of the quorum has accepted, or cuts a new one.
//! - If no quorum can accept a block, the entries that cause this are dropped.
//! - While too few storage nodes answer, it waits and reports that.
//! - A block with a new policy ends the sealer, and `app` starts another one.

mod backlog;
mod ban_evidence;
mod block;
mod catch_up;
mod changing;
mod copying;
mod cutting;
mod features;
mod founding;
mod health;
mod heartbeats;
mod key_changes;
mod keys;
mod leading;
mod lost_blobs;
mod rate_limit;
mod rebuilding;
mod replicator;
mod round;
#[cfg(test)]
mod tests;
mod waiting;

pub use changing::{ChangeError, NodeOrder, StorageMembership};
pub use features::Without;
pub use founding::{Change, LedgerPolicy, LinkedPolicy, NewMember, Seat};
pub use health::{NodeHealth, StorageHealth};
pub use keys::{LedgerKeys, SigningKeys};
pub use rebuilding::{RebuildError, Rebuilding, Rebuilt, ReputationWithBan};

use crate::store::{Dropped, Lease, Replicas, Store, StoreError, Stored};
use backlog::Backlog;
use block::Block;
use copying::InputCopier;
use heartbeats::{Head, Heartbeats};
use lost_blobs::Lacking;
use platform::clock::Clock;
use rate_limit::RateLimit;
use replicator::{NodeAnswer, Replicator};
use server::outage::{self, Outage};
use shared::ids::{AckKey, ChainId, Digest};
use shared::ledger::cut::Tip;
use shared::ledger::entry::policy::PolicyEntry;
use shared::ledger::log::policy_text::QuorumPolicy;
use std::sync::Arc;
use std::time::Duration;
use storage_node::Link;
use storage_node::wire::{Certificate, CommitProof};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// Jobs are told that they wait for the storage nodes after this time.
const LATE: Duration = Duration::from_secs(3);
/// Answers of storage nodes that may wait for the sealer.
const MAX_ANSWERS: usize = 1024;

#[derive(Debug, Clone)]
pub struct SealerConfig {
    /// SHA-256 of the ledger's origin.
    pub chain: ChainId,
    /// Longest time for which an entry waits for others before its block is cut.
    pub block_timeout: Duration,
    /// Longest time without new cosignatures of the last block.
    pub heartbeat: Duration,
}

#[derive(Debug, Clone)]
pub struct Parts {
    pub store: Store,
    /// Sets the time in headers.
    pub clock: Clock,
    /// The lease under which this coordinator leads.
    pub lease: Lease,
    pub keys: LedgerKeys,
    pub reports: mpsc::Sender<Report>,
    /// SHA-256 of the proposed Policy, once it may be cut.
    pub approved: watch::Receiver<Option<Digest>>,
    /// Cancelled when the coordinator stops.
    pub stop: CancellationToken,
    /// Cancelled when an embedded storage node must be reopened. The sealer then ends after the
    /// current block.
    pub pause: CancellationToken,
}

/// The policy in force, with its parsed text.
#[derive(Debug, Clone)]
struct Policy {
    entry: PolicyEntry,
    sha256: Digest,
    text: QuorumPolicy,
}

/// A storage node of the policy.
#[derive(Debug, Clone)]
struct Member {
    name: String,
    ack_key: AckKey,
    link: Link,
}

/// A change that the store has already committed.
#[derive(Debug)]
pub enum Report {
    /// A block has its storage quorum.
    Stored(Stored),
    /// An entry was dropped, because it was refused or its data is lost.
    Dropped(Dropped),
    /// Whether new blocks have to wait for storage nodes.
    QuorumMissing(bool),
}

/// Why the sealer failed.
#[derive(Debug, thiserror::Error)]
pub enum SealerError {
    /// The store failed, or another coordinator leads.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The receiver of the reports is gone.
    #[error("the coordinator has stopped")]
    Unheard,
    /// The store and the storage nodes contradict each other.
    #[error("{0}")]
    Diverged(String),
    /// The keys or the policy are wrong.
    #[error("the ledger cannot be sealed: {0}")]
    Setup(String),
}

/// Why the sealer stopped without an error.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SealerExit {
    /// The coordinator stops.
    Stopping,
    /// Another policy is in force, or a storage node must be reopened: start a new sealer.
    NodesChanged,
}

/// Why no further block is sealed for now.
#[derive(Debug)]
enum RoundExit {
    /// A storage node has promised this ballot: take a higher one.
    NewEpoch(u64),
    /// Storage nodes refuse the entry at this place of the block, because of this rule.
    Refused(u32, String),
    /// So many storage nodes lack a blob that is nowhere that the block cannot get a quorum.
    Lacking(Lacking),
    Finished(SealerExit),
    Fatal(SealerError),
}

impl<E: Into<SealerError>> From<E> for RoundExit {
    fn from(error: E) -> Self {
        Self::Fatal(error.into())
    }
}

#[derive(Debug)]
pub struct Sealer {
    config: SealerConfig,
    store: Store,
    clock: Clock,
    lease: Lease,
    keys: SigningKeys,
    policy: Policy,
    members: Vec<Arc<Member>>,
    reports: mpsc::Sender<Report>,
    approved: watch::Receiver<Option<Digest>>,
    stop: CancellationToken,
    pause: CancellationToken,
    /// The leader's ballot; 0 until it has taken the lead.
    ballot: u64,
    /// The end of the log: the last stored block.
    tip: Tip,
    /// Proof that this block is committed.
    last_proof: Option<CommitProof>,
    /// Certificates of all blocks that hold a Policy. Every heartbeat carries them.
    policy_certificates: Vec<Certificate>,
    replicators: Vec<Replicator>,
    answers: mpsc::Receiver<NodeAnswer>,
    copying: InputCopier,
    backlog: Backlog,
    /// When the first entry was queued that the backlog lacks, if that was during a round.
    pending_since: Option<Instant>,
    /// Counts all blocks, and limits those that are cut before their timeout.
    block_rate: RateLimit,
    heartbeats: Heartbeats,
    /// The encoded Policy 0.
    policy_zero: Arc<[u8]>,
    /// The store repairs its blobs from the storage nodes while this lives.
    _replicas: Arc<Replicas>,
}

impl Sealer {
    /// Fails unless the keys include those of the policy.
    pub fn new(
        config: SealerConfig,
        parts: Parts,
        founding: LinkedPolicy,
    ) -> Result<Self, SealerError> {
        let Parts {
            store,
            clock,
            lease,
            keys,
            reports,
            approved,
            stop,
            pause,
        } = parts;
        let LinkedPolicy {
            policy,
            policy_zero,
            members,
        } = founding;
        let keys = keys.signing_under(&policy, &policy_zero)?;
        let replicas = Arc::new(Replicas {
            links: members.iter().map(|member| member.link.clone()).collect(),
            clock: clock.clone(),
        });
        store.repair_from(&replicas);
        let (tell, answers) = mpsc::channel(MAX_ANSWERS);
        let replicators = members
            .iter()
            .map(|member| {
                Replicator::start(member.clone(), members.clone(), store.clone(), tell.clone())
            })
            .collect();
        let policy_zero: Arc<[u8]> = policy_zero.into();
        let heartbeats = Heartbeats::start(heartbeats::Parts {
            store: store.clone(),
            clock: clock.clone(),
            lease: lease.clone(),
            policy: policy.clone(),
            members: members.clone(),
            policy_zero: policy_zero.clone(),
            every: config.heartbeat,
        });
        let copying = InputCopier::new(store.clone(), &members, policy.text.threshold());
        let block_rate = RateLimit::new(config.block_timeout);
        Ok(Self {
            config,
            store: store.reserved(),
            clock,
            lease,
            keys,
            policy,
            members,
            reports,
            approved,
            stop,
            pause,
            ballot: 0,
            tip: Tip::default(),
            last_proof: None,
            policy_certificates: Vec::new(),
            replicators,
            answers,
            copying,
            backlog: Backlog::default(),
            pending_since: None,
            block_rate,
            heartbeats,
            policy_zero,
            _replicas: replicas,
        })
    }

    /// Seals blocks until it is stopped or a new sealer must take over. It waits for the end of
    /// an outage. After an error the coordinator must stop leading.
    pub async fn run(mut self) -> Result<SealerExit, SealerError> {
        loop {
            let stop = self.stop.clone();
            let ended = tokio::select! {
                () = stop.cancelled() => RoundExit::Finished(SealerExit::Stopping),
                ended = self.lead() => ended,
            };
            match ended {
                RoundExit::Finished(finished) => return Ok(finished),
                // Taking the lead again finds the unfinished block, as it does after a crash.
                RoundExit::Fatal(SealerError::Store(error)) if Outage::of(&error).is_some() => {
                    tracing::error!(%error, "blocks cannot be sealed yet; trying again");
                    tokio::time::sleep(outage::RETRY).await;
                }
                RoundExit::Fatal(error) => return Err(error),
                RoundExit::NewEpoch(promised) => {
                    tracing::info!(promised, "taking a new epoch");
                    self.ballot = self.ballot.max(promised);
                }
                // `lead` has dropped the entry.
                RoundExit::Refused(..) | RoundExit::Lacking(_) => {}
            }
        }
    }

    /// Takes the lead and seals one block after another. Returns why that stopped.
    async fn lead(&mut self) -> RoundExit {
        // Waiting for the database must not be reported as waiting for the storage nodes.
        if let Err(error) = self.store.lease_check(&self.lease).await {
            return error.into();
        }
        // The entries of an unfinished block may come back.
        self.backlog = Backlog::default();
        let reports = self.reports.clone();
        match report_if_late(&reports, self.take_the_lead()).await {
            Ok(None) => {}
            Ok(Some((block, proof))) => {
                if let Err(ended) = self.seal(block.clone(), proof).await {
                    return self.after_refusal(&block, ended).await;
                }
            }
            Err(ended) => return ended,
        }
        loop {
            let block = match self.next_block().await {
                Ok(block) => block,
                Err(ended) => return ended,
            };
            if let Err(ended) = self.seal(block.clone(), None).await {
                return self.after_refusal(&block, ended).await;
            }
        }
    }

    /// Brings a block to its quorum, then records and reports that it is stored.
    async fn seal(
        &mut self,
        block: Arc<Block>,
        proof: Option<CommitProof>,
    ) -> Result<(), RoundExit> {
        let reports = self.reports.clone();
        let sealed = report_if_late(&reports, self.round(block.clone(), proof)).await?;
        self.tip = block.tip.clone();
        self.last_proof = Some(sealed.proof);
        if block.holds_policy() {
            self.policy_certificates.push(Certificate {
                height: block.header.height,
                note: sealed.certificate.clone(),
            });
        }
        self.show_head(Some(sealed.certificate.clone()));

        let (height, indexes, now) = (block.header.height, block.indexes(), self.clock.now());
        let storing =
            self.store
                .ledger_stored(&self.lease, height, &indexes, &sealed.certificate, now);
        let stored = storing.await?;
        // Readers ask for the proof as soon as they hear that a job has ended.
        if !stored.ended.is_empty() {
            self.heartbeats.until_readable(height).await;
        }
        self.copying.forget(&block.nums);
        tracing::debug!(
            block.height = block.header.height,
            block.entries = block.nums.len(),
            "a block has its storage quorum"
        );
        self.report(Report::Stored(stored)).await?;
        // The next block needs the storage nodes of the new policy.
        if block.header.height > 0 && block.holds_policy() {
            return Err(RoundExit::Finished(SealerExit::NodesChanged));
        }
        Ok(())
    }

    /// Sends the last block's certificate to the storage nodes.
    fn show_head(&self, certificate: Option<String>) {
        if let (Some(head), Some(certificate)) = (self.tip.head, certificate) {
            self.heartbeats.show(Head {
                height: head.height,
                certificate,
                policies: self.policy_certificates.clone(),
            });
        }
    }

    async fn report(&self, report: Report) -> Result<(), SealerError> {
        let sent = self.reports.send(report).await;
        sent.map_err(|_| SealerError::Unheard)
    }

    /// Drops the entries that keep a block from its quorum, if that is why the round stopped.
    async fn after_refusal(&mut self, block: &Block, ended: RoundExit) -> RoundExit {
        let dropped = match ended {
            RoundExit::Refused(place, rule) => self.drop_refused(block, place, &rule).await,
            RoundExit::Lacking(lacking) => self.give_up_block(block, &lacking).await,
            other => return other,
        };
        match dropped {
            Ok(()) => RoundExit::NewEpoch(self.ballot),
            Err(ended) => ended,
        }
    }
}

/// Does `work`, and reports if it has to wait long for the storage nodes.
async fn report_if_late<T>(reports: &mpsc::Sender<Report>, work: impl Future<Output = T>) -> T {
    tokio::pin!(work);
    tokio::select! {
        biased;
        done = &mut work => return done,
        () = tokio::time::sleep(LATE) => {}
    }
    tracing::warn!("waiting for the storage quorum");
    // If the receiver is gone, the next block's report fails.
    let _ = reports.send(Report::QuorumMissing(true)).await;
    let done = work.await;
    let _ = reports.send(Report::QuorumMissing(false)).await;
    done
}
