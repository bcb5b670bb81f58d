//! The pages, guides and programs that the binary carries. `cargo xtask build` puts pages and
//! programs into `embedded`; for `cargo install` the build script makes them.
//!
//! The command line passes them to the servers as values, so changing them recompiles no server.

pub mod builtin;
mod files;
#[cfg(feature = "pages")]
pub mod guides;
#[cfg(feature = "pages")]
pub mod web;
