//! Hub: connects the volunteers' WebSockets with the scheduler and the store.
//!
//! `connection` runs one task for each socket, `verify` checks signatures on its own threads,
//! `engine` is the one task that owns the scheduler, and `commit` writes decisions to the store
//! before anyone is told. [`Hub`] is the handle to all of it.

mod assigned;
mod blob_tokens;
mod commit;
mod connection;
mod contradiction;
mod control_budget;
mod doubts;
mod engine;
mod event_file;
#[cfg(test)]
mod fixture;
mod handover;
mod handshake;
mod incoming;
mod inputs;
mod job_context;
mod load;
mod network;
mod network_limits;
mod node_kinds;
mod outputs;
mod policy_runs;
mod program_speed;
mod referee_run;
mod repair_work;
mod reputation_record;
mod reuse;
mod route;
mod saved_tasks;
mod tasks;
mod verify;
mod void_certificate;

pub use policy_runs::PolicyError;
pub use referee_run::RunTask;
pub use reputation_record::{node_reputation, with_ban};
pub use tasks::HubTasks;

use crate::referee::IdleProcesses;
use crate::store::{JobStage, Lease, Store};
use blob_tokens::BlobTokens;
use commit::Committer;
use engine::{Engine, ToEngine};
use event_file::EventFile;
use handover::Handovers;
use inputs::Inputs;
use network_limits::{NetworkLimits, NetworkSlot};
use platform::clock::{Clock, TrustedTime};
use policy_runs::PolicyRuns;
use scheduler::{Network, NodeId, Scheduler, SchedulerConfig};
use server::signatures::SignatureMemory;
use shared::api::jobs::{Activity, TaskCounts};
use shared::api::nodes::NodeState;
use shared::api::status::{JobWaits, NodeCounts, ServerLimits};
use shared::crypto::SecretKey;
use shared::ids::{ChainId, Digest, UnixMs};
use shared::volunteer::protocol::{Pause, RefuseReason};
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;
use tokio::sync::{Mutex, MutexGuard, OwnedSemaphorePermit, Semaphore, mpsc};
use tokio_util::sync::CancellationToken;
use verify::Verifier;

/// How long the start waits for the jobs of restored seats. A node that resumes before its job is
/// loaded keeps its seat, but cannot fetch inputs yet.
const RESTORE_WAIT: Duration = Duration::from_secs(2);

/// Settings of the hub.
#[derive(Debug, Clone)]
pub struct HubConfig {
    /// SHA-256 of the ledger's origin.
    pub chain: ChainId,
    /// The ledger's name.
    pub origin: String,
    /// Scheme, host and port of the public address, if there is one. Its pages may connect.
    pub public_origin: Option<String>,
    /// The coordinator's limits. Nodes are told those for modules and inputs.
    pub limits: ServerLimits,
    /// Leading zero bits of the Work puzzle for unknown nodes.
    pub join_work: u8,
    /// Maximum number of connected nodes.
    pub max_nodes: usize,
    /// Maximum number of connected nodes of one network.
    pub max_per_network: usize,
    /// Signatures that this process has already verified.
    pub signatures: Arc<SignatureMemory>,
    /// Settings of the scheduler.
    pub scheduler: SchedulerConfig,
    /// Seed of the random choice of volunteers, and of the results that are checked again. Secret:
    /// a node that knows it can predict its tasks. Each start needs a new one, or the nonces of
    /// restored seats are drawn again.
    pub scheduler_seed: [u8; 32],
    /// The referee's key. Without it, `scheduler.defences.referee` must be off.
    pub referee: Option<SecretKey>,
    /// File for the scheduler's event log. It contains the seed, so it must stay secret too.
    pub event_log: Option<PathBuf>,
}

/// State shared by the engine and the connections.
#[derive(Debug)]
struct HubContext {
    config: HubConfig,
    clock: Clock,
    /// Jobs expire by this time, not by `clock`.
    time: Arc<TrustedTime>,
    store: Store,
    inputs: Inputs,
    tokens: Arc<BlobTokens>,
    handovers: Arc<Handovers>,
    verifier: Verifier,
    lease: Lease,
    engine: mpsc::Sender<ToEngine>,
    /// Runs tasks for the referee.
    run_task: RunTask,
    policies: Arc<PolicyRuns>,
    referee_processes: IdleProcesses,
    seats: Arc<Semaphore>,
    crowding: Arc<NetworkLimits>,
    last_node: AtomicU64,
}

/// Counts one connected node, in all and for its network, until it is dropped.
#[derive(Debug)]
struct NodeSeat {
    _place: OwnedSemaphorePermit,
    entered: NetworkSlot,
}

