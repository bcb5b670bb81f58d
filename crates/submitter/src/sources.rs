//! Shared data: reads sources, verifies what their owners have signed, publishes versions, and lets
//! keys read (docs/spec/SOURCES.md).
//!
//! Its owner or an admin can take a source down. Everybody can read the reason.

mod events;
mod publishing;
mod readership;
#[cfg(test)]
mod tests;

use crate::call::{Call, Caller};
use crate::client::Client;
use crate::error::ClientError;
use crate::routes::MAX_LIST;
use crate::transport::Transport;
use crate::upload::SubmitError;
use bytes::Bytes;
pub use events::SourceEvents;
pub use publishing::SourceUpload;
use shared::api::problem::ProblemCode;
use shared::api::routes;
use shared::api::sources::{
    AccessRequestView, AllowReaders, AskToRead, Readers, SourceAccess, SourceJob, SourcePublished,
    SourceView, TakeDownSource, VersionView,
};
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, SourceId, SubmitterKey, UnixMs};
use shared::job::leaf::Leaf;
use shared::program::manifest::Manifest;
use shared::source::next_version::Earlier;
use shared::source::{Grant, Reach, SignedSource, Source};
use std::collections::{BTreeSet, HashSet};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// Wait this long before telling the user. Long enough to restart storage nodes.
const TIMEOUT: Duration = Duration::from_mins(10);
const FIRST_PAUSE: Duration = Duration::from_millis(100);
const LONGEST_PAUSE: Duration = Duration::from_secs(5);
/// Post the version again after this time, and then each time after twice as long. The list of its
/// chunks, which is sent with it, may have megabytes.
const FIRST_REPEAT: Duration = Duration::from_secs(30);

/// A version whose signature was verified.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VerifiedSource {
    pub id: SourceId,
    pub source: Source,
}

/// A program does not take data that is cut like this version.
#[derive(Debug, thiserror::Error)]
#[error(
    "{program} does not take {version}, which is cut as {split}; it takes {accepted}: publish the data again with such a --split"
)]
pub struct SplitRefused {
    program: String,
    version: String,
    split: String,
    accepted: String,
}

impl VerifiedSource {
    /// Fails if the program does not take data that is cut like this version.
    pub fn check_split(&self, manifest: &Manifest) -> Result<(), SplitRefused> {
        let split = &self.source.split;
        // If the split is unknown here, only the owner knows how the data was cut.
        let known = split.parse().ok();
        if known.is_none_or(|split| manifest.splits.takes(&split)) {
            return Ok(());
        }
        Err(SplitRefused {
            program: manifest.name.clone(),
            version: self.source.label(),
            split: split.clone(),
            accepted: manifest.splits.names(),
        })
    }
}

impl<T: Transport> Client<T> {
    /// Without a key only data that everybody may read can be read.
    fn data_reader(&self) -> Caller {
        match self.submitter_key() {
            Some(_) => Caller::Submitter,
            None => Caller::Anyone,
        }
    }

    /// Sources by name, with their newest versions. `search` looks in names, titles and
    /// descriptions.
    pub async fn sources(
        &self,
        search: Option<&str>,
        owner: Option<SubmitterKey>,
    ) -> Result<Vec<SourceView>, ClientError> {
        let request = routes::sources().search(search).owner(owner);
        self.list(Caller::Anyone, request).await
    }

    /// One version of a source, the newest if `source` is only a name.
    pub async fn source(&self, source: &str) -> Result<SourceView, ClientError> {
        self.request(Caller::Anyone, routes::source(source)).await
    }

    /// All versions of a source, newest first.
    pub async fn source_versions(&self, name: &str) -> Result<Vec<VersionView>, ClientError> {
        self.list(Caller::Anyone, routes::source_versions(name))
            .await
    }

    /// Versions of a source after the number `known`, oldest first.
    pub async fn source_versions_after(
        &self,
        name: &str,
        known: u64,
    ) -> Result<Vec<VersionView>, ClientError> {
        let request = routes::source_versions(name);
        let reach_known = |read: &[VersionView]| {
            read.len() >= MAX_LIST || read.last().is_some_and(|last| last.version <= known)
        };
        let mut versions = self
            .list_until(Caller::Anyone, request, reach_known)
            .await?;
        versions.retain(|version| version.version > known);
        versions.sort_unstable_by_key(|version| version.version);
        Ok(versions)
    }

