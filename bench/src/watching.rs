//! Benchmark of watching: what open pages of a job cost the coordinator while it is computed.
//!
//! Each simulated page does what the worker of a real one does. It asks for the progress, and
//! when a 64th of the tasks is new, it fetches their results and their proof.

use crate::job;
use crate::node::Volunteers;
use crate::process::{Server, empty_folder};
use crate::table::{row, write_rows};
use anyhow::{Context as _, Result, ensure};
use platform::remote::address::Address;
use serde::Serialize;
use shared::api::problem::ProblemCode;
use shared::api::public::SetFace;
use shared::ids::{Digest, JobId};
use shared::job::{Face, Shown};
use std::fmt::{self, Display, Formatter};
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};
use submitter::connection::{ApiClient, Settings};
use submitter::ledger::known::KnownLedgers;
use submitter::ledger::reader::policy_text;
use submitter::ledger::source::LogSource;
use tokio::task::{JoinSet, LocalSet};
use tokio_util::sync::CancellationToken;

/// Time between two looks of a page.
const LOOK_EVERY: Duration = Duration::from_secs(2);
/// Time that a volunteer takes for the tasks that it gets together.
const PAUSE: Duration = Duration::from_millis(500);
/// Time for which a request is repeated while nobody answers.
const PATIENCE: Duration = Duration::from_secs(10);
/// Tasks of the job. They are more than volunteers compute meanwhile.
const TASKS: u32 = 100_000;
/// New results for which a page waits, as in `browser-worker/src/submitter/follow.rs`.
const ENOUGH: u32 = TASKS / 64 + 1;
const TRUST: u8 = 3;
const MAX_PROOF_BYTES: u64 = 64 << 20;

/// What to measure.
#[derive(Debug, Clone, clap::Args)]
pub(crate) struct Options {
    /// Open pages
    #[arg(long, default_value_t = 50)]
    pages: u32,
    /// Volunteers that work
    #[arg(long, default_value_t = 25)]
    volunteers: u32,
    /// Length of each of the two measurements, without pages and with them, seconds
    #[arg(long, default_value_t = 30)]
    seconds: u32,
}

/// What was measured.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Figures {
    /// Number of open pages.
    pub(crate) pages: u32,
    /// Tasks that were stored each second while the pages were open.
    pub(crate) tasks_per_second: f64,
    /// Results that each page fetched a second.
    pub(crate) results_per_second: f64,
    /// Part of a core that the coordinator needed for all pages, percent. The time that it needs
    /// for the tasks without them is subtracted.
    pub(crate) core_percent: f64,
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "{} open pages", self.pages)?;
        let rows = [
            row("tasks", self.tasks_per_second, "/s"),
            row("results for each page", self.results_per_second, "/s"),
            row("coordinator's CPU for all pages", self.core_percent, "%").at_most(5.0),
        ];
        write_rows(f, &rows)
    }
}

/// Makes both measurements.
pub(crate) async fn run(options: &Options) -> Result<Figures> {
    LocalSet::new().run_until(Box::pin(measure(options))).await
}

async fn measure(options: &Options) -> Result<Figures> {
    let folder = empty_folder("bench-watching")?;
    let server = Server::serve(&folder.join("server"), &[]).await?;
    let client = job::client(&server, &folder).await?;
    let program = job::publish(&client).await?;
    let job = job::submit(&client, &program, TASKS, TRUST).await?;
    show(&client, job).await?;
    let volunteers = Volunteers::start(server.address(), options.volunteers, PAUSE).await?;
    job::until(&client, job, |view| view.tasks.stored > 0).await?;

    let time = Duration::from_secs(options.seconds.max(1).into());
    let alone = Span::measure(&server, &client, job, time).await?;
    let pages = Pages::open(&server, &folder, job, options.pages).await?;
    let watched = Span::measure(&server, &client, job, time).await?;
    let results = pages.close().await?;
    volunteers.stop().await?;
    server.stop().await?;

    ensure!(alone.tasks > 0, "no task was stored without pages");
    let for_a_task = alone.cpu.as_secs_f64() / f64::from(alone.tasks);
    let for_tasks = for_a_task * f64::from(watched.tasks);
    let for_pages = watched.cpu.as_secs_f64() - for_tasks;
    let of_each = f64::from(results) / f64::from(options.pages.max(1));
    Ok(Figures {
        pages: options.pages,
        tasks_per_second: f64::from(watched.tasks) / watched.seconds,
        results_per_second: of_each / watched.seconds,
        core_percent: 100.0 * for_pages / watched.seconds,
    })
}

