//! A small disk that a test fills.

use std::fs::File;
use std::io::{ErrorKind, Write as _};
use std::path::{Path, PathBuf};
use std::process::Command;

/// 64 MiB in memory, unmounted when it is dropped.
#[derive(Debug)]
pub struct SmallDisk(PathBuf);

impl SmallDisk {
    /// Mounts it at an existing directory.
    /// Mark the test with `#[ignore = "needs the right to mount"]`.
    pub fn mount(at: &Path) -> Self {
        let mounted = Command::new("mount")
            .args(["-t", "tmpfs", "-o", "size=64m", "tmpfs"])
            .arg(at)
            .output()
            .expect("mount starts");
        let errors = String::from_utf8_lossy(&mounted.stderr);
        assert!(mounted.status.success(), "run this test as root: {errors}");
        Self(at.to_owned())
    }

    /// Writes a file until there is no room for one more byte.
    pub fn fill(&self) {
        let mut file = File::create(self.backup()).expect("there is room for a file");
        for size in [1 << 16, 1] {
            let piece = vec![0; size];
            loop {
                match file.write_all(&piece) {
                    Ok(()) => {}
                    Err(error) if error.kind() == ErrorKind::StorageFull => break,
                    Err(error) => panic!("{error}"),
                }
            }
        }
    }

    /// Deletes that file.
    pub fn make_room(&self) {
        std::fs::remove_file(self.backup()).expect("it is there");
    }

    fn backup(&self) -> PathBuf {
        self.0.join("backup.tar")
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        // Processes that end later may still use it: it goes when the last of them has ended.
        let _ = Command::new("umount").arg("--lazy").arg(&self.0).status();
    }
}
