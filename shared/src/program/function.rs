//! Jobs of the user's own function: their split, and the args that tell the program about the job.
//!
//! A guest sees neither the split nor the seed of its job: its random bytes depend on its whole
//! task. So the submitter passes both as args.

use super::manifest::Manifest;
use super::{JAVASCRIPT, is_python};
use crate::job::Job;
use crate::job::split::SplitSpec;
use semver::Version;

/// Arg with the script, if the job has no common file. Version 1.0.0 has no other arg.
pub const CODE_ARG: &str = "code";
/// Args that follow from the job: its seed, whether its split is `csv`, and its kind of input.
pub const JOB_ARGS: [&str; 3] = ["seed", "table", "input"];
/// Arg that says how a function on values gets its input. Empty for a function on text.
pub const VALUES_ARG: &str = "values";
/// Numbers of a range for each task, unless the work is heavy. Each can give 256 bytes of output.
pub const RANGE_CHUNK: u64 = 1 << 16;

/// Split of tables, unless the user names another one.
pub const TABLE_SPLIT: SplitSpec = SplitSpec::Csv {
    size: 1 << 20,
    steady: false,
    count: None,
};

/// Whether this program runs functions.
pub fn runs_functions(manifest: &Manifest) -> bool {
    let has_code = manifest
        .args
        .first()
        .is_some_and(|arg| arg.name == CODE_ARG);
    has_code && (manifest.name == JAVASCRIPT || is_python(&manifest.name))
}

/// Whether this version of a program for functions takes no new jobs. Such versions cannot name the
/// entry point of a script, and give wrong values in cases that later ones refuse.
pub fn is_outdated(name: &str, version: &str) -> bool {
    let oldest = if is_python(name) {
        Version::new(2, 4, 0)
    } else {
        Version::new(1, 6, 0)
    };
    Version::parse(version).is_ok_and(|version| version < oldest)
}

/// Whether the job's function would take the header of each chunk for data, or data for a header.
pub fn mistakes_header(manifest: &Manifest, job: &Job, split: &SplitSpec) -> bool {
    let expects_header = job.args.iter().any(|arg| arg == b"table=true");
    let has_header = matches!(split, SplitSpec::Csv { .. });
    runs_functions(manifest) && manifest.splits.takes(split) && expects_header != has_header
}

/// Whether the job's program gets numbers. Its input may still be chunks, which list their ranges.
pub fn gets_numbers(manifest: &Manifest, job: &Job) -> bool {
    !manifest.splits.takes_data()
        || (runs_functions(manifest) && job.args.iter().any(|arg| arg == b"input=range"))
}

/// Whether a job with these args runs a function on values. Its outputs and its result are then
/// values too.
pub fn has_values(args: &[impl AsRef<[u8]>]) -> bool {
    let [code, _, _, _, values, ..] = args else {
        return false;
    };
    let form = values.as_ref().strip_prefix(b"values=");
    code.as_ref().starts_with(b"code=") && form.is_some_and(|form| !form.is_empty())
}
