//! The processes of this machine and their parents, from `/proc`.

use anyhow::{Context as _, Result};
use std::collections::BTreeMap;

/// A running process.
#[derive(Debug, Default)]
pub(crate) struct Process {
    parent: u32,
    /// Its command line. Chromium's pages have spaces between the arguments.
    pub(crate) line: String,
    pub(crate) cpu_s: f64,
    /// CPU time of the children that have ended.
    pub(crate) children_cpu_s: f64,
}

impl Process {
    pub(crate) fn read(id: u32) -> Result<Self> {
        let stat = std::fs::read_to_string(format!("/proc/{id}/stat"))?;
        let line = std::fs::read(format!("/proc/{id}/cmdline"))?;
        Self::parse(&stat, &line).context("/proc/PID/stat has another form than expected")
    }

    /// Fields have the numbers of proc_pid_stat(5). The second one may hold spaces and brackets.
    /// Times are hundredths of a second for all programs on Linux.
    fn parse(stat: &str, line: &[u8]) -> Option<Self> {
        let (_, behind_name) = stat.rsplit_once(')')?;
        let field = |number: usize| {
            behind_name
                .split_whitespace()
                .nth(number - 3)?
                .parse::<u32>()
                .ok()
        };
        let seconds =
            |user: usize| Some((f64::from(field(user)?) + f64::from(field(user + 1)?)) / 100.0);
        Some(Self {
            parent: field(4)?,
            line: String::from_utf8_lossy(line).into_owned(),
            cpu_s: seconds(14)?,
            children_cpu_s: seconds(16)?,
        })
    }
}

/// All processes by their ids, without those that end meanwhile.
pub(crate) fn processes() -> Result<BTreeMap<u32, Process>> {
    let entries = std::fs::read_dir("/proc")?.flatten();
    let ids = entries.filter_map(|entry| entry.file_name().to_str()?.parse::<u32>().ok());
    Ok(ids
        .filter_map(|id| Some((id, Process::read(id).ok()?)))
        .collect())
}

/// Whether `ancestor` has started this process, or a process above it.
pub(crate) fn is_below(processes: &BTreeMap<u32, Process>, id: u32, ancestor: u32) -> bool {
    let parent = |id: &u32| processes.get(id).map(|process| process.parent);
    std::iter::successors(parent(&id), parent).any(|id| id == ancestor)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parent_and_cpu_times_are_read_from_proc() {
        let stat = "7 (many) hands) S 1 7 7 0 -1 4194304 100 0 0 0 250 50 40 10 20 0 9 0 1 2 3";
        let read = Process::parse(stat, b"").unwrap();
        assert_eq!(
            (read.parent, read.cpu_s, read.children_cpu_s),
            (1, 3.0, 0.5)
        );
        assert!(Process::parse("7 (x) S", b"").is_none());
    }

    #[test]
    fn a_page_is_below_its_browser_and_below_no_other() {
        let process = |parent| Process {
            parent,
            ..Process::default()
        };
        let processes = [(1, 0), (5, 1), (6, 5), (7, 6), (8, 1)];
        let processes = processes.map(|(id, parent)| (id, process(parent))).into();
        assert!(is_below(&processes, 7, 5));
        assert!(!is_below(&processes, 7, 8));
    }
}
