//! Labels of tasks: in a job with files, each input has the path of its file and the parameters of
//! its point of the sweep.

use super::ReadError;
use shared::job::MAX_TASKS;
use std::sync::Arc;
use submitter_core::input::InputNote;
use submitter_core::sweep::{Point, Sweep};

/// Makes a task of a chunk for each point of the sweep. Without a sweep there is one point, which
/// has no parameters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Labels {
    sweep: Option<Arc<Sweep>>,
    is_for_function: bool,
}

impl Labels {
    pub fn new(sweep: Option<Sweep>, is_for_function: bool) -> Self {
        Self {
            sweep: sweep.map(Arc::new),
            is_for_function,
        }
    }

    pub fn sweep(&self) -> Option<&Sweep> {
        self.sweep.as_deref()
    }

    pub const fn is_for_function(&self) -> bool {
        self.is_for_function
    }

    /// What the user should know about the files of parameters.
    pub fn notes(&self) -> impl Iterator<Item = &InputNote> {
        let sweep = self.sweep.iter();
        sweep.flat_map(|sweep| sweep.notes())
    }

    /// Fails if so many chunks make too many tasks.
    pub fn check_count(&self, chunks: u64) -> Result<(), ReadError> {
        let points = self.points();
        if chunks.saturating_mul(points.into()) > u64::from(MAX_TASKS) {
            return Err(ReadError::TooManyTasks { points });
        }
        Ok(())
    }

    pub(super) fn points(&self) -> u32 {
        self.sweep().map_or(1, Sweep::point_count)
    }

    /// The signed input of the task for this point and this chunk of the file at `path`.
    pub(super) fn wrap(&self, point: u32, path: &str, chunk: &[u8]) -> Vec<u8> {
        match self.sweep() {
            Some(sweep) if self.is_for_function => sweep.point(point).function_input(),
            Some(sweep) => sweep.point(point).tool_input(path, chunk),
            None => Point::default().tool_input(path, chunk),
        }
    }
}
