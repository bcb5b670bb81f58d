//! Standard input.

use std::io::{self, Read as _};
use std::sync::OnceLock;

/// The engine keeps references to it until the program ends.
static TEXT: OnceLock<String> = OnceLock::new();

/// Reads all of it.
pub(crate) fn read() -> Result<&'static str, String> {
    let mut input = Vec::new();
    let read = io::stdin().lock().read_to_end(&mut input);
    read.map_err(|error| format!("cannot read the input: {error}"))?;
    Ok(TEXT.get_or_init(|| text(input)))
}

/// What [`read`] has returned. Empty before that.
pub(crate) fn kept() -> &'static str {
    TEXT.get().map_or("", String::as_str)
}

/// Bytes that are not UTF-8 become U+FFFD, as in browsers.
pub(crate) fn text(bytes: Vec<u8>) -> String {
    let text = String::from_utf8(bytes);
    text.unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned())
}

/// Copies it to stdout without keeping it in memory, where all results of a job may not fit.
/// Returns its length.
pub(crate) fn copy() -> Result<u64, String> {
    let copied = io::copy(&mut io::stdin().lock(), &mut io::stdout().lock());
    copied.map_err(|error| format!("cannot copy the results: {error}"))
}
