//! Test world: a hub with volunteers that have no sockets, and a sealer without storage nodes.

use crate::hub::connection::{AssignedSeat, Outgoing};
use crate::hub::engine::{Engine, NewNode, ToEngine};
use crate::hub::fixture;
use crate::hub::handshake::Joined;
use crate::hub::job_context::TaskInput;
use crate::hub::verify::Verified;
use crate::hub::{Hub, HubConfig};
use crate::referee::{IdleProcesses, ReadChunk, RefereeResult, RefereeTask};
use crate::store::fixture::TestStore;
use crate::store::{DecisionRecord, JobRecord, JobStage, Lease, Store};
use futures_util::future::BoxFuture;
use platform::clock::Clock;
use scheduler::{Defences, Event, Network, NodeId, Reputation, SchedulerConfig};
use shared::api::doubts::Doubts;
use shared::api::status::ServerLimits;
use shared::crypto::SecretKey;
use shared::crypto::codec::Canonical as _;
use shared::ids::JobId;
use shared::job::Job;
use shared::ledger::fixture::{BEGAN, ORIGIN, chain, node, referee};
use shared::selection::CLASSES;
use shared::volunteer::protocol::Capabilities;
use shared::vote::outcome::Outcome;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// Title of a job in which nodes 1 to 3 lie. All nodes tell the truth otherwise.
pub(super) const LIES: &str = "lies";
/// Timeout of each step: far more than it needs.
const TIMEOUT: Duration = Duration::from_mins(1);
const SLOTS: u16 = 100;

pub(super) struct World {
    pub(super) store: TestStore,
    pub(super) hub: Hub,
    runs: Runs,
    /// The volunteers and the sealer.
    running: JoinSet<()>,
}

/// Tasks that volunteers have run.
type Runs = Arc<Mutex<BTreeSet<(JobId, u32)>>>;

/// The true output of a task over the number `input`: the line that it reads.
pub(super) fn truth(input: u32) -> Vec<u8> {
    format!("{input} {}\n", input + 1).into_bytes()
}

fn outcome(output: &[u8]) -> Outcome {
    Outcome::ok(output, 5)
}

/// Number of runs of selection policies. Only one test has any.
pub(super) static POLICY_RUNS: AtomicU32 = AtomicU32::new(0);

/// Runs a task for the referee, or a policy that admits everybody and whose first run fails.
fn run_task(
    request: RefereeTask,
    _: Duration,
    _: ReadChunk,
    _: IdleProcesses,
) -> BoxFuture<'static, anyhow::Result<RefereeResult>> {
    Box::pin(async move {
        let output = if request.is_policy {
            let earlier = POLICY_RUNS.fetch_add(1, Ordering::Relaxed);
            anyhow::ensure!(earlier > 0, "no process can be started");
            "1\n".repeat(CLASSES).into_bytes()
        } else {
            request.input
        };
        Ok(RefereeResult {
            outcome: outcome(&output),
            output,
            stderr_tail: Vec::new(),
        })
    })
}

impl World {
    pub(super) async fn new() -> Self {
        Self::on(TestStore::new().await).await
    }

    /// A coordinator that starts with what an earlier one has left.
    pub(super) async fn on(store: TestStore) -> Self {
        // The module of the fixture's jobs, which the referee reads.
        store.store.blob_put(b"original", BEGAN).await.unwrap();
        let defences = Defences {
            reputation: true,
            referee: true,
            ..Defences::default()
        };
        let config = HubConfig {
            chain: chain(),
            origin: ORIGIN.to_owned(),
            public_origin: None,
            limits: ServerLimits::default(),
            join_work: 0,
            max_nodes: 10,
            max_per_network: 10,
            signatures: Arc::default(),
            scheduler: SchedulerConfig {
                defences,
                ..SchedulerConfig::default()
            },
            scheduler_seed: [7; 32],
            referee: Some(referee()),
            event_log: None,
        };
        let started = Hub::start_with(
            run_task,
            config,
            store.store.clone(),
            Clock::manual(BEGAN),
            store.lease.clone(),
            CancellationToken::new(),
        );
        let (hub, ..) = started.await.unwrap();
        let mut running = JoinSet::new();
        running.spawn(seal(store.store.clone(), store.lease.clone(), hub.clone()));
        Self {
            store,
            hub,
            runs: Runs::default(),
            running,
        }
    }

