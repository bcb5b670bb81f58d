//! Warnings of a job (`GET jobs/{id}/warnings`): a summary of what its guests wrote to stderr.

use super::super::auth::Reader;
use super::super::extract::Path;
use super::super::{Api, ApiError};
use super::{decode, own_job};
use crate::store::JobRecord;
use axum::Json;
use axum::extract::State;
use shared::api::jobs::{JobWarnings, Warning};
use shared::api::problem::Problem;
use shared::ids::JobId;
use shared::vote::tally::majority;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Maximum number of texts in an answer.
const MAX_TEXTS: usize = 3;

/// A summary of what the guests of a job wrote to stderr.
///
/// It says in how many tasks they wrote something, and what in the first of them. The texts are not
/// verified.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/warnings", tag = "jobs", params(("id" = JobId, Path)),
    responses((status = 200, body = JobWarnings), (status = 404, body = Problem)))]
pub(in super::super) async fn warnings(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Path(id): Path<JobId>,
) -> Result<Json<JobWarnings>, ApiError> {
    let record = own_job(&api, &caller, id).await?;
    Ok(Json(read(&api, &record).await?))
}

pub(super) async fn read(api: &Api, record: &JobRecord) -> Result<JobWarnings, ApiError> {
    let id = record.job.id;
    // At least this many volunteers agree on each answer. Text from fewer of them may be invented.
    let voters = majority(decode(record)?.trust);
    let tasks = api.store.tasks_with_logs(id, voters).await?;
    if tasks == 0 {
        return Ok(JobWarnings::default());
    }
    let logs = api.store.first_logs(id).await?;
    let texts = texts(logs, voters.into());
    Ok(JobWarnings { tasks, texts })
}

/// Texts that enough volunteers of a task reported alike, the most frequent first.
fn texts(logs: Vec<(u32, Vec<u8>)>, voters: usize) -> Vec<Warning> {
    let mut told = BTreeMap::<(u32, Vec<u8>), usize>::new();
    for log in logs {
        *told.entry(log).or_default() += 1;
    }
    // Each text with its tasks, ascending.
    let mut texts = BTreeMap::<Vec<u8>, Vec<u32>>::new();
    for ((task, text), count) in told {
        if count >= voters {
            texts.entry(text).or_default().push(task);
        }
    }
    let mut texts: Vec<_> = texts.into_iter().collect();
    texts.sort_by_key(|(_, tasks)| (std::cmp::Reverse(tasks.len()), tasks.first().copied()));
    let warning = |(text, tasks): (Vec<u8>, Vec<u32>)| {
        Some(Warning {
            task: *tasks.first()?,
            text: String::from_utf8_lossy(&text).into_owned(),
        })
    };
    texts
        .into_iter()
        .filter_map(warning)
        .take(MAX_TEXTS)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_a_majority_tells_alike_is_passed_on() {
        let log = |task: u32, text: &str| (task, text.as_bytes().to_vec());
        let logs = vec![
            log(0, "rare"),
            log(0, "rare"),
            log(1, "often"),
            log(1, "made up"),
            log(1, "often"),
            log(2, "often"),
            log(2, "often"),
            log(3, "made up"),
        ];
        let warning = |task, text: &str| Warning {
            task,
            text: text.to_owned(),
        };
        assert_eq!(texts(logs, 2), [warning(1, "often"), warning(0, "rare")]);
    }
}
