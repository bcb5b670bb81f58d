//! One job in the scheduler: which tasks are unopened, open or decided, and which need nodes.

use super::census::Census;
use super::needs::Needs;
use super::plan::{JobPlan, TaskSet};
use super::pool::{Pool, PoolPlace, Wants};
use super::selection::Selection;
use super::shortage::Shortage;
use super::task::{Phase, Seating, Task, TaskQueue};
use crate::bounds::SAMPLE;
use crate::bug;
use crate::clock::Clock;
use crate::disputes::Disputes;
use crate::draw::Draw;
use crate::event::Check;
use crate::lone_votes::LoneVotes;
use crate::lots::JobLots;
use crate::nodes::{Runs, Speed};
use crate::seal_order::SealOrder;
use crate::seats::Leavers;
use rustc_hash::FxHashMap;
use shared::api::jobs::{Hold, Priority, TaskCounts, WaitingReason};
use shared::ids::{Digest, JobId, SubmitterKey, UnixMs};
use shared::job::Policy;
use shared::vote::outcome::Status;
use shared::vote::trust_odds::SMALL_JOB;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct Job {
    pub(crate) id: JobId,
    pub(crate) submitter_key: SubmitterKey,
    /// Its number in [`super::turns::Turns`].
    pub(crate) submitter: usize,
    /// Change it with [`super::table::Jobs::set_priority`].
    pub(crate) priority: Priority,
    pub(crate) trust: u8,
    pub(crate) policy: Policy,
    /// `None` unless the policy is a program.
    pub(crate) selection: Option<Selection>,
    pub(crate) module_sha256: Digest,
    /// Usual speed of the newest accepted runs, to compare nodes.
    pub(crate) speed: Option<Speed>,
    /// All accepted runs.
    pub(crate) runs: Runs,
    pub(crate) memory_pages: u32,
    pub(crate) wall_ms: u32,
    pub(crate) needs: Needs,
    /// Its entry among the takers of the roster, which sets it.
    pub(crate) takers: usize,
    unopened: TaskSet,
    open: FxHashMap<u32, Box<Task>>,
    /// Open tasks with seats to assign.
    pool: Pool,
    /// Open tasks with seats to assign that no connected node may take.
    stuck: BTreeSet<u32>,
    /// Open tasks that have timed out, and since when no volunteer is left to try them.
    pub(crate) timed_out: BTreeMap<u32, Option<UnixMs>>,
    /// Tasks that are saved for a restart, and have changed since they last were.
    pub(crate) unsaved: BTreeSet<u32>,
    /// Whether the seats of its tasks begin together.
    pub(crate) is_together: bool,
    /// Whether they may do so only on nodes that an admin trusts.
    pub(crate) needs_trust: bool,
    /// Whether it prefers nodes that have been connected for long.
    pub(crate) prefers_stayers: bool,
    /// Whether it has so few tasks that each fills all its seats.
    pub(crate) is_small: bool,
    pub(crate) clock: Clock,
    pub(crate) lots: JobLots,
    pub(crate) seal_order: SealOrder,
    pub(crate) lone: LoneVotes,
    pub(crate) disputes: Disputes,
    /// Checks that have not begun.
    pub(crate) checks: VecDeque<Check>,
    /// How many of the open tasks are checks.
    begun_checks: usize,
    /// Whether the referee may settle its tasks.
    pub(crate) may_referee: bool,
    pub(crate) leavers: Leavers,
    pub(crate) census: Census,
    pub(super) shortage: Shortage,
    pub(crate) waiting: Option<WaitingReason>,
    /// Whether it is in the round of [`super::turns::Turns`].
    pub(crate) enlisted: bool,
    hold: Option<Hold>,
    /// Whether it opens no tasks, because too many results of its submitter wait for the ledger.
    pub(crate) is_key_held: bool,
    accepted: u32,
    failed: u32,
    voted: u32,
    running: u32,
    /// Number of runs of its tasks.
    assigned: usize,
}

/// Result of the search for a task that a node can take now.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum SearchResult {
    Task(u32),
    /// There are seats to assign, but none for this node.
    NotForThisNode,
    /// There is no seat to assign.
    NoWork,
}

/// Which tasks a node tries first.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SearchOrder {
    /// Those closed to newcomers: few nodes may take them, and this one may.
    ForProven,
    /// Those open to newcomers: this node may take hardly any other.
    ForAnyone,
    /// No preference.
    Evenly,
}

