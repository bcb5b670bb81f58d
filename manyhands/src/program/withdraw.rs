//! `program withdraw`: withdraws a version, signed by its publisher or with an admin token.

use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::print::plain;
use anyhow::Result;
use clap::Args;
use shared::api::programs::WithdrawProgram;
use shared::crypto::codec::Canonical as _;
use shared::ledger::entry::withdraw::Withdraw;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands program withdraw wordcount@1.0.0 --reason \"it drops the last line\"";

#[derive(Debug, Args)]
pub(crate) struct WithdrawArgs {
    /// Published version of a program or selection policy
    #[arg(value_name = "NAME@VERSION", value_parser = version)]
    program: (String, String),
    /// Why it is withdrawn; everyone can read it on the ledger
    #[arg(long, value_name = "TEXT")]
    reason: String,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

fn version(text: &str) -> Result<(String, String), String> {
    let parts = text.split_once('@');
    let parts = parts.filter(|(name, version)| !name.is_empty() && !version.is_empty());
    let (name, version) = parts.ok_or("name the version too, such as wordcount@1.0.0")?;
    Ok((name.to_owned(), version.to_owned()))
}

impl WithdrawArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect_to_withdraw(console).await?;
        let client = &session.client;
        let (name, version) = self.program.clone();
        let reason = self.reason.clone();
        // A token means that an admin withdraws another user's program, without a signature.
        let key = client.key().filter(|_| !self.coordinator.has_token_file());
        let signature = key.map(|key| {
            let withdraw = Withdraw {
                name: name.clone(),
                version: version.clone(),
                reason: reason.clone(),
            };
            key.sign(&withdraw.encode(client.chain()))
        });
        let request = WithdrawProgram { reason, signature };
        let view = client.withdraw_program(&name, &version, &request).await?;
        session.print.show(&view, || {
            let program = plain(&format!("{}@{}", view.name, view.version));
            format!("{program} takes no new jobs; running jobs continue")
        })
    }
}
