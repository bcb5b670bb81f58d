//! `key` commands: the user's submitter key, and the keys that may post jobs.

mod delete;
mod requests;
mod stolen;
pub(super) mod usage;

use super::console::Console;
use super::coordinator_args::{CoordinatorArgs, Session};
use super::expiry::{days_parser, until};
use super::failure::{Exit, unreadable, with_exit};
use super::short_id::IdArg;
use anyhow::{Context as _, Result};
use clap::{Args, Subcommand};
use platform::private_file;
use serde_json::json;
use shared::api::keys::ApproveKey;
use shared::api::problem::ProblemCode;
use shared::api::quotas::CancelledJobs;
use shared::crypto::key_file::{self, KeyRole};
use shared::ids::SubmitterKey;
use shared::text::plural::counted;
use std::path::PathBuf;
use submitter::key_store;

#[derive(Debug, Subcommand)]
pub(super) enum KeyCommand {
    /// Show your public key; creates the key on first use
    #[command(
        before_help = "Examples:\n  manyhands key show\n  manyhands key show --key work.key --json"
    )]
    Show(CoordinatorArgs),
    /// Import a key file, for example one saved by the web page
    #[command(before_help = "Examples:\n  manyhands key import saved-by-the-page.json")]
    Import(ImportArgs),
    /// Export your key to a new file, as a backup or for the web page
    #[command(before_help = "Examples:\n  manyhands key export backup.json")]
    Export(ExportArgs),
    /// Ask the operator to let your key post jobs
    #[command(
        before_help = "Examples:\n  manyhands key ask --note \"Ann, lab 3: protein searches\""
    )]
    Ask(requests::AskArgs),
    /// List pending requests to post jobs
    #[command(before_help = "Examples:\n  manyhands key requests")]
    Requests(CoordinatorArgs),
    /// Decline a request to post jobs
    #[command(before_help = "Examples:\n  manyhands key decline 1f2e…64 hex digits")]
    Decline(requests::DeclineArgs),
    /// Allow a submitter key to post jobs on a coordinator with --submitters approved
    #[command(
        before_help = "Examples:\n  manyhands key approve 1f2e…64 hex digits --note \"Ann, lab 3\"\n  manyhands key approve 1f2e…64 hex digits --days 90"
    )]
    Approve(ApproveArgs),
    /// Revoke the approval of a key, or all rights of a stolen key
    #[command(
        before_help = "Examples:\n  manyhands key list\n  manyhands key revoke 1f2e3d4c --cancel-jobs\n  manyhands key revoke 1f2e3d4c --stolen"
    )]
    Revoke(RevokeArgs),
    /// List approved keys and their usage
    #[command(before_help = "Examples:\n  manyhands key list\n  manyhands key list --all")]
    List(usage::ListArgs),
    /// Show your key's usage and quota
    #[command(before_help = "Examples:\n  manyhands key usage")]
    Usage(CoordinatorArgs),
    /// Set a key's quota, overriding the coordinator's default
    #[command(
        before_help = "Examples:\n  manyhands key quota 1f2e3d4c --bytes 50GiB --fuel 5e14\n  manyhands key quota 1f2e3d4c --tasks none"
    )]
    Quota(usage::QuotaArgs),
    /// Delete all data of a submitter's key on all servers, or erase a volunteer's name
    ///
    /// Stops and deletes the key's jobs, sources, projects, uploads and private sums. With an admin
    /// token, also erases the notes about the key, and a volunteer's name, team and device links.
    #[command(before_help = "Examples:\n  manyhands key delete 1f2e3d4c --yes")]
    Delete(delete::DeleteArgs),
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
    /// File to create for the key; only you can read it
    file: PathBuf,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(super) struct ApproveArgs {
    /// Public key, 64 hex digits, as printed by `key show`
    public_key: SubmitterKey,
    /// Note, such as the name of the key's owner [default: unchanged, or the note of its request]
    #[arg(long, default_value = "", hide_default_value = true)]
    note: String,
    /// End the approval after this many days; its running jobs continue [default: no limit, or
    /// unchanged if the key is already approved]
    #[arg(long, value_name = "N", value_parser = days_parser())]
    days: Option<u32>,
    /// Remove the time limit of a key that is already approved
    #[arg(long, conflicts_with = "days")]
    permanent: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(super) struct RevokeArgs {
    /// Approved key, or its first digits, as listed by `key list`
    public_key: IdArg<SubmitterKey>,
    /// Also stop its jobs, standing jobs and private sums, which would otherwise continue
    #[arg(long)]
    cancel_jobs: bool,
    /// The key was stolen: end its links, stop all its work, and refuse everything that it signs,
    /// also on storage nodes. Its owner can no longer read results with it
    #[arg(long)]
    stolen: bool,
    /// Undo --stolen. The key's approval, links and stopped work do not return
    #[arg(long, requires = "stolen", conflicts_with = "cancel_jobs")]
    undo: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl KeyCommand {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        match self {
            Self::Show(args) => show(args),
            Self::Import(args) => import(args),
            Self::Export(args) => export(args),
            Self::Ask(args) => args.run(console).await,
            Self::Requests(args) => requests::list(args, console).await,
            Self::Decline(args) => args.run(console).await,
            Self::Approve(args) => approve(args, console).await,
            Self::Revoke(args) => revoke(args, console).await,
            Self::List(args) => args.run(console).await,
            Self::Usage(args) => usage::show(args, console).await,
            Self::Quota(args) => args.run(console).await,
            Self::Delete(args) => args.run(console).await,
        }
    }
}

fn show(coordinator: &CoordinatorArgs) -> Result<()> {
    let key = coordinator.own_key()?.submitter_key();
    let path = coordinator.key_path()?;
    let value = json!({ "public_key": key, "file": path });
    coordinator.print().show(&value, || key.to_string())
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
        expires_in_days: args.days,
        permanent: args.permanent,
    };
    let approved = session.client.approve_key(&request).await?;
    if approved.expires_at_ms.is_some() && args.days.is_none() {
        console.say("The approval keeps its time limit. To remove the limit, add --permanent.");
    }
    session.print.show(&approved, || {
        let until = until(approved.expires_at_ms);
        format!("key {} may post jobs{until}", approved.key)
    })
}

