//! Identity of this coordinator: its ledger's founding key and origin, and the admin token.

use super::recovering::embedded_names;
use crate::http::OwnToken;
use crate::sealer::{LedgerKeys, LedgerPolicy};
use crate::store::{NewToken, Store};
use anyhow::{Context as _, Result, bail};
use platform::data_dir::DataDir;
use platform::entropy::random_bytes;
use shared::api::tokens::{ADMIN_TOKEN_NAME, Scope};
use shared::crypto::key_file::KeyRole;
use shared::ids::{ChainId, Digest, LeaderKey, UnixMs, to_hex};

/// File with the admin token, in the data directory.
pub(super) const ADMIN_TOKEN: &str = "admin.token";
/// File with the name of the ledger that is led with the keys beside it.
const LEDGER: &str = "keys/ledger";
/// Maximum length of a ledger's name, bytes. It is in every checkpoint.
const MAX_ORIGIN_BYTES: usize = 200;

/// A coordinator's identity. All coordinators of one ledger share it.
#[derive(Debug)]
pub(super) struct Identity {
    /// The leader's key in Policy 0. It names the owner of the blob stores, also once it is
    /// replaced.
    pub(super) founder: LeaderKey,
    pub(super) origin: String,
    pub(super) chain: ChainId,
}

impl Identity {
    /// Checks that keys and origin belong to the database. Creates the leader key of a new ledger.
    ///
    /// Keys that lead a ledger are refused with an empty database, because then the database was
    /// lost. `recovers` means that it is about to be rebuilt.
    pub(super) async fn open(
        data: &DataDir,
        store: &Store,
        origin: Option<&str>,
        recovers: bool,
    ) -> Result<Self> {
        let led = data.text(LEDGER)?;
        let recorded = store.meta_get("origin").await?;
        if let Some(led) = &led
            && recorded.is_none()
            && !recovers
        {
            bail!(
                "the keys in {} lead the ledger {led}, and this database is empty. If the database was lost, rebuild it \
                 from the storage nodes: add --recover-from embedded, or --recover-from URL for storage nodes elsewhere. \
                 A new ledger needs a new data directory",
                data.join("keys").display()
            );
        }
        if let Some(origin) = origin {
            check_origin(origin)?;
            if let Some(recorded) = recorded.as_ref().or(led.as_ref())
                && recorded != origin
            {
                bail!(
                    "this ledger's origin is {recorded} and can never change: leave --origin {origin} out"
                );
            }
        }
        let founder = match store.meta_get("leader_key").await? {
            Some(key) => key
                .parse()
                .context("the database has no valid leader key")?,
            None => founding_key(data, led.is_some() || recovers)?,
        };
        let origin = recorded.or(led).or_else(|| origin.map(str::to_owned));
        let origin = origin.unwrap_or_else(|| founder.default_origin());
        let identity = Self {
            chain: ChainId::of_origin(&origin),
            founder,
            origin,
        };
        identity.check_is_held(data, store).await?;
        Ok(identity)
    }

    /// Fails unless the data directory has the founding key or the leader's present one.
    async fn check_is_held(&self, data: &DataDir, store: &Store) -> Result<()> {
        let keys = LedgerKeys::read(data.path());
        if keys.leader(self.founder).is_some() {
            return Ok(());
        }
        let policy = LedgerPolicy::known(store, self.chain).await?;
        let fault = match &policy {
            Some(policy) => keys.leader_of(policy).err(),
            None => Some(format!(
                "{} does not hold it",
                data.join(LedgerKeys::LEADER).display()
            )),
        };
        if let Some(fault) = fault {
            bail!(
                "this database belongs to the ledger of leader key {}, and {fault}; copy the folder keys from a backup or \
                 from the data directory of its coordinator, or use another database",
                policy.map_or(self.founder, |policy| policy.leader_key())
            );
        }
        Ok(())
    }

    /// Records key and origin in the database, and the ledger's name beside the keys. Fails if
    /// either side belongs to another ledger.
    pub(super) async fn claim(&self, data: &DataDir, store: &Store) -> Result<()> {
        let key = self.founder.to_string();
        let recorded = store.meta_claim("leader_key", &key).await?;
        if recorded != key {
            bail!(
                "this database belongs to the ledger of leader key {recorded}, but {} holds {key}; copy the folder \
                 keys from the data directory of its coordinator, or use another database",
                data.join(LedgerKeys::LEADER).display()
            );
        }
        let recorded = store.meta_claim("origin", &self.origin).await?;
        let led = data.secret(LEDGER, || recorded.clone())?;
        if recorded != self.origin || led != recorded {
            bail!(
                "the keys in {} lead the ledger {led}, and this database is that of {recorded}; use its own data directory",
                data.join("keys").display()
            );
        }
        Ok(())
    }
}

