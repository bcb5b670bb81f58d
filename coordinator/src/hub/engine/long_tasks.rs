//! Tasks across a restart: saves their seats, and restores them at the start. Long tasks and lone
//! votes are saved with each commit, and all others when the coordinator stops.
//!
//! The node of a restored seat joins as if its socket had just broken, so the usual rules for a
//! node that is away apply. Its connection begins to wait for it once all its jobs are loaded.

use super::{Engine, NewNode, RepeatedVotes, ToEngine};
use crate::hub::assigned::Assigned;
use crate::hub::connection::{Connection, QUEUE};
use crate::hub::handshake::Joined;
use crate::hub::job_context::Seat;
use crate::hub::load::Purpose;
use crate::hub::saved_tasks::{self, Row, Saved, SavedConnection, SavedNode};
use crate::hub::{Hub, HubContext, HubStopped};
use scheduler::{Event, NodeId, SavedSeat, SavedTask};
use shared::api::disputes::KeptOutput;
use shared::ids::{JobId, NodeKey, SeatNonce};
use shared::volunteer::protocol::Capabilities;
use std::collections::hash_map::Entry;
use std::collections::{HashMap, HashSet};
use tokio::sync::{mpsc, oneshot};

/// Keeps a record of the event log below 8 MiB.
const TASKS_PER_EVENT: usize = 1024;
/// Small outputs that are saved at once, bytes, so that a shutdown stays quick. The voters are asked
/// for the others again.
const SAVED_OUTPUT_BYTES: usize = 16 << 20;

/// Seats that wait for their jobs to be loaded.
#[derive(Default)]
pub(super) struct Restoring {
    /// No job may be loaded before this is set, or it would miss its saved seats.
    pub(super) has_begun: bool,
    jobs: HashMap<JobId, Vec<SavedSeat>>,
    /// Each connection, with the jobs that it waits for.
    connections: HashMap<NodeId, (Connection, HashSet<JobId>)>,
    /// Restored votes that were not sent again yet. Their stderr is missing until then.
    pub(super) without_log: HashSet<SeatNonce>,
    /// Notified once all jobs are loaded.
    done: Option<oneshot::Sender<()>>,
    /// Answered once all jobs are loaded.
    pub(super) postponed: Vec<RepeatedVotes>,
}

impl Restoring {
    pub(super) fn is_running(&self) -> bool {
        !self.jobs.is_empty()
    }
}

impl Hub {
    /// Restores the saved seats. Call this before the jobs are loaded. The receiver is ready once the
    /// seats are in place.
    pub(in crate::hub) async fn restore_tasks(
        &self,
        context: &HubContext,
    ) -> anyhow::Result<oneshot::Receiver<()>> {
        let saved = saved_tasks::read(context).await?;
        let (done, restored) = oneshot::channel();
        let request = ToEngine::Request(Box::new(move |engine: &mut Engine| {
            engine.restore_saved(saved, done);
        }));
        self.engine.send(request).await.map_err(|_| HubStopped)?;
        Ok(restored)
    }
}

impl Engine {
    /// Adds the saved tasks that have changed to the batch.
    ///
    /// An assignment does not wait for this commit. If it is lost, the next coordinator cancels a
    /// task that the node got a moment before the crash.
    pub(super) fn save_tasks(&mut self) {
        let mut output_room = SAVED_OUTPUT_BYTES;
        for (job, number, task) in self.scheduler.take_unsaved() {
            let row = task.map(|task| Row {
                connections: self.connections_of(job, &task),
                output: self.small_output(job, &task, &mut output_room),
                task,
            });
            self.batch
                .long_task(job, number, row.as_ref().map(Row::encode));
        }
    }

    /// The connections that must be resumed for the seats of a task.
    fn connections_of(&self, job: JobId, task: &SavedTask) -> Vec<(NodeId, SavedConnection)> {
        let seats = task.seats.iter();
        let tied = seats.filter(|seat| self.needs_connection(job, seat));
        let connections = tied.filter_map(|seat| {
            let mut connection = self.nodes.get(&seat.node)?.saved.as_deref()?.clone();
            connection.capacity = self.scheduler.capacity(seat.node);
            Some((seat.node, connection))
        });
        connections.collect()
    }

    /// A vote can be repeated on any connection. But the coordinator waits for a voter with a long
    /// task, because its output may be needed.
    fn needs_connection(&self, job: JobId, seat: &SavedSeat) -> bool {
        let running = self.jobs.get(&job);
        !seat.has_vote() || running.is_some_and(|job| job.context.needs().is_long())
    }

    /// The output of a task if it is only in memory, and fits into `room`.
    fn small_output(&self, job: JobId, task: &SavedTask, room: &mut usize) -> Option<KeptOutput> {
        let sha256 = task.output?;
        let mut kept = self.outputs.of_task(job, task.task).iter();
        let (_, bytes) = kept.find(|(hash, _)| *hash == sha256)?;
        *room = room.checked_sub(bytes.len())?;
        let bytes = bytes.clone();
        Some(KeptOutput { sha256, bytes })
    }

