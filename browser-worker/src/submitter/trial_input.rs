//! Input of a trial run: the first tasks, and where they are in the user's data.

use shared::guest::files::TaskLabel;
use shared::job::input::{ChunkPlace, PASTED_TEXT};
use std::rc::Rc;

/// Functions that get all lines of a task at once, in JavaScript and in Python.
const OF_MANY_LINES: [&str; 4] = ["mapLines", "map_lines", "mapRows", "map_rows"];
/// What messages call data that is no file.
const DATA: &str = "your data";

/// Inputs of a draft's first tasks, without their labels.
#[derive(Debug, Clone)]
pub(super) struct TrialInput {
    pub(super) first: Rc<[u8]>,
    /// `None` if there is only one task, or if this one would have to be fetched.
    pub(super) second: Option<Rc<[u8]>>,
    /// Their places, if the split keeps lines whole.
    pub(super) places: Vec<ChunkPlace>,
    /// Their labels, if the job has some.
    pub(super) labels: Vec<TaskLabel>,
}

/// Input of the user's own function in a trial run.
#[derive(Debug)]
pub(super) struct TrialParts<'a> {
    pub(super) first: &'a [u8],
    pub(super) second: Option<&'a [u8]>,
}

impl TrialInput {
    pub(super) fn of_first(first: &[u8]) -> Self {
        Self {
            first: first.into(),
            second: None,
            places: vec![ChunkPlace::start_of(DATA)],
            labels: Vec::new(),
        }
    }

    /// The tasks to try. `reduce` should get several results, as in a job. One task gives these if
    /// it has several lines, and the function gets them one by one.
    pub(super) fn parts(&self, function: &str, has_several_lines: bool) -> TrialParts<'_> {
        let gets_many = OF_MANY_LINES.iter().any(|name| function.contains(name));
        let second = self.second.as_deref();
        TrialParts {
            first: &self.first,
            second: second.filter(|_| gets_many || !has_several_lines),
        }
    }

    /// Changes the messages of a task so that they name the user's file and line.
    pub(super) fn translate(&self, task: usize, messages: &str) -> String {
        let Some(mut place) = self.places.get(task).cloned() else {
            return messages.to_owned();
        };
        if &*place.file == PASTED_TEXT {
            place.file = DATA.into();
        }
        place.translate(messages)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_second_task_is_tried_if_the_first_may_give_only_one_result() {
        let input = TrialInput {
            second: Some((*b"3\n").into()),
            ..TrialInput::of_first(b"1\n2\n")
        };
        assert!(input.parts("line => line", true).second.is_none());
        assert!(input.parts("line => line", false).second.is_some());
        for function in ["function mapLines(lines) {}", "def map_lines(lines): pass"] {
            assert!(input.parts(function, true).second.is_some());
        }
    }
}
