//! Running jobs: loads, counts, completes, expires and drops them.

use super::Engine;
use super::pace::Pace;
use super::reviews::Reviews;
use crate::hub::commit::{CommitDone, CommittedTask};
use crate::hub::engine::ToEngine;
use crate::hub::job_context::JobContext;
use crate::hub::load::{self, InputsGone, LoadedJob, Purpose};
use crate::hub::policy_runs::feed_scheduler;
use crate::hub::program_speed::Work;
use crate::store::{Committed, ContradictionRecord, JobEnd, ProjectPlace, TaskLogRecord};
use scheduler::{Event, JobPlan, NodeId, ProjectId};
use server::outage;
use shared::api::doubts::Obstacle;
use shared::api::jobs::{JobReason, Priority};
use shared::ids::{JobId, SeatNonce, UnixMs};
use shared::job::DEFAULT_DEADLINE_MS;
use shared::vote::outcome::{Outcome, Status};
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use tokio::task::JoinSet;

/// The engine's record of a running job.
pub(super) struct RunningJob {
    pub(super) context: Arc<JobContext>,
    /// What guests wrote to stderr, for undecided tasks.
    logs: HashMap<u32, Vec<TaskLogRecord>>,
    /// Fuel and input size of its accepted tasks that succeeded.
    work: Work,
    /// Number of disputes that were kept.
    pub(super) disputes: u32,
    /// Assignments whose double votes are already queued for the ledger.
    pub(super) accused: HashSet<SeatNonce>,
    created_at_ms: UnixMs,
    deadline_ms: UnixMs,
    /// False if the deadline counts from a block that was not stored when the job was loaded.
    is_deadline_final: bool,
    /// Its priority when it was loaded. A repair has another one.
    priority: Priority,
    pub(super) pace: Pace,
    /// The referee's current run of one of its tasks. It is aborted when the job ends.
    pub(super) judging: JoinSet<()>,
    /// The run of its selection policy, if that is a program. It is aborted when the job ends.
    _policy_run: JoinSet<()>,
    /// Whether it has ended in the store, and is here only for disputes and checks.
    pub(super) has_ended: bool,
    pub(super) reviews: Reviews,
}

impl RunningJob {
    /// Keeps a guest's stderr until its task is decided.
    pub(super) fn keep_log(&mut self, task: u32, log: TaskLogRecord) {
        self.logs.entry(task).or_default().push(log);
    }

    /// Removes the logs of a decided task and returns them for the store.
    pub(super) fn take_logs(&mut self, task: u32) -> Vec<TaskLogRecord> {
        self.logs.remove(&task).unwrap_or_default()
    }

    /// Counts an accepted task.
    pub(super) fn ran(&mut self, task: u32, outcome: &Outcome) {
        if outcome.status == Status::Ok
            && let Some(parts) = self.context.parts(task)
        {
            self.work.add(outcome.fuel, parts);
        }
    }
}

impl Engine {
    /// Loads a job that has begun in the store, unless that has happened or is under way.
    pub(super) fn start_job(&mut self, id: JobId) {
        if !self.loading.contains_key(&id) {
            self.load_job(id);
        }
        self.wake(id);
    }

    /// Removes a job that no longer runs in the store. A loading may have read it before that.
    pub(super) fn stop_job(&mut self, id: JobId) {
        self.loading.remove(&id);
        self.newer_priorities.remove(&id);
        self.drop_job(id);
        self.wake(id);
    }

    /// Loads a job from the store in a separate task, which sends it as [`ToEngine::Loaded`].
    pub(super) fn load_job(&mut self, id: JobId) {
        self.load_job_for(id, Purpose::Run);
    }

    /// Does the same for any purpose.
    pub(super) fn load_job_for(&mut self, id: JobId, purpose: Purpose) {
        if self.jobs.contains_key(&id) {
            return;
        }
        self.last_load = self.last_load.wrapping_add(1);
        let number = self.last_load;
        self.loading.insert(id, number);
        let hub = self.hub.clone();
        tokio::spawn(async move {
            let job = outage::retry("load a job", || load::load(&hub, id, purpose)).await;
            let job = match job {
                Ok(job) => job,
                Err(error) => {
                    let obstacle = if error.is::<InputsGone>() {
                        Obstacle::InputsDeleted
                    } else {
                        tracing::error!(job.id = %id, error = format!("{error:#}"), "a job cannot be taken up");
                        Obstacle::Other
                    };
                    let block = move |engine: &mut Self| engine.repairs.block(id, obstacle);
                    let _ = hub.engine.send(ToEngine::Request(Box::new(block))).await;
                    None
                }
            };
            let job = job.map(Box::new);
            // If the engine has stopped, it no longer needs the job.
            let _ = hub.engine.send(ToEngine::Loaded { id, number, job }).await;
        });
    }

