//! API tokens: `mh_`, 8 hex digits that name the token, and 64 secret ones. Only the hash of the
//! whole text is stored.

use crate::store::{NewToken, Store, StoreError, TokenAdded, TokenRecord};
use platform::entropy::random_bytes;
use shared::api::tokens::{CreateToken, TokenCreated, TokenView};
use shared::crypto::http_auth::token_key;
use shared::ids::{DAY_MS, Digest, SubmitterKey, UnixMs, to_hex};

/// The beginning of every token.
pub(super) const PREFIX: &str = "mh_";
/// The admin token in the server's own data directory. A client that can read that file signs with
/// a key derived from the token, instead of sending the token.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OwnToken {
    /// Verifies that signature.
    pub(super) key: SubmitterKey,
    /// Names the token in the store.
    pub(super) sha256: Digest,
}

impl OwnToken {
    pub fn new(secret: &str) -> Self {
        Self {
            key: token_key(secret).submitter_key(),
            sha256: Digest::of(secret.as_bytes()),
        }
    }
}

/// Creates a token and stores its hash. `None` if the token `creator` has been revoked.
pub async fn mint(
    store: &Store,
    request: &CreateToken,
    creator: Option<&str>,
    now: UnixMs,
) -> Result<Option<TokenCreated>, StoreError> {
    loop {
        let id = format!("{PREFIX}{}", to_hex(&random_bytes::<4>()));
        let secret = format!("{id}{}", to_hex(&random_bytes::<32>()));
        let expires = request.expires_in_days.map(u64::from);
        let token = NewToken {
            secret_sha256: Digest::of(secret.as_bytes()),
            id,
            name: request.name.clone(),
            scopes: request.scopes.clone(),
            created_at_ms: now,
            expires_at_ms: expires.map(|days| now.plus(days.saturating_mul(DAY_MS))),
            created_by: creator.map(str::to_owned),
        };
        match store.token_create(&token).await? {
            TokenAdded::Added => {
                let token = view(TokenRecord {
                    token,
                    last_used_at_ms: None,
                    revoked_at_ms: None,
                });
                return Ok(Some(TokenCreated { token, secret }));
            }
            TokenAdded::CreatorRevoked => return Ok(None),
            // Another token has these eight digits.
            TokenAdded::Taken => {}
        }
    }
}

/// A token without its secret.
pub(super) fn view(record: TokenRecord) -> TokenView {
    let token = record.token;
    TokenView {
        id: token.id,
        name: token.name,
        scopes: token.scopes,
        created_at_ms: token.created_at_ms,
        expires_at_ms: token.expires_at_ms,
        last_used_at_ms: record.last_used_at_ms,
        revoked_at_ms: record.revoked_at_ms,
        created_by: token.created_by,
    }
}
