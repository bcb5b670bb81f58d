//! Waiting reasons: what a job waits for, and what keeps an idle node from work.

use super::census::Census;
use super::job::Job;
use super::task::{SeatState, Task};
use crate::bounds::SCANNED;
use crate::bug;
use crate::config::Diversity;
use crate::draw::Draw;
use crate::nodes::{Node, Roster};
use crate::seats::{JobRule, Rules, job_rule, may_take};
use shared::api::jobs::WaitingReason;
use shared::ids::UnixMs;
use shared::job::Policy;
use shared::volunteer::protocol::IdleReason;
use shared::vote::tally::majority;

/// Whether some connected node may take a seat of the task, now or after a pause. In a large
/// network only some nodes are checked. Under `auto`, drops the rules on networks and newcomers for
/// a task that only they block.
pub(super) fn has_candidate(
    job: &mut Job,
    number: u32,
    roster: &Roster,
    draw: &mut Draw,
    rules: Rules,
) -> bool {
    let Some(task) = job.task(number) else {
        return bug("a task waits for nodes that is not open");
    };
    let nodes = roster.candidates(job);
    let from = draw.below(nodes);
    let is_for_some = |rules: Rules| {
        let mut nodes = (from..nodes).chain(0..from).take(SCANNED);
        nodes.any(|nth| {
            let node = roster
                .get(roster.candidate(job, nth))
                .filter(|node| node.may_work());
            node.is_some_and(|node| rules.admit(node, job) && may_take(rules, node, job, task))
        })
    };
    if is_for_some(rules) {
        return true;
    }
    let may_relax = rules.diversity == Diversity::Auto && nodes <= SCANNED;
    let is_relaxed = may_relax && is_for_some(rules.relaxed());
    if let Some(task) = job.task_mut(number) {
        task.is_relaxed = is_relaxed;
        if is_relaxed && task.seating == super::Seating::First {
            job.refile(number);
        }
    }
    is_relaxed
}

pub(super) fn waiting_reason(job: &Job, diversity: Diversity) -> Option<WaitingReason> {
    let count = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
    let for_referee = || {
        let tasks = count(job.disputes.unruled());
        (tasks > 0).then_some(WaitingReason::Referee { tasks })
    };
    if job.is_done() || (job.disputes.is_backlogged() && !job.has_seats_underway()) {
        return for_referee();
    }
    let Census {
        eligible,
        networks,
        proven,
        may_start,
        ..
    } = job.census;
    let needed = majority(job.trust);
    if job.timed_out.values().any(Option::is_some) {
        return Some(WaitingReason::TooFewVolunteers {
            eligible: count(eligible),
            needed: count(eligible + 1),
            lacking: None,
            timed_out: true,
            policy: None,
            has_lone_votes: false,
        });
    }
    if eligible < usize::from(needed) {
        let (eligible, needed) = (count(eligible), u32::from(needed));
        return Some(match job.policy {
            Policy::Proven => WaitingReason::ProvenOnly {
                proven: eligible,
                needed,
                lacking: job.census.lacking,
            },
            Policy::Pool(_) => WaitingReason::PoolOnly {
                members: eligible,
                needed,
                lacking: job.census.lacking,
            },
            _ => WaitingReason::TooFewVolunteers {
                eligible,
                needed,
                lacking: job.census.lacking,
                timed_out: false,
                policy: job.policy_wait(),
                has_lone_votes: !job.lone.tasks.is_empty(),
            },
        });
    }
    if !may_start && diversity == Diversity::Strict && networks < usize::from(needed) {
        return Some(WaitingReason::TooFewNetworks {
            networks: count(networks),
            needed: u32::from(needed),
            has_lone_votes: !job.lone.tasks.is_empty(),
        });
    }
    if !may_start {
        return Some(WaitingReason::TooFewProven {
            proven: count(proven),
            needed: 1,
        });
    }
    let counts = job.counts();
    if !job.has_work()
        && !job.has_seats_underway()
        && let Some(reason) = for_referee()
    {
        return Some(reason);
    }
    let is_only_stuck = !job.has_work() && counts.voted == 0 && !job.has_seats_underway();
    if is_only_stuck && let Some(task) = job.stuck().first().and_then(|task| job.task(*task)) {
        return Some(stuck_reason(job, task, diversity));
    }
    if job.shortage.is_reported {
        return Some(WaitingReason::FEW_PROVEN);
    }
    if eligible < usize::from(job.trust) {
        return Some(WaitingReason::OneMoreIfDisagree {
            eligible: count(eligible),
            trust: u32::from(job.trust),
        });
    }
    let is_waiting = job.has_work() && counts.voted == 0 && !job.has_seats_underway();
    is_waiting.then_some(WaitingReason::BUSY)
}

/// What a task needs that no connected node may take.
fn stuck_reason(job: &Job, task: &Task, diversity: Diversity) -> WaitingReason {
    let count = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
    let seats = task.seats.iter();
    let seats = seats
        .filter(|seat| !matches!(seat.state, SeatState::Empty))
        .count();
    let Census {
        eligible,
        networks,
        proven,
        ..
    } = job.census;
    let newcomers = usize::from(majority(task.chosen)) - 1;
    if diversity == Diversity::Strict && eligible >= seats && proven + newcomers < seats {
        return WaitingReason::TooFewProven {
            proven: count(proven),
            needed: count(seats - newcomers),
        };
    }
    if diversity == Diversity::Strict && eligible >= seats && networks < seats {
        return WaitingReason::TooFewNetworks {
            networks: count(networks),
            needed: count(seats),
            has_lone_votes: !job.lone.tasks.is_empty(),
        };
    }
    WaitingReason::TooFewVolunteers {
        eligible: count(eligible),
        needed: count(seats.max(eligible + 1)),
        lacking: job.census.lacking,
        timed_out: false,
        policy: job.policy_wait(),
        has_lone_votes: !job.lone.tasks.is_empty(),
    }
}

/// The reason for which these jobs have no work for a node that may work.
pub(super) fn idle_reason<'a>(
    now: UnixMs,
    node: &Node,
    jobs: impl Iterator<Item = &'a Job>,
) -> IdleReason {
    let (mut has_own, mut has_others, mut has_seats) = (false, false, false);
    let mut again_at: Option<UnixMs> = None;
    for job in jobs {
        match job_rule(node, job) {
            JobRule::Own => has_own = true,
            JobRule::May if job.has_work() => {
                has_seats = true;
                let of_job = job.again_at(node, now);
                again_at = again_at.into_iter().chain(of_job).min();
            }
            JobRule::May | JobRule::Unfit => has_others = true,
        }
    }
    match again_at {
        Some(until_ms) => IdleReason::Backoff { until_ms },
        None if has_seats => IdleReason::SeatRules,
        None if has_own && !has_others => IdleReason::OwnJobs,
        None => IdleReason::NoWork,
    }
}
