//! Which server a store belongs to. A server deletes the objects that its database does not know,
//! so two must never share a store, not even a server and its own restored copy.

use super::{BlobStore, BlobStoreError, Result as StoreResult, TIMEOUT};
use crate::outage::Outage;
use anyhow::{Result, anyhow, ensure};
use object_store::path::Path as Key;
use object_store::{Error, ObjectStoreExt as _};
use shared::ids::UnixMs;
use std::sync::{MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

/// The object that names the owner's key. Version 0.3.0 compares all of its text.
pub(super) const OWNER: &str = "owner";
/// The object that tells the servers with this key apart. Its first line is the instance that owns
/// the store, and the other lines are its former owners.
const INSTANCES: &str = "owner.instance";
/// A former owner may still add objects for this long after a handover.
pub(super) const RECENT: Duration = Duration::from_secs(1);
/// How far the clock of a store may be behind that of its server, ms. S3 also drops milliseconds.
const SKEW_MS: u64 = 5000;
/// Parts of the errors for a bucket in another region. `object_store` has no kind for them. The
/// first is its text for Amazon's 301 (`BareRedirect` in its `client/retry.rs`), and the last two
/// are codes in "Error responses" of Amazon's API reference.
const WRONG_REGION: [&str; 4] = [
    "redirect without LOCATION",
    "301 Moved Permanently",
    "AuthorizationHeaderMalformed",
    "IllegalLocationConstraintException",
];

/// A server that wants to use a store.
#[derive(Debug, Clone)]
pub struct Claimant {
    /// Names its key, which its copies have too.
    pub owner: String,
    /// One word that differs in each copy.
    pub instance: String,
    /// Whether the store is in its directory. A copy of the directory then has its own store.
    pub contains_store: bool,
    /// Whether it is known to be a copy. Like the next field, this only matters for a store of
    /// version 0.3.0, which names no instance.
    pub is_copy: bool,
    /// When its files were made. Those of a copy are younger than the store.
    pub made_at: Option<UnixMs>,
}

/// What a server may do in its store. It may always read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ownership {
    Owner,
    /// A copy of the owner. It adds objects, but deletes and overwrites none.
    Copy,
    /// The store was handed over to another server. This one changes nothing.
    Former,
}

/// What this process last read about its right to the store.
#[derive(Debug, Clone)]
pub(super) struct Claim {
    instance: String,
    ownership: Ownership,
    read_at: Instant,
}

/// A small object.
struct Note {
    text: String,
    written_at: UnixMs,
}

impl BlobStore {
    /// Whether the store is that of `owner` or of a copy of it. Fails if it is another server's.
    pub async fn is_claimed_by(&self, owner: &str) -> Result<bool> {
        Ok(self.claimed_at(owner).await?.is_some())
    }

    /// Begins to use the store. The claimant becomes its owner unless another server may need it.
    pub async fn claim(&self, claimant: &Claimant) -> Result<()> {
        let instance = &claimant.instance;
        let Some(claimed_at) = self.claimed_at(&claimant.owner).await? else {
            self.write_note(INSTANCES, instance).await?;
            self.write_note(OWNER, &claimant.owner).await?;
            self.set_claim(instance, Ownership::Owner);
            return Ok(());
        };
        let named = self.at_start(self.read_note(INSTANCES)).await?;
        let named = named.map(|named| named.ownership_of(instance));
        let is_younger = claimant.made_at > Some(claimed_at.plus(SKEW_MS));
        let ownership = match named {
            Some(known @ (Ownership::Owner | Ownership::Former)) => known,
            Some(Ownership::Copy) if !claimant.contains_store => Ownership::Copy,
            None if !claimant.contains_store && (claimant.is_copy || is_younger) => Ownership::Copy,
            Some(Ownership::Copy) | None => {
                self.write_note(INSTANCES, instance).await?;
                Ownership::Owner
            }
        };
        self.set_claim(instance, ownership);
        Ok(())
    }

    /// Makes the claimant the owner of a store that belongs to its key. The former owner notices
    /// that before it changes anything else.
    pub async fn take_over(&self, claimant: &Claimant) -> Result<()> {
        ensure!(
            self.is_claimed_by(&claimant.owner).await?,
            "no server has used the blob store {}, so there is nothing to take over; give the flags that you start this server with",
            self.location()
        );
        let instance = claimant.instance.as_str();
        let before = self.at_start(self.read_note(INSTANCES)).await?;
        let former = before.iter().flat_map(|before| before.text.lines());
        let mut lines = vec![instance];
        lines.extend(former.filter(|other| *other != instance));
        self.write_note(INSTANCES, &lines.join("\n")).await?;
        self.set_claim(instance, Ownership::Owner);
        Ok(())
    }

    /// What this server may do, as the store says now. There is no limit without a claim.
    pub async fn ownership(&self) -> StoreResult<Ownership> {
        self.ownership_within(Duration::ZERO).await
    }

