//! Eligibility: which node may take a seat of which task (TRUST.md sections 2 and 3).

use crate::config::Diversity;
use crate::jobs::{Job, SearchOrder, Seating, Task, Wants};
use crate::nodes::Node;
use shared::ids::UnixMs;
use shared::job::Policy;
use shared::vote::tally::majority;

/// Usual length of the longest runs that may queue on a node while submitters share the volunteers.
const MAX_QUEUED_RUN_MS: u64 = 500;

/// Conditions for taking a seat that depend neither on the node nor on the task.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Rules {
    pub(crate) diversity: Diversity,
    pub(crate) now: UnixMs,
    /// Whether long tasks may take all slots of one more node.
    pub(crate) may_book: bool,
    /// Whether new keys wait for a referee that has fallen behind.
    pub(crate) holds_new_keys: bool,
    /// Whether a small job and another submitter's job have had work lately.
    pub(crate) is_shared: bool,
}

impl Rules {
    /// Rules without temporary limits: all pauses count as over. They tell whether a node can take
    /// a seat now or later.
    pub(crate) const fn lasting(diversity: Diversity) -> Self {
        Self {
            diversity,
            now: UnixMs(u64::MAX),
            may_book: true,
            holds_new_keys: false,
            is_shared: false,
        }
    }

    /// The same rules, but with no limits on networks and newcomers.
    pub(crate) const fn relaxed(self) -> Self {
        let diversity = Diversity::Off;
        Self { diversity, ..self }
    }

    /// Whether a node may have seats of a job now.
    pub(crate) fn admit(self, node: &Node, job: &Job) -> bool {
        job_rule(node, job) == JobRule::May
            && job.leavers.pause(node, self.now).is_none()
            && !(self.holds_new_keys && job.disputes.holds_back(node))
    }

    /// Whether this job must leave the node's last slot to short tasks.
    pub(crate) fn keep_last_slot(self, node: &Node, job: &Job) -> bool {
        !self.may_book && job.needs.is_long() && node.long_seats + 1 >= node.usable_slots()
    }

    /// Whether a seat of this job would have to queue on the node, and may not. A node runs its seats
    /// in order, so another submitter's would wait for the whole run.
    pub(crate) fn keep_queue_short(self, node: &Node, job: &Job) -> bool {
        self.is_shared
            && node.in_flight.len() >= usize::from(node.usable_slots())
            && job.clock.mean_ms() > Some(MAX_QUEUED_RUN_MS)
    }

    /// Whether this job may not use the room that the node has now.
    pub(crate) fn must_wait(self, node: &Node, job: &Job) -> bool {
        self.keep_last_slot(node, job) || self.keep_queue_short(node, job)
    }

    pub(super) fn begins_with_proven(self, job: &Job, chosen: u8) -> bool {
        !job.is_together && limits_newcomers(self.diversity, job, chosen)
    }

    /// Whether the node may take a seat only where newcomers with it are not a majority.
    fn limits(self, node: &Node, job: &Job, chosen: u8) -> bool {
        !node.proven && limits_newcomers(self.diversity, job, chosen)
    }
}

/// Whether a node may vote on a job's tasks at all.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum JobRule {
    May,
    /// The node belongs to the job's submitter.
    Own,
    /// The node does not meet the job's needs, is refuted for its owner, or its policy excludes it.
    Unfit,
}

pub(crate) fn job_rule(node: &Node, job: &Job) -> JobRule {
    if node.owners.contains(&job.submitter_key) {
        JobRule::Own
    } else if node.memory_pages < job.memory_pages
        || !job.needs.are_met_by(node)
        || !is_admitted(node, job)
    {
        JobRule::Unfit
    } else {
        JobRule::May
    }
}

/// Whether a node could vote on a job's tasks if it met its needs.
pub(crate) fn is_welcome(node: &Node, job: &Job) -> bool {
    !node.owners.contains(&job.submitter_key) && is_admitted(node, job)
}

/// The weight that the job's policy program gives a node; 0 in a job without one.
pub(super) fn program_weight(node: &Node, job: &Job) -> u16 {
    let selection = job.selection.as_ref();
    selection.map_or(0, |selection| selection.weights.of(node.class))
}

