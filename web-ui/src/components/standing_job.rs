//! Parts of the pages about standing jobs.

pub(crate) mod begin;
mod bounds;
pub(crate) mod list;
pub(crate) mod words;
