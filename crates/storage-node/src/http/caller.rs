//! Callers of a storage node: requests are signed by the leader or by a storage node of the policy
//! (LEDGER.md section 2, Http).

use super::super::node::View;
use super::super::wire::{CHAIN_HEADER, MAX_MESSAGE_BYTES};
use super::StorageApi;
use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use server::nonces::Nonces;
use server::problem::ApiError;
use shared::api::problem::ProblemCode;
use shared::crypto::http_auth::Credentials;
use shared::ids::{AckKey, ChainId, Digest, LeaderKey, RequestNonce};

/// Largest request body of a caller that is not a member, bytes.
const MAX_STRANGERS_BYTES: usize = 64 * 1024;

/// Callers that may make a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum AllowedCaller {
    /// Everyone: the answer is no secret.
    Anyone,
    /// The leader of the policy in force.
    Leader,
    /// The leader or a storage node of the policy in force.
    LeaderOrPeer,
}

/// The signature of a request, not verified yet.
#[derive(Debug, Clone, Copy)]
pub(super) struct Claim {
    pub(super) chain: ChainId,
    credentials: Credentials,
    who: AllowedCaller,
}

/// The verified signer of a request.
#[derive(Debug, Clone, Copy)]
pub(super) struct Caller {
    pub(super) chain: ChainId,
    pub(super) leader_key: LeaderKey,
    /// Signed with the answer.
    pub(super) nonce: RequestNonce,
}

impl Claim {
    /// Reads the headers. A caller that may not make the request is refused before its body is
    /// read.
    pub(super) fn of(
        parts: &Parts,
        api: &StorageApi,
        who: AllowedCaller,
    ) -> Result<Self, ApiError> {
        let header = parts.headers.get(AUTHORIZATION).ok_or_else(|| {
            let detail = "storage nodes answer signed requests only";
            ApiError::new(ProblemCode::Unauthenticated, detail)
        })?;
        check_receiver(parts, api)?;
        let credentials = Credentials::parse(header.to_str().unwrap_or_default())?;
        credentials.check_time(api.node.clock().now())?;
        let chain = parts.headers.get(CHAIN_HEADER);
        let chain = chain.and_then(|value| value.to_str().ok()?.parse().ok());
        let chain = chain.ok_or_else(|| {
            let detail = format!("the header {CHAIN_HEADER} must name the ledger's chain_id");
            ApiError::new(ProblemCode::InvalidRequest, detail)
        })?;
        let claim = Self {
            chain,
            credentials,
            who,
        };
        if claim.may_ask(&api.node.view()) {
            return Ok(claim);
        }
        let detail = match who {
            AllowedCaller::LeaderOrPeer => {
                "only the leader and the storage nodes of the policy in force may ask this"
            }
            AllowedCaller::Leader | AllowedCaller::Anyone => {
                "only the leader of the policy in force may ask this"
            }
        };
        Err(ApiError::new(ProblemCode::Forbidden, detail))
    }

    /// Whether the key was compared with the policy in force.
    fn is_member(&self, api: &StorageApi) -> bool {
        self.who != AllowedCaller::Anyone && api.node.view().chain == Some(self.chain)
    }

    /// Largest request body. What everyone may ask is short; Policy 0 is the largest part of it.
    pub(super) fn max_body_bytes(&self, api: &StorageApi) -> usize {
        if self.is_member(api) {
            MAX_MESSAGE_BYTES
        } else {
            MAX_STRANGERS_BYTES
        }
    }

    /// Whether the signer may make the request. A node that does not keep this ledger lets everyone
    /// pass, and its answer says so.
    fn may_ask(&self, view: &View) -> bool {
        if view.chain != Some(self.chain) || self.who == AllowedCaller::Anyone {
            return true;
        }
        let key = self.credentials.key.0;
        let is_leader = view.leaders.contains(&LeaderKey(key));
        let is_peer = || {
            let quorum = view.quorum.as_ref();
            quorum.is_some_and(|quorum| quorum.policy.entry.member(AckKey(key)).is_some())
        };
        is_leader || (self.who == AllowedCaller::LeaderOrPeer && is_peer())
    }

    /// Verifies the signature over the request and the hash of its body.
    pub(super) fn verify(&self, parts: &Parts, body: Digest) -> Result<(), ApiError> {
        let target = parts.uri.path_and_query();
        let target = target.map_or("/", |target| target.as_str());
        let method = parts.method.as_str();
        Ok(self.credentials.verify(self.chain, method, target, body)?)
    }

    /// Uses the nonce of a verified request. Only those of members are remembered, in `of_members`:
    /// what everyone may ask has the same answer each time, and strangers must not fill the memory.
    pub(super) fn use_once(
        &self,
        api: &StorageApi,
        of_members: &Nonces,
    ) -> Result<Caller, ApiError> {
        let Credentials { key, nonce, .. } = self.credentials;
        if self.is_member(api) {
            of_members.use_once(&key.0, nonce, api.node.clock().now())?;
        }
        Ok(Caller {
            chain: self.chain,
            leader_key: LeaderKey(key.0),
            nonce,
        })
    }
}

/// Refuses a request that is signed for another storage node, as a node could forward what the
/// leader has signed. Clients of the first release do not name a receiver.
fn check_receiver(parts: &Parts, api: &StorageApi) -> Result<(), ApiError> {
    let query = parts.uri.query().unwrap_or_default();
    let receiver = query.split('&').find_map(|part| part.strip_prefix("to="));
    let own = api.node.keys().ack.ack_key();
    if receiver.is_none_or(|receiver| receiver == own.to_string()) {
        return Ok(());
    }
    let detail = "the request is signed for another storage node";
    Err(ApiError::new(ProblemCode::Forbidden, detail))
}
