//! Census: counts the connected nodes that may vote on a job's tasks. The result decides whether
//! the job can start and which seat rules hold.
//!
//! Counting stops once more nodes cannot change the answer, so it stays cheap in a large network.
//! If few of many nodes qualify, a tick counts them all, for one job at a time.

use super::job::Job;
use crate::bounds::{SAMPLE, SCANNED, SEARCHED};
use crate::config::Diversity;
use crate::draw::Draw;
use crate::index::NodeIndex;
use crate::nodes::{Node, Roster};
use crate::seats::{JobRule, is_welcome, job_rule};
use shared::api::jobs::Lacking;
use shared::job::{MAX_TRUST, Policy};
use shared::vote::tally::majority;
use std::collections::HashSet;

/// No rule needs more nodes, networks or proven nodes than a task has seats.
const ENOUGH: usize = MAX_TRUST as usize;

/// Number of connected nodes that may vote on a job's tasks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Census {
    /// An estimate above [`ENOUGH`], like the next two.
    pub(crate) eligible: usize,
    pub(crate) networks: usize,
    pub(crate) proven: usize,
    /// Whether there is one among them that no admin trusts.
    pub(crate) has_strangers: bool,
    /// Number of connected nodes that take the job; `None` if all do.
    pub(crate) takers: Option<usize>,
    /// Number of connected nodes that the job's policy program excludes.
    pub(crate) excluded: usize,
    /// What keeps other nodes from the job, while it has fewer than [`ENOUGH`].
    pub(crate) lacking: Option<Lacking>,
    /// Whether these nodes are enough to start tasks.
    pub(crate) may_start: bool,
    /// Whether the count stopped before it had found enough nodes or examined all.
    is_partial: bool,
    /// The version of [`Recounts`] for which it was taken.
    version: u64,
}

/// Totals that decide for every job that needs no count of its own, each up to [`ENOUGH`].
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Crowd {
    nodes: usize,
    networks: usize,
    proven: usize,
}

impl Crowd {
    fn of(roster: &Roster) -> Self {
        Self {
            nodes: roster.len().min(ENOUGH),
            networks: roster.networks().min(ENOUGH),
            proven: roster.proven().min(ENOUGH),
        }
    }
}

impl Census {
    fn of_all(roster: &Roster) -> Self {
        Self {
            eligible: roster.len(),
            networks: roster.networks(),
            proven: roster.proven(),
            has_strangers: roster.trusted() < roster.len(),
            ..Self::default()
        }
    }

    /// Counts the nodes at `places` that are `fit`. Examines at most `most` nodes.
    fn of(
        roster: &Roster,
        places: impl Iterator<Item = NodeIndex>,
        most: usize,
        fit: impl Fn(&Node) -> bool,
    ) -> Self {
        let mut census = Self::default();
        let mut networks = HashSet::new();
        let mut joined = HashSet::new();
        let mut seen = 0;
        for node in places.filter_map(|at| roster.get(at)) {
            if seen == most {
                census.is_partial = true;
                break;
            }
            seen += 1;
            if !fit(node) {
                continue;
            }
            // Joined devices have one vote together.
            let is_counted = node.siblings.as_ref().is_some_and(|siblings| {
                joined.insert(node.key);
                siblings.iter().any(|key| joined.contains(key))
            });
            census.eligible += usize::from(!is_counted);
            census.proven += usize::from(node.proven);
            census.has_strangers |= !node.trusted;
            networks.insert(node.network);
            let has_enough = census.eligible >= ENOUGH
                && networks.len() >= roster.networks().min(ENOUGH)
                && census.proven >= roster.proven().min(ENOUGH);
            if has_enough && roster.len() > SCANNED {
                // Assume that the nodes not examined are like these.
                census.eligible = census.eligible * roster.len() / seen;
                break;
            }
        }
        census.networks = networks.len();
        census
    }
}

/// Whether the job's nodes must be counted one by one. In a large network resting nodes and joined
/// devices do not matter, because enough others are left.
fn needs_own_count(job: &Job, roster: &Roster) -> bool {
    (roster.resting() + roster.with_siblings > 0 && roster.len() <= SCANNED)
        || roster.excludes_some_for(&job.submitter_key)
        || roster.takers(job).is_some()
        || roster.least_memory() < job.memory_pages
        || matches!(job.policy, Policy::Proven | Policy::Pool(_))
}

