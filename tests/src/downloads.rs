//! Folders for `serve --downloads`.

use std::fs;
use std::path::Path;
use std::process::Command;

/// The wheel for Linux in a folder of [`write_example`].
pub const WHEEL: &str = "manyhands_compute-0.4.0-py3-none-manylinux_2_28_x86_64.whl";
/// Its npm package.
pub const TARBALL: &str = "manyhands-compute-0.4.0.tgz";
/// All files in its list.
pub const NAMES: [&str; 5] = [
    "manyhands-0.4.0-x86_64-pc-windows-gnu.zip",
    "manyhands-0.4.0-x86_64-unknown-linux-gnu.tar.gz",
    "manyhands_compute-0.4.0-py3-none-win_amd64.whl",
    WHEEL,
    TARBALL,
];

/// Fills a folder with small files that are named as `cargo xtask dist` names its packages.
pub fn write_example(folder: &Path) {
    fs::create_dir_all(folder).expect("a folder");
    for name in NAMES {
        // The server reads each in several pieces.
        fs::write(folder.join(name), name.repeat(7_000)).expect("a file can be written");
    }
    write_checksums(folder, &NAMES);
}

/// Lets `sha256sum` write the folder's list of these files.
pub fn write_checksums(folder: &Path, names: &[&str]) {
    let mut sha256sum = Command::new("sha256sum");
    let ran = sha256sum.args(names).current_dir(folder).output();
    let ran = ran.expect("sha256sum starts");
    assert!(ran.status.success(), "{ran:?}");
    fs::write(folder.join("SHA256SUMS"), ran.stdout).expect("a file can be written");
}
