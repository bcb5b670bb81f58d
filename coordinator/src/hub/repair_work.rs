//! Reads a job's next disputes and checks from the store, and advances its rounds of checks.

use super::{HubContext, reputation_record};
use crate::store::{DoubtCounts, RepairRecord, Result, ReviewState, Store};
use scheduler::{Check, Rounds, Sealed};
use shared::api::doubts::Obstacle;
use shared::ids::{JobId, NodeKey, UnixMs};
use shared::vote::cert::Dissent;
use std::collections::{BTreeSet, HashSet};

/// Steps of the search for caught keys' votes before the results so far are used.
pub(super) const SEARCH_STEPS: u32 = 16;

/// What the scheduler is to do for a job.
#[derive(Debug, Default)]
pub(super) struct Work {
    pub(super) disputes: Vec<StoredDispute>,
    pub(super) checks: Vec<Check>,
    /// Whether a search or a round is unfinished.
    pub(super) has_more: bool,
    /// Whether the job has ended and its tasks may not run again.
    pub(super) is_forbidden: bool,
    /// Jobs whose repairs its results wait for. Only read for an idle job.
    pub(super) origins: Vec<JobId>,
}

#[derive(Debug)]
pub(super) struct StoredDispute {
    pub(super) task: u32,
    pub(super) votes: Vec<Dissent>,
    pub(super) sealed: Option<Sealed>,
    pub(super) is_decided: bool,
}

/// The work on other tasks than the `known` ones. `is_idle` says that all tasks are decided and the
/// scheduler has nothing open.
pub(super) async fn next(
    hub: &HubContext,
    id: JobId,
    known: &HashSet<u32>,
    is_idle: bool,
) -> Result<Work> {
    let (store, lease, now) = (&hub.store, &hub.lease, hub.time.now());
    let mut work = Work::default();
    if !store.may_have_doubts(id).await? {
        return Ok(work);
    }
    let is_searched = store
        .search_votes(lease, Some((id, u64::MAX)), SEARCH_STEPS)
        .await?;
    if let Some(repair) = store.repair_get(id, now).await? {
        if repair.obstacle.is_some() {
            work.is_forbidden = true;
            return Ok(work);
        }
        work = read(hub, id, ReviewState::InRound, known).await?;
        let is_quiet = is_idle && is_searched && work.disputes.is_empty() && work.checks.is_empty();
        work.has_more = repair.is_in_round || (is_quiet && is_round_due(&repair));
        if work.has_more {
            let mut rounds = rounds(&repair);
            rounds.begun += u32::from(!repair.is_in_round);
            store
                .round_advance(lease, &repair, rounds.one_in(repair.task_count))
                .await?;
        } else if is_quiet {
            store.repair_done(lease, &repair).await?;
        }
    }
    work.has_more |= !is_searched;
    if is_idle {
        let counts = store.doubt_counts(id).await?;
        let has_referee = hub.config.scheduler.defences.referee;
        for (origin, obstacle) in obstacles(store, id, &counts, has_referee, now).await? {
            if obstacle.is_none_or(Obstacle::is_temporary) {
                work.origins.push(origin);
            }
        }
    }
    Ok(work)
}

/// Open reviews up to the state `last`, without the votes of banned keys.
pub(super) async fn read(
    hub: &HubContext,
    id: JobId,
    last: ReviewState,
    known: &HashSet<u32>,
) -> Result<Work> {
    let reviews = hub.store.open_reviews(id, last, known).await?;
    let mut keys = BTreeSet::new();
    for review in &reviews {
        keys.extend(review.signers().map(|vote| vote.node_key));
        keys.extend(review.dissent.iter().map(|one| one.vote.node_key));
    }
    let banned = banned_among(hub, keys).await?;
    let mut work = Work::default();
    for review in reviews {
        let (task, missing) = (review.task, review.missing());
        let sealed = review.cert.as_ref().map(|cert| Sealed {
            attempt: cert.attempt,
            outcome: cert.outcome,
            agree: review
                .signers()
                .filter(|vote| !banned.contains(&vote.node_key))
                .copied()
                .collect(),
            signers: review.signers().map(|vote| vote.node_key).collect(),
        });
        if review.state == ReviewState::Disputed {
            let (mut votes, is_decided) = (review.dissent, review.is_decided);
            votes.retain(|one| !banned.contains(&one.vote.node_key));
            work.disputes.push(StoredDispute {
                task,
                votes,
                sealed,
                is_decided,
            });
        } else if let Some(sealed) = sealed {
            work.checks.push(Check {
                task,
                sealed,
                missing,
            });
        }
    }
    Ok(work)
}

/// Those of these keys that are banned now.
pub(super) async fn banned_among(
    hub: &HubContext,
    keys: BTreeSet<NodeKey>,
) -> Result<HashSet<NodeKey>> {
    let keys: Vec<NodeKey> = keys.into_iter().collect();
    let mut nodes = hub.store.nodes_get(&keys).await?;
    let now = hub.clock.now();
    nodes.retain(|node| reputation_record::read(node).is_ok_and(|one| one.is_banned(now)));
    Ok(nodes.iter().map(|node| node.node_key).collect())
}

pub(super) const fn is_round_due(repair: &RepairRecord) -> bool {
    rounds(repair).is_due()
}

const fn rounds(repair: &RepairRecord) -> Rounds {
    Rounds {
        caught: repair.caught,
        begun: repair.rounds,
        has_voided: repair.has_voided,
    }
}

/// For each group of the results of `job`, the job that must repair it, and what the store knows to
/// prevent that.
pub(super) async fn obstacles(
    store: &Store,
    job: JobId,
    counts: &[DoubtCounts],
    has_referee: bool,
    now: UnixMs,
) -> Result<Vec<(JobId, Option<Obstacle>)>> {
    let mut found = Vec::with_capacity(counts.len());
    for group in counts {
        let obstacle = match group.state {
            state if state.is_contradicted() && !has_referee => Some(Obstacle::RefereeOff),
            ReviewState::Disproved if has_referee => Some(Obstacle::AppealLimit),
            ReviewState::Disproved => Some(Obstacle::RefereeOff),
            ReviewState::BeyondReferee => Some(Obstacle::RefereeUnable),
            ReviewState::BeyondVolunteers => Some(Obstacle::VolunteersUnable),
            // The referee reads the inputs of the newer job.
            ReviewState::Comparing => None,
            _ => match store.repair_get(group.origin, now).await? {
                // Only the results that other jobs have taken are repaired.
                Some(repair) if repair.borrows_inputs && group.origin == job => {
                    Some(Obstacle::InputsDeleted)
                }
                repair => repair.and_then(|repair| repair.obstacle),
            },
        };
        found.push((group.origin, obstacle));
    }
    Ok(found)
}
