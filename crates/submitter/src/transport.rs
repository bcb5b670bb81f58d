//! What the client needs from the machine that it runs on to talk to a coordinator.

use crate::call::Call;
use crate::error::ClientError;
use bytes::Bytes;
use http::StatusCode;
use shared::crypto::http_auth::{Credentials, DIGEST_HEADER, Http, digest_header};
use shared::ids::{ChainId, Signature, SubmitterKey, UnixMs};
use std::time::Duration;

/// Name and value of a header.
pub type Header = (&'static str, String);

/// Requests, keys and clocks of one machine. Futures of browsers are not `Send`.
pub trait Transport {
    type Answer: Answer;

    /// Sends one request. An answer with an error status is no error.
    fn send(
        &self,
        call: &Call,
        headers: Vec<Header>,
    ) -> impl Future<Output = Result<Self::Answer, Broken>>;

    /// Headers that show who sends a request. `request` is what may be signed for the ledger
    /// `chain`.
    fn authorize(
        &self,
        call: &Call,
        chain: ChainId,
        request: &Http,
    ) -> impl Future<Output = Result<Vec<Header>, ClientError>>;

    /// Looks at a refusal. `Ok` asks to send the request once more, with other credentials.
    fn handle_refusal(&self, call: &Call, error: ClientError) -> Result<(), ClientError> {
        let _ = call;
        Err(error)
    }

    /// Signs with the submitter's key. `None` if there is no key.
    fn sign(
        &self,
        message: Vec<u8>,
    ) -> impl Future<Output = Result<Option<Signature>, ClientError>>;

    fn submitter_key(&self) -> Option<SubmitterKey>;

    /// Owner of uploads, for requests with a token instead of the owner's signature.
    fn upload_owner(&self) -> Option<SubmitterKey> {
        None
    }

    /// The coordinator's address, and that of a proxy on the way, for messages.
    fn url(&self) -> String;

    /// The same with the proxy, if there is one, for errors that the proxy may have caused.
    fn url_and_proxy(&self) -> String {
        self.url()
    }

    fn retry_limit(&self) -> RetryLimit;

    /// Shows a message to the user.
    fn notice(&self, text: &str);

    /// Time for signatures.
    fn now(&self) -> UnixMs;

    /// Time since some moment in this process. Setting the clock does not change it.
    fn elapsed(&self) -> Duration;

    fn wait(&self, time: Duration) -> impl Future<Output = ()>;

    fn random_bytes<const N: usize>(&self) -> Result<[u8; N], ClientError>;
}

/// An answer whose body is read piece by piece.
pub trait Answer {
    fn status(&self) -> StatusCode;

    /// Whether the pieces of the body are still compressed with gzip.
    fn is_gzip(&self) -> bool {
        false
    }

    /// The next piece of the body, or `None` at its end.
    fn chunk(&mut self) -> impl Future<Output = Result<Option<Bytes>, Broken>>;
}

/// A connection that cannot be made, or that breaks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Broken {
    pub reason: String,
    /// Whether the coordinator may have received the request.
    pub connected: bool,
}

/// How long a request is repeated while the coordinator does not answer: until both are used up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RetryLimit {
    /// Counted from the first attempt.
    pub time: Duration,
    /// Number of attempts. It also helps uploads that took longer than `time` when they broke.
    pub tries: u32,
}

/// Headers of a request that was signed with these credentials.
pub fn signed_headers(request: &Http, credentials: &Credentials) -> Vec<Header> {
    vec![
        ("authorization", credentials.header()),
        (DIGEST_HEADER, digest_header(request.body_sha256)),
    ]
}
