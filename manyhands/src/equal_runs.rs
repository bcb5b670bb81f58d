//! What a command does if runs of a sweep should differ and are equal.

use crate::console::Console;
use crate::failure::{Exit, with_exit};
use anyhow::Result;
use submitter_core::equal_runs::EqualRuns;

/// Fails if the sandbox may be the cause, unless the user has added `--accept-doubt`.
pub(crate) fn check(
    found: Option<EqualRuns>,
    accepts_doubt: bool,
    console: &Console,
) -> Result<()> {
    let Some(equal) = found else {
        return Ok(());
    };

    let words = equal.words();
    if equal.is_doubt() && !accepts_doubt {
        let words = format!("{words} If they should be equal, add --accept-doubt");
        return Err(with_exit(Exit::Failed, words));
    }
    console.say(&format!("Warning: {words}"));
    Ok(())
}
