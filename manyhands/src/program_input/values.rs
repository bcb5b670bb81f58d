//! The input of a function on values: decides the types of its columns, and shows them.

use super::InputArgs;
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::failure::usage;
use anyhow::{Context as _, Result};
use shared::job::split::SplitSpec;
use std::sync::Arc;
use submitter::input::survey_source;
use submitter::input_files::InputFiles;
use submitter::submission::SubmissionInput;
use submitter_core::function::FunctionNeeds;
use submitter_core::input::{InputSurvey, ValueInput};
use terminal::progress::byte_bar;

const READING: &str = "reading";

impl InputArgs {
    /// Makes the function get rows if the files are tables, unless the user has named a split.
    pub(super) fn choose_rows_or_lines(&self, files: &mut InputFiles) {
        let names_column = self
            .column_type
            .iter()
            .any(|choice| choice.column.is_some());
        if self.split.is_none() && (self.has_header_row() || names_column || files.are_tables()) {
            files.split_as_tables();
        }
    }

    /// Refuses `--column-type` unless the function gets typed columns.
    pub(crate) fn check_column_types(&self, needs: FunctionNeeds) -> Result<()> {
        if self.column_type.is_empty() || needs.needs_survey() {
            return Ok(());
        }
        Err(usage(
            "--column-type is for a function named mapValue or mapBatch (in Python, map_value or map_batch)",
        ))
    }

    /// Reads the files to decide how the function gets them. Blocks.
    pub(crate) fn decide_for_files(
        &self,
        files: &InputFiles,
        console: &Console,
    ) -> Result<ValueInput> {
        self.decide(&survey_files(files, console)?, console)
    }

    /// The same for the input of a job. `None` for a range.
    pub(crate) async fn decide_for_job(
        &self,
        input: &SubmissionInput,
        session: &Session,
    ) -> Result<Option<ValueInput>> {
        let (client, console) = (&session.client, &session.console);
        let survey = match input {
            SubmissionInput::Range(_) => return Ok(None),
            SubmissionInput::Files(files) => {
                let (files, console) = (Arc::clone(files), console.clone());
                let reading = tokio::task::spawn_blocking(move || survey_files(&files, &console));
                reading.await.context("reading the input has panicked")??
            }
            SubmissionInput::Source { id, source } => {
                let view = client.source(&id.to_string()).await?;
                let chunks = client.source_chunks(&view.version).await?;
                let split = input.split().unwrap_or(SplitSpec::Files);
                let mut survey = InputSurvey::new(&split, &source.label());
                let bar = byte_bar(console, READING, source.bytes);
                let on_chunk = |bytes| {
                    bar.inc(bytes);
                    true
                };
                let read = survey_source(client, (*id, &chunks), &mut survey, on_chunk).await;
                bar.finish_and_clear();
                read?;
                survey
            }
        };
        self.decide(&survey, console).map(Some)
    }

    fn decide(&self, survey: &InputSurvey, console: &Console) -> Result<ValueInput> {
        let decided = survey.decide(&self.column_type);
        let decided = decided.map_err(|error| usage(error.to_string()))?;
        for line in decided.report.lines() {
            if line.starts_with("Columns: ") {
                console.status(&line);
            } else {
                console.say(&line);
            }
        }
        Ok(decided)
    }
}

fn survey_files(files: &InputFiles, console: &Console) -> Result<InputSurvey> {
    let bar = byte_bar(console, READING, files.total_bytes());
    let survey = files.survey(|bytes| bar.set_position(bytes));
    bar.finish_and_clear();
    Ok(survey?)
}
