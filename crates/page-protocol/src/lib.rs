//! Messages between pages and their workers. Neither the servers nor the command line depend on
//! this crate, so a change here does not recompile them.

#![forbid(unsafe_code)]

pub mod call;
pub mod curve;
pub mod ledger;
pub mod requests;
pub mod submit;
pub mod sum;
pub mod volunteer;
pub mod wire;
