//! Downloads the function, files and parameters for the copy of a job. The client checks each
//! download against a hash that the signed job names.

use crate::fetch::words;
use crate::submitter::api::Api;
use crate::submitter::chunks::{self, blob_of};
use crate::submitter::draft::{self, DraftFiles, Kind, MAX_KEPT_BYTES};
use crate::submitter::posted_files::PostedFiles;
use crate::submitter::result_error::ResultError;
use crate::submitter::stop::Stop;
use crate::submitter::task_files::refused;
use bytes::Bytes;
use futures_util::{StreamExt as _, stream};
use js_sys::Array;
use page_protocol::submit::{
    Cause, Draft, ErrorCode, FileFacts, InputDraft, PageError, TEXT_FILE, top_name,
};
use shared::api::jobs::JobView;
use shared::guest::files::COMMON_PATH;
use shared::ids::{Digest, JobId};
use shared::job::leaf::{Leaf, RangeInput, decode_chunk_list};
use shared::job::split::{MAX_CHUNK_LIMIT, SplitSpec};
use shared::job::verified_job::VerifiedJob;
use shared::job::whole_lines;
use shared::job::{Input, Job, read_job};
use shared::program::function::{gets_numbers, mistakes_header, runs_functions};
use shared::program::manifest::{DefaultSplit, Manifest};
use std::collections::BTreeMap;
use std::rc::Rc;
use submitter::input::default_split;
use submitter::recovery::{RecoveredInput, Recovery, TABLE_FILE};
use submitter_core::function::FunctionNeeds;
use submitter_core::sweep::TextParameters;
use web_sys::{Blob, File};

const DOWNLOADS_AT_ONCE: usize = 6;
/// Longest input that comes back as text that the user can edit, bytes.
const MAX_TEXT_BYTES: usize = 64 << 10;
/// Splits that are tried after the program's own. `bytes` is last, because it fits the most.
const SPLITS: [&str; 5] = [
    "files",
    "lines:1MiB",
    "csv:1MiB",
    "fasta:1MiB",
    "bytes:1MiB",
];

/// Completes the copy of a job, and returns its files. There are none if they cannot be had and the
/// form can ask for them.
pub(super) async fn recover_files(
    api: &Rc<Api>,
    view: &JobView,
    copy: &mut Draft,
    stop: &Stop,
) -> Result<DraftFiles, PageError> {
    let mut download = Download {
        api,
        stop,
        copy: copy.clone(),
        files: DraftFiles::default(),
    };
    let Err(error) = Box::pin(download.all(view)).await else {
        *copy = download.copy;
        return Ok(download.files);
    };
    if !matches!(error.code, ErrorCode::NotFound | ErrorCode::TooLarge) {
        return Err(error);
    }
    // Without a stored draft, the form would not know which files and parameters are missing.
    let has_files = read_job(&view.job).is_ok_and(|job| job.files);
    if has_files && draft::posted::draft(view.job_id).await.is_none() {
        return Err(refused(error.detail).caused_by(Cause::PostedElsewhere));
    }
    Ok(DraftFiles::default())
}

/// The copy, and its files so far.
struct Download<'a> {
    api: &'a Rc<Api>,
    stop: &'a Stop,
    copy: Draft,
    files: DraftFiles,
}

