//! How the program `javascript` is called for the function of a study.

use crate::draft::{EntryQuery, QueryEnd};
use private_sums::FunctionRun;
use shared::program::function::{VALUES_ARG, has_values};
use shared::program::manifest::Manifest;
use shared::sum::FileProblem;
use shared::sum::form::Column;
use submitter_core::values::ValueFormat;

/// The run that finds the entry point of the script, which is its common file.
pub fn entry_query() -> EntryQuery {
    EntryQuery::new(&[], FunctionRun::LIMITS)
}

/// The args with which the program `javascript` runs the script on an `input` with these columns.
/// The stage `reduce` needs neither. `loaded` is the end of [`entry_query`].
pub fn args(
    manifest: &Manifest,
    loaded: &QueryEnd,
    (columns, input): (&[Column], &[u8]),
) -> Result<Vec<Vec<u8>>, FileProblem> {
    // If the script has not loaded, the next run fails in the same way, and its error is shown.
    let entry_point = loaded.entry_point().unwrap_or_default();

    let mut named = vec![("table".to_owned(), "true".to_owned())];
    if entry_point.gets_values() {
        named.push((
            VALUES_ARG.to_owned(),
            FunctionRun::schema(columns, input).to_string(),
        ));
    }
    let args = manifest.args_from_named(&named);
    let mut args = args.map_err(|error| FileProblem::Function(error.to_string()))?;
    // A missing number that counts as 0 does no harm in a sum. Jobs do not have this arg.
    args.push(b"summed=true".to_vec());
    Ok(args)
}

/// What a function's reduce stage has returned, as text.
pub fn result_text(args: &[Vec<u8>], output: &[u8]) -> String {
    let text = has_values(args).then(|| ValueFormat::Text.convert(output).ok());
    String::from_utf8_lossy(text.flatten().as_deref().unwrap_or(output)).into_owned()
}
