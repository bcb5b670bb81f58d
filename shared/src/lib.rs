//! Rules and types that all parts of Manyhands share, native and in the browser.
//!
//! Nothing here does I/O, reads a clock or draws randomness. Results depend only on the arguments,
//! so the coordinator, volunteers, submitters and the command line always agree.

#![forbid(unsafe_code)]

pub mod api;
pub mod crypto;
pub mod guest;
pub mod ids;
pub mod job;
pub mod ledger;
pub mod pixels;
pub mod program;
pub mod selection;
pub mod source;
pub mod standing_job;
pub mod sum;
pub mod text;
pub mod volunteer;
pub mod vote;

#[cfg(test)]
mod vectors;
