//! HTTP client for a storage node. It signs its requests and, except on public routes, accepts only
//! answers that the node has signed.

use super::asking::Responsiveness;
use super::error::LinkError;
use super::wire::{
    self, BLOBS, CHAIN_HEADER, Identity, MAX_BLOB_BYTES, MAX_MESSAGE_BYTES, MEDIA_TYPE, PROTOCOL,
    Refusal,
};
use super::wire::{HelperTotal, MakeTotal, OpenSum, ReportCheck, SumOpened, VerifyReports};
use bytes::{Bytes, BytesMut};
use platform::clock::Clock;
use platform::entropy::random_bytes;
use platform::remote::address::Address;
use platform::remote::http_client::HttpClient;
pub use platform::remote::http_client::HttpClientError as RemoteError;
use reqwest::header::{AUTHORIZATION, CONTENT_TYPE, HeaderMap, HeaderName, HeaderValue};
use reqwest::{Method, Response};
use serde::Serialize;
use serde::de::DeserializeOwned;
use shared::api::problem::Problem;
use shared::crypto::SecretKey;
use shared::crypto::http_answer::{Answer, HEADER};
use shared::crypto::http_auth::{Credentials, DIGEST_HEADER, Http, digest_header};
use shared::ids::{AckKey, ChainId, Digest, RequestNonce};
use std::path::PathBuf;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};

const IDENTITY: &str = "/api/v1/storage/identity";
const MAX_PROBLEM_BYTES: usize = 64 * 1024;

/// How to reach a storage node, and which keys to use.
#[derive(Debug, Clone)]
pub struct RemoteSettings {
    pub address: Address,
    /// PEM file with additional certificates to trust.
    pub ca: Option<PathBuf>,
    pub chain: ChainId,
    /// Signs the requests: the leader's key, or a storage node's ack key.
    pub key: SecretKey,
    /// Key that must sign the answers, as the policy names it. `None` before there is a policy: the
    /// key in the first answer is trusted from then on.
    pub ack_key: Option<AckKey>,
}

/// A storage node in another process.
#[derive(Debug)]
pub struct RemoteNode {
    settings: RemoteSettings,
    label: String,
    http: HttpClient,
    ack_key: OnceLock<AckKey>,
    /// Keys that sign a request if the node refuses that of the settings.
    other_keys: Vec<SecretKey>,
    /// Position of the key that the node accepted last. That of the settings is the first.
    accepted_key: AtomicUsize,
    pub(super) responsiveness: Responsiveness,
}

/// The header by which a client chooses between the forms of a public answer.
pub(super) type FormHeader = (HeaderName, HeaderValue);

/// An answer from a public route.
#[derive(Debug)]
pub(super) struct PublicRead {
    pub(super) status: u16,
    pub(super) headers: HeaderMap,
    pub(super) body: Bytes,
}

/// A request before it is signed.
struct Call {
    method: Method,
    target: String,
    body: Bytes,
}

type Result<T, E = LinkError> = std::result::Result<T, E>;

impl RemoteNode {
    /// Makes the client. Nothing is sent yet.
    pub fn new(settings: RemoteSettings) -> Result<Self, RemoteError> {
        let http = HttpClient::new(&settings.address, settings.ca.as_deref())?;
        let ack_key = OnceLock::new();
        if let Some(key) = settings.ack_key {
            ack_key.get_or_init(|| key);
        }
        Ok(Self {
            label: settings.address.text(),
            http,
            ack_key,
            other_keys: Vec::new(),
            accepted_key: AtomicUsize::new(0),
            responsiveness: Responsiveness::default(),
            settings,
        })
    }

    /// The node's address.
    pub fn label(&self) -> &str {
        &self.label
    }

    /// The key that signs the node's answers, if known.
    pub fn ack_key(&self) -> Option<AckKey> {
        self.ack_key.get().copied()
    }

    pub const fn address(&self) -> &Address {
        &self.settings.address
    }

    /// Asks for the node's identity. If its key is not known yet, the key in this answer is
    /// trusted.
    pub(super) async fn identity(&self) -> Result<Identity> {
        let call = Call::ask("identity", &());
        let (answer, signature, body) = self.send(&call).await?;
        let identity = self.decode::<Identity>(&body);
        let key = match (self.ack_key.get(), &identity) {
            (Some(key), _) => *key,
            (None, Ok(identity)) => identity.ack_key,
            (None, Err(_)) => return identity,
        };
        self.check(&answer, key, &signature)?;
        Ok(Identity {
            ack_key: *self.ack_key.get_or_init(|| key),
            ..identity?
        })
    }

    /// Sends a request and reads the signed answer.
    pub(super) async fn ask<Q: Serialize, A: DeserializeOwned>(
        &self,
        verb: &str,
        question: &Q,
    ) -> Result<A> {
        let key = self.key().await?;
        let (answer, signature, body) = self.send(&Call::ask(verb, question)).await?;
        self.check(&answer, key, &signature)?;
        self.decode(&body)
    }

