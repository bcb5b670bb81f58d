//! Parts of the page of a job.

pub(crate) mod actions;
mod cancel;
mod chart;
pub(crate) mod checked;
pub(crate) mod details;
mod dispute;
pub(crate) mod dissent;
pub(crate) mod failures;
pub(crate) mod head;
pub(crate) mod help;
pub(crate) mod helpers;
pub(crate) mod invitation;
pub(crate) mod key_notice;
pub(crate) mod known;
pub(crate) mod other_key;
pub(crate) mod preview;
pub(crate) mod progress;
mod proof;
pub(crate) mod rerun;
pub(crate) mod result;
mod reused;
mod share;
mod spreadsheet;
mod table;
pub(crate) mod tasks;
mod visibility;
mod zip;
