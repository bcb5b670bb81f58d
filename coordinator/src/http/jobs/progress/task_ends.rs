//! How the tasks of a job ended, with the results of its reruns. It is kept in memory, so that only
//! new decisions are read.

use super::super::super::{Api, ApiError};
use crate::store::{JobRecord, TaskEnd};
use shared::api::jobs::TaskCounts;
use shared::api::public::MAX_SQUARES;
use shared::guest::exit_codes::{ExitCodes, SuccessCodes};
use shared::ids::{Digest, JobId};
use shared::job::leaf::{Leaf, decode_subset_list};
use shared::job::precedence::Rank;
use shared::vote::outcome::{Outcome, Status};
use std::collections::BTreeMap;

/// Decisions that are read at once.
const AT_ONCE: u32 = 50_000;
/// A square of one task that a volunteer has begun.
const BEGUN: char = 'r';

/// The tasks of a job and of its reruns.
#[derive(Debug, Default)]
pub(super) struct TaskEnds {
    /// Number of tasks of the job.
    task_count: u32,
    /// Exit codes that are answers.
    answers: ExitCodes,
    own: Part,
    reruns: BTreeMap<JobId, Part>,
}

/// The tasks of one job.
#[derive(Debug, Default)]
struct Part {
    /// In a rerun: the tasks of the first job that it runs again.
    tasks: Vec<u32>,
    /// Number of the last decision that was read.
    seq: u64,
    /// The job's `last_seq` when all its decisions had been read.
    read_until: u64,
    /// The job's `taken_back` since the first read.
    taken_back: u64,
    /// Tasks after the last one of these are open.
    ends: Vec<Rank>,
    /// Number of tasks that were answered with an exit code other than 0.
    exit_answers: u32,
}

impl TaskEnds {
    /// Reads what is new. `answers` are the exit codes that count as success.
    pub(super) async fn update(
        &mut self,
        api: &Api,
        record: &JobRecord,
        reruns: &[JobRecord],
        answers: &ExitCodes,
    ) -> Result<(), ApiError> {
        if self.answers != *answers {
            *self = Self::default();
        }
        self.task_count = record.job.task_count;
        self.answers.clone_from(answers);
        let answers = SuccessCodes::Listed(answers.clone());
        self.own.read(api, record, &answers).await?;
        for rerun in reruns {
            let part = self.reruns.entry(rerun.job.id).or_default();
            if part.tasks.is_empty() {
                part.tasks = rerun_tasks(api, rerun).await?;
            }
            part.read(api, rerun, &answers).await?;
        }
        Ok(())
    }

    /// The end of each task, by the job itself and by all.
    fn ends(&self) -> impl Iterator<Item = (Rank, Rank)> {
        let count = usize::try_from(self.task_count).unwrap_or(usize::MAX);
        let mut all = self.own.ends.clone();
        all.resize(count, Rank::Open);
        for part in self.reruns.values() {
            for (task, end) in part.tasks.iter().zip(&part.ends) {
                let task = usize::try_from(*task).unwrap_or(usize::MAX);
                if let Some(known) = all.get_mut(task) {
                    *known = (*end).max(*known);
                }
            }
        }
        let own = self.own.ends.iter().copied();
        own.chain(std::iter::repeat(Rank::Open)).zip(all)
    }

    /// The end of each task that counts.
    pub(super) fn merged(&self) -> Vec<Rank> {
        self.ends().map(|(_, end)| end).collect()
    }

    /// Tasks that failed and have no result, ascending.
    pub(super) fn failed(&self) -> Vec<u32> {
        let ends = (0..).zip(self.ends());
        let failed = ends.filter(|(_, (_, end))| *end == Rank::Failed);
        failed.map(|(task, _)| task).collect()
    }

    /// The squares of [`JobProgress`](shared::api::public::JobProgress), and the number of tasks in
    /// each. `begun` says for each task whether a volunteer has begun it. It is empty if nobody
    /// knows.
    pub(super) fn squares(&self, begun: &[bool]) -> (String, u32) {
        let in_each = self.task_count.div_ceil(MAX_SQUARES).max(1);
        let ends = self.merged();
        if in_each == 1 {
            let begun = begun.iter().copied().chain(std::iter::repeat(false));
            let tasks = ends.iter().zip(begun);
            let squares = tasks.map(|(end, begun)| match end {
                Rank::Open if begun => BEGUN,
                end => square(&[*end]),
            });
            return (squares.collect(), in_each);
        }
        let squares = ends.chunks(usize::try_from(in_each).unwrap_or(usize::MAX));
        (squares.map(square).collect(), in_each)
    }

    /// The job's own counts, corrected by what its reruns have done and by exit codes that are
    /// answers.
    pub(super) fn correct(&self, mut tasks: TaskCounts) -> TaskCounts {
        // The job's own counts have every exit code among the failed tasks.
        let [mut recovered, mut overtaken, mut failed] = [self.own.exit_answers, 0, 0];
        for ends in self.ends() {
            match ends {
                (Rank::Failed, Rank::Answered) => recovered += 1,
                (Rank::Open, Rank::Answered) => overtaken += 1,
                (Rank::Open, Rank::Failed) => failed += 1,
                _ => {}
            }
        }
        shift(&mut tasks.failed, &mut tasks.stored, recovered);
        shift(&mut tasks.waiting, &mut tasks.stored, overtaken);
        shift(&mut tasks.waiting, &mut tasks.failed, failed);
        tasks
    }
}

