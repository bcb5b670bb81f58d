//! `source list`: the published sources.

use super::reader_keys::key;
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::job::verdict::marked;
use crate::owners::Owners;
use crate::print::{plain, size, time};
use crate::short_id::IdArg;
use anyhow::Result;
use clap::Args;
use shared::api::sources::SourceView;
use shared::ids::SubmitterKey;
use std::collections::BTreeSet;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands source list\n  \
    manyhands source list --search weather --json";

#[derive(Debug, Args)]
pub(crate) struct ListArgs {
    /// Only sources with this text in their name, title or description
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,
    /// Only sources of this key, given in full or by its first digits
    #[arg(long, value_name = "KEY", value_parser = key)]
    owner: Option<IdArg<SubmitterKey>>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl ListArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect(console).await?;
        let (client, search) = (&session.client, self.search.as_deref());
        let owner = match &self.owner {
            Some(IdArg::Whole(owner)) => Some(*owner),
            Some(beginning) => {
                let all = client.sources(None, None).await?;
                let owners: BTreeSet<_> = all.iter().map(|source| source.owner_key).collect();
                let list = "manyhands source list --json";
                Some(beginning.find_in(owners, "owner of data", list)?)
            }
            None => None,
        };
        let sources = client.sources(search, owner).await?;
        let owners = Owners::of_all(&session).await;
        session.print.show(&sources, || {
            let rows = sources.iter().map(|source| (source.owner_key, row(source)));
            let head = ["SOURCE", "SIZE", "PUBLISHED", "JOBS", "TITLE"];
            owners.table(&head, "TITLE", rows)
        })
    }
}

fn row(source: &SourceView) -> Vec<String> {
    let version = &source.version;
    let label = plain(&format!("{}@{}", version.name, version.version));
    vec![
        match source.verdict() {
            Some(verdict) => marked(label, &verdict),
            None => label,
        },
        size(version.bytes),
        time(version.published_at_ms),
        source.jobs.to_string(),
        plain(&version.title),
    ]
}
