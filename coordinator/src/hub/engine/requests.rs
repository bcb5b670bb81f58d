//! Requests of the [`Hub`] handle. The engine answers them from memory.

use super::{Engine, Node, ToEngine};
use crate::hub::{AdminDecision, Hub, HubStopped, JobLive, NodeLive, Totals, reputation_record};
use crate::store::ProjectPlace;
use crate::store::RefutedKey;
use crate::store::{Dropped, NodeRow, Store, Stored};
use scheduler::{Event, NodeId, Refutation, Scheduler};
use scheduler::{NeededFiles, Needs, ProjectId};
use shared::api::doubts::Obstacle;
use shared::api::jobs::{Hold, Priority, TaskCounts, TaskView, WaitingReason};
use shared::api::nodes::{NodePair, NodeState};
use shared::api::nodes::{ProjectRisk, Supply, SupplyQuery};
use shared::api::programs::{PolicyReach, ProgramSpeed};
use shared::api::status::{JobWaits, NodeCounts};
use shared::ids::{Digest, JobId, NodeKey, SubmitterKey};
use shared::job::read_job;
use shared::selection::Weights;
use shared::volunteer::protocol::Pause;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::sync::{oneshot, watch};
use tokio::time::Instant;

/// Maximum number of waiting jobs in the status.
const MAX_WAITING: usize = 100;
/// How long totals are cached, so that frequent requests do not count everything again.
const TOTALS_KEPT: Duration = Duration::from_secs(1);

impl Hub {
    /// Call this after a job was begun in the store. If it runs, its tasks are assigned. Its event
    /// streams wake up.
    pub async fn job_begun(&self, job: JobId) -> Result<(), HubStopped> {
        self.tell(move |engine| engine.start_job(job)).await
    }

    /// Goes on with certificates that the referee had not compared when the last coordinator
    /// stopped. Call this before the jobs are taken up, as they wait for it.
    pub(in crate::hub) async fn resume_contradictions(&self, store: &Store) -> anyhow::Result<()> {
        let mut open = Vec::new();
        for (id, tasks) in store.contradictions().await? {
            let stored = store.job_get(id).await?;
            let job = stored.and_then(|stored| read_job(&stored.job.signed).ok());
            open.push((id, job, tasks));
        }
        let comparing = self.tell(move |engine| {
            for (id, job, tasks) in open {
                engine.compare_certificates(id, job.as_ref(), tasks);
            }
        });
        Ok(comparing.await?)
    }

    /// Call this after a job was closed in the store. Its tasks are no longer assigned, and its
    /// event streams wake up.
    pub async fn job_changed(&self, job: JobId) -> Result<(), HubStopped> {
        self.tell(move |engine| engine.stop_job(job)).await
    }

    /// Call this after the disputes of jobs were changed in the store. The scheduler forgets its
    /// rulings in them.
    pub async fn disputes_changed(&self, jobs: BTreeSet<JobId>) -> Result<(), HubStopped> {
        self.tell(move |engine| {
            engine.run_again(&Vec::from_iter(jobs));
            engine.outdate_reviews();
        })
        .await
    }

    /// Call this before data is deleted. A repair may read it, also that of another job.
    pub async fn interrupt_repairs(&self) -> Result<(), HubStopped> {
        self.ask(Engine::interrupt_repairs).await
    }

    /// Call this after a job was paused or resumed in the store.
    pub async fn pause(&self, job: JobId, paused: Option<Hold>) -> Result<(), HubStopped> {
        self.tell(move |engine| engine.on_pause(job, paused)).await
    }

    /// Call this after the priority of a job was changed in the store.
    pub async fn set_priority(&self, job: JobId, priority: Priority) -> Result<(), HubStopped> {
        self.tell(move |engine| engine.on_priority(job, priority))
            .await
    }

    /// Holds the jobs of these keys back, or all jobs, in place of the last such call.
    pub async fn hold(
        &self,
        keys: HashMap<SubmitterKey, Hold>,
        is_disk_full: bool,
    ) -> Result<(), HubStopped> {
        self.tell(move |engine| engine.on_holds(keys, is_disk_full))
            .await
    }

    /// Call this when a block is stored. Jobs that waited for it start, ended jobs stop, voters
    /// learn the index of their certificates, and event streams wake up.
    pub async fn stored(&self, stored: Stored) -> Result<(), HubStopped> {
        self.tell(move |engine| engine.on_stored(&stored)).await
    }

