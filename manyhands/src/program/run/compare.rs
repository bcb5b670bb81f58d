//! `--compare`: runs the first tasks with a native build of the tool too, and reports the first
//! difference.

mod difference;
mod native;
mod task_folder;

use crate::console::Console;
use crate::failure::{Exit, usage, with_exit};
use crate::module_file::is_module_path;
use anyhow::{Context as _, Result};
use clap::Args;
use difference::Difference;
use guest_runner::RunSpec;
use guest_runner::local_run::{GuestFailed, TaskDone};
use native::{NativeRun, NativeTool};
use serde_json::{Value, json};
use shared::guest::files::TaskOutput;
use shared::vote::outcome::Status;
use std::path::PathBuf;
use std::time::{Duration, Instant};

#[derive(Debug, Args)]
pub(super) struct CompareArgs {
    /// Also run the first tasks with this native build of the .wasm file, and stop at the first
    /// difference in exit code, stdout or the files in out/. It runs in a temporary directory,
    /// without a sandbox
    #[arg(long, value_name = "NATIVE_TOOL", conflicts_with = "function")]
    pub(super) compare: Option<PathBuf>,
    /// How many tasks to compare
    #[arg(long, value_name = "N", default_value = "3", requires = "compare")]
    #[arg(value_parser = clap::value_parser!(u32).range(1..))]
    compare_tasks: u32,
}

/// The comparison of one job.
#[derive(Debug)]
pub(super) struct Comparison {
    tool: NativeTool,
    wanted_tasks: u32,
    compared_tasks: u32,
    began: Instant,
    /// How long the job's first task took.
    first_time: Option<Duration>,
    /// The job's wall-clock limit.
    wall: Duration,
    /// The last compared task has it.
    difference: Option<Difference>,
}

impl CompareArgs {
    /// Finds the native tool. `None` without `--compare`.
    pub(super) fn find_tool(&self, program: &str) -> Result<Option<NativeTool>> {
        let Some(tool) = &self.compare else {
            return Ok(None);
        };
        if !is_module_path(program) {
            return Err(usage(format!(
                "--compare is for a .wasm file that you have also built natively, not for {program}"
            )));
        }
        NativeTool::find(tool).map(Some)
    }

    /// Call it just before the job runs.
    pub(super) fn begin(&self, tool: NativeTool, wall_ms: u32) -> Comparison {
        Comparison {
            tool,
            wanted_tasks: self.compare_tasks,
            compared_tasks: 0,
            began: Instant::now(),
            first_time: None,
            wall: Duration::from_millis(wall_ms.into()),
            difference: None,
        }
    }
}

impl Comparison {
    /// Compares the next task, called `what`, if it is among the first. Fails if it differs.
    pub(super) fn check(
        &mut self,
        what: &str,
        done: TaskDone<'_>,
        console: &Console,
    ) -> Result<()> {
        let Some(native) = self.run_next(what, done.spec, console)? else {
            return Ok(());
        };
        let module = match done.spec.files {
            Some(_) => TaskOutput::decode(done.output)?,
            None => TaskOutput {
                stdout: done.output,
                ..TaskOutput::default()
            },
        };
        self.difference = Difference::find((done.exit_code, &module), &native)?;
        if let Some(difference) = &self.difference {
            let tool = &self.tool;
            let words = format!("{what} differs from {tool}: {difference}");
            return Err(with_exit(Exit::Failed, words));
        }
        if self.compared_tasks == self.wanted_tasks {
            console.say(&self.agreement());
        }
        Ok(())
    }

    /// A line for the error of the next task, which has failed: how the native tool ends. It is
    /// empty unless the task is among the first, and has crashed or ended with an exit code.
    pub(super) fn check_failed(
        &mut self,
        failed: &GuestFailed,
        spec: &RunSpec,
        console: &Console,
    ) -> String {
        let code = match failed.ended {
            Some((Status::Exit, code)) => Some(code),
            Some((Status::Trap, _)) => None,
            _ => return String::new(),
        };
        match self.run_next(&failed.what, spec, console) {
            Ok(None) => String::new(),
            Ok(Some(native)) if native.has_ended_with(code) => {
                format!("\nThe native tool fails too: it {}", native.end_words())
            }
            Ok(Some(native)) => {
                self.difference = Some(Difference::of_ends(failed.how.clone(), &native));
                format!("\nThe native tool differs: it {}", native.end_words())
            }
            Err(error) => format!("\n{error:#}"),
        }
    }

    /// Reports a job that had fewer tasks than were to be compared.
    pub(super) fn finish(&self, console: &Console) {
        if self.compared_tasks < self.wanted_tasks {
            console.say(&self.agreement());
        }
    }

    pub(super) const fn has_difference(&self) -> bool {
        self.difference.is_some()
    }

    pub(super) fn to_json(&self) -> Value {
        let last_task = self.compared_tasks.checked_sub(1);
        json!({
            "tool": self.tool.to_string(),
            "task_count": self.compared_tasks,
            "differing_task": last_task.filter(|_| self.has_difference()),
            "difference": self.difference,
        })
    }

    /// `None` once enough tasks are compared.
    fn run_next(
        &mut self,
        what: &str,
        spec: &RunSpec,
        console: &Console,
    ) -> Result<Option<NativeRun>> {
        if self.compared_tasks == self.wanted_tasks {
            return Ok(None);
        }
        // With --whole, or on a slow machine, the module may take longer than the limit.
        let first_time = *self.first_time.get_or_insert_with(|| self.began.elapsed());
        let (tool, timeout) = (&self.tool, self.wall.max(first_time));
        let notice = format!("Running {what} with {tool}…");
        let ran = console.say_if_slow(&notice, || tool.run(spec, timeout));
        let native = ran.with_context(|| format!("cannot compare {what} with {tool}"))?;
        if self.compared_tasks == 0 {
            for path in &native.moved_paths {
                console.say(&format!("The native tool gets {path} as .{path}"));
            }
        }
        self.compared_tasks += 1;
        Ok(Some(native))
    }

    fn agreement(&self) -> String {
        let tasks = match self.compared_tasks {
            1 => "the first task".to_owned(),
            count => format!("the first {count} tasks"),
        };
        format!("No difference from {} in {tasks}.", self.tool)
    }
}
