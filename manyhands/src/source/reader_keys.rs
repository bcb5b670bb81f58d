//! Reader keys on the command line. The owner gives a whole key, or only its first digits if that
//! key has asked for access or has it already.

use crate::short_id::IdArg;
use anyhow::Result;
use shared::ids::SubmitterKey;
use std::collections::BTreeSet;
use submitter::connection::ApiClient;

/// Reads a key or its beginning. The list of approved keys, which other commands name, does not
/// help here.
pub(super) fn key(text: &str) -> Result<IdArg<SubmitterKey>, String> {
    text.parse::<IdArg<SubmitterKey>>().map_err(|_| {
        "a key has 64 hex digits; its owner prints it with: manyhands key show".to_owned()
    })
}

/// Completes keys of which only the first digits were given.
pub(super) async fn whole_keys(
    client: &ApiClient,
    name: &str,
    keys: &[IdArg<SubmitterKey>],
) -> Result<BTreeSet<SubmitterKey>> {
    let whole: Option<BTreeSet<SubmitterKey>> = keys.iter().map(IdArg::whole).collect();
    if let Some(whole) = whole {
        return Ok(whole);
    }
    let requests = client.access_requests(name).await?;
    let readers = client.source_readers(name).await?.readers;
    let asking = requests.iter().map(|request| request.key);
    let known: BTreeSet<SubmitterKey> = asking.chain(readers.iter().map(|one| one.key)).collect();
    let what = format!("reader of {name}");
    let list = format!("manyhands source show {name}");
    let found = keys.iter();
    found
        .map(|key| key.find_in(known.iter().copied(), &what, &list))
        .collect()
}
