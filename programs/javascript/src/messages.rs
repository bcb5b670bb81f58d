//! Errors and warnings with their place in the input. A program does not know where its task begins
//! in the whole input: the submitter translates "line N of this task's input".

use std::cell::{Cell, RefCell};

/// Characters of a line in messages.
const SHOWN_CHARS: usize = 80;
/// Warnings of one run. Volunteers send only the last 4 KiB of stderr.
const MAX_WARNINGS: usize = 5;

/// Warnings are written at the end, so that the notes of a script do not displace them.
#[derive(Default)]
pub(crate) struct Warnings {
    /// Line for which the script is called now.
    pub(crate) line: Cell<Option<usize>>,
    /// Set while the script is called only for a check. Its notes are dropped too.
    pub(crate) is_muted: Cell<bool>,
    /// Each warning once, with the first line that caused it.
    list: RefCell<Vec<(String, Option<usize>)>>,
}

impl Warnings {
    pub(crate) fn muted() -> Self {
        let warnings = Self::default();
        warnings.is_muted.set(true);
        warnings
    }

    pub(crate) fn add(&self, warning: String) {
        if self.is_muted.get() {
            return;
        }
        let mut list = self.list.borrow_mut();
        if list.len() < MAX_WARNINGS && list.iter().all(|(known, _)| *known != warning) {
            list.push((warning, self.line.get()));
        }
    }

    /// Writes what the script has logged.
    pub(crate) fn note(&self, text: &str) {
        if !self.is_muted.get() {
            eprintln!("{text}");
        }
    }

    /// Writes them to stderr. After a failure, only the error names a line.
    pub(crate) fn write(&self, has_failed: bool) {
        for (warning, line) in self.list.take() {
            match line.filter(|_| !has_failed) {
                Some(line) => eprintln!("Warning: line {line} of this task's input: {warning}"),
                None => eprintln!("Warning: {warning}"),
            }
        }
    }
}

/// The error for a line with this text.
pub(crate) fn in_line(line: usize, text: &str, problem: &str) -> String {
    let shown = shortened(text);
    format!("line {line} of this task's input: {problem}\nThis line is: {shown}")
}

/// The beginning of a text, in one line.
pub(crate) fn shortened(text: &str) -> String {
    let first = text.lines().next().unwrap_or_default();
    let shown: String = first.chars().take(SHOWN_CHARS).collect();
    let more = if shown.len() < text.len() { "…" } else { "" };
    shown + more
}
