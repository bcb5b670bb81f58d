//! Looks up entries of the ledger. The pages that show them have the worker verify them.

use crate::api;
use page_protocol::ledger::NotFetched;
use serde::de::DeserializeOwned;
use shared::api::ledger::{EntryView, Found};
use shared::api::routes;

/// Returns status and body. Always asks the server, as the browser's cache may hold an answer about
/// another ledger.
async fn get(target: &str) -> Result<(u16, String), NotFetched> {
    let answer = api::get(target, true).await;
    answer.ok_or(NotFetched::Unreachable)
}

fn read<T: DeserializeOwned>((status, text): (u16, String)) -> Result<T, NotFetched> {
    match status {
        200 => serde_json::from_str(&text).map_err(|_| NotFetched::Unreachable),
        404 => Err(NotFetched::NotFound),
        _ => Err(NotFetched::Unreachable),
    }
}

pub(crate) async fn entry(index: u64) -> Result<EntryView, NotFetched> {
    read(get(&routes::entry(index).target).await?)
}

/// The newest entries that name the hash with these first digits. `None` if several hashes begin
/// with them.
pub(crate) async fn find(digits: &str) -> Result<Option<Found>, NotFetched> {
    match get(&routes::find_entries().hash(digits).target).await? {
        (400, _) => Ok(None),
        answer => read(answer).map(Some),
    }
}