impl Download<'_> {
    async fn all(&mut self, view: &JobView) -> Result<(), PageError> {
        let (api, id) = (self.api, view.job_id);
        let leaves = api.shown_leaves(view).await?;
        let verified = VerifiedJob::shown(api.chain(), id, &view.job, leaves.as_deref());
        let verified = verified.map_err(|error| ResultError::from(error).into_error())?;
        let job = verified.job();
        let manifest = manifest_of(api, &view.program, job).await?;
        let mut is_labelled = false;
        if job.files {
            is_labelled = self.task_files(id, job).await?;
        } else if !job.common_sha256.is_none() {
            let common = api.blob(id, job.common_sha256, MAX_CHUNK_LIMIT).await?;
            self.common(&blob_of(&common)?).await?;
        }
        let lacks_input =
            matches!(self.copy.input, InputDraft::Files { .. }) || self.copy.sweep_file.is_some();
        if lacks_input && gets_numbers(&manifest, job) {
            let part = async |task| {
                let part = RangeInput::of_line(&api.task_input(&verified, task).await?);
                part.ok_or_else(|| PageError::new(ErrorCode::NotFound, "its tasks are no ranges"))
            };
            self.copy.input = InputDraft::Range {
                start: part(0).await?.start.to_string(),
                end: part(job.task_count - 1).await?.end.to_string(),
                chunk: String::new(),
            };
        } else if job.input == Input::Chunks && lacks_input {
            let inputs = self.inputs(&verified).await?;
            // Only a run could tell whether a function reads rows, so its copy names the split csv.
            let needs = FunctionNeeds::default();
            let usual = match default_split(&manifest, needs, &job.args, is_labelled) {
                DefaultSplit::Data(split) => Some(split),
                DefaultSplit::Range { .. } => None,
            };
            let recovery = Recovery {
                splits: &possible_splits(usual.clone(), &manifest, job),
                args: &job.args,
                texts: TextParameters::of_job(job),
                is_for_function: runs_functions(&manifest),
                is_labelled,
            };
            let found = recovery.recover(&inputs).ok_or_else(|| {
                PageError::new(ErrorCode::NotFound, "its tasks cannot be joined into files")
            })?;
            self.use_input(found, usual.as_ref())?;
        }
        // Nothing else would make the copy a job with files.
        self.copy.output_files |= job.files && !self.copy.has_files();
        Ok(())
    }

    /// Takes the files that every task reads. Returns whether inputs have labels.
    async fn task_files(&mut self, id: JobId, job: &Job) -> Result<bool, PageError> {
        let posted = PostedFiles::open(Rc::clone(self.api), id, job.common_sha256).await?;
        check_size(posted.bytes())?;
        let all = posted.all(self.stop).await?;
        let joined = chunks::concat(&all.chunks)?;
        let (mut files, mut start) = (Vec::new(), 0);
        let mut sizes = BTreeMap::<&str, u64>::new();
        for entry in all.list.files() {
            let content = chunks::part(&joined, start, entry.len)?;
            start += entry.len;
            if entry.path == COMMON_PATH {
                self.common(&content).await?;
            } else {
                files.push(named(&entry.path, &content)?);
                *sizes.entry(top_name(&entry.path)).or_default() += entry.len;
            }
        }
        let facts = sizes.into_iter().map(|(name, bytes)| FileFacts {
            name: name.to_owned(),
            bytes,
        });
        self.copy.task_files = facts.collect();
        self.files.set(Kind::Task, files);
        Ok(all.list.labelled_inputs())
    }

    async fn common(&mut self, common: &Blob) -> Result<(), PageError> {
        if self.copy.own_function().is_some() {
            let function = chunks::whole(common, MAX_KEPT_BYTES).await?;
            self.copy.function = String::from_utf8_lossy(&function).into_owned();
        } else {
            let file = named(COMMON_PATH, common)?;
            self.files.set(Kind::Common, vec![file]);
        }
        Ok(())
    }

    /// The inputs of all tasks, in order.
    async fn inputs(&self, verified: &VerifiedJob) -> Result<Vec<Bytes>, PageError> {
        let leaves = decode_chunk_list(&verified.leaf_list()).map_err(refused)?;
        let wanted = leaves.into_iter().filter_map(|leaf| match leaf {
            Leaf::Chunk { sha256, len } => Some((sha256, len)),
            Leaf::Range { .. } | Leaf::Subset { .. } => None,
        });
        let wanted: Vec<(Digest, u64)> = wanted.collect();
        let lengths = wanted.iter().map(|(_, len)| *len);
        check_size(lengths.fold(0, u64::saturating_add))?;
        let downloads = stream::iter(wanted)
            .map(|(sha256, len)| self.api.blob(verified.id(), sha256, len))
            .buffered(DOWNLOADS_AT_ONCE);
        let mut downloads = std::pin::pin!(downloads);
        let mut inputs = Vec::new();
        while let Some(input) = downloads.next().await {
            self.stop.check()?;
            inputs.push(input?);
        }
        Ok(inputs)
    }

    /// `usual` is the split that the form takes if the user names none.
    fn use_input(
        &mut self,
        found: RecoveredInput,
        usual: Option<&SplitSpec>,
    ) -> Result<(), PageError> {
        let copy = &mut self.copy;
        // A stored draft has the parameters as the user typed them.
        if !copy.has_sweep() || copy.sweep_file.is_some() {
            copy.sweep = found.sweep;
            copy.sweep_file = found.table.as_ref().map(|_| TABLE_FILE.to_owned());
            if let Some(table) = found.table {
                let file = named(TABLE_FILE, &blob_of(table.as_bytes())?)?;
                self.files.set(Kind::Sweep, vec![file]);
            }
        }
        copy.encoding.clear();
        // Recovered tables begin with their header.
        copy.header_row.clear();
        let Some(split) = found.split else {
            copy.input = InputDraft::Parameters;
            return Ok(());
        };
        let split = if usual == Some(&split) {
            String::new()
        } else {
            split.to_string()
        };
        if let [(name, bytes)] = found.files.as_slice()
            && name == TEXT_FILE
            && bytes.len() <= MAX_TEXT_BYTES
            && let Ok(text) = str::from_utf8(bytes)
        {
            let text = text.to_owned();
            copy.input = InputDraft::Text { text, split };
            return Ok(());
        }
        copy.input = InputDraft::Files { split };
        let mut files = Vec::with_capacity(found.files.len());
        for (name, bytes) in found.files {
            files.push(named(&name, &blob_of(&bytes)?)?);
        }
        self.files.set(Kind::Input, files);
        Ok(())
    }
}

