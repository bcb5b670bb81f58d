//! Folds map outputs into the result, in the order of their tasks.

use super::{GuestFailed, LocalJob, LocalRunError};
use shared::program::manifest::Reduce;
use std::io::Write;
use submitter_core::folding::Piece;
use submitter_core::folding::joining::{LineFeedTracker, is_open_text};

/// Size of a group of outputs, in bytes. Groups are reduced while other tasks still run, if the
/// program allows it.
const GROUP_BYTES: usize = 16 << 20;
const LINE_FEED: &[u8] = b"\n";

#[derive(Clone, PartialEq)]
struct Output(Vec<u8>);

impl Piece for Output {
    fn len_bytes(&self) -> u64 {
        self.0.len() as u64
    }

    fn is_open_text(&self) -> bool {
        is_open_text(&self.0)
    }
}

/// The outputs received so far, partly reduced.
pub(super) struct Fold<'a> {
    job: &'a LocalJob,
    tasks: u32,
    /// Reduced groups, each more than twice as long as the next. So each byte is reduced only a few
    /// times.
    reduced: Vec<Output>,
    /// Outputs after these groups, not reduced yet.
    outputs: Vec<Output>,
    outputs_bytes: usize,
    /// Decides where a line feed is needed between outputs that are written directly.
    joint: LineFeedTracker,
}

impl<'a> Fold<'a> {
    pub(super) fn new(job: &'a LocalJob) -> Self {
        Self {
            job,
            tasks: 0,
            reduced: Vec::new(),
            outputs: Vec::new(),
            outputs_bytes: 0,
            joint: LineFeedTracker::default(),
        }
    }

    /// Number of outputs received, and so the number of the next task.
    pub(super) const fn tasks(&self) -> u32 {
        self.tasks
    }

    /// Adds the output of the next task.
    pub(super) fn push<E: std::error::Error>(
        &mut self,
        output: Vec<u8>,
        out: &mut dyn Write,
    ) -> Result<(), LocalRunError<E>> {
        self.tasks = self.tasks.saturating_add(1);
        let output = Output(output);
        if self.job.reduce == Reduce::None {
            if self.joint.before(self.job.joining, &output) {
                out.write_all(LINE_FEED)?;
            }
            return Ok(out.write_all(&output.0)?);
        }
        self.outputs_bytes = self.outputs_bytes.saturating_add(output.0.len());
        self.outputs.push(output);
        if self.job.reduce == Reduce::Associative && self.outputs_bytes >= GROUP_BYTES {
            self.reduce_group()?;
        }
        Ok(())
    }

    fn reduce_group(&mut self) -> Result<(), GuestFailed> {
        self.outputs_bytes = 0;
        let outputs = std::mem::take(&mut self.outputs);
        let mut group = self.reduce(outputs)?;
        while let Some(before) = self
            .reduced
            .pop_if(|before| before.0.len() / 2 <= group.0.len())
        {
            group = self.reduce(vec![before, group])?;
        }
        self.reduced.push(group);
        Ok(())
    }

    /// Reduces consecutive outputs.
    fn reduce(&self, outputs: Vec<Output>) -> Result<Output, GuestFailed> {
        let mut joint = LineFeedTracker::default();
        let mut input = Vec::with_capacity(outputs.len());
        for output in outputs {
            if joint.before(self.job.joining, &output) {
                input.push(LINE_FEED.to_vec());
            }
            input.push(output.0);
        }
        self.job.reduce(input.into_iter().collect()).map(Output)
    }

    /// Reduces what remains and writes the result.
    pub(super) fn finish<E: std::error::Error>(
        mut self,
        out: &mut dyn Write,
    ) -> Result<(), LocalRunError<E>> {
        if self.job.reduce != Reduce::None {
            let mut all = std::mem::take(&mut self.reduced);
            all.append(&mut self.outputs);
            out.write_all(&self.reduce(all)?.0)?;
        }
        Ok(out.flush()?)
    }
}
