//! Local run: computes a whole job on this machine, for `program run`.
//!
//! Guests have the same arguments, limits and seeds as on volunteers, so the result is the same,
//! byte for byte.

mod fold;

#[cfg(test)]
mod tests;

use crate::{CompiledProgram, Engine, RunEnd, RunSpec};
use fold::Fold;
use shared::guest::argv::{Stage, argv};
use shared::guest::exit_codes::SuccessCodes;
use shared::guest::files::{JobFiles, TaskOutput};
use shared::guest::wasi::Stdin;
use shared::ids::{Digest, JobSeed};
use shared::job::leaf::{RangeInput, range_line};
use shared::job::{ArgvMode, Limits, seed_for_input};
use shared::program::manifest::{Manifest, Reduce};
use shared::text::plain::plain_lines;
use shared::volunteer::MAX_WALL_FACTOR;
use shared::volunteer::protocol::UnableReason;
use shared::vote::outcome::{Outcome, Status};
use std::collections::BTreeMap;
use std::io::Write;
use std::num::NonZero;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;
use submitter_core::folding::joining::Joining;
use submitter_core::lost_files::LostByStage;

/// A job to run on this machine.
#[derive(Debug)]
pub struct LocalJob {
    pub engine: Engine,
    pub program: CompiledProgram,
    /// How the program gets its arguments.
    pub argv_mode: ArgvMode,
    /// How the map outputs are reduced.
    pub reduce: Reduce,
    /// Whether joined outputs need line feeds between them.
    pub joining: Joining,
    /// Exit codes that count as success.
    pub success: SuccessCodes,
    pub args: Vec<Vec<u8>>,
    /// Content of the file `/common`.
    pub common: Option<Arc<[u8]>>,
    /// Read-only files of a job with files. Its common file is among them.
    pub files: Option<JobFiles>,
    /// Seed of `random_get`.
    pub seed: JobSeed,
    /// Limits of each task. Its wall-clock limit is multiplied by [`MAX_WALL_FACTOR`], as slow
    /// volunteers may do.
    pub limits: Limits,
    /// Number of tasks that run at the same time.
    pub slots: NonZero<usize>,
    /// Set this to stop the run. A failed task sets it too.
    pub stop: Arc<AtomicBool>,
    /// End of the reduce stage's stderr, from the first time that it wrote any.
    pub reduce_warning: OnceLock<Vec<u8>>,
    /// Files that successful runs, also those of a trial, have written in vain.
    pub lost_files: Mutex<LostByStage>,
    /// See [`LocalJob::failed_run`].
    pub failed_run: Mutex<Option<RunSpec>>,
}

/// A finished task. Tasks are reported in their order.
#[derive(Debug, Clone, Copy)]
pub struct TaskDone<'a> {
    pub task: u32,
    /// What the task was given.
    pub spec: &'a RunSpec,
    /// 0, or another code that counts as success.
    pub exit_code: u32,
    /// What volunteers would vote on. In a job with files it is a [`TaskOutput`].
    pub output: &'a [u8],
    /// End of the task's stderr.
    pub stderr_tail: &'a [u8],
}