    /// Says whether blocks are waiting for a storage quorum.
    pub async fn quorum_missing(&self, missing: bool) -> Result<(), HubStopped> {
        self.quorum_missing.store(missing, Ordering::Relaxed);
        self.tell(move |engine| engine.on_quorum_missing(missing))
            .await
    }

    /// Says whether the blob store has an outage.
    pub async fn blob_store_down(&self, is_down: bool) -> Result<(), HubStopped> {
        self.blob_store_down.store(is_down, Ordering::Relaxed);
        self.tell(move |engine| {
            engine.blob_store_down = is_down;
            engine.tell_waiting_reasons();
        })
        .await
    }

    /// Call this after a refused entry was dropped from the store. Its task runs again, or its jobs
    /// have ended.
    pub async fn dropped(&self, dropped: Dropped) -> Result<(), HubStopped> {
        self.tell(move |engine| engine.on_dropped(dropped)).await
    }

    /// A receiver that is notified after each commit or change of the job. Its value has no
    /// meaning.
    pub async fn subscribe(&self, job: JobId) -> Result<watch::Receiver<u64>, HubStopped> {
        self.ask(move |engine| engine.subscribe(job)).await
    }

    /// Current state of a job; `None` unless it is running.
    pub async fn job_live(&self, job: JobId) -> Result<Option<JobLive>, HubStopped> {
        self.ask(move |engine| engine.job_live(job)).await
    }

    /// For each of a job's first `count` tasks, whether a volunteer runs it or has voted on it.
    /// Empty unless the job is running.
    pub async fn begun_tasks(&self, job: JobId, count: u32) -> Result<Vec<bool>, HubStopped> {
        self.ask(move |engine| engine.scheduler.begun_tasks(job, count))
            .await
    }

    /// Current state of an undecided task; `None` if it has not begun or is already committed.
    pub async fn task_live(&self, job: JobId, task: u32) -> Result<Option<TaskView>, HubStopped> {
        self.ask(move |engine| engine.scheduler.task_view(job, task))
            .await
    }

    /// Measured speeds of the programs with these modules, in the same order.
    pub async fn speeds(
        &self,
        modules: Vec<Digest>,
    ) -> Result<Vec<Option<ProgramSpeed>>, HubStopped> {
        self.ask(move |engine| {
            let speeds = modules.iter().map(|module| engine.speeds.of(module));
            speeds.collect::<Vec<_>>()
        })
        .await
    }

    /// Current state of the coordinator, at most one second old.
    pub async fn totals(&self) -> Result<Totals, HubStopped> {
        self.ask(Engine::totals).await
    }

    /// Says which running jobs are in the public list, and their places in their projects.
    pub async fn set_public(
        &self,
        jobs: HashMap<JobId, Option<ProjectPlace>>,
    ) -> Result<(), HubStopped> {
        self.tell(move |engine| engine.on_public(&jobs)).await
    }

    /// The volunteers who take a project.
    pub async fn project_risk(
        &self,
        name: String,
        owner: SubmitterKey,
    ) -> Result<ProjectRisk, HubStopped> {
        self.ask(move |engine| engine.scheduler.project_risk(ProjectId::of(&name), owner))
            .await
    }

    /// Call this with all devices of a person after one has joined them, or with one that has left.
    pub async fn devices_joined(&self, keys: Vec<NodeKey>) -> Result<(), HubStopped> {
        self.ask(move |engine| engine.event(Event::DevicesJoined { keys }))
            .await
    }

    pub(in crate::hub) async fn restore_refutations(
        &self,
        stored: Vec<RefutedKey>,
    ) -> Result<(), HubStopped> {
        let refutation = |RefutedKey {
                              key,
                              owner,
                              job,
                              task,
                          }| Refutation {
            key,
            owner,
            job,
            task,
        };
        let event = Event::RefutationsStored(stored.into_iter().map(refutation).collect());
        self.ask(move |engine| engine.event(event)).await
    }

    /// Number of the votes of these keys that wait for later visitors to confirm them.
    pub async fn unconfirmed_votes(&self, keys: Vec<NodeKey>) -> Result<u32, HubStopped> {
        let votes = self.ask(move |engine| engine.scheduler.unconfirmed_votes(&keys));
        Ok(u32::try_from(votes.await?.len()).unwrap_or(u32::MAX))
    }

