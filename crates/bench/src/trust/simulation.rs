//! Simulation loop: sends events to the scheduler and carries out its effects.

mod referee;
mod visits;
mod voting;

use super::clock::Clock;
use super::conspiracy::Conspiracy;
use super::course::Course;
use super::doubts::Doubts;
use super::kind::SharedAnswers;
use super::ledger::{Fate, Ledger};
use super::volunteer::{Volunteer, who};
use crate::chance::Chance;
use anyhow::{Context as _, Result, bail, ensure};
use coordinator::scheduler::{
    CaseId, Checked, Decision, Diversity, Effect, Event, JobPlan, NodeId, Refutation, Scheduler,
    SchedulerConfig,
};
use shared::ids::{DAY_MS, JobId, SeatNonce, UnixMs};
use shared::job::Job;
use shared::volunteer::protocol::Settlement;
use std::collections::{HashMap, HashSet};

/// Time at which the first day begins. Any time far from 0 is right.
const BEGIN_MS: u64 = 1_700_000_000_000;
/// Time between two ticks of the scheduler, ms: the same as in the hub.
const TICK_MS: u64 = 500;
/// Time from a decision to its commit, ms.
const COMMIT_MS: u64 = 20;
/// Time without a decision, ruling or check after which a task counts as lost.
const STALLED_MS: u64 = 3_600_000;

/// Tasks that the referee runs at once.
const REFEREE_CORES: u16 = 4;

/// Parameters of a simulation.
#[derive(Debug)]
pub(super) struct Setting {
    pub(super) scheduler: SchedulerConfig,
    pub(super) volunteers: Vec<Volunteer>,
    pub(super) jobs: Vec<Job>,
    /// Time of a task on the median machine.
    pub(super) task_ms: f64,
    pub(super) seed: u64,
}

#[derive(Debug, Clone, Copy)]
enum Happening {
    Comes(usize),
    /// Its visit is over.
    Parts(NodeId),
    /// Its connection is closed.
    Closes(NodeId),
    SaysAlive(NodeId),
    SaysFree(NodeId),
    Computed(NodeId, SeatNonce),
    Committed(JobId, u32),
    /// The referee has run a task.
    Refereed(Question),
    Voided(JobId, u32),
    JobsArePosted,
    Tick,
}

/// A task that the referee is to run.
#[derive(Debug, Clone, Copy)]
struct Question {
    job: JobId,
    task: u32,
    attempt: u16,
    case: CaseId,
}

#[derive(Debug)]
struct Simulation {
    scheduler: Scheduler,
    clock: Clock<Happening>,
    chance: Chance,
    volunteers: Vec<Volunteer>,
    shared_answers: SharedAnswers,
    conspiracy: Option<Conspiracy>,
    ledger: Ledger,
    doubts: Doubts,
    /// The seats that were assigned for each open check. The scheduler has no view of them.
    check_seats: HashMap<(JobId, u32), Vec<(NodeId, SeatNonce)>>,
    task_ms: f64,
    posted_ms: u64,
    /// Time of the last decision, ruling or check.
    progress_ms: u64,
    /// Jobs that have not ended, or whose results are being checked again.
    scheduled: HashSet<JobId>,
    course: Course,
}

/// State at the end of a simulation, from which another one can go on.
#[derive(Debug)]
pub(super) struct Ended {
    pub(super) now: UnixMs,
    pub(super) course: Course,
    /// With their reputations.
    pub(super) volunteers: Vec<Volunteer>,
    /// For each job the number of the decision that counts for each task.
    pub(super) decided: Vec<Vec<Option<usize>>>,
}

/// The settings of `manyhands serve` on the simulated server.
pub(super) fn deployed(diversity: Diversity) -> SchedulerConfig {
    let mut config = SchedulerConfig::for_deployment(diversity);
    config.referee.cores = REFEREE_CORES;
    config
}

/// Runs until every task of every job is decided, and none is in doubt.
pub(super) fn run(setting: Setting) -> Result<Course> {
    Ok(run_on_day(0, setting)?.course)
}

/// Does the same on a later day, with a new scheduler.
pub(super) fn run_on_day(day: u32, setting: Setting) -> Result<Ended> {
    simulate(None, day, setting)
}

