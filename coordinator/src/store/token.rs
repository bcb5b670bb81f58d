//! API tokens with scopes. Only the hash of a token's secret is stored.

use super::column::text;
use super::page::{Page, one_more};
use super::{Result, Store, StoreError};
use server::query::{Columns as _, sql};
use shared::api::tokens::Scope;
use shared::ids::{Digest, UnixMs};
use sqlx::any::AnyRow;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewToken {
    pub secret_sha256: Digest,
    /// The visible beginning of the secret, which names the token.
    pub id: String,
    /// What the token is for.
    pub name: String,
    pub scopes: Vec<Scope>,
    pub created_at_ms: UnixMs,
    /// `None`: it never expires.
    pub expires_at_ms: Option<UnixMs>,
    /// Id of the token that creates it. `None` for the admin token of a data directory.
    pub created_by: Option<String>,
}

/// Result of [`Store::token_create`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TokenAdded {
    Added,
    /// Its id or secret exists already: draw new ones.
    Taken,
    /// The token that creates it was revoked in the meantime.
    CreatorRevoked,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TokenRecord {
    pub token: NewToken,
    /// To the minute.
    pub last_used_at_ms: Option<UnixMs>,
    pub revoked_at_ms: Option<UnixMs>,
}

impl TokenRecord {
    /// Whether the token can be used now.
    #[must_use]
    pub fn is_valid(&self, now: UnixMs) -> bool {
        self.revoked_at_ms.is_none() && self.token.expires_at_ms.is_none_or(|end| now < end)
    }
}

/// Shortest time between two recorded uses, in ms, so that not every read with a token costs a
/// write.
const TOUCH_MS: u64 = 60_000;

macro_rules! select_tokens {
    ($tail:literal) => {
        concat!(
            "SELECT secret_sha256, id, name, scopes, created_at_ms, expires_at_ms, last_used_at_ms, \
             revoked_at_ms, created_by FROM tokens WHERE ",
            $tail
        )
    };
}
const BY_HASH: &str = select_tokens!("secret_sha256 = $1");
const BY_ID: &str = select_tokens!("id = $1");
const LIST: &str =
    select_tokens!("(created_at_ms, id) > ($1, $2) ORDER BY created_at_ms, id LIMIT $3");
const CREATED_BY: &str = select_tokens!("created_by = $1 ORDER BY created_at_ms, id");
const CREATE: &str = "INSERT INTO tokens (secret_sha256, id, name, scopes, created_at_ms, expires_at_ms, created_by) \
     VALUES ($1, $2, $3, $4, $5, $6, $7) ON CONFLICT DO NOTHING";
/// Makes a revocation of the token wait, so that it finds what the token is creating.
const LOCK_VALID: &str = "UPDATE tokens SET name = name WHERE id = $1 AND revoked_at_ms IS NULL";
const SET_DIRECTORY: &str = "UPDATE tokens SET directory = $2 WHERE secret_sha256 = $1";
/// Versions up to 0.5.0 recorded the directory only in the token's name.
const SUPERSEDE: &str = "UPDATE tokens SET revoked_at_ms = $4 WHERE secret_sha256 <> $1 AND revoked_at_ms IS NULL \
     AND (directory = $2 OR (directory IS NULL AND created_by IS NULL AND name = $3)) RETURNING id";
const REVOKE: &str = "UPDATE tokens SET revoked_at_ms = $2 WHERE id = $1 AND revoked_at_ms IS NULL";
const TOUCH: &str = "UPDATE tokens SET last_used_at_ms = $2 \
     WHERE secret_sha256 = $1 AND (last_used_at_ms IS NULL OR last_used_at_ms <= $3)";

impl Store {
    pub async fn token_create(&self, token: &NewToken) -> Result<TokenAdded> {
        let mut tx = self.tx("token_create").await?;
        if let Some(creator) = &token.created_by {
            let locked = sql!(LOCK_VALID, text(creator)).execute(tx.conn()).await?;
            if locked.rows_affected() == 0 {
                return Ok(TokenAdded::CreatorRevoked);
            }
        }
        let scopes: Vec<_> = token.scopes.iter().map(|scope| scope.as_str()).collect();
        let create = sql!(
            CREATE,
            token.secret_sha256,
            text(&token.id),
            text(&token.name),
            scopes.join(" "),
            token.created_at_ms,
            token.expires_at_ms,
            token.created_by.as_deref().map(text)
        );
        if create.execute(tx.conn()).await?.rows_affected() == 0 {
            return Ok(TokenAdded::Taken);
        }
        tx.commit().await?;
        Ok(TokenAdded::Added)
    }