    /// Stops the volunteers and the sealer, so that the hub hears nothing more. Returns the store.
    pub(super) async fn crash(mut self) -> TestStore {
        self.running.shutdown().await;
        self.store
    }

    /// Connects volunteers that an admin trusts, each in a network of its own.
    pub(super) async fn join(&mut self, numbers: RangeInclusive<u8>) {
        for number in numbers {
            let volunteer = Volunteer {
                number,
                key: node(number),
                hub: self.hub.clone(),
                runs: self.runs.clone(),
            };
            let key = volunteer.key.node_key();
            let joining = self.store.store.node_joined(key, "wasmi", "test", BEGAN);
            joining.await.unwrap();
            let (outgoing, messages) = mpsc::channel(1024);
            let joined = Joined {
                node_key: key,
                owners: Vec::new(),
                capabilities: Capabilities {
                    slots: SLOTS,
                    engine: "wasmi".to_owned(),
                    agent: "test".to_owned(),
                    memory_pages: 10_000,
                },
                work_done: true,
                loads_code: false,
            };
            let new = NewNode {
                node: volunteer.id(),
                joined,
                token_sha256: None,
                network: Network([number; 8]),
                reputation: Reputation::trusted(),
                pools: Vec::new(),
                outgoing,
            };
            volunteer.tell(ToEngine::Joined(Box::new(new))).await;
            volunteer.ask_for_work().await;
            self.running.spawn(volunteer.run(messages));
        }
    }

    pub(super) async fn submit(&self, job: &Job, title: &str) -> JobId {
        fixture::submit(&self.store, job, title).await
    }

    /// Runs a question on the engine's task.
    pub(super) async fn ask<T: Send + 'static>(
        &self,
        question: impl FnOnce(&mut Engine) -> T + Send + 'static,
    ) -> T {
        let (answer, answered) = oneshot::channel();
        let request = ToEngine::Request(Box::new(move |engine: &mut Engine| {
            let _ = answer.send(question(engine));
        }));
        assert!(self.hub.engine.send(request).await.is_ok());
        answered.await.unwrap()
    }

    /// Waits until the hub has taken up the job.
    pub(super) async fn begun(&self, job: JobId) {
        let mut changes = self.hub.subscribe(job).await.unwrap();
        let waits = async {
            while self.hub.job_live(job).await.unwrap().is_none() {
                changes.changed().await.unwrap();
            }
        };
        let waited = tokio::time::timeout(TIMEOUT, waits).await;
        waited.expect("the job begins in time");
    }

    /// Waits until the job is complete.
    pub(super) async fn ended(&self, job: JobId) -> JobRecord {
        let mut changes = self.hub.subscribe(job).await.unwrap();
        let waits = async {
            loop {
                let record = self.store.store.job_get(job).await.unwrap().unwrap();
                if record.stage == JobStage::Complete {
                    return record;
                }
                changes.changed().await.unwrap();
            }
        };
        let waited = tokio::time::timeout(TIMEOUT, waits).await;
        waited.expect("the job ends in time")
    }

    /// Waits until the job is complete and its summary of doubts fits.
    pub(super) async fn until_doubts(&self, job: JobId, fits: impl Fn(Option<Doubts>) -> bool) {
        let mut polls = tokio::time::interval(Duration::from_millis(20));
        let mut last = None;
        let waits = async {
            loop {
                polls.tick().await;
                let record = self.ended(job).await;
                last = self.hub.doubts(&record, false).await.unwrap();
                if fits(last) && self.ended(job).await == record {
                    return;
                }
            }
        };
        let waited = tokio::time::timeout(TIMEOUT, waits).await;
        assert!(waited.is_ok(), "{last:?}");
    }

    pub(super) async fn repaired(&self, job: JobId) {
        self.until_doubts(job, |doubts| doubts.is_none()).await;
    }

    /// Those of these volunteers that are banned or paused.
    pub(super) async fn punished(&self, numbers: RangeInclusive<u8>) -> Vec<u8> {
        let mut punished = Vec::new();
        for number in numbers {
            let row = self
                .store
                .store
                .node_get(node(number).node_key())
                .await
                .unwrap();
            let (_, reputation) = crate::hub::node_reputation(&row.unwrap(), BEGAN);
            if reputation
                .banned_until_ms
                .or(reputation.rests_until_ms)
                .is_some()
            {
                punished.push(number);
            }
        }
        punished
    }

    /// Tasks of a job that volunteers have run, ascending.
    pub(super) fn runs(&self, job: JobId) -> BTreeSet<u32> {
        let runs = self.runs.lock().unwrap();
        let of_job = runs.range((job, 0)..=(job, u32::MAX));
        of_job.map(|(_, task)| *task).collect()
    }

    pub(super) async fn decisions(&self, job: JobId) -> Vec<DecisionRecord> {
        let decisions = self.store.store.decisions_after(job, None, 1000, false);
        decisions.await.unwrap().items
    }

    pub(super) async fn output(&self, job: JobId, task: u32) -> Vec<u8> {
        let decision = self.store.store.decision_get(job, task).await.unwrap();
        decision.unwrap().output.unwrap()
    }
}

