//! `key revoke --stolen`: ends all rights of a key, and reports what is left to do.

use super::{RevokeArgs, known_key, work};
use crate::console::Console;
use crate::failure::{Exit, with_exit};
use crate::print::{plain, table};
use anyhow::Result;
use shared::api::keys::KeyRevocation;

/// Fails with "cannot do this now" while a storage node has not confirmed the change.
pub(super) async fn revoke(args: &RevokeArgs, console: &Console) -> Result<()> {
    let session = args.coordinator.connect(console).await?;
    let key = known_key(&args.public_key, &session).await?;
    let revocation = session.client.set_stolen(key, !args.undo).await?;
    session.print.show(&revocation, || report(&revocation))?;
    if revocation.pending_nodes.is_empty() {
        return Ok(());
    }
    let nodes = revocation.pending_nodes.iter();
    let names: Vec<&str> = nodes.map(|node| node.name.as_str()).collect();
    let verb = if revocation.stolen { "serve" } else { "refuse" };
    Err(with_exit(
        Exit::Unreachable,
        format!(
            "these storage nodes may still {verb} the key: {}. The coordinator keeps trying; run this command again to check",
            names.join(", ")
        ),
    ))
}

fn report(revocation: &KeyRevocation) -> String {
    let key = revocation.key;
    let mut parts = vec![if revocation.stolen {
        let stopped = work(revocation.cancelled);
        format!("key {key} is revoked as stolen, and its links have ended; stopped: {stopped}")
    } else {
        format!("key {key} no longer counts as stolen; to let it post, approve it again")
    }];
    if revocation.stolen && !revocation.published.is_empty() {
        let published = revocation.published.iter();
        let rows = published.map(|one| {
            let command = removing_command(&one.kind).to_owned();
            vec![plain(&one.kind), plain(&one.name), command]
        });
        parts.push(format!(
            "These stay published. Check whether the thief has added or changed any:\n{}",
            table(&["KIND", "NAME", "REMOVE WITH"], rows).trim_end()
        ));
    }
    if !revocation.pending_nodes.is_empty() {
        let nodes = revocation.pending_nodes.iter();
        let rows = nodes.map(|node| vec![plain(&node.name), plain(&node.url), plain(&node.reason)]);
        let head = ["STORAGE NODE", "ADDRESS", "NOT CONFIRMED BECAUSE"];
        parts.push(table(&head, rows).trim_end().to_owned());
    }
    parts.join("\n\n")
}

fn removing_command(kind: &str) -> &'static str {
    match kind {
        "public job" => "job hide",
        "project" => "project hide",
        "source" => "source remove",
        "program" => "program withdraw",
        _ => "",
    }
}
