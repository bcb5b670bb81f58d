//! Reads a file that must fit into memory, and refuses a larger one.

use crate::failure::{unreadable, usage};
use crate::progress::size;
use anyhow::{Context as _, Result};
use shared::guest::custom_sections::MAX_FILE_BYTES;
use shared::job::split::MAX_CHUNK_LIMIT;
use shared::program::local::LocalProgram;
use std::fs::File;
use std::io::Read as _;
use std::path::Path;

/// Reads a script, settings or the like. No coordinator accepts a larger script.
pub fn read(path: &Path) -> Result<Vec<u8>> {
    read_at_most(path, MAX_CHUNK_LIMIT, "is it the right file?")
}

/// Reads a file of up to `max` bytes. `advice` ends the error for a larger one.
pub fn read_at_most(path: &Path, max: u64, advice: &str) -> Result<Vec<u8>> {
    let failed = |error| unreadable(path, &error);
    let file = File::open(path).map_err(failed)?;
    if file.metadata().map_err(failed)?.len() <= max {
        // Pipes and devices state no length.
        let mut bytes = Vec::new();
        let read = file.take(max.saturating_add(1)).read_to_end(&mut bytes);
        if read.map_err(failed)? as u64 <= max {
            return Ok(bytes);
        }
    }
    let (path, max) = (path.display(), size(max));
    Err(usage(format!(
        "{path} is larger than the allowed {max}; {advice}"
    )))
}

/// Reads and checks a module. Without a `manifest` file, the module may contain its manifest.
pub fn read_module(path: &Path, manifest: Option<&Path>) -> Result<LocalProgram> {
    let ending = path.extension().and_then(|ending| ending.to_str());
    if matches!(ending, Some("js" | "mjs" | "ts" | "py")) {
        let path = path.display();
        return Err(usage(format!(
            "{path} is a function, not a WebAssembly program. Give it as: --function {path}"
        )));
    }
    let read = |path| read_at_most(path, MAX_FILE_BYTES as u64, "no module has a larger file");
    let module = read(path)?;
    let manifest = manifest.map(read).transpose()?;
    LocalProgram::new(module, manifest).with_context(|| path.display().to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_or_a_device_beyond_the_limit_is_refused() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, "four").unwrap();
        assert_eq!(read_at_most(file.path(), 4, "").unwrap(), b"four");
        for path in [file.path(), Path::new("/dev/zero")] {
            let error = read_at_most(path, 3, "cut it").unwrap_err().to_string();
            assert!(error.ends_with("the allowed 3 B; cut it"), "{error}");
        }
    }
}