    /// Fails unless this server may delete in the store.
    pub async fn ensure_owner(&self) -> StoreResult<()> {
        match self.ownership().await? {
            Ownership::Owner => Ok(()),
            Ownership::Copy | Ownership::Former => Err(self.not_owned()),
        }
    }

    /// What this server may do, but the answer may be this old.
    pub(super) async fn ownership_within(&self, age: Duration) -> StoreResult<Ownership> {
        let Some(claim) = self.lock_claim().clone() else {
            return Ok(Ownership::Owner);
        };
        if claim.read_at.elapsed() < age {
            return Ok(claim.ownership);
        }
        let named = self.within(0, self.read_note(INSTANCES)).await?;
        let ownership = named.map_or(claim.ownership, |named| named.ownership_of(&claim.instance));
        self.set_claim(&claim.instance, ownership);
        Ok(ownership)
    }

    /// The error for a change that only the owner may make.
    pub(super) fn not_owned(&self) -> BlobStoreError {
        BlobStoreError {
            outage: Outage::NotOwner,
            ..self.error("belongs to another copy of this server".to_owned())
        }
    }

    /// Remembers the ownership, and logs it when it changes.
    fn set_claim(&self, instance: &str, ownership: Ownership) {
        let before = self.lock_claim().replace(Claim {
            instance: instance.to_owned(),
            ownership,
            read_at: Instant::now(),
        });
        if before.is_some_and(|before| before.ownership == ownership) {
            return;
        }
        let store = self.location();
        match ownership {
            Ownership::Owner => {}
            Ownership::Copy => tracing::warn!(
                "this server is a restored or copied one, and the blob store {store} belongs to the original. It deletes and \
                 overwrites nothing there, so deletions stay pending. If it replaces the original, stop it and run the same \
                 command once with --take-over-blobs"
            ),
            Ownership::Former => tracing::error!(
                "the blob store {store} was handed over to a copy of this server. This one no longer writes or deletes there: stop it"
            ),
        }
    }

    /// Ignores poisoning: each change is one call.
    fn lock_claim(&self) -> MutexGuard<'_, Option<Claim>> {
        self.0.claim.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// When the store became that of `owner`. Fails if it is another server's.
    async fn claimed_at(&self, owner: &str) -> Result<Option<UnixMs>> {
        let Some(found) = self.at_start(self.read_note(OWNER)).await? else {
            return Ok(None);
        };
        ensure!(
            found.text.trim_ascii() == owner,
            "the blob store {} belongs to another server; give each one its own --blobs",
            self.location()
        );
        Ok(Some(found.written_at))
    }

    async fn read_note(&self, name: &str) -> Result<Note, Error> {
        let found = self.0.objects.get(&Key::from(name)).await?;
        let written = found.meta.last_modified.timestamp_millis();
        Ok(Note {
            text: String::from_utf8_lossy(&found.bytes().await?).into_owned(),
            written_at: UnixMs(u64::try_from(written).unwrap_or(0)),
        })
    }

    async fn write_note(&self, name: &str, text: &str) -> Result<()> {
        let key = Key::from(name);
        let writing = self.0.objects.put(&key, format!("{text}\n").into());
        let written = self.at_start(writing).await?;
        ensure!(
            written.is_some(),
            "the bucket of {} does not exist; create it first",
            self.location()
        );
        Ok(())
    }

    /// As `within`, but refused credentials and a wrong region are no outage: waiting would hide
    /// them.
    async fn at_start<T>(
        &self,
        request: impl Future<Output = Result<T, Error>>,
    ) -> Result<Option<T>> {
        let slow = || self.failed(super::SLOW.to_owned(), Outage::BlobStore);
        let answer = tokio::time::timeout(TIMEOUT, request).await;
        match answer.map_err(|_| slow())? {
            Err(error @ (Error::PermissionDenied { .. } | Error::Unauthenticated { .. })) => {
                Err(anyhow!(
                    "the blob store {} refuses access; check --s3-credentials and --s3-region: {error}",
                    self.location()
                ))
            }
            Err(error) if is_wrong_region(&error) => Err(anyhow!(
                "the bucket of {} is in another region or on another server; check --s3-region and --s3-endpoint: {error}",
                self.location()
            )),
            answer => {
                let answer: Result<_, BlobStoreError> = self.within(0, async { answer }).await;
                Ok(answer?)
            }
        }
    }
}

impl Note {
    /// For the object [`INSTANCES`].
    fn ownership_of(&self, instance: &str) -> Ownership {
        match self.text.lines().position(|line| line == instance) {
            Some(0) => Ownership::Owner,
            Some(_) => Ownership::Former,
            None => Ownership::Copy,
        }
    }
}

fn is_wrong_region(error: &Error) -> bool {
    let text = error.to_string();
    WRONG_REGION.iter().any(|part| text.contains(part))
}
