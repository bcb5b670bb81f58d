//! Whether a job may use `WebAssembly`, so that its submitter must allow loading code.
//!
//! A run cannot tell, because a function may load a module only for some inputs. So this looks at all
//! code that the job can reach.

use super::NAME;
use std::fs;
use std::path::Path;

pub(crate) fn is_needed(script: &str) -> bool {
    script.contains(NAME) || is_needed_by(Path::new("/"))
}

/// Looks at a file of the job, or at all those in a folder.
fn is_needed_by(path: &Path) -> bool {
    if let Ok(entries) = fs::read_dir(path) {
        return entries.flatten().any(|entry| is_needed_by(&entry.path()));
    }
    match path.extension().and_then(|extension| extension.to_str()) {
        Some("wasm") => true,
        Some("js" | "mjs" | "cjs") => {
            fs::read_to_string(path).is_ok_and(|code| code.contains(NAME))
        }
        _ => false,
    }
}
