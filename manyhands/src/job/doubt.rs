//! What commands say about results in doubt, and when they refuse them.

use crate::console::Console;
use crate::failure::BadResults;
use crate::source::chunk_numbers::groups;
use anyhow::Result;
use shared::api::doubts::{Doubts, Obstacle};
use shared::ids::{JobId, NodeKey};
use shared::ledger::bundle::VOID_CERT_RULE;
use shared::submitter::backing::Backing;
use shared::text::plural::{counted, counted_as};
use std::collections::BTreeSet;
use submitter::doubts::Review;
use submitter::error::ClientError;
use submitter::ledger::error::LedgerError;

/// For readers of proofs and exports.
pub(crate) const UNKNOWN_OFFLINE: &str = "Without the coordinator, it is unknown whether a signer has been caught lying, or a result has since been disputed or declared void.";

const ROUND: &str = "the results are being checked again, because several liars were caught";

/// Says why a command waits for a repair, but not again for each repaired result.
#[derive(Debug, Default)]
pub(super) struct RepairProgress {
    told: Option<Doubts>,
}

impl RepairProgress {
    pub(super) fn show(&mut self, job: JobId, doubts: Option<Doubts>, console: &Console) {
        let stage = |doubts: Doubts| (doubts.results > 0, doubts.obstacle);
        if doubts.is_some() && doubts.map(stage) != self.told.map(stage) {
            self.told = doubts;
            let words = summary(doubts);
            let words = words.as_deref().unwrap_or(ROUND);
            console.say(&format!("Job {job}: {words}"));
        }
    }
}

/// The server's summary of a job. `None` if nothing is in doubt.
pub(crate) fn summary(doubts: Option<Doubts>) -> Option<String> {
    match doubts? {
        Doubts {
            results: 0,
            round: true,
            ..
        } => Some(ROUND.to_owned()),
        Doubts {
            results: 0,
            counting: false,
            ..
        } => None,
        Doubts { results: 0, .. } => {
            Some("results may be in doubt, because a wrong vote was just found".to_owned())
        }
        doubts => Some(words(doubts.results as usize, doubts.obstacle)),
    }
}

/// Adds the number of results in doubt to a job's state in a list.
pub(super) fn marked(state: String, doubts: Option<Doubts>) -> String {
    match doubts.map_or(0, |doubts| doubts.results) {
        0 if doubts.is_some_and(|doubts| doubts.round) => format!("{state}, being checked again"),
        0 => state,
        results => format!("{state}, {results} in doubt"),
    }
}

fn words(results: usize, obstacle: Option<Obstacle>) -> String {
    let results = counted_as(results, "result is", "results are");
    format!("{results} in doubt; {}", repair(obstacle))
}

fn repair(obstacle: Option<Obstacle>) -> String {
    match obstacle {
        None => "a repair is under way".to_owned(),
        Some(why) if why.is_temporary() => {
            format!("the repair is delayed, because {}", why.words())
        }
        Some(why) => format!("no repair is possible, because {}", why.words()),
    }
}

/// What the user can do about these tasks.
fn remedy(job: JobId, tasks: &[u32], obstacle: Option<Obstacle>) -> String {
    match obstacle.filter(|why| !why.is_temporary()) {
        None => format!("To wait for the repair: manyhands job results {job} --wait"),
        Some(Obstacle::InputsDeleted | Obstacle::GrantRevoked | Obstacle::ProgramWithdrawn) => {
            "Post the job again, with --fresh.".to_owned()
        }
        Some(_) => format!(
            "To run the tasks again: manyhands job submit --rerun {job} --tasks {}",
            listed(tasks)
        ),
    }
}

/// What an appeal against these tasks has led to, and what to do next.
pub(super) fn after_appeal(
    job: JobId,
    tasks: &[u32],
    answer: Result<Option<Obstacle>, ClientError>,
) -> String {
    let (words, obstacle) = match answer {
        Ok(Some(why)) if !why.is_temporary() => (
            format!("The referee cannot decide, because {}", why.words()),
            Some(why),
        ),
        Ok(_) => ("The referee was asked to decide".to_owned(), None),
        Err(error) => (
            format!("The referee could not be asked ({error})"),
            Some(Obstacle::Other),
        ),
    };
    format!("{words}. {}", remedy(job, tasks, obstacle))
}

/// Ascending numbers as `--tasks` takes them.
pub(super) fn listed(tasks: &[u32]) -> String {
    groups(tasks).join(",")
}

pub(super) fn warn(job: JobId, review: &Review, console: &Console) {
    let tasks: Vec<u32> = review.in_doubt.iter().copied().collect();
    if !tasks.is_empty() {
        let words = words(tasks.len(), review.obstacle);
        console.say(&format!(
            "Warning: {words}. {}",
            remedy(job, &tasks, review.obstacle)
        ));
    } else if !review.rounds.is_empty() {
        console.say(&format!("Warning: {ROUND}."));
    }
}

/// What to say about results instead of calling them verified.
pub(super) fn reservation(review: &Review) -> Option<String> {
    match review.in_doubt.len() {
        0 if review.rounds.is_empty() => None,
        0 => Some("further checks are open".to_owned()),
        count => Some(format!("{count} in doubt")),
    }
}

/// Fails as the comparison with the ledger would, if the review knows of a void certificate.
pub(super) fn refuse_void(review: &Review) -> Result<()> {
    let Some(task) = review.replaced.first() else {
        return Ok(());
    };
    let words = format!("the certificate of task {task} has just been declared void: try again");
    Err(LedgerError::broken(VOID_CERT_RULE, words).into())
}

/// Fails if only caught liars have signed a result. `anyway` says how to use it nevertheless.
pub(super) fn refuse_lies(job: JobId, review: &Review, anyway: &str) -> Result<()> {
    if review.only_liars.is_empty() {
        return Ok(());
    }
    let tasks: Vec<u32> = review.in_doubt.iter().copied().collect();
    let message = format!(
        "only volunteers who were caught lying or contradicted by the referee have signed {} of job {job}. In all, {}.\nAffected tasks: {}\n{}\n{anyway}",
        counted(review.only_liars.len(), "result"),
        words(tasks.len(), review.obstacle),
        listed(&tasks),
        remedy(job, &tasks, review.obstacle),
    );
    Err(BadResults {
        cause: "caught_liars",
        tasks,
        message,
    }
    .into())
}

/// The `wrong` tasks, and those that have no majority without their signers. Both lists ascend.
pub(super) fn affected(results: &[(u32, &Backing)], wrong: &[u32]) -> Vec<u32> {
    let is_wrong = |task: &u32| wrong.binary_search(task).is_ok();
    let lies = results.iter().filter(|(task, _)| is_wrong(task));
    let suspects: BTreeSet<NodeKey> = lies
        .flat_map(|(_, backing)| backing.signers.iter().copied())
        .collect();
    let found = results
        .iter()
        .filter(|(task, backing)| is_wrong(task) || backing.depends_on(&suspects));
    found.map(|(task, _)| *task).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_and_notices_mention_a_round_of_checks() {
        let doubts = Some(Doubts {
            round: true,
            ..Doubts::default()
        });
        assert_eq!(marked("done".into(), doubts), "done, being checked again");
        assert_eq!(summary(doubts).unwrap(), ROUND);
    }
}
