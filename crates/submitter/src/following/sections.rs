//! Sections of a large job: runs of tasks with the same bounds for all open pages. A page fetches a
//! section once all of it is done, so the coordinator makes its results and its proof only once.

use shared::api::jobs::MAX_SHARED_BUNDLE_TASKS;
use shared::job::results::TaskFate;
use std::ops::Range;

/// Lengths of sections, longest first.
const LENGTHS: [u32; 4] = [MAX_SHARED_BUNDLE_TASKS, 1_000, 500, 250];
/// A job has at least so many sections, so that its verified part grows in small steps.
const LEAST_SECTIONS: u32 = 50;

/// Number of tasks in each section of a job. `None` if the job is too small for sections.
pub(crate) fn section_len(task_count: u32) -> Option<u32> {
    let most = task_count / LEAST_SECTIONS;
    LENGTHS.into_iter().find(|len| *len <= most)
}

/// The sections that are done and not fetched yet. `squares` and `tasks_per_square` are those of
/// the job's progress, and `new` is the number of results that are not fetched.
pub(super) fn ready<P>(
    tasks: &[TaskFate<P>],
    len: u32,
    (squares, tasks_per_square): (&str, u32),
    new: u32,
) -> Vec<Range<u32>> {
    let in_each = tasks_per_square.max(1) as usize;
    let is_ready = |first: usize, section: &[TaskFate<P>]| {
        let end = first.saturating_add(section.len()).div_ceil(in_each);
        let squares = squares.as_bytes().get(first / in_each..end);
        let is_done = |squares: &[u8]| squares.iter().all(|square| b"+x".contains(square));
        let open = section.iter().filter(|fate| matches!(fate, TaskFate::Open));
        let open = open.count();
        // A square with a failed task may also have open ones. They are no reason to fetch the
        // section again.
        squares.is_some_and(is_done) && open >= section.len().div_ceil(2) && open <= new as usize
    };
    let firsts = (0..u32::MAX).step_by(len as usize);
    let sections = firsts.zip(tasks.chunks(len as usize));
    sections
        .filter(|(first, section)| is_ready(*first as usize, section))
        .map(|(first, _)| first..first.saturating_add(len))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_large_jobs_have_sections() {
        let lengths = [12_499, 12_500, 99_999, 100_000, 1_000_000].map(section_len);
        let longest = Some(2_000);
        assert_eq!(lengths, [None, Some(250), Some(1_000), longest, longest]);
    }

    #[test]
    fn a_section_is_fetched_once_when_all_of_it_is_done() {
        // Sections of four tasks, squares of two.
        let firsts = |tasks: &[TaskFate<()>], squares, new| -> Vec<u32> {
            let sections = ready(tasks, 4, (squares, 2), new).into_iter();
            sections.map(|section| section.start).collect()
        };
        let mut tasks = vec![TaskFate::Open; 14];
        assert!(firsts(&tasks, "+550000", 4).is_empty());
        assert_eq!(firsts(&tasks, "+5++0++", 11), [4, 12]);
        assert!(firsts(&tasks, "xx00000", 2).is_empty(), "two are open");
        assert_eq!(firsts(&tasks, "+x++000", 7), [0, 4]);
        tasks[..3].fill(TaskFate::Ok(()));
        assert_eq!(firsts(&tasks, "+x++000", 4), [4]);
        assert!(firsts(&tasks, "", 14).is_empty());
    }
}
