//! Reads and changes what the coordinator stores under the volunteer's key: name, team and account.

use super::key;
use crate::entropy::random_bytes;
use crate::fetch::{self, Refusal};
use crate::keys::{KeyError, ProfileKey};
use page_protocol::volunteer::{Choice, IdentityError, KeyStorage, Obstacle};
use serde::Deserialize;
use shared::api::accounts::{LinkDevice, Profile, ReadProfile};
use shared::api::public::NameNode;
use shared::api::routes::{self, Request};
use shared::api::teams::JoinTeam;
use shared::crypto::codec::Canonical;
use shared::ids::{AccountSecret, ChainId, NodeKey, RequestNonce, UnixMs};
use shared::volunteer::account::Device;
use shared::volunteer::inquiry::Inquiry;
use shared::volunteer::name::{NodeName, check_name};
use shared::volunteer::team::{Membership, TeamChoice};

/// Largest status of the coordinator that is read, bytes.
const MAX_STATUS_BYTES: u64 = 1 << 20;

/// The fields of the coordinator's status that a statement needs. This machine's clock may be wrong.
#[derive(Deserialize)]
struct Coordinator {
    chain_id: ChainId,
    server_time_ms: UnixMs,
}

/// Empty if there is no key.
pub(super) async fn read(temporary: Option<&str>) -> Result<Profile, IdentityError> {
    let Some(key) = key::load(temporary).await? else {
        return Ok(Profile::default());
    };

    let node_key = NodeKey(key.public);
    let nonce = RequestNonce(random_bytes().ok_or(KeyError::Entropy)?);
    let inquiry = |time_ms| Inquiry {
        node_key,
        time_ms,
        nonce,
    };
    let statement = sign(&key, inquiry).await?;

    let answer = post(routes::read_profile(node_key, &ReadProfile { statement }).untyped()).await?;
    serde_json::from_slice(&answer).map_err(|_| Obstacle::Unreachable.into())
}

pub(super) async fn choose(
    temporary: Option<&str>,
    choice: Choice,
) -> Result<NodeKey, IdentityError> {
    let (Choice::Name(name) | Choice::Team(TeamChoice { name, .. })) = &choice;
    check_name(name).map_err(|error| Obstacle::Refused.because(error.to_string()))?;

    let key = key::load(temporary).await?.ok_or(Obstacle::NotJoined)?;
    let node_key = NodeKey(key.public);
    let request = match choice {
        Choice::Name(name) => {
            let named = |time_ms| NodeName {
                node_key,
                time_ms,
                name,
            };
            let statement = sign(&key, named).await?;
            routes::name_node(node_key, &NameNode { statement }).untyped()
        }
        Choice::Team(team) => {
            let membership = |time_ms| Membership {
                node_key,
                time_ms,
                team,
            };
            let statement = sign(&key, membership).await?;
            routes::join_team(node_key, &JoinTeam { statement })
        }
    };

    post(request).await?;
    Ok(node_key)
}

/// Creates the key if there is none, because the link must exist before the device's first task.
/// Without a secret, unlinks the key.
pub(super) async fn link(
    temporary: Option<&str>,
    secret: Option<AccountSecret>,
) -> Result<NodeKey, IdentityError> {
    let key = key::load_or_make(temporary).await?;
    if key.storage == KeyStorage::Memory {
        return Err(Obstacle::Browser.because("it cannot store a key"));
    }

    let node_key = NodeKey(key.public);
    let device = |time_ms| Device {
        node_key,
        time_ms,
        secret,
    };
    let statement = sign(&key, device).await?;

    post(routes::link_device(node_key, &LinkDevice { statement })).await?;
    Ok(node_key)
}

/// Makes a statement at the coordinator's time, and returns its bytes and their signature.
async fn sign<T: Canonical>(
    key: &ProfileKey,
    statement_at: impl FnOnce(UnixMs) -> T,
) -> Result<Vec<u8>, IdentityError> {
    let status = fetch::file(&routes::status().target, MAX_STATUS_BYTES).await;
    let status = status.map_err(|_| Obstacle::Unreachable)?;
    let coordinator: Coordinator =
        serde_json::from_slice(&status).map_err(|_| Obstacle::Unreachable)?;

    let mut bytes = statement_at(coordinator.server_time_ms).encode(coordinator.chain_id);
    let signature = key.sign(bytes.clone()).await?;
    bytes.extend(signature.0);
    Ok(bytes)
}

async fn post(request: Request<()>) -> Result<Vec<u8>, IdentityError> {
    let answer = fetch::post(request).await;
    let answer = answer.map_err(|_| Obstacle::Unreachable)?;
    answer.map_err(|Refusal { status, words }| match status {
        404 => Obstacle::NotJoined.because(words),
        429 | 500.. => Obstacle::Unreachable.because(words),
        _ => Obstacle::Refused.because(words),
    })
}
