//! Messages between a sandbox and the worker that started it, as JavaScript arrays.
//!
//! Request: [`RunRequest`] as JSON, bridge, guest, input pieces, common file or null, and for a
//! job with files their list and chunks. Report: [`Report`] as JSON, output, end of stderr, the
//! sandbox's memory, lost files as JSON, [`Trap`] as JSON. Bytes stay outside the JSON, so that
//! they can be transferred.

use js_sys::{Array, Uint8Array};
use serde::{Deserialize, Serialize};
use shared::guest::files::LostFiles;
use shared::guest::rewrite::RunnableModule;
use shared::ids::JobSeed;
use shared::volunteer::protocol::UnableReason;
use shared::vote::outcome::Outcome;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::Blob;

/// Names of the globals that the trial of a job also exports from its module.
pub const STACK_BUDGET: &str = "manyhands_trial_stack_budget";
pub const STACK_POINTER: &str = "manyhands_trial_stack_pointer";

/// Settings of one run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunRequest {
    /// Arguments, `argv[0]` first, as `shared::guest::argv` makes them.
    pub argv: Vec<Vec<u8>>,
    /// Seed of `random_get`.
    pub seed: JobSeed,
    /// Task number of `random_get`.
    pub random_task: u32,
    /// Fuel limit.
    pub fuel: u64,
    /// Memory limit, pages of 64 KiB.
    pub memory_pages: u32,
    /// Output limit, bytes.
    pub output_limit: u64,
    /// The checker's result for the module.
    pub runnable: RunnableModule,
}

/// How a run ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Report {
    Finished {
        /// What to vote for.
        outcome: Outcome,
        /// Memory of the guest at its end, pages of 64 KiB.
        memory_pages: u32,
        /// Run time of the guest, microseconds, without compiling and instantiating.
        guest_us: u64,
    },
    /// The guest could not run to its end. The sandbox must not be used again.
    Unable(UnableReason),
}

/// What the browser says about a trap. It differs between browsers, and is never part of a vote.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trap {
    /// `message` of the engine's error.
    pub message: String,
    /// `stack` of the engine's error.
    pub stack: String,
    /// Value of [`STACK_BUDGET`], words.
    pub stack_budget: i64,
    /// Values of [`STACK_POINTER`] before and after the run, if it is a number.
    pub stack_pointer: Option<(i64, i64)>,
}

/// A request with its module and data.
#[derive(Debug, Clone)]
pub struct FullRequest {
    pub request: RunRequest,
    /// The compiled guest.
    pub guest: JsValue,
    /// Standard input in pieces.
    pub input: Vec<Uint8Array>,
    /// The file `/common`.
    pub common: Option<Uint8Array>,
    /// The files of a job with files. `common` is then `None`.
    pub files: Option<RequestFiles>,
}

/// The read-only files of a job. A message does not copy the bytes of a `Blob`.
#[derive(Debug, Clone)]
pub struct RequestFiles {
    /// The encoded `FileList`.
    pub list: Uint8Array,
    /// One for each chunk of the list, in its order. The sender has verified them.
    pub chunks: Vec<Blob>,
}

impl RequestFiles {
    fn read(list: Uint8Array, chunks: &JsValue) -> Option<Self> {
        let chunks = chunks.dyn_ref::<Array>()?.iter();
        let chunks = chunks.map(|chunk| chunk.dyn_into().ok());
        Some(Self {
            list,
            chunks: chunks.collect::<Option<_>>()?,
        })
    }
}

/// A report with its data.
#[derive(Debug, Clone)]
pub struct FullReport {
    pub report: Report,
    /// The output that the outcome names.
    pub output: Uint8Array,
    /// End of the guest's standard error.
    pub stderr_tail: Vec<u8>,
    pub lost_files: LostFiles,
    /// The sandbox's own memory, pages of 64 KiB. Written files enlarge it, and it never shrinks.
    pub sandbox_pages: u32,
    /// Only if the guest has trapped, and exports [`STACK_BUDGET`].
    pub trap: Option<Box<Trap>>,
}

impl FullRequest {
    /// The message, and the buffers to transfer instead of copying: the input.
    pub fn message(&self, bridge: &JsValue) -> Option<(Array, Array)> {
        let text = serde_json::to_string(&self.request).ok()?;
        let (pieces, moved) = (Array::new(), Array::new());
        for piece in &self.input {
            pieces.push(piece);
            moved.push(&piece.buffer());
        }
        let common = self.common.clone().map_or(JsValue::NULL, JsValue::from);
        let message = Array::of5(&text.into(), bridge, &self.guest, &pieces, &common);
        if let Some(files) = &self.files {
            message.push(&files.list);
            message.push(&files.chunks.iter().collect::<Array>());
        }
        Some((message, moved))
    }

    /// Reads a message. Returns the bridge and the request.
    pub fn read(message: &JsValue) -> Option<(JsValue, Self)> {
        let parts = message.dyn_ref::<Array>()?;
        let request = serde_json::from_str(&parts.get(0).as_string()?).ok()?;
        let pieces = parts.get(3).dyn_into::<Array>().ok()?;
        let input = pieces.iter().map(|piece| piece.dyn_into().ok());
        let full = Self {
            request,
            guest: parts.get(2),
            input: input.collect::<Option<_>>()?,
            common: parts.get(4).dyn_into().ok(),
            files: match parts.get(5).dyn_into() {
                Ok(list) => Some(RequestFiles::read(list, &parts.get(6))?),
                Err(_) => None,
            },
        };
        Some((parts.get(1), full))
    }
}

impl FullReport {
    /// The message, and the buffers to transfer instead of copying: the output.
    pub fn message(&self) -> Option<(Array, Array)> {
        let text = serde_json::to_string(&self.report).ok()?;
        let stderr = Uint8Array::from(self.stderr_tail.as_slice());
        let message = Array::of5(
            &text.into(),
            &self.output,
            &stderr,
            &self.sandbox_pages.to_string().into(),
            &serde_json::to_string(&self.lost_files).ok()?.into(),
        );
        message.push(&serde_json::to_string(&self.trap).ok()?.into());
        Some((message, Array::of1(&self.output.buffer())))
    }

    pub fn read(message: &JsValue) -> Option<Self> {
        let parts = message.dyn_ref::<Array>()?;
        Some(Self {
            report: serde_json::from_str(&parts.get(0).as_string()?).ok()?,
            output: parts.get(1).dyn_into().ok()?,
            stderr_tail: parts.get(2).dyn_into::<Uint8Array>().ok()?.to_vec(),
            sandbox_pages: parts.get(3).as_string()?.parse().ok()?,
            lost_files: serde_json::from_str(&parts.get(4).as_string()?).ok()?,
            trap: serde_json::from_str(&parts.get(5).as_string()?).ok()?,
        })
    }
}
