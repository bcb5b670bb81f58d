//! How the program `javascript` is called for the function of a study.

use crate::draft::{EntryQuery, QueryEnd};
use private_sums::FunctionRun;
use shared::program::function::{VALUES_ARG, has_values};
use shared::program::manifest::Manifest;
use shared::sum::FileProblem;
use shared::sum::form::Column;
use submitter_core::values::ValueFormat;

/// A missing number that counts as 0 does no harm in a sum. Jobs do not have this arg.
const SUMMED_ARG: &[u8] = b"summed=true";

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
    args.insert(0, SUMMED_ARG.to_vec());
    Ok(args)
}

/// What a function's reduce stage has returned, as text.
pub fn result_text(args: &[Vec<u8>], output: &[u8]) -> String {
    let of_job: Vec<_> = args.iter().filter(|arg| *arg != SUMMED_ARG).collect();
    let text = has_values(&of_job).then(|| ValueFormat::Text.convert(output).ok());
    String::from_utf8_lossy(text.flatten().as_deref().unwrap_or(output)).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_result_of_a_function_on_values_is_shown_as_text() {
        let args = |values| {
            [
                "summed=true",
                "code=",
                "seed=",
                "table=true",
                "input=data",
                values,
            ]
            .map(Vec::from)
        };

        assert_eq!(result_text(&args("values=t"), b"\"high\"\n"), "high\n");
        assert_eq!(result_text(&args("values="), b"\"high\"\n"), "\"high\"\n");
    }
}
