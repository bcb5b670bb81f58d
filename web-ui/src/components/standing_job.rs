//! Parts of the pages about standing jobs.

mod action;
pub(crate) mod begin;
mod bounds;
pub(crate) mod list;
mod own_jobs;
mod renew;
pub(crate) mod words;
