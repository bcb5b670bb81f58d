//! Stored progress of verifying the whole ledger, so that the next visit continues from there.

use super::check_error;
use super::fetch::Routes;
use crate::clock;
use crate::database::{Database, DatabaseError};
use js_sys::{Array, Uint8Array};
use page_protocol::ledger::{CheckError, Head, VerifiedRange};
use serde::{Deserialize, Serialize};
use shared::ids::Digest;
use shared::ledger::verify::LedgerVerifier;
use submitter::log::reader::LogReader;
use wasm_bindgen::{JsCast as _, JsValue};

/// Name in the browser's database.
const NAME: &str = "verified ledger";

/// Summary that is stored beside the verifier's state. Pages can show it without restoring the
/// state.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Label {
    /// How far the ledger is verified.
    pub(super) extent: VerifiedRange,
    /// Root of the verified entries.
    pub(super) root: Digest,
    /// Text of the pinned policy, if it was in force at some verified block.
    pub(super) pinned: Option<String>,
}

/// How far this browser has verified the ledger with this head.
pub(super) async fn extent(head: &Head) -> Result<Option<VerifiedRange>, CheckError> {
    let Some((label, _)) = load().await else {
        return Ok(None);
    };
    let mut log = LogReader::new(&Routes, head.size);
    let is_part = log.begins_with((label.extent.size, label.root), head.root);
    Ok(is_part.await.map_err(check_error)?.then_some(label.extent))
}

/// Loads the label and the verifier's state.
async fn load() -> Option<(Label, Uint8Array)> {
    let database = Database::open().await.ok()?;
    let kept = database.get(NAME).await.ok()?.dyn_into::<Array>().ok()?;
    let label = serde_json::from_str(&kept.get(0).as_string()?).ok()?;
    Some((label, kept.get(1).dyn_into().ok()?))
}

/// Restores the verifier. Returns `new`, which begins at block 0, if nothing is stored or the
/// stored state is of another ledger.
pub(super) async fn restore(
    log: &mut LogReader<'_, Routes>,
    root: Digest,
    new: LedgerVerifier,
) -> Result<(LedgerVerifier, Option<String>), CheckError> {
    let Some((label, state)) = load().await else {
        return Ok((new, None));
    };
    let old = (label.extent.size, label.root);
    if !log.begins_with(old, root).await.map_err(check_error)? {
        return Ok((new, None));
    }
    match LedgerVerifier::restore(&state.to_vec()) {
        Ok(verifier) if (verifier.size(), verifier.root()) == old => Ok((verifier, label.pinned)),
        _ => Ok((new, None)),
    }
}

/// Stores the verifier's progress.
pub(super) async fn keep(
    verifier: &LedgerVerifier,
    pinned: Option<String>,
) -> Result<(), DatabaseError> {
    let state = verifier.state().or_else(|| verifier.unfinished());
    let (Some(state), Some(extent)) = (state, extent_of(verifier)) else {
        return Ok(()); // nothing to store yet
    };
    let label = Label {
        extent,
        root: verifier.root(),
        pinned,
    };
    let Ok(label) = serde_json::to_string(&label) else {
        return Ok(()); // cannot happen: a label always serialises
    };
    let kept = Array::of2(&label.into(), &Uint8Array::from(state.as_slice()));
    let database = Database::open().await?;
    database.put(NAME, &JsValue::from(kept)).await
}

/// How far a verifier has come.
pub(super) fn extent_of(verifier: &LedgerVerifier) -> Option<VerifiedRange> {
    let head = verifier.head()?;
    Some(VerifiedRange {
        height: head.height,
        size: head.size,
        at_ms: clock::now(),
    })
}
