//! Expired outputs. Storage nodes delete outputs some days after their job's end, so a node that
//! catches up must accept old blocks without them.

use super::asking::Asking;
use super::link::Link;
use super::wire::WhichMissing;
use shared::ids::Digest;
use std::collections::BTreeSet;

/// Returns those of `blobs` that neither `giver`, which provides their block, nor any of `others`
/// that answers still has. If `giver` does not answer, no blob counts as gone.
pub async fn gone(blobs: &[Digest], giver: &Link, others: &[Link]) -> Vec<Digest> {
    let question = WhichMissing {
        blobs: blobs.to_vec(),
    };
    let is_giver = |link: &Link| link.label() == giver.label();
    let others = others.iter().filter(|other| !is_giver(other));
    let links = std::iter::once(giver).chain(others);
    let mut asking = Asking::in_turn(links, |link| link.which_missing(&question));

    let mut gone = blobs.to_vec();
    let mut has_giver_answered = false;
    while !gone.is_empty()
        && let Some((link, missing)) = asking.next_ok().await
    {
        let missing: BTreeSet<Digest> = missing.blobs.into_iter().collect();
        gone.retain(|blob| missing.contains(blob));
        has_giver_answered |= is_giver(link);
    }

    if has_giver_answered { gone } else { Vec::new() }
}
