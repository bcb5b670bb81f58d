//! Why tasks of a job failed (`GET jobs/{id}/failures`), grouped by reason, with the last words of
//! the program.

use super::super::auth::Reader;
use super::super::extract::Path;
use super::super::{Api, ApiError};
use super::progress::{failed_tasks, rerun_tasks, reruns};
use super::{decode, own_job};
use crate::store::{JobRecord, TaskLogRecord};
use axum::Json;
use axum::extract::State;
use shared::api::problem::Problem;
use shared::api::public::{FailureGroup, JobFailures};
use shared::ids::JobId;
use shared::vote::outcome::Outcome;
use shared::vote::tally::majority;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Maximum number of failed tasks that are looked at.
const MAX_TASKS: usize = 10_000;
/// Failed tasks that are read at once.
const AT_ONCE: u32 = 1_000;
/// Maximum number of groups in an answer.
const MAX_GROUPS: usize = 20;
/// Tasks of each group whose logs are read. A log has at most 4 KiB, and a task up to 15.
const TASKS_WITH_LOGS: usize = 8;

/// Why tasks of a job failed.
///
/// Tasks that a later job has answered are left out. The words of the program are not verified.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/failures", tag = "jobs", params(("id" = JobId, Path)),
    responses((status = 200, body = JobFailures), (status = 404, body = Problem)))]
pub(in super::super) async fn failures(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Path(id): Path<JobId>,
) -> Result<Json<JobFailures>, ApiError> {
    let record = own_job(&api, &caller, id).await?;
    let mut wanted = failed_tasks(&api, &record).await?;
    wanted.truncate(MAX_TASKS);
    let runs = runs(&api, &record).await?;
    let mut groups = Vec::new();
    for group in group(newest_failures(&api, &runs, &wanted).await?) {
        let words = last_words(&api, &runs, &group).await?;
        groups.push(FailureGroup {
            words,
            ..group.view
        });
    }
    Ok(Json(JobFailures { groups }))
}

/// The job itself, or one that runs some of its tasks again.
struct Run {
    id: JobId,
    /// Volunteers that must say the same.
    voters: usize,
    /// In a rerun: the tasks of the first job that it runs again.
    tasks: Option<Vec<u32>>,
}

/// The job and its reruns, oldest first.
async fn runs(api: &Api, record: &JobRecord) -> Result<Vec<Run>, ApiError> {
    let run = |record: &JobRecord, tasks| {
        let voters = majority(decode(record)?.trust).into();
        let id = record.job.id;
        Ok::<_, ApiError>(Run { id, voters, tasks })
    };
    let mut runs = vec![run(record, None)?];
    for rerun in reruns(api, record).await? {
        let tasks = rerun_tasks(api, &rerun).await?;
        runs.push(run(&rerun, Some(tasks))?);
    }
    Ok(runs)
}

/// The failure of a task.
#[derive(Debug)]
struct Failure {
    outcome: Option<Outcome>,
    reason: String,
    /// Position of its job in the list of runs, and its number there.
    place: (usize, u32),
}

/// The newest failure of each wanted task. Those of reruns replace those of the job.
async fn newest_failures(
    api: &Api,
    runs: &[Run],
    wanted: &[u32],
) -> Result<BTreeMap<u32, Failure>, ApiError> {
    let wanted: BTreeSet<u32> = wanted.iter().copied().collect();
    let mut newest = BTreeMap::new();
    let mut left = MAX_TASKS;
    for (at, run) in runs.iter().enumerate() {
        // Numbers in this run, with those in the first job.
        let tasks: BTreeMap<u32, u32> = match &run.tasks {
            None => wanted.iter().map(|task| (*task, *task)).collect(),
            Some(tasks) => {
                let tasks = (0..).zip(tasks.iter().copied());
                tasks.filter(|(_, task)| wanted.contains(task)).collect()
            }
        };
        let mut after: Option<u32> = None;
        // Failed tasks between the wanted ones have a result. They are skipped.
        while let Some((next, _)) = tasks.range(after.map_or(0, |after| after + 1)..).next() {
            let before = next.checked_sub(1);
            let page = api.store.failures_after(run.id, before, AT_ONCE).await?;
            for decision in &page.items {
                if let Some(task) = tasks.get(&decision.task) {
                    let failure = Failure {
                        outcome: decision.outcome,
                        reason: reason(decision.outcome, decision.failure.as_deref()),
                        place: (at, decision.task),
                    };
                    newest.insert(*task, failure);
                }
            }
            left = left.saturating_sub(page.items.len());
            if page.next.is_none() || left == 0 {
                break;
            }
            after = page.next;
        }
    }
    Ok(newest)
}

