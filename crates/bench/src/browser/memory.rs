//! Memory of a browser's pages, from `/proc`.

use crate::process_tree::{is_below, processes};
use ::tests::browser::Browser;
use anyhow::{Context as _, Result};

/// Memory that the processes of a browser's pages do not share with others, MB of 1,000,000 bytes.
/// The workers of a page run in its process.
pub(super) fn of_pages(browser: &Browser) -> Result<f64> {
    let downloads = browser.profile().downloads();
    let profile = downloads.parent().context("a profile has a folder")?;
    let flag = format!("--user-data-dir={}", profile.join("chromium").display());
    let processes = processes()?;
    let main = processes
        .iter()
        .find(|(_, process)| process.line.contains(&flag) && !process.line.contains("--type="));
    let (main, _) = main.context("the browser has ended")?;
    let pages = processes.iter().filter(|(id, process)| {
        process.line.contains("--type=renderer") && is_below(&processes, **id, *main)
    });
    let mut kib = 0;
    for (id, _) in pages {
        let memory = std::fs::read_to_string(format!("/proc/{id}/smaps_rollup"))?;
        kib += private_kib(&memory).context("smaps_rollup has another form than expected")?;
    }
    Ok(f64::from(kib) * 1_024.0 / 1_000_000.0)
}

fn private_kib(smaps: &str) -> Option<u32> {
    let mut lines = smaps.lines();
    let line = lines.find_map(|line| line.strip_prefix("Private_Dirty:"))?;
    line.trim().strip_suffix("kB")?.trim().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn private_memory_is_read_from_proc() {
        let smaps = "Rss:    500 kB\nPrivate_Clean:   3 kB\nPrivate_Dirty:      120 kB\n";
        assert_eq!(private_kib(smaps), Some(120));
    }
}
