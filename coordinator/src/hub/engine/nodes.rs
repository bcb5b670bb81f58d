//! Nodes: they join, leave, vote and are told what concerns them. What the scheduler reports about
//! a node is added to its record. Bans and two votes on one assignment also go onto the ledger.

use super::{Engine, NewNode, Node, Outgoing};
use crate::hub::job_context::Seat;
use crate::hub::saved_tasks::SavedConnection;
use crate::hub::verify::Verified;
use crate::hub::{AdminDecision, node_kinds};
use crate::store::{NodeDelta, TaskLogRecord};
use scheduler::{DoubleVote, Event, NodeFact, NodeId, NodeInfo, Reputation, bug};
use shared::crypto::codec::Canonical as _;
use shared::ids::{NodeKey, Signature, UnixMs};
use shared::ledger::entry::ban::{BAN_DOUBTED, BAN_TWO_VOTES, Ban};
use shared::ledger::entry::evidence::{Evidence, EvidenceKind};
use shared::volunteer::protocol::{RefuseReason, Settlement};
use shared::vote::outcome::Outcome;
use tokio::sync::oneshot;

/// Number of invalid votes after which a node is disconnected.
const MAX_INVALID_VOTES: u8 = 3;

/// Maximum number of double votes of one job that are put on the ledger, so that liars cannot fill
/// it.
const MAX_ACCUSED: usize = 1000;

impl Engine {
    pub(super) fn on_joined(&mut self, new: NewNode) {
        let NewNode {
            node,
            joined,
            token_sha256,
            network,
            reputation,
            pools,
            outgoing,
        } = new;
        let key = joined.node_key;
        if let Some(older) = self.by_key.insert(key, node) {
            self.dismiss(older, RefuseReason::TakenOver);
            self.by_key.insert(key, node);
        }
        let capabilities = joined.capabilities;
        let slots = capabilities.slots;
        let (engines, machine) = (
            node_kinds::engines(&capabilities),
            node_kinds::machine(&capabilities),
        );
        let saved = token_sha256.map(|token_sha256| {
            Box::new(SavedConnection {
                token_sha256,
                owners: joined.owners.clone(),
                capabilities: capabilities.clone(),
                capacity: None,
                loads_code: joined.loads_code,
            })
        });
        self.nodes.insert(
            node,
            Node {
                key,
                outgoing,
                slots,
                invalid_votes: 0,
                unsent: Vec::new(),
                saved,
            },
        );
        self.event(Event::NodeJoined(NodeInfo {
            id: node,
            key,
            owners: joined.owners,
            network,
            slots,
            memory_pages: capabilities.memory_pages,
            engines,
            machine,
            pools,
            reputation,
        }));
        if joined.loads_code {
            self.event(Event::LoadsCode { node });
        }

        // The ban may be so new that the store did not have it when the node joined.
        let reputation = self.scheduler.reputation(&key);
        if reputation.is_some_and(|reputation| reputation.is_banned(self.hub.clock.now())) {
            self.dismiss(node, RefuseReason::Banned);
        }
    }

    /// Disconnects a node with a reason and returns its assignments at once.
    pub(super) fn dismiss(&mut self, node: NodeId, reason: RefuseReason) {
        if let Some(entry) = self.nodes.get(&node) {
            // A node whose queue is full notices the closed socket instead: dropping the sender
            // ends its connection.
            let _ = entry.outgoing.try_send(Outgoing::Refuse(reason));
            self.on_left(node);
        }
    }

    pub(super) fn on_left(&mut self, node: NodeId) {
        let Some(entry) = self.nodes.remove(&node) else {
            return;
        };
        if self.by_key.get(&entry.key) == Some(&node) {
            self.by_key.remove(&entry.key);
        }
        self.event(Event::NodeLeft { node });
    }

