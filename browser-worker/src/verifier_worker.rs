//! Starts verifier workers and distributes signatures among them.

use crate::fetch::FetchError;
use crate::helper_worker::{Helper, preload};
use crate::verifier::batch;
use crate::worker_files::address;
use js_sys::Uint8Array;
use shared::crypto::Signed;
use shared::ids::Digest;
use std::cell::Cell;
use wasm_bindgen::prelude::*;
use web_sys::WorkerGlobalScope;

/// Fewest workers. The browser may report fewer cores than there are.
const FEWEST: usize = 2;
/// Maximum number of workers. More would only wait for the worker that reads the ledger.
const MOST: usize = 16;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum VerifiersError {
    /// The browser cannot start workers, or the page came without their addresses.
    #[error("no worker can be started")]
    Browser,
    #[error(transparent)]
    Fetch(#[from] FetchError),
}

/// One worker for each core, with the number of its open batches. Dropping this ends them.
#[derive(Debug)]
pub struct Verifiers(Vec<(Helper, Cell<usize>)>);

/// Number of cores that the browser reports, at least one.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "a cast of any float saturates"
)]
pub(crate) fn cores() -> u16 {
    let scope = js_sys::global().dyn_into::<WorkerGlobalScope>();
    scope
        .map_or(1, |scope| scope.navigator().hardware_concurrency() as u16)
        .max(1)
}

impl Verifiers {
    pub async fn start() -> Result<Self, VerifiersError> {
        let address = |kind| address("verifier", kind).ok_or(VerifiersError::Browser);
        let script = address("script")?;
        preload(&script, &address("module")?).await?;
        let count = usize::from(cores()).clamp(FEWEST, MOST);
        let all = (0..count).map(|_| Ok((Helper::start("verifier", &script)?, Cell::new(0))));
        let all = all.collect::<Result<_, JsValue>>();
        all.map(Self).map_err(|_| VerifiersError::Browser)
    }

    /// Number of batches that keep all workers busy.
    pub const fn window(&self) -> usize {
        self.0.len().saturating_mul(2).saturating_add(1)
    }

    /// Names of the good signatures. If a worker fails, names are missing, so callers must verify
    /// those signatures themselves.
    pub async fn good_names(&self, signed: &[Signed]) -> Vec<Digest> {
        let idlest = self.0.iter().min_by_key(|(_, batches)| batches.get());
        let Some((verifier, batches)) = idlest.filter(|_| !signed.is_empty()) else {
            return Vec::new();
        };
        batches.update(|open| open.saturating_add(1));
        let answer = verifier.ask(batch(signed).as_slice().into()).await;
        batches.update(|open| open.saturating_sub(1));
        let names = answer.unwrap_or_default().dyn_into::<Uint8Array>();
        let names = names.map_or_else(|_| Vec::new(), |names| names.to_vec());
        let (names, _) = names.as_chunks::<32>();
        names.iter().copied().map(Digest).collect()
    }
}
