//! Compatibility with the released versions: their data, command line, API, frames and requests
//! keep working.

mod api;
mod archive;
mod commands;
pub(crate) mod data;
mod event_logs;
mod format_2;
mod format_3;
mod format_4;
mod format_5;
mod format_6;
mod frames;
mod json_fields;
mod mixed;
pub(crate) mod outcomes;
mod requests;
mod rewriter;