    pub(super) fn on_vote(&mut self, vote: Verified) {
        let Verified {
            node,
            node_key,
            job,
            seat,
            outcome,
            signature,
            ..
        } = vote;
        let (id, nonce) = (job.id, seat.nonce);
        if let Some(reason) = vote.rejected {
            self.tell(node, Outgoing::Settled(nonce, Settlement::Rejected(reason)));
            self.event(Event::InvalidVote { node, nonce });
            let invalid = self.nodes.get_mut(&node).map_or(0, |entry| {
                entry.invalid_votes = entry.invalid_votes.saturating_add(1);
                entry.invalid_votes
            });
            if invalid >= MAX_INVALID_VOTES {
                self.dismiss(node, RefuseReason::InvalidVotes);
            }
            return;
        }
        let mut running = self.jobs.get_mut(&id);
        if let Some(running) = &mut running {
            running.pace.note_answer(node);
        }
        // Keep an output or log only while the scheduler waits for it, so that repeated votes fill
        // no memory. A vote on a job that has ended is still passed on, because it may earn credit
        // or contradict a certificate.
        let is_awaited = running.is_some() && self.scheduler.awaits_output(nonce);
        if let Some(running) = running
            && !vote.stderr_tail.is_empty()
            && is_awaited
            && (self.scheduler.awaits_vote(nonce) || self.restoring.without_log.remove(&nonce))
        {
            let (attempt, number) = (seat.attempt, seat.number);
            let stderr = vote.stderr_tail;
            let log = TaskLogRecord {
                node_key,
                attempt,
                seat: number,
                outcome,
                stderr,
            };
            running.keep_log(seat.task, log);
        }
        let output = vote.output.filter(|_| is_awaited);
        let has_output = output.is_some_and(|output| {
            self.outputs
                .keep(id, seat.task, outcome.output_sha256, output)
        });
        self.event(Event::Voted {
            node,
            nonce,
            outcome,
            signature,
            has_output,
        });
    }

    /// Queues a message for a node. A node that has stopped reading is disconnected, and its
    /// assignments go to others.
    pub(super) fn tell(&mut self, node: NodeId, message: Outgoing) {
        let Some(entry) = self.nodes.get(&node) else {
            return;
        };
        if entry.outgoing.try_send(message).is_err() {
            tracing::info!(node.id = %entry.key, "a node reads too slowly and is dropped");
            self.on_left(node);
        }
    }

    /// Sends each node the assignments of this round as one message.
    pub(super) fn send_assignments(&mut self) {
        while let Some(node) = self.to_send.pop() {
            let Some(entry) = self.nodes.get_mut(&node) else {
                continue;
            };
            let seats = std::mem::take(&mut entry.unsent);
            if !seats.is_empty() {
                self.tell(node, Outgoing::Assign(seats));
            }
        }
    }

    /// Queues both votes as evidence for the ledger, once for each assignment.
    pub(super) fn queue_double_vote(&mut self, node_key: NodeKey, votes: &DoubleVote) {
        let seat = votes.seat;
        let Some(running) = self.jobs.get_mut(&seat.job) else {
            return; // the job has ended, and its votes no longer matter
        };
        let Some(input_sha256) = running.context.input_sha256(seat.task) else {
            return bug("a seat is of a task that its job does not have");
        };
        if running.accused.len() >= MAX_ACCUSED || !running.accused.insert(seat.nonce) {
            return;
        }
        let assigned = Seat::from(seat);
        let chain = self.hub.config.chain;
        let statement = |(outcome, signature): (Outcome, Signature)| {
            let vote = running
                .context
                .vote(assigned, input_sha256, outcome, node_key);
            let mut bytes = vote.encode(chain);
            bytes.extend_from_slice(&signature.0);
            bytes
        };
        let evidence = Evidence {
            kind: EvidenceKind::DoubleVote,
            first: statement(votes.first),
            second: statement(votes.second),
        };
        self.batch.evidence(evidence.encode(chain));
    }

    /// Queues a changed reputation. A connected node that is banned by it has signed two votes,
    /// unless the next effect reports a refuted vote and replaces the reason.
    pub(super) fn on_reputation(&mut self, key: NodeKey, reputation: Reputation) {
        if reputation.is_banned(self.hub.clock.now()) && self.by_key.contains_key(&key) {
            let until = reputation.banned_until();
            let reason = BAN_TWO_VOTES;
            self.bans.entry(key).or_insert(NewBan { until, reason });
        }
        self.batch.reputation(key, reputation);
    }

