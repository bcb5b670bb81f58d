//! `guest`: runs programs for the volunteer that started this process. Not for users.
//!
//! Programs are untrusted. If one breaks out of the engine, its process has no keys and can open no
//! files (`guest_runner::confinement`).

use anyhow::{Context as _, Result};
use clap::Args;

pub(super) const EXAMPLES: &str =
    "Examples:\n  manyhands guest    # a volunteer runs this automatically";

/// Requests come over stdin.
#[derive(Debug, Args)]
pub(super) struct GuestArgs {
    #[arg(long, hide = true)]
    lowest_priority: bool,
}

/// Main function of a guest process. The process must have no other thread.
pub(super) fn run(args: &GuestArgs) -> Result<()> {
    // Before the confinement, which forbids this.
    if args.lowest_priority {
        platform::priority::lower();
    }
    guest_runner::serve_requests().context("cannot run programs for another process")
}
