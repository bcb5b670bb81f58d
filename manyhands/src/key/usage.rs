//! `key usage`, `key quota` and `key list`: what keys use, and what they may.

use super::known_key;
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::print::{plain, size, table, time};
use crate::short_id::{IdArg, IdColumn};
use anyhow::Result;
use clap::{ArgGroup, Args};
use shared::api::keys::ApprovedKey;
use shared::api::quotas::{KeyUsage, Limit, SetQuota};
use shared::ids::{SubmitterKey, UnixMs};
use shared::text::fuel_words::instructions;
use submitter_core::job_request;

const HEAD: [&str; 3] = ["STORED", "WAITING TASKS", "FUEL TODAY"];

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("limit").required(true).multiple(true))]
pub(crate) struct QuotaArgs {
    /// Public key, or its first digits, as listed by `key list --all`
    public_key: IdArg<SubmitterKey>,
    /// Storage for uploads, sources and outputs, such as 50GiB
    #[arg(long, group = "limit", value_name = "SIZE|default|none", value_parser = |text: &str| Limit::parse(text, job_request::size))]
    bytes: Option<Limit>,
    /// Number of undecided tasks across all its jobs
    #[arg(long, group = "limit", value_name = "N|default|none", value_parser = |text: &str| Limit::parse(text, Limit::count))]
    tasks: Option<Limit>,
    /// WebAssembly instructions per day, summed over all volunteers, such as 5e14
    #[arg(long, group = "limit", value_name = "N|default|none", value_parser = |text: &str| Limit::parse(text, Limit::count))]
    fuel: Option<Limit>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(crate) struct ListArgs {
    /// Also list keys that are not approved but have a job, a source, a quota, a note or an
    /// expired approval, and stolen keys
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

pub(super) async fn show(coordinator: &CoordinatorArgs, console: &Console) -> Result<()> {
    let key = coordinator.own_key()?.submitter_key();
    let session = coordinator.connect_to_post(console).await?;
    let usage = session.client.key_usage(key).await?;
    session
        .print
        .show(&usage, || table(&HEAD, [cells(&usage).into()]))
}

impl QuotaArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect(console).await?;
        let key = known_key(&self.public_key, &session).await?;
        let change = SetQuota {
            stored_bytes: self.bytes,
            waiting_tasks: self.tasks,
            fuel_per_day: self.fuel,
        };
        let usage = session.client.set_quota(key, &change).await?;
        session
            .print
            .show(&usage, || table(&HEAD, [cells(&usage).into()]))
    }
}

impl ListArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect(console).await?;
        let keys = session.client.keys_with_usage(self.all).await?;
        if keys.is_empty() && !self.all {
            console
                .say("No key is approved. To list all that have posted: manyhands key list --all");
        }
        session.print.show(&keys, || {
            let ids = IdColumn::of(keys.iter().map(|key| key.key));
            let rows = keys.iter().map(|key| row(key, ids));
            table(
                &[&["KEY", "APPROVED", "EXPIRES"], &HEAD[..], &["NOTE"]].concat(),
                rows,
            )
        })
    }
}

fn row(key: &ApprovedKey, ids: IdColumn) -> Vec<String> {
    let approved = match key.approved_at_ms {
        _ if key.stolen => "stolen".to_owned(),
        UnixMs(0) => "no".to_owned(),
        at => time(at),
    };
    let [stored, tasks, fuel] = key.usage.as_ref().map_or_default(cells);
    let note = plain(&key.note);
    let expires = key.expires_at_ms.map_or_else(|| "-".to_owned(), time);
    vec![
        ids.text(&key.key),
        approved,
        expires,
        stored,
        tasks,
        fuel,
        note,
    ]
}

fn cells(KeyUsage { used, quota }: &KeyUsage) -> [String; 3] {
    let cell = |used: u64, limit: Option<u64>, words: fn(u64) -> String| match limit {
        Some(limit) => format!("{} of {}", words(used), words(limit)),
        None => words(used),
    };
    let fuel = |fuel| instructions(fuel).replace(" instructions", "");
    let tasks = |tasks: u64| tasks.to_string();
    [
        cell(used.stored_bytes, quota.stored_bytes, size),
        cell(used.waiting_tasks, quota.waiting_tasks, tasks),
        cell(used.fuel_today, quota.fuel_per_day, fuel),
    ]
}
