//! Reduce stage: turns verified map outputs into the result, on the submitter's side only (GUEST.md
//! section 1).

use crate::collection::{Collection, Host};
use crate::error::ClientError;
use shared::guest::files::TaskOutput;
use shared::ids::Digest;
use shared::job::results::{Incomplete, incomplete};
use shared::program::function::has_values;
use shared::program::manifest::Reduce;
use submitter_core::folding::joining::Joining;
use submitter_core::folding::{Folding, Piece};
use submitter_core::output_tree::StoredOutput;
use submitter_core::page_error::{ErrorCode, PageError};
use submitter_core::sweep::{SweepTable, TableFormat, TextParameters, write_value_rows};

#[derive(Debug, thiserror::Error)]
pub enum ReduceError {
    /// Some tasks have no output.
    #[error(transparent)]
    Incomplete(#[from] Incomplete),
    #[cfg(not(target_family = "wasm"))]
    #[error("the program cannot be run here: {0}")]
    Guest(#[from] guest_runner::GuestError),
    /// The reduce stage failed.
    #[error("the reduce stage {how}{stderr}")]
    Ended {
        how: String,
        /// What it wrote to stderr, after a colon.
        stderr: String,
    },
    /// Outputs cannot be read back.
    #[error(transparent)]
    Client(#[from] ClientError),
}

impl ReduceError {
    /// `how` the reduce stage ended, and what it wrote to stderr.
    pub fn ended(how: String, stderr: &str) -> Self {
        let stderr = match stderr.trim_end() {
            "" => String::new(),
            stderr => format!(": {stderr}"),
        };
        Self::Ended { how, stderr }
    }
}

/// What the page says about an error. It has its own text for each code.
impl From<ReduceError> for PageError {
    fn from(error: ReduceError) -> Self {
        match error {
            ReduceError::Client(error) => error.into(),
            error => Self::new(ErrorCode::Guest, error.to_string()),
        }
    }
}

/// Runs the reduce stage of one job.
pub trait Reducer<H: Host> {
    /// Number of groups that are reduced at the same time.
    fn parallel(&self) -> usize;

    /// Joins the outputs of each group and reduces them. Returns the results in the same order.
    fn reduce(
        &self,
        host: &mut H,
        joining: Joining,
        groups: &[Vec<H::Piece>],
    ) -> impl Future<Output = Result<Vec<H::Piece>, ReduceError>>;
}

/// Reduces a job's outputs to its result, some of them while others are still to come.
#[derive(Debug)]
pub struct Reduction<P, R> {
    folding: Folding<P>,
    /// `None` if the program has no reduce stage, or until it can run.
    reducer: Option<R>,
    table_format: TableFormat,
}

impl<P: Piece, R> Reduction<P, R> {
    /// `reducer` is needed before any output is reduced, unless `mode` is [`Reduce::None`].
    pub const fn new(mode: Reduce, joining: Joining, reducer: Option<R>) -> Self {
        Self {
            folding: Folding::new(mode, joining),
            reducer,
            table_format: TableFormat::Tsv,
        }
    }

    pub const fn reducer(&self) -> Option<&R> {
        self.reducer.as_ref()
    }

    /// Whether the program has a reduce stage that cannot run yet.
    pub fn lacks_reducer(&self) -> bool {
        self.folding.mode() != Reduce::None && self.reducer.is_none()
    }

    pub fn set_reducer(&mut self, reducer: R) {
        self.reducer = Some(reducer);
    }

    /// Sets how the table of a sweep is written.
    pub const fn set_table_format(&mut self, format: TableFormat) {
        self.table_format = format;
    }

    /// How the pieces of the result are joined.
    pub const fn joining(&self) -> Joining {
        self.folding.joining()
    }

    /// Number of tasks whose outputs are already reduced.
    pub const fn tasks_reduced(&self) -> usize {
        self.folding.tasks_folded()
    }

    /// Reduces full groups of consecutive outputs that have already arrived, if the program allows
    /// that. After an error it can be called again.
    pub(crate) async fn advance<H>(
        &mut self,
        collection: &mut Collection<H>,
    ) -> Result<(), ReduceError>
    where
        H: Host<Piece = P>,
        R: Reducer<H>,
    {
        let Some(reducer) = &self.reducer else {
            return Ok(());
        };
        if collection.is_sweep() {
            return Ok(());
        }

        let joining = self.folding.joining();
        let groups = self.folding.groups(collection.tasks());
        collection.set_reduced(self.folding.tasks_folded());
        for batch in groups.chunks(reducer.parallel().max(1)) {
            let outputs = reducer.reduce(collection.host(), joining, batch).await?;
            for (group, output) in batch.iter().zip(outputs) {
                self.folding.put(group, output);
            }
            collection.set_reduced(self.folding.tasks_folded());
        }
        Ok(())
    }

    /// Reduces all outputs to the result. Its pieces are joined as [`joining`](Self::joining) says.
    /// If a task has no output, this fails with [`ReduceError::Incomplete`], or leaves the task out
    /// if `partial` is set. The result of a sweep is its table, which needs no reducer.
    pub(crate) async fn finish<H>(
        &self,
        collection: &mut Collection<H>,
        partial: bool,
    ) -> Result<Vec<P>, ReduceError>
    where
        H: Host<Piece = P>,
        R: Reducer<H>,
    {
        if !partial && let Some(incomplete) = incomplete(collection.tasks()) {
            return Err(incomplete.into());
        }
        let pieces = self.reduce_rest(collection).await?;
        collection.set_all_reduced();
        Ok(pieces)
    }

    async fn reduce_rest<H>(&self, collection: &mut Collection<H>) -> Result<Vec<P>, ReduceError>
    where
        H: Host<Piece = P>,
        R: Reducer<H>,
    {
        if collection.is_sweep() {
            let outputs = collection.outputs();
            let texts = TextParameters::of_job(collection.job().job());
            if has_values(&collection.job().job().args) {
                return Ok(sweep_values(collection.host(), outputs, texts).await?);
            }
            return Ok(vec![
                sweep_table(collection.host(), outputs, texts, self.table_format).await?,
            ]);
        }

        let pieces = self.folding.rest(collection.tasks());
        self.reduce_all(collection.host(), pieces).await
    }

    /// Reduces outputs that are stored on `host`, in the order of their tasks. They must be
    /// verified.
    pub async fn reduce_all<H>(
        &self,
        host: &mut H,
        mut pieces: Vec<P>,
    ) -> Result<Vec<P>, ReduceError>
    where
        H: Host<Piece = P>,
        R: Reducer<H>,
    {
        let (Some(reducer), Reduce::Final | Reduce::Associative) =
            (&self.reducer, self.folding.mode())
        else {
            return Ok(pieces);
        };

        let joining = self.folding.joining();
        while let Some(groups) = self.folding.round(&pieces) {
            pieces.clear();
            for batch in groups.chunks(reducer.parallel().max(1)) {
                pieces.extend(reducer.reduce(host, joining, batch).await?);
            }
        }
        reducer.reduce(host, joining, &[pieces]).await
    }
}

/// Stores the rows of a sweep whose function works on values, in pieces.
async fn sweep_values<H: Host>(
    host: &mut H,
    outputs: Vec<StoredOutput<H::Piece>>,
    texts: TextParameters,
) -> Result<Vec<H::Piece>, ClientError> {
    const PIECE_BYTES: usize = 1 << 20;

    let mut pieces = Vec::new();
    let mut rows = Vec::new();
    for output in outputs {
        if rows.len() >= PIECE_BYTES {
            pieces.push(host.store(&rows, Digest::of(&rows))?);
            rows.clear();
        }
        let values = host.load(&output.stdout).await?;
        write_value_rows(&output.label.parameters, texts, &values, &mut rows)
            .expect("writing to memory does not fail");
    }
    pieces.push(host.store(&rows, Digest::of(&rows))?);
    Ok(pieces)
}

/// Stores the table with the parameters of each task beside its standard output.
pub async fn sweep_table<H: Host>(
    host: &mut H,
    outputs: Vec<StoredOutput<H::Piece>>,
    texts: TextParameters,
    format: TableFormat,
) -> Result<H::Piece, ClientError> {
    let mut table = SweepTable::new(texts);
    for output in outputs {
        let stdout = host.load(&output.stdout).await?;
        table.push(&TaskOutput {
            label: output.label,
            stdout: &stdout,
            files: Vec::new(),
        });
    }

    let mut bytes = Vec::new();
    table
        .write(format, &mut bytes)
        .expect("writing to memory does not fail");
    host.store(&bytes, Digest::of(&bytes))
}
