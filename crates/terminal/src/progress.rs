//! Progress bars, which are hidden unless stderr is a terminal, and sizes in their units.

use crate::console::Console;
use indicatif::{ProgressBar, ProgressStyle};
use std::io::{IsTerminal as _, stderr};

const BYTES: &str = "{msg:10} {bar:32} {bytes}/{total_bytes} {binary_bytes_per_sec}";
const FILES: &str = "{msg:10} {bar:32} {pos}/{len} files {elapsed}";
const TASKS: &str = "{msg:10} {bar:32} {pos}/{len} tasks {elapsed} {prefix}";

fn bar(console: &Console, template: &str, message: &'static str, len: u64) -> ProgressBar {
    if !stderr().is_terminal() {
        return ProgressBar::hidden();
    }
    let style =
        ProgressStyle::with_template(template).expect("the templates above are well formed");
    let bar = console.bars().add(ProgressBar::new(len));
    bar.set_style(style);
    bar.set_message(message);
    bar
}

/// Progress of work on so many bytes.
pub fn byte_bar(console: &Console, message: &'static str, bytes: u64) -> ProgressBar {
    bar(console, BYTES, message, bytes)
}

/// Progress of work on so many files.
pub fn file_bar(console: &Console, message: &'static str, files: usize) -> ProgressBar {
    bar(console, FILES, message, files as u64)
}

/// Progress of work on so many tasks. Its prefix is a status, shown at the end of the line.
pub fn task_bar(console: &Console, message: &'static str, tasks: u32) -> ProgressBar {
    bar(console, TASKS, message, tasks.into())
}

/// A size in bytes as text, such as `1.5 MiB`.
pub fn size(bytes: u64) -> String {
    indicatif::BinaryBytes(bytes).to_string()
}
