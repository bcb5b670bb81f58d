//! Records in the database of drafts, and the limit for those that no tab uses.

use crate::clock;
use crate::database::{Database, DatabaseError};
use js_sys::{Array, Object, Reflect};
use std::cmp::Reverse;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::Blob;

/// Pages of releases up to 0.5.0 never open this database, so they cannot change a draft in it.
const DATABASE: &str = "manyhands-drafts";
const USAGE: &str = "usage";
/// Most abandoned drafts that are kept, and most unfinished uploads. The tabs of a restored window
/// load one after the other, and their drafts look abandoned until then.
const MAX_UNUSED: usize = 10;
/// Most bytes that the files of either may have together.
const MAX_UNUSED_BYTES: u64 = 1 << 30;

pub(super) async fn open() -> Result<Database, DatabaseError> {
    Database::open_named(DATABASE).await
}

pub(super) fn record<'a>(fields: impl IntoIterator<Item = (&'a str, JsValue)>) -> JsValue {
    let record = Object::new();
    for (name, value) in fields {
        // Setting a field of a new object does not fail.
        let _ = Reflect::set(&record, &name.into(), &value);
    }
    record.into()
}

/// `undefined` if there is no such field, or no record.
pub(super) fn field(record: &JsValue, name: &str) -> JsValue {
    Reflect::get(record, &name.into()).unwrap_or_default()
}

pub(super) fn array(blobs: &[Blob]) -> JsValue {
    blobs.iter().collect::<Array>().into()
}

pub(super) fn blobs(value: &JsValue) -> Vec<Blob> {
    let items = value.dyn_ref::<Array>().into_iter().flat_map(Array::iter);
    items.filter_map(|file| file.dyn_into().ok()).collect()
}

/// When a record was written, and the size of its files.
#[derive(Debug, Clone, Copy)]
pub(super) struct Usage {
    saved_at_ms: u64,
    bytes: u64,
}

impl Usage {
    /// The field of a record that is written now.
    pub(super) fn field(bytes: u64) -> (&'static str, JsValue) {
        (USAGE, format!("{} {bytes}", clock::now().0).into())
    }

    pub(super) fn of(record: &JsValue) -> Option<Self> {
        let text = field(record, USAGE).as_string()?;
        let (saved_at_ms, bytes) = text.split_once(' ')?;
        Some(Self {
            saved_at_ms: saved_at_ms.parse().ok()?,
            bytes: bytes.parse().ok()?,
        })
    }
}

/// Splits unused records into those to keep, newest first, and those to delete. The newest one is
/// always kept.
pub(super) fn split_at_limit<T>(mut unused: Vec<(T, Usage)>) -> (Vec<T>, Vec<T>) {
    unused.sort_by_key(|(_, usage)| Reverse(usage.saved_at_ms));
    let (mut kept, mut surplus, mut bytes) = (Vec::new(), Vec::new(), 0);
    for (name, usage) in unused {
        let fits = kept.len() < MAX_UNUSED && bytes + usage.bytes <= MAX_UNUSED_BYTES;
        if fits || kept.is_empty() {
            bytes += usage.bytes;
            kept.push(name);
        } else {
            surplus.push(name);
        }
    }
    (kept, surplus)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Splits records of these sizes in MiB, oldest first, and names them by their places.
    fn split(sizes: &[u64]) -> (Vec<u64>, Vec<u64>) {
        let record = |(saved_at_ms, mib): (u64, &u64)| {
            let bytes = mib << 20;
            (saved_at_ms, Usage { saved_at_ms, bytes })
        };
        split_at_limit((0..).zip(sizes).map(record).collect())
    }

    #[test]
    fn the_newest_records_are_kept_within_both_limits() {
        assert_eq!(split(&[1; 12]), ((2..12).rev().collect(), vec![1, 0]));
        assert_eq!(split(&[1, 500, 500, 500]), (vec![3, 2, 0], vec![1]));
        assert_eq!(split(&[1, 1500]), (vec![1], vec![0]));
    }
}
