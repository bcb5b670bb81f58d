//! The name of a source as an argument.

use shared::program::is_program_name;

/// Reads the name of a source, without a version.
pub(crate) fn parse(text: &str) -> Result<String, String> {
    if is_program_name(text) {
        return Ok(text.to_owned());
    }
    Err("a name is 2 to 40 of a-z, 0-9 and -, and begins with a letter".to_owned())
}
