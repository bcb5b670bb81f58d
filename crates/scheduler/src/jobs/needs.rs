//! Needs of a job: what a node must offer to take its tasks, and how much time they get.

use super::job::Job;
use crate::nodes::Node;
use crate::projects::ProjectId;
use serde::{Deserialize, Serialize};
use shared::api::jobs::Lacking;
use shared::guest::module_check::runs_on_every_release;
use shared::ids::Digest;
use shared::job::BASE_MEMORY_PAGES;
use shared::volunteer::protocol::{Pause, RESUME_MS, SHORT_WALL_MS, slow_fetch_ms};

const MIB: u64 = 1 << 20;
const PAGES_PER_MIB: u32 = 16;
/// Up to this size, module and files together get no time of their own: the first lease is enough.
const SMALL_BYTES: u64 = 2 * MIB;
/// Above this size, module and files together make a job heavy.
const LIGHT_BYTES: u64 = 16 * MIB;
/// Smaller files are fetched so fast that it does not matter who holds them.
const WORTH_HOLDING_BYTES: u64 = MIB;

/// Speed of an ordinary line. [`slow_fetch_ms`] assumes 1 Mbit/s.
const USUAL_LINE_MBIT: u64 = 20;

/// What each task of a job needs from a node. Every node that is not paused meets the default.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Needs {
    /// In pages of 64 KiB.
    pub memory_pages: u32,
    /// Size of the rewritten module.
    pub module_bytes: u64,
    /// `None` unless it is a job with files.
    pub files: Option<NeededFiles>,
    pub wall_ms: u32,
    /// Whether the job allows its program to load side modules.
    pub loads_code: bool,
    /// Whether its function needs that for WebAssembly. This only changes the advice.
    pub webassembly: bool,
    /// Whether the job is missing from the public list.
    pub is_private: bool,
    /// Set by [`crate::Event::JobPublished`].
    pub project: Option<ProjectId>,
}

/// The read-only files of a job.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct NeededFiles {
    /// Hash of their list.
    pub list: Digest,
    pub bytes: u64,
}

impl Needs {
    pub(crate) fn are_met_by(&self, node: &Node) -> bool {
        self.lacking([node]).is_none()
    }

    /// What at least one of these nodes lacks; `None` if all can take the job.
    pub(crate) fn lacking<'a>(&self, nodes: impl IntoIterator<Item = &'a Node>) -> Option<Lacking> {
        let mib = |bytes: u64| u32::try_from(bytes.div_ceil(MIB)).unwrap_or(u32::MAX);
        let mut lacking = Lacking::default();
        for node in nodes {
            if node.memory_pages < self.memory_pages {
                lacking.memory_mib = Some(self.memory_pages.div_ceil(PAGES_PER_MIB));
            }
            lacking.loads_code |= self.loads_code && !node.loads_code;
            lacking.webassembly |= self.webassembly && !node.loads_code;
            lacking.other_project |=
                node.only_project.is_some() && node.only_project != self.project;
            let Some(capacity) = node.capacity else {
                lacking.version |= !self.suit_every_release();
                continue;
            };
            lacking.only_public |= capacity.only_public && self.is_private;
            lacking.paused += u32::from(capacity.pause.is_some());
            lacking.on_battery += u32::from(capacity.pause == Some(Pause::Battery));
            if capacity.module_bytes < self.module_bytes {
                lacking.module_mib = Some(mib(self.module_bytes));
            }
            if let Some(files) = self.files
                && capacity.files_bytes < files.bytes
                && !node.file_lists.contains(&files.list)
            {
                lacking.files_mib = Some(mib(files.bytes));
            }
            if capacity.wall_ms < self.wall_ms {
                lacking.wall_seconds = Some(self.wall_ms.div_ceil(1000));
            }
        }
        (lacking != Lacking::default()).then_some(lacking)
    }

    /// Whether nodes of versions 0.1.0 and 0.2.0 can run the tasks.
    const fn suit_every_release(&self) -> bool {
        self.files.is_none()
            && !self.is_long()
            && self.memory_pages <= BASE_MEMORY_PAGES
            && runs_on_every_release(self.module_bytes)
    }

    /// Whether the tasks are long tasks.
    pub const fn is_long(&self) -> bool {
        self.wall_ms > SHORT_WALL_MS
    }

    /// Whether a node may need minutes for a seat, to run the task or to get ready for it.
    pub fn is_heavy(&self) -> bool {
        self.is_long() || self.download_bytes() > LIGHT_BYTES
    }

    fn download_bytes(&self) -> u64 {
        let files_bytes = self.files.map_or(0, |files| files.bytes);
        self.module_bytes.saturating_add(files_bytes)
    }

    /// Extra time in which a node may fetch module and files. It gets as long to compile the module
    /// as to fetch it.
    pub(crate) fn preparation_ms(&self) -> u64 {
        let bytes = self.download_bytes();
        if bytes <= SMALL_BYTES {
            return 0;
        }
        slow_fetch_ms(bytes.saturating_add(self.module_bytes))
    }

    /// The part of that time which a node on an ordinary line needs.
    pub(crate) fn usual_download_ms(&self) -> u64 {
        self.preparation_ms() / USUAL_LINE_MBIT
    }

    /// Extra time in which a node may reconnect.
    pub(crate) const fn resume_ms(&self) -> u64 {
        if self.is_long() { RESUME_MS } else { 0 }
    }

    /// The list of the files, if their holders are preferred.
    pub(crate) fn list_worth_holding(&self) -> Option<Digest> {
        let files = self.files?;
        (files.bytes >= WORTH_HOLDING_BYTES).then_some(files.list)
    }
}

impl Job {
    /// The most memory that the referee needs for one of its tasks.
    pub(crate) fn referee_memory_bytes(&self) -> u64 {
        let guest_bytes = u64::from(self.memory_pages) * MIB / u64::from(PAGES_PER_MIB);
        guest_bytes.saturating_add(self.needs.module_bytes)
    }
}