/// Why a run has no result.
#[derive(Debug, thiserror::Error)]
pub enum LocalRunError<E: std::error::Error + 'static> {
    /// The input could not be read.
    #[error(transparent)]
    Input(E),
    #[error("the input is empty: there is nothing to compute")]
    Empty,
    /// A task or the reduce stage failed.
    #[error(transparent)]
    Guest(#[from] GuestFailed),
    #[error("cannot write the result: {0}")]
    Output(#[from] std::io::Error),
}

/// A task or reduce stage that failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{what} {how}{}", tail(.stderr_tail))]
pub struct GuestFailed {
    /// `task 3` or `the reduce stage`.
    pub what: String,
    pub how: String,
    /// Status and exit code. `None` if the run was stopped or could not be completed.
    pub ended: Option<(Status, u32)>,
    /// End of its stderr. Untrusted text: escape it before printing.
    pub stderr_tail: Vec<u8>,
}

impl GuestFailed {
    /// A run whose outcome is no success.
    pub fn ended(what: String, outcome: &Outcome, stderr_tail: Vec<u8>) -> Self {
        Self {
            what,
            how: outcome.words(),
            ended: Some((outcome.status, outcome.code)),
            stderr_tail,
        }
    }

    /// A run without an outcome.
    pub fn unable(what: String, reason: UnableReason) -> Self {
        let how = match reason {
            UnableReason::Stopped => "was stopped",
            UnableReason::WallClock => "took longer than its wall-clock limit",
            UnableReason::HostMemory => "needed more memory than this machine has",
            UnableReason::Fetch => "could not read the job's files",
            _ => "cannot be run by this engine",
        };
        Self {
            what,
            how: how.to_owned(),
            ended: None,
            stderr_tail: Vec::new(),
        }
    }
}

fn tail(stderr: &[u8]) -> String {
    match stderr.trim_ascii() {
        [] => String::new(),
        text => {
            let text = plain_lines(&String::from_utf8_lossy(text));
            format!("; its stderr ends with: {text}")
        }
    }
}

/// Tells the source of chunks that the run has failed or was stopped. The run's own error says why.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the run has ended")]
pub struct RunOver;

struct FinishedTask {
    task: u32,
    spec: RunSpec,
    end: RunEnd,
}

impl LocalJob {
    /// A job with the manifest's limits, a slot for each core, and zeros as seed.
    pub fn new(
        engine: Engine,
        program: CompiledProgram,
        manifest: &Manifest,
        args: Vec<Vec<u8>>,
    ) -> Self {
        Self {
            engine,
            program,
            argv_mode: manifest.argv_mode,
            reduce: manifest.reduce,
            joining: Joining::default(),
            success: SuccessCodes::default(),
            args,
            common: None,
            files: None,
            seed: JobSeed([0; 32]),
            limits: manifest.limits,
            slots: std::thread::available_parallelism().unwrap_or(NonZero::<usize>::MIN),
            stop: Arc::default(),
            reduce_warning: OnceLock::new(),
            lost_files: Mutex::default(),
            failed_run: Mutex::default(),
        }
    }

    /// Runs the job on its own threads and returns the number of tasks. `chunks` runs on one of
    /// them. It passes on one chunk after another until it is done or gets [`RunOver`], and blocks
    /// while enough chunks wait. If the run fails, part of the result may have been written to
    /// `out`.
    pub fn run<E: std::error::Error + Send>(
        &self,
        chunks: impl FnOnce(&mut dyn FnMut(Vec<u8>) -> Result<(), RunOver>) -> Result<(), E> + Send,
        out: &mut dyn Write,
        observe: &mut dyn FnMut(TaskDone<'_>),
    ) -> Result<u32, LocalRunError<E>> {
        // A chunk needs a permit, which is returned when its output is folded. This limits how many
        // chunks and outputs are in memory.
        let window = self.slots.get().saturating_mul(2);
        let (permit, permits) = sync_channel(window);
        for _ in 0..window {
            let _ = permit.try_send(());
        }
        let (chunk, waiting_chunks) = sync_channel(window);
        let (ran, ends) = sync_channel(window);
        let waiting_chunks = Mutex::new(waiting_chunks);
        std::thread::scope(|scope| {
            let input = scope.spawn(move || {
                let mut task = 0_u32;
                chunks(&mut |bytes| {
                    permits.recv().map_err(|_| RunOver)?;
                    chunk.send((task, bytes)).map_err(|_| RunOver)?;
                    task = task.saturating_add(1);
                    Ok(())
                })
            });
            for _ in 0..self.slots.get() {
                let ran = ran.clone();
                let waiting_chunks = &waiting_chunks;
                scope.spawn(move || self.work(waiting_chunks, &ran));
            }
            // Only the workers have senders now, so `ends` closes when they are done.
            drop(ran);
            let folded = self.fold(&ends, &permit, out, observe);
            if folded.is_err() {
                self.stop.store(true, Ordering::Relaxed);
            }
            // After a failure, this unblocks the workers and the source of chunks.
            drop((ends, permit));
            let input = input.join();
            let input = input.unwrap_or_else(|panic| std::panic::resume_unwind(panic));
            let fold = match (input, folded) {
                (_, Err(error)) => return Err(error),
                (Err(error), _) => return Err(LocalRunError::Input(error)),
                (Ok(()), Ok(fold)) => fold,
            };
            let tasks = fold.tasks();
            if tasks == 0 {
                return Err(LocalRunError::Empty);
            }
            fold.finish(out)?;
            Ok(tasks)
        })
    }

    pub fn run_range(
        &self,
        range: RangeInput,
        out: &mut dyn Write,
        observe: &mut dyn FnMut(TaskDone<'_>),
    ) -> Result<u32, LocalRunError<RunOver>> {
        let chunks = |feed: &mut dyn FnMut(Vec<u8>) -> Result<(), RunOver>| {
            for leaf in range.leaves() {
                if let shared::job::leaf::Leaf::Range { start, end } = leaf {
                    feed(range_line(start, end).into_bytes())?;
                }
            }
            Ok(())
        };
        self.run(chunks, out, observe)
    }

    /// Worker thread: runs tasks until there are no more, or until the run has ended.
    fn work(&self, chunks: &Mutex<Receiver<(u32, Vec<u8>)>>, ran: &SyncSender<FinishedTask>) {
        loop {
            let chunk = chunks.lock().unwrap_or_else(PoisonError::into_inner).recv();
            let Ok((task, chunk)) = chunk else { return };
            let spec = RunSpec {
                compiler_wait: Duration::MAX,
                ..self.map_spec(chunk)
            };
            let end = self.run_stage(Stage::Map, &spec);
            if ran.send(FinishedTask { task, spec, end }).is_err() {
                return;
            }
        }
    }

    fn map_spec(&self, chunk: Vec<u8>) -> RunSpec {
        let argv = argv(self.argv_mode, Stage::Map, &self.args);
        let wall = u64::from(self.limits.wall_ms) * u64::from(MAX_WALL_FACTOR);
        // As in a job that shares results, random numbers follow the input.
        let seed = seed_for_input(self.seed, Digest::of(&chunk));
        RunSpec {
            common: self.common.clone(),
            files: self.files.clone(),
            wall: Some(Duration::from_millis(wall)),
            stop: Arc::clone(&self.stop),
            ..RunSpec::task(argv, chunk, seed, 0, &self.limits)
        }
    }

    fn run_stage(&self, stage: Stage, spec: &RunSpec) -> RunEnd {
        let end = self.engine.run(&self.program, spec.clone());
        // A run that has failed could not remove its temporary files.
        if let RunEnd::Finished {
            outcome,
            lost_files,
            ..
        } = &end
            && self.success.accept(outcome)
        {
            self.lost_files().add(stage, lost_files);
        }
        end
    }

    /// What the runs until now have written in vain.
    pub fn lost_files(&self) -> MutexGuard<'_, LostByStage> {
        self.lost_files
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    /// The run that has made the job fail, or the last one that has trapped in a trial.
    pub fn failed_run(&self) -> Option<RunSpec> {
        let failed = self.failed_run.lock();
        failed.unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn keep_failed_run(&self, spec: &RunSpec) {
        let failed = self.failed_run.lock();
        *failed.unwrap_or_else(PoisonError::into_inner) = Some(spec.clone());
    }

    /// Receives finished tasks in any order and folds their outputs in the order of the tasks.
    fn fold<E: std::error::Error>(
        &self,
        ends: &Receiver<FinishedTask>,
        permit: &SyncSender<()>,
        out: &mut dyn Write,
        observe: &mut dyn FnMut(TaskDone<'_>),
    ) -> Result<Fold<'_>, LocalRunError<E>> {
        let mut fold = Fold::new(self);
        let mut early = BTreeMap::new();
        while let Ok(FinishedTask { task, spec, end }) = ends.recv() {
            early.insert(task, (spec, end));
            while let Some((spec, end)) = early.remove(&fold.tasks()) {
                let task = fold.tasks();
                let (exit_code, output, stderr_tail) =
                    self.output(|| format!("task {task}"), &spec, end)?;
                observe(TaskDone {
                    task,
                    spec: &spec,
                    exit_code,
                    output: &output,
                    stderr_tail: &stderr_tail,
                });
                fold.push(self.stdout(output)?, out)?;
                // Never full: the channel has room for all permits.
                let _ = permit.try_send(());
            }
        }
        Ok(fold)
    }

    /// The part of a task's output that goes into the result.
    fn stdout(&self, output: Vec<u8>) -> Result<Vec<u8>, GuestFailed> {
        if self.files.is_none() {
            return Ok(output);
        }
        let decoded = TaskOutput::decode(&output).map_err(|error| GuestFailed {
            what: "a task".to_owned(),
            how: format!("has an output that cannot be read: {error}"),
            ended: None,
            stderr_tail: Vec::new(),
        })?;
        Ok(decoded.stdout.to_vec())
    }

    /// Runs the reduce stage over joined outputs.
    fn reduce(&self, outputs: Stdin) -> Result<Vec<u8>, GuestFailed> {
        let spec = self.reduce_spec(outputs);
        let end = self.run_stage(Stage::Reduce, &spec);
        let (_, output, stderr_tail) = self.output(|| "the reduce stage".to_owned(), &spec, end)?;
        if !stderr_tail.trim_ascii().is_empty() {
            self.reduce_warning.get_or_init(|| stderr_tail);
        }
        Ok(output)
    }

    /// Returns the exit code, output and stderr of a successful guest, and an error for any other.
    fn output(
        &self,
        what: impl FnOnce() -> String,
        spec: &RunSpec,
        end: RunEnd,
    ) -> Result<(u32, Vec<u8>, Vec<u8>), GuestFailed> {
        match end {
            RunEnd::Finished {
                outcome,
                output,
                stderr_tail,
                ..
            } => {
                if !self.success.accept(&outcome) {
                    self.keep_failed_run(spec);
                    return Err(GuestFailed::ended(what(), &outcome, stderr_tail));
                }
                Ok((outcome.code, output, stderr_tail))
            }
            RunEnd::Unable(reason) => Err(GuestFailed::unable(what(), reason)),
        }
    }

    /// Runs a stage once with so much fuel, for a trial.
    pub fn try_stage(&self, stage: Stage, input: Vec<u8>, fuel: u64) -> RunEnd {
        self.try_with_args(&self.args, stage, input, fuel)
    }

    /// The same with other args than the job has.
    pub fn try_with_args(
        &self,
        args: &[Vec<u8>],
        stage: Stage,
        input: Vec<u8>,
        fuel: u64,
    ) -> RunEnd {
        let mut spec = match stage {
            Stage::Map => self.map_spec(input),
            Stage::Reduce => self.reduce_spec(input.into()),
        };
        spec.argv = argv(self.argv_mode, stage, args);
        spec.fuel = fuel;
        // Otherwise the command may end before the compiler, and the next one would start again.
        if !self.engine.is_long_lived() {
            spec.compiler_wait = Duration::MAX;
        }

        let end = self.run_stage(stage, &spec);
        if matches!(&end, RunEnd::Finished { outcome, .. } if outcome.status == Status::Trap) {
            self.keep_failed_run(&spec);
        }
        end
    }

    fn reduce_spec(&self, outputs: Stdin) -> RunSpec {
        let argv = argv(self.argv_mode, Stage::Reduce, &self.args);
        RunSpec {
            common: self.common.clone(),
            files: self.files.clone(),
            stop: Arc::clone(&self.stop),
            ..RunSpec::reduce(argv, outputs, self.seed)
        }
    }
}
