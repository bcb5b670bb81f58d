//! Turns the options of `job submit` into a job that is ready to be signed.

use super::{SubmitArgs, name};
use crate::compiling::tell_not_compiled;
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::failure::{unreadable, usage};
use crate::job::function_program::compile;
use crate::job::input_from::EarlierResults;
use crate::job::over_source::input_of;
use crate::module_file::{is_module_path, read_module};
use crate::own_function::OwnFunction;
use crate::program_input::{
    CommandDraft, FilesPlan, InputForm, PreparedCommand, warn_about_common_file,
};
use crate::selection_policy::ChosenPolicy;
use anyhow::{Context as _, Result};
use bytes::Bytes;
use serde_json::json;
use shared::api::programs::ProgramView;
use shared::api::status::ServerLimits;
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::{Digest, UnixMs};
use shared::job::{BASE_MEMORY_PAGES, Job, MIN_TRUST, latest_deadline};
use shared::program::compiling::{Compile, can_compile};
use shared::program::local::LocalProgram;
use shared::program::manifest::Manifest;
use shared::program::notes::Notes;
use std::path::Path;
use submitter::draft::{CompileChoice, InputPlan, UnsignedOptions};
use submitter::publication::{annotate, publish, publish_for_files};
use submitter::sources::VerifiedSource;
use submitter::submission::{Submission, SubmissionInput};
use submitter_core::function::{EntryPoint, FunctionInput};
use submitter_core::job_files::check_takes_files;
use submitter_core::job_request::{self, JobRequest};

impl SubmitArgs {
    /// The program, if it is a file.
    pub(super) fn local_program(&self, program: &str) -> Result<Option<LocalProgram>> {
        if is_module_path(program) {
            return read_module(Path::new(program), self.manifest.as_deref()).map(Some);
        }
        if self.manifest.is_some() {
            return Err(usage(format!(
                "--manifest is for a .wasm file; {program} is a published program and has its own manifest"
            )));
        }
        Ok(None)
    }

    pub(super) async fn find_program(
        &self,
        program: &str,
        session: &Session,
        local: Option<&LocalProgram>,
        has_files: bool,
    ) -> Result<ProgramView> {
        let Some(local) = local else {
            return Ok(session.program(program).await?);
        };

        let limits = job_request::limits(local.manifest.limits, &self.limits);
        let view = if has_files || limits.memory_pages > BASE_MEMORY_PAGES {
            Box::pin(publish_for_files(local, &session.client)).await?
        } else {
            publish(local, &session.client, true).await?
        };
        session
            .console
            .detail(&format!("Published {program} as {}", name(&view)));

        match &self.output.success_exit_codes {
            // Saved with the program, so that later commands and the job's page use the same exit
            // codes.
            Some(SuccessCodes::Listed(codes)) => {
                let notes = json!({ "success_exit_codes": codes }).to_string();
                Ok(annotate(&view, notes.into_bytes(), &session.client).await?)
            }
            _ => Ok(view),
        }
    }

    /// Finds or publishes the program that corrects that of the job `original`.
    pub(in crate::job) async fn corrected_program(
        &self,
        program: &str,
        session: &Session,
        original: &Job,
    ) -> Result<ProgramView> {
        let local = self.local_program(program)?;
        let needs_new_rewriter = original.needs_files_feature();
        self.find_program(program, session, local.as_ref(), needs_new_rewriter)
            .await
    }

