//! Heartbeats: storage nodes get the certificate of each new block at once, and cosign it again
//! while there is no new one (LEDGER.md section 3). This runs beside the sealing of blocks, so a
//! storage node that hangs delays nothing.
//!
//! It alternates between waiting and collecting cosignatures. A node that does not answer in time
//! keeps its old cosignature. If the new certificate cannot be stored, the old one stays in use
//! until the next round.

use super::rate_limit::RateLimit;
use super::{Member, Policy};
use crate::store::{Lease, Store};
use platform::clock::Clock;
use shared::ledger::log::note::{Note, NoteLine};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use storage_node::LinkError;
use storage_node::wire::{Certificate, Heartbeat, HeartbeatAnswer, Prepare, Refusal};
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until};

/// Wait after the last block before all storage nodes are asked to cosign it. Until then it has
/// only the lines of the quorum, which are those of the fastest.
const QUIET: Duration = Duration::from_secs(1);
/// Time for their answers.
const TIMEOUT: Duration = Duration::from_secs(2);
/// Average pause between two certificates for one storage node. If many blocks follow each other
/// closely, it gets only the last one's. Blocks that are not full come at half this rate by default,
/// so their certificates do not wait.
const REST: Duration = Duration::from_millis(125);
/// Longest time for which the report of a block waits until readers can get its certificate.
const MAX_READABLE_WAIT: Duration = Duration::from_millis(100);
/// Retry delay for a storage node that does not answer or lacks the block: the first one, which
/// doubles each time, and the longest.
const RETRY: (Duration, Duration) = (Duration::from_millis(100), Duration::from_secs(2));

/// Handle of the heartbeats, which stop when it is dropped.
#[derive(Debug)]
pub(super) struct Heartbeats {
    heads: watch::Sender<Option<Head>>,
    /// Number of blocks whose certificate the first storage node has. Readers ask that node first.
    readable: watch::Receiver<u64>,
    _tasks: JoinSet<()>,
}

/// The last block, with its certificate.
#[derive(Debug, Clone)]
pub(super) struct Head {
    pub(super) height: u64,
    /// The block's checkpoint with the lines of a quorum.
    pub(super) certificate: String,
    /// Certificates of all blocks that hold a Policy.
    pub(super) policies: Vec<Certificate>,
}

#[derive(Debug)]
pub(super) struct Parts {
    pub(super) store: Store,
    pub(super) clock: Clock,
    pub(super) lease: Lease,
    pub(super) policy: Policy,
    pub(super) members: Vec<Arc<Member>>,
    /// The encoded Policy 0.
    pub(super) policy_zero: Arc<[u8]>,
    /// Longest time without new cosignatures.
    pub(super) every: Duration,
}

type Shown = Option<Arc<Heartbeat>>;

/// A storage node's cosignature of the certificate that it was shown.
struct Cosignature {
    shown: Arc<Heartbeat>,
    member: String,
    line: String,
}

/// A request to all storage nodes to cosign the head again, with the answers so far.
struct HeartbeatRound {
    question: Arc<Heartbeat>,
    checkpoint: Note,
    lines: BTreeMap<String, NoteLine>,
}

struct Work {
    parts: Parts,
    shown: watch::Sender<Shown>,
    readable: watch::Sender<u64>,
    head: Option<Head>,
    asked: Option<HeartbeatRound>,
    /// Time of the next request, or of the end of the current one.
    next: Instant,
}

impl Heartbeats {
    pub(super) fn start(parts: Parts) -> Self {
        let (heads, new_heads) = watch::channel(None);
        let (shown, _) = watch::channel(None);
        let (answers, lines) = mpsc::channel(parts.members.len().max(1));
        let mut tasks = JoinSet::new();
        for member in &parts.members {
            let showing = Showing {
                member: member.clone(),
                policy_zero: parts.policy_zero.clone(),
            };
            tasks.spawn(showing.run(shown.subscribe(), answers.clone()));
        }
        let (tell_readable, readable) = watch::channel(0);
        let work = Work {
            parts,
            shown,
            readable: tell_readable,
            head: None,
            asked: None,
            next: Instant::now(),
        };
        tasks.spawn(work.run(new_heads, lines));
        Self {
            heads,
            readable,
            _tasks: tasks,
        }
    }

    pub(super) fn show(&self, head: Head) {
        self.heads.send_replace(Some(head));
    }

    /// Waits briefly until readers can get the certificate of the block that was shown last. A
    /// storage node that lacks the one before is slow or away, and is not waited for.
    pub(super) async fn until_readable(&mut self, height: u64) {
        let is_over = self.readable.wait_for(|blocks| *blocks != height);
        // Readers try again if they come too early.
        let _ = tokio::time::timeout(MAX_READABLE_WAIT, is_over).await;
    }
}

impl Work {
    async fn run(
        mut self,
        mut new_heads: watch::Receiver<Option<Head>>,
        mut lines: mpsc::Receiver<Cosignature>,
    ) {
        loop {
            tokio::select! {
                changed = new_heads.changed() => {
                    if changed.is_err() {
                        return;
                    }
                    self.head.clone_from(&new_heads.borrow_and_update());
                    self.asked = None;
                    self.show();
                    self.next = Instant::now() + QUIET;
                }
                Some(line) = lines.recv() => {
                    self.note_readable(&line);
                    if self.is_last(line) {
                        self.renew().await;
                    }
                }
                () = sleep_until(self.next), if self.head.is_some() => {
                    if self.asked.is_some() {
                        self.renew().await;
                    } else {
                        self.ask();
                    }
                }
            }
        }
    }