    /// Takes up a job. `number` is that of its loading. An earlier one than the last may have read
    /// decisions that no longer count.
    pub(super) fn on_loaded(&mut self, id: JobId, number: u64, loaded: Option<LoadedJob>) {
        if self.loading.get(&id) != Some(&number) {
            return;
        }
        self.loading.remove(&id);
        let newer_priority = self.newer_priorities.remove(&id);
        let Some(loaded) = loaded else {
            return;
        };
        let LoadedJob {
            context,
            decided,
            accepted,
            failed,
            created_at_ms,
            deadline_ms,
            is_deadline_final,
            priority,
            has_ended,
            disputes,
            lookup,
        } = loaded;
        if let Some(view) = lookup {
            self.batch.lookup(id, view);
        }
        let now = self.hub.clock.now();
        let plan = JobPlan::new(id, &context.job, decided).with_failed(failed);
        let needs = context.needs();
        if let hold @ Some(_) = self.holds.of(id, context.job.submitter_key) {
            self.event(Event::JobHeld { job: id, hold });
        }
        let mut policy_run = JoinSet::new();
        if let Some(policy) = context.job.policy.program() {
            let submitter = context.job.submitter_key;
            policy_run.spawn(feed_scheduler(self.hub.clone(), id, submitter, policy));
        }
        self.jobs.insert(
            id,
            RunningJob {
                context,
                logs: HashMap::new(),
                work: Work::default(),
                disputes: 0,
                accused: HashSet::new(),
                created_at_ms,
                deadline_ms,
                is_deadline_final,
                priority,
                pace: Pace::new(accepted + failed, now),
                judging: JoinSet::new(),
                _policy_run: policy_run,
                has_ended,
                reviews: Reviews::default(),
            },
        );
        self.event(Event::JobAddedWithNeeds(plan, needs));
        self.send_disputes(id, disputes);
        self.on_priority(id, newer_priority.unwrap_or(priority));
        // It may have taken results of earlier jobs.
        self.wake(id);
        self.complete_if_done(id);
    }

    /// Applies a priority that is in the store. A job that is loaded later reads it from there.
    pub(super) fn on_priority(&mut self, job: JobId, priority: Priority) {
        let current = self.scheduler.priority(job);
        if self.loading.contains_key(&job) {
            self.newer_priorities.insert(job, priority);
        } else if current.is_some_and(|current| current != priority) {
            self.event(Event::JobPrioritised { job, priority });
        }
    }

    /// Handles a committed batch. Its decisions may be reported from now on.
    pub(super) fn on_committed(&mut self, done: CommitDone) {
        self.committing = None;
        self.is_committing_reviews = false;
        for CommittedTask {
            job,
            task,
            committed,
        } in done.tasks
        {
            match committed {
                Committed::First { contradicts, .. } => {
                    let effects = self.effects.len();
                    self.event(Event::Committed { job, task });
                    self.wait_for_quorum(job, task, effects);
                    self.learn_speed(job);
                    if let Some(earlier) = contradicts {
                        self.on_contradiction(ContradictionRecord { job, task, earlier });
                    }
                    self.complete_if_done(job);
                }
                Committed::AlreadyDecided => {
                    self.event(Event::Committed { job, task });
                    self.complete_if_done(job);
                }
                // A void task of a cancelled or expired job runs again only to convict its liars.
                Committed::JobNotRunning if self.has_ended(job) => {
                    self.event(Event::Committed { job, task });
                }
                // The store has a newer state of the job: load it again.
                Committed::JobNotRunning | Committed::OutputMissing => {
                    tracing::warn!(job.id = %job, task.id = task, ?committed, "a decision was not committed");
                    self.drop_job(job);
                    self.load_job(job);
                }
            }
        }
        self.hold_new_tasks();
        for job in done.touched {
            self.wake(job);
        }
    }

    /// Tells the scheduler which jobs have come into the public list or a project, or have left.
    pub(super) fn on_public(&mut self, public: &HashMap<JobId, Option<ProjectPlace>>) {
        for job in self.scheduler.jobs_by_priority() {
            let is_private = !public.contains_key(&job);
            let place = public.get(&job).and_then(Option::as_ref);
            let project = place.map(|place| ProjectId::of(&place.project));
            let position = place.map_or(0, |place| place.position);
            if (is_private, project)
                != (self.scheduler.is_private(job), self.scheduler.project(job))
            {
                self.event(if is_private {
                    Event::JobListed { job, is_private }
                } else {
                    Event::JobPublished {
                        job,
                        project,
                        position,
                    }
                });
            }
        }
    }