    /// Fails unless the node serves as the helper of private sums.
    pub async fn check_is_helper(&self) -> Result<()> {
        self.ask("sums/offered", &()).await
    }

    pub async fn open_sum(&self, request: &OpenSum) -> Result<SumOpened> {
        self.ask("sums/open", request).await
    }

    pub async fn verify_reports(&self, request: &VerifyReports) -> Result<Vec<ReportCheck>> {
        self.ask("sums/verify", request).await
    }

    pub async fn make_total(&self, request: &MakeTotal) -> Result<HelperTotal> {
        self.ask("sums/total", request).await
    }

    pub(super) async fn put_blob(&self, sha256: Digest, bytes: Bytes) -> Result<()> {
        let key = self.key().await?;
        let call = Call {
            method: Method::PUT,
            target: format!("{BLOBS}{sha256}"),
            body: bytes,
        };
        let (answer, signature, body) = self.send(&call).await?;
        self.check(&answer, key, &signature)?;
        self.decode(&body)
    }

    /// Reads a blob and checks its hash. `None` when the node does not have it.
    pub(super) async fn read_blob(&self, sha256: Digest) -> Result<Option<Vec<u8>>> {
        let key = self.key().await?;
        let call = Call {
            method: Method::GET,
            target: format!("{BLOBS}{sha256}"),
            body: Bytes::new(),
        };
        let (answer, signature, body) = self.send(&call).await?;
        self.check(&answer, key, &signature)?;
        if answer.status == 404 {
            return Ok(None);
        }
        if answer.status != 200 {
            return self.decode(&body);
        }
        if answer.body_sha256 != sha256 {
            return Err(self.bad_answer("these are not the bytes that were asked for".to_owned()));
        }
        Ok(Some(body.into()))
    }

    /// Reads a public route, whose answer is not signed.
    pub(super) async fn read_public(&self, target: &str) -> Result<PublicRead> {
        self.read_public_as(target, None).await
    }

    /// Like [`read_public`](Self::read_public), in the form that the reader has chosen.
    pub(super) async fn read_public_as(
        &self,
        target: &str,
        form: Option<FormHeader>,
    ) -> Result<PublicRead> {
        let reading = self.http.get(self.settings.address.join(target));
        let response = reading.headers(form.into_iter().collect()).send().await;
        let response = response.map_err(|error| self.unreachable(&error))?;
        self.read_opened(response).await
    }

    /// Opens a public route whose answer may be long. Its body is not read yet.
    pub(super) async fn open_public(&self, target: &str) -> Result<Response> {
        let reading = self.http.get(self.settings.address.join(target)).send();
        reading.await.map_err(|error| self.unreachable(&error))
    }

    /// Reads the body of an opened answer.
    pub(super) async fn read_opened(&self, response: Response) -> Result<PublicRead> {
        let (status, headers) = (response.status().as_u16(), response.headers().clone());
        let body = self.read(response, MAX_MESSAGE_BYTES).await?;
        Ok(PublicRead {
            status,
            headers,
            body,
        })
    }

    async fn key(&self) -> Result<AckKey> {
        match self.ack_key.get() {
            Some(key) => Ok(*key),
            None => Ok(self.identity().await?.ack_key),
        }
    }

    /// Returns the answer as the node should have signed it, its signature, and its body.
    ///
    /// A node knows the leader by the key of the newest policy that it has. One that is new or
    /// behind still expects a key that was replaced, so the leader's keys are tried in turn.
    async fn send(&self, call: &Call) -> Result<(Answer, String, Bytes)> {
        let key_at = |at: usize| {
            let other = at.checked_sub(1).and_then(|at| self.other_keys.get(at));
            other.unwrap_or(&self.settings.key)
        };
        let first = self.accepted_key.load(Ordering::Relaxed);
        let mut at = first;
        loop {
            let sent = self.send_as(key_at(at), call).await;
            if sent.is_ok() {
                self.accepted_key.store(at, Ordering::Relaxed);
            }
            at = (at + 1) % (self.other_keys.len() + 1);
            if at == first || !sent.as_ref().is_err_and(LinkError::is_forbidden) {
                return sent;
            }
        }
    }

