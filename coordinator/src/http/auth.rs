//! Authentication extractors. A handler without one is visibly public.
//!
//! `Bearer` is any valid token, `Admin` and `NodeAdmin` are tokens with a scope, `Reader` is a
//! signed read or a token, `Viewer` is a `Reader` or somebody to whom a job may show something.

mod viewer;

pub(super) use viewer::{LINK_PREFIX, Viewer};

use super::token::{self, OwnToken};
use super::{Api, ApiError, origin};
use axum::extract::FromRequestParts;
use axum::http::HeaderMap;
use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use server::nonces::NonceError;
use server::request_body::stated_digest;
use shared::api::problem::ProblemCode;
use shared::api::tokens::Scope;
use shared::crypto::http_auth::{Credentials, SCHEME};
use shared::ids::{Digest, RequestNonce, SubmitterKey};
use std::sync::Arc;

/// Unchecked credentials from the `Authorization` header.
#[derive(Debug, Clone)]
pub(super) enum AuthHeader {
    /// A signature over the request.
    Signed(Credentials),
    /// An API token, or a volunteer's blob token.
    Bearer(String),
}

impl AuthHeader {
    /// Reads the header. Fails with `Unauthenticated` if there is none, and with `BadCredentials`
    /// if it cannot be read.
    pub(super) fn of(headers: &HeaderMap) -> Result<Self, ApiError> {
        let mut headers = headers.get_all(AUTHORIZATION).iter();
        let Some(header) = headers.next() else {
            return Err(no_credentials());
        };
        let unreadable = |detail: String| Err(ApiError::new(ProblemCode::BadCredentials, detail));
        if headers.next().is_some() {
            return unreadable("send one Authorization header".into());
        }
        let text = header.to_str().unwrap_or_default();
        let (scheme, rest) = text.split_once(' ').unwrap_or_default();
        if scheme.eq_ignore_ascii_case("bearer") {
            return Ok(Self::Bearer(rest.trim().to_owned()));
        }
        if scheme == SCHEME {
            return Ok(Self::Signed(Credentials::parse(text)?));
        }
        unreadable(format!(
            "Authorization must begin with {SCHEME} or Bearer, each followed by a space"
        ))
    }
}

/// The error for a request that needs credentials and has none.
pub(super) fn no_credentials() -> ApiError {
    let detail =
        "sign the request with a submitter's key, or send Authorization: Bearer and a token";
    ApiError::new(ProblemCode::Unauthenticated, detail)
}

/// Verifies a submitter's signature over a request whose body has this hash, and refuses a stolen
/// key. Every signed request of a submitter passes through here.
pub(super) async fn verify(
    api: &Api,
    credentials: &Credentials,
    parts: &Parts,
    body: Digest,
) -> Result<Signer, ApiError> {
    let signer = verify_signature(api, credentials, parts, body)?;
    check_not_stolen(api, signer.key).await?;
    Ok(signer)
}

/// Fails if an admin has revoked the key as stolen. The signers of requests and of their bodies are
/// checked by [`verify`] and in `signed_body`, so handlers need this only for other keys.
pub(super) async fn check_not_stolen(api: &Api, key: SubmitterKey) -> Result<(), ApiError> {
    if api.store.key_is_stolen(key).await? {
        return Err(ApiError::stolen_key(key));
    }
    Ok(())
}

fn verify_signature(
    api: &Api,
    credentials: &Credentials,
    parts: &Parts,
    body: Digest,
) -> Result<Signer, ApiError> {
    credentials.check_time(api.clock.now())?;
    let target = parts.uri.path_and_query();
    let target = target.map_or("/", |target| target.as_str());
    credentials.verify(api.chain, parts.method.as_str(), target, body)?;
    Ok(Signer {
        key: credentials.key,
        nonce: credentials.nonce,
    })
}

/// The key that has signed a request.
///
/// Anyone can create keys and sign. So use the nonce up only after checking that the request
/// concerns this key: otherwise strangers could fill the memory for nonces.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Signer {
    pub(super) key: SubmitterKey,
    nonce: RequestNonce,
}