    /// Measures how long volunteers have computed each job.
    pub(super) fn note_pace(&mut self) {
        let now = self.hub.clock.now();
        let is_held_up = self.draining || self.quorum_missing || self.blob_store_down;
        for (id, running) in &mut self.jobs {
            let reason = self.scheduler.waiting_reason(*id);
            let stands_still = reason.is_some_and(|reason| reason.is_standstill());
            let tasks = self.scheduler.job_counts(*id).unwrap_or_default();
            let is_connected = |node: &NodeId| self.nodes.contains_key(node);
            running
                .pace
                .note(now, tasks, is_held_up || stands_still, is_connected);
        }
    }

    /// Counts a node as answering for the jobs of those seats that it really holds.
    pub(super) fn note_answers(&mut self, node: NodeId, seats: &[SeatNonce]) {
        for nonce in seats {
            let job = self.scheduler.job_of_seat(node, *nonce);
            if let Some(running) = job.and_then(|job| self.jobs.get_mut(&job)) {
                running.pace.note_answer(node);
            }
        }
    }

    /// Updates the measured speed of a job's program.
    fn learn_speed(&mut self, id: JobId) {
        let (Some(running), Some(speed)) = (self.jobs.get(&id), self.scheduler.job_speed(id))
        else {
            return;
        };
        let module = running.context.job.module_sha256;
        if running.work != Work::default() {
            self.speeds.learn(module, id, running.work, speed);
        }
    }

    /// Number of decided and committed tasks of a running job.
    pub(super) fn decided(&self, id: JobId) -> u32 {
        let counts = self.scheduler.job_counts(id).unwrap_or_default();
        counts.accepted.saturating_add(counts.failed)
    }

    /// Whether a job is loaded although it has ended.
    pub(super) fn has_ended(&self, id: JobId) -> bool {
        self.jobs.get(&id).is_some_and(|job| job.has_ended)
    }

    /// Lets an ended job run again, with its open checks, after a Void has reopened it in the store.
    pub(super) fn reopen(&mut self, id: JobId) {
        if let Some(job) = self.jobs.get_mut(&id).filter(|job| job.has_ended) {
            job.has_ended = false;
            job.deadline_ms = job
                .deadline_ms
                .max(self.hub.clock.now().plus(DEFAULT_DEADLINE_MS));
            let priority = job.priority;
            self.on_priority(id, priority);
        }
    }

    fn is_decided(&self, id: JobId) -> bool {
        let job = self.jobs.get(&id);
        job.is_some_and(|job| self.decided(id) >= job.context.job.task_count)
            && self.scheduler.void_certificates(id) == 0
    }

    /// Whether all tasks are decided, and no dispute or check is open.
    pub(super) fn is_idle(&self, id: JobId) -> bool {
        self.is_decided(id)
            && self.scheduler.open_cases(id) == 0
            && self.scheduler.open_checks(id) == 0
            && self.contradictions.of_job(id) == 0
    }

    /// Finishes an idle job, unless the store has a due round or a repairable result in doubt.
    pub(super) fn complete_if_done(&mut self, id: JobId) {
        if self.is_idle(id) {
            self.poll_reviews(id);
        }
    }

    /// Completes a job for which nothing is left to do, or unloads it if it had ended before.
    pub(super) fn finish_job(&mut self, id: JobId) {
        if self.has_ended(id) {
            self.drop_job(id);
            self.admit_repairs();
        } else {
            self.end_job(id, JobEnd::Complete, None);
        }
    }

    /// Queues the end of a job. Its readers are told after the commit, and see it as ended once its
    /// Done entry is stored.
    fn end_job(&mut self, id: JobId, end: JobEnd, reason: Option<String>) {
        self.batch.job_ended(id, end, reason, self.hub.clock.now());
        self.drop_job(id);
    }

    /// Removes a job. Its open assignments are superseded.
    pub(super) fn drop_job(&mut self, id: JobId) {
        if self.jobs.remove(&id).is_some() {
            self.repairs.outdate();
            self.outputs.forget_job(id);
            self.event(Event::JobEnded { job: id });
        }
    }

    pub(super) fn expire_jobs(&mut self) {
        // Expiry is final, so one wrong reading of the clock must not cause it.
        let time = &self.hub.time;
        let late = self.jobs.iter().filter(|(_, job)| {
            !job.has_ended && time.has_passed(job.deadline_ms, job.created_at_ms)
        });
        let late = late.map(|(id, job)| (*id, job.is_deadline_final));
        for (id, is_deadline_final) in late.collect::<Vec<_>>() {
            if !is_deadline_final {
                // Storage nodes refuse a Done before the deadline that the store has by now.
                self.run_again(&[id]);
            } else if self.is_decided(id) {
                // Its disputes and checks continue after its end.
                self.end_job(id, JobEnd::Complete, None);
            } else {
                let reason = JobReason::Expired.words().to_owned();
                self.end_job(id, JobEnd::Expired, Some(reason));
            }
        }
    }
}