fn reason(outcome: Option<Outcome>, failure: Option<&str>) -> String {
    match outcome {
        Some(outcome) => outcome.words(),
        None => failure.unwrap_or("no outcome was accepted").to_owned(),
    }
}

/// Tasks that failed for the same reason.
struct Group {
    view: FailureGroup,
    /// Places of the first tasks, to read their logs.
    places: Vec<(usize, u32)>,
}

/// Groups failures by reason, the largest groups first.
fn group(failures: BTreeMap<u32, Failure>) -> Vec<Group> {
    let mut groups: BTreeMap<String, Group> = BTreeMap::new();
    for (task, failure) in failures {
        let Failure {
            outcome,
            reason,
            place,
        } = failure;
        let group = groups.entry(reason.clone()).or_insert_with(|| Group {
            view: FailureGroup {
                outcome,
                reason,
                tasks: 0,
                first: task,
                words: String::new(),
            },
            places: Vec::new(),
        });
        group.view.tasks += 1;
        if group.places.len() < TASKS_WITH_LOGS {
            group.places.push(place);
        }
    }
    let mut groups: Vec<Group> = groups.into_values().collect();
    groups.sort_by_key(|group| (Reverse(group.view.tasks), group.view.first));
    groups.truncate(MAX_GROUPS);
    groups
}

/// The text that the programs of a group wrote most often; empty if there is none.
async fn last_words(api: &Api, runs: &[Run], group: &Group) -> Result<String, ApiError> {
    let mut texts: Vec<(Vec<u8>, usize)> = Vec::new();
    for (at, task) in &group.places {
        let Some(run) = runs.get(*at) else { continue };
        let logs = api.store.task_logs(run.id, *task).await?;
        let Some(text) = agreed(&logs, run.voters) else {
            continue;
        };
        match texts.iter_mut().find(|(known, _)| known == text) {
            Some((_, count)) => *count += 1,
            None => texts.push((text.clone(), 1)),
        }
    }
    // Of several, the first one counts.
    let most = texts.iter().rev().max_by_key(|(_, count)| *count);
    let words = most.map(|(text, _)| String::from_utf8_lossy(text).into_owned());
    Ok(words.unwrap_or_default())
}

/// The text that at least `voters` volunteers sent alike. Fewer may have invented theirs.
fn agreed(logs: &[TaskLogRecord], voters: usize) -> Option<&Vec<u8>> {
    let mut texts = logs.iter().map(|log| &log.stderr);
    texts.find(|text| logs.iter().filter(|log| log.stderr == **text).count() >= voters)
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::NodeKey;

    #[test]
    fn tasks_are_grouped_by_reason_and_the_most_frequent_one_comes_first() {
        let failure = |task, code: u32| {
            let outcome = Some(Outcome::exit(code, b"", 0));
            let failure = Failure {
                outcome,
                reason: reason(outcome, None),
                place: (0, task),
            };
            (task, failure)
        };
        let groups = group([failure(1, 3), failure(2, 7), failure(5, 7)].into());
        let found = groups.iter().map(|group| {
            let FailureGroup {
                reason,
                tasks,
                first,
                ..
            } = &group.view;
            (reason.as_str(), *tasks, *first)
        });
        let expected = [
            ("ended with exit code 7", 2, 2),
            ("ended with exit code 3", 1, 1),
        ];
        assert_eq!(found.collect::<Vec<_>>(), expected);
    }

    #[test]
    fn only_what_a_majority_says_alike_is_passed_on() {
        let log = |node: u8, text: &str| TaskLogRecord {
            node_key: NodeKey([node; 32]),
            attempt: 1,
            seat: node,
            outcome: Outcome::exit(1, b"", 0),
            stderr: text.into(),
        };
        let logs = [
            log(0, "made up"),
            log(1, "no such file"),
            log(2, "no such file"),
        ];
        assert_eq!(agreed(&logs, 2), Some(&b"no such file".to_vec()));
        assert_eq!(agreed(&logs[..2], 2), None);
    }
}
