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

/// The files in the order of their kinds, then the settings.
async fn read() -> Result<Vec<JsValue>, DatabaseError> {
    let mut names = Kind::ALL.map(files_name).to_vec();
    names.push(DRAFT.to_owned());
    Database::open().await?.get_many(&names).await
}

/// If this fails, the next new tab finds the records again.
async fn delete_all() {
    let mut removals = vec![(DRAFT.to_owned(), None), (POSTED.to_owned(), None)];
    for name in Kind::ALL.map(files_name) {
        removals.push((format!("{POSTED}-{name}"), None));
        removals.push((name, None));
    }
    if let Ok(database) = Database::open().await {
        let _ = database.change_many(&removals).await;
    }
}

fn files_name(kind: Kind) -> String {
    format!("{DRAFT}-{}", kind.name())
}
