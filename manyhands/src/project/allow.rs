//! `project allow`: lets another site show a project's card, or takes that back.

use super::parse_name;
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::job_page::site_of;
use crate::print::plain;
use anyhow::Result;
use clap::Args;
use shared::api::embedding::{AllowOrigin, card_line, parse_origin};

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands project allow owls https://owls.example.org\n  \
    manyhands project allow owls https://owls.example.org --undo";

#[derive(Debug, Args)]
pub(crate) struct AllowArgs {
    /// Name of the project
    #[arg(value_parser = parse_name)]
    name: String,
    /// The site's scheme, host and port, without a path
    #[arg(value_parser = parse_origin)]
    origin: String,
    /// Take the permission back
    #[arg(long)]
    undo: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl AllowArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let name = &self.name;
        let origin = &self.origin;
        let session = self.coordinator.connect(console).await?;
        let request = AllowOrigin {
            origin: origin.clone(),
            allowed: !self.undo,
        };
        let project = session.client.allow_origin(name, &request).await?;

        session.print.show(&project, || {
            if self.undo {
                return format!("{origin} can no longer show or read project {name}");
            }
            let line = card_line(&site_of(&session.client), name, &plain(&project.title));
            format!("{origin} can now show project {name} with this line:\n{line}")
        })
    }
}