    /// Jobs over a source, newest first.
    pub async fn source_jobs(&self, name: &str) -> Result<Vec<SourceJob>, ClientError> {
        self.list(Caller::Anyone, routes::source_jobs(name)).await
    }

    /// Who may read a source.
    pub async fn source_readers(&self, name: &str) -> Result<Readers, ClientError> {
        self.request(Caller::Anyone, routes::source_readers(name))
            .await
    }

    /// Whether this key may read a source.
    pub async fn source_access(&self, name: &str) -> Result<SourceAccess, ClientError> {
        self.request(Caller::Key, routes::source_access(name)).await
    }

    /// Verifies the signature of a version. One that was published for a standing job has only the
    /// signature of its standing job: that it has the outputs of a run follows from the ledger.
    pub fn signed_source(&self, signed: &[u8]) -> Result<SignedSource, ClientError> {
        SignedSource::decode(self.chain(), signed)
            .map_err(|error| self.not_understood(format!("the version of a source: {error}")))
    }

    /// Like [`signed_source`](Self::signed_source), with the id of the version.
    pub fn verified_source(&self, signed: &[u8]) -> Result<VerifiedSource, ClientError> {
        let source = self.signed_source(signed)?.into_source();
        let id = source.id(self.chain());
        Ok(VerifiedSource { id, source })
    }

    /// How many owners have signed the data of a version, its own one included. All signatures are
    /// verified. What a standing job has published does not count: its owner has not signed the
    /// chunks, so the coordinator could name any.
    pub fn owners_of(&self, view: &SourceView) -> Result<usize, ClientError> {
        let own = self.signed_source(&view.version.source)?;
        let mut owners = BTreeSet::new();
        let others = view.signed_by.iter();
        for signed in [&view.version.source]
            .into_iter()
            .chain(others.map(|one| &one.source))
        {
            let other = self.signed_source(signed)?;
            let is_equal = (other.chunk_count, other.root) == (own.chunk_count, own.root);
            if is_equal && other.publication().is_none() {
                owners.insert(other.owner_key);
            }
        }
        Ok(owners.len())
    }

    /// The chunks of a version, for its readers. Fails if they are not those that its owner has
    /// signed.
    pub async fn source_chunks(&self, view: &VersionView) -> Result<Vec<Leaf>, ClientError> {
        let VerifiedSource { id, source } = self.verified_source(&view.source)?;
        let is_public = source.reach == Reach::Everybody;
        self.public_versions.set(id, is_public);
        let max = u64::from(source.chunk_count).saturating_mul(Leaf::CHUNK_LEN as u64);
        let list = self.source_blob(id, view.leaves_sha256, max).await?;
        let chunks = source.leaves(&list);
        chunks.map_err(|error| self.not_understood(format!("the list of chunks: {error}")))
    }

    /// Downloads a chunk of a version, of at most `max` bytes, and checks its hash. Data that
    /// everybody may read is read without a signature, if [`source_chunks`](Self::source_chunks)
    /// was called before.
    pub async fn source_blob(
        &self,
        source: SourceId,
        sha256: Digest,
        max: u64,
    ) -> Result<Bytes, ClientError> {
        let request = routes::blob(sha256).source(source);
        if self.public_versions.has(source) {
            let call = Call::of(Caller::Anyone, request.clone());
            match self.hashed(&call, sha256, max).await {
                // A later version is only for readers, and with it this one.
                Err(error) if error.code() == Some(ProblemCode::Unauthenticated) => {
                    self.public_versions.set(source, false);
                }
                read => return read,
            }
        }
        let call = Call::of(self.data_reader(), request);
        self.hashed(&call, sha256, max).await
    }