    /// The volunteers that could take a planned job.
    pub async fn supply(&self, query: SupplyQuery) -> Result<Supply, HubStopped> {
        let needs = Needs {
            memory_pages: query.memory_pages.unwrap_or_default(),
            module_bytes: query.module_bytes.unwrap_or_default(),
            files: query.files_bytes.map(|bytes| NeededFiles {
                list: Digest::NONE,
                bytes,
            }),
            wall_ms: query.wall_ms.unwrap_or_default(),
            loads_code: query.loads_code == Some(true),
            webassembly: false,
            is_private: query.public != Some(true),
            project: query.project.as_deref().map(ProjectId::of),
        };
        self.ask(move |engine| engine.scheduler.supply(&needs, query.without))
            .await
    }

    /// How many volunteers a policy with these weights admits to the jobs of `submitter`.
    pub async fn policy_reach(
        &self,
        weights: Weights,
        submitter: SubmitterKey,
    ) -> Result<PolicyReach, HubStopped> {
        self.ask(move |engine| engine.scheduler.policy_reach(&weights, submitter))
            .await
    }

    /// State of those of these nodes that are connected.
    pub async fn nodes_live(
        &self,
        keys: Vec<NodeKey>,
    ) -> Result<BTreeMap<NodeKey, NodeLive>, HubStopped> {
        self.ask(move |engine| nodes_live(&keys, &engine.by_key, &engine.nodes, &engine.scheduler))
            .await
    }

    /// Keys of all connected nodes.
    pub async fn connected(&self) -> Result<Vec<NodeKey>, HubStopped> {
        self.ask(|engine| engine.by_key.keys().copied().collect())
            .await
    }

    /// Pairs of nodes that gave the same wrong answer, in the order of their keys.
    pub async fn pairs(&self) -> Result<Vec<NodePair>, HubStopped> {
        self.ask(|engine| {
            let pairs = engine.scheduler.pairs();
            let pairs = pairs.map(|(node, other, tasks)| NodePair {
                node: *node,
                other: *other,
                tasks,
            });
            pairs.collect::<Vec<_>>()
        })
        .await
    }

    /// Applies an admin's decision to a recorded node. Returns once it is committed.
    pub async fn judge(&self, node: &NodeRow, word: AdminDecision) -> Result<(), HubStopped> {
        let key = node.node_key;
        // A damaged reputation is replaced by a new one with the admin's decision.
        let stored = reputation_record::read(node).unwrap_or_default();
        let (answer, answered) = oneshot::channel();
        self.tell(move |engine| engine.on_admin_word(key, stored, word, answer))
            .await?;
        answered.await.map_err(|_| HubStopped)
    }

    /// Has the referee run the tasks of these certificates. Returns once they are in doubt.
    pub async fn appeal(&self, certificates: Vec<(JobId, u32)>) -> Result<(), HubStopped> {
        let (answer, answered) = oneshot::channel();
        self.tell(move |engine| {
            for (job, task) in certificates {
                engine.open_dispute(job, task, Vec::new());
            }
            engine.batch.notify_when_committed(answer);
        })
        .await?;
        answered.await.map_err(|_| HubStopped)
    }

    /// The obstacle of each repair: the given one, or else one that the engine knows.
    pub(in crate::hub) async fn repair_obstacles(
        &self,
        repairs: Vec<(JobId, Option<Obstacle>)>,
        is_awaited: bool,
    ) -> Result<Vec<Option<Obstacle>>, HubStopped> {
        self.ask(move |engine| {
            let found = repairs
                .into_iter()
                .map(|(job, known)| known.or_else(|| engine.repair_obstacle(job, is_awaited)));
            found.collect()
        })
        .await
    }

    /// Tells the scheduler which private groups a node now belongs to.
    pub async fn pools_changed(&self, key: NodeKey, pools: Vec<String>) -> Result<(), HubStopped> {
        self.tell(move |engine| engine.event(Event::Pools { key, pools }))
            .await
    }

