//! `key` commands: the user's submitter key, and the keys that may post jobs.

use super::console::Console;
use super::coordinator_args::CoordinatorArgs;
use super::failure::{Exit, unreadable, with_exit};
use super::print::{plain, table, time};
use super::short_id::{IdArg, IdColumn};
use anyhow::{Context as _, Result};
use clap::{Args, Subcommand};
use platform::private_file;
use serde_json::json;
use shared::api::keys::ApproveKey;
use shared::crypto::key_file::{self, KeyRole};
use shared::ids::SubmitterKey;
use std::path::PathBuf;
use submitter::key_store;

#[derive(Debug, Subcommand)]
pub(super) enum KeyCommand {
    /// Show your public key; creates the key on first use
    #[command(
        before_help = "Examples:\n  manyhands key show\n  manyhands key show --key work.key --json"
    )]
    Show(ShowArgs),
    /// Import a key file, for example one saved by the web page
    #[command(before_help = "Examples:\n  manyhands key import saved-by-the-page.json")]
    Import(ImportArgs),
    /// Export your key to a new file, as a backup or for the web page
    #[command(before_help = "Examples:\n  manyhands key export backup.json")]
    Export(ExportArgs),
    /// Allow a submitter key to post jobs on a coordinator with --submitters approved
    #[command(
        before_help = "Examples:\n  manyhands key approve 1f2e…64 hex digits --note \"Ann, lab 3\""
    )]
    Approve(ApproveArgs),
    /// Revoke the approval of a key; its running jobs continue
    #[command(before_help = "Examples:\n  manyhands key list\n  manyhands key revoke 1f2e3d4c")]
    Revoke(RevokeArgs),
    /// List approved keys
    #[command(before_help = "Examples:\n  manyhands key list")]
    List(ListArgs),
}

#[derive(Debug, Args)]
pub(super) struct ShowArgs {
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(super) struct ImportArgs {
    /// Key file to import
    file: PathBuf,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(super) struct ExportArgs {
    /// New file for the key; only you can read it
    file: PathBuf,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(super) struct ApproveArgs {
    /// Public key, 64 hex digits, as printed by `key show`
    public_key: SubmitterKey,
    /// Note, such as the name of the key's owner
    #[arg(long, default_value = "", hide_default_value = true)]
    note: String,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(super) struct RevokeArgs {
    /// Approved key, or its first digits, as listed by `key list`
    public_key: IdArg<SubmitterKey>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(super) struct ListArgs {
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl KeyCommand {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        match self {
            Self::Show(args) => show(args),
            Self::Import(args) => import(args),
            Self::Export(args) => export(args),
            Self::Approve(args) => approve(args, console).await,
            Self::Revoke(args) => revoke(args, console).await,
            Self::List(args) => list(args, console).await,
        }
    }
}

fn show(args: &ShowArgs) -> Result<()> {
    let key = args.coordinator.own_key()?.submitter_key();
    let path = args.coordinator.key_path()?;
    let value = json!({ "public_key": key, "file": path });
    args.coordinator.print().show(&value, || key.to_string())
}

fn import(args: &ImportArgs) -> Result<()> {
    if !args.file.exists() {
        let missing = std::io::Error::from(std::io::ErrorKind::NotFound);
        return Err(unreadable(&args.file, &missing));
    }
    let key = key_store::read(&args.file)?;
    let path = args.coordinator.key_path()?;
    if !key_store::store_new(&path, &key)? && key_store::read(&path)?.seed() != key.seed() {
        let words = format!(
            "{} already holds another key: export that key and move the file away, or name another file with --key",
            path.display()
        );
        return Err(with_exit(Exit::Conflict, words));
    }
    let public = key.submitter_key();
    let value = json!({ "public_key": public, "file": path });
    args.coordinator
        .print()
        .show(&value, || format!("key {public} is in {}", path.display()))
}

fn export(args: &ExportArgs) -> Result<()> {
    let path = args.coordinator.key_path()?;
    if !path.exists() {
        let missing = std::io::Error::from(std::io::ErrorKind::NotFound);
        return Err(unreadable(&path, &missing));
    }
    let key = key_store::read(&path)?;
    let text = key_file::write(KeyRole::Submitter, &key);
    let to = args.file.display();
    let is_new = private_file::create(&args.file, text.as_bytes())
        .with_context(|| format!("cannot write {to}"))?;
    if !is_new {
        let words = format!("{to} already exists; name a new file");
        return Err(with_exit(Exit::Conflict, words));
    }
    let public = key.submitter_key();
    let value = json!({ "public_key": public, "file": args.file });
    args.coordinator.print().show(&value, || {
        format!("key {public} written to {to}; anyone with this file can read your results")
    })
}

async fn approve(args: &ApproveArgs, console: &Console) -> Result<()> {
    let session = args.coordinator.connect(console).await?;
    let request = ApproveKey {
        key: args.public_key,
        note: args.note.clone(),
    };
    let approved = session.client.approve_key(&request).await?;
    session
        .print
        .show(&approved, || format!("key {} may post jobs", approved.key))
}

async fn revoke(args: &RevokeArgs, console: &Console) -> Result<()> {
    let key = args.public_key.resolve(&args.coordinator, console).await?;
    let session = args.coordinator.connect(console).await?;
    session.client.revoke_key(key).await?;
    let answer = json!({ "key": key, "approved": false });
    session.print.show(&answer, || {
        format!("key {key} is no longer approved; its running jobs continue")
    })
}

async fn list(args: &ListArgs, console: &Console) -> Result<()> {
    let session = args.coordinator.connect(console).await?;
    let keys = session.client.approved_keys().await?;
    session.print.show(&keys, || {
        let ids = IdColumn::of(keys.iter().map(|key| key.key));
        let rows: Vec<_> = keys
            .iter()
            .map(|key| {
                vec![
                    ids.text(&key.key),
                    time(key.approved_at_ms),
                    plain(&key.note),
                ]
            })
            .collect();
        table(&["KEY", "APPROVED", "NOTE"], &rows)
    })
}
