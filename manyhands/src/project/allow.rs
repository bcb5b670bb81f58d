//! `project allow`: lets another site show a project's card, or takes that back.

use super::ProjectArgs;
use crate::console::Console;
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
    #[command(flatten)]
    project: ProjectArgs,
    /// The site's scheme, host and port, such as `https://owls.example.org`
    #[arg(value_parser = parse_origin)]
    origin: String,
    /// Take the permission back
    #[arg(long)]
    undo: bool,
}

impl AllowArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let (name, origin) = (&self.project.name, &self.origin);
        let session = self.project.coordinator.connect(console).await?;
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
