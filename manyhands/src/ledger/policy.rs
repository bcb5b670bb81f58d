//! `ledger policy`: prints the current policy or the pinned one, or changes the current one.

use super::place::LedgerSourceArgs;
use super::storage_nodes::StorageNodesCommand;
use crate::console::Console;
use crate::failure::{Exit, with_exit};
use crate::print::{plain, plain_lines};
use anyhow::Result;
use clap::Args;
use platform::clock::Clock;
use serde_json::{Value, json};
use shared::ids::ChainId;
use shared::ledger::log::policy_text::QuorumPolicy;
use submitter::ledger::error::LedgerError;
use submitter::ledger::reader;
use submitter::ledger::source::LogSource;
use submitter::log::head;

#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(crate) struct PolicyArgs {
    #[command(subcommand)]
    change: Option<StorageNodesCommand>,
    /// Print the pinned policy instead, which was saved when you first used this ledger; you need
    /// it to verify your proofs
    #[arg(long)]
    pinned: bool,
    #[command(flatten)]
    place: LedgerSourceArgs,
}

impl PolicyArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        if let Some(change) = &self.change {
            return change.run(console).await;
        }
        let source = self.place.source(console)?;
        if self.pinned {
            return self.show_pinned(&source).await;
        }
        // Without a kept head: the policy in force counts here, and not the pinned one.
        let reading = head::accept_newest(&source, None, Clock::System.now());
        let (note, newest) = reading.await.map_err(LedgerError::from)?;
        let text = newest.pinned.first_policy();
        let chain = ChainId::of_origin(newest.policy.origin());
        if let Some(known) = self.place.known()?.ledger(chain)?
            && known.first_policy() != text
        {
            console.say(
                "The policy has changed since your first visit. `ledger verify` checks that the old policy certified the new one, and \
                 --pinned prints the old one.",
            );
        }
        let size = newest.certified.checkpoint.size;
        let json = as_json(text, &newest.policy, Some(size));
        self.place.print().show(&json, || plain_lines(text))?;
        // This comes last, so that the policy of a rewritten ledger can still be read.
        self.place.compare(&source, &note).await
    }

    /// Prints the policy that this user has pinned for the ledger of `source`.
    async fn show_pinned(&self, source: &LogSource) -> Result<()> {
        let (_, checkpoint) = reader::newest(source).await?;
        let chain = ChainId::of_origin(&checkpoint.origin);
        let Some(known) = self.place.known()?.ledger(chain)? else {
            let words = format!(
                "you have not visited the ledger {} yet, so no policy is pinned: verify it with `ledger verify`, or get a result",
                plain(&checkpoint.origin)
            );
            return Err(with_exit(Exit::NotFound, words));
        };
        let text = known.first_policy();
        let policy = QuorumPolicy::parse(text);
        let policy = policy.map_err(|error| LedgerError::broken("policy_text", error))?;
        let json = as_json(text, &policy, None);
        self.place.print().show(&json, || plain_lines(text))
    }
}

/// `certified_size` is the size of the newest checkpoint, if this policy certifies it.
fn as_json(text: &str, policy: &QuorumPolicy, certified_size: Option<u64>) -> Value {
    json!({
        "origin": policy.origin(),
        "chain_id": ChainId::of_origin(policy.origin()),
        "policy": text,
        "threshold": policy.threshold(),
        "members": policy.witnesses().iter().map(|one| &one.name).collect::<Vec<_>>(),
        "certified_size": certified_size,
    })
}