    /// Signs a Grant as the source's owner, and puts it on the ledger.
    pub async fn allow_readers(&self, grant: &Grant) -> Result<Readers, SubmitError> {
        grant.check().map_err(SubmitError::Source)?;
        let signed = self.sign(grant.encode(self.chain())).await?;
        let body = AllowReaders {
            grant: signed.ok_or(SubmitError::NoKey)?,
        };
        let request = routes::allow_readers(&grant.name, &body);
        Ok(self.request(Caller::Submitter, request).await?)
    }

    /// Lets keys read a source of this key. `until_ms` is as in [`Grant`].
    pub async fn let_in(
        &self,
        name: &str,
        keys: &BTreeSet<SubmitterKey>,
        until_ms: Option<UnixMs>,
    ) -> Result<Readers, SubmitError> {
        let mut is_first_try = true;
        loop {
            let last = self.source_readers(name).await?.last_grant;
            let grant = Grant {
                name: name.to_owned(),
                number: last.saturating_add(1),
                until_ms,
                keys: keys.iter().copied().collect(),
            };
            match self.allow_readers(&grant).await {
                // Another Grant has come in between.
                Err(SubmitError::Client(error))
                    if is_first_try && error.code() == Some(ProblemCode::VersionTaken) =>
                {
                    is_first_try = false;
                }
                allowed => return allowed,
            }
        }
    }

    /// Asks the owner of a source to let this key read it.
    pub async fn ask_to_read(&self, name: &str, note: &str) -> Result<SourceAccess, ClientError> {
        let body = AskToRead {
            note: note.to_owned(),
        };
        self.request(Caller::Key, routes::ask_to_read(name, &body))
            .await
    }

    /// Declines the request of a key to read a source of this key, or all requests.
    pub async fn decline_requests(
        &self,
        name: &str,
        key: Option<SubmitterKey>,
    ) -> Result<(), ClientError> {
        let call = Call::of(Caller::Key, routes::decline_requests(name).key(key));
        self.bytes(&call, 0).await.map(drop)
    }

    /// Who asks to read a source of this key.
    pub async fn access_requests(&self, name: &str) -> Result<Vec<AccessRequestView>, ClientError> {
        self.list(Caller::Key, routes::access_requests(name)).await
    }

    /// The requests to read a source that its owner has granted.
    pub async fn granted_requests(
        &self,
        name: &str,
    ) -> Result<Vec<AccessRequestView>, ClientError> {
        let request = routes::access_requests(name).granted(true);
        Ok(self.request(Caller::Key, request).await?.items)
    }

    /// The version that `wanted` names: `NAME` for the newest one, `NAME@VERSION`, or the id of a
    /// version. Verifies its signature. Fails if the coordinator gives another version.
    pub async fn find_version(
        &self,
        wanted: &str,
    ) -> Result<(SourceView, VerifiedSource), ClientError> {
        let view = self.source(wanted).await?;
        let version = self.verified_source(&view.version.source)?;
        let label = version.source.label();
        let names = [
            version.source.name.clone(),
            label.clone(),
            version.id.to_string(),
        ];
        if names.iter().any(|name| name.eq_ignore_ascii_case(wanted)) {
            return Ok((view, version));
        }
        Err(self.not_understood(format!("it returned {label} instead of {wanted}")))
    }

    /// What this key has published under a name. `None` if the name is free. Fails if it belongs to
    /// another key.
    pub async fn own_source(
        &self,
        name: &str,
    ) -> Result<Option<(SourceView, Earlier)>, SubmitError> {
        let own_key = self.submitter_key().ok_or(SubmitError::NoKey)?;
        let (view, newest) = match self.find_version(name).await {
            Err(error) if error.code() == Some(ProblemCode::NotFound) => return Ok(None),
            found => found?,
        };
        if view.owner_key != own_key {
            return Err(SubmitError::NameTaken {
                name: name.to_owned(),
                owner: view.owner_key,
            });
        }
        let with_data = if newest.source.takes_down() {
            let versions = self.source_versions(name).await?;
            let last = versions.iter().find(|version| version.chunk_count > 0);
            let last = last.map(|version| self.verified_source(&version.source));
            last.transpose()?.map(|version| version.source)
        } else {
            Some(newest.source.clone())
        };
        let copied = with_data.as_ref().and_then(|source| source.copy_of);
        let original = match copied {
            Some(id) => self.may_read(id).await?.then_some(id),
            None => None,
        };
        let earlier = Earlier {
            newest: newest.source,
            newest_id: newest.id,
            with_data,
            original,
        };
        Ok(Some((view, earlier)))
    }

