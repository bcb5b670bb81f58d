//! Errors that carry an exit code of DESIGN.md section 7.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub enum Exit {
    Failed = 1,
    Usage = 2,
    NotFound = 3,
    Auth = 4,
    Conflict = 5,
    Unreachable = 6,
    VerificationFailed = 7,
    Lost = 8,
}

impl Exit {
    /// Name of the exit code in JSON errors.
    pub const fn kind(self) -> &'static str {
        match self {
            Self::Failed => "failed",
            Self::Usage => "usage",
            Self::NotFound => "not_found",
            Self::Auth => "auth",
            Self::Conflict => "conflict",
            Self::Unreachable => "unreachable",
            Self::VerificationFailed => "verification_failed",
            Self::Lost => "lost",
        }
    }
}

/// An error with its own exit code.
#[derive(Debug, thiserror::Error)]
#[error("{message}")]
pub struct CliError {
    pub exit: Exit,
    message: String,
}

/// An error in how the command was used: wrong options or unusable input.
pub fn usage(message: impl Into<String>) -> anyhow::Error {
    with_exit(Exit::Usage, message)
}

pub fn with_exit(exit: Exit, message: impl Into<String>) -> anyhow::Error {
    let message = message.into();
    CliError { exit, message }.into()
}

/// Error for a local file that cannot be read. Names the file.
pub fn unreadable(path: &std::path::Path, error: &std::io::Error) -> anyhow::Error {
    let exit = if platform::paths::is_missing(error) {
        Exit::NotFound
    } else {
        Exit::Failed
    };
    with_exit(exit, format!("{}: {error}", path.display()))
}

/// Joins an error and its causes in one line. Skips a cause that the text already contains, because
/// many errors quote their cause.
pub fn in_words(error: &anyhow::Error) -> String {
    let mut words = String::new();
    for cause in error.chain().map(ToString::to_string) {
        if words.is_empty() {
            words = cause;
        } else if !words.contains(&cause) {
            words = format!("{words}: {cause}");
        }
    }
    words
}

/// The exit code that [`with_exit`] has given to an error.
pub fn given_exit(error: &anyhow::Error) -> Exit {
    error
        .downcast_ref::<CliError>()
        .map_or(Exit::Failed, |error| error.exit)
}
