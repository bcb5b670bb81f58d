//! The draft of releases up to 0.5.0, which stored one for all tabs beside the keys.
//!
//! Those releases also kept files for the job that was posted last. They may be the files of
//! another tab, so they are deleted unread, and a copy of that job gets its files from the server.

use super::records::blobs;
use super::{DraftFiles, Kind, Snapshot};
use crate::database::{Database, DatabaseError};
use crate::locks::Lock;
use wasm_bindgen::JsValue;

const DRAFT: &str = "draft";
const POSTED: &str = "posted";
const LOCK: &str = "draft/released";

/// The draft of an earlier release. No other tab can take it meanwhile.
#[derive(Debug)]
pub(super) struct Taken {
    pub(super) snapshot: Snapshot,
    /// `None` in a browser without Web Locks.
    _lock: Option<Lock>,
}

impl Taken {
    /// Also deletes the files that belong to no draft.
    pub(super) async fn find() -> Option<Self> {
        let lock = match Lock::try_take(LOCK).await {
            Ok(Some(lock)) => Some(lock),
            Ok(None) => return None,
            Err(_) => None,
        };
        let mut values = read().await.ok()?;
        let settings = values.pop()?.as_string();
        let Some(draft) = settings.and_then(|text| serde_json::from_str(&text).ok()) else {
            delete_all().await;
            return None;
        };
        let mut files = DraftFiles::default();
        for (kind, value) in Kind::ALL.into_iter().zip(values) {
            files.set(kind, blobs(&value));
        }
        Some(Self {
            snapshot: Snapshot { draft, files },
            _lock: lock,
        })
    }

    pub(super) async fn delete(self) {
        delete_all().await;
    }
}

async fn read() -> Result<Vec<JsValue>, DatabaseError> {
    Database::open().await?.get_many(&draft_names()).await
}

/// If this fails, the next new tab finds the records again.
async fn delete_all() {
    let _ = remove(draft_names().into_iter().chain(posted_names())).await;
}

/// Deletes the files of the job that was posted last.
pub(super) async fn delete_posted() -> Result<(), DatabaseError> {
    remove(posted_names()).await
}

async fn remove(names: impl IntoIterator<Item = String>) -> Result<(), DatabaseError> {
    let removals: Vec<_> = names.into_iter().map(|name| (name, None)).collect();
    Database::open().await?.change_many(&removals).await
}

/// The files in the order of their kinds, then the settings.
fn draft_names() -> Vec<String> {
    let mut names = Kind::ALL.map(files_name).to_vec();
    names.push(DRAFT.to_owned());
    names
}

fn posted_names() -> Vec<String> {
    let files = Kind::ALL.map(|kind| format!("{POSTED}-{}", files_name(kind)));
    files.into_iter().chain([POSTED.to_owned()]).collect()
}

fn files_name(kind: Kind) -> String {
    format!("{DRAFT}-{}", kind.name())
}