/// Does the same with a submitter who has accomplices, up to the horizon of their conspiracy.
pub(super) fn run_against(conspiracy: Conspiracy, day: u32, setting: Setting) -> Result<Ended> {
    simulate(Some(conspiracy), day, setting)
}

/// Runs public jobs that each volunteer visits once and alone. Also returns whether they ended.
pub(super) fn run_in_turns(mut setting: Setting, visit_ms: u64) -> Result<(Course, bool)> {
    let visitors = std::mem::take(&mut setting.volunteers);
    let mut simulation = Simulation::new(setting, None, BEGIN_MS);
    simulation.run_for(TICK_MS)?;
    for job in simulation
        .ledger
        .jobs()
        .map(|(id, _)| id)
        .collect::<Vec<_>>()
    {
        simulation.tell(Event::JobPublished {
            job,
            project: None,
            position: 0,
        })?;
    }
    for (number, visitor) in visitors.into_iter().enumerate() {
        simulation.volunteers.push(visitor);
        simulation.comes(number)?;
        simulation.run_for(visit_ms)?;
        let visitor = simulation.volunteers.last().context("nobody has come")?;
        simulation.closes(visitor.connection())?;
    }
    Ok((simulation.course, simulation.scheduled.is_empty()))
}

/// When the simulation of a day begins.
pub(super) fn begin_of_day(day: u32) -> UnixMs {
    UnixMs(BEGIN_MS + u64::from(day) * DAY_MS)
}

fn simulate(conspiracy: Option<Conspiracy>, day: u32, setting: Setting) -> Result<Ended> {
    let seed = setting.seed;
    let mut simulation = Simulation::new(setting, conspiracy, begin_of_day(day).0);
    let ran = simulation.run();
    let task = simulation.course.decisions.len();
    ran.with_context(|| format!("with seed {seed}, after {task} decisions on day {day}"))?;
    Ok(Ended {
        now: UnixMs(simulation.clock.now_ms()),
        course: simulation.course,
        volunteers: simulation.volunteers,
        decided: simulation.ledger.into_decided(),
    })
}

impl Simulation {
    fn new(mut setting: Setting, conspiracy: Option<Conspiracy>, begin_ms: u64) -> Self {
        for volunteer in &mut setting.volunteers {
            volunteer.prepare(UnixMs(begin_ms));
        }
        let mut chance = Chance::new(setting.seed);
        let mut clock = Clock::starting_at(begin_ms);
        let mut order: Vec<usize> = (0..setting.volunteers.len()).collect();
        chance.shuffle(&mut order);
        for number in order {
            clock.after(0, Happening::Comes(number));
        }
        clock.after(1, Happening::JobsArePosted);
        clock.after(TICK_MS, Happening::Tick);
        let ledger = Ledger::new(setting.jobs);
        Self {
            scheduler: Scheduler::new(setting.scheduler, chance.seed()),
            clock,
            chance,
            volunteers: setting.volunteers,
            shared_answers: SharedAnswers::default(),
            conspiracy,
            scheduled: ledger.jobs().map(|(id, _)| id).collect(),
            ledger,
            doubts: Doubts::default(),
            check_seats: HashMap::new(),
            task_ms: setting.task_ms,
            posted_ms: begin_ms,
            progress_ms: begin_ms,
            course: Course::default(),
        }
    }

    fn run(&mut self) -> Result<()> {
        while !self.scheduled.is_empty() || self.doubts.is_any_busy() {
            let ran_ms = self.clock.now_ms() - self.posted_ms;
            if self.conspiracy.is_some_and(|one| ran_ms >= one.horizon_ms) {
                return Ok(());
            }
            let happening = self.clock.next().context("time stands still")?;
            self.happens(happening)?;
            let waits = self.clock.now_ms() - self.progress_ms;
            ensure!(waits < STALLED_MS, "nothing goes on: {}", self.state());
        }
        let disputes = self.doubts.disputes();
        ensure!(disputes == 0, "{disputes} disputes were never resolved");
        for volunteer in &self.volunteers {
            let held = self.scheduler.in_flight(volunteer.connection());
            ensure!(held == 0, "{held} assignments are left without a job");
        }
        Ok(())
    }

    fn run_for(&mut self, ms: u64) -> Result<()> {
        let until_ms = self.clock.now_ms() + ms;
        while self.clock.now_ms() < until_ms {
            let happening = self.clock.next().context("time stands still")?;
            self.happens(happening)?;
        }
        Ok(())
    }

