//! Files of tests: writes scripts, and searches and measures what servers have written.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Writes a script that can be executed at once.
///
/// A shell writes it. If this process did, a child that another test starts just then would have
/// the file open until its own `exec`, and the script could not start (`ETXTBSY` in execve(2)).
pub fn write_script(path: &Path, script: &str) {
    let folder = path.parent().expect("a script lies in a folder");
    fs::create_dir_all(folder).expect("the test's folder is writable");
    let mut shell = Command::new("sh");
    shell.args(["-c", r#"printf %s "$1" > "$2" && chmod 755 "$2""#, "sh"]);
    let status = shell.arg(script).arg(path).status();
    let is_written = status.expect("there is a shell").success();
    assert!(is_written, "cannot write {}", path.display());
}

/// All files in a folder and below it. A running server may delete some of them at any time.
pub fn files_below(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let below = |path: PathBuf| {
        if path.is_dir() {
            files_below(&path)
        } else {
            vec![path]
        }
    };
    entries.flat_map(|entry| below(entry.path())).collect()
}

/// The size of those files together.
pub fn bytes_below(folder: &Path) -> u64 {
    let files = files_below(folder).into_iter();
    files
        .filter_map(|file| Some(file.metadata().ok()?.len()))
        .sum()
}

/// Those of them that contain this text.
pub fn files_with(folder: &Path, text: &str) -> Vec<PathBuf> {
    files_with_bytes(folder, text.as_bytes())
}

/// Those of them that contain these bytes.
pub fn files_with_bytes(folder: &Path, bytes: &[u8]) -> Vec<PathBuf> {
    let has_them = |file: &PathBuf| {
        let content = fs::read(file).unwrap_or_default();
        memchr::memmem::find(&content, bytes).is_some()
    };
    files_below(folder).into_iter().filter(has_them).collect()
}
