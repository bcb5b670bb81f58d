//! The program of a draft: a published one, or the user's own module, which is checked here and
//! published with the job.

use super::api::{Api, cached_module};
use super::crash::with_stack_exports;
use super::guest::made_ready;
use crate::program::Program;
use crate::sandbox_worker::SandboxCode;
use futures_util::lock::Mutex;
use page_protocol::submit::{
    ArgFacts, ArgKindFacts, Cause, ErrorCode, FileFacts, InputDraft, PageError, ProgramFacts,
    UploadFacts,
};
use shared::api::programs::{ProgramSpeed, ProgramView};
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::Digest;
use shared::job::{ArgvMode, BASE_MEMORY_PAGES, Job};
use shared::program::caveat::Caveat;
use shared::program::local::LocalProgram;
use shared::program::manifest::{ArgKind, ArgSpec, DefaultSplit, ExampleInput, Manifest, Reduce};
use shared::program::notes::Notes;
use shared::program::notes::PictureNotes;
use shared::program::picture::PictureShape;
use std::borrow::Cow;
use std::cell::OnceCell;
use submitter::publication::{publish, publish_for_files};
use submitter_core::job_files::{TakesNoFiles, check_takes_files};

/// Text args that may be longer than this get a field with several lines, bytes. A field with one
/// line would remove the line breaks of what is pasted.
const LONGEST_LINE: usize = 1_000;

#[derive(Debug)]
pub(super) struct ChosenProgram {
    pub(super) manifest: Manifest,
    pub(super) manifest_sha256: Digest,
    pub(super) module_sha256: Digest,
    original_sha256: Digest,
    module_bytes: u64,
    name: String,
    /// The publisher's notes. They only help to fill in the form, so their signature is not
    /// checked.
    notes: Notes,
    /// How fast volunteers run it.
    pub(super) speed: Option<ProgramSpeed>,
    /// The user's own module, if the program is not published yet.
    upload: Option<LocalProgram>,
    /// Version of the rewriter that made the module.
    pub(super) rewriter: u16,
    compiled: OnceCell<(SandboxCode, Program)>,
    /// Held during the download, which the next versions of the draft wait for.
    compiling: Mutex<()>,
}

impl ChosenProgram {
    pub(super) fn published(view: &ProgramView) -> Result<Self, PageError> {
        let manifest = Manifest::parse(&view.manifest)
            .map_err(|error| PageError::new(ErrorCode::Program, error.to_string()))?;
        Ok(Self {
            manifest,
            manifest_sha256: Digest::of(&view.manifest),
            module_sha256: view.module_sha256,
            original_sha256: view.original_sha256,
            module_bytes: view.module_bytes,
            name: format!("{}@{}", view.name, view.version),
            notes: {
                let notes = view.notes.as_ref();
                let notes = notes.and_then(|signed| Notes::parse(&signed.notes).ok());
                notes.unwrap_or_default()
            },
            speed: view.speed,
            upload: None,
            rewriter: view.rewriter,
            compiled: OnceCell::new(),
            compiling: Mutex::new(()),
        })
    }

    /// Checks a module that the user has uploaded.
    pub(super) fn uploaded(
        file: &FileFacts,
        module: Vec<u8>,
        manifest: Option<Vec<u8>>,
    ) -> Result<Self, PageError> {
        let program = LocalProgram::new(module, manifest).map_err(|error| {
            PageError::new(ErrorCode::Program, error.to_string())
                .caused_by(Cause::of_program(&error))
        })?;
        Ok(Self {
            manifest: program.manifest.clone(),
            manifest_sha256: Digest::of(&program.manifest_bytes),
            module_sha256: Digest::of(&program.module),
            original_sha256: Digest::of(&program.original),
            module_bytes: program.module.len() as u64,
            name: file.name.clone(),
            notes: Notes::default(),
            speed: None,
            rewriter: program.rewriter,
            compiled: OnceCell::new(),
            compiling: Mutex::new(()),
            upload: Some(program),
        })
    }

    /// Compiles the module, once for all trial runs.
    pub(super) async fn compiled(&self, api: &Api) -> Result<(SandboxCode, Program), PageError> {
        let _compiling = self.compiling.lock().await;
        if let Some(compiled) = self.compiled.get() {
            return Ok(compiled.clone());
        }
        // The checker says what is wrong with a module that cannot get the exports.
        let for_trial = |bytes: &[u8]| with_stack_exports(bytes).unwrap_or_else(|| bytes.to_vec());
        let module = match &self.upload {
            Some(program) => for_trial(&program.module),
            None => for_trial(&cached_module(api, self.module_sha256).await?),
        };
        let compiled = made_ready(&module).await?;
        Ok(self.compiled.get_or_init(|| compiled).clone())
    }

