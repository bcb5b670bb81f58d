//! Incoming messages of one node: checked for size and order, then passed to the verifying threads
//! or the engine.

use super::HubContext;
use super::assigned::Assigned;
use super::connection::{AssignedSeat, WantedOutput};
use super::control_budget::ControlBudget;
use super::engine::{EarlierVote, RepeatedVotes, ToEngine};
use super::verify::Unverified;
use crate::store::{BlobError, BlobWriter};
use scheduler::{Event, NodeId, ProjectId};
use shared::ids::{Digest, JobId, NodeKey, SeatNonce};
use shared::volunteer::protocol::{
    MAX_FILE_LISTS, MAX_STDERR_BYTES, OUTPUT_PIECE_BYTES, RefuseReason, Settlement, SignedVote,
    ToCoordinator, ToNode, UnableReason,
};
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::Instant;

/// Maximum number of leases that one Alive message may renew.
const MAX_ALIVE: usize = 4096;
/// Least time between two changes of a node's capacity, because each makes the scheduler count the
/// nodes of its jobs again.
const CAPACITY_EVERY: Duration = Duration::from_millis(500);

/// The receiving half of a connection.
pub(super) struct Incoming {
    hub: Arc<HubContext>,
    node: NodeId,
    node_key: NodeKey,
    /// Outputs that were requested and have not arrived. Equal outputs of several tasks are
    /// requested once.
    wanted: BTreeMap<Digest, Vec<WantedOutput>>,
    receiving: Option<Receiving>,
    control: ControlBudget,
    /// The newest [`Event::Capacity`], while it waits for `next_capacity`.
    capacity: Option<Box<Event>>,
    next_capacity: Instant,
    /// The [`Event::ProjectChosen`] that goes with the next capacity.
    project: Option<Box<Event>>,
    /// After a resume, until the first Alive: the assignments that the node may no longer hold.
    unconfirmed: Option<Vec<SeatNonce>>,
}

struct Receiving {
    sha256: Digest,
    len: u64,
    writer: BlobWriter,
    offset: u64,
}

/// Why a node is disconnected; `None` when it need not be told.
type Refusal = Option<RefuseReason>;

impl Incoming {
    pub(super) fn new(hub: Arc<HubContext>, node: NodeId, node_key: NodeKey) -> Self {
        let control = ControlBudget::new(hub.clock.clone());
        Self {
            hub,
            node,
            node_key,
            wanted: BTreeMap::new(),
            receiving: None,
            control,
            capacity: None,
            next_capacity: Instant::now(),
            project: None,
            unconfirmed: None,
        }
    }

    /// Registers an output that is needed. Returns whether to ask the node for it: a request for
    /// the same output may be open already.
    #[must_use]
    pub(super) fn expect_output(&mut self, wanted: WantedOutput) -> bool {
        let waiting = self.wanted.entry(wanted.sha256).or_default();
        waiting.push(wanted);
        waiting.len() == 1
    }

    /// When to call [`Incoming::pass_on_capacity`].
    pub(super) fn capacity_due(&self) -> Option<Instant> {
        self.capacity.is_some().then_some(self.next_capacity)
    }

    /// Tells the scheduler the node's newest capacity, if that is due.
    pub(super) async fn pass_on_capacity(&mut self) -> Result<(), Refusal> {
        let now = Instant::now();
        if self.next_capacity <= now
            && let Some(event) = self.capacity.take()
        {
            self.next_capacity = now + CAPACITY_EVERY;
            if let Some(project) = self.project.take() {
                self.tell_engine(ToEngine::Event(project)).await?;
            }
            self.tell_engine(ToEngine::Event(event)).await?;
        }
        Ok(())
    }

    /// Tells the scheduler that the node has no free slot, as it is away.
    pub(super) async fn take_no_work(&self) -> Result<(), Refusal> {
        let node = self.node;
        self.pass_on(Event::Slots { node, free: 0 }).await
    }

    /// Handles the loss of the socket: the node keeps only its long tasks.
    pub(super) async fn give_back_short_tasks(
        &self,
        assigned: &mut Assigned,
    ) -> Result<(), Refusal> {
        // Otherwise the same node could get them again.
        self.take_no_work().await?;
        for nonce in assigned.running(|job| !job.needs().is_long()) {
            self.give_back(assigned, nonce, UnableReason::Stopped)
                .await?;
        }
        Ok(())
    }