    pub async fn token_exists(&self, id: &str) -> Result<bool> {
        let row = sql!(BY_ID, text(id)).fetch_optional(&self.reader).await?;
        Ok(row.is_some())
    }

    /// The tokens that this one has created directly, including those that are no longer valid.
    pub async fn tokens_created_by(&self, id: &str) -> Result<Vec<TokenRecord>> {
        let rows = sql!(CREATED_BY, text(id)).fetch_all(&self.reader).await?;
        rows.iter().map(record).collect()
    }

    /// Records the admin token that a data directory has now, and revokes its earlier ones. Returns
    /// their ids. `name` is the name that the directory gives its tokens.
    pub async fn token_supersede(
        &self,
        secret_sha256: Digest,
        directory: &str,
        name: &str,
        now: UnixMs,
    ) -> Result<Vec<String>> {
        let mut tx = self.tx("token_supersede").await?;
        let claim = sql!(SET_DIRECTORY, secret_sha256, text(directory));
        claim.execute(tx.conn()).await?;
        let supersede = sql!(SUPERSEDE, secret_sha256, text(directory), text(name), now);
        let revoked = supersede.fetch_all(tx.conn()).await?;
        tx.commit().await?;
        revoked.iter().map(|row| row.string("id")).collect()
    }

    /// Finds a token by the hash of its secret. Check [`TokenRecord::is_valid`] next.
    pub async fn token_by_hash(&self, secret_sha256: Digest) -> Result<Option<TokenRecord>> {
        let query = sql!(BY_HASH, secret_sha256);
        let row = query.fetch_optional(&self.reader).await?;
        row.as_ref().map(record).transpose()
    }

    /// Tokens after the one with this time and id, oldest first.
    pub async fn tokens_page(
        &self,
        after: Option<(UnixMs, String)>,
        limit: u32,
    ) -> Result<Page<TokenRecord, (UnixMs, String)>> {
        let (created, id) = after.unwrap_or((UnixMs(0), String::new()));
        let query = sql!(LIST, created, text(&id), one_more(limit));
        let rows = query.fetch_all(&self.reader).await?;
        let tokens = rows.iter().map(record).collect::<Result<_>>()?;
        let cursor = |last: &TokenRecord| (last.token.created_at_ms, last.token.id.clone());
        Ok(Page::cut(tokens, limit, cursor))
    }

    /// Revokes a token. Returns `false` if there is no such token or it is revoked already.
    pub async fn token_revoke(&self, id: &str, now: UnixMs) -> Result<bool> {
        let revoke = sql!(REVOKE, text(id), now);
        Ok(revoke.execute(&self.writer).await?.rows_affected() == 1)
    }

    /// Records that a token was used, at most once a minute.
    pub async fn token_touch(&self, token: &TokenRecord, now: UnixMs) -> Result<()> {
        let is_fresh = |used: UnixMs| now.since(used) < TOUCH_MS;
        if token.last_used_at_ms.is_some_and(is_fresh) {
            return Ok(());
        }
        let touch = sql!(
            TOUCH,
            token.token.secret_sha256,
            now,
            UnixMs(now.0.saturating_sub(TOUCH_MS))
        );
        touch.execute(&self.writer).await?;
        Ok(())
    }
}

fn record(row: &AnyRow) -> Result<TokenRecord> {
    let scopes = row.string("scopes")?;
    let scopes = scopes.split_whitespace().map(str::parse);
    Ok(TokenRecord {
        token: NewToken {
            secret_sha256: row.digest("secret_sha256")?,
            id: row.string("id")?,
            name: row.string("name")?,
            scopes: scopes
                .collect::<Result<_, _>>()
                .map_err(|_| StoreError::Corrupt("tokens.scopes"))?,
            created_at_ms: row.time("created_at_ms")?,
            expires_at_ms: row.time_or_null("expires_at_ms")?,
            created_by: row.string_or_null("created_by")?,
        },
        last_used_at_ms: row.time_or_null("last_used_at_ms")?,
        revoked_at_ms: row.time_or_null("revoked_at_ms")?,
    })
}
