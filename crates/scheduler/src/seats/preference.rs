//! Selection policies: how each compares the nodes that may have a seat (TRUST.md, Who gets a seat).

use super::eligible::program_weight;
use crate::draw::Draw;
use crate::index::NodeIndex;
use crate::jobs::{Job, Task};
use crate::nodes::{Node, Roster};
use crate::votes::Holder;
use shared::job::Policy;

/// Under `balanced` one choice in this many is uniform, so that newcomers can show what they do.
const EXPLORE: usize = 10;
/// The weight 1 in fixed point.
const ONE: u64 = 256;

/// Whether the job's policy leaves it to the scheduler to judge the nodes.
pub(crate) const fn is_weighted(job: &Job) -> bool {
    matches!(
        job.policy,
        Policy::Balanced | Policy::Proven | Policy::Pool(_)
    )
}

/// Chooses one of the `able` nodes by the job's policy.
pub(crate) fn choose(
    roster: &Roster,
    draw: &mut Draw,
    job: &Job,
    task: Option<&Task>,
    able: &[NodeIndex],
) -> Option<NodeIndex> {
    let node = |at: &NodeIndex| roster.get(*at);
    let best = |worth: &dyn Fn(&Node) -> u64| {
        let known = able.iter().filter_map(|at| Some((*at, worth(node(at)?))));
        // Keeps the first of equals, which is fair because `able` is in random order.
        known.reduce(|best, next| if next.1 > best.1 { next } else { best })
    };
    match &job.policy {
        Policy::Random => able.get(draw.below(able.len())).copied(),
        Policy::Balanced if draw.below(EXPLORE) == 0 => able.get(draw.below(able.len())).copied(),
        Policy::Balanced | Policy::Proven | Policy::Pool(_) | Policy::Program(_) => {
            let weights = able
                .iter()
                .map(|at| node(at).map_or(0, |node| weight(node, job)));
            let weights: Vec<u64> = weights.collect();
            able.get(draw.weighted(&weights)).copied()
        }
        Policy::Fast => best(&|node| u64::MAX - expected_ms(node, job)).map(|(at, _)| at),
        Policy::Diverse => {
            best(&|node| task.map_or(0, |task| u64::from(new_kinds(node, task)))).map(|(at, _)| at)
        }
    }
}

/// What the job's policy program says. Without one, `log2(2 + streak)` times the node's speed
/// compared with others, from half to double.
fn weight(node: &Node, job: &Job) -> u64 {
    if job.has_policy_program() {
        return u64::from(program_weight(node, job));
    }
    let fit = match (node.speeds.of(&job.module_sha256), job.speed) {
        (Some(own), Some(usual)) => {
            (own.saturating_mul(ONE) / usual.max(1)).clamp(ONE / 2, ONE * 2)
        }
        _ => ONE,
    };
    log2(u64::from(node.streak) + 2) * fit / ONE
}

/// Binary logarithm in fixed point, linear between the powers of two.
const fn log2(number: u64) -> u64 {
    let whole = number.ilog2();
    let part = (number - (1 << whole)) * ONE / (1 << whole);
    whole as u64 * ONE + part
}

/// Time that the node would need for a large amount of the job's work, after its queue. Serves only
/// to compare nodes.
fn expected_ms(node: &Node, job: &Job) -> u64 {
    const LOT: u64 = 1 << 40;
    let speed = node.speeds.of(&job.module_sha256).or(job.speed);
    let ahead = node.in_flight.len() / usize::from(node.slots.max(1));
    let rounds = u64::try_from(ahead).unwrap_or(u64::MAX).saturating_add(1);
    (LOT / speed.unwrap_or(1).max(1)).saturating_mul(rounds)
}

/// How much the node would diversify the holders of a task's seats: 4 for another network, 2 if no
/// engine can run the task on it and on one of them, 1 for another class of machine.
pub(super) fn new_kinds(node: &Node, task: &Task) -> u8 {
    let differs = |weight: u8, is_same: &dyn Fn(&Holder) -> bool| {
        if task.holders().any(is_same) {
            0
        } else {
            weight
        }
    };
    differs(4, &|other| other.network == node.network)
        + differs(2, &|other| other.engines & node.engines != 0)
        + differs(1, &|other| other.machine == node.machine)
}

/// How well a task suits a node that asks for work, by the job's policy.
pub(crate) fn suits(node: &Node, job: &Job, task: &Task) -> u8 {
    if job.policy == Policy::Diverse {
        new_kinds(node, task)
    } else {
        0
    }
}

/// Highest result of [`suits`] for a job.
pub(crate) fn best_suit(job: &Job) -> u8 {
    if job.policy == Policy::Diverse { 7 } else { 0 }
}