/// How many tasks may be open, and how many of them wait for nodes at once. More make it harder for
/// a node to predict its task. Fewer let tasks finish sooner.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Depth {
    pub(crate) pool: usize,
    /// Limit of the pool when none of its tasks is for the node that asks.
    pub(crate) ahead: usize,
    pub(crate) open: usize,
}

impl Job {
    pub(crate) fn new(plan: JobPlan, submitter: usize, needs: Needs) -> Self {
        let selection = Selection::of(&plan.policy);
        Self {
            id: plan.id,
            submitter_key: plan.submitter_key,
            submitter,
            priority: Priority::Normal,
            trust: plan.trust,
            policy: plan.policy,
            selection,
            module_sha256: plan.module_sha256,
            speed: None,
            runs: Runs::default(),
            memory_pages: plan.memory_pages,
            wall_ms: plan.wall_ms,
            needs,
            takers: 0,
            is_together: true,
            needs_trust: false,
            prefers_stayers: false,
            is_small: plan.undecided.len() + plan.accepted + plan.failed < SMALL_JOB,
            clock: Clock::default(),
            lots: JobLots::default(),
            seal_order: SealOrder::default(),
            lone: LoneVotes::default(),
            disputes: Disputes::default(),
            checks: VecDeque::new(),
            begun_checks: 0,
            unopened: plan.undecided,
            open: FxHashMap::default(),
            pool: Pool::default(),
            stuck: BTreeSet::new(),
            timed_out: BTreeMap::new(),
            unsaved: BTreeSet::new(),
            may_referee: plan.referee,
            leavers: Leavers::default(),
            census: Census::default(),
            shortage: Shortage::default(),
            waiting: None,
            enlisted: false,
            hold: None,
            is_key_held: false,
            accepted: plan.accepted,
            failed: plan.failed,
            voted: 0,
            running: 0,
            assigned: 0,
        }
    }

    pub(crate) fn task(&self, task: u32) -> Option<&Task> {
        self.open.get(&task).map(Box::as_ref)
    }

    pub(crate) fn task_mut(&mut self, task: u32) -> Option<&mut Task> {
        self.open.get_mut(&task).map(Box::as_mut)
    }

    /// Numbers of the open tasks, ascending.
    pub(crate) fn open_tasks(&self) -> Vec<u32> {
        let mut open: Vec<u32> = self.open.keys().copied().collect();
        open.sort_unstable();
        open
    }

    /// Whether a node may find work here: a seat to assign or a task to open.
    pub(crate) fn has_work(&self) -> bool {
        !self.is_throttled() && (!self.pool.is_empty() || self.may_begin_check() || self.may_open())
    }

    /// Whether it has a task left to open, and the nodes for that.
    pub(crate) fn may_open(&self) -> bool {
        (self.census.may_start || self.lone.have_room(self.open.len()))
            && self.hold.is_none()
            && !self.unopened.is_empty()
    }

    /// Whether it begins nothing, because too many seats wait for their nodes.
    pub(crate) const fn is_throttled(&self) -> bool {
        self.lots.is_full()
    }

    /// The checks of a round wait while no node can begin anything in the job.
    pub(crate) fn may_begin_check(&self) -> bool {
        let has_nodes = self.census.may_start || self.lone.are_collected;
        let is_ready = |check: &Check| check.missing > 0 || has_nodes;
        self.checks.front().is_some_and(is_ready) && self.hold.is_none() && !self.is_throttled()
    }

    /// Checks that have not ended.
    pub(crate) fn open_checks(&self) -> usize {
        self.checks.len() + self.begun_checks
    }

    /// Whether a task is neither open nor still to be opened.
    pub(crate) fn is_at_rest(&self, number: u32) -> bool {
        !self.open.contains_key(&number) && !self.unopened.contains(number)
    }

    /// The task must be at rest.
    pub(crate) fn insert_check(&mut self, number: u32, task: Task) {
        self.open.insert(number, Box::new(task));
        self.begun_checks += 1;
    }

    pub(crate) fn remove_check(&mut self, number: u32) -> Option<Box<Task>> {
        self.task_mut(number)?.phase = Phase::Decided(None);
        self.refile(number);
        self.begun_checks -= 1;
        self.open.remove(&number)
    }

