//! Merges a job's corrections for a command, and says what they have added. A correction is a job
//! that has run missing tasks with another program.

use super::reading::OpenJob;
use super::verdict;
use crate::console::Console;
use crate::failure::{BadResults, Exit, with_exit};
use crate::print::plain;
use anyhow::Result;
use serde_json::{Value, json};
use shared::api::jobs::JobView;
use shared::api::verdict::Remedy;
use shared::text::plural::counted;
use std::collections::BTreeSet;
use submitter::reader::MergeError;

impl OpenJob {
    /// Whether the job still lacks outputs, and the correction `view` is worth reading for them.
    pub(super) fn needs_correction(&self, view: &JobView, console: &Console) -> bool {
        if self.collection().incomplete().is_none() {
            return false;
        }
        if view.outputs_expired {
            let id = view.job_id;
            console.say(&format!("The outputs of the correction {id} were deleted."));
        }
        self.reader.is_worth_reading(view)
    }

    /// Merges a correction that was read to the end. Fails if its result may be wrong.
    pub(super) async fn merge(&mut self, correction: &mut Self, program: String) -> Result<()> {
        correction.outputs()?;
        let merging = self
            .reader
            .merge_correction(&mut correction.reader, program);
        merging.await.map_err(|error| match error {
            MergeError::Client(error) => error.into(),
            MergeError::Mismatch { .. } => with_exit(Exit::VerificationFailed, error.to_string()),
        })
    }

    /// Fails if the result is refused because results of a correction were declared void.
    pub(super) fn check_corrections(&self) -> Result<()> {
        let reader = &self.reader;
        let id = self.id();
        let Some(correction) = reader.corrections().find(|one| one.has_void()) else {
            return Ok(());
        };
        if reader.options().accept.takes(reader.verdict()) {
            return Ok(());
        }

        let of = correction.job_id;
        let said = &correction.verdict;
        let advice = if said.remedy == Some(Remedy::Wait) {
            format!(
                "{} To wait for the repair: manyhands job results {id} --with-corrections --wait",
                verdict::status(said)
            )
        } else {
            verdict::advice(of, said, &BTreeSet::new())
        };
        let message = format!(
            "job {id}: {}\nIts correction {of}: {advice}",
            reader.verdict().message
        );
        Err(BadResults::of(reader.verdict(), correction.lacking.clone(), message).into())
    }

    /// The field `corrections` of a summary.
    pub(super) fn corrections_json(&self) -> Vec<Value> {
        let corrections = self.reader.corrections().map(|one| {
            json!({
                "job_id": one.job_id,
                "program": one.program,
                "tasks": one.tasks,
                "verdict": one.verdict,
            })
        });
        corrections.collect()
    }

    /// Says which version of the program has computed which tasks.
    pub(super) fn tell_corrections(&self, console: &Console) {
        let mut has_outputs = false;
        for one in self.reader.corrections() {
            let program = plain(&one.program);
            let id = one.job_id;
            if !one.tasks.is_empty() {
                let tasks = verdict::listed(&one.tasks.iter().copied().collect());
                let count = counted(one.tasks.len(), "task");
                console.say(&format!(
                    "{program} has computed {count} in job {id}: {tasks}"
                ));
                has_outputs = true;
            }
            if one.verdict.is_doubted() {
                let advice = verdict::advice(id, &one.verdict, &BTreeSet::new());
                console.say(&format!("Warning: job {id}: {advice}"));
            }
        }

        if has_outputs && let Some(view) = self.view() {
            let program = plain(&view.program);
            console.say(&format!("{program} has computed the other outputs."));
        }
    }
}