    fn note_readable(&self, answer: &Cosignature) {
        let first = self.parts.members.first();
        if let Some(head) = &self.head
            && head.certificate == answer.shown.certificate
            && first.is_some_and(|first| first.name == answer.member)
        {
            self.readable.send_replace(head.height.saturating_add(1));
        }
    }

    fn show(&self) -> Shown {
        let shown = self.head.as_ref().map(|head| {
            Arc::new(Heartbeat {
                certificate: head.certificate.clone(),
                policies: head.policies.clone(),
            })
        });
        self.shown.send_replace(shown.clone());
        shown
    }

    fn ask(&mut self) {
        self.next = Instant::now() + TIMEOUT;
        let Some(question) = self.show() else { return };
        let certificate = Note::parse(question.certificate.as_bytes());
        let checkpoint = certificate.and_then(|note| Note::new(note.text().to_owned()));
        // This always parses: the sealer has made the certificate or read it from the store.
        self.asked = checkpoint.ok().map(|checkpoint| HeartbeatRound {
            question,
            checkpoint,
            lines: BTreeMap::new(),
        });
    }

    /// Adds an answer. Returns whether all storage nodes have answered.
    fn is_last(&mut self, answer: Cosignature) -> bool {
        let Some(asked) = &mut self.asked else {
            return false;
        };
        if Arc::ptr_eq(&asked.question, &answer.shown) {
            let Parts { policy, .. } = &self.parts;
            let line = policy.cosigned(&asked.checkpoint, &answer.member, &answer.line);
            asked.lines.extend(line.map(|line| (answer.member, line)));
        }
        asked.lines.len() == self.parts.members.len()
    }

    /// Puts the new lines into the certificate and shows it. Old lines of storage nodes that did
    /// not answer stay, because a block that holds a Policy needs the quorum of the policy before
    /// it.
    async fn renew(&mut self) {
        self.next = Instant::now() + self.parts.every;
        let (Some(asked), Some(head)) = (self.asked.take(), &mut self.head) else {
            return;
        };
        if asked.lines.len() < self.parts.members.len() {
            let answered: Vec<_> = asked.lines.keys().collect();
            tracing::warn!(?answered, "only these storage nodes cosign the head again");
        }
        let mut note = asked.checkpoint;
        let old = Note::parse(head.certificate.as_bytes());
        let old = old.iter().flat_map(Note::lines);
        let is_old = |line: &&NoteLine| asked.lines.values().all(|new| new.name() != line.name());
        for line in old.filter(is_old).chain(asked.lines.values()) {
            note.push(line.clone());
        }
        let (certificate, now) = (note.to_string(), self.parts.clock.now());
        let Parts { store, lease, .. } = &self.parts;
        let stored = store.ledger_stored(lease, head.height, &[], &certificate, now);
        match stored.await {
            Ok(_) => head.certificate = certificate,
            Err(error) => tracing::warn!(%error, "the head's new cosignatures cannot be stored"),
        }
        self.show();
    }
}

/// Shows one storage node the newest certificate, until the node has cosigned it.
struct Showing {
    member: Arc<Member>,
    policy_zero: Arc<[u8]>,
}

impl Showing {
    async fn run(self, mut heads: watch::Receiver<Shown>, answers: mpsc::Sender<Cosignature>) {
        let mut rate = RateLimit::new(REST);
        while heads.changed().await.is_ok() {
            let mut wait = RETRY.0;
            loop {
                let shown = heads.borrow_and_update().clone();
                let Some(shown) = shown else { break };
                if let Some(line) = self.show(&shown).await {
                    let member = self.member.name.clone();
                    let answer = Cosignature {
                        shown,
                        member,
                        line,
                    };
                    // This fails only if the sealer has stopped.
                    let _ = answers.send(answer).await;
                    break;
                }
                tokio::select! {
                    changed = heads.changed() => if changed.is_err() { return },
                    () = sleep(wait) => {}
                }
                wait = (wait * 2).min(RETRY.1);
            }
            let now = Instant::now();
            rate.count(now);
            sleep_until(rate.next_at(now)).await;
        }
    }

    async fn show(&self, shown: &Heartbeat) -> Option<String> {
        match self.member.link.heartbeat(shown).await {
            Ok(HeartbeatAnswer::Cosigned(line)) => return Some(line),
            Err(LinkError::Refused {
                refusal: Refusal::NoLedger,
                ..
            }) => self.announce_ledger().await,
            answer => tracing::debug!(
                storage.node = self.member.name,
                ?answer,
                "a storage node does not take the head's certificate yet"
            ),
        }
        None
    }

    /// Tells a wiped storage node which ledger it keeps. It then recovers by itself, even if there
    /// are no new blocks.
    async fn announce_ledger(&self) {
        let prepare = Prepare {
            // This asks for no promise.
            ballot: 0,
            policy: Some(self.policy_zero.to_vec()),
        };
        let told = self.member.link.prepare(&prepare).await;
        tracing::debug!(storage.node = self.member.name, ?told, "told of the ledger");
    }
}
