//! Seats: assigns them to nodes, and takes them back. Finds work for a node that asks, and nodes
//! for a job or task.

mod assignments;
mod backoff;
mod eligible;
mod preference;
mod return_reason;
mod search;

pub(super) use assignments::{
    Assignment, AssignmentState, Assignments, Cancelled, LateVote, SettledVote,
};
pub(super) use backoff::{Former, LONGEST_PAUSE_MS, Leavers, Loss, Pauses};
pub(super) use eligible::{JobRule, Rules, is_welcome, job_rule, limits_newcomers, may_take};
pub(super) use preference::is_weighted;
pub(super) use return_reason::ReturnReason;
pub(super) use search::{Candidates, Search};

use super::draw::Draw;
use super::effect::{Effect, NodeFact};
use super::event::{NodeId, SeatRef};
use super::jobs::{Depth, Job, SearchResult, SeatState, Seating, Task, Turn};
use super::nodes::{HeldSeat, Load, Node};
use super::reputation::Conduct;
use super::votes::Holder;
use super::{Scheduler, bug};
use crate::bounds::{PER_EVENT, SAMPLE};
use crate::index::{JobIndex, NodeIndex, TaskRef};
use assignments::Lease;
use eligible::search_order;
use preference::{best_suit, choose, suits};
use search::{FreeNodes, sample};
use shared::api::jobs::WaitingReason;
use shared::ids::{JobId, NodeKey, SeatNonce, UnixMs};
use shared::job::MAX_TRUST;
use shared::volunteer::protocol::UnableReason;

/// Smallest and largest pool of a job: tasks that wait for nodes at once.
const POOL: std::ops::RangeInclusive<usize> = 8..=256;

/// What a job does with its turn.
enum Work {
    Seat(TaskRef),
    Check(JobIndex),
}

impl Scheduler {
    /// Assigns a node as many seats as it can take. Returns the number of turns that were used.
    pub(super) fn fill_node(&mut self, node: NodeIndex) -> usize {
        let mut assigned = 0;
        if let Some(next) = self.reserve.next {
            self.serve_lots(next);
        }
        self.serve_lots(node);

        while self.assign_next(node, |_, _| true) {
            assigned += 1;
        }
        self.say_idle(node);
        assigned
    }

    /// Offers work to nodes with a free slot until none of a batch takes any.
    pub(super) fn fill_idle_nodes(&mut self) {
        for load in [Load::Nothing, Load::Slot] {
            while self.may_assign > 0 {
                let free = self.roster.free().some(&mut self.draw, load, SAMPLE);
                let fed = free.into_iter().map(|node| self.fill_node(node));
                if fed.sum::<usize>() == 0 {
                    break;
                }
            }
        }
    }

    /// Gives the next job its turn, because this node has a free slot. A check uses a turn too,
    /// although the lot decides who runs it. Only submitters that are `admitted` to the node get one.
    pub(super) fn assign_next(
        &mut self,
        at: NodeIndex,
        is_admitted: impl Fn(&Node, usize) -> bool,
    ) -> bool {
        let depth = self.depth();
        let rules = self.rules();
        let Some(node) = self.roster.able(at).filter(|node| node.free() > 0) else {
            return false;
        };

        let draw = &mut self.draw;
        let is_admitted = |submitter| is_admitted(node, submitter);
        let found = self.jobs.offer_turn(is_admitted, |job_at, job| {
            if !job.has_work() {
                return Turn::NoWork;
            }
            // Most seats of newcomers are drawn, so their search must end quickly.
            let is_closed = !node.proven && job.pool().wants_only_proven() && job.checks.is_empty();
            if (is_closed && rules.begins_with_proven(job, MAX_TRUST)) || !rules.admit(node, job) {
                return Turn::NotForThisNode;
            }

            if rules.keep_queue_short(node, job) {
                return Turn::NotForThisNode;
            }
            if job.may_begin_check() {
                return Turn::Taken(Work::Check(job_at));
            }
            match find(job, node, draw, depth, rules) {
                SearchResult::Task(task) => Turn::Taken(Work::Seat(job_at.task(task))),
                SearchResult::NotForThisNode => Turn::NotForThisNode,
                SearchResult::NoWork => Turn::NoWork,
            }
        });

        match found {
            Some(Work::Seat(task_at)) => self.assign_to_preferred(at, task_at),
            Some(Work::Check(job_at)) => self.begin_check(job_at),
            None => false,
        }
    }

