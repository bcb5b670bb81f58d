//! Exported jobs: a directory with `export.json`, `job.bin`, `leaves.bin`, `manifest.json`,
//! `module.wasm`, and `common.bin` and `notes.json` if the job has them. Each decided task N has
//! `certs/N.cert` or `certs/N.fail`, and `outputs/N` if it has an output. If its result was taken
//! from an earlier job, `certs/N.job` is that job. Subset jobs are in `subsets/ID`. If the reduce
//! stage gets files, `files/SHA256` are their list and chunks. `policies/` has the publications
//! of the jobs' policy programs. All of it is verified when it is read. `findings.json` has what
//! was known against the result, if anything was; it can only make the verdict worse.
//! Each correction that `corrections.json` lists is an export of its own in `corrections/ID`.

use crate::collection::{CollectError, Received, Recorder};
use crate::error::{ClientError, MissingEvidence};
use crate::guest_reducer::SpooledCollection;
use crate::job_files::FilesSource;
use crate::policy::check_policy;
use crate::program_of::{JobNotes, JobProgram, common_of};
use crate::reader::{LoadedJob, Machine, Outputs, Reader, SavedFindings, Setup};
use crate::spool::Spool;
use bytes::Bytes;
use futures_util::TryStreamExt as _;
use serde::{Deserialize, Serialize};
use shared::api::jobs::TaskResult;
use shared::api::programs::ProgramView;
use shared::crypto::codec::Canonical as _;
use shared::guest::exit_codes::SuccessCodes;
use shared::guest::files::FileList;
use shared::ids::{ChainId, Digest, JobId};
use shared::job::verified_job::{VerifiedJob, must_fetch_output};
use shared::job::{Job, PolicyProgram};
use shared::vote::cert::Cert;
use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Tasks that are read and verified together.
const BATCH: u32 = 256;
const CORRECTIONS: &str = "corrections";
const CORRECTION_LIST: &str = "corrections.json";
const FILES: &str = "files";
const FINDINGS: &str = "findings.json";
const NOTES: &str = "notes.json";
const POLICIES: &str = "policies";
const TASK_FOLDERS: [&str; 2] = ["certs", "outputs"];

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct About {
    manyhands_export: u32,
    job_id: JobId,
    /// Origin of the ledger. Its hash is the chain id.
    origin: String,
    /// Subset jobs, oldest first.
    #[serde(default)]
    subsets: Vec<JobId>,
}

/// A correction in an export. Readers check that the job's owner has signed it as one.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ExportedCorrection {
    pub job_id: JobId,
    /// Its program as `name@version`, as the server has named it.
    pub program: String,
}

/// Writes a job and its verified tasks to a directory. That is no export until it is
/// [finished](Self::finish).
#[derive(Debug, Clone)]
pub struct ExportWriter {
    directory: PathBuf,
    job: JobId,
    /// The jobs whose directories exist.
    made: BTreeSet<JobId>,
}

/// Directory of a job's files, relative to the export of the job `own`.
fn place(own: JobId, job: JobId) -> PathBuf {
    if own == job {
        PathBuf::new()
    } else {
        Path::new("subsets").join(job.to_string())
    }
}

/// Directory of a correction in the export in `directory`.
pub fn correction_place(directory: &Path, correction: JobId) -> PathBuf {
    directory.join(CORRECTIONS).join(correction.to_string())
}

fn entry_name(task: u32, failed: bool) -> String {
    let kind = if failed { "fail" } else { "cert" };
    format!("certs/{task}.{kind}")
}

/// The earlier job from which a result was taken.
fn earlier_job_name(task: u32) -> String {
    format!("certs/{task}.job")
}

fn policy_name(policy: PolicyProgram) -> String {
    let (module, manifest) = (policy.module_sha256, policy.manifest_sha256);
    format!("{POLICIES}/{module}-{manifest}.json")
}

fn write(directory: &Path, name: &str, bytes: &[u8]) -> Result<(), ClientError> {
    let path = directory.join(name);
    fs::write(&path, bytes).map_err(|error| ClientError::file(path, error))
}

/// Removes the files of a job's tasks from its directory. Files with other names stay.
fn remove_tasks(place: &Path) -> Result<(), ClientError> {
    for folder in TASK_FOLDERS.map(|name| place.join(name)) {
        let failed = |error| ClientError::file(&folder, error);
        for entry in fs::read_dir(&folder).map_err(failed)? {
            let path = entry.map_err(failed)?.path();
            let stem = path.file_stem().and_then(|stem| stem.to_str());
            if stem.is_some_and(|stem| stem.parse::<u32>().is_ok()) {
                fs::remove_file(path).map_err(failed)?;
            }
        }
        // Fails if somebody has put a file there.
        let _ = fs::remove_dir(&folder);
    }
    Ok(())
}

