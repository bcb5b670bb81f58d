//! Benchmark of reused results: a source gets a new version, and a job over it takes the results of
//! the previous job.
//!
//! The volunteers are those of `dispatch`. They run no guest, and by default their tasks take no
//! time.

use crate::job::{self, Unwatched};
use crate::node::Volunteers;
use crate::process::{Server, empty_folder};
use crate::table::{Row, row, write_rows};
use anyhow::{Context as _, Result, ensure};
use platform::remote::address::Address;
use serde::Serialize;
use shared::api::programs::ProgramView;
use shared::crypto::codec::Canonical as _;
use shared::ids::JobId;
use shared::job::ReuseMode;
use shared::job::split::SplitSpec;
use shared::ledger::entry::done::Done;
use shared::source::next_version::{Changes, next_version};
use std::fmt::{self, Display, Formatter};
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};
use submitter::connection::ApiClient;
use submitter::input_chunks::{hash_leaves, read_chunks};
use submitter::input_files::InputFiles;
use submitter::ledger::reader::{LogReader, newest};
use submitter::ledger::source::LogSource;
use submitter::sources::{SourceUpload, VerifiedSource};
use tokio::time::{sleep, timeout};

/// Name of the source.
const NAME: &str = "measured";
const TRUST: u8 = 3;
/// Length of a line, bytes. Each line is a chunk.
const LINE_BYTES: u64 = 64;
/// Timeout for the entry that ends a complete job to be under the newest checkpoint.
const TIMEOUT: Duration = Duration::from_secs(10);
/// Pause between two looks at the checkpoint.
const PAUSE: Duration = Duration::from_millis(50);

/// What to measure.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, clap::Args)]
pub(crate) struct Options {
    /// Chunks of the data, which are the tasks of each job
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(1..=65_536))]
    chunks: u32,
    /// Chunks that are new in the second version
    #[arg(long, default_value_t = 10)]
    new: u32,
    /// Volunteers that work
    #[arg(long, default_value_t = 64)]
    volunteers: u32,
    /// Time that a volunteer takes for the tasks that it gets together, ms
    #[arg(long, default_value_t = 0)]
    task_ms: u32,
}

/// What was measured.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Figures {
    #[serde(flatten)]
    pub(crate) options: Options,
    /// The second version and the job over it.
    pub(crate) reused: Run,
    /// The same job as with `job submit --fresh`, which takes no results.
    pub(crate) fresh: Run,
}

/// A job.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Run {
    /// Results that it took from the job before.
    pub(crate) taken: u32,
    /// Assignments to volunteers.
    pub(crate) runs: u32,
    /// Bytes of the entries that were added to the ledger.
    pub(crate) ledger_bytes: u32,
    /// Time from the submission until every result was on the ledger.
    pub(crate) seconds: f64,
}

impl Run {
    fn rows(&self) -> [Row; 4] {
        [
            row("results that were there", self.taken.into(), ""),
            row("runs", self.runs.into(), ""),
            row("new on the ledger", self.kilobytes(), "kB"),
            row("time until its results are stored", self.seconds, "s"),
        ]
    }

    fn kilobytes(&self) -> f64 {
        f64::from(self.ledger_bytes) / 1e3
    }
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Options {
            chunks,
            new,
            volunteers,
            task_ms,
        } = self.options;
        writeln!(
            f,
            "{chunks} chunks of which {new} are new, {volunteers} volunteers, tasks of {task_ms} ms, trust {TRUST}"
        )?;
        write_rows(f, &self.reused.rows())?;
        writeln!(f, "the same with --fresh")?;
        write_rows(f, &self.fresh.rows())?;
        let share = 100.0 * self.reused.seconds / self.fresh.seconds;
        writeln!(f, "{}", row("time against --fresh", share, "%"))
    }
}

/// Makes all measurements.
pub(crate) async fn run(options: &Options) -> Result<Figures> {
    let Options { chunks, new, .. } = *options;
    ensure!(
        (1..=chunks).contains(&new),
        "--new is {new}, and must be 1 to {chunks}, the number of chunks"
    );
    let folder = empty_folder("bench-sources")?;
    let server = Server::serve(&folder.join("server"), &[]).await?;
    let client = job::client(&server, &folder).await?;
    let program = job::publish(&client).await?;
    let address = Address::parse(&format!("http://{}", server.address()))?;
    let mut measurement = Measurement {
        options: *options,
        log: LogSource::server(address, None, Arc::new(|_| {}))?,
        measured_size: 0,
        server,
        client,
        program,
    };
    let first = lines(chunks, 0);
    let first = Box::pin(publish(&measurement.client, &folder, &first)).await?;
    measurement.compute(&first, ReuseMode::Full).await?;
    let second = lines(chunks, new);
    let second = Box::pin(publish(&measurement.client, &folder, &second)).await?;
    let reused = measurement.compute(&second, ReuseMode::Full).await?;
    ensure!(reused.taken > 0, "no result was used again");
    let fresh = measurement.compute(&second, ReuseMode::Fresh).await?;
    measurement.server.stop().await?;
    Ok(Figures {
        options: *options,
        reused,
        fresh,
    })
}

