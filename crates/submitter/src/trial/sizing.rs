//! Measures the tasks of a job and cuts heavy ones, by the rules of [`Sizer`].

use super::{InputCut, Run, Sandbox, Trial};
use shared::guest::argv::Stage;
use shared::guest::rewrite::FIRST_REWRITER;
use shared::submitter::sizing::{Sizer, TaskFuel, TaskSize, TrialEnd, range_factor};

/// What trial runs say about the size of tasks. `E` is the error of the sandbox.
#[derive(Debug)]
pub struct Sizing<E> {
    pub size: TaskSize,
    /// Fuel of a task of that size. `None` if the program fails.
    pub fuel: Option<TaskFuel>,
    /// The first run of `map` that has failed. A program may fail on a part of a task and still do
    /// the whole.
    pub failed: Option<Run>,
    /// Why runs had no outcome. They count as failed.
    pub errors: Vec<E>,
}

/// Whether the fuel of a module says how long it runs. Version 1 of the rewriter charges up to 100
/// times too much.
pub const fn can_measure(rewriter: u16) -> bool {
    rewriter > FIRST_REWRITER
}

impl<S: Sandbox> Trial<'_, S> {
    /// Finds the fuel of a task. With `max_tasks`, it may choose smaller tasks for heavy work.
    pub async fn size_tasks(&self, max_tasks: Option<u32>) -> Sizing<S::Error> {
        let (mut failed, mut errors) = (None, Vec::new());
        let run = async |stage: Stage, data: Vec<u8>, fuel: u64| {
            let input = match stage {
                Stage::Map => self.input.labelled(0, &data),
                Stage::Reduce if self.has_reduce => data,
                Stage::Reduce => return TrialEnd::Failed,
            };
            let is_map = stage == Stage::Map;
            match self.sandbox.run(stage, 0, input, fuel).await {
                Ok(run) if run.is_success => {
                    return TrialEnd::done(run.outcome.fuel, &run.output, is_map && self.has_files);
                }
                Ok(run) if !run.has_failed() => return TrialEnd::OutOfFuel,
                Ok(run) if is_map && failed.is_none() => failed = Some(run),
                Ok(_) => {}
                Err(error) => errors.push(error),
            }
            TrialEnd::Failed
        };
        let units = self.input.units();
        let max_tasks = max_tasks.filter(|_| units.is_divisible());
        let sizer = Sizer::new(units, self.fuel_limit, run);
        let (mut size, mut fuel) = match max_tasks {
            Some(_) => sizer.choose().await,
            None => (
                TaskSize::Default,
                sizer.measure(self.input.is_only_task).await,
            ),
        };
        if let (InputCut::Range(range), Some(max_tasks), TaskSize::Units(units), Some(task)) =
            (&self.input.cut, max_tasks, &mut size, &mut fuel)
        {
            let factor = range_factor(*range, *units, max_tasks);
            *units = units.saturating_mul(factor);
            task.fuel = task.fuel.saturating_mul(factor);
        }
        Sizing {
            size,
            fuel,
            failed,
            errors,
        }
    }
}
