//! `standing renew`: signs a standing job again, and ends the old one.

use super::bounds::BoundArgs;
use super::posted::show_posted;
use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, Session};
use crate::failure::{Exit, unreadable, usage, with_exit};
use crate::job::over_source::input_of;
use crate::short_id::IdArg;
use anyhow::{Context as _, Result};
use bytes::Bytes;
use clap::Args;
use platform::entropy::random_bytes;
use shared::api::orders::{OrderState, OrderView};
use shared::api::problem::ProblemCode;
use shared::ids::{Digest, JobNonce, OrderId};
use shared::job::ArgvMode;
use shared::order::Order;
use shared::program::manifest::Manifest;
use shared::submitter::job_request::{JobRequest, NamedArg, Tasks};
use std::path::PathBuf;
use submitter::connection::ApiClient;
use submitter::error::ClientError;
use submitter::orders::{order_for, wish_of};
use submitter::sources::VerifiedSource;
use submitter::submission::SubmitError;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands standing renew ID --until 2027-06-30\n  \
    manyhands standing renew ID --upgrade";

#[derive(Debug, Args)]
pub(crate) struct RenewArgs {
    /// Id of the standing job
    #[arg(value_name = "ID")]
    order: IdArg<OrderId>,
    #[command(flatten)]
    bounds: BoundArgs,
    /// Use the newest version of the program, with the same arguments
    #[arg(long)]
    upgrade: bool,
    /// File that every task can read as /common [default: as before]
    #[arg(long, value_name = "FILE")]
    common: Option<PathBuf>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl RenewArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let id = self.order.resolve(&self.coordinator, console).await?;
        let session = self.coordinator.connect_to_post(console).await?;
        let client = &session.client;
        client.check_standing_jobs()?;
        let view = client.order(id).await?;
        let before = client.signed_order(&view)?;
        let key = client.submitter_key().ok_or(SubmitError::NoKey)?;
        if before.submitter_key() != key {
            let words =
                format!("another key signed standing job {id}, and only that key can renew it");
            return Err(with_exit(Exit::Auth, words));
        }
        let data = newest_version(client, &before).await?;
        let mut wish = wish_of(&before);
        let program = if self.upgrade {
            upgrade(client, &view.program, &data, &mut wish).await?
        } else {
            view.program.clone()
        };
        let common = match &self.common {
            Some(path) => {
                let bytes = std::fs::read(path).map_err(|error| unreadable(path, &error))?;
                wish.common_sha256 = Digest::of(&bytes);
                Some(Bytes::from(bytes))
            }
            None => lost_common_file(client, &view, wish.common_sha256).await,
        };
        let status = client.status();
        let (present, most) = (data.source.chunk_count, status.limits.tasks);
        let order = order_for(
            wish.job(
                JobNonce(random_bytes()),
                key,
                Tasks::Source(data.id, &data.source),
            ),
            self.bounds.runs(Some(before.runs)),
            self.bounds.until(status.server_time_ms)?,
            self.bounds
                .most_tasks(present, most, Some(before.job.task_count))?,
            before.publishes,
        );
        let title = title_of(client, &view).await?;
        let new = client.post_order(&order, title, common.as_deref()).await?;
        end_old(&session, &view, new).await?;
        show_posted(&session, new, &order, (&data.source.name, &program))
    }
}

/// The newest version of the source that a standing job reads. The signed Order names the source.
async fn newest_version(client: &ApiClient, order: &Order) -> Result<VerifiedSource> {
    let first = order.first_version();
    let first = first.context("a standing job reads a source")?;
    let (_, first) = client.find_version(&first.to_string()).await?;
    let name = &first.source.name;
    let (view, newest) = client.find_version(name).await?;
    if view.version.kept {
        return Ok(newest);
    }
    let words = format!("{name} was taken down: there is nothing to run for");
    Err(with_exit(Exit::NotFound, words))
}

/// Takes the newest version of `program`, which is `name@version`, and returns its name.
async fn upgrade(
    client: &ApiClient,
    program: &str,
    data: &VerifiedSource,
    wish: &mut JobRequest,
) -> Result<String> {
    let name = program.split('@').next().unwrap_or_default();
    let newest = client.program(name).await?;
    let label = format!("{}@{}", newest.name, newest.version);
    let manifest = Manifest::parse(&newest.manifest)
        .with_context(|| format!("the program {label} cannot be used"))?;
    // Fails if it does not take data that is cut in this way.
    input_of(data.clone(), &manifest)?;
    if manifest.argv_mode != wish.argv_mode {
        let words = format!("{label} takes arguments in another way: use job submit --standing");
        return Err(usage(words));
    }
    if manifest.argv_mode == ArgvMode::Staged {
        wish.args = args_for(&manifest, &wish.args)
            .map_err(|error| usage(format!("{label}: {error}; use job submit --standing")))?;
    }
    wish.module_sha256 = newest.module_sha256;
    wish.manifest_sha256 = newest.manifest_sha256;
    Ok(label)
}

/// The arguments of an earlier version, each `name=value`, as this version gets them.
fn args_for(manifest: &Manifest, args: &[Vec<u8>]) -> Result<Vec<Vec<u8>>, String> {
    let named = args.iter().map(|arg| {
        let arg: NamedArg = String::from_utf8_lossy(arg).parse()?;
        Ok::<_, String>((arg.name, arg.value))
    });
    let named = named.collect::<Result<Vec<_>, _>>()?;
    let args = manifest.args_from_named(&named);
    args.map_err(|error| error.to_string())
}

/// The common file of a standing job that has ended, from its newest run. Until then the
/// coordinator has the file. `None` if there is none, or if it is lost.
async fn lost_common_file(client: &ApiClient, old: &OrderView, sha256: Digest) -> Option<Bytes> {
    if old.state != OrderState::Ended || sha256.is_none() {
        return None;
    }
    let run = old.newest_runs.first()?;
    let max = client.status().limits.chunk_bytes;
    client.blob(run.job_id, sha256, max).await.ok()
}

/// The title of its runs.
async fn title_of(client: &ApiClient, order: &OrderView) -> Result<String> {
    match order.newest_runs.first() {
        Some(run) => Ok(client.job(run.job_id).await?.title),
        None => Ok(String::new()),
    }
}

/// Ends the standing job that was renewed, so that it publishes nothing over its successor.
async fn end_old(session: &Session, old: &OrderView, new: OrderId) -> Result<()> {
    if old.is_revoked() {
        return Ok(());
    }
    let id = old.order_id;
    match session.client.cancel_order(id).await {
        Ok(_) => Ok(()),
        Err(SubmitError::Client(error)) if is_ended(&error) => Ok(()),
        Err(error) => Err(anyhow::Error::new(error).context(format!(
            "standing job {new} has begun, and {id} goes on too; to end that: manyhands standing cancel {id}"
        ))),
    }
}

fn is_ended(error: &ClientError) -> bool {
    error.code() == Some(ProblemCode::JobEnded)
}