/// The manifest of the program with this name, if that is the program that the job names.
async fn manifest_of(api: &Api, name: &str, job: &Job) -> Result<Manifest, PageError> {
    let program = api.program(name).await?;
    if program.module_sha256 != job.module_sha256
        || Digest::of(&program.manifest) != job.manifest_sha256
    {
        let detail = format!("{name} is not the program that the job names");
        return Err(PageError::new(ErrorCode::Tampered, detail));
    }
    Manifest::parse(&program.manifest)
        .map_err(|error| PageError::new(ErrorCode::Program, error.to_string()))
}

fn possible_splits(usual: Option<SplitSpec>, manifest: &Manifest, job: &Job) -> Vec<SplitSpec> {
    let others = SPLITS.iter().filter_map(|split| split.parse().ok());
    let all = usual.into_iter().chain(others);
    let mut splits: Vec<SplitSpec> = all
        .filter(|split| manifest.splits.takes(split) && !mistakes_header(manifest, job, split))
        .collect();
    // The nonce says whether the split has cut lines, which decides how outputs are joined.
    splits.sort_by_key(|split| whole_lines::nonce(job.nonce, split) != job.nonce);
    splits
}

/// Fails if a draft cannot store so many bytes.
fn check_size(bytes: u64) -> Result<(), PageError> {
    if bytes > MAX_KEPT_BYTES {
        let detail = format!("its files have {bytes} bytes");
        return Err(PageError::new(ErrorCode::TooLarge, detail));
    }
    Ok(())
}

fn named(name: &str, content: &Blob) -> Result<Blob, PageError> {
    let file = File::new_with_blob_sequence(&Array::of1(content), name);
    file.map(Blob::from)
        .map_err(|error| PageError::new(ErrorCode::Browser, words(&error)))
}
