//! The input of a function on values: surveys it, and shows the types of its columns.

use super::{InputArgs, InputForm};
use crate::console::Console;
use anyhow::{Context as _, Result, bail};
use shared::job::split::SplitSpec;
use std::sync::Arc;
use submitter::draft::InputOptions;
use submitter::input::survey_source;
use submitter::input_files::InputFiles;
use submitter::submission::SubmissionInput;
use submitter_core::input::{InputSurvey, ValueInput};
use terminal::progress::byte_bar;

const READING: &str = "reading";

impl InputArgs {
    pub(super) fn options(&self) -> InputOptions {
        InputOptions {
            // The file of a sweep has been read with them.
            column_types: if self.sweeps_file() {
                Vec::new()
            } else {
                self.column_type.clone()
            },
            reading: self.table.options(),
        }
    }
}

pub(super) async fn survey_input(
    input: &SubmissionInput,
    form: InputForm<'_>,
    console: &Console,
) -> Result<InputSurvey> {
    match (input, form) {
        (SubmissionInput::Files(files), _) => {
            let files = Arc::clone(files);
            let console = console.clone();
            let reading = tokio::task::spawn_blocking(move || survey_files(&files, &console));
            reading.await.context("reading the input has panicked")?
        }
        (SubmissionInput::Source { id, source }, InputForm::Source(client)) => {
            let split = input.split().unwrap_or(SplitSpec::Files);
            let mut survey = InputSurvey::new(&split, &source.label());

            let bar = byte_bar(console, READING, source.bytes);
            let on_chunk = |bytes| {
                bar.inc(bytes);
                true
            };
            let read = survey_source(client, *id, &mut survey, on_chunk).await;
            bar.finish_and_clear();
            read?;
            Ok(survey)
        }
        _ => bail!("this input has no data to read"),
    }
}

fn survey_files(files: &InputFiles, console: &Console) -> Result<InputSurvey> {
    let bar = byte_bar(console, READING, files.total_bytes());
    let survey = files.survey(|bytes| bar.set_position(bytes));
    bar.finish_and_clear();
    Ok(survey?)
}

pub(super) fn tell_types(values: &ValueInput, console: &Console) {
    for line in values.report.lines() {
        // The reason for taking lines as text is a warning: one of them may be a mistake.
        let is_plain_input = line.starts_with("Input: ") && !line.contains(", because ");
        if line.starts_with("Columns: ") || is_plain_input {
            console.status(&line);
        } else {
            console.say(&line);
        }
    }
}
