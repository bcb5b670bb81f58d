//! Compatibility with the released version: its data, command line, API, frames and requests keep
//! working.

mod api;
mod commands;
mod data;
mod frames;
mod json_fields;
mod mixed;
mod outcomes;
mod requests;
mod rewriter;
