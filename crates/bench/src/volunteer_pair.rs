//! A native volunteer and a browser that vote on every task together, and the CPU time of each.

use crate::process_tree::{Process, is_below, processes};
use ::tests::browser::Browser;
use ::tests::cluster::Cluster;
use anyhow::{Context as _, Result};
use std::ops::Sub;

/// Flags of a native volunteer that has compiled nothing yet.
pub(crate) const NEW: [&str; 2] = ["--cache", "empty"];

/// A coordinator with a new browser and a native volunteer.
pub(crate) struct VolunteerPair {
    _browser: Browser,
    pub(crate) cluster: Cluster,
}

/// CPU time of all processes of each volunteer.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct CpuTimes {
    pub(crate) native_s: f64,
    pub(crate) browser_s: f64,
}

impl VolunteerPair {
    /// `flags` are those of the native volunteer.
    pub(crate) fn start(flags: [&str; 2]) -> Self {
        let mut cluster = Cluster::start(&[]);
        cluster.volunteer("ann", &flags);

        let browser = Browser::start();
        browser.open(&cluster.url());
        browser.fill("#cores", "1");
        browser.choose("#memory", "2,048");
        browser.click("#start");
        browser.until_connected();
        Self {
            _browser: browser,
            cluster,
        }
    }

    /// Also returns the CPU time that the volunteers have used meanwhile.
    #[expect(clippy::unused_self, reason = "they must run until it is read")]
    pub(crate) fn with_cpu<T>(&self, work: impl FnOnce() -> Result<T>) -> Result<(T, CpuTimes)> {
        let before = CpuTimes::so_far()?;
        let done = work()?;
        Ok((done, CpuTimes::so_far()? - before))
    }
}

impl CpuTimes {
    /// That of all that this process has started and that still runs, apart from the coordinator
    /// and its referee.
    fn so_far() -> Result<Self> {
        let all = processes()?;
        let ours = all
            .iter()
            .filter(|(id, _)| is_below(&all, **id, std::process::id()));

        let (&server, _) = ours
            .clone()
            .find(|(_, process)| process.line.contains("\0serve\0"))
            .context("the coordinator has ended")?;
        let volunteers = ours.filter(|(id, _)| **id != server && !is_below(&all, **id, server));

        let mut times = Self::default();
        for (_, process) in volunteers {
            let cpu_s = process.cpu_s + process.children_cpu_s;
            if process.line.contains("chrom") {
                times.browser_s += cpu_s;
            } else {
                times.native_s += cpu_s;
            }
        }
        Ok(times)
    }

    pub(crate) fn total_s(self) -> f64 {
        self.native_s + self.browser_s
    }
}

impl Sub for CpuTimes {
    type Output = Self;

    fn sub(self, earlier: Self) -> Self {
        Self {
            native_s: self.native_s - earlier.native_s,
            browser_s: self.browser_s - earlier.browser_s,
        }
    }
}

/// Also returns the CPU time of the processes that the work has waited for.
pub(crate) fn with_cpu_s<T>(work: impl FnOnce() -> Result<T>) -> Result<(T, f64)> {
    let own_cpu_s = || Process::read(std::process::id()).map(|own| own.children_cpu_s);
    let before = own_cpu_s()?;
    let done = work()?;
    Ok((done, own_cpu_s()? - before))
}
