//! Tests with real processes: a coordinator, volunteers on different networks, and a submitter with
//! the command line.

mod advice;
mod answers;
mod crashes;
mod emulated;
mod following;
mod frames;
mod guest_processes;
mod guests;
mod input_files;
mod input_from;
mod job_files;
mod large_source;
mod liars;
mod notices;
mod outages;
mod policies;
mod proxies;
mod published_results;
mod rerun;
pub(crate) mod restarts;
mod results;
mod sharing_guide;
mod shown_source;
mod sources;
pub(crate) mod staged;
mod standing;
mod streaming;
mod trust;
mod waiting;
mod wrong_result;