/// Shows the job and its result to everybody.
async fn show(client: &ApiClient, job_id: JobId) -> Result<()> {
    let face = Face {
        job_id,
        time_ms: client.now(),
        shown: Shown::Result,
        title: "measured".to_owned(),
        by: String::new(),
        purpose: String::new(),
    };
    let key = client.key().context("the submitter has no key")?;
    let face = face.sign(client.chain(), key)?;
    client.set_face(job_id, &SetFace { face }).await?;
    Ok(())
}

/// What the coordinator did in some time.
struct Span {
    cpu: Duration,
    /// Tasks that were stored.
    tasks: u32,
    seconds: f64,
}

impl Span {
    async fn measure(
        server: &Server,
        client: &ApiClient,
        job: JobId,
        time: Duration,
    ) -> Result<Self> {
        let stored = client.job(job).await?.tasks.stored;
        let (cpu, began) = (server.cpu()?, Instant::now());
        tokio::time::sleep(time).await;
        let (cpu, seconds) = (
            server.cpu()?.saturating_sub(cpu),
            began.elapsed().as_secs_f64(),
        );
        let tasks = client.job(job).await?.tasks.stored.saturating_sub(stored);
        Ok(Self {
            cpu,
            tasks,
            seconds,
        })
    }
}

/// Open pages of visitors without a key.
struct Pages {
    /// Each returns the number of results that it has fetched.
    open: JoinSet<Result<u32>>,
    stop: CancellationToken,
}

impl Pages {
    async fn open(server: &Server, folder: &Path, job: JobId, count: u32) -> Result<Self> {
        let address = Address::parse(&format!("http://{}", server.address()))?;
        let source = LogSource::server(address.clone(), None, Arc::new(|_| {}))?;
        let (policy, _) = policy_text(&source).await?;
        let policy = Digest::of(policy.as_bytes());
        let settings = Settings {
            address,
            ca: None,
            key: None,
            token: None,
            token_for_all: false,
            token_looked_in: folder.join("token"),
            patience: PATIENCE,
            notice: Arc::new(|_| {}),
        };
        let known = KnownLedgers::new(folder.join("pages"));
        let client = Arc::new(ApiClient::connect(settings, &known, true).await?);
        let stop = CancellationToken::new();
        let mut open = JoinSet::new();
        for page in 0..count {
            let (client, stop) = (client.clone(), stop.clone());
            open.spawn_local(async move {
                // Pages are opened one after the other.
                tokio::time::sleep(LOOK_EVERY * page / count).await;
                watch(&client, job, policy, &stop).await
            });
        }
        Ok(Self { open, stop })
    }

    /// Closes all pages. Returns the number of results that they have fetched together.
    async fn close(mut self) -> Result<u32> {
        self.stop.cancel();
        let mut results: u32 = 0;
        while let Some(page) = self.open.join_next().await {
            results = results.saturating_add(page.context("a simulated page panicked")??);
        }
        ensure!(results > 0, "no page has fetched a result");
        Ok(results)
    }
}

/// Watches a job until the page is closed.
async fn watch(
    client: &ApiClient,
    job: JobId,
    policy: Digest,
    stop: &CancellationToken,
) -> Result<u32> {
    let mut ended = 0_u32;
    let mut after: Option<u32> = None;
    let mut results: usize = 0;
    loop {
        let progress = client.progress(job).await?;
        let tasks = progress.job.tasks;
        let now = tasks.stored.saturating_add(tasks.failed);
        if now.saturating_sub(ended) >= ENOUGH {
            ended = now;
            let first = after.map_or(0, |after| after.saturating_add(1));
            loop {
                let page = client.results(job, after).await?;
                results = results.saturating_add(page.results.len());
                after = page.last_task.or(after);
                if !page.more {
                    break;
                }
            }
            let next = after.map_or(0, |after| after.saturating_add(1));
            prove(client, job, policy, first..next).await?;
        }
        tokio::select! {
            () = stop.cancelled() => return Ok(u32::try_from(results)?),
            () = tokio::time::sleep(LOOK_EVERY) => {}
        }
    }
}

/// Fetches the proof of these tasks. The newest checkpoint may not have the last ones yet.
async fn prove(client: &ApiClient, job: JobId, policy: Digest, tasks: Range<u32>) -> Result<()> {
    if tasks.is_empty() {
        return Ok(());
    }
    let proof = client.proof(job, policy, Some(tasks), MAX_PROOF_BYTES);
    match proof.await {
        Err(error) if error.code() != Some(ProblemCode::NotFound) => Err(error.into()),
        Ok(_) | Err(_) => Ok(()),
    }
}
