//! `sum admit`, `sum invite` and `sum contributors`: who may contribute to a study.

use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::failure::usage;
use crate::print::{table, time};
use anyhow::Result;
use clap::Args;
use serde_json::json;
use shared::crypto::PublicKey as _;
use shared::ids::SubmitterKey;

pub(super) const ADMIT_EXAMPLES: &str = "Examples:\n  \
    manyhands sum admit wards KEY KEY\n  \
    manyhands sum admit wards KEY --take-back\n\n\
    A contributor prints its key with: manyhands key show";

#[derive(Debug, Args)]
pub(crate) struct AdmitArgs {
    /// Name of the study
    #[arg(value_parser = super::name)]
    study: String,
    /// Key of a contributor: 64 hex digits
    #[arg(required = true, value_name = "KEY")]
    keys: Vec<SubmitterKey>,
    /// Take the admission back; reports that the key has sent still count
    #[arg(long)]
    take_back: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl AdmitArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        if let Some(key) = self.keys.iter().find(|key| !key.is_acceptable()) {
            return Err(usage(format!("{key} is no key; is a digit wrong?")));
        }
        let session = self.coordinator.connect_to_post(console).await?;
        let (client, name) = (&session.client, &self.study);
        if self.take_back {
            client.remove_contributors(name, &self.keys).await?;
        } else {
            client
                .admit(&client.study(name, None).await?.rules, &self.keys)
                .await?;
        }
        let admitted = client.study(name, None).await?.view.admitted;
        session
            .print
            .show(&json!({ "study": name, "admitted": admitted }), || {
                format!("Admitted keys of {name}: {admitted}")
            })
    }
}

#[derive(Debug, Args)]
pub(crate) struct InviteArgs {
    /// Name of the study
    #[arg(value_parser = super::name)]
    study: String,
    /// Number of links
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    count: u32,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl InviteArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect_to_post(console).await?;
        let (client, name) = (&session.client, &self.study);
        let invitations = client
            .invite(&client.study(name, None).await?.rules, self.count)
            .await?;
        let url = client
            .status()
            .addresses
            .first()
            .cloned()
            .unwrap_or_else(|| client.address().text());
        let links = invitations
            .iter()
            .map(|invitation| (invitation.link(&url, name), invitation.key.submitter_key()));
        let value: Vec<_> = links
            .clone()
            .map(|(link, key)| json!({ "link": link, "key": key }))
            .collect();
        let text = || {
            links
                .map(|(link, key)| format!("{}\t{key}", crate::print::plain(&link)))
                .collect::<Vec<_>>()
                .join("\n")
        };
        session.print.show(&value, text)?;
        console.say("Give each link to one contributor. It is a secret, counts once for each question, and is not shown again. The key beside it takes it back: manyhands sum admit --take-back");
        Ok(())
    }
}

#[derive(Debug, Args)]
pub(crate) struct ContributorsArgs {
    /// Name of the study
    #[arg(value_parser = super::name)]
    study: String,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl ContributorsArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect_to_post(console).await?;
        let contributors = session.client.contributors(&self.study).await?;
        let rows = contributors
            .iter()
            .map(|one| vec![one.key.to_string(), time(one.admitted_at_ms)]);
        session.print.show(&contributors, || {
            table(&["KEY", "ADMITTED (UTC)"], &rows.collect::<Vec<_>>())
        })
    }
}
