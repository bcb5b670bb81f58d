//! `sum create` and `sum helpers`.

use super::{RETRY_TIME, function, rules_file, show};
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::engine_args::EngineArgs;
use crate::failure::usage;
use crate::print::{plain, table};
use anyhow::Result;
use clap::Args;
use private_sums::FunctionRun;
use std::path::PathBuf;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands sum create wards --rules wards.toml\n\n\
    wards.toml:\n  \
    title = \"Stays in our wards\"\n  \
    min_contributors = 3\n  \
    max_rows = 1000\n  \
    column = [\n    \
    { name = \"ward\", choices = [\"surgery\", \"children\"] },\n    \
    { name = \"stay\", min = 0, max = 365, decimals = 1 },\n  \
    ]\n\n\
    More settings: helper, collectors, every, epsilon, budget, anybody, max_bins,\n\
    group_by, exactly_one_row, share_total, statistics and function.\n\
    The rules go on the public ledger and never change.";

#[derive(Debug, Args)]
pub(crate) struct CreateArgs {
    /// Name of the study
    #[arg(value_parser = super::name)]
    study: String,
    /// TOML file with the rules
    #[arg(long, value_name = "FILE")]
    rules: PathBuf,
    #[command(flatten)]
    engine: EngineArgs,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl CreateArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let rules = rules_file::read(&self.rules, &self.study)?;
        for own in &rules.form.functions {
            let example = FunctionRun::example(&rules.form.columns);
            let output = function::map(&self.engine, &own.script, (&rules.form.columns, example))?;
            let checked = output.and_then(|output| FunctionRun::check_example(own, &output));
            checked.map_err(|problem| {
                usage(format!(
                    "{}, with a row of the largest values: {problem}\nNothing was created.",
                    own.name
                ))
            })?;
        }
        let mut session = self.coordinator.connect_to_post(console).await?;
        session.retry_for(RETRY_TIME);
        let has_options = !rules.form.options.is_default();
        let study = session.client.create_study(rules).await?;
        show::print(&session, &study, &[])?;
        if has_options {
            console.say("These rules need version 0.4.0 or later, at the second aggregator and at each contributor.");
        }
        let name = &self.study;
        if !study.rules.is_open {
            console.say(&format!("Next, admit contributors: manyhands sum invite {name}, or manyhands sum admit {name} KEY"));
        }
        Ok(())
    }
}

pub(super) async fn list_helpers(coordinator: &CoordinatorArgs, console: &Console) -> Result<()> {
    let session = coordinator.connect(console).await?;
    let helpers = session.client.helpers().await?;
    if helpers.is_empty() {
        console.say("No storage node serves as the second aggregator now. Its operator starts one with: manyhands storage --aggregator");
    }
    let rows = helpers.iter().map(|helper| {
        vec![
            plain(&helper.name),
            plain(&helper.url),
            helper.key.to_string(),
        ]
    });
    session
        .print
        .show(&helpers, || table(&["NAME", "ADDRESS", "ACK KEY"], rows))
}