impl ExportWriter {
    /// Makes the directory and writes the program. The tasks follow as `reader` verifies them, so it
    /// must not have fetched any.
    pub fn begin<M: Machine>(
        directory: &Path,
        reader: &mut Reader<Spool, M>,
        program: &JobProgram,
    ) -> Result<Self, ClientError> {
        fs::create_dir_all(directory).map_err(|error| ClientError::file(directory, error))?;
        write(directory, "manifest.json", &program.manifest)?;
        write(directory, "module.wasm", &program.module)?;
        if let Some(common) = &program.common {
            write(directory, "common.bin", common)?;
        }
        if let Some(notes) = &program.notes {
            let notes = serde_json::to_vec_pretty(notes).expect("plain fields serialise");
            write(directory, NOTES, &notes)?;
        }
        let writer = Self {
            directory: directory.to_owned(),
            job: reader.collection().job().id(),
            made: BTreeSet::new(),
        };
        reader.copy_to(Box::new(writer.clone()));
        Ok(writer)
    }

    /// Removes what was written of a job and its `reruns`, as far as that is possible. Call it
    /// before anything else is added.
    pub fn discard(self, reruns: impl Iterator<Item = JobId>) {
        for rerun in reruns {
            let place = self.directory.join(place(self.job, rerun));
            let _ = remove_tasks(&place);
            let _ = fs::remove_dir(place);
        }
        let _ = fs::remove_dir(self.directory.join("subsets"));
        let _ = fs::remove_dir(self.directory.join(CORRECTIONS));
        let _ = remove_tasks(&self.directory);
        for name in ["manifest.json", "module.wasm", "common.bin", NOTES] {
            let _ = fs::remove_file(self.directory.join(name));
        }
        let _ = fs::remove_dir(&self.directory);
    }

    /// Writes the job and its subset jobs, which makes the export readable.
    pub fn finish(mut self, outputs: &Outputs<'_, Spool>, origin: &str) -> Result<(), ClientError> {
        let mut about = About {
            manyhands_export: 1,
            job_id: self.job,
            origin: origin.to_owned(),
            subsets: Vec::new(),
        };
        for one in outputs.collection().jobs() {
            let place = self.make_place(one.id())?;
            write(&place, "job.bin", &one.signed().encode())?;
            write(&place, "leaves.bin", &one.leaf_list())?;
            if one.id() != self.job {
                about.subsets.push(one.id());
            }
        }
        if let Some(findings) = outputs.findings() {
            let findings = serde_json::to_vec(findings).expect("plain fields serialise");
            write(&self.directory, FINDINGS, &findings)?;
        }
        let about = serde_json::to_vec_pretty(&about).expect("plain fields serialise");
        write(&self.directory, "export.json", &about)
    }

    /// The directory of a job's files, with those for its tasks.
    fn make_place(&mut self, job: JobId) -> Result<PathBuf, ClientError> {
        let place = self.directory.join(place(self.job, job));
        if self.made.insert(job) {
            for name in TASK_FOLDERS {
                let path = place.join(name);
                fs::create_dir_all(&path).map_err(|error| ClientError::file(path, error))?;
            }
        }
        Ok(place)
    }

    /// Lists the corrections that were exported to their [places](correction_place), oldest first.
    pub fn add_corrections(&self, corrections: &[ExportedCorrection]) -> Result<(), ClientError> {
        if corrections.is_empty() {
            return Ok(());
        }
        let json = serde_json::to_vec_pretty(corrections).expect("plain fields serialise");
        write(&self.directory, CORRECTION_LIST, &json)
    }

    /// Writes the publication of a policy program.
    pub fn add_policy(&self, policy: &ProgramView) -> Result<(), ClientError> {
        let folder = self.directory.join(POLICIES);
        fs::create_dir_all(&folder).map_err(|error| ClientError::file(&folder, error))?;
        let json = serde_json::to_vec_pretty(policy).expect("plain fields serialise");
        write(&self.directory, &policy_name(policy.as_policy()), &json)
    }

    /// Writes the files of the job. `on_chunk` gets the length of each chunk.
    pub async fn add_files(
        &self,
        source: FilesSource<'_>,
        list: &FileList,
        on_chunk: impl Fn(u64),
    ) -> Result<(), ClientError> {
        let folder = self.directory.join(FILES);
        fs::create_dir_all(&folder).map_err(|error| ClientError::file(&folder, error))?;
        let add = |bytes: &[u8]| write(&folder, &Digest::of(bytes).to_string(), bytes);
        add(&list.encode())?;
        let mut chunks = std::pin::pin!(source.chunks(list));
        while let Some(chunk) = chunks.try_next().await? {
            add(&chunk)?;
            on_chunk(chunk.len() as u64);
        }
        Ok(())
    }
}

