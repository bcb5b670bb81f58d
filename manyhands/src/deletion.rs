//! What `job delete`, `source delete` and `key delete` share: they ask for a deletion, wait for it,
//! and report where the data still is.

use super::coordinator_args::Session;
use super::failure::{Exit, with_exit};
use super::print::{plain, table};
use anyhow::Result;
use shared::api::deletions::{Deletion, Place, PlaceState, Target};
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::time::Duration;

/// Pause between two questions about a deletion. It doubles from the first to the second.
const POLL: (Duration, Duration) = (Duration::from_millis(100), Duration::from_secs(2));
const GOES_ON: &str =
    "The deletion continues without this command; run it again to see the progress.";

/// Fails with "cannot do this now" if a server still has the data.
pub(super) async fn delete(session: &Session, target: &Target) -> Result<()> {
    let mut deletion = session.client.delete(target).await?;
    session.console.set(GOES_ON);
    let notice = session.console.notice();
    let mut pause = POLL.0;
    while is_under_way(&deletion) {
        let left = deletion.places.iter().filter(|one| !one.state.is_done());
        let left: Vec<String> = left.map(name).collect();
        notice(&format!("Deleting on: {}", left.join(", ")));
        tokio::time::sleep(pause).await;
        pause = POLL.1.min(pause * 2);
        deletion = session.client.deletion(deletion.id).await?;
    }
    session.print.show(&deletion, || report(&deletion))?;
    if deletion.is_done() {
        return Ok(());
    }
    let words = "some servers still have the data; they delete it as soon as they can";
    Err(with_exit(Exit::Unreachable, words))
}

/// Whether waiting is of use. The storage nodes begin only after the coordinator, which is first.
fn is_under_way(deletion: &Deletion) -> bool {
    let mut states = deletion.places.iter().map(|place| place.state);
    states.clone().next() != Some(PlaceState::Waiting)
        && states.any(|state| state == PlaceState::Deleting)
}

fn name(place: &Place) -> String {
    match &place.storage_node {
        Some(name) => format!("storage node {}", plain(name)),
        None => "coordinator".to_owned(),
    }
}

fn report(deletion: &Deletion) -> String {
    let row = |place: &Place| {
        let state = match place.state {
            PlaceState::Deleting | PlaceState::Waiting => "still there",
            PlaceState::Deleted => "deleted",
            PlaceState::Erased => "erased",
            PlaceState::Unknown => "unknown",
        };
        let detail = plain(place.detail.as_deref().unwrap_or_default());
        vec![name(place), state.to_owned(), detail]
    };
    let mut text = table(&["WHERE", "DATA", "NOTE"], deletion.places.iter().map(row));
    let mut by_use: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for holder in &deletion.still_used_by {
        let named = plain(&format!("{} {}", holder.kind, holder.name));
        by_use.entry(&holder.used_as).or_default().push(named);
    }
    // Writing to a String does not fail.
    for (used_as, holders) in by_use {
        let (used_as, holders) = (plain(&used_as.join(", ")), holders.join("\n  "));
        let _ = if used_as.is_empty() {
            writeln!(text, "Some bytes stay, for:\n  {holders}")
        } else {
            writeln!(text, "Some bytes stay, as {used_as} of:\n  {holders}")
        };
    }
    for job in &deletion.results_of {
        let _ = writeln!(text, "Job {job} has read it, and keeps its results.");
    }
    text.push_str(
        "The ledger keeps hashes, sizes and arguments permanently. Backups, copies that others have downloaded, and later stages that took a result as their input (--input-from) are not affected.",
    );
    text
}