    /// Puts new bans on the ledger, after their evidence, and disconnects the nodes.
    pub(super) fn apply_bans(&mut self) {
        for (node_key, NewBan { until, reason }) in std::mem::take(&mut self.bans) {
            tracing::warn!(node.id = %node_key, reason, "a node is banned");
            if self.scheduler.reputation(&node_key).is_none() {
                // The scheduler no longer knows the node: only the store has its reputation.
                self.batch.ban_forgotten_node(node_key, until);
            }
            self.ban_on_ledger(node_key, Some(until), reason.to_owned());
            self.disconnect_banned(node_key);
        }
    }

    fn ban_on_ledger(&mut self, node_key: NodeKey, until: Option<UnixMs>, reason: String) {
        self.batch.node(node_key).ban_reason = Some(reason.clone());
        let ban = Ban {
            node_key,
            banned: until.is_some(),
            // The highest time means that the ban never ends.
            until_ms: until.filter(|until| *until != UnixMs(u64::MAX)),
            evidence_index: None,
            reason,
        };
        self.batch.ban(ban.encode(self.hub.config.chain));
    }

    fn disconnect_banned(&mut self, key: NodeKey) {
        if let Some(node) = self.by_key.get(&key).copied() {
            self.dismiss(node, RefuseReason::Banned);
        }
    }

    /// Applies an admin's decision to a node. `stored` is its reputation in the store, for a node
    /// that the scheduler does not know. `answer` is notified once the decision is committed.
    pub(super) fn on_admin_word(
        &mut self,
        key: NodeKey,
        stored: Reputation,
        word: AdminDecision,
        answer: oneshot::Sender<()>,
    ) {
        let known = self.scheduler.reputation(&key).cloned();
        let mut reputation = known.unwrap_or(stored);
        if let Some(until) = self.scheduler.banned_until(&key) {
            reputation.ban_until(until); // the ban may be newer than `stored`
        }
        match word {
            AdminDecision::Trust(trusted) => reputation.set_trusted(trusted),
            AdminDecision::TrustUntil(end) => reputation.trust_until(end),
            AdminDecision::Ban {
                until,
                doubt,
                reason,
            } => {
                if doubt {
                    self.on_caught(key, None);
                    self.ban_on_ledger(key, Some(until), BAN_DOUBTED.to_owned());
                }
                reputation.ban_until(until);
                self.ban_on_ledger(key, Some(until), reason);
            }
            AdminDecision::Unban { reason } => {
                reputation.unban();
                self.event(Event::Unbanned { key });
                self.ban_on_ledger(key, None, reason);
            }
        }
        self.batch.reputation(key, reputation.clone());
        self.batch.notify_when_committed(answer);
        let is_banned = reputation.is_banned(self.hub.clock.now());
        self.event(Event::SetReputation { key, reputation });
        if is_banned {
            self.disconnect_banned(key);
        }
    }
}

/// Adds one fact to the pending changes of a node's record.
pub(super) fn add_fact(node: &mut NodeDelta, fact: &NodeFact) {
    let record = &mut node.add;
    match fact {
        NodeFact::Assigned => record.assigned += 1,
        NodeFact::Accepted { credit } => {
            record.accepted += 1;
            record.credit = record.credit.saturating_add(*credit);
        }
        NodeFact::Outvoted => record.outvoted += 1,
        NodeFact::Invalid => record.invalid += 1,
        NodeFact::Superseded => record.superseded += 1,
        NodeFact::DoubleVote(_) => record.double_votes += 1,
        NodeFact::Replayed => record.replays += 1,
        NodeFact::Unable(_) => record.unable += 1,
        NodeFact::Returned => record.returned += 1,
        NodeFact::Expired => record.expired += 1,
    }
}

/// A ban that is not applied yet.
#[derive(Debug, Clone, Copy)]
pub(super) struct NewBan {
    pub(super) until: UnixMs,
    pub(super) reason: &'static str,
}
