//! `source publish`: publishes data, or its next version.

use super::audience::{refuse_to_open, say_who_reads};
use super::name;
use super::publication::{ChunkOrigin, RETRY_TIME, publish, show};
use super::reader_keys::{key, whole_keys};
use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, Session};
use crate::failure::usage;
use crate::job::outputs::outputs_to_publish;
use crate::job::progress::UploadBars;
use crate::job::reading::CheckArgs;
use crate::screening_args::ScreeningArgs;
use crate::short_id::IdArg;
use crate::table_args::TableArgs;
use anyhow::Result;
use clap::{ArgGroup, Args};
use shared::api::sources::SourceView;
use shared::ids::{JobId, SourceId, SubmitterKey};
use shared::job::leaf::Leaf;
use shared::job::split::SplitSpec;
use shared::source::assembly::Assembly;
use shared::source::next_version::{Changes, Earlier, next_version};
use shared::source::readership::NextReaders;
use shared::source::split::{has_table_name, next_split, parse_split};
use shared::source::{KEEP_ALL, Reach, Source, bytes_of, empty_chunk};
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;
use submitter::connection::ApiClient;
use submitter::input_chunks::{hash_leaves, or_empty};
use submitter::input_files::{InputEncoding, InputFiles};
use submitter::source_data::JoinedFile;
use submitter::sources::VerifiedSource;
use submitter::submission::{Progress, SubmitError};

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands source publish logs --input app.log --title \"Server logs\" --everybody\n  \
    manyhands source publish logs --input app.log\n  \
    manyhands source publish table --input table.csv --split csv:1MiB --readers 1f2e…,3d4c…\n  \
    manyhands source publish counts --outputs-of JOB --keep 5";

/// `--keep` for all versions.
const ALL: &str = "all";

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("more_readers").args(["everybody", "readers"]))]
pub(crate) struct PublishArgs {
    /// Name of the source: 2 to 40 characters from a-z, 0-9 and -. It belongs to the first key that
    /// uses it
    #[arg(value_parser = name::parse)]
    name: String,
    /// File, directory (read recursively) or - for standard input; can be repeated
    #[arg(
        long,
        value_name = "FILE",
        required_unless_present = "outputs_of",
        conflicts_with = "outputs_of"
    )]
    input: Vec<PathBuf>,
    /// Convert the input to UTF-8 from this older encoding, such as windows-1252, gbk or shift_jis.
    /// With unchanged, bytes that are not UTF-8 are passed on
    #[arg(long, value_name = "NAME", conflicts_with = "outputs_of")]
    encoding: Option<InputEncoding>,
    /// Sheet to read from an .xlsx file [default: the first visible sheet]
    #[arg(long, value_name = "NAME", conflicts_with = "outputs_of")]
    sheet: Option<String>,
    #[command(flatten)]
    table: TableArgs,
    #[command(flatten)]
    screening: ScreeningArgs,
    /// Publish the outputs of one of your jobs, each as a file
    #[arg(long, value_name = "JOB", conflicts_with_all = ["split", "header_row", "doubtful_rows", "exclude", "include_secret", "hidden_cells"])]
    outputs_of: Option<IdArg<JobId>>,
    /// How to split the data into chunks, each of which becomes one task of a job: lines:SIZE,
    /// bytes:SIZE, records:SEP:SIZE, csv:SIZE, fasta:SIZE[:overlap=N] or files [default: unchanged;
    /// lines:1MiB for a new source]
    #[arg(long, value_name = "SPLIT", value_parser = parse_split)]
    split: Option<SplitSpec>,
    /// Title in plain text [default: unchanged]
    #[arg(long)]
    title: Option<String>,
    /// Description of the data [default: unchanged]
    #[arg(long, value_name = "TEXT")]
    about: Option<String>,
    /// Number of versions to keep, including this one, or all [default: unchanged; all for a new
    /// source]
    #[arg(long, value_name = "N", value_parser = keep)]
    keep: Option<u16>,
    /// Let everybody read the source [default: unchanged; only you for a new source]
    #[arg(long, conflicts_with = "readers")]
    everybody: bool,
    /// Restrict access to you, these keys, and the keys that already have access
    #[arg(long, value_name = "KEY,…", value_delimiter = ',', value_parser = key)]
    readers: Vec<IdArg<SubmitterKey>>,
    /// Let the new readers read the earlier versions too. Without this, the command stops if they
    /// could
    #[arg(long, requires = "more_readers")]
    open_all_versions: bool,
    /// Mark this source as a copy of another source, so that the two are compared from now on
    #[arg(long, value_name = "SOURCE")]
    copy_of: Option<String>,
    #[command(flatten, next_help_heading = "Checks of --outputs-of")]
    checks: CheckArgs,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

