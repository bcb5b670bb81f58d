//! Features of the ledger that the first release does not know. A storage node lists those that it
//! knows in its status. The leader takes entries of a feature only once all storage nodes know it.

/// Source, Grant, and jobs over sources.
pub const SOURCES: &str = "sources";

/// Jobs that share results, Reuse, and standing jobs: StandingJob, Run and PublishedOutputs.
pub const REUSE: &str = "reuse";

/// Empty versions of sources, also as the outputs of a run.
pub const EMPTY: &str = "empty";

/// Jobs with files, more than 1 GiB of memory, and modules of more than 16 MiB.
pub const FILES: &str = "files";

/// Private sums: Study, Question and Total.
pub const SUMS: &str = "sums";

/// Jobs and standing jobs whose selection policy is a program.
pub const POLICIES: &str = "policies";

/// All features that this version knows.
pub const KNOWN: &[&str] = &[SOURCES, REUSE, EMPTY, FILES, SUMS, POLICIES];

/// The features that this version knows, as a status lists them.
pub fn known() -> Vec<String> {
    KNOWN.iter().map(|name| (*name).to_owned()).collect()
}
