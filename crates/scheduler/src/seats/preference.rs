//! Selection policies: which free node is preferred for a seat (TRUST.md section 3).
//!
//! No policy leaves a node idle while there is a seat that it may take.

use super::eligible::{Rules, may_take, needs_proven, program_weight};
use crate::draw::Draw;
use crate::jobs::{Job, Seating, Task};
use crate::nodes::{Load, Node, Roster};
use crate::votes::Holder;
use shared::job::Policy;
use shared::vote::tally::majority;

/// Under `balanced` one choice in this many is uniform, so that newcomers can show what they do.
const EXPLORE: usize = 10;
/// Members of a private group, or voters of a file list, examined for one choice.
const MEMBERS: usize = 64;
const MINUTE_MS: u64 = 60_000;
/// The weight 1 in fixed point.
const ONE: u64 = 256;

/// Chooses a free node for a seat of a task; `None` if none is found that may take it. Nodes that
/// lost a seat of the task come last.
pub(crate) fn pick(
    (roster, draw, rules): (&Roster, &mut Draw, Rules),
    (job, task): (&Job, &Task),
    loads: &[Load],
) -> Option<usize> {
    let other = pick_other((roster, draw, rules), (job, task), loads);
    if other.is_some() || task.former.is_empty() {
        return other;
    }
    let may = |at: usize| may_have(roster, rules, (job, task), at);
    loads.iter().find_map(|load| {
        let able = sample(roster, draw, job, *load, may);
        choose(roster, draw, job, Some(task), &able)
    })
}

/// Like [`pick`], but only among nodes that never had a seat of the task.
fn pick_other(
    (roster, draw, rules): (&Roster, &mut Draw, Rules),
    (job, task): (&Job, &Task),
    loads: &[Load],
) -> Option<usize> {
    let may = |at: usize| may_have(roster, rules, (job, task), at) && !had_before(roster, task, at);
    if let Some(at) = find_holder((roster, draw, rules), (job, task), loads) {
        return Some(at);
    }
    if let Some(at) = find_stayer((roster, draw, rules), (job, task), loads) {
        return Some(at);
    }
    if wants_proven(job, task)
        && let Some(at) = free_proven(roster, draw, loads, may)
    {
        return Some(at);
    }
    // The other seats keep their random draws, so that released event logs still replay.
    let only_proven = (job.has_policy_program() || task.seating == Seating::First)
        && needs_proven(rules, job, task);
    loads.iter().find_map(|load| {
        let able = sample_among(roster, draw, job, (*load, only_proven), may);
        choose(roster, draw, job, Some(task), &able)
    })
}

/// Chooses a node with a free slot that holds the job's files. Such nodes are preferred only for
/// seats that are no majority, and a claim counts only after an accepted vote with these files.
/// Otherwise accomplices could meet in a task by naming its files (ADR 18).
fn find_holder(
    (roster, draw, rules): (&Roster, &mut Draw, Rules),
    (job, task): (&Job, &Task),
    loads: &[Load],
) -> Option<usize> {
    let list = job.needs.list_worth_holding()?;
    let is_minority = task.holders().count() + 1 < usize::from(majority(task.chosen));
    if !is_weighted(job) || !is_minority || task.is_contested() {
        return None;
    }
    let has_slot = |load: Load| load != Load::Ahead && loads.contains(&load);
    let is_ready = |node: &Node| {
        node.load().is_some_and(has_slot) && (node.proven || !rules.exceeds_share(node, job))
    };
    let may = |at: &usize| {
        roster.get(*at).is_some_and(is_ready)
            && holds_files(roster, job, *at)
            && may_have(roster, rules, (job, task), *at)
            && !had_before(roster, task, *at)
    };
    let voters = roster.file_voters.of(list, draw.below(roster.places()));
    let able: Vec<usize> = voters.take(MEMBERS).filter(may).collect();
    choose(roster, draw, job, Some(task), &able)
}

/// Chooses a node for a long task, among those with a free slot that have been connected longest.
/// Whoever has stayed long is likely to stay on. Ages within a factor of two count as equal.
fn find_stayer(
    (roster, draw, rules): (&Roster, &mut Draw, Rules),
    (job, task): (&Job, &Task),
    loads: &[Load],
) -> Option<usize> {
    if !job.prefers_stayers {
        return None;
    }
    let may = |at: usize| may_have(roster, rules, (job, task), at) && !had_before(roster, task, at);
    let with_slot = loads.iter().filter(|load| **load != Load::Ahead);
    let mut able: Vec<usize> = with_slot
        .flat_map(|load| sample(roster, draw, job, *load, may))
        .collect();
    let worth = |at: &usize| {
        let node = roster.get(*at)?;
        let age = (rules.now.since(node.joined_at) / MINUTE_MS).checked_ilog2();
        Some((
            node.proven && wants_proven(job, task),
            age,
            node.in_flight.is_empty(),
        ))
    };
    let best = able.iter().map(worth).max()?;
    able.retain(|at| worth(at) == best);
    choose(roster, draw, job, Some(task), &able)
}

/// Whether the job's policy leaves it to the scheduler to judge the nodes.
pub(crate) const fn is_weighted(job: &Job) -> bool {
    matches!(
        job.policy,
        Policy::Balanced | Policy::Proven | Policy::Pool(_)
    )
}

