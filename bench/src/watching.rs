//! Benchmark of watching: what open pages of a job cost the coordinator while it is computed.
//!
//! Two coordinators compute equal jobs at the same time, and only one has pages. What a task costs
//! changes with the size of the databases and with the machine's speed, so an earlier time of the
//! same coordinator would be no fair comparison.

mod page;

use crate::job;
use crate::node::Volunteers;
use crate::process::{Server, empty_folder};
use crate::table::{row, write_rows};
use anyhow::{Context as _, Result, ensure};
use platform::remote::address::Address;
use serde::Serialize;
use shared::api::public::SetListing;
use shared::ids::JobId;
use shared::job::{Listing, Shown};
use std::cell::Cell;
use std::fmt::{self, Display, Formatter};
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::{Duration, Instant};
use submitter::connection::ApiClient;
use tokio::task::{JoinSet, LocalSet};
use tokio_util::sync::CancellationToken;

/// Time in which the pages are opened, one after the other.
const OPENING: Duration = Duration::from_secs(2);
/// Time that a volunteer takes for the tasks that it gets together.
const PAUSE: Duration = Duration::from_millis(500);
/// Tasks of the job. They are more than volunteers compute meanwhile.
const TASKS: u32 = 100_000;
const TRUST: u8 = 3;

/// What to measure.
#[derive(Debug, Clone, clap::Args)]
pub(crate) struct Options {
    /// Open pages
    #[arg(long, default_value_t = 50)]
    pages: u32,
    /// Volunteers that work
    #[arg(long, default_value_t = 25)]
    volunteers: u32,
    /// Length of each of the three parts: without pages, while they open, and afterwards, seconds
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
    /// Results that each page fetched a second, with those from before it was opened.
    pub(crate) results_per_second: f64,
    /// Difference of the two coordinators before pages are opened, percent of a core. It shows how
    /// exact the other figures are.
    pub(crate) noise_percent: f64,
    /// Part of a core that the coordinator needed for all pages, percent. What the other
    /// coordinator needed for as many tasks is subtracted.
    pub(crate) core_percent: f64,
    /// The same afterwards, when the pages are open and fetch only new results.
    pub(crate) later_core_percent: f64,
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "{} open pages", self.pages)?;
        let rows = [
            row("tasks", self.tasks_per_second, "/s"),
            row("results for each page", self.results_per_second, "/s"),
            row("coordinator's CPU for all pages", self.core_percent, "%").at_most(5.0),
            row("the same once they are open", self.later_core_percent, "%").at_most(5.0),
            row(
                "the same without pages, for comparison",
                self.noise_percent,
                "%",
            ),
        ];
        write_rows(f, &rows)
    }
}

/// Makes all measurements.
pub(crate) async fn run(options: &Options) -> Result<Figures> {
    LocalSet::new().run_until(Box::pin(measure(options))).await
}

async fn measure(options: &Options) -> Result<Figures> {
    let folder = empty_folder("bench-watching")?;
    let (watched, control) = tokio::try_join!(
        Computing::start(folder.join("watched"), options.volunteers),
        Computing::start(folder.join("control"), options.volunteers),
    )?;
    let time = Duration::from_secs(options.seconds.max(1).into());
    let measure_both = async || tokio::try_join!(watched.measure(time), control.measure(time));

    let before = measure_both().await?;
    let pages = Pages::open(&watched.server, &folder, watched.job, options.pages)?;
    let opening = measure_both().await?;
    let results = u32::try_from(pages.results.get())?;
    let later = measure_both().await?;
    pages.close().await?;
    tokio::try_join!(watched.stop(), control.stop())?;

    ensure!(results > 0, "no page has fetched a result");
    let of_each = f64::from(results) / f64::from(options.pages.max(1));
    Ok(Figures {
        pages: options.pages,
        tasks_per_second: f64::from(opening.0.tasks) / opening.0.seconds,
        results_per_second: of_each / opening.0.seconds,
        noise_percent: before.0.percent_beyond(&before.1),
        core_percent: opening.0.percent_beyond(&opening.1),
        later_core_percent: later.0.percent_beyond(&later.1),
    })
}

