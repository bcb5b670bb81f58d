//! Measures the tasks of a job and cuts heavy ones, by the rules of [`Sizer`].

use super::{InputCut, Run, Sandbox, Trial};
use shared::guest::argv::Stage;
use shared::guest::rewrite::FIRST_REWRITER;
use shared::job::ArgvMode;
use shared::program::compiling::Compile;
use shared::program::manifest::Manifest;
use submitter_core::function::EntryPoint;
use submitter_core::sizing::{Choice, PoolCalls, Sizer, TaskSize, TrialEnd};

/// What trial runs say about the size of tasks. `E` is the error of the sandbox.
#[derive(Debug)]
pub struct Sizing<E> {
    pub choice: Choice,
    /// The first run of `map` that has failed on the beginning of the input. A program may fail on
    /// a part of a task and still do the whole.
    pub failed: Option<Run>,
    /// Why runs had no outcome. They count as failed.
    pub errors: Vec<E>,
}

/// Whether the fuel of a module says how long it runs. Version 1 of the rewriter charges up to 100
/// times too much.
pub const fn can_measure(rewriter: u16) -> bool {
    rewriter > FIRST_REWRITER
}

/// Whether a trial has chosen smaller tasks without a check, although the program may need their
/// lines together: it is a tool, or a function that gets a whole task. Other programs are written
/// for any split.
pub fn is_cut_in_doubt(
    size: TaskSize,
    cut: &InputCut,
    manifest: &Manifest,
    entry_point: EntryPoint,
) -> bool {
    let reads_lines = manifest.argv_mode == ArgvMode::Plain && matches!(cut, InputCut::Split(_));
    size == TaskSize::Smaller { is_checked: false }
        && (reads_lines || entry_point.gets_whole_task())
}

impl<S: Sandbox> Trial<'_, S> {
    /// Finds the fuel of a task. With `max_tasks`, it may choose smaller tasks for heavy work.
    pub async fn size_tasks(
        &self,
        max_tasks: Option<u32>,
        pool: Option<PoolCalls>,
    ) -> Sizing<S::Error> {
        let (mut failed, mut errors) = (None, Vec::new());
        let tasks = self.input.sampled_tasks();
        let empty = tasks.first().map(|task| task.input(0..0));
        let run = async |stage: Stage, data: Vec<u8>, fuel: u64| {
            // Messages count lines from the beginning, and a later part may fail only by itself.
            let begins = match &self.input.cut {
                InputCut::Split(_) => self.input.data().starts_with(&data),
                InputCut::Range(range) => data.starts_with(format!("{} ", range.start).as_bytes()),
            };
            let is_told = data == self.input.data() || (begins && Some(&data) != empty.as_ref());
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
                Ok(run) if is_map && is_told && failed.is_none() => failed = Some(run),
                Ok(_) => {}
                Err(error) => errors.push(error),
            }
            TrialEnd::Failed
        };
        let mut sizer = Sizer::new(&tasks, self.input.unit_count, self.fuel_limit, run)
            .with_range_list(self.input.range_list);
        if Compile::of(self.args) != Compile::Never {
            sizer = sizer.with_warm_up();
        }
        let choice = match pool.zip(max_tasks) {
            Some((pool, max_tasks)) => sizer.spread(pool, max_tasks).await,
            None => sizer.choose(max_tasks).await,
        };
        Sizing {
            choice,
            failed,
            errors,
        }
    }
}
