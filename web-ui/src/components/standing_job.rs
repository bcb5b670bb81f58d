//! Parts of the pages about standing jobs.

mod action;
pub(crate) mod begin;
mod bounds;
pub(crate) mod list;
pub(crate) mod words;