    /// Whether this key may read the source of a version now.
    async fn may_read(&self, id: SourceId) -> Result<bool, ClientError> {
        let (_, version) = match self.find_version(&id.to_string()).await {
            Err(error) if error.code() == Some(ProblemCode::NotFound) => return Ok(false),
            found => found?,
        };
        let access = self.source_access(&version.source.name).await?;
        Ok(access.may_read)
    }

    /// Takes a source of this key down, and waits until that is on the ledger. `newest` is its
    /// newest version.
    pub async fn take_down_own_source(
        &self,
        newest: VerifiedSource,
        reason: &str,
    ) -> Result<SourceView, SubmitError> {
        let last = newest.source.taken_down(newest.id, reason);
        let upload = SourceUpload::sign(self, &last, Vec::new()).await?;
        upload.publish(self).await?;
        self.until_published(upload.id(), Some(&upload)).await
    }

    /// Takes a source down as an admin.
    pub async fn take_down_source(
        &self,
        name: &str,
        reason: &str,
    ) -> Result<SourcePublished, ClientError> {
        let body = TakeDownSource {
            reason: reason.to_owned(),
        };
        self.request(Caller::Admin, routes::take_down_source(name, &body))
            .await
    }

    /// Waits until a version is on the ledger. With `upload`, finds out if the storage nodes have
    /// refused it.
    pub async fn until_published(
        &self,
        id: SourceId,
        upload: Option<&SourceUpload>,
    ) -> Result<SourceView, SubmitError> {
        let (transport, id) = (self.transport(), id.to_string());
        let began = transport.elapsed();
        let (mut pause, mut repeat_at) = (FIRST_PAUSE, FIRST_REPEAT);
        loop {
            let problem = match self.source(&id).await {
                Err(error) if error.code() == Some(ProblemCode::NotFound) => {
                    SubmitError::VersionWaits
                }
                Err(error) if error.is_temporary() => error.into(),
                found => return Ok(found?),
            };
            let waited = transport.elapsed().saturating_sub(began);
            if waited > TIMEOUT {
                return Err(problem);
            }
            if let Some(upload) = upload.filter(|_| waited >= repeat_at) {
                repeat_at *= 2;
                // The coordinator forgets a refused version, and then asks for its chunks again.
                match upload.publish(self).await {
                    Ok(published) => {
                        if let Some(missing) = published.missing.first() {
                            return Err(self.why_missing_again(*missing).await);
                        }
                    }
                    Err(error) if !error.is_temporary() => return Err(error.into()),
                    Err(_) => {}
                }
            }
            transport.wait(pause).await;
            pause = (pause * 2).min(LONGEST_PAUSE);
        }
    }

    /// Why the coordinator asks again for a chunk that it had. If it has lost the chunk, it says so
    /// to an owner who reads it.
    async fn why_missing_again(&self, sha256: Digest) -> SubmitError {
        let call = Call::of(Caller::Submitter, routes::blob(sha256));
        let max = self.status().limits.chunk_bytes;
        match self.hashed(&call, sha256, max).await {
            Err(ClientError::Refused(problem)) if problem.lost => {
                ClientError::Refused(problem).into()
            }
            _ => SubmitError::VersionRefused,
        }
    }
}

/// Versions that everybody may read, as far as the client knows. Their data is read without a
/// signature. The newest version of a source decides who may read, so it may have changed.
#[derive(Debug, Default)]
pub(crate) struct PublicVersions(Mutex<HashSet<SourceId>>);

impl PublicVersions {
    fn has(&self, id: SourceId) -> bool {
        self.lock().contains(&id)
    }

    fn set(&self, id: SourceId, is_public: bool) {
        let mut ids = self.lock();
        if is_public {
            ids.insert(id);
        } else {
            ids.remove(&id);
        }
    }

    fn lock(&self) -> MutexGuard<'_, HashSet<SourceId>> {
        // A poisoned lock still holds a valid set.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
