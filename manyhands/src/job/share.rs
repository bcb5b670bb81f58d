//! `job share`: prints a link with which others see a job and its result, or takes it back.

mod inputs;

use super::shared_outputs::say_what_readers_get;
use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, Session};
use crate::expiry::{days_parser, until};
use crate::job_page::{is_link, page_of};
use crate::short_id::IdArg;
use anyhow::Result;
use clap::Args;
use inputs::{ReadersArg, share_inputs};
use serde_json::json;
use shared::api::public::{InputReaders, JobLink, ShareJob};
use shared::ids::JobId;
use shared::job::Shown;

#[derive(Debug, Args)]
pub(crate) struct ShareArgs {
    /// ID of the job
    job: IdArg<JobId>,
    /// Revoke the link. It stops working, and sharing again creates a different one
    #[arg(long)]
    take_back: bool,
    /// End the access after this many days [default: no limit, or unchanged if the job is already
    /// shared]
    #[arg(long, value_name = "N", value_parser = days_parser(), conflicts_with = "take_back")]
    days: Option<u32>,
    /// Who else may read the job's inputs, to run its tasks or copy it
    #[arg(long, value_name = "READERS", conflicts_with = "take_back")]
    inputs: Option<ReadersArg>,
    /// Confirm --inputs; without this, it only lists what would become visible
    #[arg(long, requires = "inputs", conflicts_with = "take_back")]
    yes: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl ShareArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let job = self.job.resolve(&self.coordinator, console).await?;
        let session = if self.take_back || matches!(self.inputs, Some(ReadersArg::Nobody)) {
            self.coordinator.connect_to_withdraw(console).await?
        } else {
            self.coordinator.connect_as_submitter(console).await?
        };
        if let Some(readers) = self.inputs {
            return share_inputs(&session, job, readers, self.days, self.yes).await;
        }
        let client = &session.client;
        let shared = !self.take_back;
        let request = ShareJob {
            shared,
            expires_in_days: self.days,
        };
        let JobLink {
            link,
            expires_at_ms,
        } = client.share(job, &request).await?;
        let is_as_asked = match &link {
            Some(link) => shared && is_link(link),
            None => !shared,
        };
        if !is_as_asked {
            let reason = "the job's link is not as it was asked for";
            return Err(client.not_understood(reason).into());
        }
        if shared {
            let undo = format!("manyhands job share {job} --take-back");
            say_what_readers_get(&session, job, "People with the link", &undo).await;
        } else {
            say_what_stays_public(&session, job).await;
        }
        if expires_at_ms.is_some() {
            console.say(&format!("The link works{}.", until(expires_at_ms)));
        }
        let url = link
            .as_ref()
            .map(|link| format!("{}#{link}", page_of(client, job)));
        let answer =
            json!({ "job_id": job, "link": link, "url": url, "expires_at_ms": expires_at_ms });
        session.print.show(&answer, || {
            url.unwrap_or_else(|| format!("the link of job {job} no longer works"))
        })
    }
}

/// The link is already revoked, so a failed request here does not fail the command.
async fn say_what_stays_public(session: &Session, job: JobId) {
    let progress = session.client.progress(job).await;
    if progress.is_ok_and(|progress| progress.job.shown != Shown::Nothing) {
        session.console.say(&format!(
            "The job is still public. To end that: manyhands job publish {job} --show nothing"
        ));
    }
    let inputs = session.client.shared_inputs(job).await;
    if inputs.is_ok_and(|inputs| inputs.readers == InputReaders::Everybody) {
        session.console.say(&format!(
            "Everybody can still read its inputs. To end that: manyhands job share {job} --inputs nobody"
        ));
    }
}
