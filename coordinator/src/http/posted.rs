//! Changing requests of submitters: signed over their body, or with a token. Checks who may post.

use super::auth::{AuthHeader, Bearer, Caller, check_not_stolen, verify};
use super::extract::{decode_json, require_type};
use super::{Api, ApiError, origin};
use axum::body::Body;
use axum::extract::{FromRequest, Request};
use axum::http::header::CONTENT_LENGTH;
use axum::http::request::Parts;
use serde::de::DeserializeOwned;
use server::request_body::{Sender, WholeBody, check_digest, stated_digest};
use shared::api::problem::ProblemCode;
use shared::api::status::Submitters;
use shared::api::tokens::Scope;
use shared::crypto::http_auth::Credentials;
use shared::ids::{Digest, SubmitterKey, UnixMs};
use std::sync::Arc;

/// A JSON body that a submitter may post.
pub(super) trait PostedBody: DeserializeOwned + Send + 'static {
    /// What the handler gets: [`SignedBody<Self>`](super::signed_body::SignedBody) if the body can
    /// take effect on the strength of a submitter's signature in it, and otherwise `Self`.
    type Received: From<Self>;
    /// Scope that a token must have.
    const SCOPE: Scope;
    /// Largest body, bytes.
    const MAX_BYTES: usize;
    /// Whether the rule for who may post applies, besides the caller's credentials. If not, the
    /// handler must use up the nonce ([`Caller::change_once`]) once it knows that the caller may do
    /// this.
    const IS_POSTING: bool;
    /// A body shorter than this, in bytes, reaches the handler also from a key that may not post,
    /// because it may only narrow access. If it does more, the handler must call
    /// [`check_may_post`].
    const NARROWING_BYTES: usize = 0;
}

/// The JSON body of a submitter's request, and its sender.
pub(super) struct Posted<T: PostedBody> {
    pub(super) caller: Caller,
    pub(super) body: T::Received,
}

impl<T: PostedBody> FromRequest<Arc<Api>> for Posted<T> {
    type Rejection = ApiError;

    async fn from_request(request: Request, api: &Arc<Api>) -> Result<Self, ApiError> {
        let (parts, body) = request.into_parts();
        require_type(&parts.headers, "application/json")?;
        let claim = Claim::of(&parts, api, &[T::SCOPE]).await?;
        let (mut is_posting, mut max_bytes) = (T::IS_POSTING, T::MAX_BYTES);
        if is_posting && let Some(refusal) = claim.posting_refusal(&parts, api).await? {
            let len = parts.headers.get(CONTENT_LENGTH);
            let len = len.and_then(|len| len.to_str().ok()?.parse::<usize>().ok());
            if len.is_none_or(|len| len >= T::NARROWING_BYTES) {
                return Err(refusal);
            }
            (is_posting, max_bytes) = (false, T::NARROWING_BYTES);
        }
        let (caller, body) = claim.read(&parts, api, body, max_bytes).await?;
        if is_posting {
            caller.change_once(api).await?;
        }
        let (_, decoded) = body.aside(decode_json).await?;
        let body: T = decoded?;
        Ok(Self {
            caller,
            body: body.into(),
        })
    }
}

/// The claimed sender of a changing request. A key must still be proved by a signature over the
/// body.
#[derive(Debug)]
pub(super) enum Claim {
    Key(Credentials),
    /// A token, which was already checked.
    Token(Bearer),
}

impl Claim {
    /// Reads the credentials and checks what needs no body. A token must have one of `scopes`.
    pub(super) async fn of(parts: &Parts, api: &Api, scopes: &[Scope]) -> Result<Self, ApiError> {
        let token = match AuthHeader::of(&parts.headers)? {
            AuthHeader::Signed(credentials) => {
                let Some(token) = Bearer::proven(api, &credentials, parts).await? else {
                    credentials.check_time(api.clock.now())?;
                    return Ok(Self::Key(credentials));
                };
                token
            }
            AuthHeader::Bearer(secret) => Bearer::check(api, &secret).await?,
        };
        token.require_one_of(scopes)?;
        Ok(Self::Token(token))
    }

    /// Fails if the sender may not post.
    pub(super) async fn check_may_post(&self, parts: &Parts, api: &Api) -> Result<(), ApiError> {
        match self.posting_refusal(parts, api).await? {
            Some(refusal) => Err(refusal),
            None => Ok(()),
        }
    }