    /// State of the jobs that have not ended, to find the reason.
    fn state(&self) -> String {
        let tell = |(job, plan): (JobId, &Job)| {
            let counts = self.scheduler.job_counts(job)?;
            let mut views = (0..plan.task_count).map(|task| self.scheduler.task_view(job, task));
            let open = views.find_map(|view| view);
            let reason = self.scheduler.waiting_reason(job);
            let cases = self.scheduler.open_cases(job);
            let checks = self.scheduler.open_checks(job);
            Some(format!(
                "{counts:?}, {reason:?}, {cases} cases, {checks} checks, {open:?}"
            ))
        };
        let jobs: Vec<String> = self.ledger.jobs().filter_map(tell).collect();
        jobs.join("; ")
    }

    fn happens(&mut self, happening: Happening) -> Result<()> {
        match happening {
            Happening::Comes(number) => self.comes(number)?,
            Happening::Parts(node) => self.parts(node)?,
            Happening::Closes(node) => self.closes(node)?,
            Happening::SaysAlive(node) => self.says_alive(node)?,
            Happening::SaysFree(node) => self.says_free(node)?,
            Happening::Computed(node, nonce) => self.computed(node, nonce)?,
            Happening::Committed(job, task) => {
                self.tell(Event::Committed { job, task })?;
                self.ledger.commits(job);
                self.doubts.commit(job, task);
                self.advance(job)?;
            }
            Happening::Refereed(question) => {
                self.refereed(&question)?;
                self.advance(question.job)?;
            }
            Happening::Voided(job, task) => self.tell(Event::Voided { job, task })?,
            Happening::JobsArePosted => {
                self.posted_ms = self.clock.now_ms();
                let plans = self.ledger.jobs();
                let plans: Vec<_> = plans.map(|(id, job)| JobPlan::new(id, job, [])).collect();
                for plan in plans {
                    self.schedule(plan)?;
                }
            }
            Happening::Tick => {
                self.tell(Event::Tick)?;
                let jobs: Vec<JobId> = self.ledger.jobs().map(|(id, _)| id).collect();
                for job in jobs {
                    self.advance(job)?;
                }
                self.clock.after(TICK_MS, Happening::Tick);
            }
        }
        Ok(())
    }

    fn schedule(&mut self, plan: JobPlan) -> Result<()> {
        let (job, has_program) = (plan.id, plan.policy.program().is_some());
        self.scheduled.insert(job);
        self.tell(Event::JobAdded(plan))?;
        if has_program {
            let weights = self.conspiracy.map(Conspiracy::weights);
            self.tell(Event::PolicyRun { job, weights })?;
        }
        Ok(())
    }

    /// Sends a job's disputes and checks, even if it has ended. As in the hub, it ends once all
    /// tasks are decided, nothing is open or in doubt, and no round is due.
    fn advance(&mut self, job: JobId) -> Result<()> {
        for event in self.doubts.take_events(job) {
            if !self.scheduled.contains(&job) {
                let ended = self.ledger.job(job).context("there is no such job")?;
                let plan = JobPlan::new(job, ended, 0..ended.task_count);
                self.schedule(plan)?;
            }
            self.tell(event)?;
        }
        let is_settled = self.scheduled.contains(&job)
            && self.ledger.is_decided(job)
            && !self.doubts.is_busy(job)
            && self.scheduler.open_cases(job) == 0
            && self.scheduler.void_certificates(job) == 0
            && self.scheduler.open_checks(job) == 0;
        if is_settled && !self.doubts.begin_round(job, &mut self.chance) {
            self.scheduled.remove(&job);
            self.tell(Event::JobEnded { job })?;
        }
        Ok(())
    }

    /// Sends an event to the scheduler and carries out its effects.
    fn tell(&mut self, event: Event) -> Result<()> {
        self.scheduler.on_event(UnixMs(self.clock.now_ms()), event);
        self.course.events += 1;
        for effect in self.scheduler.drain_effects().collect::<Vec<_>>() {
            self.doubts.apply(&effect);
            self.fulfil(effect)?;
        }
        Ok(())
    }

