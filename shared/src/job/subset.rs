//! Subset jobs: they run tasks of an earlier job again, with other limits (LEDGER.md section 2).
//! This file has their rules, and merges their results into the earlier job.

use crate::ids::{JobId, JobNonce, UnixMs};
use crate::job::leaf::{Leaf, input_root};
use crate::job::precedence::Rank;
use crate::job::results::{Decisions, TaskFate};
use crate::job::{Input, Job, Limits};

/// Maximum number of subset jobs of one job that a coordinator accepts, because each view of the
/// job lists them all.
pub const MAX_SUBSETS: usize = 100;

/// The rule that a subset job breaks.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SubsetError {
    #[error(
        "rule subset_nested: the parent {parent} runs tasks of job {first} again; name job {first} as the parent, with its task numbers"
    )]
    Nested { parent: JobId, first: JobId },
    #[error(
        "rule subset_equal: {field} is not the parent's; limits, trust, policy, use of the referee and deadline may differ, nothing else of what runs"
    )]
    Differs { field: &'static str },
    #[error(
        "rule subset_order: leaf {index} is task {task}, after task {before}; leaves are distinct and ascending: sort them and name each once"
    )]
    Order {
        index: usize,
        task: u32,
        before: u32,
    },
    #[error(
        "rule subset_range: the job has {found} tasks, the parent {task_count}; each of them can be named once"
    )]
    More { found: u32, task_count: u32 },
    #[error(
        "rule subset_range: leaf {index} is task {task}; the parent has {task_count} tasks, the first is task 0"
    )]
    Range {
        index: usize,
        task: u32,
        task_count: u32,
    },
}

/// Leaves of a subset job that runs `tasks` of its parent.
pub fn leaves(tasks: &[u32]) -> impl Iterator<Item = Leaf> {
    tasks.iter().map(|&task| Leaf::Subset { task })
}

/// Builds the job that runs `tasks` of `parent` again within `limits`.
pub fn again(
    parent: &Job,
    parent_id: JobId,
    tasks: &[u32],
    limits: Limits,
    nonce: JobNonce,
) -> Job {
    Job {
        nonce,
        input: Input::Subset { parent: parent_id },
        task_count: u32::try_from(tasks.len()).unwrap_or(u32::MAX),
        input_root: input_root(leaves(tasks)),
        limits,
        reuse: parent.reuse.of_rerun(),
        deadline_ms: UnixMs(0),
        ..parent.clone()
    }
}

/// Checks the rules between a subset job and its parent. `parent` is the job `parent_id` that the
/// subset job names. `tasks` are the leaves of the subset job; empty when the list is not known.
pub fn check(
    subset: &Job,
    parent_id: JobId,
    parent: &Job,
    tasks: &[u32],
) -> Result<(), SubsetError> {
    if let Input::Subset { parent: first } = parent.input {
        return Err(SubsetError::Nested {
            parent: parent_id,
            first,
        });
    }

    let equal = [
        (
            "submitter_key",
            subset.submitter_key == parent.submitter_key,
        ),
        (
            "module_sha256",
            subset.module_sha256 == parent.module_sha256,
        ),
        (
            "manifest_sha256",
            subset.manifest_sha256 == parent.manifest_sha256,
        ),
        ("argv_mode", subset.argv_mode == parent.argv_mode),
        ("args", subset.args == parent.args),
        (
            "common_sha256",
            subset.common_sha256 == parent.common_sha256,
        ),
        ("seed", subset.seed == parent.seed),
        // A subset job uses the same random numbers as its parent, and takes no earlier results.
        ("flags", subset.reuse == parent.reuse.of_rerun()),
        ("flags", subset.files == parent.files),
    ];
    if let Some((field, _)) = equal.into_iter().find(|(_, is_equal)| !is_equal) {
        return Err(SubsetError::Differs { field });
    }

    check_order(tasks)?;
    let task_count = parent.task_count;
    let beyond = tasks.iter().zip(0..).find(|(task, _)| **task >= task_count);
    if let Some((&task, index)) = beyond {
        return Err(SubsetError::Range {
            index,
            task,
            task_count,
        });
    }

    // Without the list, only the number of tasks can be checked.
    if subset.task_count > task_count {
        return Err(SubsetError::More {
            found: subset.task_count,
            task_count,
        });
    }
    Ok(())
}

/// Checks that the tasks are distinct and ascending.
pub fn check_order(tasks: &[u32]) -> Result<(), SubsetError> {
    let pairs = tasks.iter().zip(tasks.iter().skip(1)).zip(1..);
    for ((&before, &task), index) in pairs {
        if task <= before {
            return Err(SubsetError::Order {
                index,
                task,
                before,
            });
        }
    }
    Ok(())
}

/// Merges the results of a job with those of its subset jobs, which are given oldest first. Each
/// subset job comes as the parent's tasks that it ran, and their results. [`precedence`](crate::job::precedence)
/// decides which one counts.
pub fn merge_by_leaf<'a, P: Clone + 'a>(
    parent: &Decisions<'a, P>,
    subsets: impl IntoIterator<Item = (&'a [u32], Decisions<'a, P>)>,
) -> Vec<TaskFate<P>> {
    let mut merged = parent.fates.to_vec();
    let mut indexes = parent.indexes.to_vec();
    for (tasks, Decisions { fates, indexes: of }) in subsets {
        for (&task, (fate, &index)) in tasks.iter().zip(fates.iter().zip(of)) {
            let at = usize::try_from(task).unwrap_or(usize::MAX);
            let Some((slot, before)) = merged.get_mut(at).zip(indexes.get_mut(at)) else {
                continue;
            };
            let precedence = Rank::of_fate(fate).at(index);
            if precedence.replaces(Rank::of_fate(slot).at(*before)) {
                slot.clone_from(fate);
                *before = index;
            }
        }
    }
    merged
}

/// Tasks that are decided but have no output.
pub fn failed<P>(tasks: &[TaskFate<P>]) -> Vec<u32> {
    let numbered = (0..).zip(tasks);
    let failed = numbered
        .filter(|(_, fate)| matches!(fate, TaskFate::NotOk(_) | TaskFate::Failed(_)))
        .map(|(task, _)| task);
    failed.collect()
}

#[cfg(test)]
mod tests;
