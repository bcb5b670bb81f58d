//! Whether a published program can run in a job with files.

use shared::guest::rewrite::WITH_FILE_SYSTEM;

/// Holds `NAME@VERSION`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "{0} was published with an older release and takes no files or sweeps; publish it again under a higher version, or use its .wasm file"
)]
pub struct TakesNoFiles(String);

/// Fails unless the program `name`, which this version of the rewriter has prepared, takes files.
pub fn check_takes_files(name: &str, rewriter: u16) -> Result<(), TakesNoFiles> {
    if rewriter < WITH_FILE_SYSTEM {
        return Err(TakesNoFiles(name.to_owned()));
    }
    Ok(())
}
