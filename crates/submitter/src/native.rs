//! The command line's side of the client: HTTP by reqwest, files, and guests on this machine.

pub(crate) mod cached_module;
pub mod connection;
pub mod disproof_files;
mod entry_query;
pub mod exported;
pub mod guest_reducer;
pub mod input_chunks;
pub mod input_files;
pub mod job_files;
pub mod kept_sample;
pub mod key_store;
pub mod ledger;
pub mod local_trial;
pub mod output_file;
mod program_files;
pub mod source_data;
pub mod spool;
pub mod submission;
pub mod this_machine;
