//! What lies between a guest program and its host (GUEST.md): which modules are accepted, how they
//! are rewritten, and the WASI functions that they call.
//!
//! Nothing here does I/O, reads a clock or draws randomness, as in `shared`, whose module `guest`
//! has all of this too. It is a crate of its own because it is optimised even in debug builds.

#![forbid(unsafe_code)]

pub mod crash;
pub mod custom_sections;
pub mod files;
pub mod module_check;
pub mod rewrite;
pub mod wasi;
