//! Submitter's rules for a job with files: the paths that tasks see, and what the server and the
//! program must support.

use shared::api::programs::ProgramView;
use shared::api::status::Status;
use shared::guest::rewrite::WITH_FILE_SYSTEM;

/// Why a job with files cannot be posted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Unsupported {
    #[error(
        "this coordinator takes no jobs with files or sweeps, because it is of an older release; ask its operator to upgrade"
    )]
    Server,
    /// Holds `NAME@VERSION`.
    #[error(
        "{0} was published with an older release and takes no files or sweeps; publish it again under a higher version, or use its .wasm file"
    )]
    Program(String),
}

/// Fails unless the coordinator knows jobs with files. If a storage node does not, the
/// coordinator refuses the job and names that node.
pub fn check_server(status: &Status) -> Result<(), Unsupported> {
    if status.limits.files_bytes > 0 {
        return Ok(());
    }
    Err(Unsupported::Server)
}

/// Fails unless this program can run in a job with files on this server.
pub fn check_support(status: &Status, program: &ProgramView) -> Result<(), Unsupported> {
    check_server(status)?;
    if program.rewriter >= WITH_FILE_SYSTEM {
        return Ok(());
    }
    let ProgramView { name, version, .. } = program;
    Err(Unsupported::Program(format!("{name}@{version}")))
}
