//! The options of every command that reads results.

use crate::engine_args::EngineArgs;
use clap::Args;
use submitter::reader::Accept;
use submitter_core::sample::Recompute;

#[derive(Debug, Clone, Args)]
pub(crate) struct CheckArgs {
    /// Recompute this many randomly chosen tasks on this machine, and wait for them: a number, all,
    /// or 0 for none [default: 5% of the tasks, from 1 to 300, as far as time allows]
    #[arg(long, value_name = "N")]
    pub(crate) recompute: Option<Recompute>,
    /// Use a result or an input even if it is in doubt or wrong, and do not wait for its repair. A
    /// difference that this command finds still fails it
    #[arg(long)]
    pub(crate) accept_doubt: bool,
    #[command(flatten)]
    pub(crate) engine: EngineArgs,
}

impl CheckArgs {
    pub(crate) const fn accept(&self) -> Accept {
        Accept::of_flag(self.accept_doubt)
    }
}