/// A coordinator whose volunteers compute a public job.
struct Computing {
    server: Server,
    client: ApiClient,
    job: JobId,
    volunteers: Volunteers,
}

impl Computing {
    async fn start(folder: PathBuf, volunteers: u32) -> Result<Self> {
        std::fs::create_dir_all(&folder)?;
        let server = Server::serve(&folder.join("server"), &[]).await?;
        let client = job::client(&server, &folder).await?;
        let program = job::publish(&client).await?;
        let job = job::submit(&client, &program, TASKS, TRUST).await?;
        show(&client, job).await?;
        let volunteers = Volunteers::start(server.address(), volunteers, PAUSE).await?;
        job::until(&client, job, |view| view.tasks.stored > 0).await?;
        Ok(Self {
            server,
            client,
            job,
            volunteers,
        })
    }

    async fn stored(&self) -> Result<u32> {
        Ok(self.client.job(self.job).await?.tasks.stored)
    }

    async fn measure(&self, time: Duration) -> Result<Span> {
        let stored = self.stored().await?;
        let (cpu, began) = (self.server.cpu()?, Instant::now());
        tokio::time::sleep(time).await;
        let cpu = self.server.cpu()?.saturating_sub(cpu);
        let seconds = began.elapsed().as_secs_f64();
        let tasks = self.stored().await?.saturating_sub(stored);
        ensure!(tasks > 0, "no task was stored");
        Ok(Span {
            cpu,
            tasks,
            seconds,
        })
    }

    async fn stop(self) -> Result<()> {
        self.volunteers.stop().await?;
        self.server.stop().await?;
        Ok(())
    }
}

/// Shows the job and its result to everybody.
async fn show(client: &ApiClient, job_id: JobId) -> Result<()> {
    let listing = Listing {
        job_id,
        time_ms: client.now(),
        shown: Shown::Result,
        title: "measured".to_owned(),
        by: String::new(),
        purpose: String::new(),
    };
    let key = client.key().context("the submitter has no key")?;
    let listing = listing.sign(client.chain(), key)?;
    client.set_listing(job_id, &SetListing { listing }).await?;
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
    /// Part of a core that was not needed for the tasks, percent. `control` has no pages.
    fn percent_beyond(&self, control: &Self) -> f64 {
        let for_a_task = control.cpu.as_secs_f64() / f64::from(control.tasks);
        let for_pages = self.cpu.as_secs_f64() - for_a_task * f64::from(self.tasks);
        100.0 * for_pages / self.seconds
    }
}

/// Open pages of visitors without a key.
struct Pages {
    open: JoinSet<Result<()>>,
    /// Number of results that they have fetched and found on the ledger, all together.
    results: Rc<Cell<usize>>,
    stop: CancellationToken,
}

impl Pages {
    fn open(server: &Server, folder: &Path, job: JobId, count: u32) -> Result<Self> {
        let address = Address::parse(&format!("http://{}", server.address()))?;
        let (results, stop) = (Rc::<Cell<usize>>::default(), CancellationToken::new());
        let mut open = JoinSet::new();
        for page in 0..count {
            let (address, folder) = (address.clone(), folder.join(format!("page-{page}")));
            let (results, stop) = (Rc::clone(&results), stop.clone());
            open.spawn_local(async move {
                tokio::time::sleep(OPENING * page / count).await;
                let watching = Box::pin(page::watch(address, &folder, job, &results));
                stop.run_until_cancelled(watching).await.unwrap_or(Ok(()))
            });
        }
        Ok(Self {
            open,
            results,
            stop,
        })
    }

    async fn close(mut self) -> Result<()> {
        self.stop.cancel();
        while let Some(page) = self.open.join_next().await {
            page.context("a simulated page panicked")??;
        }
        Ok(())
    }
}