async fn revoke(args: &RevokeArgs, console: &Console) -> Result<()> {
    if args.stolen {
        return stolen::revoke(args, console).await;
    }
    if args.cancel_jobs {
        return revoke_and_cancel(args, console).await;
    }
    let key = args.public_key.resolve(&args.coordinator, console).await?;
    let session = args.coordinator.connect(console).await?;
    session.client.revoke_key(key).await?;
    let answer = json!({ "key": key, "approved": false });
    session.print.show(&answer, || {
        format!("key {key} is no longer approved; its running jobs continue")
    })
}

async fn revoke_and_cancel(args: &RevokeArgs, console: &Console) -> Result<()> {
    let session = args.coordinator.connect(console).await?;
    let key = known_key(&args.public_key, &session).await?;
    // A key that was revoked before, or needed no approval, can have jobs too.
    match session.client.revoke_key(key).await {
        Err(error) if error.code() != Some(ProblemCode::NotFound) => return Err(error.into()),
        _ => {}
    }
    let cancelled = session.client.cancel_jobs_of(key).await?;
    let answer = json!({ "key": key, "approved": false, "cancelled": cancelled });
    session.print.show(&answer, || {
        format!("key {key} is not approved; stopped: {}", work(cancelled))
    })
}

fn work(cancelled: CancelledJobs) -> String {
    let jobs = counted(cancelled.jobs, "job");
    let standing_jobs = counted(cancelled.standing_jobs, "standing job");
    let questions = counted(cancelled.questions, "question");
    format!("{jobs}, {standing_jobs} and {questions}")
}

/// Finds a key by its first digits among all that an admin sees.
async fn known_key(key: &IdArg<SubmitterKey>, session: &Session) -> Result<SubmitterKey> {
    if let Some(key) = key.whole() {
        return Ok(key);
    }
    let known = session.client.known_keys().await?;
    let known = known.into_iter().map(|one| one.key);
    key.find_in(known, "key", "manyhands key list --all")
}
