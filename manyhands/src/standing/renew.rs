//! `standing renew`: signs a standing job again, and ends the old one.

use super::bounds::BoundArgs;
use super::posted::show_posted;
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::failure::{Exit, usage, with_exit};
use crate::selection_policy::{ChosenPolicy, PolicyArg};
use crate::short_id::IdArg;
use crate::small_file;
use anyhow::Result;
use clap::Args;
use shared::ids::StandingJobId;
use std::path::PathBuf;
use submitter::standing_jobs::{RenewError, Renewal};

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands standing renew ID --until 2027-06-30\n  \
    manyhands standing renew ID --upgrade";

#[derive(Debug, Args)]
pub(crate) struct RenewArgs {
    /// ID of the standing job
    #[arg(value_name = "ID")]
    standing: IdArg<StandingJobId>,
    #[command(flatten)]
    bounds: BoundArgs,
    /// Use the newest version of the program, with the same arguments
    #[arg(long)]
    upgrade: bool,
    /// File that every task can read as /common [default: unchanged]
    #[arg(long, value_name = "FILE")]
    common: Option<PathBuf>,
    /// How volunteers are chosen, as for `job submit` [default: unchanged]
    #[arg(long)]
    policy: Option<PolicyArg>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl RenewArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let policy_file = PolicyArg::read(self.policy.as_ref(), console)?;
        let id = self.standing.resolve(&self.coordinator, console).await?;
        let session = self.coordinator.connect_to_post(console).await?;
        let client = &session.client;
        let mut renewal = Renewal::read(client, id).await.map_err(with_advice)?;
        if self.upgrade {
            renewal.upgrade(client).await.map_err(with_advice)?;
        }
        if let Some(path) = &self.common {
            let max = client.status().limits.chunk_bytes;
            let bytes = small_file::read_at_most(path, max, "this coordinator accepts no more")?;
            renewal.set_common(bytes.into());
        }
        let (newest, before) = (&renewal.newest.source, Some(&renewal.before));
        let bounds = self.bounds.resolve(client.status(), newest, before)?;
        let (given, job) = (
            (self.policy.as_ref(), policy_file.as_ref()),
            &renewal.before.job,
        );
        let chosen = Box::pin(ChosenPolicy::find(&session, given, &job.policy)).await?;
        chosen.tell_reach(&session, job.trust).await?;
        renewal.set_policy(chosen.policy);
        let (new, standing) = renewal.post(client, bounds).await.map_err(with_advice)?;
        show_posted(
            &session,
            &new,
            &standing,
            (&renewal.newest.source.name, &renewal.program),
        )
    }
}

/// The error with its exit code, and with what the user can do.
fn with_advice(error: RenewError) -> anyhow::Error {
    let words = error.to_string();
    match error {
        RenewError::Submit(error) => error.into(),
        RenewError::OtherKey(_) => with_exit(Exit::Auth, words),
        RenewError::Manifest { .. } => error.into(),
        RenewError::Split(_) | RenewError::CommonInFiles => usage(words),
        RenewError::ArgvMode { .. } | RenewError::Args { .. } | RenewError::Function(_) => {
            usage(format!("{words}; use job submit --standing"))
        }
        RenewError::OldGoesOn { old, error, .. } => anyhow::Error::new(*error).context(format!(
            "{words}; to end that: manyhands standing cancel {old}"
        )),
    }
}