/// Counts tasks elsewhere. Both counts were read a moment before, so there may be fewer.
fn shift(from: &mut u32, to: &mut u32, count: u32) {
    let count = count.min(*from);
    *from -= count;
    *to += count;
}

fn square(ends: &[Rank]) -> char {
    let done = ends.iter().filter(|end| **end == Rank::Answered).count();
    shared::api::public::square(done, ends.len(), ends.contains(&Rank::Failed))
}

/// The tasks of an earlier job that a rerun runs again. Empty if the server has no copy of this
/// list, and its blob is deleted.
pub(in crate::http) async fn rerun_tasks(
    api: &Api,
    rerun: &JobRecord,
) -> Result<Vec<u32>, ApiError> {
    let len = u64::from(rerun.job.task_count).saturating_mul(Leaf::SUBSET_LEN as u64);
    let sha256 = rerun.job.leaves_sha256.unwrap_or(Digest::NONE);
    let list = match api.store.rerun_list(rerun.job.id).await? {
        Some(list) => Some(list),
        None => api.store.blob_bytes(sha256, len).await?,
    };
    decode_subset_list(&list.unwrap_or_default()).map_err(ApiError::internal)
}

impl Part {
    async fn read(
        &mut self,
        api: &Api,
        record: &JobRecord,
        answers: &SuccessCodes,
    ) -> Result<(), ApiError> {
        if self.taken_back != record.taken_back {
            *self = Self {
                tasks: std::mem::take(&mut self.tasks),
                taken_back: record.taken_back,
                ..Self::default()
            };
        }
        while self.read_until < record.last_seq {
            let page = api.store.task_ends(record.num, self.seq, AT_ONCE).await?;
            for end in &page.items {
                self.take(end, answers);
            }
            if page.next.is_none() {
                self.read_until = record.last_seq;
            }
        }
        Ok(())
    }

    fn take(&mut self, end: &TaskEnd, answers: &SuccessCodes) {
        let task = usize::try_from(end.task).unwrap_or(usize::MAX);
        if self.ends.len() <= task {
            self.ends.resize(task.saturating_add(1), Rank::Open);
        }
        let outcome = end.status.map(|status| Outcome {
            status,
            ..Outcome::exit(end.code, &[], 0)
        });
        let rank = Rank::of_decision(outcome.as_ref(), answers);
        if let Some(known) = self.ends.get_mut(task) {
            let is_new_answer = rank == Rank::Answered && *known != rank;
            self.exit_answers += u32::from(is_new_answer && end.status == Some(Status::Exit));
            *known = rank;
        }
        self.seq = end.seq;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn end(task: u32, status: Option<Status>, code: u32) -> TaskEnd {
        TaskEnd {
            task,
            seq: u64::from(task) + 1,
            status,
            code,
        }
    }

    /// A job of `task_count` tasks, of which exit code 20 is an answer.
    fn ends_of(task_count: u32, decided: &[TaskEnd]) -> TaskEnds {
        let mut all = TaskEnds {
            task_count,
            ..TaskEnds::default()
        };
        let answers = SuccessCodes::Listed([20].into_iter().collect());
        for end in decided {
            all.own.take(end, &answers);
        }
        all
    }

    fn rerun(all: &mut TaskEnds, tasks: &[u32], decided: &[TaskEnd]) {
        let number = u8::try_from(all.reruns.len()).unwrap();
        let part = all.reruns.entry(JobId([number; 32])).or_default();
        part.tasks = tasks.to_vec();
        for end in decided {
            part.take(end, &SuccessCodes::default());
        }
    }

    #[test]
    fn a_square_says_whether_its_task_is_done_failed_or_open() {
        let decided = [
            end(0, Some(Status::Ok), 0),
            end(1, Some(Status::Exit), 20),
            end(2, Some(Status::Exit), 1),
            end(4, None, 0),
        ];
        let all = ends_of(6, &decided);
        assert_eq!(all.squares(&[]), ("++x0x0".to_owned(), 1));
        let begun = [true, true, true, false, true, true];
        assert_eq!(all.squares(&begun).0, "++x0xr");
        assert_eq!(all.failed(), [2, 4]);
    }

    #[test]
    fn with_many_tasks_a_square_is_several() {
        let done: Vec<_> = (0..11)
            .chain([14])
            .map(|task| end(task, Some(Status::Ok), 0))
            .collect();
        let (squares, in_each) = ends_of(MAX_SQUARES * 4 + 2, &done).squares(&[]);
        assert_eq!(in_each, 5);
        assert!(squares.starts_with("++400"), "{squares}");
        assert_eq!(squares.len(), 8_001);
    }

    #[test]
    fn tasks_that_a_rerun_has_answered_are_done() {
        let decided = [
            end(0, Some(Status::Ok), 0),
            end(1, Some(Status::OutOfFuel), 0),
            end(2, Some(Status::OutOfFuel), 0),
            end(3, Some(Status::Exit), 20),
        ];
        let mut all = ends_of(6, &decided);
        rerun(&mut all, &[1, 4, 5], &[end(0, Some(Status::Ok), 0)]);
        let again = [end(0, Some(Status::Trap), 0), end(1, Some(Status::Ok), 0)];
        rerun(&mut all, &[1, 5], &again);
        assert_eq!(all.squares(&[]).0, "++x+0+");
        let own = TaskCounts {
            waiting: 2,
            stored: 1,
            failed: 3,
            ..TaskCounts::default()
        };
        let corrected = TaskCounts {
            waiting: 1,
            stored: 4,
            failed: 1,
            ..TaskCounts::default()
        };
        assert_eq!(all.correct(own), corrected);
    }
}