    /// Handles a new socket. Returns the requests for outputs, which begin again.
    pub(super) fn resume(&mut self, assigned: &Assigned) -> Vec<ToNode> {
        self.unconfirmed = Some(assigned.running(|_| true));
        self.receiving = None;
        let wanted = self.wanted.keys().copied();
        wanted.map(|sha256| ToNode::NeedOutput { sha256 }).collect()
    }

    /// Renews leases. After a resume it also ends each assignment that only one side still has.
    async fn alive(
        &mut self,
        assigned: &mut Assigned,
        running: Vec<SeatNonce>,
    ) -> Result<Vec<ToNode>, Refusal> {
        let mut answers = Vec::new();
        if let Some(unconfirmed) = self.unconfirmed.take() {
            for nonce in unconfirmed {
                if assigned.is_running(nonce) && !running.contains(&nonce) {
                    self.give_back(assigned, nonce, UnableReason::Stopped)
                        .await?;
                }
            }
            let ended = running.iter().filter(|nonce| !assigned.is_running(**nonce));
            answers.extend(ended.map(|&assignment| ToNode::Cancel { assignment }));
        }
        let node = self.node;
        self.pass_on(Event::Alive { node, running }).await?;
        Ok(answers)
    }

    async fn give_back(
        &self,
        assigned: &mut Assigned,
        nonce: SeatNonce,
        reason: UnableReason,
    ) -> Result<(), Refusal> {
        assigned.end(nonce);
        let node = self.node;
        self.pass_on(Event::Unable {
            node,
            nonce,
            reason,
        })
        .await
    }

    /// Handles one message and returns the answers to send.
    pub(super) async fn receive(
        &mut self,
        assigned: &mut Assigned,
        message: ToCoordinator,
    ) -> Result<Vec<ToNode>, Refusal> {
        let node = self.node;
        match message {
            ToCoordinator::Vote(votes) => return self.votes(assigned, votes).await,
            ToCoordinator::Output {
                sha256,
                offset,
                bytes,
            } => {
                self.output(sha256, offset, &bytes).await?;
            }
            ToCoordinator::Slots { free } => {
                self.spend_control()?;
                self.pass_on(Event::Slots { node, free }).await?;
            }
            ToCoordinator::Alive { running } => {
                self.spend_control()?;
                if running.len() > MAX_ALIVE {
                    return Err(Some(RefuseReason::Protocol));
                }
                return self.alive(assigned, running).await;
            }
            ToCoordinator::Unable { assignment, reason } => {
                self.spend_control()?;
                self.give_back(assigned, assignment, reason).await?;
            }
            ToCoordinator::Capacity {
                capacity,
                file_lists,
            } => {
                self.spend_control()?;
                if file_lists.len() > MAX_FILE_LISTS {
                    return Err(Some(RefuseReason::Protocol));
                }
                self.capacity = Some(Box::new(Event::Capacity {
                    node,
                    capacity,
                    file_lists,
                }));
                self.pass_on_capacity().await?;
            }
            ToCoordinator::Project(choice) => {
                self.spend_control()?;
                self.project = Some(Box::new(Event::ProjectChosen {
                    node,
                    project: choice.as_ref().map(|choice| ProjectId::of(&choice.name)),
                    helps_others: choice.is_none_or(|choice| choice.helps_others),
                }));
            }
            ToCoordinator::Goodbye => return Err(None),
            ToCoordinator::Join { .. } | ToCoordinator::Resume { .. } => {
                return Err(Some(RefuseReason::Protocol));
            }
        }
        Ok(Vec::new())
    }

    async fn votes(
        &mut self,
        assigned: &mut Assigned,
        votes: Vec<SignedVote>,
    ) -> Result<Vec<ToNode>, Refusal> {
        let mut earlier = self.earlier_votes(assigned, &votes).await?;
        let mut answers = Vec::new();
        for vote in votes {
            if vote.stderr_tail.len() > MAX_STDERR_BYTES {
                return Err(Some(RefuseReason::Protocol));
            }
            match earlier.remove(&vote.assignment) {
                Some(EarlierVote::Waiting(AssignedSeat { job, seat })) => {
                    assigned.insert(job, seat, false);
                }
                Some(EarlierVote::Settled(verdict)) => {
                    answers.push(ToNode::Settled {
                        assignment: vote.assignment,
                        verdict,
                    });
                    continue;
                }
                None => {}
            }

            let Some((open, is_first)) = assigned.vote_on(vote.assignment) else {
                self.spend_control()?;
                let verdict = Settlement::Superseded;
                answers.push(ToNode::Settled {
                    assignment: vote.assignment,
                    verdict,
                });
                self.tell_engine(ToEngine::UnknownVote {
                    node_key: self.node_key,
                })
                .await?;
                continue;
            };
            if !is_first {
                // A repeated vote still costs a signature check.
                self.spend_control()?;
            }
            let unverified = Unverified {
                node: self.node,
                node_key: self.node_key,
                job: open.job.clone(),
                seat: open.seat,
                input_sha256: open.input_sha256,
                vote,
            };
            if !self.hub.verifier.check(unverified).await {
                return Err(None);
            }
        }
        Ok(answers)
    }