impl Signer {
    /// Uses up the nonce of a read. Such nonces are kept in memory, so a restart forgets them.
    pub(super) fn read_once(self, api: &Api) -> Result<(), ApiError> {
        let now = api.clock.now();
        Ok(api.nonces.use_once(&self.key.0, self.nonce, now)?)
    }

    /// Uses up the nonce of a change. Such nonces are kept in the store, so a restart does not
    /// forget them.
    pub(super) async fn change_once(self, api: &Api) -> Result<(), ApiError> {
        let now = api.clock.now();
        let is_new = api.store.http_nonce_use(self.key, self.nonce, now).await?;
        if is_new {
            Ok(())
        } else {
            Err(NonceError::Used.into())
        }
    }
}

/// A valid token: it exists, has not expired and was not revoked.
#[derive(Debug, Clone)]
pub(super) struct Bearer {
    /// Names the token in the audit log.
    pub(super) id: String,
    scopes: Vec<Scope>,
    secret_sha256: Digest,
}

impl Bearer {
    /// The token of a request that must have one.
    pub(super) async fn of(parts: &Parts, api: &Api) -> Result<Self, ApiError> {
        let signed = match AuthHeader::of(&parts.headers)? {
            AuthHeader::Bearer(secret) => return Self::check(api, &secret).await,
            AuthHeader::Signed(credentials) => Self::proven(api, &credentials, parts).await?,
        };
        signed.ok_or_else(|| {
            let detail = "this route needs a token: Authorization: Bearer and the token";
            ApiError::new(ProblemCode::Unauthenticated, detail)
        })
    }

    /// The admin token of the data directory, if the request is signed with the key that is derived
    /// from it.
    ///
    /// The signature covers the body's hash as the request states it. The extractor that reads the
    /// body compares that hash.
    pub(super) async fn proven(
        api: &Api,
        credentials: &Credentials,
        parts: &Parts,
    ) -> Result<Option<Self>, ApiError> {
        let Some(OwnToken { key, sha256 }) = api.config.own_token else {
            return Ok(None);
        };
        if credentials.key != key {
            return Ok(None);
        }
        let body = stated_digest(&parts.headers).ok_or_else(|| {
            let detail = "a request that is signed for a token states the hash of its body in Content-Digest";
            ApiError::new(ProblemCode::BadCredentials, detail)
        })?;
        let signer = verify_signature(api, credentials, parts, body)?;
        api.make_room();
        signer.change_once(api).await?;
        Self::find(api, sha256).await.map(Some)
    }

    /// Looks a token up by the hash of its secret. The error is the same for unknown, expired and
    /// revoked tokens.
    pub(super) async fn check(api: &Api, secret: &str) -> Result<Self, ApiError> {
        if !secret.starts_with(token::PREFIX) {
            return Err(bad_token());
        }
        Self::find(api, Digest::of(secret.as_bytes())).await
    }

    async fn find(api: &Api, sha256: Digest) -> Result<Self, ApiError> {
        let now = api.clock.now();
        let found = api.store.token_by_hash(sha256).await?;
        let found = found.filter(|found| found.is_valid(now));
        let found = found.ok_or_else(bad_token)?;
        if found.token.scopes.contains(&Scope::Admin) {
            api.make_room();
        }
        // A token can still read while the disk is full.
        if let Err(error) = api.store.token_touch(&found, now).await {
            tracing::warn!(%error, "the use of a token cannot be recorded");
        }
        Ok(Self {
            id: found.token.id,
            scopes: found.token.scopes,
            secret_sha256: sha256,
        })
    }

    /// Whether the token has a scope. The scope `admin` includes all others.
    pub(super) fn has(&self, scope: Scope) -> bool {
        self.scopes.contains(&scope) || self.scopes.contains(&Scope::Admin)
    }

    /// Fails with `MissingScope` unless the token has this scope.
    pub(super) fn require(&self, scope: Scope) -> Result<(), ApiError> {
        self.require_one_of(&[scope])
    }

