//! The stored drafts of all tabs. A draft has one record with its settings, and one for each kind
//! of its files, so that typing does not copy files.

use super::records::{self, Usage, array, blobs, field, record, split_at_limit};
use super::{DraftFiles, Kind, Snapshot};
use crate::database::DatabaseError;
use crate::locks::{self, Lock};
use page_protocol::submit::DraftId;
use std::collections::BTreeSet;

const PREFIX: &str = "draft/";
const SETTINGS: &str = "settings";

/// Name of the record with the settings of a draft, and of the lock that its tab holds.
pub(super) fn name(id: DraftId) -> String {
    format!("{PREFIX}{}", id.0)
}

fn files_name(id: DraftId, kind: Kind) -> String {
    format!("{}/{}", name(id), kind.name())
}

fn id_in(name: &str) -> Option<DraftId> {
    let id = name.strip_prefix(PREFIX)?.split('/').next()?;
    id.parse().ok().map(DraftId)
}

/// The ids of all drafts, and of ended ones that still have files.
pub(super) async fn ids() -> Result<BTreeSet<DraftId>, DatabaseError> {
    let names = records::open().await?.names().await?;
    Ok(names.iter().filter_map(|name| id_in(name)).collect())
}

pub(super) async fn read(id: DraftId) -> Result<Option<Snapshot>, DatabaseError> {
    let mut names = Kind::ALL.map(|kind| files_name(id, kind)).to_vec();
    names.push(name(id));
    let mut values = records::open().await?.get_many(&names).await?;
    let settings = field(&values.pop().unwrap_or_default(), SETTINGS).as_string();
    let mut files = DraftFiles::default();
    for (kind, value) in Kind::ALL.into_iter().zip(values) {
        files.set(kind, blobs(&value));
    }
    let draft = settings.and_then(|text| serde_json::from_str(&text).ok());
    Ok(draft.map(|draft| Snapshot { draft, files }))
}

/// Stores a draft in one transaction. `before` is what the last call has stored: files that have
/// not changed since are not written again.
///
/// Without space for new files, the settings are stored alone and the files that the user has
/// replaced are deleted.
pub(super) async fn write(
    id: DraftId,
    snapshot: &Snapshot,
    before: Option<&Snapshot>,
) -> Result<(), DatabaseError> {
    let text = serde_json::to_string(&snapshot.draft).expect("a draft has only JSON types");
    let files = snapshot.files.storable();
    let before = before.map(|before| before.files.storable());
    let settings = record([(SETTINGS, text.into()), Usage::field(files.bytes())]);
    let mut whole = vec![(name(id), Some(settings))];
    let mut without_new_files = whole.clone();
    for kind in Kind::ALL {
        let new = files.get(kind);
        if before.as_ref().is_none_or(|before| before.get(kind) != new) {
            whole.push((files_name(id, kind), (!new.is_empty()).then(|| array(new))));
            without_new_files.push((files_name(id, kind), None));
        }
    }
    let database = records::open().await?;
    if database.change_many(&whole).await.is_err() {
        database.change_many(&without_new_files).await?;
    }
    Ok(())
}

/// Ends a draft. Its files stay until [`remove`] or [`prune`], because an upload may still read
/// them.
pub(super) async fn end(id: DraftId) -> Result<(), DatabaseError> {
    records::open().await?.remove(&name(id)).await
}

/// Deletes a draft with its files.
pub(super) async fn remove(id: DraftId) -> Result<(), DatabaseError> {
    let files = Kind::ALL.map(|kind| files_name(id, kind));
    let names = files.into_iter().chain([name(id)]);
    let removals: Vec<_> = names.map(|name| (name, None)).collect();
    records::open().await?.change_many(&removals).await
}

/// Deletes the files of ended drafts, and abandoned drafts beyond the limit. Returns the other
/// abandoned drafts, newest first. Without Web Locks, all drafts but `own` count as abandoned.
pub(super) async fn prune(own: DraftId) -> Result<Vec<DraftId>, DatabaseError> {
    let database = records::open().await?;
    let mut ids = ids().await?;
    let held = locks::held().await.unwrap_or_default();
    ids.retain(|id| *id != own && !held.contains(&name(*id)));
    let (mut abandoned, mut ended) = (Vec::new(), Vec::new());
    for id in ids {
        match Usage::of(&database.get(&name(id)).await?) {
            Some(usage) => abandoned.push((id, usage)),
            None => ended.push(id),
        }
    }
    let (kept, surplus) = split_at_limit(abandoned);
    for id in surplus.into_iter().chain(ended) {
        let lock = Lock::try_take(&name(id)).await;
        let is_in_use_again = matches!(lock, Ok(None));
        if !is_in_use_again {
            remove(id).await?;
        }
    }
    Ok(kept)
}
