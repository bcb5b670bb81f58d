//! What the submitter computes without I/O: it cuts and surveys inputs, sizes tasks, and joins and
//! formats results.
//!
//! The command line, the pages and their workers share this crate. Servers need none of it.

#![forbid(unsafe_code)]

pub mod cause;
pub mod compiling;
pub mod equal_runs;
pub mod event_stream;
pub mod failure_counts;
pub mod figures;
pub mod folding;
pub mod function;
pub mod hint;
pub mod input;
pub mod job_files;
pub mod job_request;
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
pub mod sweep;
pub mod table_text;
pub mod time_estimate;
pub mod time_taken;
pub mod upload_list;
pub mod values;