struct Measurement {
    options: Options,
    server: Server,
    client: ApiClient,
    program: ProgramView,
    log: LogSource,
    /// Number of entries on the ledger after the last job.
    measured_size: u64,
}

impl Measurement {
    /// Runs a job over a version, with new volunteers.
    async fn compute(&mut self, version: &VerifiedSource, reuse: ReuseMode) -> Result<Run> {
        let Options {
            volunteers,
            task_ms,
            ..
        } = self.options;
        let pause = Duration::from_millis(task_ms.into());
        let volunteers = Volunteers::start(self.server.address(), volunteers, pause).await?;
        let began = Instant::now();
        let job = job::submit_over(&self.client, &self.program, version, (TRUST, reuse)).await?;
        job::wait(&self.client, job).await?;
        let seconds = began.elapsed().as_secs_f64();
        let runs = volunteers.stop().await?.assignments;
        let added = timeout(TIMEOUT, self.new_entries(job)).await;
        let added = added.context("the end of the job is not on the ledger")??;
        let view = self.client.job(job).await?;
        Ok(Run {
            taken: view.reuse.map_or(0, |reuse| reuse.taken),
            runs,
            ledger_bytes: u32::try_from(added.iter().map(Vec::len).sum::<usize>())?,
            seconds,
        })
    }

    /// The entries after those of the job before, once the end of this job is among them.
    async fn new_entries(&mut self, job: JobId) -> Result<Vec<Vec<u8>>> {
        loop {
            let (_, head) = newest(&self.log).await?;
            let log = LogReader::new(&self.log, head.size);
            let entries = log.entries(self.measured_size, head.size).await?;
            if entries.iter().any(|entry| is_end_of(job, entry)) {
                self.measured_size = head.size;
                return Ok(entries);
            }
            sleep(PAUSE).await;
        }
    }
}

fn is_end_of(job: JobId, entry: &[u8]) -> bool {
    Done::decode(entry).is_ok_and(|(_, done)| done.job_id == job)
}

/// Publishes the next version of the source, and waits until it is on the ledger.
async fn publish(client: &ApiClient, folder: &Path, data: &str) -> Result<VerifiedSource> {
    let path = folder.join("data");
    std::fs::write(&path, data)?;
    let split = SplitSpec::Lines {
        size: LINE_BYTES,
        steady: false,
        count: None,
    };
    let limit = client.status().limits.chunk_bytes;
    let files = Arc::new(InputFiles::open(&[path], split.clone(), limit)?);
    let chunks = hash_leaves(Arc::clone(&files), Arc::new(Unwatched)).await?;
    let key = client.submitter_key().context("the submitter has no key")?;
    let before = client.own_source(NAME).await?;
    let earlier = before.as_ref().map(|(_, earlier)| earlier);
    let next = next_version(NAME, key, earlier, Changes::default(), &split);
    let source = next.with_chunks(&chunks);
    let upload = SourceUpload::sign(client, &source, chunks).await?;
    let published = upload.publish(client).await?;
    let read = || Ok(read_chunks(&files));
    upload.upload(client, published, read, |_| {}).await?;
    let id = upload.id();
    client.until_published(id, Some(&upload)).await?;
    Ok(VerifiedSource { id, source })
}

/// The data, with one line for each chunk. `new` lines, spread evenly, differ from those that the
/// data has without new ones.
fn lines(chunks: u32, new: u32) -> String {
    let distance = chunks.checked_div(new).unwrap_or(chunks);
    let line = |chunk: u32| {
        let is_new = chunk.is_multiple_of(distance) && chunk / distance < new;
        let number = if is_new { chunk + chunks } else { chunk };
        // With its line feed it has `LINE_BYTES`.
        format!("{number:>63}\n")
    };
    let lines: Vec<String> = (0..chunks).map(line).collect();
    lines.concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_version_has_as_many_new_lines_as_it_should() {
        for (chunks, new) in [(10_000, 10), (7, 3), (5, 5), (1, 1)] {
            let (first, second) = (lines(chunks, 0), lines(chunks, new));
            let is_whole = |line: &str| line.len() as u64 + 1 == LINE_BYTES;
            assert!(second.lines().all(is_whole));
            let pairs = first.lines().zip(second.lines());
            let changed = pairs.filter(|(first, second)| first != second).count();
            assert_eq!(u32::try_from(changed), Ok(new), "of {chunks}");
        }
    }
}