impl Recorder for ExportWriter {
    fn clear(&mut self) -> Result<(), ClientError> {
        for job in std::mem::take(&mut self.made) {
            remove_tasks(&self.directory.join(place(self.job, job)))?;
        }
        Ok(())
    }

    fn record(
        &mut self,
        job: JobId,
        result: &TaskResult,
        output: Option<&[u8]>,
    ) -> Result<(), ClientError> {
        let place = self.make_place(job)?;
        let name = entry_name(result.task, result.failed);
        write(&place, &name, &result.entry)?;
        if let Some(job) = &result.earlier_job {
            write(&place, &earlier_job_name(result.task), job)?;
        }
        match output {
            Some(output) => write(&place, &format!("outputs/{}", result.task), output),
            None => Ok(()),
        }
    }
}

/// Reads an exported job.
#[derive(Debug, Clone)]
pub struct Exported {
    directory: PathBuf,
    about: About,
}

impl Exported {
    /// Whether `path` leads to one of the export's own files. A result may be kept beside them.
    pub fn has_file(&self, path: &Path) -> bool {
        let parts = [
            "export.json",
            "job.bin",
            "leaves.bin",
            "manifest.json",
            "module.wasm",
            "common.bin",
            "certs",
            "outputs",
            "subsets",
            CORRECTIONS,
            CORRECTION_LIST,
            FILES,
            FINDINGS,
            NOTES,
            POLICIES,
        ];
        let (Ok(path), Ok(directory)) = (path.canonicalize(), self.directory.canonicalize()) else {
            return false;
        };
        parts
            .iter()
            .any(|part| path.starts_with(directory.join(part)))
    }

    /// Fails if the directory is not an export, or has a newer format.
    pub fn open(directory: &Path) -> Result<Self, ClientError> {
        let path = directory.join("export.json");
        let text = fs::read(&path).map_err(|error| ClientError::file(&path, error))?;
        let about: About = serde_json::from_slice(&text)
            .map_err(|error| ClientError::file(&path, format!("not an export: {error}")))?;
        if about.manyhands_export != 1 {
            let reason = "this export is of a newer kind than this program reads";
            return Err(ClientError::file(path, reason));
        }
        let directory = directory.to_owned();
        Ok(Self { directory, about })
    }

    fn read(&self, name: impl AsRef<Path>) -> Result<Bytes, ClientError> {
        let missing = || self.missing(&name);
        self.read_if_there(&name)?.ok_or_else(missing)
    }

    fn missing(&self, name: impl AsRef<Path>) -> ClientError {
        MissingEvidence::ExportFile(self.directory.join(name)).into()
    }

    fn read_if_there(&self, name: impl AsRef<Path>) -> Result<Option<Bytes>, ClientError> {
        let path = self.directory.join(name);
        match fs::read(&path) {
            Ok(bytes) => Ok(Some(bytes.into())),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(ClientError::file(path, error)),
        }
    }

    /// Reads the program of the export's `job`.
    pub fn load(&self, job: Arc<VerifiedJob>) -> Result<LoadedJob, ClientError> {
        let program = self.program(job.job())?;
        Ok(LoadedJob::new(job, program))
    }

    /// Reads and verifies all tasks, and recalls what was known against them.
    pub async fn reader<M: Machine>(
        &self,
        loaded: &LoadedJob,
        setup: Setup<Spool, M>,
    ) -> Result<Reader<Spool, M>, CollectError> {
        let mut collection = loaded.collection(setup.host, &setup.options);
        self.read_into(&mut collection).await?;
        let mut reader = Reader::new(collection, None, setup.machine, setup.runs, setup.options)?;
        if let Some(findings) = self.findings()? {
            reader.recall(findings);
        }
        Ok(reader)
    }

    /// What was known against the result when it was exported.
    pub fn findings(&self) -> Result<Option<SavedFindings>, ClientError> {
        let Some(text) = self.read_if_there(FINDINGS)? else {
            return Ok(None);
        };
        let path = self.directory.join(FINDINGS);
        serde_json::from_slice(&text).map_err(|error| ClientError::file(path, error))
    }

    /// The job's corrections, oldest first.
    pub fn corrections(&self) -> Result<Vec<ExportedCorrection>, ClientError> {
        let Some(text) = self.read_if_there(CORRECTION_LIST)? else {
            return Ok(Vec::new());
        };
        let path = self.directory.join(CORRECTION_LIST);
        serde_json::from_slice(&text).map_err(|error| ClientError::file(path, error))
    }

    /// The export of one of these corrections.
    pub fn correction(&self, id: JobId) -> Result<Self, ClientError> {
        let place = correction_place(&self.directory, id);
        if !place.join("export.json").exists() {
            return Err(MissingEvidence::ExportFile(place).into());
        }
        Self::open(&place)
    }