impl HubContext {
    fn take_seat(&self, network: Network) -> Result<NodeSeat, RefuseReason> {
        let place = self.seats.clone().try_acquire_owned();
        let entered = self.crowding.enter(network, self.clock.now());
        Ok(NodeSeat {
            _place: place.map_err(|_| RefuseReason::Busy)?,
            entered: entered.ok_or(RefuseReason::CrowdedNetwork)?,
        })
    }

    /// Admits no further node, and waits until all sockets are closed.
    async fn sockets_closed(&self) {
        let all = u32::try_from(self.config.max_nodes).unwrap_or(u32::MAX);
        // This cannot fail, as the semaphore is never closed.
        let _ = self.seats.acquire_many(all).await;
    }

    fn next_node(&self) -> NodeId {
        NodeId(self.last_node.fetch_add(1, Ordering::Relaxed) + 1)
    }
}

/// Handle of the running hub. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Hub {
    store: Store,
    lease: Lease,
    has_referee: bool,
    engine: mpsc::Sender<ToEngine>,
    tokens: Arc<BlobTokens>,
    policies: Arc<PolicyRuns>,
    linking: Arc<Mutex<()>>,
    quorum_missing: Arc<AtomicBool>,
    blob_store_down: Arc<AtomicBool>,
    time: Arc<TrustedTime>,
    ended: CancellationToken,
}

/// The engine has ended, so the hub answers no more requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the hub has stopped")]
pub struct HubStopped;

/// Current state of a running job.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct JobLive {
    /// Number of tasks in each state.
    pub tasks: TaskCounts,
    pub activity: Activity,
}

/// Current state of the coordinator.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Totals {
    /// Connected volunteers.
    pub nodes: NodeCounts,
    /// Number of networks that they connect from.
    pub networks: u32,
    /// Unfinished jobs.
    pub jobs_open: u32,
    /// Tasks of unfinished jobs.
    pub tasks: TaskCounts,
    /// Unfinished jobs that wait, and why. At most 100.
    pub waiting: Vec<JobWaits>,
    /// The coordinator is stopping and assigns no new tasks.
    pub draining: bool,
    /// Runs since the start that were late at the end of a job.
    pub late_runs: u64,
    /// Votes since the start that came after the verdict, agreed with it and were credited.
    pub late_votes: u64,
    /// Jobs that admit no new keys because the referee cannot keep up.
    pub jobs_behind_referee: u32,
}

/// Current state of a connected node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeLive {
    /// Idle or computing.
    pub state: NodeState,
    /// Number of assignments that it holds.
    pub running: u32,
    /// Number of tasks that it can run at once.
    pub slots: u16,
    /// Maximum number of tasks that it may hold, if that is fewer than it could take.
    pub quota: Option<u16>,
    /// Why it takes no tasks, if it is paused.
    pub pause: Option<Pause>,
}

/// An admin's decision about a node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AdminDecision {
    /// `true`: the node counts as proven. `false`: it must earn that with its votes.
    Trust(bool),
    /// The node counts as proven until this time. Permanent trust stays permanent.
    TrustUntil(UnixMs),
    /// The node may not vote.
    Ban {
        /// End of the ban. The highest time means that it never ends.
        until: UnixMs,
        /// Whether its earlier votes stop counting.
        doubt: bool,
        /// Reason, recorded on the ledger.
        reason: String,
    },
    /// The node may vote again.
    Unban {
        /// Reason, recorded on the ledger.
        reason: String,
    },
}

impl Hub {
    /// Starts the hub of a leading coordinator and resumes every unfinished job.
    ///
    /// The returned router has the route of the volunteers' sockets. When `stop` is cancelled, the
    /// hub commits what is decided and closes all connections.
    pub async fn start(
        config: HubConfig,
        store: Store,
        clock: Clock,
        lease: Lease,
        stop: CancellationToken,
    ) -> anyhow::Result<(Self, HubTasks, axum::Router)> {
        let run_task = referee_run::in_own_process;
        Self::start_with(run_task, config, store, clock, lease, stop).await
    }

