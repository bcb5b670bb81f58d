//! Loads the script of a draft in a sandbox, so that the program can name its entry point.

use crate::submitter::api::Api;
use crate::submitter::guest::Runner;
use crate::submitter::program::ChosenProgram;
use crate::submitter::stop::Stop;
use crate::submitter::task_files::TaskFiles;
use page_protocol::submit::{Draft, InputDraft, PageError};
use shared::ids::{Digest, JobSeed};
use std::cell::{Cell, RefCell};
use submitter::draft::{EntryQuery, QueryEnd};
use submitter_core::function::EntryPoint;
use submitter_core::job_request::JobRequest;
use web_sys::Blob;

/// A program with all that its runs get.
#[derive(Debug, Clone, Copy)]
pub(super) struct Guest<'a> {
    pub(super) program: &'a ChosenProgram,
    pub(super) request: &'a JobRequest,
    pub(super) common: Option<&'a [u8]>,
    pub(super) files: Option<&'a TaskFiles>,
}

impl Guest<'_> {
    pub(super) async fn runner(self, api: &Api) -> Result<Runner, PageError> {
        let (sandbox_code, program) = self.program.compiled(api).await?;
        Ok(Runner {
            sandbox_code,
            program,
            argv_mode: self.request.argv_mode,
            args: self.request.args.clone(),
            seed: self.request.seed,
            common: self.common.map(<[u8]>::to_vec),
            files: self.files.cloned(),
        })
    }
}

/// The last script. It is not loaded again while the user edits other fields.
#[derive(Debug, Default)]
pub(super) struct ScriptCache {
    last: RefCell<Option<(Script, QueryEnd)>>,
    /// That of the last script that has loaded.
    entry_point: Cell<Option<EntryPoint>>,
}

#[derive(Debug, PartialEq)]
struct Script {
    module_sha256: Digest,
    common_sha256: Digest,
    seed: JobSeed,
    query: EntryQuery,
}

impl ScriptCache {
    pub(super) async fn load(
        &self,
        api: &Api,
        guest: Guest<'_>,
        query: EntryQuery,
        stop: &Stop,
    ) -> Result<QueryEnd, PageError> {
        let wanted = Script {
            module_sha256: guest.request.module_sha256,
            common_sha256: guest.request.common_sha256,
            seed: guest.request.seed,
            query: query.clone(),
        };
        if let Some((last, end)) = &*self.last.borrow()
            && *last == wanted
        {
            return Ok(end.clone());
        }

        let runner = guest.runner(api).await?;
        stop.check()?;
        let end = runner.load_script(query, stop).await?;

        if let Some(entry_point) = end.entry_point() {
            self.entry_point.set(Some(entry_point));
        }
        self.last.replace(Some((wanted, end.clone())));
        Ok(end)
    }

    /// The entry point for a script that does not load, such as one that is being typed. The form
    /// stays as it was, and its trial shows the error. No task of such a script has a result.
    pub(super) fn stand_in(&self) -> EntryPoint {
        self.entry_point.get().unwrap_or(EntryPoint::MapValue)
    }
}

/// Whether the draft will be refused for having no input. Its program is then not downloaded yet.
pub(super) fn lacks_input(draft: &Draft, files: &[Blob]) -> bool {
    match &draft.input {
        InputDraft::Files { .. } => files.is_empty(),
        InputDraft::Text { text, .. } => text.is_empty(),
        InputDraft::Range { start, end, .. } => start.trim().is_empty() || end.trim().is_empty(),
        InputDraft::Source { source } => source.trim().is_empty(),
        InputDraft::Parameters => !draft.has_sweep() && draft.task_files.is_empty(),
    }
}