    fn checked(&mut self, checked: &Checked) {
        let (job, task) = (checked.job, checked.task);
        self.check_seats.remove(&(job, task));
        if !checked.agree.is_empty() {
            self.progress_ms = self.clock.now_ms();
        }
        if let Some(at) = self.ledger.decision(job, task)
            && let Some(liars) = self.course.liars.get_mut(&at)
        {
            liars.extend(checked.agree.iter().map(|vote| vote.node_key));
        }
    }

    fn fulfil(&mut self, effect: Effect) -> Result<()> {
        match effect {
            Effect::Assign { node, seat } => {
                if self.doubts.outcome(seat.job, seat.task).is_some() {
                    let seats = self.check_seats.entry((seat.job, seat.task)).or_default();
                    seats.push((node, seat.nonce));
                }
                if let Some(volunteer) = self.on(node) {
                    volunteer.takes(seat);
                    self.begin(node);
                }
            }
            Effect::Cancel { node, nonce } => {
                if let Some(volunteer) = self.on(node) {
                    volunteer.lets_go(nonce);
                    self.begin(node);
                    self.clock.after(0, Happening::SaysFree(node));
                }
            }
            Effect::Decided(decision) => {
                let at = self.course.decisions.len();
                let fate = self.ledger.record(at, &decision)?;
                if let Decision::Accepted(accepted) = &decision {
                    let job = self
                        .ledger
                        .job(accepted.job)
                        .context("there is no such job")?;
                    self.doubts.seal(job.submitter_key, accepted);
                    if fate == Fate::Wrong {
                        let liars = accepted.agree.iter().map(|vote| vote.node_key);
                        self.course.liars.insert(at, liars.collect());
                    }
                }
                self.progress_ms = self.clock.now_ms();
                let after_ms = self.progress_ms - self.posted_ms;
                self.course.decisions.push((after_ms, fate));
                let (job, task) = place(&decision);
                self.clock.after(COMMIT_MS, Happening::Committed(job, task));
            }
            Effect::Settled {
                key, settlement, ..
            } => {
                if let Settlement::Accepted { .. } = settlement
                    && let Some(volunteer) = self.volunteers.get_mut(who(&key) as usize)
                {
                    volunteer.good_answers += 1;
                }
            }
            Effect::Reputation { key, reputation } => {
                if let Some(volunteer) = self.volunteers.get_mut(who(&key) as usize) {
                    if volunteer.kind.is_honest()
                        && reputation.rests_until() > volunteer.reputation.rests_until()
                    {
                        self.course.paused.insert(key);
                    }
                    volunteer.reputation = *reputation;
                }
            }
            Effect::Referee {
                job,
                task,
                attempt,
                case,
            } => self.ask_referee(Question {
                job,
                task,
                attempt,
                case,
            }),
            Effect::Lied { key, lie, .. } => self.ban(&key, &lie)?,
            Effect::Void(contradicted) => {
                let (job, task) = (contradicted.job, contradicted.task);
                let decision = self.ledger.void(&contradicted)?;
                self.course.voids(decision)?;
                self.clock.after(COMMIT_MS, Happening::Voided(job, task));
            }
            Effect::Caught { key, .. } | Effect::Refuted(Refutation { key, .. }) => {
                let caught = self.volunteers.get(who(&key) as usize);
                let is_liar = caught.is_some_and(|one| !one.kind.is_honest());
                ensure!(is_liar, "the votes of an honest node no longer count");
            }
            Effect::Lifted(_) => bail!("the simulated referee never changes its mind"),
            Effect::Checked(checked) => self.checked(&checked),
            // `doubts` has the disputes, outputs come with the votes, and the rest informs people.
            Effect::Disputed { .. }
            | Effect::LateDissent { .. }
            | Effect::Resolved { .. }
            | Effect::Unresolved { .. }
            | Effect::NeedOutput { .. }
            | Effect::Idle { .. }
            | Effect::Record { .. }
            | Effect::JobWaiting { .. }
            | Effect::Attempt { .. } => {}
        }
        Ok(())
    }
}

/// Rounds to whole milliseconds, at least 0.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "a float that is too large or negative becomes the nearest number"
)]
fn whole(ms: f64) -> u64 {
    ms as u64
}

fn place(decision: &Decision) -> (JobId, u32) {
    match decision {
        Decision::Accepted(accepted) => (accepted.job, accepted.task),
        Decision::Failed(failed) => (failed.job, failed.task),
    }
}
