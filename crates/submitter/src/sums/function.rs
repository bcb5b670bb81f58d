//! How the program `javascript` is called for the function of a study.

use private_sums::FunctionRun;
use shared::program::function::{VALUES_ARG, has_values};
use shared::program::manifest::Manifest;
use shared::sum::FileProblem;
use shared::sum::form::Column;
use submitter_core::function::FunctionNeeds;
use submitter_core::values::ValueFormat;

/// The args with which the program `javascript` runs `script` on an `input` with these columns.
/// The stage `reduce` needs neither.
pub fn args(
    manifest: &Manifest,
    script: &str,
    (columns, input): (&[Column], &[u8]),
) -> Result<Vec<Vec<u8>>, FileProblem> {
    let mut named = vec![("table".to_owned(), "true".to_owned())];
    let args = manifest.args_from_named(&named);
    let args = args.map_err(|error| FileProblem::Function(error.to_string()))?;
    if !FunctionNeeds::of(manifest, &args, Some(script.as_bytes())).gets_values() {
        return Ok(args);
    }
    named.push((
        VALUES_ARG.to_owned(),
        FunctionRun::schema(columns, input).to_string(),
    ));
    let args = manifest.args_from_named(&named);
    args.map_err(|error| FileProblem::Function(error.to_string()))
}

/// What a function's reduce stage has returned, as text.
pub fn result_text(args: &[Vec<u8>], output: &[u8]) -> String {
    let text = has_values(args).then(|| ValueFormat::Text.convert(output).ok());
    String::from_utf8_lossy(text.flatten().as_deref().unwrap_or(output)).into_owned()
}
