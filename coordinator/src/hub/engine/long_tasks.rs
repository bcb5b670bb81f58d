//! Long tasks across a restart: saves their seats with each commit, and restores them at the start.
//! Tasks with lone votes are saved in the same way.
//!
//! The node of a restored seat joins as if its socket had just broken, so the usual rules for a
//! node that is away apply. Its connection begins to wait for it once all its jobs are loaded.

use super::{Engine, NewNode, ToEngine};
use crate::hub::assigned::Assigned;
use crate::hub::connection::{Connection, QUEUE};
use crate::hub::handshake::Joined;
use crate::hub::job_context::Seat;
use crate::hub::saved_tasks::{self, Saved, SavedConnection, SavedNode};
use crate::hub::{Hub, HubContext, HubStopped};
use scheduler::{Event, NodeId, SavedSeat, SavedTask};
use shared::ids::{JobId, NodeKey, SeatNonce};
use shared::volunteer::protocol::Capabilities;
use std::collections::hash_map::Entry;
use std::collections::{HashMap, HashSet};
use tokio::sync::{mpsc, oneshot};

/// Keeps a record of the event log below 8 MiB.
const TASKS_PER_EVENT: usize = 1024;

/// Seats that wait for their jobs to be loaded.
#[derive(Default)]
pub(super) struct Restoring {
    jobs: HashMap<JobId, Vec<SavedSeat>>,
    /// Each connection, with the jobs that it waits for.
    connections: HashMap<NodeId, (Connection, HashSet<JobId>)>,
    /// Restored votes that were not sent again yet. Their stderr is missing until then.
    pub(super) without_log: HashSet<SeatNonce>,
    /// Notified once all jobs are loaded.
    done: Option<oneshot::Sender<()>>,
}

impl Hub {
    /// Restores the saved seats. Call this before the jobs are loaded. The receiver is ready once the
    /// seats are in place.
    pub(in crate::hub) async fn resume_long_tasks(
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
    /// Adds the long tasks that have changed to the batch.
    ///
    /// An assignment does not wait for this commit. If it is lost, the next coordinator cancels a
    /// task that the node got a moment before the crash.
    pub(super) fn save_long_tasks(&mut self) {
        for (job, number, task) in self.scheduler.take_unsaved() {
            let body = task.map(|task| self.encode_task(task));
            self.batch.long_task(job, number, body);
        }
    }

    fn encode_task(&self, task: SavedTask) -> String {
        let connections = task.seats.iter().filter_map(|seat| {
            let mut connection = self.nodes.get(&seat.node)?.saved.as_deref()?.clone();
            connection.capacity = self.scheduler.capacity(seat.node);
            Some((seat.node, connection))
        });
        let connections = connections.collect();
        saved_tasks::write(task, connections)
    }

    fn restore_saved(&mut self, saved: Saved, done: oneshot::Sender<()>) {
        for (job, task) in saved.obsolete {
            self.batch.long_task(job, task, None);
        }
        for (key, node) in saved.nodes {
            let connection = self.join_away(key, node);
            let waiting = &mut self.restoring.connections;
            waiting.insert(connection.node, (connection, HashSet::new()));
        }
        for (job, tasks) in saved.tasks {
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
        self.restoring.done = (!self.restoring.jobs.is_empty()).then_some(done);
    }

    /// Lets a node join without a socket. A voter that had left joins too, and leaves again after
    /// the restore: the scheduler needs its reputation to settle its vote.
    fn join_away(&mut self, node_key: NodeKey, saved: SavedNode) -> Connection {
        let (hub, node) = (self.hub.clone(), saved.node);
        let token_sha256 = saved.connection.as_ref().map(|one| one.token_sha256);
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
            self.event(Event::JobEnded { job: id });
        }
        for saved in &seats {
            if let Some(job) = &context
                && self.scheduler.knows_assignment(saved.seat.nonce)
                && let Some((connection, _)) = self.restoring.connections.get_mut(&saved.node)
            {
                let (seat, has_vote) = (Seat::from(saved.seat), saved.has_vote());
                connection.assigned.insert(job.clone(), seat, has_vote);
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
        if self.restoring.jobs.is_empty()
            && let Some(done) = self.restoring.done.take()
        {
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
