//! Compares the compiled function with the interpreted one, on the user's own input. All volunteers
//! would sign the same mistake of the compiler, so their votes cannot reveal it.

use super::{Run, Sandbox, Trial};
use shared::guest::argv::Stage;
use shared::guest::files::TaskOutput;
use shared::program::compiling::Compile;
use shared::vote::outcome::Status;
use submitter_core::compiling::is_miscompiled;

/// Lines, rows or numbers to try next, if the interpreter is too slow for the beginning of a task.
const FEWER_UNITS: [u64; 2] = [16, 1];

impl<S: Sandbox> Trial<'_, S> {
    /// Whether the job compiles, and that changes an output. A run that has no outcome, or reaches a
    /// limit, is no difference.
    pub async fn finds_miscompiling(&self) -> bool {
        let own_mode = Compile::of(self.args);
        if own_mode == Compile::Never {
            return false;
        }
        let Some((data, mapped)) = self.interpret_beginning().await else {
            return false;
        };

        // If this is the whole job, its own mode tells all that matters, and compiles much less.
        let is_whole_job = data == self.input.data() && !self.input.has_several_tasks();
        let mode = if is_whole_job {
            own_mode
        } else {
            Compile::Always
        };
        let input = self.input.labelled(0, &data);
        if self.differs(&mapped, mode, Stage::Map, input).await {
            return true;
        }

        let Some(outputs) = self.input_of_reduce(mapped) else {
            return false;
        };
        match self
            .run_as(Compile::Never, Stage::Reduce, outputs.clone())
            .await
        {
            Some(reduced) => self.differs(&reduced, mode, Stage::Reduce, outputs).await,
            None => false,
        }
    }

    /// The longest beginning of the first task that the interpreter does quickly, and its run.
    async fn interpret_beginning(&self) -> Option<(Vec<u8>, Run)> {
        let mut parts = vec![self.input.beginning()];
        parts.extend(FEWER_UNITS.map(|units| self.input.first_units(units)));
        parts.dedup();

        for data in parts {
            let input = self.input.labelled(0, &data);
            let run = self.run_as(Compile::Never, Stage::Map, input).await?;
            if run.outcome.status != Status::OutOfFuel {
                return Some((data, run));
            }
        }
        None
    }

    async fn differs(
        &self,
        interpreted: &Run,
        mode: Compile,
        stage: Stage,
        input: Vec<u8>,
    ) -> bool {
        let compiled = self.run_as(mode, stage, input).await;
        compiled.is_some_and(|compiled| is_miscompiled(&interpreted.outcome, &compiled.outcome))
    }

    async fn run_as(&self, mode: Compile, stage: Stage, input: Vec<u8>) -> Option<Run> {
        let args = mode.apply(self.args);
        // Compiling every function may cost more than it saves.
        let fuel = if mode == Compile::Never {
            self.quick_fuel()
        } else {
            2 * self.quick_fuel()
        };
        self.sandbox
            .run_with_args(args, stage, input, fuel)
            .await
            .ok()
    }

    fn input_of_reduce(&self, mapped: Run) -> Option<Vec<u8>> {
        if !self.has_reduce || !mapped.is_success {
            return None;
        }
        if !self.has_files {
            return Some(mapped.output);
        }
        Some(TaskOutput::decode(&mapped.output).ok()?.stdout.to_vec())
    }
}