    /// Why the sender may not post (DESIGN.md section 6). Holders of a token and approved keys
    /// always may, other keys only from this machine while posting is open.
    pub(super) async fn posting_refusal(
        &self,
        parts: &Parts,
        api: &Api,
    ) -> Result<Option<ApiError>, ApiError> {
        match self {
            Self::Key(credentials) => posting_refusal(api, parts, credentials.key).await,
            Self::Token(_) => Ok(None),
        }
    }

    /// Reads a body of at most `max_bytes`, and verifies the signature over it.
    pub(super) async fn read(
        &self,
        parts: &Parts,
        api: &Api,
        body: Body,
        max_bytes: usize,
    ) -> Result<(Caller, WholeBody), ApiError> {
        let stated = stated_digest(&parts.headers);
        // If the request states the body's hash, the signature can be checked before the body is
        // read.
        let proven = match (stated, self) {
            (Some(sha256), _) => Some(self.prove(parts, api, sha256).await?),
            (None, Self::Token(token)) => Some(Caller::Token(token.clone())),
            (None, Self::Key(_)) => None,
        };
        let sender = proven.as_ref().map_or(Sender::Unproven, |_| Sender::Proven);
        let body = api.bodies.read(body, max_bytes, sender).await?;
        let (body, sha256) = body.aside(Digest::of).await?;
        check_digest(stated, sha256)?;
        let Some(caller) = proven else {
            return Ok((self.prove(parts, api, sha256).await?, body));
        };
        // A thief could begin a request in advance, and send its body after the revocation.
        if let Caller::Key(signer) = &caller {
            check_not_stolen(api, signer.key).await?;
        }
        Ok((caller, body))
    }

    /// Verifies the signature over the request, whose body has this hash.
    pub(super) async fn prove(
        &self,
        parts: &Parts,
        api: &Api,
        body: Digest,
    ) -> Result<Caller, ApiError> {
        match self {
            Self::Token(token) => Ok(Caller::Token(token.clone())),
            Self::Key(credentials) => verify(api, credentials, parts, body).await.map(Caller::Key),
        }
    }
}

/// Fails if the caller may not post. For handlers that let other keys narrow access.
pub(super) async fn check_may_post(
    api: &Api,
    parts: &Parts,
    caller: &Caller,
) -> Result<(), ApiError> {
    let Caller::Key(signer) = caller else {
        return Ok(());
    };
    let refusal = posting_refusal(api, parts, signer.key).await?;
    refusal.map_or(Ok(()), Err)
}

pub(super) async fn posting_refusal(
    api: &Api,
    parts: &Parts,
    key: SubmitterKey,
) -> Result<Option<ApiError>, ApiError> {
    let elsewhere = match api.config.submitters {
        Submitters::Open => match origin::check_this_machine(api, parts) {
            Ok(()) => return Ok(None),
            Err(elsewhere) => Some(elsewhere),
        },
        Submitters::Approved => None,
    };
    let expired_at = match api.store.key_approval(key).await? {
        Some(approval) if approval.is_valid(api.clock.now()) => return Ok(None),
        approval => approval.and_then(|approval| approval.expires_at_ms),
    };
    // An approval would not help.
    check_not_stolen(api, key).await?;
    Ok(Some(match elsewhere {
        Some(elsewhere) => ApiError::new(
            ProblemCode::ForeignOrigin,
            format!(
                "posting is open to this machine only, and {elsewhere}; post from this machine, or have an admin run `{}`",
                approval_command(key, expired_at)
            ),
        ),
        None => not_approved(key, expired_at),
    }))
}

pub(super) fn not_approved(key: SubmitterKey, expired_at: Option<UnixMs>) -> ApiError {
    let command = approval_command(key, expired_at);
    let detail = match expired_at.map(platform::clock::in_words) {
        Some(at) => format!(
            "the approval of the key {key} expired at {at} UTC; an admin renews it with `{command}`"
        ),
        None => format!("the key {key} may not post here; an admin allows it with `{command}`"),
    };
    ApiError::new(ProblemCode::NotApproved, detail)
}

/// Without `--days`, renewing an approval that has expired would make it permanent.
fn approval_command(key: SubmitterKey, expired_at: Option<UnixMs>) -> String {
    let days = expired_at.map_or("", |_| " --days N");
    format!("manyhands key approve {key}{days}")
}
