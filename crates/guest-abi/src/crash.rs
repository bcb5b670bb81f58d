//! Which function of a crash to show, alike on the command line and on the pages.

/// Names of templates can fill a screen.
pub const MAX_NAME_CHARS: usize = 160;

/// Beginnings of the names of library functions that only carry out an abort or a throw.
const LIBRARY_PREFIXES: [&str; 11] = [
    "_",
    "abort_message",
    "demangling_terminate_handler",
    "std::",
    "core::",
    "alloc::",
    "panic_abort::",
    "rust_panic",
    "rust_begin_unwind",
    "<std::",
    "<core::",
];

/// Whether a function only carries out an abort or a throw, so that its caller is the one to show.
pub fn only_aborts(name: &str) -> bool {
    name == "abort" || LIBRARY_PREFIXES.iter().any(|start| name.starts_with(start))
}
