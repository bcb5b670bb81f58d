//! Benchmark of browsers: how much of a core a volunteer's guests get, how soon new users compute
//! and have a result, and what the page of a large job costs. One Chromium runs against a
//! coordinator of its own.

mod first;
mod large_job;
mod memory;
mod partner;
mod share;
mod sizes;

use crate::table::{row, write_rows};
use ::tests::browser::Browser;
use ::tests::cluster::Cluster;
use anyhow::Result;
use large_job::LargeJob;
use serde::Serialize;
use serde_json::json;
use sizes::Sizes;
use std::fmt::{self, Display, Formatter};
use std::time::Duration;

/// Time for which a share is measured.
const WINDOW: Duration = Duration::from_secs(20);
/// Number of browsers with a new profile that open the page, one after the other.
const COLD_STARTS: usize = 5;

/// What was measured.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Figures {
    /// Part of a core's time in the guest, tasks of about 10 ms, percent.
    pub(crate) guest_share_10ms_percent: f64,
    /// How long those tasks really took, ms.
    pub(crate) task_10ms: f64,
    /// Part of a core's time in the guest, tasks of about 100 ms, percent.
    pub(crate) guest_share_100ms_percent: f64,
    /// How long those tasks really took, ms.
    pub(crate) task_100ms: f64,
    /// Time from the start of the navigation until Start can be pressed, ms: the median of new
    /// profiles.
    pub(crate) interactive_ms: f64,
    /// Time from opening the page until the first vote is verified, s. Start is pressed as soon as
    /// it is there.
    pub(crate) first_receipt_s: f64,
    /// Time from opening the site until a new user has an own result, s. A script presses the
    /// buttons.
    pub(crate) own_result_s: f64,
    /// Time from the click on Stop, while guests run, until all workers have ended, ms.
    pub(crate) stop_ms: f64,
    /// The page of a job with 100,000 tasks.
    #[serde(flatten)]
    pub(crate) large_job: LargeJob,
    /// Download sizes.
    #[serde(flatten)]
    pub(crate) sizes: Sizes,
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "one Chromium, one core; the coordinator and its two other volunteers on the same machine"
        )?;
        let rows = [
            row("short tasks take", self.task_10ms, "ms"),
            row(
                "of a core in the guest, short tasks",
                self.guest_share_10ms_percent,
                "%",
            ),
            row("long tasks take", self.task_100ms, "ms"),
            row(
                "of a core in the guest, long tasks",
                self.guest_share_100ms_percent,
                "%",
            ),
            row(
                "new profile, until Start can be pressed",
                self.interactive_ms,
                "ms",
            ),
            row(
                "new profile, until a vote is verified",
                self.first_receipt_s,
                "s",
            ),
            row(
                "new profile, until it has an own result",
                self.own_result_s,
                "s",
            ),
            row("from Stop until no worker is left", self.stop_ms, "ms"),
        ];
        write_rows(f, &rows)?;
        write_rows(f, &self.large_job.rows())?;
        write_rows(f, &self.sizes.rows())
    }
}

/// Makes all measurements, one after the other.
pub(crate) fn run() -> Result<Figures> {
    let sizes = Sizes::read()?;
    let mut cold: Vec<f64> = (0..COLD_STARTS).map(|_| first::interactive_ms()).collect();
    cold.sort_by(f64::total_cmp);
    let interactive_ms = cold.get(COLD_STARTS / 2).copied().unwrap_or_default();
    let first_receipt_s = first::receipt_s();
    let own_result_s = first::own_result_s();
    let stop_ms = measure_stop_ms();
    let large_job = LargeJob::measure()?;
    let cluster = Cluster::start(&[]);
    let browser = Browser::start();
    browser.open(&cluster.url());
    browser.fill("#cores", "1");
    browser.click("#start");
    browser.until_connected();
    let steps_a_ms = share::steps_a_ms(&cluster, &browser)?;
    let (short_task, short) = share::share(&cluster, &browser, steps_a_ms * 10.0)?;
    let (long_task, long) = share::share(&cluster, &browser, steps_a_ms * 100.0)?;
    Ok(Figures {
        guest_share_10ms_percent: short * 100.0,
        task_10ms: short_task,
        guest_share_100ms_percent: long * 100.0,
        task_100ms: long_task,
        interactive_ms,
        first_receipt_s,
        own_result_s,
        stop_ms,
        large_job,
        sizes,
    })
}

/// Time from the click on Stop, while guests run, until all workers have ended, ms. This is an
/// upper bound, because the browser is polled.
fn measure_stop_ms() -> f64 {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &[]);
    let browser = Browser::start();
    browser.volunteers(&cluster.url());
    cluster.text_file(3_000_000);
    let _ = cluster.count_words("lines:16KiB", &[]);
    browser.until_a_task_is_verified();
    let listen = "document.querySelector('#stop').addEventListener('click', () => window.pressedAt = performance.now(), true)";
    let _ = browser.script(listen, &json!([]));
    browser.click("#stop");
    let mut took = 0.0;
    browser.until("no worker is left", |browser| {
        let is_over = browser.workers().is_empty();
        let since = browser.script("return performance.now() - window.pressedAt", &json!([]));
        took = since.as_f64().expect("a number");
        is_over.then_some(())
    });
    took
}