    /// Runs `question` on the engine's task and returns its answer.
    async fn ask<T: Send + 'static>(
        &self,
        question: impl FnOnce(&mut Engine) -> T + Send + 'static,
    ) -> Result<T, HubStopped> {
        let (answer, answered) = oneshot::channel();
        self.tell(move |engine| {
            // If the caller has stopped waiting, the answer is dropped.
            let _ = answer.send(question(engine));
        })
        .await?;
        answered.await.map_err(|_| HubStopped)
    }

    /// Runs `request` on the engine's task, and does not wait for it.
    async fn tell(
        &self,
        request: impl FnOnce(&mut Engine) + Send + 'static,
    ) -> Result<(), HubStopped> {
        let request = ToEngine::Request(Box::new(request));
        let sent = self.engine.send(request).await;
        sent.map_err(|_| HubStopped)
    }
}

impl Engine {
    fn subscribe(&mut self, job: JobId) -> watch::Receiver<u64> {
        // Remove watchers of other jobs that have no readers left.
        self.watchers
            .retain(|id, watcher| *id == job || watcher.receiver_count() > 0);
        self.watchers
            .entry(job)
            .or_insert_with(|| watch::channel(0).0)
            .subscribe()
    }

    /// Wakes the event streams of a job that has changed in the store.
    pub(super) fn wake(&mut self, job: JobId) {
        if let Some(watcher) = self.watchers.get(&job) {
            watcher.send_modify(|_| {});
        }
    }

    fn job_live(&self, id: JobId) -> Option<JobLive> {
        let running = self.jobs.get(&id).filter(|job| !job.has_ended)?;
        let tasks = self.counts(id);
        let mut activity = running.pace.activity(tasks, self.waiting(id));
        activity.unconfirmed = self.scheduler.unconfirmed_tasks(id);
        Some(JobLive { tasks, activity })
    }

    pub(super) fn waiting(&self, id: JobId) -> Option<WaitingReason> {
        if self.draining {
            return Some(WaitingReason::Draining);
        }
        let reason = self.scheduler.waiting_reason(id);
        let has_own_cause = reason.is_some_and(|reason| reason.is_standstill());
        if self.blob_store_down && (self.quorum_missing || !has_own_cause) {
            return Some(WaitingReason::BLOB_STORE);
        }
        if self.quorum_missing {
            return Some(WaitingReason::storage_quorum(true));
        }
        reason.or_else(|| self.waits_for_settling(id)).or_else(|| {
            let mut origins = self.jobs.get(&id)?.reviews.origins.iter();
            origins.find_map(|origin| self.scheduler.waiting_reason(*origin))
        })
    }

    fn counts(&self, id: JobId) -> TaskCounts {
        self.scheduler.job_counts(id).unwrap_or_default()
    }

    fn totals(&mut self) -> Totals {
        let cached = self.totals.take();
        let (at, totals) = cached_or_new(cached, Instant::now(), || self.count_totals());
        self.totals = Some((at, totals.clone()));
        totals
    }

    fn count_totals(&self) -> Totals {
        let mut totals = Totals {
            networks: self.scheduler.networks(),
            draining: self.draining,
            late_runs: self.scheduler.counters().late_runs,
            late_votes: self.scheduler.counters().late_votes,
            jobs_behind_referee: u32::try_from(self.scheduler.jobs_behind_referee())
                .unwrap_or(u32::MAX),
            ..Totals::default()
        };
        for (node, entry) in &self.nodes {
            let NodeCounts {
                connected,
                computing,
                paused,
                on_battery,
                slots,
            } = &mut totals.nodes;
            *connected += 1;
            let pause = self.scheduler.pause(*node);
            *paused += u32::from(pause.is_some());
            *on_battery += u32::from(pause == Some(Pause::Battery));
            *computing += u32::from(self.scheduler.in_flight(*node) > 0);
            *slots += u64::from(entry.slots);
        }
        for id in self.jobs.keys().filter(|id| !self.has_ended(**id)) {
            totals.jobs_open += 1;
            let counts = self.counts(*id);
            let sum = &mut totals.tasks;
            sum.waiting = sum.waiting.saturating_add(counts.waiting);
            sum.running = sum.running.saturating_add(counts.running);
            sum.voted = sum.voted.saturating_add(counts.voted);
            sum.accepted = sum.accepted.saturating_add(counts.accepted);
            sum.failed = sum.failed.saturating_add(counts.failed);
            if let Some(reason) = self.waiting(*id)
                && totals.waiting.len() < MAX_WAITING
            {
                totals.waiting.push(JobWaits {
                    job_id: *id,
                    reason,
                });
            }
        }
        totals
    }
}