    /// Reads and verifies the job. If `asked` is given, the export must hold that job.
    pub fn job(&self, asked: Option<JobId>) -> Result<VerifiedJob, CollectError> {
        let chain = ChainId::of_origin(&self.about.origin);
        let (job, leaves) = (self.read("job.bin")?, self.read("leaves.bin")?);
        let id = asked.unwrap_or(self.about.job_id);
        Ok(VerifiedJob::new(chain, id, &job, &leaves)?)
    }

    /// Reads and verifies a subset job of `parent`.
    fn subset(&self, parent: &VerifiedJob, id: JobId) -> Result<VerifiedJob, CollectError> {
        let place = place(parent.id(), id);
        let (job, leaves) = (
            self.read(place.join("job.bin"))?,
            self.read(place.join("leaves.bin"))?,
        );
        Ok(parent.subset(id, &job, &leaves)?)
    }

    /// Reads the job's program and checks it against the hashes in the job.
    pub fn program(&self, job: &Job) -> Result<JobProgram, ClientError> {
        let has_common = !common_of(job).is_none();
        let program = JobProgram {
            manifest: self.read("manifest.json")?,
            module: self.read("module.wasm")?,
            common: has_common.then(|| self.read("common.bin")).transpose()?,
            notes: self.notes()?,
        };
        program.check(job)?;
        Ok(program)
    }

    /// Reads the publication of a policy program, and checks it against the `signed` hashes.
    pub fn policy(&self, signed: PolicyProgram) -> Result<Option<ProgramView>, ClientError> {
        let name = policy_name(signed);
        let Some(text) = self.read_if_there(&name)? else {
            return Ok(None);
        };
        let view: ProgramView = serde_json::from_slice(&text)
            .map_err(|error| ClientError::file(self.directory.join(&name), error))?;
        check_policy(ChainId::of_origin(&self.about.origin), &view, signed)?;
        Ok(Some(view))
    }

    /// Reads the list or a chunk of the job's files, and checks its hash.
    pub(crate) fn files_blob(&self, sha256: Digest) -> Result<Bytes, ClientError> {
        let bytes = self.read(format!("{FILES}/{sha256}"))?;
        if Digest::of(&bytes) == sha256 {
            return Ok(bytes);
        }
        Err(ClientError::WrongBytes { sha256 })
    }

    fn notes(&self) -> Result<Option<JobNotes>, ClientError> {
        let Some(text) = self.read_if_there(NOTES)? else {
            return Ok(None);
        };
        let notes = serde_json::from_slice(&text);
        notes.map(Some).map_err(|error| {
            let path = self.directory.join(NOTES);
            ClientError::file(path, format!("these are not valid program notes: {error}"))
        })
    }

    /// Verifies all jobs and tasks of the export and adds them to `collection`.
    pub async fn read_into(&self, collection: &mut SpooledCollection) -> Result<(), CollectError> {
        let own = Arc::clone(collection.job());
        self.read_tasks(collection, &own).await?;
        for id in &self.about.subsets {
            let subset = Arc::new(self.subset(&own, *id)?);
            collection.add_subset(Arc::clone(&subset));
            self.read_tasks(collection, &subset).await?;
        }
        collection.merge();
        Ok(())
    }

    async fn read_tasks(
        &self,
        collection: &mut SpooledCollection,
        job: &VerifiedJob,
    ) -> Result<(), CollectError> {
        let place = place(collection.job().id(), job.id());
        let task_count = job.job().task_count;
        let mut first = 0;
        while first < task_count {
            let end = first.saturating_add(BATCH).min(task_count);
            let mut batch = Vec::new();
            for task in first..end {
                batch.extend(self.task(&place, task, collection.success())?);
            }
            collection.take(job.id(), batch).await?;
            first = end;
        }
        Ok(())
    }

    fn task(
        &self,
        place: &Path,
        task: u32,
        success: &SuccessCodes,
    ) -> Result<Option<Received>, CollectError> {
        let cert = self.read_if_there(place.join(entry_name(task, false)))?;
        let (failed, entry) = match cert {
            Some(cert) => (false, Some(cert)),
            None => (
                true,
                self.read_if_there(place.join(entry_name(task, true)))?,
            ),
        };
        let Some(entry) = entry else { return Ok(None) };

        let output_name = place.join(format!("outputs/{task}"));
        let output = self.read_if_there(&output_name)?;
        let is_needed = |(_, cert)| must_fetch_output(&cert, success);
        if output.is_none() && Cert::decode(&entry).is_ok_and(is_needed) {
            return Err(self.missing(output_name).into());
        }

        let result = TaskResult {
            task,
            entry: entry.to_vec(),
            failed,
            index: None,
            earlier_job: self
                .read_if_there(place.join(earlier_job_name(task)))?
                .map(|job| job.to_vec()),
            output: None,
        };
        let output = output.map(|output| output.to_vec());
        Ok(Some(Received { result, output }))
    }
}
