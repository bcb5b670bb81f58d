//! Everything that a page can ask its submitter worker, by subject. To add a request, declare its
//! type here, and write its handler in the module of the same name in
//! `browser-worker/src/submitter/session/`.
//!
//! Names of requests must be unique across these modules.

pub mod account;
pub mod data;
pub mod form;
pub mod job;
pub mod ledger;
pub mod policies;
pub mod projects;
pub mod secrets;
pub mod sums;
pub mod tools;