    /// Fails with `MissingScope` unless the token has one of these scopes.
    pub(super) fn require_one_of(&self, scopes: &[Scope]) -> Result<(), ApiError> {
        if scopes.iter().any(|scope| self.has(*scope)) {
            return Ok(());
        }
        let names: Vec<_> = scopes.iter().map(|scope| scope.as_str()).collect();
        let detail = format!("this needs a token with the scope {}", names.join(" or "));
        Err(ApiError::new(ProblemCode::MissingScope, detail))
    }
}

pub(super) fn bad_token() -> ApiError {
    let detail = "the token is unknown, has expired or was revoked; an admin makes one with `manyhands token create`";
    ApiError::new(ProblemCode::BadToken, detail)
}

/// A token with the scope `admin`.
#[derive(Debug)]
pub(super) struct Admin(pub(super) Bearer);

impl FromRequestParts<Arc<Api>> for Admin {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, api: &Arc<Api>) -> Result<Self, ApiError> {
        let token = Bearer::of(parts, api).await?;
        token.require(Scope::Admin)?;
        Ok(Self(token))
    }
}

/// A token with the scope `nodes:write`.
#[derive(Debug)]
pub(super) struct NodeAdmin(pub(super) Bearer);

impl FromRequestParts<Arc<Api>> for NodeAdmin {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, api: &Arc<Api>) -> Result<Self, ApiError> {
        let token = Bearer::of(parts, api).await?;
        token.require(Scope::NodesWrite)?;
        Ok(Self(token))
    }
}

/// The sender of a request.
#[derive(Debug, Clone)]
pub(super) enum Caller {
    /// The holder of a key, who signed the request.
    Key(Signer),
    /// The holder of a token.
    Token(Bearer),
}

impl Caller {
    /// Whether the caller may see the jobs of `submitter`.
    pub(super) fn may_see(&self, submitter: SubmitterKey) -> bool {
        match self {
            Self::Key(signer) => signer.key == submitter,
            Self::Token(token) => token.has(Scope::JobsRead),
        }
    }

    /// Name for the audit log.
    pub(super) fn name(&self) -> String {
        match self {
            Self::Key(signer) => format!("key {}", signer.key),
            Self::Token(token) => token.id.clone(),
        }
    }

    /// Whether the caller's key or token was revoked, or has expired, since the request began.
    /// Streams ask this before they send more.
    pub(super) async fn has_ended(&self, api: &Api) -> Result<bool, ApiError> {
        let token = match self {
            Self::Key(signer) => return Ok(api.store.key_is_stolen(signer.key).await?),
            Self::Token(token) => token,
        };
        let found = api.store.token_by_hash(token.secret_sha256).await?;
        Ok(found.is_none_or(|found| !found.is_valid(api.clock.now())))
    }

    /// See [`Signer::read_once`]; a token has no nonce.
    pub(super) fn read_once(&self, api: &Api) -> Result<(), ApiError> {
        match self {
            Self::Key(signer) => signer.read_once(api),
            Self::Token(_) => Ok(()),
        }
    }

    /// See [`Signer::change_once`]; a token has no nonce.
    pub(super) async fn change_once(&self, api: &Api) -> Result<(), ApiError> {
        match self {
            Self::Key(signer) => signer.change_once(api).await,
            Self::Token(_) => Ok(()),
        }
    }
}

/// A signed read, or a token with the scope `jobs:read`. The handler must use up the nonce.
#[derive(Debug)]
pub(super) struct Reader(pub(super) Caller);

impl FromRequestParts<Arc<Api>> for Reader {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, api: &Arc<Api>) -> Result<Self, ApiError> {
        let token = match AuthHeader::of(&parts.headers)? {
            AuthHeader::Signed(credentials) => {
                let Some(token) = Bearer::proven(api, &credentials, parts).await? else {
                    let signer = verify(api, &credentials, parts, Digest::of(&[])).await?;
                    return Ok(Self(Caller::Key(signer)));
                };
                token
            }
            AuthHeader::Bearer(secret) => Bearer::check(api, &secret).await?,
        };
        token.require(Scope::JobsRead)?;
        Ok(Self(Caller::Token(token)))
    }
}

/// Whether the request was made on this machine, and not through a proxy.
pub(super) fn is_from_this_machine(api: &Api, parts: &Parts) -> bool {
    origin::check_this_machine(api, parts).is_ok()
}
