//! Input files of a function on values: whether they are tables, and what their cells and lines are.

use super::{InputError, InputFiles, WHOLE_INPUT};
use crate::draft::InputPlan;
use crate::input::{Beginning, InputFile, survey_split};
use shared::job::split::SplitSpec;
use shared::program::function::TABLE_SPLIT;
use submitter_core::input::{InputCutter, InputSurvey};

impl InputFiles {
    /// Whether the job reads the files as tables, unless the user names a split. Blocks.
    pub fn are_tables(&self, plan: &InputPlan) -> bool {
        let names: Vec<String> = self.files.iter().map(InputFile::name).collect();
        plan.prefers_table(&names, || Beginning::of_files(self.files.clone()))
    }

    /// Replaces a split by lines with one by rows, of the same size.
    pub fn split_as_tables(&mut self) {
        if let SplitSpec::Lines { size, .. } = self.split {
            self.split = TABLE_SPLIT.with_size(size);
        }
    }

    /// Reads as much as can change the types. `read` gets the number of bytes read so far. Blocks.
    pub fn survey(&self, mut read: impl FnMut(u64)) -> Result<InputSurvey, InputError> {
        let (split, limit) = survey_split(&self.split, self.chunk_limit as u64);
        let cutter = InputCutter::new(&split, usize::try_from(limit).unwrap_or(usize::MAX));
        let mut tasks = self.reader(cutter)?;
        let mut survey = InputSurvey::new(&split, WHOLE_INPUT);
        while survey.wants_more()
            && let Some(task) = tasks.next()
        {
            let task = task?;
            survey.add(&task.bytes, task.place.as_ref());
            read(tasks.bytes_read());
        }
        self.keep_notes(&tasks);
        Ok(survey)
    }
}