    /// A task on which nothing has happened yet.
    pub(crate) fn new_task(&self) -> Task {
        let together = self.is_together.then_some(Seating::Together);
        Task::new(self.trust, together.unwrap_or(Seating::First))
    }

    /// Why it begins no tasks.
    pub(crate) const fn hold(&self) -> Option<Hold> {
        self.hold
    }

    /// While it is held, open tasks that have not begun count as stuck, so that they hide no others.
    pub(crate) fn set_hold(&mut self, hold: Option<Hold>) {
        self.hold = hold;
        for number in self.open_tasks() {
            if hold.is_none() {
                self.unstick(number);
            } else if !self.has_begun(number) {
                self.set_stuck(number);
            }
        }
    }

    /// Whether a node is running one of its tasks, or was drawn for one.
    pub(crate) const fn has_seats_underway(&self) -> bool {
        self.assigned + self.lots.waiting > 0
    }

    /// Whether a node runs this task or has voted on it. That holds for decided tasks too.
    pub(crate) fn has_begun(&self, number: u32) -> bool {
        match self.open.get(&number) {
            Some(task) => !task.is_undecided() || task.is_running(),
            // Committed tasks are neither open nor unopened.
            None => !self.unopened.contains(number),
        }
    }

    /// Whether every task is decided and committed, and no check is open.
    pub(crate) fn is_done(&self) -> bool {
        self.open.is_empty() && self.unopened.is_empty() && self.checks.is_empty()
    }

    /// Whether every task has been opened.
    pub(crate) const fn is_all_open(&self) -> bool {
        self.unopened.is_empty()
    }

    /// Whether it only waits for the tasks and checks that are open.
    pub(crate) fn has_nothing_to_begin(&self, max_open_tasks: usize) -> bool {
        let may_open = self.may_open() && self.open.len() < max_open_tasks;
        self.hold.is_none() && !may_open && self.checks.is_empty()
    }

    pub(crate) const fn pool(&self) -> &Pool {
        &self.pool
    }

    pub(crate) fn stuck(&self) -> &BTreeSet<u32> {
        &self.stuck
    }

    pub(crate) fn counts(&self) -> TaskCounts {
        let unopened = usize::try_from(self.unopened.len()).unwrap_or(usize::MAX);
        let open = unopened.saturating_add(self.open.len() - self.begun_checks);
        let open = u32::try_from(open).unwrap_or(u32::MAX);
        TaskCounts {
            waiting: open.saturating_sub(self.running).saturating_sub(self.voted),
            running: self.running,
            voted: self.voted,
            accepted: self.accepted,
            stored: 0,
            failed: self.failed,
        }
    }

    /// Finds a task that a node `may` take. Tries random tasks of the pool and prefers the one that
    /// `suits` the node best, from 0 to `best`. If none fits, opens a new task.
    pub(crate) fn find(
        &mut self,
        draw: &mut Draw,
        depth: Depth,
        search_order: SearchOrder,
        may: impl Fn(&Self, &Task) -> bool,
        best: u8,
        suits: impl Fn(&Self, &Task) -> u8,
    ) -> SearchResult {
        if self.is_throttled() {
            return SearchResult::NoWork;
        }
        while self.pool.len() < depth.pool && self.open_next(depth).is_some() {}
        if self.pool.is_empty() {
            return SearchResult::NoWork;
        }
        let suit = |task: u32| {
            let task = self.open.get(&task).filter(|task| may(self, task));
            task.map(|task| suits(self, task))
        };
        let order: &[Option<Wants>] = match search_order {
            SearchOrder::ForProven => &[Some(Wants::Proven), Some(Wants::Anyone)],
            SearchOrder::ForAnyone => &[Some(Wants::Anyone), Some(Wants::Proven)],
            SearchOrder::Evenly => &[None],
        };
        let mut order = order.iter().copied();
        if let Some(task) = order.find_map(|wants| self.pool.find(draw, wants, best, suit)) {
            return SearchResult::Task(task);
        }
        // The tasks in the pool wait for scarce nodes. Others may run ahead, up to a limit.
        if self.pool.len() < depth.ahead
            && let Some(task) = self.open_next(depth)
            && self.open.get(&task).is_some_and(|open| may(self, open))
        {
            return SearchResult::Task(task);
        }
        // The node may be allowed very few of these tasks, so examine a longer row of them.
        let wants = (search_order == SearchOrder::ForAnyone).then_some(Wants::Anyone);
        let mut in_a_row = self.pool.some(draw, wants, SAMPLE).into_iter();
        let fits = |task: &u32| self.open.get(task).is_some_and(|task| may(self, task));
        let found = in_a_row.find(fits);
        found.map_or(SearchResult::NotForThisNode, SearchResult::Task)
    }