/// Stores what is queued for the ledger, and tells the hub.
async fn seal(store: Store, lease: Lease, hub: Hub) {
    loop {
        while let Some(stored) = fixture::store_queue(&store, &lease).await {
            if hub.stored(stored).await.is_err() {
                return;
            }
        }
        store.ledger_wait_for_entries().await;
    }
}

struct Volunteer {
    number: u8,
    key: SecretKey,
    hub: Hub,
    runs: Runs,
}

impl Volunteer {
    fn id(&self) -> NodeId {
        NodeId(self.number.into())
    }

    async fn tell(&self, message: ToEngine) {
        // The hub has stopped if this fails, and the test is over.
        let _ = self.hub.engine.send(message).await;
    }

    async fn ask_for_work(&self) {
        let (node, free) = (self.id(), SLOTS);
        self.tell(ToEngine::event(Event::Slots { node, free }))
            .await;
    }

    async fn run(self, mut messages: mpsc::Receiver<Outgoing>) {
        while let Some(message) = messages.recv().await {
            if let Outgoing::Assign(seats) = message {
                let votes = seats.into_iter().map(|seat| self.vote(seat)).collect();
                self.tell(ToEngine::Verified(votes)).await;
                self.ask_for_work().await;
            }
        }
    }

    fn vote(&self, AssignedSeat { job, seat }: AssignedSeat) -> Verified {
        self.runs.lock().unwrap().insert((job.id, seat.task));
        let Some(TaskInput::Line(line)) = job.input(seat.task) else {
            panic!("the fixture's jobs are over ranges");
        };
        let output = if job.title == LIES && self.number <= 3 {
            b"a lie".to_vec()
        } else {
            line.into_bytes()
        };
        let (node_key, outcome) = (self.key.node_key(), outcome(&output));
        let input_sha256 = job.input_sha256(seat.task).unwrap();
        let vote = job.vote(seat, input_sha256, outcome, node_key);
        Verified {
            node: self.id(),
            node_key,
            job,
            seat,
            outcome,
            signature: self.key.sign(&vote.encode(chain())),
            output: Some(output),
            stderr_tail: Vec::new(),
            rejected: None,
        }
    }
}