    fn restore_saved(&mut self, mut saved: Saved, done: oneshot::Sender<()>) {
        self.restoring.has_begun = true;
        for (job, task) in saved.obsolete {
            self.batch.long_task(job, task, None);
        }
        for (key, node) in saved.nodes {
            let connection = self.join_away(key, node);
            let waiting = &mut self.restoring.connections;
            waiting.insert(connection.node, (connection, HashSet::new()));
        }
        for (job, mut tasks) in saved.tasks {
            for task in &mut tasks {
                if let Some(output) = saved.outputs.remove(&(job, task.task))
                    && !self
                        .outputs
                        .keep(job, task.task, output.sha256, output.bytes)
                {
                    task.output = None;
                }
            }

            let seats = tasks.iter().flat_map(|task| &task.seats);
            let seats: Vec<SavedSeat> = seats.copied().collect();
            for seat in &seats {
                if let Some((_, jobs)) = self.restoring.connections.get_mut(&seat.node) {
                    jobs.insert(job);
                }
            }
            self.restoring.jobs.insert(job, seats);
            for tasks in tasks.chunks(TASKS_PER_EVENT).map(<[_]>::to_vec) {
                self.event(Event::TasksSaved { job, tasks });
            }
        }
        for job in saved.ended_jobs {
            self.load_job_for(job, Purpose::Repair);
        }
        self.restoring.done = self.restoring.is_running().then_some(done);
    }

    /// Lets a node join without a socket. A voter that had left joins too, and leaves again after
    /// the restore: the scheduler needs its reputation to settle its vote.
    fn join_away(&mut self, node_key: NodeKey, saved: SavedNode) -> Connection {
        let (hub, node) = (self.hub.clone(), saved.node);
        let token_sha256 = saved.connection.as_ref().map(|one| one.token_sha256);
        let loads_code = saved.connection.as_ref().is_some_and(|one| one.loads_code);
        let (owners, capabilities, capacity) = match saved.connection {
            Some(SavedConnection {
                owners,
                capabilities,
                capacity,
                ..
            }) => (owners, capabilities, capacity),
            None => (Vec::new(), no_capabilities(), None),
        };
        let (sender, outgoing) = mpsc::channel(QUEUE);
        self.on_joined(NewNode {
            node,
            joined: Joined {
                node_key,
                owners,
                capabilities,
                work_done: true,
                loads_code,
            },
            token_sha256,
            network: saved.network,
            reputation: saved.reputation,
            pools: saved.pools,
            outgoing: sender,
        });
        if let Some(capacity) = capacity {
            self.event(Event::Capacity {
                node,
                capacity,
                file_lists: Vec::new(),
            });
        }
        let token = match token_sha256 {
            Some(sha256) => hub.tokens.restore(sha256),
            None => hub.tokens.issue().0,
        };
        let handover = token_sha256.map(|sha256| hub.handovers.open(node_key, sha256));
        Connection {
            hub,
            node,
            node_key,
            outgoing,
            assigned: Assigned::new(node, token),
            handover,
        }
    }

    /// Gives the connections their restored seats of a job, once the job is loaded or has turned
    /// out not to run.
    pub(super) fn hand_out_restored(&mut self, id: JobId) {
        if self.loading.contains_key(&id) {
            return;
        }
        let Some(seats) = self.restoring.jobs.remove(&id) else {
            return;
        };
        let context = self.jobs.get(&id).map(|job| job.context.clone());
        if context.is_none() {
            self.outputs.forget_job(id);
            self.event(Event::JobEnded { job: id });
        }
        for saved in &seats {
            let is_tied = self.needs_connection(id, saved);
            if let Some(job) = &context
                && self.scheduler.knows_assignment(saved.seat.nonce)
                && let Some((connection, _)) = self.restoring.connections.get_mut(&saved.node)
            {
                let (seat, has_vote) = (Seat::from(saved.seat), saved.has_vote());
                if is_tied {
                    connection.assigned.insert(job.clone(), seat, has_vote);
                }
                if has_vote {
                    self.restoring.without_log.insert(seat.nonce);
                }
            }
        }
        for saved in &seats {
            if let Entry::Occupied(mut waiting) = self.restoring.connections.entry(saved.node) {
                let (_, jobs) = waiting.get_mut();
                jobs.remove(&id);
                if jobs.is_empty() {
                    let (connection, _) = waiting.remove();
                    tokio::spawn(Box::pin(connection.run(None)));
                }
            }
        }
        if self.restoring.is_running() {
            return;
        }

        for repeated in std::mem::take(&mut self.restoring.postponed) {
            self.on_repeated_votes(repeated);
        }
        if let Some(done) = self.restoring.done.take() {
            // The start may have stopped waiting.
            let _ = done.send(());
        }
    }
}

fn no_capabilities() -> Capabilities {
    Capabilities {
        slots: 1,
        engine: String::new(),
        agent: String::new(),
        memory_pages: 0,
    }
}
