//! The node's identity: its key, the ledger that it has joined, and what it signs for them.
//!
//! The browser's keys and database are asynchronous, so results arrive as messages.

use super::{Message, Supervisor, key};
use crate::database::Database;
use crate::keys::{self, KeyError, ProfileKey};
use gloo_timers::future::TimeoutFuture;
use shared::crypto::auth::{Auth, OwnerAuth, solve_work};
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, ChallengeNonce, NodeKey, SubmitterKey};
use shared::volunteer::protocol::OwnerProof;
use shared::volunteer::{Event, Proof};
use shared::vote::Vote;
use std::rc::Weak;
use wasm_bindgen_futures::spawn_local;

/// Name in the browser's database for the origin of the last ledger.
const LEDGER: &str = "ledger";
/// Attempts at the puzzle between two checks whether the answer is still wanted. They block the
/// worker for a few hundredths of a second.
const TRIES_A_STEP: u64 = 1 << 14;

#[derive(Debug, Default)]
pub(super) struct Identity {
    /// Always set while the state machine exists.
    pub(super) key: Option<ProfileKey>,
    /// Origin of the ledger that the node has joined in this session.
    pub(super) origin: Option<String>,
}

impl Identity {
    /// Solves the coordinator's puzzle, and signs its challenge with the node's and the submitter's
    /// key.
    pub(super) fn answer_challenge(
        &self,
        supervisor: &Supervisor,
        chain_id: ChainId,
        nonce: ChallengeNonce,
        work_bits: u8,
        wanted: Weak<()>,
    ) {
        let Some(key) = self.key.clone() else { return };
        let handle = supervisor.clone();
        spawn_local(async move {
            match prove(key, chain_id, nonce, work_bits, wanted).await {
                Ok(Some(proof)) => handle.send(Message::Volunteer(Event::Proved(proof))),
                Ok(None) => {} // the connection is gone
                Err(error) => handle.send(Message::CannotSign(error)),
            }
        });
    }

    pub(super) fn sign_vote(&self, supervisor: &Supervisor, chain_id: ChainId, vote: &Vote) {
        let Some(key) = &self.key else { return };
        let (signing, nonce) = (key.sign(vote.encode(chain_id)), vote.nonce);
        let handle = supervisor.clone();
        spawn_local(async move {
            match signing.await {
                Ok(signature) => handle.send(Message::Volunteer(Event::Signed(nonce, signature))),
                Err(error) => handle.send(Message::CannotSign(error)),
            }
        });
    }
}

/// Loads the key, or creates one.
pub(super) fn load_key(supervisor: &Supervisor, temporary_key: Option<String>) {
    let handle = supervisor.clone();
    spawn_local(async move {
        let key = key::load_or_make(temporary_key.as_deref()).await;
        let origin = match Database::open().await {
            Ok(database) => database.get(LEDGER).await.ok(),
            Err(_) => None,
        };
        let origin = origin.and_then(|origin| origin.as_string());
        handle.send(Message::KeyLoaded(key.map(|key| (key, origin))));
    });
}

/// Stores the ledger's origin for the next session.
pub(super) fn save_origin(origin: String) {
    spawn_local(async move {
        if let Ok(database) = Database::open().await {
            // If storing fails, the next session cannot notice that the ledger has changed.
            let _ = database.put(LEDGER, &origin.into()).await;
        }
    });
}

/// `None` if `wanted` dangles before the answer is ready. Fails if the browser cannot sign.
async fn prove(
    key: ProfileKey,
    chain_id: ChainId,
    nonce: ChallengeNonce,
    work_bits: u8,
    wanted: Weak<()>,
) -> Result<Option<Proof>, KeyError> {
    let node_key = NodeKey(key.public);
    let auth = Auth { nonce, node_key };
    let mut start = 0_u64;
    let work = loop {
        if let Some(answer) = solve_work(chain_id, &auth, work_bits, start, TRIES_A_STEP) {
            break answer;
        }
        start = start.saturating_add(TRIES_A_STEP);
        TimeoutFuture::new(0).await;
        if wanted.strong_count() == 0 {
            return Ok(None);
        }
    };
    let mut owners = Vec::new();
    if let Some(owner) = keys::load(keys::SUBMITTER).await? {
        let owner_auth = OwnerAuth { nonce, node_key };
        owners.push(OwnerProof {
            key: SubmitterKey(owner.public),
            signature: owner.sign(owner_auth.encode(chain_id)).await?,
        });
    }
    let signature = key.sign(auth.encode(chain_id)).await?;
    Ok((wanted.strong_count() > 0).then_some(Proof {
        nonce,
        signature,
        work,
        owners,
    }))
}