    /// The module as it was built, which has the names of its functions. `None` if the server does
    /// not give it.
    pub(super) async fn original(&self, api: &Api) -> Option<Cow<'_, [u8]>> {
        Some(match &self.upload {
            Some(program) => Cow::Borrowed(program.original.as_slice()),
            None => Cow::Owned(cached_module(api, self.original_sha256).await.ok()?),
        })
    }

    pub(super) fn check_takes_files(&self) -> Result<(), TakesNoFiles> {
        check_takes_files(&self.name, self.rewriter)
    }

    pub(super) const fn picture_notes(&self) -> Option<&PictureNotes> {
        self.notes.picture.as_ref()
    }

    pub(super) fn success_codes(&self) -> SuccessCodes {
        SuccessCodes::Listed(self.notes.success_exit_codes.clone())
    }

    /// Whether this job draws a picture. The form says that of every job of such a program.
    pub(super) fn draws(&self, job: &Job) -> bool {
        let notes = self.notes.picture.as_ref();
        notes.is_some_and(|notes| PictureShape::of(notes, job).is_some())
    }

    /// Publishes the user's module ad hoc. Does nothing for a published program. Returns the hash
    /// of the module that runs, which may be that of an earlier publication.
    pub(super) async fn publish(&self, api: &Api, job: &Job) -> Result<Digest, PageError> {
        match &self.upload {
            Some(program) if job.files || job.limits.memory_pages > BASE_MEMORY_PAGES => {
                Ok(publish_for_files(program, api).await?.module_sha256)
            }
            Some(program) => Ok(publish(program, api, true).await?.module_sha256),
            None => Ok(self.module_sha256),
        }
    }

    /// Facts for the submit form.
    pub(super) fn facts(&self) -> ProgramFacts {
        let manifest = &self.manifest;
        let upload = self.upload.as_ref().map(|program| UploadFacts {
            is_plain_tool: program.is_plain_tool,
            imports: program.facts.import_names(),
            original_sha256: self.original_sha256,
            original_bytes: program.original.len() as u64,
            changes: program.changes,
            caveats: Caveat::all(program),
        });
        let (default_split, default_chunk) = match &manifest.splits.default {
            DefaultSplit::Data(split) => (Some(split.to_string()), None),
            DefaultSplit::Range { chunk } => (None, Some(*chunk)),
        };
        let kinds = manifest.splits.accepted.iter();
        ProgramFacts {
            name: self.name.clone(),
            upload,
            summary: manifest.summary.clone(),
            licence: manifest.licence.clone(),
            source: manifest.source.clone(),
            module_sha256: self.module_sha256,
            module_bytes: self.module_bytes,
            reduce: reduce_name(manifest.reduce).to_owned(),
            takes_plain_args: manifest.argv_mode == ArgvMode::Plain,
            args: manifest.args.iter().map(arg_facts).collect(),
            splits: kinds.map(|kind| kind.name().to_owned()).collect(),
            default_split,
            default_chunk,
            output: manifest.output.name().to_owned(),
            limits: manifest.limits,
            range_end: self.notes.range_end.clone(),
            draws: self.notes.picture.is_some(),
            translations: self.notes.translations.clone(),
            example_input: match &manifest.example.input {
                ExampleInput::Text(text) => InputDraft::Text {
                    text: text.clone(),
                    split: String::new(),
                },
                ExampleInput::Range(range) => InputDraft::Range {
                    start: range.start.to_string(),
                    end: range.end.to_string(),
                    chunk: range.chunk.to_string(),
                },
            },
            example_args: manifest.example.args.clone(),
        }
    }
}

const fn reduce_name(reduce: Reduce) -> &'static str {
    match reduce {
        Reduce::None => "none",
        Reduce::Final => "final",
        Reduce::Associative => "associative",
    }
}

fn arg_facts(arg: &ArgSpec) -> ArgFacts {
    let kind = match &arg.kind {
        ArgKind::Integer { min, max } => ArgKindFacts::Number {
            min: min.to_string(),
            max: max.to_string(),
            whole: true,
        },
        ArgKind::Number { min, max } => ArgKindFacts::Number {
            min: min.to_string(),
            max: max.to_string(),
            whole: false,
        },
        ArgKind::Text { max_bytes } => ArgKindFacts::Text {
            has_lines: *max_bytes > LONGEST_LINE,
        },
        ArgKind::Choice(choices) => ArgKindFacts::Choice(choices.clone()),
        ArgKind::Boolean => ArgKindFacts::Boolean,
    };
    ArgFacts {
        name: arg.name.clone(),
        help: arg.help.clone(),
        kind,
        default: arg.default.clone(),
    }
}
