//! Data directory of a coordinator after its first start, made once for all tests of a process.
//!
//! A first start creates four databases and stores the built-in programs in each. That takes six
//! times the work of a later start. Coordinators with flags of their own begin with nothing.

use super::Cluster;
use crate::command_line::CommandLine;
use platform::private_file;
use shared::api::Page;
use shared::api::programs::ProgramView;
use std::cell::Cell;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

/// File by which a coordinator notices that its directory is a copy (`backup/mark.rs`).
const COPY_MARK: &str = "storage/place";

/// File that only holds disk space. Each start makes it.
const RESERVE: &str = "reserve";

/// Paths in the data directory, with their contents.
static FILES: LazyLock<Vec<(PathBuf, Vec<u8>)>> = LazyLock::new(first_start);

thread_local! {
    /// Whether the test of this thread has a copy.
    static HAS_COPY: Cell<bool> = const { Cell::new(false) };
}

/// Copies the data directory into `directory`. A test gets one copy only: all copies have the same
/// keys, and a test with two coordinators expects two ledgers.
pub(super) fn copy_once(directory: &Path) {
    if HAS_COPY.replace(true) {
        return;
    }
    for (name, bytes) in &*FILES {
        let path = directory.join(name);
        let folder = path.parent().expect("a file is in a folder");
        private_file::make_folder(folder).expect("the home takes folders");
        private_file::replace(&path, bytes).expect("the home takes files");
    }
}

fn first_start() -> Vec<(PathBuf, Vec<u8>)> {
    let mut cluster = Cluster::start_in(CommandLine::default(), &[]);
    // The policies are published after the other built-in programs.
    cluster.until("the built-in programs are on the ledger", |cluster| {
        let (_, programs) = cluster.get("/api/v1/programs?kind=policy")?;
        let programs: Page<ProgramView> = serde_json::from_slice(&programs).ok()?;
        let is_stored = |program: &ProgramView| program.index.is_some();
        programs.items.iter().all(is_stored).then_some(())
    });
    cluster.coordinator.terminate();
    let ended = cluster.coordinator.until_ended();
    assert!(ended.success(), "{ended}: {}", cluster.log());
    let mut files = Vec::new();
    read_all(&cluster.coordinator.directory(), Path::new(""), &mut files);
    files.retain(|(name, _)| name != Path::new(COPY_MARK) && name != Path::new(RESERVE));
    files
}

/// Adds the files below `root`/`folder`, with their paths from `root` on.
fn read_all(root: &Path, folder: &Path, files: &mut Vec<(PathBuf, Vec<u8>)>) {
    for entry in fs::read_dir(root.join(folder)).expect("our own folder") {
        let entry = entry.expect("our own folder");
        let name = folder.join(entry.file_name());
        if entry.path().is_dir() {
            read_all(root, &name, files);
        } else {
            files.push((name, fs::read(entry.path()).expect("our own file")));
        }
    }
}
