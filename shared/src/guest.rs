//! Guests: how programs are checked, rewritten and run (GUEST.md).

pub mod argv;
pub mod exit_codes;
pub mod halt;

pub use guest_abi::{crash, custom_sections, files, module_check, rewrite, wasi};