    /// What has become of those votes that the node cast on earlier connections.
    async fn earlier_votes(
        &self,
        assigned: &Assigned,
        votes: &[SignedVote],
    ) -> Result<HashMap<SeatNonce, EarlierVote>, Refusal> {
        let nonces = votes.iter().map(|vote| vote.assignment);
        let nonces: Vec<SeatNonce> = nonces.filter(|nonce| !assigned.knows(*nonce)).collect();
        if nonces.is_empty() {
            return Ok(HashMap::new());
        }

        let (answer, answered) = oneshot::channel();
        let repeated = RepeatedVotes {
            node: self.node,
            key: self.node_key,
            nonces,
            answer,
        };
        self.tell_engine(ToEngine::Repeated(repeated)).await?;
        answered.await.map_err(|_| None)
    }

    /// Stores one piece of a requested output. A piece that was not requested, or is out of order,
    /// breaks the protocol.
    async fn output(&mut self, sha256: Digest, offset: u64, bytes: &[u8]) -> Result<(), Refusal> {
        let protocol = Some(RefuseReason::Protocol);
        if bytes.len() > OUTPUT_PIECE_BYTES {
            return Err(protocol);
        }
        if self.receiving.is_none() {
            let wanted = self.wanted.get(&sha256).and_then(|waiting| waiting.first());
            let len = wanted.ok_or(protocol)?.len;
            let writer = self.hub.store.blob_writer(len, self.hub.clock.now());
            self.receiving = Some(Receiving {
                sha256,
                len,
                writer,
                offset: 0,
            });
        }
        let receiving = self.receiving.as_mut().ok_or(protocol)?;
        let end = offset.saturating_add(bytes.len() as u64);
        if receiving.sha256 != sha256 || receiving.offset != offset || end > receiving.len {
            return Err(protocol);
        }
        if bytes.is_empty() {
            return self.finish_output().await;
        }
        receiving.offset = end;
        match receiving.writer.push(bytes).await {
            Ok(()) => Ok(()),
            Err(error) => self.refuse_output(error).await,
        }
    }

    /// Ends the connection after an output was not stored. A failure of the store is not the node's
    /// fault.
    async fn refuse_output(&self, error: BlobError) -> Result<(), Refusal> {
        if let BlobError::Store(error) = error {
            tracing::error!(%error, "an output cannot be stored");
            self.pass_on(Event::StoreFailed).await?;
            return Err(Some(RefuseReason::Busy));
        }
        tracing::debug!(node.id = %self.node_key, %error, "an output is not what was voted");
        Err(Some(RefuseReason::Protocol))
    }

    async fn finish_output(&mut self) -> Result<(), Refusal> {
        let Some(Receiving { sha256, writer, .. }) = self.receiving.take() else {
            return Ok(());
        };
        let waiting = self.wanted.get(&sha256).into_iter().flatten();
        let mut jobs: Vec<JobId> = waiting.map(|wanted| wanted.job).collect();
        jobs.dedup();
        if let Err(error) = writer.finish_output(&jobs, sha256).await {
            return self.refuse_output(error).await;
        }
        for WantedOutput { job, task, .. } in self.wanted.remove(&sha256).unwrap_or_default() {
            self.pass_on(Event::OutputArrived { job, task, sha256 })
                .await?;
        }
        Ok(())
    }

    /// Counts one control message.
    fn spend_control(&mut self) -> Result<(), Refusal> {
        let may_send = self.control.spend();
        may_send.then_some(()).ok_or(Some(RefuseReason::Protocol))
    }

    /// Tells the scheduler what happened at the node.
    async fn pass_on(&self, event: Event) -> Result<(), Refusal> {
        self.tell_engine(ToEngine::event(event)).await
    }

    async fn tell_engine(&self, message: ToEngine) -> Result<(), Refusal> {
        self.hub.engine.send(message).await.map_err(|_| None)
    }
}