/// Counts the nodes that may vote on the job. Examines at most `most` nodes, from place `from` on.
fn count(job: &Job, roster: &Roster, from: NodeIndex, most: usize) -> Census {
    let fit = |node: &Node| node.may_work() && job_rule(node, job) == JobRule::May;
    if let Policy::Pool(name) = &job.policy {
        let members = roster.pool(name).into_iter().flatten().copied();
        return Census::of(roster, members, most, fit);
    }
    if let Some(takers) = roster.few_takers(job) {
        let census = Census::of(roster, takers.iter().copied(), most, fit);
        // An estimate assumes that all other nodes are like those examined.
        let eligible = census.eligible.min(takers.len());
        return Census { eligible, ..census };
    }
    let places = roster
        .indexes()
        .skip(from.0)
        .chain(roster.indexes().take(from.0));
    Census::of(roster, places, most, fit)
}

/// What the nodes lack that could otherwise vote on the job. Examines the same few each time, so
/// that the answer does not change by chance.
fn lacking(job: &Job, roster: &Roster) -> Option<Lacking> {
    let places: Box<dyn Iterator<Item = NodeIndex> + '_> = match &job.policy {
        Policy::Pool(name) => Box::new(roster.pool(name)?.iter().copied()),
        Policy::Proven => Box::new(roster.proven_nodes().iter().copied()),
        _ => Box::new(roster.indexes()),
    };
    let nodes: Vec<&Node> = places
        .filter_map(|at| roster.get(at))
        .take(SCANNED)
        .collect();
    let welcome = nodes
        .iter()
        .copied()
        .filter(|node| node.has_reported && is_welcome(node, job));
    let lacking = Lacking {
        refuted: nodes
            .iter()
            .any(|node| node.refuted_for.contains(&job.submitter_key)),
        ..job.needs.lacking(welcome).unwrap_or_default()
    };
    (lacking != Lacking::default()).then_some(lacking)
}

/// Tells which censuses are outdated.
#[derive(Debug, Default)]
pub(crate) struct Recounts {
    /// Increases whenever a change of the connected nodes may have outdated a census.
    version: u64,
    crowd: Crowd,
}

/// How many nodes a census may examine.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Effort {
    /// Enough for nearly all jobs.
    Some,
    /// All of them. A tick does this for one job only.
    All,
}

impl Recounts {
    /// Records a change of the connected nodes or of what they may do. Returns whether the jobs
    /// must be recounted at once. Otherwise the next ticks do it.
    pub(crate) fn roster_changed(&mut self, roster: &Roster, jobs: usize) -> bool {
        self.version += 1;
        let crowd = Crowd::of(roster);
        let is_the_same = crowd == std::mem::replace(&mut self.crowd, crowd);
        jobs <= SAMPLE && !(is_the_same && roster.len() > SCANNED)
    }

    /// How to take the job's census again; `None` if it still holds.
    pub(crate) fn is_due(&self, census: &Census, may_see_all: bool) -> Option<Effort> {
        if census.is_partial && may_see_all {
            return Some(Effort::All);
        }
        (census.version != self.version).then_some(Effort::Some)
    }

    /// Counts the nodes that may vote on a job's tasks.
    pub(crate) fn recount(
        &self,
        job: &mut Job,
        roster: &Roster,
        draw: &mut Draw,
        diversity: Diversity,
        effort: Effort,
    ) {
        let most = match effort {
            Effort::Some => SEARCHED,
            Effort::All => usize::MAX,
        };
        let needed = usize::from(majority(job.trust));
        let before = job.census;
        let mut census = if needs_own_count(job, roster) {
            let from = if roster.len() > most {
                roster.random_index(draw)
            } else {
                NodeIndex(0)
            };
            count(job, roster, from, most)
        } else {
            Census::of_all(roster)
        };
        census.may_start = census.eligible >= needed
            && (diversity != Diversity::Strict || (census.networks >= needed && census.proven > 0));
        if census.is_partial && !census.may_start {
            // The missing nodes may be among those not examined. Keep the old result until a tick
            // examines all.
            let is_partial = true;
            census = Census {
                is_partial,
                ..before
            };
        }
        census.takers = roster.takers(job).map(|takers| takers.count);
        census.excluded = roster.takers(job).map_or(0, |takers| takers.excluded);
        let are_some_left_out =
            census.takers.is_some() || roster.excludes_some_for(&job.submitter_key);
        let may_wait = are_some_left_out && census.eligible < ENOUGH;
        census.lacking = may_wait.then(|| lacking(job, roster)).flatten();
        census.version = self.version;
        job.census = census;
        // With fewer networks or proven nodes a seat rule may no longer apply. Then connected nodes
        // may take tasks that were stuck.
        let may_be_looser = census.networks.min(ENOUGH) < before.networks.min(ENOUGH)
            || census.proven.min(ENOUGH) < before.proven.min(ENOUGH);
        if may_be_looser {
            for task in job.stuck().clone() {
                job.unstick(task);
            }
        }
    }
}