    /// As [`Hub::start`], with another way to run selection policies and the referee's tasks.
    pub async fn start_with(
        run_task: RunTask,
        config: HubConfig,
        store: Store,
        clock: Clock,
        lease: Lease,
        stop: CancellationToken,
    ) -> anyhow::Result<(Self, HubTasks, axum::Router)> {
        let (engine, inbox) = mpsc::channel(engine::QUEUE);
        let to_engine = engine.clone();
        let verifier = Verifier::start(config.chain, &config.signatures, move |votes| {
            to_engine.blocking_send(ToEngine::Verified(votes)).is_ok()
        })?;
        let scheduler = Scheduler::new(config.scheduler.clone(), config.scheduler_seed);
        let event_file = match config.event_log.as_deref() {
            Some(path) => {
                let file = event_file::create(path)?;
                let (scheduler, seed) = (&config.scheduler, config.scheduler_seed);
                Some(EventFile::begin(file, scheduler, seed)?)
            }
            None => None,
        };
        let newest = store.ledger_last_stored().await?;
        let newest = newest.map(|block| block.block.at_ms);
        let record = store.time_record().await?;
        let time = TrustedTime::resume(clock.clone(), record.as_deref(), newest);
        let time = Arc::new(time);
        let tokens = Arc::new(BlobTokens::default());
        let context = Arc::new(HubContext {
            seats: Arc::new(Semaphore::new(config.max_nodes)),
            crowding: NetworkLimits::new(config.max_per_network),
            config,
            clock: clock.clone(),
            time: time.clone(),
            store: store.clone(),
            inputs: Inputs::new(store.clone()),
            tokens: tokens.clone(),
            handovers: Arc::default(),
            verifier,
            lease: lease.clone(),
            engine: engine.clone(),
            run_task,
            policies: Arc::new(PolicyRuns::new(run_task)),
            referee_processes: IdleProcesses::default(),
            last_node: AtomicU64::new(0),
        });

        let (commits, batches) = mpsc::channel(1);
        let (done, committed) = mpsc::channel(1);
        let writer = Committer {
            store: store.reserved(),
            clock,
            lease: lease.clone(),
        };
        let writing = tokio::spawn(writer.run(batches, done));
        store.repairs_retry(&lease).await?;

        let unsealed = store.ledger_unsealed().await?;
        let engine_task = Engine::new(context.clone(), scheduler, commits, &unsealed, event_file);
        let (engine_task, ended) = tasks::watched(engine_task.run(inbox, committed, stop));

        let hub = Self {
            store: store.clone(),
            lease: lease.clone(),
            has_referee: context.config.scheduler.defences.referee,
            engine,
            tokens,
            policies: context.policies.clone(),
            linking: Arc::default(),
            quorum_missing: Arc::default(),
            blob_store_down: Arc::default(),
            time,
            ended: ended.clone(),
        };
        hub.restore_refutations(store.refuted_keys().await?).await?;
        for keys in store.device_groups().await? {
            hub.devices_joined(keys).await?;
        }
        // Seats come first, because a contradiction that is settled loads its jobs.
        let restored = hub.restore_tasks(&context).await?;
        hub.resume_contradictions(&store).await?;
        hub.resume_jobs(&store, &lease).await?;
        let _ = tokio::time::timeout(RESTORE_WAIT, restored).await;
        let router = route::router(context);
        Ok((
            hub,
            HubTasks {
                engine: engine_task,
                committer: writing,
                ended,
            },
            router,
        ))
    }

    /// Goes on with the jobs that were unfinished when the last coordinator stopped.
    async fn resume_jobs(&self, store: &Store, lease: &Lease) -> anyhow::Result<()> {
        for job in store.jobs_unfinished().await? {
            let id = job.job.id;
            if job.paused.is_some() {
                self.pause(id, job.paused).await?;
            }
            match job.stage {
                JobStage::Running => self.job_begun(id).await?,
                // The last input may have arrived just before the coordinator was stopped.
                JobStage::Uploading if store.job_has_all_inputs(id).await? => {
                    store.job_begin(lease, id, self.time.now()).await?;
                    self.job_begun(id).await?;
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Whether the referee is switched on and has its key.
    pub const fn has_referee(&self) -> bool {
        self.has_referee
    }

    /// The time by which jobs expire and results are deleted.
    pub fn time(&self) -> &Arc<TrustedTime> {
        &self.time
    }

    /// Hold this from a change of linked devices in the store until [`Hub::devices_joined`]
    /// returns, so that the scheduler sees the changes in their order.
    pub async fn lock_devices(&self) -> MutexGuard<'_, ()> {
        self.linking.lock().await
    }

    /// Waits until the hub has stopped, also by a panic.
    pub async fn stopped(&self) {
        self.ended.cancelled().await;
    }

    /// Whether blocks have been waiting for a storage quorum for some seconds.
    pub fn is_quorum_missing(&self) -> bool {
        self.quorum_missing.load(Ordering::Relaxed)
    }

    /// Whether the blob store has failed its last check.
    pub fn is_blob_store_down(&self) -> bool {
        self.blob_store_down.load(Ordering::Relaxed)
    }

    /// Whether the holder of this blob token has a live assignment that reads `blob`.
    #[must_use]
    pub fn may_read(&self, blob_token: &str, blob: Digest) -> bool {
        self.tokens.may_read(blob_token, blob)
    }
}