/// The chunks of a new version.
struct Data {
    chunks: Vec<Leaf>,
    origin: ChunkOrigin,
    split: SplitSpec,
    made_by: Option<JobId>,
    bars: Arc<UploadBars>,
}

/// Reads the number of versions that stay readable.
pub(crate) fn keep(text: &str) -> Result<u16, String> {
    if text == ALL {
        return Ok(KEEP_ALL);
    }
    let number: Option<u16> = text.parse().ok();
    let number = number.filter(|number| (1..KEEP_ALL).contains(number));
    number.ok_or_else(|| format!("give a number from 1 to {}, or {ALL}", KEEP_ALL - 1))
}

impl PublishArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        if self.outputs_of.is_none()
            && (self.checks.recompute.is_some() || self.checks.accept_doubt)
        {
            return Err(usage("--recompute and --accept-doubt need --outputs-of"));
        }
        let job = match &self.outputs_of {
            Some(job) => Some(job.resolve(&self.coordinator, console).await?),
            None => None,
        };
        let mut session = self.coordinator.connect_to_post(console).await?;
        session.retry_for(RETRY_TIME);
        let client = &session.client;
        let own_key = client.submitter_key().ok_or(SubmitError::NoKey)?;
        let before = client.own_source(&self.name).await?;
        console.set("Nothing was published.");
        let readers = self.whole_readers(client, before.is_some()).await?;
        if !self.open_all_versions {
            let next = NextReaders {
                reach: self.reach(),
                keep: self.keep,
                keys: readers.clone(),
            };
            refuse_to_open(&client.readership(&self.name).await?, &next)?;
        }

        let earlier = before.as_ref().map(|(_, earlier)| earlier);
        let original = match &self.copy_of {
            Some(original) => Some(client.find_version(original).await?),
            None => None,
        };
        let data = match (job, &original) {
            (Some(job), _) => outputs(&session, job, &self.checks).await?,
            (None, Some(original)) => self.copy(&session, original).await?,
            (None, None) => {
                let last_split = earlier.and_then(Earlier::split);
                self.files(&session, last_split).await?
            }
        };
        let changes = self.changes(original.map(|(_, version)| version.id));
        let next = next_version(&self.name, own_key, earlier, changes, &data.split);
        let next = Source {
            made_by: data.made_by,
            ..next.with_chunks(&data.chunks)
        };
        let (view, added) = match before {
            Some((view, earlier)) if next.repeats(&earlier.newest) => {
                console.say(&format!(
                    "{} has the same data already: nothing was published.",
                    earlier.newest.label()
                ));
                (view, (0, 0))
            }
            before => {
                let lost = before.and_then(|(_, earlier)| earlier.lost_original());
                if let Some(original) = lost.filter(|_| next.copy_of.is_none()) {
                    console.say(&format!(
                        "{} is not marked as a copy: your key may no longer read the original {original}.",
                        next.label()
                    ));
                }
                let chunks = (data.chunks, &data.origin);
                let view = publish(&session, &next, chunks, data.bars.as_ref()).await?;
                let added = (view.version.new_chunks, view.version.new_bytes);
                (view, added)
            }
        };
        data.bars.finish();
        if next.is_empty() {
            console.say(&format!("{} is empty now.", self.name));
        }
        if let Some(id) = view.written_by {
            console.say(&format!(
                "Warning: a standing job publishes {} too, and its next outputs replace this data. It stops if it \
                 would let more people read, or keep fewer versions. To end it: manyhands standing cancel {id}",
                self.name
            ));
        }
        self.let_in(client, own_key, readers).await?;
        // The version is published, so a failed request here does not fail the command.
        if let Ok(present) = client.readership(&self.name).await {
            say_who_reads(console, &present);
        }
        show(session.print, &view, added)
    }

    /// Cuts and hashes the input files. Without --split they are cut by `last_split`.
    async fn files(&self, session: &Session, last_split: Option<&str>) -> Result<Data> {
        let limits = session.client.status().limits;
        let split = next_split(self.split.clone(), last_split);
        let is_table = |path: &PathBuf| has_table_name(&path.to_string_lossy());
        if self.split.is_none() && last_split.is_none() && self.input.iter().all(is_table) {
            // The default stays, because jobs of grep or wordcount over such data rely on it.
            session.console.say(
                "The data is cut by lines. For csv-stats and for functions of rows, publish a \
                 table with --split csv:1MiB.",
            );
        }
        let screening = self
            .screening
            .check_input(&self.input, &split, &session.console)?;
        let files =
            InputFiles::open_screened(&self.input, split.clone(), limits.chunk_bytes, &screening)?;
        let files = files.in_encoding(self.encoding)?;
        let files = files.with_options(self.table.options())?;
        let files = Arc::new(files.with_sheet(self.sheet.as_deref())?);
        let bars = Arc::new(UploadBars::new(&session.console, files.total_bytes()));
        let progress = Arc::clone(&bars) as Arc<dyn Progress>;
        let chunks = or_empty(hash_leaves(Arc::clone(&files), progress).await)?;
        for note in files.notes() {
            session.console.say(&note);
        }
        let count = chunks.len();
        if count > limits.source_chunks as usize {
            let most = limits.source_chunks;
            return Err(usage(format!(
                "the data makes {count} chunks, and this coordinator takes at most {most}: give a --split with a larger SIZE than {split}"
            )));
        }
        Ok(Data {
            chunks,
            origin: ChunkOrigin::Files(files),
            split,
            made_by: None,
            bars,
        })
    }

    /// Takes the chunks of the original if the input is the same data in one file. Otherwise the
    /// input is cut as the original was, so that both can be compared.
    async fn copy(
        &self,
        session: &Session,
        (view, version): &(SourceView, VerifiedSource),
    ) -> Result<Data> {
        let original = &version.source;
        let split = original.split.parse::<SplitSpec>().ok();
        let assembly = split.as_ref().and_then(Assembly::new);
        let is_converted = self.encoding.is_some()
            || self.sheet.is_some()
            || self.table.given().is_some()
            || self.screening.leaves_out();
        let path = match self.input.as_slice() {
            [path] if path.is_file() && self.split.is_none() && !is_converted => Some(path),
            _ => None,
        };
        if let (Some(path), Some(split), Some(assembly)) = (path, split, assembly) {
            let chunks = session.client.source_chunks(&view.version).await?;
            if let Some(file) = JoinedFile::find(path, &chunks, assembly).await? {
                self.screening
                    .check_input(&self.input, &split, &session.console)?;
                let bars = UploadBars::new(&session.console, original.bytes);
                return Ok(Data {
                    chunks,
                    origin: ChunkOrigin::Copy(file),
                    split,
                    made_by: None,
                    bars: Arc::new(bars),
                });
            }
        }
        self.files(session, Some(&original.split)).await
    }

    /// `None` if no option changes who may read.
    const fn reach(&self) -> Option<Reach> {
        match (self.everybody, self.readers.is_empty()) {
            (true, _) => Some(Reach::Everybody),
            (false, true) => None,
            (false, false) => Some(Reach::Readers),
        }
    }

    /// What the options say about the version.
    fn changes(&self, original: Option<SourceId>) -> Changes {
        Changes {
            reach: self.reach(),
            copy_of: original,
            title: self.title.clone(),
            about: self.about.clone(),
            keep: self.keep,
        }
    }

    /// The whole keys of `--readers`.
    async fn whole_readers(
        &self,
        client: &ApiClient,
        is_published: bool,
    ) -> Result<BTreeSet<SubmitterKey>> {
        let has_beginning = self.readers.iter().any(|key| key.whole().is_none());
        if has_beginning && !is_published {
            let words = format!(
                "{} is new, so nobody has asked to read it yet: give --readers all 64 digits of each key",
                self.name
            );
            return Err(usage(words));
        }
        whole_keys(client, &self.name, &self.readers).await
    }

    /// Lets those of `--readers` in who may not read yet. A version must be published before.
    async fn let_in(
        &self,
        client: &ApiClient,
        own_key: SubmitterKey,
        mut keys: BTreeSet<SubmitterKey>,
    ) -> Result<()> {
        keys.remove(&own_key);
        if keys.is_empty() {
            return Ok(());
        }
        for reader in client.source_readers(&self.name).await?.readers {
            if reader.until_ms.is_none() {
                keys.remove(&reader.key);
            }
        }
        if !keys.is_empty() {
            client.let_in(&self.name, &keys, None).await?;
        }
        Ok(())
    }
}

/// The verified outputs of a job as chunks.
async fn outputs(session: &Session, job: JobId, checks: &CheckArgs) -> Result<Data> {
    let outputs = outputs_to_publish(session, job, checks).await?;
    let mut chunks = outputs.leaves();
    if chunks.is_empty() {
        chunks.push(empty_chunk());
    }
    let bars = UploadBars::new(&session.console, bytes_of(&chunks));
    Ok(Data {
        chunks,
        origin: ChunkOrigin::Outputs(outputs),
        split: SplitSpec::Files,
        made_by: Some(job),
        bars: Arc::new(bars),
    })
}