/// Whether the node has computed with the job's files, and says that it still holds them.
fn holds_files(roster: &Roster, job: &Job, at: usize) -> bool {
    let (Some(list), Some(node)) = (job.needs.list_worth_holding(), roster.get(at)) else {
        return false;
    };
    node.file_lists.contains(&list) && roster.file_voters.contains(list, at)
}

/// Whether the node may have a seat of the task now.
fn may_have(roster: &Roster, rules: Rules, (job, task): (&Job, &Task), at: usize) -> bool {
    let node = roster.able(at);
    node.is_some_and(|node| rules.admit(node, job) && may_take(rules, node, job, task))
}

/// Whether the node lost a seat of the task before.
fn had_before(roster: &Roster, task: &Task, at: usize) -> bool {
    let node = roster.get(at);
    !task.former.is_empty() && node.is_some_and(|node| task.former.has(&node.key))
}

/// Some free nodes with this load for which `may` holds, by the job's policy.
pub(crate) fn sample(
    roster: &Roster,
    draw: &mut Draw,
    job: &Job,
    load: Load,
    may: impl Fn(usize) -> bool,
) -> Vec<usize> {
    sample_among(roster, draw, job, (load, false), may)
}

/// Like [`sample`]. With `only_proven`, the caller knows that `may` holds for no newcomer.
pub(super) fn sample_among(
    roster: &Roster,
    draw: &mut Draw,
    job: &Job,
    (load, only_proven): (Load, bool),
    may: impl Fn(usize) -> bool,
) -> Vec<usize> {
    let is_free = |at: &usize| {
        roster
            .get(*at)
            .is_some_and(|node| node.load() == Some(load))
    };
    if let Some(takers) = roster.few_takers(job) {
        let mut able = takers.to_vec();
        able.retain(|at| is_free(at) && may(*at));
        let first = draw.below(able.len());
        able.rotate_left(first);
        return able;
    }
    let Policy::Pool(name) = &job.policy else {
        let only_proven = only_proven || job.policy == Policy::Proven;
        let weights = job.selection.as_ref().map(|selection| &selection.weights);
        let may = |at, class| {
            debug_assert_eq!(roster.get(at).map(|node| node.class), Some(class));
            weights.is_none_or(|weights| weights.of(class) > 0) && may(at)
        };
        return roster.free().sample(draw, load, only_proven, may);
    };
    let Some(members) = roster.pool(name) else {
        return Vec::new();
    };
    let from = draw.below(roster.places());
    let members = members
        .range(from..)
        .chain(members.range(..from))
        .take(MEMBERS);
    members
        .copied()
        .filter(|at| is_free(at) && may(*at))
        .collect()
}

/// Chooses one of the `able` nodes by the job's policy.
pub(crate) fn choose(
    roster: &Roster,
    draw: &mut Draw,
    job: &Job,
    task: Option<&Task>,
    able: &[usize],
) -> Option<usize> {
    let node = |at: &usize| roster.get(*at);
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
fn new_kinds(node: &Node, task: &Task) -> u8 {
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

/// Whether the next seat is the last chance to have a proven node among the first voters.
fn wants_proven(job: &Job, task: &Task) -> bool {
    job.policy == Policy::Balanced
        && task.to_assign() == 1
        && !task.holders().any(|holder| holder.proven)
}

fn free_proven(
    roster: &Roster,
    draw: &mut Draw,
    loads: &[Load],
    may: impl Fn(usize) -> bool,
) -> Option<usize> {
    let free = loads.iter();
    free.filter(|load| roster.free().len(**load, true) > 0)
        .find_map(|load| {
            let able = roster.free().sample(draw, *load, true, |at, _| may(at));
            able.first().copied()
        })
}

/// Finds a free node that should get this seat instead of `at`, which asked for work. If `at` lost
/// the task before, that is a node that never had it. Otherwise it is a node that holds the job's
/// files, one that has stayed long, a proven node under `balanced`, or one that differs more from
/// the task's other nodes under `diverse`.
pub(crate) fn find_preferred(
    (roster, draw, rules): (&Roster, &mut Draw, Rules),
    (job, task): (&Job, &Task),
    at: usize,
) -> Option<usize> {
    let asking = roster.get(at)?;
    if had_before(roster, task, at) {
        return pick_other((roster, draw, rules), (job, task), &Load::ALL);
    }
    if !holds_files(roster, job, at)
        && let Some(holder) = find_holder((roster, draw, rules), (job, task), &Load::ALL)
    {
        return Some(holder);
    }
    if !holds_files(roster, job, at)
        && let Some(stayer) = find_stayer((roster, draw, rules), (job, task), &Load::ALL)
    {
        return Some(stayer);
    }
    let may = |other: usize| may_have(roster, rules, (job, task), other);
    if job.policy == Policy::Diverse {
        let own = new_kinds(asking, task);
        let differs_more = |other: usize| {
            let kinds = roster.get(other).map_or(0, |node| new_kinds(node, task));
            kinds > own && may(other)
        };
        return Load::ALL.into_iter().find_map(|load| {
            let able = sample(roster, draw, job, load, differs_more);
            choose(roster, draw, job, Some(task), &able)
        });
    }
    if asking.proven || !wants_proven(job, task) {
        return None;
    }
    free_proven(roster, draw, &Load::ALL, may)
}
