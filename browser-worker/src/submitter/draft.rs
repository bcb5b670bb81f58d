//! Drafts of jobs, and what the browser stores of them.
//!
//! `tab` holds the draft of this worker's tab, and `store` keeps the drafts of all tabs across
//! reloads. `posted` remembers what a job was posted with, and `upload` an unfinished upload.
//! `released` reads the draft of releases up to 0.5.0, and `purge` removes deleted jobs from all of
//! these. In a browser that stores nothing, a draft lasts as long as its page.

pub(super) mod posted;
pub(super) mod purge;
mod records;
mod released;
mod store;
mod tab;
pub(super) mod upload;

pub(super) use tab::TabDraft;

use super::chunks;
use page_protocol::submit::{Draft, FileFacts, InputDraft, ProgramChoice};
use shared::api::jobs::EarlierResult;
use shared::ids::JobId;
use std::collections::BTreeMap;
use wasm_bindgen::JsCast as _;
use web_sys::{Blob, File};

/// Larger files are not stored, bytes. The browser would copy them.
pub(super) const MAX_KEPT_BYTES: u64 = 256 << 20;

/// The settings and the files of a form at one moment. They are only ever stored together.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Snapshot {
    pub(super) draft: Draft,
    pub(super) files: DraftFiles,
}

impl Snapshot {
    /// The files that a job gets. A form also remembers files from earlier choices.
    fn used_files(&self) -> DraftFiles {
        let draft = &self.draft;
        let mut used = self.files.clone();
        used.0.retain(|kind, _| match kind {
            Kind::Input | Kind::InputTable | Kind::InputOrigin => {
                matches!(draft.input, InputDraft::Files { .. })
            }
            Kind::Common => draft.own_function().is_none(),
            Kind::Task => !draft.task_files.is_empty(),
            Kind::Sweep => draft.sweep_file.is_some(),
            Kind::Module => matches!(draft.program, ProgramChoice::Upload { .. }),
        });
        used
    }

    /// The job whose result the input files are.
    pub(super) async fn input_job(&self) -> Option<JobId> {
        let origin = self.files.get(Kind::InputOrigin).first()?;
        let json = chunks::whole(origin, chunks::len(origin)).await.ok()?;
        let earlier: EarlierResult = serde_json::from_slice(&json).ok()?;
        Some(earlier.job_id)
    }

    /// The jobs of which the draft has data.
    async fn jobs(&self) -> Vec<JobId> {
        let input_job = self.input_job().await;
        self.draft.copy_of.into_iter().chain(input_job).collect()
    }

    /// What remains of the draft when one of its [`jobs`](Self::jobs) is deleted: nothing of a
    /// copy, and otherwise all but the input.
    fn without(&self, job: JobId) -> Option<Self> {
        if self.draft.copy_of == Some(job) {
            return None;
        }

        let mut rest = self.clone();
        for kind in [Kind::Input, Kind::InputTable, Kind::InputOrigin] {
            rest.files.set(kind, Vec::new());
        }
        Some(rest)
    }
}

/// Kinds of files in a draft.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    Input,
    /// The input as a table, if it is the result of a job.
    InputTable,
    /// Which job that is.
    InputOrigin,
    Common,
    /// Files for every task.
    Task,
    /// The table of parameters.
    Sweep,
    /// The module, and its manifest if it is a file.
    Module,
}

impl Kind {
    const ALL: [Self; 7] = [
        Self::Input,
        Self::InputTable,
        Self::InputOrigin,
        Self::Common,
        Self::Task,
        Self::Sweep,
        Self::Module,
    ];

    /// Its name in the browser's storage.
    const fn name(self) -> &'static str {
        match self {
            Self::Input => "files",
            Self::InputTable => "tables",
            Self::InputOrigin => "origin",
            Self::Common => "common",
            Self::Task => "task-files",
            Self::Sweep => "sweep",
            Self::Module => "module",
        }
    }
}

/// The files of a draft. Two are equal if they have the same `Blob` objects.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct DraftFiles(BTreeMap<Kind, Vec<Blob>>);

impl DraftFiles {
    pub(super) fn get(&self, kind: Kind) -> &[Blob] {
        self.0.get(&kind).map_or(&[], Vec::as_slice)
    }

    pub(super) fn set(&mut self, kind: Kind, files: Vec<Blob>) {
        if files.is_empty() {
            self.0.remove(&kind);
        } else {
            self.0.insert(kind, files);
        }
    }

    fn bytes(&self) -> u64 {
        self.0.values().flatten().map(chunks::len).sum()
    }

    /// Leaves out the kinds that are too large to store.
    fn storable(&self) -> Self {
        let fits = |kind| self.get(kind).iter().map(chunks::len).sum::<u64>() <= MAX_KEPT_BYTES;
        let mut storable = self.clone();
        storable.0.retain(|kind, _| match kind {
            // A result must not come back without its table.
            Kind::Input | Kind::InputTable | Kind::InputOrigin => {
                fits(Kind::Input) && fits(Kind::InputTable)
            }
            _ => fits(*kind),
        });
        storable
    }
}

/// Name and size of a file, for the page.
pub(super) fn facts(file: &Blob) -> FileFacts {
    let name = file.dyn_ref::<File>().map(File::name);
    FileFacts {
        name: name.unwrap_or_default(),
        bytes: chunks::len(file),
    }
}
