//! Publishes versions of sources: signs them and uploads the chunks that the coordinator is
//! missing.

use crate::call::Caller;
use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use crate::upload::{Chunk, MAX_ROUNDS, SubmitError, upload_chunks};
use futures_util::Stream;
use shared::api::routes;
use shared::api::sources::{PublishSource, SourcePublished};
use shared::crypto::codec::Canonical as _;
use shared::ids::SourceId;
use shared::job::leaf::{Leaf, encode_list};
use shared::source::Source;
use submitter_core::upload_list::Missing;

/// A signed version and what is uploaded for it, without its chunks.
#[derive(Debug, Clone)]
pub struct SourceUpload {
    id: SourceId,
    chunks: Vec<Leaf>,
    request: PublishSource,
}

impl SourceUpload {
    /// Signs a version with the client's key. `chunks` are those that it has.
    pub async fn sign<T: Transport>(
        client: &Client<T>,
        source: &Source,
        chunks: Vec<Leaf>,
    ) -> Result<Self, SubmitError> {
        source.check().map_err(SubmitError::Source)?;
        let signed = client.sign(source.encode(client.chain())).await?;
        Ok(Self {
            id: source.id(client.chain()),
            request: PublishSource {
                source: signed.ok_or(SubmitError::NoKey)?,
                leaves: encode_list(&chunks),
            },
            chunks,
        })
    }

    pub const fn id(&self) -> SourceId {
        self.id
    }

    /// Hands the version over. Repeating it changes nothing. The version is published once no chunk
    /// is missing and it is on the ledger.
    pub async fn publish<T: Transport>(
        &self,
        client: &Client<T>,
    ) -> Result<SourcePublished, ClientError> {
        let request = routes::publish_source(&self.request);
        let published = client.request(Caller::Submitter, request).await?;
        if published.source_id == self.id {
            return Ok(published);
        }
        let reason = format!("it calls version {} {}", self.id, published.source_id);
        Err(client.not_understood(reason))
    }

    /// Uploads what the coordinator is missing. `read` is called for each round and returns the
    /// chunks in order. Fails if they are not those that were hashed. `on_uploaded` gets the length
    /// of each chunk that is uploaded or needs no upload.
    pub async fn upload<T: Transport, S>(
        &self,
        client: &Client<T>,
        mut published: SourcePublished,
        mut read: impl FnMut() -> Result<S, SubmitError>,
        on_uploaded: impl Fn(u64),
    ) -> Result<(), SubmitError>
    where
        S: Stream<Item = Result<Chunk, SubmitError>>,
    {
        for _ in 0..MAX_ROUNDS {
            let before = published.missing_total;
            if before == 0 {
                return Ok(());
            }
            let missing = Missing::new(&published.missing, before);
            upload_chunks(client, &self.chunks, read()?, missing, &on_uploaded).await?;
            published = self.publish(client).await?;
            if published.missing_total >= before {
                break;
            }
        }
        match published.missing_total {
            0 => Ok(()),
            missing => Err(SubmitError::StillMissing(missing)),
        }
    }
}
