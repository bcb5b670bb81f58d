//! Module cache: programs as blobs in IndexedDB, for volunteers and submitters. The HTTP cache is
//! not enough, because Chromium does not use it behind a certificate warning.
//!
//! Workers share the database without a lock. A lost update or a failed write only costs a download.

use crate::clock;
use crate::database::Database;
use js_sys::{Array, Uint8Array};
use shared::ids::{DAY_MS, Digest, UnixMs};
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::JsFuture;
use web_sys::Blob;

/// Size of the cache, unless the user wants no large tasks, bytes.
pub(crate) const BUDGET_BYTES: u64 = 512 << 20;
const MAX_MODULES: usize = 32;
/// A module that was not used for so long is removed, ms.
const KEPT_MS: u64 = 7 * DAY_MS;
const DATABASE: &str = "manyhands-modules";
/// Name of the list of entries, the most recently used first. All other names are hashes.
const INDEX: &str = "index";

/// Hash, size and last use of a module.
type Entry = (Digest, u64, UnixMs);

/// The module with this hash. If it is missing or damaged, `download` fetches and verifies it.
pub(crate) async fn get<E>(
    sha256: Digest,
    budget_bytes: u64,
    download: impl Future<Output = Result<Vec<u8>, E>>,
) -> Result<Vec<u8>, E> {
    let Ok(database) = Database::open_named(DATABASE).await else {
        return download.await;
    };
    let (module, is_new) = match read(&database, sha256).await {
        Some(module) => (module, false),
        None => (download.await?, true),
    };
    let used = (sha256, module.len() as u64, clock::now());
    let kept = update(&database, Some(used), budget_bytes).await;
    if is_new && kept.contains(&sha256) {
        let parts = Array::of1(&Uint8Array::from(module.as_slice()));
        if let Ok(blob) = Blob::new_with_u8_array_sequence(&parts) {
            let _ = database.replace(&sha256.to_string(), &blob).await;
        }
    }
    Ok(module)
}

/// Removes old modules, and returns the hashes of the others.
pub(crate) async fn trim(budget_bytes: u64) -> Option<Vec<Digest>> {
    let database = Database::open_named(DATABASE).await.ok()?;
    update(&database, None, budget_bytes).await;
    let names = database.names().await.ok()?;
    Some(names.iter().filter_map(|name| name.parse().ok()).collect())
}

async fn read(database: &Database, sha256: Digest) -> Option<Vec<u8>> {
    let value = database.get(&sha256.to_string()).await.ok()?;
    let buffer = JsFuture::from(value.dyn_ref::<Blob>()?.array_buffer());
    let module = Uint8Array::new(&buffer.await.ok()?).to_vec();
    (Digest::of(&module) == sha256).then_some(module)
}

/// Records a use, and removes the modules that no longer fit. Returns those that may stay.
async fn update(database: &Database, used: Option<Entry>, budget_bytes: u64) -> Vec<Digest> {
    let names = database.names().await.unwrap_or_default();
    let text = database.get(INDEX).await.ok();
    let index = text.and_then(|text| serde_json::from_str::<Vec<Entry>>(&text.as_string()?).ok());
    let entries = used.into_iter().chain(index.unwrap_or_default());
    let index = fitting(entries, budget_bytes, clock::now());
    let text = serde_json::to_string(&index).unwrap_or_default();
    let _ = database.put(INDEX, &text.into()).await;
    let kept: Vec<Digest> = index.iter().map(|(sha256, ..)| *sha256).collect();
    for name in names {
        if name.parse().is_ok_and(|sha256| !kept.contains(&sha256)) {
            let _ = database.remove(&name).await;
        }
    }
    kept
}

fn fitting(entries: impl Iterator<Item = Entry>, mut room: u64, now: UnixMs) -> Vec<Entry> {
    let mut kept: Vec<Entry> = Vec::new();
    for entry @ (sha256, len, used_at) in entries {
        let is_repeated = kept.iter().any(|(other, ..)| *other == sha256);
        if !is_repeated && len <= room && now.since(used_at) < KEPT_MS {
            room -= len;
            kept.push(entry);
        }
    }
    kept.truncate(MAX_MODULES);
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_module_cache_is_bounded_in_size_age_and_number() {
        let entry = |len: u8| (Digest([len; 32]), u64::from(len), UnixMs(0));
        let kept = |now| {
            fitting(
                [30, 50, 30, 60, 40].map(entry).into_iter(),
                120,
                UnixMs(now),
            )
        };
        assert_eq!(kept(KEPT_MS - 1), [30, 50, 40].map(entry));
        assert!(kept(KEPT_MS).is_empty());
        let many = fitting((0..99).map(entry), u64::MAX, UnixMs(0));
        assert_eq!(many.len(), MAX_MODULES);
    }
}