    /// Prepares the job. With `--input-from` it waits for the earlier results, whose files must be
    /// kept until the job is uploaded.
    pub(super) async fn submission(
        &self,
        session: &Session,
        program: &ProgramView,
        function: Option<&OwnFunction>,
        mut source: Option<VerifiedSource>,
        plan: Option<FilesPlan>,
        chosen: &ChosenPolicy,
    ) -> Result<(Submission, EntryPoint, Option<EarlierResults>)> {
        let manifest = Manifest::parse(&program.manifest)
            .with_context(|| format!("the program {} cannot be used", name(program)))?;
        let notes = program.notes.as_ref();
        // Notes of a later release may be unreadable. They are optional.
        let notes = notes.and_then(|signed| Notes::parse(&signed.notes).ok());
        let notes = notes.unwrap_or_default();

        // Fails before anything is posted if the result can have no header.
        if self.input.for_function() != FunctionInput::Sweep {
            self.output.header_line(&notes)?;
        }
        let status = session.client.status();
        let console = &session.console;
        if plan.is_some() {
            check_takes_files(&name(program), program.rewriter)?;
        }

        let requested_mode = self.tool.compile_mode(&manifest)?;
        let limits = job_request::limits(manifest.limits, &self.limits);
        let draft = CommandDraft {
            manifest: &manifest,
            common: self.read_common(function, status.limits.chunk_bytes, console)?,
            args: self.tool.args_for(&manifest)?,
            may_use_webassembly: self.tool.may_use_webassembly(&manifest),
            seed: self.seed,
            limits,
            function,
            not_loaded: |words| usage(format!("{words}\nNothing was posted.")),
            files: plan,
            input: &self.input,
            form: match source {
                Some(_) => InputForm::Source(&session.client),
                None => InputForm::Split,
            },
            console,
        };
        let compile = async || compile(session, program, &self.output.checks.engine).await;
        let mut earlier = None;
        let open = async |plan: &InputPlan| {
            self.output.check_format(plan.needs.gets_values())?;
            if let Some(version) = source.take() {
                return input_of(version, &plan.manifest);
            }
            earlier = Box::pin(self.earlier.fetch(session, plan, self)).await?;
            self.open_input(earlier.as_ref(), &notes, plan, &status.limits)
        };
        let PreparedCommand {
            draft,
            common,
            files,
        } = draft.prepare(compile, open).await?;

        let list = files.as_ref().map(|files| files.list.encode());
        let mut request = JobRequest {
            module_sha256: program.module_sha256,
            manifest_sha256: Digest::of(&program.manifest),
            argv_mode: manifest.argv_mode,
            args: draft.args,
            common_sha256: list
                .as_deref()
                .or(common.as_deref())
                .map_or(Digest::NONE, Digest::of),
            trust: self.trust.unwrap_or(MIN_TRUST),
            policy: chosen.policy.clone(),
            referee_allowed: self.referee,
            files: files.is_some(),
            reuse: self.reuse.on(&status.ledger_features),
            limits,
            seed: self.seed,
            deadline_ms: self.deadline_ms(status.server_time_ms),
        };
        if can_compile(&manifest) {
            let mode = match requested_mode {
                Some(mode) => mode,
                None => Box::pin(self.choose_compiling(session, &request)).await,
            };
            request.args = mode.apply(&request.args);
        }

        let submission = Submission {
            request,
            common,
            files,
            input: draft.input,
            options: self.unsigned_options(&self.title),
        };
        Ok((submission, draft.needs.entry_point, earlier))
    }

    async fn choose_compiling(&self, session: &Session, request: &JobRequest) -> Compile {
        let audience = self.listing.audience();
        match session.client.choose_compiling(request, &audience).await {
            CompileChoice::Mode(mode) => mode,
            CompileChoice::Interpreted(why) => {
                tell_not_compiled(why, &session.console);
                Compile::Never
            }
        }
    }

    pub(in crate::job) fn unsigned_options(&self, title: &str) -> UnsignedOptions {
        UnsignedOptions {
            title: title.to_owned(),
            priority: self.priority.map(Into::into),
            max_failures: self.max_failures,
            input_from: Vec::new(),
            accepts_doubt: self.output.checks.accept_doubt,
        }
    }

    /// The deadline to sign. 0 is the usual time after the job's start.
    pub(super) const fn deadline_ms(&self, now: UnixMs) -> UnixMs {
        match self.deadline {
            Some(time) => now.plus(time),
            None if self.listing.has_project() => latest_deadline(now),
            None => UnixMs(0),
        }
    }

    /// Opens the files or the range of the job.
    fn open_input(
        &self,
        earlier: Option<&EarlierResults>,
        notes: &Notes,
        plan: &InputPlan,
        server: &ServerLimits,
    ) -> Result<SubmissionInput> {
        let mut given = self.input.clone();
        if let Some(results) = earlier {
            given = given.with_titled_input(results.files.clone());
        }
        let mut input = if self.is_one_task {
            given.open_one_task(plan, server.chunk_bytes)?
        } else {
            given.open(plan, server.chunk_bytes, server.tasks)?
        };

        input.leave_out_result(self.output.output.as_deref());
        if let Some(proof) = &self.output.proof {
            input.leave_out_result(Some(proof));
        }
        self.tool.check_range(&input, &plan.manifest, notes)?;
        Ok(input.into())
    }

    fn read_common(
        &self,
        function: Option<&OwnFunction>,
        max: u64,
        console: &Console,
    ) -> Result<Option<Bytes>> {
        let check_size = |path: &Path, size: u64| {
            if size <= max {
                return Ok(());
            }
            let path = path.display();
            Err(usage(format!(
                "the common file {path} has {size} bytes; this coordinator accepts at most {max}, and larger files with --files"
            )))
        };

        if let Some(function) = function {
            check_size(&function.path, function.script.len() as u64)?;
            return Ok(Some(function.script.clone()));
        }

        let Some(path) = &self.common else {
            return Ok(None);
        };
        let about = std::fs::metadata(path).map_err(|error| unreadable(path, &error))?;
        check_size(path, about.len())?;
        let bytes = crate::small_file::read_at_most(path, max, "give it with --files")?;
        warn_about_common_file(path, &bytes, console);
        Ok(Some(bytes.into()))
    }
}
