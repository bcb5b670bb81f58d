//! The page of a job with 100,000 tasks: its memory, and how long it is busy when it changes.

use super::memory;
use super::partner::outcome_of;
use crate::node::Volunteers;
use crate::table::{Row, row};
use ::tests::browser::Browser;
use ::tests::cluster::Cluster;
use anyhow::{Context as _, Result, ensure};
use serde::Serialize;
use serde_json::json;
use shared::api::jobs::JobState;
use std::time::{Duration, Instant};
use tokio::runtime::Builder;

/// Numbers of the range, one for each task.
const RANGE: &str = "0..100000";
/// Simulated volunteers. They run no guest, but vote for the right outcome, because the page may
/// recompute tasks.
const VOLUNTEERS: u32 = 64;
/// Timeout until the page has verified every task.
const TIMEOUT: Duration = Duration::from_mins(20);
/// The page is looked at in steps of this length, because a wait in a browser has a shorter limit.
const STEP: Duration = Duration::from_mins(1);

/// Finds the longest time, ms, in which the page's thread does not answer itself, in each of nine
/// windows. A window lasts until the number of verified tasks has been redrawn, and at least 2.5 s.
/// Returns the median of them, so that one pause of the machine does not count. When all is
/// verified earlier, there are fewer windows.
const LONGEST_BUSY: &str = "const done = arguments[0], windows = [];
    const {port1, port2} = new MessageChannel();
    const verified = () => document.getElementById('verified')?.textContent;
    let last = performance.now(), end = last + 2500, longest = 0, shown = verified();
    port1.onmessage = () => {
        const now = performance.now(), isReady = document.getElementById('result-ready');
        longest = Math.max(longest, now - last);
        last = now;
        if ((now > end || isReady) && verified() !== shown) {
            windows.push(longest);
            [longest, end, shown] = [0, now + 2500, verified()];
        }
        if (windows.length < 9 && !isReady) port2.postMessage(0);
        else done(windows.sort((a, b) => a - b)[windows.length >> 1]);
    };
    port2.postMessage(0)";

/// What was measured.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
pub(crate) struct LargeJob {
    /// Private memory of the page and its workers once all tasks are verified, MB of 1,000,000
    /// bytes.
    pub(crate) large_job_mb: f64,
    /// Longest time that a redraw keeps the page busy while tasks are being verified, ms.
    pub(crate) redraw_ms: f64,
}

impl LargeJob {
    pub(super) fn measure() -> Result<Self> {
        let cluster = Cluster::start(&[]);
        let job = run_job(&cluster)?;
        let browser = Browser::start();
        browser.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
        browser.until_any_text("#signatures");
        let busy = browser.script_async(LONGEST_BUSY, &json!([]));
        let began = Instant::now();
        while !browser.has("#result-ready") {
            ensure!(began.elapsed() < TIMEOUT, "the page does not end verifying");
            let step = Instant::now();
            browser.until("the result is ready, or the step is over", |browser| {
                (browser.has("#result-ready") || step.elapsed() > STEP).then_some(())
            });
        }
        Ok(Self {
            large_job_mb: memory::of_pages(&browser)?,
            redraw_ms: busy.as_f64().context("the page was never redrawn")?,
        })
    }

    pub(super) fn rows(&self) -> [Row; 2] {
        [
            row("page of a job with 100,000 tasks", self.large_job_mb, "MB"),
            row("redraw of that page", self.redraw_ms, "ms"),
        ]
    }
}

/// Posts the job and lets simulated volunteers do it. Returns its id.
fn run_job(cluster: &Cluster) -> Result<String> {
    let guest = r#"(module (memory (export "memory") 1) (func (export "_start")))"#;
    let guest = wat::parse_str(guest)?;
    cluster.user.file("nothing.wasm", &guest);
    let job = cluster.submit(&[
        "--program",
        "nothing.wasm",
        "--range",
        RANGE,
        "--chunk",
        "1",
    ]);
    // The volunteers answer on this thread while the job is waited for.
    let runtime = Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()?;
    let volunteers = Volunteers::start_knowing(cluster.address(), VOLUNTEERS, outcome_of(&guest));
    let volunteers = runtime.block_on(volunteers)?;
    cluster.until("the large job is complete", |cluster| {
        (cluster.job(&job).state == JobState::Complete).then_some(())
    });
    runtime.block_on(volunteers.stop())?;
    Ok(job)
}