/// The key that founds the ledger of an empty database. It is created only if nothing shows that
/// the data directory `has_ledger` already.
fn founding_key(data: &DataDir, has_ledger: bool) -> Result<LeaderKey> {
    let path = data.join(LedgerKeys::LEADER);
    if !path.exists() && (has_ledger || embedded_names(data).is_ok()) {
        bail!(
            "{} is missing, and this database is empty: it can only be rebuilt with the key that founded the ledger. Put the \
             folder keys back from a backup. Without it, finished jobs can still be read from standalone storage nodes, and new \
             ones need a new ledger in an empty data directory",
            path.display()
        );
    }
    Ok(data.key(LedgerKeys::LEADER, KeyRole::Leader)?.leader_key())
}

/// Checks a ledger's name as C2SP's tlog-checkpoint requires it: no spaces, no plus, no scheme.
fn check_origin(origin: &str) -> Result<()> {
    let fits = !origin.is_empty() && origin.len() <= MAX_ORIGIN_BYTES;
    let plain = |c: char| c.is_ascii_graphic() && c != '+';
    if !fits || !origin.chars().all(plain) || origin.contains("://") {
        bail!(
            "--origin {origin:?}: use a name such as example.org/manyhands, without spaces, + or ://, \
             at most {MAX_ORIGIN_BYTES} characters"
        );
    }
    Ok(())
}

/// The admin token of the data directory, for requests that prove it by a signature.
pub(super) fn own_token(data: &DataDir) -> Result<Option<OwnToken>> {
    let secret = data.text(ADMIN_TOKEN)?;
    Ok(secret.map(|secret| OwnToken::new(&secret)))
}

/// Creates and records the admin token, unless the data directory has a valid one. Revokes the
/// tokens that the directory had before. `directory_id` tells it from those of other coordinators.
pub(super) async fn create_admin_token(
    data: &DataDir,
    directory_id: &str,
    store: &Store,
    now: UnixMs,
) -> Result<()> {
    let make = || format!("mh_{}", to_hex(&random_bytes::<36>()));
    let mut secret = data.secret(ADMIN_TOKEN, make)?;
    let known = store.token_by_hash(Digest::of(secret.as_bytes())).await?;
    // Replace a revoked token. The operator has the leader's keys anyway and must not be locked
    // out.
    let is_revoked = known.as_ref().is_some_and(|token| !token.is_valid(now));
    if is_revoked {
        secret = make();
        data.replace(ADMIN_TOKEN, &format!("{secret}\n"))?;
        tracing::warn!(
            "the admin's token was revoked: there is a new one in {}",
            data.join(ADMIN_TOKEN).display()
        );
    }
    let hash = Digest::of(secret.as_bytes());
    // Several coordinators can share the database.
    let machine = platform::own_address::host_name();
    let directory = std::path::absolute(data.path())?;
    let name = format!("{ADMIN_TOKEN_NAME} {machine}:{}", directory.display());
    if known.is_none() || is_revoked {
        let token = NewToken {
            // `mh_` and the first eight digits, as for every token.
            id: secret.chars().take(11).collect(),
            secret_sha256: hash,
            name: name.clone(),
            scopes: vec![Scope::Admin],
            created_at_ms: now,
            expires_at_ms: None,
            created_by: None,
        };
        store.token_create(&token).await?;
    }
    for id in store
        .token_supersede(hash, directory_id, &name, now)
        .await?
    {
        store.audit("coordinator", "token.revoke", &id, now).await?;
        tracing::warn!(
            "the earlier admin token {id} is revoked, because {} has another one now. To revoke the tokens that it has \
             created, run: manyhands token revoke {id} --recursive",
            data.join(ADMIN_TOKEN).display()
        );
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_origin_is_a_name_without_spaces_plus_or_scheme() {
        assert!(check_origin("example.org/manyhands").is_ok());
        for bad in ["", "a b", "a+b", "https://example.org", &"x".repeat(201)] {
            assert!(check_origin(bad).is_err(), "{bad}");
        }
    }
}
