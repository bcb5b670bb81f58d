//! Whole jobs with real processes: a coordinator on SQLite, native volunteers, liars among them, and
//! a submitter with the command line.

mod answers;
pub(crate) mod auto_rerun;
mod before_block;
pub(crate) mod campaign;
mod compiling;
mod compute_here;
mod findings;
mod guests;
mod input_from;
pub(crate) mod job_files;
mod liars;
mod pool;
mod reading_doubts;
pub(crate) mod recompute;
mod requests;
mod rerun;
mod results;
mod secrets;
mod signed;
pub(crate) mod staged;
mod streaming;
mod values;
pub(crate) mod verdicts;
