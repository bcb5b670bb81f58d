//! Client for one coordinator and the ledger that it serves.

mod version;

use crate::call::{Call, Caller};
use crate::error::ClientError;
#[cfg(not(target_family = "wasm"))]
use crate::native::cached_module::KeptModules;
use crate::request_sender::RequestSender;
use crate::sources::PublicVersions;
use crate::transport::{Header, Transport};
use bytes::Bytes;
use serde::de::DeserializeOwned;
use shared::api::routes;
use shared::api::status::Status;
use shared::ids::{ChainId, SubmitterKey, UnixMs};
use std::time::Duration;

#[derive(Debug)]
pub struct Client<T> {
    pub(crate) transport: T,
    chain: ChainId,
    status: Status,
    pub(crate) public_versions: PublicVersions,
    #[cfg(not(target_family = "wasm"))]
    pub(crate) modules: KeptModules,
}

impl<T: Transport> Client<T> {
    /// Asks the coordinator which ledger it serves. Fails if it is too old for this client.
    pub async fn open(transport: T) -> Result<Self, ClientError> {
        Self::open_within(transport, Duration::ZERO).await
    }

    /// Like [`open`](Self::open). Waits up to `outage` for a coordinator that answers 503.
    pub(crate) async fn open_within(transport: T, outage: Duration) -> Result<Self, ClientError> {
        let sender = RequestSender {
            outage,
            ..RequestSender::without_ledger(&transport)
        };
        let status: Status = sender
            .json(&Call::of(Caller::Anyone, routes::status()))
            .await?;
        if ChainId::of_origin(&status.origin) != status.chain_id {
            return Err(sender.not_understood("its chain_id is not the hash of its origin"));
        }
        version::check(&sender, &status).await?;

        Ok(Self {
            chain: status.chain_id,
            transport,
            status,
            public_versions: PublicVersions::default(),
            #[cfg(not(target_family = "wasm"))]
            modules: KeptModules::default(),
        })
    }

    /// A client for the same coordinator that sends its requests in another way.
    pub(crate) fn with_transport<U>(&self, transport: U) -> Client<U> {
        Client {
            transport,
            chain: self.chain,
            status: self.status.clone(),
            public_versions: PublicVersions::default(),
            #[cfg(not(target_family = "wasm"))]
            modules: self.modules.clone(),
        }
    }

    pub const fn chain(&self) -> ChainId {
        self.chain
    }

    /// The coordinator's status when the client was made.
    pub const fn status(&self) -> &Status {
        &self.status
    }

    pub const fn transport(&self) -> &T {
        &self.transport
    }

    /// The public key that signs requests and jobs.
    pub fn submitter_key(&self) -> Option<SubmitterKey> {
        self.transport.submitter_key()
    }

    /// Time for signatures.
    pub fn now(&self) -> UnixMs {
        self.transport.now()
    }

    /// Signs bytes with the submitter's key and appends the signature. `None` if there is no key.
    pub async fn sign(&self, mut bytes: Vec<u8>) -> Result<Option<Vec<u8>>, ClientError> {
        let signature = self.transport.sign(bytes.clone()).await?;
        Ok(signature.map(|signature| {
            bytes.extend_from_slice(&signature.0);
            bytes
        }))
    }

    pub(crate) const fn sender(&self) -> RequestSender<'_, T> {
        RequestSender {
            transport: &self.transport,
            chain: self.chain,
            outage: Duration::ZERO,
        }
    }

    /// Sends a request and parses its JSON answer.
    pub(crate) async fn json<A: DeserializeOwned>(&self, call: &Call) -> Result<A, ClientError> {
        self.sender().json(call).await
    }

    /// Sends a request and returns its answer of at most `max` bytes.
    pub(crate) async fn bytes(&self, call: &Call, max: u64) -> Result<Bytes, ClientError> {
        self.sender().bytes(call, max).await
    }

    /// Sends a request once, with additional `headers`. The caller reads the answer as a stream.
    pub(crate) async fn stream(
        &self,
        call: &Call,
        headers: &[Header],
    ) -> Result<T::Answer, ClientError> {
        self.sender().send(call, headers).await
    }

    /// Error for an answer that does not follow the protocol.
    pub fn not_understood(&self, reason: impl Into<String>) -> ClientError {
        self.sender().not_understood(reason)
    }
}
