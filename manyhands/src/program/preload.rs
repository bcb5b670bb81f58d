//! `program preload`: sets or shows the programs that volunteers load before they get a task.

use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::print::{plain, size, table};
use anyhow::Result;
use clap::Args;
use shared::api::programs::SetPreloads;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands program preload python-numpy javascript\n  \
    manyhands program preload --none";

#[derive(Debug, Args)]
pub(crate) struct PreloadArgs {
    /// Up to four programs, which replace the list; needs an admin token [default: show the list]
    #[arg(value_name = "NAME[@VERSION]")]
    programs: Vec<String>,
    /// Empty the list
    #[arg(long, conflicts_with = "programs")]
    none: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl PreloadArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect(console).await?;
        let programs = self.programs.clone();
        let list = if programs.is_empty() && !self.none {
            session.client.preloads().await?
        } else {
            session
                .client
                .set_preloads(&SetPreloads { programs })
                .await?
        };
        for name in &list.withdrawn {
            console.say(&format!(
                "Warning: {} takes no jobs, and is skipped.",
                plain(name)
            ));
        }
        session.print.show(&list, || {
            if list.programs.is_empty() {
                return "volunteers preload no programs".to_owned();
            }
            let rows = list.programs.iter();
            let rows = rows.map(|one| vec![plain(&one.program), size(one.module_bytes)]);
            table(&["VOLUNTEERS PRELOAD", "SIZE"], rows)
        })
    }
}
