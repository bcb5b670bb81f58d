//! Submitter's client: connects to a coordinator, submits jobs, verifies the results and reduces
//! them. The command line and the browser's submitter worker share it.
//!
//! The coordinator is not trusted. Certificates, leaves and outputs are checked against what the
//! submitter signed (DESIGN.md section 8, rules 5 and 6).
//!
//! Requests, sandboxes, files and the pinned ledger differ between the two. They are behind
//! [`transport::Transport`], [`input::InputFile`], [`trial::Sandbox`], [`collection::Host`],
//! [`reduction::Reducer`], [`reader::Machine`] and [`job_proof::PinnedLog`], whose native
//! implementations are in `native`.

pub mod call;
pub mod client;
pub mod collection;
pub mod correction;
mod doubts;
pub mod draft;
pub mod error;
pub mod events;
pub mod following;
pub mod input;
pub mod job_proof;
pub mod log;
#[cfg(not(target_family = "wasm"))]
mod native;
mod operations;
pub mod policy;
pub mod program_of;
mod projects;
pub mod public;
pub mod publication;
pub mod reader;
pub mod recovery;
pub mod reduction;
mod request_sender;
pub mod rerun;
pub mod routes;
#[cfg(test)]
mod scripted;
pub mod sources;
pub mod spreadsheet;
pub mod standing_jobs;
pub mod sums;
pub mod transport;
pub mod trial;
pub mod upload;

#[cfg(not(target_family = "wasm"))]
pub use native::{
    connection, disproof_files, exported, guest_reducer, input_chunks, input_files, job_files,
    kept_sample, key_store, ledger, local_trial, output_file, source_data, spool, submission,
    this_machine,
};