fn is_admitted(node: &Node, job: &Job) -> bool {
    if node.refuted_for.contains(&job.submitter_key) {
        return false;
    }
    match &job.policy {
        Policy::Program(_) => program_weight(node, job) > 0,
        Policy::Proven => node.proven,
        Policy::Pool(name) => node.pools.contains(name),
        Policy::Balanced | Policy::Random | Policy::Fast | Policy::Diverse => true,
    }
}

/// Whether a node that [`Rules::admit`] allows in the job may have a seat of this task.
pub(crate) fn may_take(rules: Rules, node: &Node, job: &Job, task: &Task) -> bool {
    let rules = if task.is_relaxed {
        rules.relaxed()
    } else {
        rules
    };
    let needs_other_network = keeps_networks_apart(rules.diversity, job, task.chosen)
        || (job.lone.need_other_network && (task.had_lone_vote || task.is_round_check()));
    !task.is_held_by(&node.key)
        && !node.has_sibling_in(task)
        && may_check(node, job, task)
        && (job.hold().is_none() || task.holders().next().is_some())
        && task.former.admits(&node.key, rules.now)
        && (!needs_other_network || is_in_other_network(node, task))
        && (!rules.limits(node, job, task.chosen) || admits_newcomer(rules, task))
        // A drawn seat waits for the slot instead.
        && (task.seating == Seating::ByLot || !rules.must_wait(node, job))
        // A stranger may have joined since the job's nodes were counted.
        && (task.seating != Seating::Together || node.trusted || !job.needs_trust)
}

/// No signer checks its own result. A round waits for every node that may check, so one late node
/// would hold up each of its tasks.
fn may_check(node: &Node, job: &Job, task: &Task) -> bool {
    task.check.as_ref().is_none_or(|check| {
        let is_in_time = !task.is_round_check() || !job.clock.was_late(node);
        is_in_time && !check.sealed.signers.contains(&node.key)
    })
}

fn is_in_other_network(node: &Node, task: &Task) -> bool {
    let mut signers = task.check.iter().flat_map(|check| &check.networks);
    task.holders().all(|other| other.network != node.network)
        && signers.all(|other| *other != node.network)
}

/// Whether the next seat may go to a newcomer although the newcomer rule applies.
fn admits_newcomer(rules: Rules, task: &Task) -> bool {
    match task.seating {
        Seating::First => false,
        Seating::ByLot if rules.diversity != Diversity::Strict || task.check.is_some() => true,
        Seating::ByLot | Seating::Together => task.has_room_for_newcomer(),
    }
}

/// Whether no newcomer may take the task's next seat.
pub(super) fn needs_proven(rules: Rules, job: &Job, task: &Task) -> bool {
    !task.is_relaxed
        && task.wants() == Wants::Proven
        && limits_newcomers(rules.diversity, job, task.chosen)
}

/// Which of a job's tasks the node should try first.
pub(crate) fn search_order(rules: Rules, node: &Node, job: &Job) -> SearchOrder {
    if rules.limits(node, job, job.trust) {
        SearchOrder::ForAnyone
    } else if node.proven && limits_newcomers(rules.diversity, job, job.trust) {
        SearchOrder::ForProven
    } else {
        SearchOrder::Evenly
    }
}

/// Whether one network may have only one seat of a task with `chosen` seats.
fn keeps_networks_apart(diversity: Diversity, job: &Job, chosen: u8) -> bool {
    match diversity {
        Diversity::Strict => true,
        Diversity::Auto => job.census.networks >= usize::from(chosen),
        Diversity::Off => false,
    }
}

/// Whether unproven nodes may have at most m - 1 seats of a task with `chosen` seats.
pub(crate) fn limits_newcomers(diversity: Diversity, job: &Job, chosen: u8) -> bool {
    let enough_proven = usize::from(chosen - majority(chosen)) + 1;
    match diversity {
        Diversity::Strict => true,
        Diversity::Auto => job.census.proven >= enough_proven && !job.clock.are_proven_late(),
        Diversity::Off => false,
    }
}
