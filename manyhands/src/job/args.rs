//! Options of the commands that need only a job.

use crate::coordinator_args::CoordinatorArgs;
use crate::short_id::IdArg;
use clap::Args;
use shared::ids::JobId;

#[derive(Debug, Args)]
pub(crate) struct JobArgs {
    /// ID of the job
    pub(super) job: IdArg<JobId>,
    #[command(flatten)]
    pub(super) coordinator: CoordinatorArgs,
}
