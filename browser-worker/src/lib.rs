//! Web workers of the browser. Each binary in `src/bin` is one kind of worker (ADR 7).
//!
//! `supervisor` is the volunteer node, `submitter` works for the job and ledger pages. Both run
//! guests in `sandbox` workers, which have no network and no keys (GUEST.md section 4). `checker`
//! validates programs, `verifier` verifies signatures, `spreadsheet` writes workbooks. The rules
//! themselves are in `shared`.

pub mod cache;
pub mod checker;
pub mod clock;
pub mod database;
pub mod entropy;
pub mod fetch;
pub mod helper_worker;
pub mod keys;
pub mod ledger;
mod locks;
mod module_cache;
pub mod program;
pub mod run_request;
pub mod sandbox;
pub mod sandbox_worker;
pub mod spreadsheet;
pub mod submitter;
pub mod supervisor;
mod transport;
pub mod verifier;
pub mod verifier_worker;
pub mod wasi_bridge;
mod worker_files;
