//! Checks a job against its program: the program must count fuel, and args and kind of input must
//! fit its manifest.

use super::super::ApiError;
use super::check::invalid;
use crate::store::ProgramRecord;
use shared::api::problem::ProblemCode;
use shared::guest::rewrite::{WITH_FILE_SYSTEM, WITH_HIGH_LIMITS};
use shared::job::whole_lines::has_whole_lines;
use shared::job::{ArgvMode, BASE_MEMORY_PAGES, Input, Job};
use shared::program::function::{mistakes_header, runs_functions};
use shared::program::manifest::Manifest;
use shared::source::Source;

/// Checks the job against the program's published manifest.
pub(super) fn check_against_manifest(program: &ProgramRecord, job: &Job) -> Result<(), ApiError> {
    if program.prog.rewriter == 0 {
        let detail = format!(
            "{}@{} was published before programs counted fuel, and takes no new jobs: publish it again under a new version",
            program.prog.name, program.prog.version
        );
        return Err(ApiError::field(ProblemCode::NotOffered, "/job", detail));
    }
    check_rewriter(program, job)?;
    let manifest = Manifest::parse(&program.manifest).map_err(ApiError::internal)?;
    if job.argv_mode != manifest.argv_mode {
        let word = |mode| match mode {
            ArgvMode::Staged => "staged (0)",
            ArgvMode::Plain => "plain (1)",
        };
        return Err(invalid(format!(
            "argv_mode is {}: {} takes {}",
            word(job.argv_mode),
            manifest.name,
            word(manifest.argv_mode)
        )));
    }
    check_input(&manifest, job)?;
    match job.argv_mode {
        ArgvMode::Plain => Ok(()),
        ArgvMode::Staged => check_args(&manifest, &job.args),
    }
}

/// Checks a job against the split of the version that it reads. Clients of format 2 see that
/// functions take tables, but do not tell them so.
pub(super) fn check_split(
    program: &ProgramRecord,
    job: &Job,
    version: &Source,
) -> Result<(), ApiError> {
    let manifest = Manifest::parse(&program.manifest).map_err(ApiError::internal)?;
    match version.split.parse() {
        Ok(split) if mistakes_header(&manifest, job, &split) => Err(invalid(format!(
            "{} is cut as {split}: a function needs the arg table=true with the split csv, and with no other; newer clients fill it in",
            version.label()
        ))),
        _ => Ok(()),
    }
}

/// A published module never changes, so it lacks what later versions of the rewriter allow.
fn check_rewriter(program: &ProgramRecord, job: &Job) -> Result<(), ApiError> {
    let prog = &program.prog;
    let lacks = if job.files && prog.rewriter < WITH_FILE_SYSTEM {
        "files"
    } else if job.limits.memory_pages > BASE_MEMORY_PAGES && prog.rewriter < WITH_HIGH_LIMITS {
        "more than 1 GiB of memory"
    } else {
        return Ok(());
    };
    let detail = format!(
        "{}@{} was published with an older release and cannot use {lacks}: publish it again with `manyhands program add`, with a new name or version in its `--manifest`",
        prog.name, prog.version
    );
    Err(ApiError::field(ProblemCode::NotOffered, "/job", detail))
}

fn check_input(manifest: &Manifest, job: &Job) -> Result<(), ApiError> {
    let fits = match job.input {
        Input::Range(_) => manifest.splits.takes_range(),
        // Lines may be the parts of a range.
        Input::Chunks => manifest.splits.takes_data() || has_whole_lines(job),
        Input::Source { .. } => manifest.splits.takes_data(),
        // The parent has the same program and was checked.
        Input::Subset { .. } => true,
    };
    if fits {
        return Ok(());
    }
    let accepted = manifest.splits.accepted.iter().map(|kind| kind.name());
    let accepted: Vec<_> = accepted.collect();
    Err(invalid(format!(
        "{} takes {} only",
        manifest.name,
        accepted.join(", ")
    )))
}

/// Args must be in the order of the schema and include the defaults, so that equal runs are equal
/// jobs.
fn check_args(manifest: &Manifest, given: &[Vec<u8>]) -> Result<(), ApiError> {
    let mut named = Vec::with_capacity(given.len());
    for arg in given {
        let text = String::from_utf8_lossy(arg);
        let (name, value) = text
            .split_once('=')
            .ok_or_else(|| invalid(format!("the arg {text:?} must read name=value")))?;
        named.push((name.to_owned(), value.to_owned()));
    }
    let args = manifest
        .args_from_named(&named)
        .map_err(|error| invalid(error.to_string()))?;
    // Clients that were written for earlier versions of these programs send one arg, or four.
    let is_earlier_form =
        runs_functions(manifest) && matches!(given.len(), 1 | 4) && args.starts_with(given);
    if args == given || is_earlier_form {
        return Ok(());
    }
    let texts = args
        .iter()
        .map(|arg| String::from_utf8_lossy(arg).into_owned());
    let texts: Vec<_> = texts.collect();
    Err(invalid(format!(
        "the args must be in the program's order with all defaults: {}",
        texts.join(" ")
    )))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_job_of_a_function_may_have_the_args_of_the_first_version() {
        let manifest = include_bytes!("../../../../programs/javascript/manifest.json");
        let mut manifest = Manifest::parse(manifest).unwrap();
        let args = [b"code=".to_vec()];
        assert!(check_args(&manifest, &args).is_ok());
        assert!(check_args(&manifest, &[]).is_err());
        manifest.name = "other".to_owned();
        assert!(check_args(&manifest, &args).is_err());
    }
}
