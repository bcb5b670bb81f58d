//! `source show`: one version, and what is known of its source.

use super::behind::{advice, sentences};
use super::chunk_numbers::lacking;
use super::tree::chain_text;
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::print::{plain, size, table, time};
use anyhow::Result;
use clap::Args;
use serde::Serialize;
use shared::api::sources::{
    AccessRequestView, CopyView, ReaderView, Readers, SourceJob, SourceView, VersionView,
};
use shared::ids::SubmitterKey;
use shared::source::Reach;
use shared::text::plural::counted;
use std::fmt::Write as _;
use submitter::sources::VerifiedSource;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands source show logs\n  \
    manyhands source show logs@7 --json\n  \
    manyhands source show logs --tree";

/// Maximum number of rows of a table. With --json there are all.
const MAX_ROWS: usize = 20;

#[derive(Debug, Args)]
pub(crate) struct ShowArgs {
    /// NAME for the newest version, NAME@VERSION or the ID of a version
    source: String,
    /// Show the standing jobs that produce this data, and those that depend on it
    #[arg(long)]
    tree: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

/// All that is shown.
#[derive(Debug, Serialize)]
struct Shown {
    source: SourceView,
    /// Newest first.
    versions: Vec<VersionView>,
    readers: Readers,
    jobs: Vec<SourceJob>,
    /// Who asks to read the source. Only its owner sees this.
    #[serde(rename = "wishes")]
    requests: Vec<AccessRequestView>,
}

impl ShowArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect_as_submitter(console).await?;
        let client = &session.client;
        let (source, version) = client.find_version(&self.source).await?;
        let name = &version.source.name;
        if self.tree {
            let chain = client.source_chain(name).await?;
            return session.print.show(&chain, || chain_text(&chain));
        }
        let signers = client.owners_of(&source)?;
        let own_key = client.submitter_key();
        let shown = Shown {
            versions: client.source_versions(name).await?,
            readers: client.source_readers(name).await?,
            jobs: client.source_jobs(name).await?,
            requests: if own_key == Some(source.owner_key) {
                client.access_requests(name).await?
            } else {
                Vec::new()
            },
            source,
        };
        session
            .print
            .show(&shown, || text(&shown, &version, signers, own_key))
    }
}

fn text(
    shown: &Shown,
    version: &VerifiedSource,
    signers: usize,
    own_key: Option<SubmitterKey>,
) -> String {
    let (view, source) = (&shown.source.version, &version.source);
    let owner_key = shown.source.owner_key;
    let mut text = format!("{}\n", version.source.label());
    let mut add = |name: &str, value: &dyn std::fmt::Display| {
        // Writing to a String does not fail.
        let _ = writeln!(text, "  {name:<11}{value}");
    };
    if !source.title.is_empty() {
        add("title", &plain(&source.title));
    }
    // Further lines are indented, so that they cannot pass for other fields.
    for (at, line) in source.about.lines().enumerate() {
        add(
            if at == 0 { "about" } else { "" },
            &plain(&line.replace('\t', " ")),
        );
    }

    let you = if own_key == Some(owner_key) {
        " (you)"
    } else {
        ""
    };
    add("owner", &format!("{owner_key}{you}"));
    add("version id", &version.id);
    let (bytes, chunks) = (size(source.bytes), counted(source.chunk_count, "chunk"));
    let split = plain(&source.split);
    add("size", &format!("{bytes} in {chunks}, cut as {split}"));
    add("published", &time(view.published_at_ms));
    add("signed by", &counted(signers, "key"));
    if let Some(original) = source.copy_of {
        add("copy of", &original);
    }
    if let Some(job) = source.made_by {
        add("made by", &format!("job {job}"));
    }
    if let Some(standing) = shown.source.written_by {
        add("written by", &format!("standing job {standing}"));
    }
    if let Some(verdict) = shown.source.verdict() {
        add("verdict", &advice(&verdict));
    }
    for sentence in sentences(&shown.source) {
        add("warning", &sentence);
    }
    let readers = match source.reach {
        Reach::Everybody => "everybody".to_owned(),
        Reach::Readers => {
            let others = counted(shown.readers.readers.len(), "other key");
            format!(
                "the owner and {others}; to ask: manyhands source ask {}",
                source.name
            )
        }
    };
    add("readers", &readers);
    if !view.kept {
        add("kept", &"no: its data cannot be read any longer");
    }
    let parts = [
        section(
            "Versions",
            &["VERSION", "SIZE", "NEW", "PUBLISHED", "KEPT"],
            &shown.versions,
            version_row,
        ),
        section(
            "Readers",
            &["KEY", "UNTIL"],
            &shown.readers.readers,
            reader_row,
        ),
        section(
            "Copies",
            &["COPY", "OWNER", "DIFFERS SINCE", "MISSING", "OTHER"],
            &shown.source.copies,
            copy_row,
        ),
        section(
            "Jobs",
            &["JOB", "VERSION", "PROGRAM", "STATE", "CREATED"],
            &shown.jobs,
            job_row,
        ),
        section(
            "Asking to read",
            &["KEY", "ASKED", "NOTE"],
            &shown.requests,
            request_row,
        ),
    ];
    text + &parts.concat()
}

/// A table below its title. Nothing without rows.
fn section<T>(title: &str, head: &[&str], items: &[T], row: fn(&T) -> Vec<String>) -> String {
    if items.is_empty() {
        return String::new();
    }
    let rows = items.iter().take(MAX_ROWS).map(row);
    let more = match items.len().saturating_sub(MAX_ROWS) {
        0 => String::new(),
        more => format!("{more} more: --json prints all\n"),
    };
    format!("\n{title}\n{}{more}", table(head, rows))
}

fn version_row(version: &VersionView) -> Vec<String> {
    vec![
        version.version.to_string(),
        size(version.bytes),
        size(version.new_bytes),
        time(version.published_at_ms),
        if version.kept { "yes" } else { "no" }.to_owned(),
    ]
}

fn reader_row(reader: &ReaderView) -> Vec<String> {
    let until = reader.until_ms.map_or_else(|| "-".to_owned(), time);
    vec![reader.key.to_string(), until]
}

fn copy_row(copy: &CopyView) -> Vec<String> {
    let difference = copy.difference.as_ref();
    let or_none = |value: Option<String>| value.unwrap_or_else(|| "-".to_owned());
    vec![
        plain(&format!("{}@{}", copy.name, copy.version)),
        copy.owner_key.to_string(),
        or_none(difference.map(|how| time(how.since_ms))),
        or_none(difference.map(lacking)),
        or_none(difference.map(|how| how.other_chunks.to_string())),
    ]
}

fn job_row(job: &SourceJob) -> Vec<String> {
    vec![
        job.job_id.to_string(),
        job.version.to_string(),
        plain(&job.program),
        job.state.as_str().to_owned(),
        time(job.created_at_ms),
    ]
}

fn request_row(request: &AccessRequestView) -> Vec<String> {
    vec![
        request.key.to_string(),
        time(request.asked_at_ms),
        plain(&request.note),
    ]
}