    /// Assigns a seat to the node that asked for work, unless the lot or the job's policy chooses
    /// another.
    fn assign_to_preferred(&mut self, asking: NodeIndex, task_at: TaskRef) -> bool {
        let rules = self.rules();
        let Some((job, task)) = self.jobs.job_and_task(task_at) else {
            return bug("a seat is assigned without a task");
        };

        if task.seating == Seating::ByLot {
            return self.draw_seat(task_at) || self.assign_seat(asking, task_at);
        }
        let search = Search {
            roster: &self.roster,
            rules,
            job,
            task,
        };
        let better = search.find_better(&mut self.draw, asking);
        self.assign_seat(better.unwrap_or(asking), task_at)
    }

    /// The search for the next seat of an open task.
    pub(super) fn search(&self, task_at: TaskRef) -> Option<Search<'_>> {
        let (job, task) = self.jobs.job_and_task(task_at)?;
        Some(Search {
            roster: &self.roster,
            rules: self.rules(),
            job,
            task,
        })
    }

    /// Assigns a job's seats to free nodes, one seat each in every round. Idle nodes come first,
    /// and among equally busy nodes those that the job's policy prefers.
    pub(super) fn assign_job(&mut self, job_at: JobIndex) {
        let begins_with_proven = |job: &Job| self.rules().begins_with_proven(job, job.trust);
        // A random sample of all nodes would hardly find a few proven ones.
        if self.jobs.get(job_at).is_some_and(begins_with_proven) {
            self.assign_job_among(job_at, Load::ALL.map(FreeNodes::proven));
        }
        self.assign_job_among(job_at, Load::ALL.map(FreeNodes::all));
    }

    fn assign_job_among(&mut self, job_at: JobIndex, groups: impl IntoIterator<Item = FreeNodes>) {
        let rules = self.rules();
        for group in groups {
            while self.may_assign > 0 {
                let Some(job) = self.jobs.get(job_at).filter(|job| job.has_work()) else {
                    return;
                };

                let roster = &self.roster;
                let may = |at: NodeIndex| {
                    let node = roster.able(at);
                    node.is_some_and(|node| rules.admit(node, job))
                };
                let mut able = sample(roster, &mut self.draw, job, group, may);

                let mut has_assigned = false;
                while let Some(job) = self.jobs.get(job_at)
                    && let Some(node) = choose(&self.roster, &mut self.draw, job, None, &able)
                {
                    able.retain(|other| *other != node);
                    has_assigned |= self.assign_from(node, job_at);
                }
                if !has_assigned {
                    break;
                }
            }
        }
    }

    /// Assigns a node one seat of this job.
    fn assign_from(&mut self, at: NodeIndex, job_at: JobIndex) -> bool {
        let depth = self.depth();
        let rules = self.rules();
        let found = match (self.roster.able(at), self.jobs.get_mut(job_at)) {
            (Some(node), Some(job)) if node.free() > 0 && rules.admit(node, job) => {
                if rules.keep_queue_short(node, job) {
                    return false;
                }
                if job.may_begin_check() {
                    return self.begin_check(job_at);
                }
                find(job, node, &mut self.draw, depth, rules)
            }
            _ => SearchResult::NoWork,
        };
        match found {
            SearchResult::Task(task) => self.assign_to_preferred(at, job_at.task(task)),
            SearchResult::NotForThisNode | SearchResult::NoWork => false,
        }
    }

    /// Finds nodes for the open seats of one task. Seats that find none stay in the job's pool.
    pub(super) fn offer(&mut self, task_at: TaskRef) {
        while let Some(job) = self.jobs.get(task_at.job)
            && let Some(task) = job
                .task(task_at.number)
                .filter(|task| task.wanted().is_some())
        {
            let has_node = if task.seating == Seating::ByLot {
                !job.lots.is_full() && self.draw_seat(task_at)
            } else {
                let rules = self.rules();
                let search = Search {
                    roster: &self.roster,
                    rules,
                    job,
                    task,
                };
                let node = search.pick(&mut self.draw, &Load::ALL);
                node.is_some_and(|node| self.assign_seat(node, task_at))
            };

            if !has_node {
                break;
            }
        }
        self.jobs.enlist(task_at.job);
    }

    /// The seat rules as of now.
    pub(super) fn rules(&self) -> Rules {
        let most_booked = self.reserve.most_booked;
        Rules {
            may_book: most_booked.is_none_or(|most| self.roster.booked < most),
            holds_new_keys: true,
            is_shared: self.now < self.reserve.shared_until,
            diversity: self.config.diversity,
            now: self.now,
        }
    }

    pub(super) fn depth(&self) -> Depth {
        // Two tasks for each node, shared between the jobs.
        let share = self.roster.len().saturating_mul(2) / self.jobs.len().max(1);
        let pool = share.clamp(*POOL.start(), *POOL.end());
        Depth {
            pool,
            ahead: pool * 2,
            open: if self.held {
                0
            } else {
                self.config.max_open_tasks
            },
        }
    }

    /// Assigns the next wanted seat of a task to a node. Returns whether it did.
    pub(super) fn assign_seat(&mut self, at: NodeIndex, task_at: TaskRef) -> bool {
        let (Some(node), Some(job)) = (self.roster.get(at), self.jobs.get_mut(task_at.job)) else {
            return bug("a seat is assigned without a node or job");
        };
        let job_id = job.id;
        let waited = job.waiting == Some(WaitingReason::BUSY);
        let Some(task) = job.task_mut(task_at.number) else {
            return bug("a seat is assigned without a task");
        };
        let Some(place) = task.wanted() else {
            return bug("a seat is assigned that is not wanted");
        };
        let Some(seat) = task.seats.get_mut(place) else {
            return bug("a wanted seat does not exist");
        };

        let holder = Holder::new(node, self.draw.nonce());
        seat.state = SeatState::Assigned(holder);
        let seat = SeatRef {
            nonce: holder.nonce,
            job: job_id,
            task: task_at.number,
            attempt: seat.attempt,
            seat: u8::try_from(place).expect("a task has at most 15 seats"),
        };

        job.refile(task_at.number);
        self.begin_lease(at, holder.key, task_at.job, seat, None);
        self.may_assign = self.may_assign.saturating_sub(1);

        self.effects.push(Effect::Assign {
            node: holder.node,
            seat,
        });
        self.record(holder.key, NodeFact::Assigned);

        if waited {
            self.say_waiting(task_at.job);
        }
        true
    }

    /// Records that a node holds a seat. A restored seat keeps the time since which it is held, and
    /// gets one full lease even if its longest hold has passed during the outage.
    pub(super) fn begin_lease(
        &mut self,
        at: NodeIndex,
        key: NodeKey,
        job_at: JobIndex,
        seat: SeatRef,
        held_since: Option<UnixMs>,
    ) {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a seat is assigned without a job");
        };
        job.clock.seat_assigned(self.now);
        if let Some(node) = self.roster.get_mut(at) {
            node.served.note(job.submitter);
        }

        let needs = job.needs;
        let length_ms = self.config.lease_ms.saturating_add(needs.resume_ms());
        let until = self.now.plus(length_ms);
        let longest = u64::from(job.wall_ms).saturating_mul(u64::from(self.config.hold_factor));
        let preparation_ms = needs.preparation_ms();
        let given_at = held_since.map_or(self.now, |since| since.min(self.now));
        let hold_until = given_at.plus(length_ms).plus(preparation_ms).plus(longest);

        let lease = Lease {
            node: at,
            given_at,
            until,
            length_ms,
            hold_until: hold_until.max(until),
            is_timed: held_since.is_none(),
        };
        self.assignments.insert(Assignment {
            seat,
            key,
            job: job_at,
            state: AssignmentState::Assigned(lease),
        });

        let held = HeldSeat {
            nonce: seat.nonce,
            task_at: job_at.task(seat.task),
            given_at,
            begun: None,
            is_long: needs.is_long(),
        };
        self.roster.given(at, held, until);
    }

    /// Whether this node holds the assignment.
    pub(super) fn is_assigned_to(&self, nonce: SeatNonce, node: NodeId) -> bool {
        let lease = self.assignments.lease(nonce);
        lease.is_some_and(|lease| self.roster.find(node) == Some(lease.node))
    }

    /// Takes a seat back and assigns it again. Its old nonce is void from now on.
    pub(super) fn take_back(&mut self, nonce: SeatNonce, why: ReturnReason) {
        let Some((assignment, lease)) = self.assignments.take_assigned(nonce) else {
            return bug("a seat comes back that is not assigned");
        };
        self.roster.returned(lease.node, nonce, self.now);

        let key = assignment.key;
        let task_at = assignment.task_at();
        let TaskRef {
            job: job_at,
            number,
        } = task_at;
        self.record(key, why.fact());

        match why {
            // A submitter must not be able to lower the quota of the nodes that it chooses.
            ReturnReason::Unable(UnableReason::WallClock | UnableReason::HostMemory)
                if !self.jobs.get(job_at).is_some_and(Job::has_policy_program) =>
            {
                self.judge(&key, Conduct::Unable);
            }
            ReturnReason::Invalid => self.judge(&key, Conduct::Wrong),
            ReturnReason::Unable(_) | ReturnReason::Left | ReturnReason::Expired => {}
        }

        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a seat comes back whose job has ended");
        };
        let loss = Loss {
            key,
            key_hash: self.roster.hash_of(&key),
            given_at: lease.given_at,
            may_return: why.may_return(),
        };
        let Job { id, trust, .. } = *job;
        let Some(task) = job.task_mut(number) else {
            return bug("a seat comes back whose task is not open");
        };
        if let Some(seat) = task.seats.get_mut(usize::from(assignment.seat.seat)) {
            seat.take_run(nonce);
        }

        if task.check.is_none() {
            self.effects.push(Effect::Attempt {
                job: id,
                task: number,
                attempt: task.attempt,
                reason: why.reason(),
            });
        }

        if why.blames_task(self.now, self.store_failed_at, task) {
            task.count_unable(&key);
        }
        if matches!(why, ReturnReason::Unable(UnableReason::WallClock)) {
            task.count_timeout(key);
        }
        let has_failed = task.is_beyond_nodes(trust);
        if task.has_timed_out() {
            job.timed_out.insert(number, None);
        }

        self.pauses.begin(self.now, job, number, loss);
        if has_failed {
            self.fail_as_unable(task_at);
        } else {
            self.tally_votes(task_at);
        }
    }

    /// Renews the leases of the assignments that a node still holds.
    pub(super) fn renew(&mut self, id: NodeId, running: &[SeatNonce]) {
        if let Some(at) = self.roster.find(id) {
            for nonce in running {
                self.assignments.renew(at, *nonce, self.now);
            }
        }
    }

    /// Takes seats back whose leases have expired.
    pub(super) fn expire_leases(&mut self) {
        while let Some(at) = self.roster.next_lease(self.now) {
            let Some(node) = self.roster.get(at) else {
                return bug("the leases of an unknown node are due");
            };
            let id = node.id;
            let (expired, next) = self.assignments.expired(self.now, &node.in_flight);
            self.roster.look_again(at, next);

            for nonce in expired {
                self.effects.push(Effect::Cancel { node: id, nonce });
                self.take_back(nonce, ReturnReason::Expired);
            }
        }
    }

    /// Offers each node whose pause is over what it waited for. A random search would hardly find
    /// that node in a large network (ADR 19).
    pub(super) fn end_pauses(&mut self) {
        for _ in 0..PER_EVENT {
            if self.may_assign == 0 {
                return;
            }
            let Some((key, job, task)) = self.pauses.next_ended(self.now) else {
                return;
            };
            self.offer_again(&key, job, task);
        }
    }

    /// Offers a task to a node that lost a seat of it before, or to a free node that is preferred.
    /// Without a `task`, offers the node all tasks of the job.
    fn offer_again(&mut self, key: &NodeKey, job: JobId, task: Option<u32>) {
        let (Some(at), Some(job_at)) = (self.roster.find_key(key), self.jobs.find(job)) else {
            return; // the node has left or the job has ended
        };
        let Some(number) = task else {
            while self.assign_from(at, job_at) {}
            return self.say_idle(at);
        };

        let task_at = job_at.task(number);
        let is_free = self.roster.get(at).is_some_and(|node| node.free() > 0);
        let is_wanted = |search: Search<'_>| search.task.wanted().is_some() && search.admits(at);
        if is_free && self.search(task_at).is_some_and(is_wanted) {
            self.assign_to_preferred(at, task_at);
        }
        self.say_idle(at);
    }
}

/// Finds a task of the job that the node may vote on.
fn find(job: &mut Job, node: &Node, draw: &mut Draw, depth: Depth, rules: Rules) -> SearchResult {
    let best = best_suit(job);

    // The pool may be full of tasks that this node must wait for. Let it open others instead.
    let ahead = if job.pool().len() >= depth.ahead && job.leavers.waits(node, rules.now) {
        depth.open
    } else {
        depth.ahead
    };
    let mut depth = Depth { ahead, ..depth };
    if job.lone.are_collected {
        // Waiting votes are confirmed first, and the node's own ones do not hold it up.
        depth.pool = 1;
        depth.ahead = depth.open;
    }

    let may = |job: &Job, task: &Task| may_take(rules, node, job, task);
    job.find(
        draw,
        depth,
        search_order(rules, node, job),
        may,
        best,
        |job: &Job, task: &Task| suits(node, job, task),
    )
}