/// The cached value with its time, or a new one if that is too old.
fn cached_or_new<T>(
    cached: Option<(Instant, T)>,
    now: Instant,
    make: impl FnOnce() -> T,
) -> (Instant, T) {
    let recent = cached.filter(|(at, _)| now.duration_since(*at) < TOTALS_KEPT);
    recent.unwrap_or_else(|| (now, make()))
}

/// State of those of these nodes that are connected. Looks at no others: each volunteer's page asks
/// for its own node every few seconds.
fn nodes_live(
    keys: &[NodeKey],
    by_key: &HashMap<NodeKey, NodeId>,
    nodes: &HashMap<NodeId, Node>,
    scheduler: &Scheduler,
) -> BTreeMap<NodeKey, NodeLive> {
    let live = keys.iter().filter_map(|key| {
        let node = *by_key.get(key)?;
        let entry = nodes.get(&node)?;
        let running = scheduler.in_flight(node);
        let state = if running > 0 {
            NodeState::Computing
        } else {
            NodeState::Idle
        };
        let live = NodeLive {
            state,
            running,
            slots: entry.slots,
            quota: scheduler.quota(node),
            pause: scheduler.pause(node),
        };
        Some((*key, live))
    });
    live.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustix::time::{ClockId, clock_gettime};
    use scheduler::{Network, NodeInfo, Reputation, SchedulerConfig};
    use shared::ids::UnixMs;
    use tokio::sync::mpsc;

    /// Connected nodes, as the engine keeps them.
    struct Connected {
        by_key: HashMap<NodeKey, NodeId>,
        nodes: HashMap<NodeId, Node>,
        scheduler: Scheduler,
    }

    fn key(number: u64) -> NodeKey {
        NodeKey(Digest::of(&number.to_be_bytes()).0)
    }

    impl Connected {
        fn new(count: u64) -> Self {
            let mut connected = Self {
                by_key: HashMap::new(),
                nodes: HashMap::new(),
                scheduler: Scheduler::new(SchedulerConfig::default(), [0; 32]),
            };
            let (outgoing, _) = mpsc::channel(1);
            for number in 0..count {
                let (id, key) = (NodeId(number), key(number));
                connected.by_key.insert(key, id);
                let node = Node {
                    key,
                    outgoing: outgoing.clone(),
                    slots: 1,
                    invalid_votes: 0,
                    unsent: Vec::new(),
                    saved: None,
                };
                connected.nodes.insert(id, node);
                let joined = Event::NodeJoined(NodeInfo {
                    id,
                    key,
                    owners: Vec::new(),
                    network: Network(number.to_be_bytes()),
                    slots: 1,
                    memory_pages: 1000,
                    engines: 1,
                    machine: 0,
                    pools: Vec::new(),
                    reputation: Reputation::default(),
                });
                connected.scheduler.on_event(UnixMs(1), joined);
            }
            connected
        }

        /// CPU time of ten answers about one node.
        fn time_answers(&self) -> Duration {
            let began = clock_gettime(ClockId::ThreadCPUTime);
            for _ in 0..10 {
                let live = nodes_live(&[key(7)], &self.by_key, &self.nodes, &self.scheduler);
                assert_eq!(live.len(), 1);
            }
            Duration::try_from(clock_gettime(ClockId::ThreadCPUTime) - began).unwrap()
        }
    }

    #[test]
    fn totals_are_counted_once_a_second_however_many_ask() {
        let began = Instant::now();
        let (mut cached, mut counted) = (None, 0);
        for (ms, expected) in [(0, 1), (1, 1), (999, 1), (1000, 2), (1999, 2), (2000, 3)] {
            let now = began + Duration::from_millis(ms);
            cached = Some(cached_or_new(cached, now, || counted += 1));
            assert_eq!(counted, expected, "after {ms} ms");
        }
    }

    #[test]
    fn an_answer_about_one_node_costs_no_more_among_many() {
        let (few, many) = (Connected::new(10), Connected::new(10_000));
        let (mut of_few, mut of_many) = (Duration::MAX, Duration::MAX);
        // The cheapest of many tries counts, because other programs empty the caches for some.
        for _ in 0..500 {
            of_few = of_few.min(few.time_answers());
            of_many = of_many.min(many.time_answers());
        }
        // There are 1,000 times as many nodes. Caches and longer hash chains cost far less than 10.
        assert!(of_many < of_few * 10, "{of_few:?} and {of_many:?}");
    }
}
