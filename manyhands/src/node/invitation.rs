//! `node pool invite`, `invitations` and `revoke`: invitations to private groups.

use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::failure::usage;
use crate::print::{plain, table, time};
use crate::short_id::{IdArg, IdColumn, ListedId};
use anyhow::{Context as _, Result};
use clap::Args;
use platform::private_file;
use shared::api::invitations::{CreateInvitation, InvitationView, MAX_DAYS, MAX_MACHINES};
use shared::ids::InvitationId;
use shared::text::plural::counted;
use std::path::PathBuf;
use submitter::connection::ApiClient;
use submitter::error::ClientError;

#[derive(Debug, Args)]
pub(crate) struct InviteArgs {
    /// Name of the group
    pool: String,
    /// Number of volunteers that the invitation admits
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=i64::from(MAX_MACHINES)))]
    machines: u32,
    /// Days until the invitation expires
    #[arg(long, value_name = "DAYS", default_value = "7", value_parser = clap::value_parser!(u32).range(1..=i64::from(MAX_DAYS)))]
    expires: u32,
    /// File to create for the invitation; only you can read it
    #[arg(long, value_name = "FILE")]
    output: PathBuf,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

#[derive(Debug, Args)]
pub(crate) struct RevokeArgs {
    /// ID of the invitation, or its first digits, as listed by `node pool invitations`
    id: IdArg<InvitationId>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl ListedId for InvitationId {
    const WHAT: &'static str = "invitation";
    const A_WHAT: &'static str = "an invitation";
    const LIST: &'static str = "manyhands node pool invitations";

    async fn all(client: &ApiClient) -> Result<Vec<Self>, ClientError> {
        let invitations = client.invitations().await?;
        Ok(invitations.into_iter().map(|one| one.id).collect())
    }
}

pub(super) async fn invite(args: &InviteArgs, console: &Console) -> Result<()> {
    let path = args.output.display().to_string();
    if args.output.exists() {
        return Err(usage(format!("{path} already exists; name a new file")));
    }
    let session = args.coordinator.connect(console).await?;
    let request = CreateInvitation {
        pool: args.pool.clone(),
        machines: args.machines,
        expires_in_days: args.expires,
    };
    let created = session.client.create_invitation(&request).await?;
    let (invitation, id) = (&created.invitation, created.invitation.id);
    // Nobody else has the secret, so such an invitation can do no harm.
    let lost = || format!("cannot write {path}, so the invitation {id} is lost; create another");
    let written = private_file::create(&args.output, format!("{}\n", created.secret).as_bytes());
    if !written.with_context(lost)? {
        return Err(usage(format!(
            "another program has just created {path}; name a new file"
        )));
    }
    session.print.show(invitation, || {
        format!(
            "invitation {id} written to {path}\nIt admits {} to {} until {} UTC.",
            counted(invitation.machines, "machine"),
            plain(&invitation.pool),
            time(invitation.expires_at_ms)
        )
    })
}

pub(super) async fn list(coordinator: &CoordinatorArgs, console: &Console) -> Result<()> {
    let session = coordinator.connect(console).await?;
    let invitations = session.client.invitations().await?;
    session.print.show(&invitations, || {
        let ids = IdColumn::of(invitations.iter().map(|one| one.id));
        let row = |one: &InvitationView| {
            vec![
                ids.text(&one.id),
                plain(&one.pool),
                format!("{} of {}", one.admitted, one.machines),
                time(one.created_at_ms),
                time(one.expires_at_ms),
                one.revoked_at_ms.map_or_else(|| "-".to_owned(), time),
            ]
        };
        let head = ["ID", "GROUP", "ADMITTED", "CREATED", "EXPIRES", "REVOKED"];
        table(&head, invitations.iter().map(row))
    })
}

pub(super) async fn revoke(args: &RevokeArgs, console: &Console) -> Result<()> {
    let id = args.id.resolve(&args.coordinator, console).await?;
    let session = args.coordinator.connect(console).await?;
    session.client.revoke_invitation(id).await?;
    let answer = serde_json::json!({ "id": id, "revoked": true });
    session.print.show(&answer, || {
        format!("invitation {id} is revoked; the volunteers that it admitted remain members")
    })
}