    async fn send_as(&self, key: &SecretKey, call: &Call) -> Result<(Answer, String, Bytes)> {
        let settings = &self.settings;
        // The signed target names the receiver once its key is known, so that other nodes refuse
        // the request. Any node may be asked for its identity.
        let target = match self.ack_key.get() {
            Some(key) if call.target != IDENTITY => format!("{}?to={key}", call.target),
            _ => call.target.clone(),
        };
        let body_sha256 = Digest::of(&call.body);
        let request = Http {
            method: call.method.as_str().to_owned(),
            target,
            body_sha256,
            time_ms: Clock::System.now(),
            nonce: RequestNonce(random_bytes()),
        };
        let credentials = Credentials::sign(settings.chain, key, &request);
        let sending = self
            .http
            .request(
                call.method.clone(),
                settings.address.join(&request.target),
                call.body.len(),
            )
            .header(AUTHORIZATION, credentials.header())
            .header(DIGEST_HEADER, digest_header(body_sha256))
            .header(CHAIN_HEADER, settings.chain.to_string())
            .header(CONTENT_TYPE, MEDIA_TYPE)
            .body(call.body.clone());
        let response = sending.send().await;
        let response = response.map_err(|error| self.unreachable(&error))?;
        self.responsiveness.note_alive();
        let status = response.status().as_u16();
        let signature = response.headers().get(HEADER);
        let signature = signature.and_then(|value| value.to_str().ok());
        let Some(signature) = signature.map(str::to_owned) else {
            return Err(self.problem(response).await);
        };
        let max = MAX_MESSAGE_BYTES.max(MAX_BLOB_BYTES);
        let body = self.read(response, max).await?;
        let answer = Answer {
            request_nonce: request.nonce,
            status,
            body_sha256: Digest::of(&body),
        };
        Ok((answer, signature, body))
    }

    fn check(&self, answer: &Answer, key: AckKey, signature: &str) -> Result<()> {
        answer
            .verify(self.settings.chain, &key, signature)
            .map_err(|error| self.bad_answer(error.to_string()))
    }

    fn decode<A: DeserializeOwned>(&self, body: &[u8]) -> Result<A> {
        let answer: std::result::Result<A, Refusal> =
            wire::decode(body).map_err(|error| self.bad_answer(error.to_string()))?;
        answer.map_err(|refusal| LinkError::Refused {
            node: self.label.clone(),
            refusal,
        })
    }

    async fn read(&self, mut response: Response, max: usize) -> Result<Bytes> {
        let mut body = BytesMut::new();
        loop {
            let piece = response.chunk().await;
            let Some(piece) = piece.map_err(|error| self.unreachable(&error))? else {
                return Ok(body.freeze());
            };
            if body.len() + piece.len() > max {
                return Err(self.bad_answer(format!("it has more than {max} bytes")));
            }
            body.extend_from_slice(&piece);
        }
    }

    async fn problem(&self, response: Response) -> LinkError {
        let status = response.status();
        let body = match self.read(response, MAX_PROBLEM_BYTES).await {
            Ok(body) => body,
            Err(error) => return error,
        };
        match serde_json::from_slice::<Problem>(&body) {
            Ok(problem) => LinkError::Problem {
                node: self.label.clone(),
                problem: Box::new(problem),
            },
            Err(_) => self.bad_answer(format!(
                "it is not signed and has the status {status}{}",
                self.http.proxy().note()
            )),
        }
    }

    fn unreachable(&self, error: &reqwest::Error) -> LinkError {
        let mut innermost: &dyn std::error::Error = error;
        while let Some(source) = innermost.source() {
            innermost = source;
        }
        LinkError::Unreachable {
            node: self.label.clone(),
            reason: format!("{innermost}{}", self.http.proxy().note()),
        }
    }

    fn bad_answer(&self, reason: String) -> LinkError {
        LinkError::BadAnswer {
            node: self.label.clone(),
            reason,
        }
    }
}

impl Call {
    fn ask<Q: Serialize>(verb: &str, question: &Q) -> Self {
        Self {
            method: Method::POST,
            target: format!("{PROTOCOL}{verb}"),
            body: wire::encode(question).into(),
        }
    }
}

/// Connection settings that a leader uses for all storage nodes outside its process.
#[derive(Debug, Clone)]
pub struct RemoteAccess {
    /// PEM file with additional certificates to trust.
    pub ca: Option<PathBuf>,
    pub chain: ChainId,
    /// The leader's key, which signs the requests.
    pub key: SecretKey,
    /// The leader's keys in other policies, for nodes that are not at the same one.
    pub other_keys: Vec<SecretKey>,
}

impl RemoteAccess {
    /// A client for the storage node at `address`. Without `ack_key`, the key in the node's first
    /// answer is trusted from then on.
    pub fn node(
        &self,
        address: Address,
        ack_key: Option<AckKey>,
    ) -> Result<Arc<RemoteNode>, RemoteError> {
        let settings = RemoteSettings {
            address,
            ca: self.ca.clone(),
            chain: self.chain,
            key: self.key.clone(),
            ack_key,
        };
        Ok(Arc::new(RemoteNode {
            other_keys: self.other_keys.clone(),
            ..RemoteNode::new(settings)?
        }))
    }
}