    fn open_next(&mut self, depth: Depth) -> Option<u32> {
        if !self.may_open() || self.is_key_held || self.open.len() >= depth.open {
            return None;
        }
        let task = self.unopened.pop_first()?;
        self.open.insert(task, Box::new(self.new_task()));
        self.refile(task);
        Some(task)
    }

    /// Opens a task out of turn, for its saved seats or its dispute. Returns false if it is open or decided already.
    pub(crate) fn open_restored(&mut self, number: u32, task: Task) -> bool {
        if !self.unopened.contains(number) {
            return false;
        }
        self.unopened.remove(number);
        self.open.insert(number, Box::new(task));
        self.refile(number);
        true
    }

    /// Updates the counts and the position of a task. Call it after every change of a task.
    pub(crate) fn refile(&mut self, number: u32) {
        let Some(task) = self.open.get_mut(&number) else {
            return bug("a task is refiled that is not open");
        };
        let have_lone_votes_changed = task.had_lone_vote && self.lone.update(number, task);
        if task.update_saved() || have_lone_votes_changed || self.needs.is_long() {
            self.unsaved.insert(number);
        }
        let is_running = task.is_running() && task.check.is_none();
        self.running = self.running + u32::from(is_running) - u32::from(task.counted_running);
        task.counted_running = is_running;
        let assigned = task.runs().count();
        self.assigned =
            self.assigned + assigned - std::mem::replace(&mut task.counted_assigned, assigned);
        let drawn = task.drawn();
        self.lots.waiting =
            self.lots.waiting + drawn - std::mem::replace(&mut task.counted_drawn, drawn);
        let place = task.place;
        let wants = task.wanted().map(|_| task.wants());
        match (place, wants) {
            (TaskQueue::Pool(at), Some(wants)) if at.wants == wants => return,
            (TaskQueue::Nowhere, None) => return,
            _ => {}
        }
        task.place = wants.map_or(TaskQueue::Nowhere, |wants| {
            TaskQueue::Pool(self.pool.file(number, wants))
        });
        match place {
            TaskQueue::Pool(at) => self.leave_pool(at),
            TaskQueue::Stuck => {
                self.stuck.remove(&number);
            }
            TaskQueue::Nowhere => {}
        }
    }

    fn leave_pool(&mut self, place: PoolPlace) {
        if let Some(moved) = self.pool.take(place)
            && let Some(task) = self.open.get_mut(&moved)
        {
            task.place = TaskQueue::Pool(place);
        }
    }

    /// Takes a task out of the pool because no connected node may take its seats.
    pub(crate) fn set_stuck(&mut self, number: u32) {
        if let Some(task) = self.open.get_mut(&number)
            && let TaskQueue::Pool(at) = task.place
        {
            task.place = TaskQueue::Stuck;
            self.stuck.insert(number);
            self.leave_pool(at);
        }
    }

    /// Puts a stuck task back into the pool.
    pub(crate) fn unstick(&mut self, number: u32) {
        self.refile(number);
    }

    /// Counts a task as decided.
    pub(crate) fn decided(&mut self, number: u32) {
        self.voted += 1;
        self.refile(number);
    }

    /// Removes a decided task after its commit. Returns `None` if the task was not decided.
    pub(crate) fn committed(&mut self, number: u32) -> Option<Box<Task>> {
        let task = self.open.get(&number)?;
        let Phase::Decided(outcome) = &task.phase else {
            return None;
        };
        let is_ok = outcome.is_some_and(|outcome| outcome.status == Status::Ok);
        self.accepted += u32::from(is_ok);
        self.failed += u32::from(!is_ok);
        self.voted -= 1;
        self.open.remove(&number)
    }

    /// Makes a task undecided again because its certificate is void. `was_ok` says whether it
    /// counted as accepted. Returns false if the task already was undecided.
    pub(crate) fn reopen(&mut self, number: u32, was_ok: bool) -> bool {
        if !self.is_at_rest(number) {
            return false;
        }
        let count = if was_ok {
            &mut self.accepted
        } else {
            &mut self.failed
        };
        *count = count.saturating_sub(1);
        self.unopened.insert(number);
        true
    }
}
