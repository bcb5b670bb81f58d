//! The submitter's side: builds jobs, and verifies and merges their results.

pub mod backing;
pub mod cause;
pub mod correction;
pub mod equal_runs;
pub mod event_stream;
pub mod folding;
pub mod hint;
pub mod job_files;
pub mod job_request;
pub mod job_results;
pub mod lost_files;
pub mod output_tree;
pub mod page_error;
pub mod placeholders;
pub mod raising;
pub mod reports;
pub mod rows;
pub mod sample;
pub mod sizing;
pub mod stall;
pub mod subset;
pub mod time_estimate;
pub mod time_taken;
pub mod upload_list;
pub mod values;
pub mod verified_job;
