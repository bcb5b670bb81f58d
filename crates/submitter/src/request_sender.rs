//! Sends HTTP requests: adds credentials, retries when that is safe, limits what is read, and turns
//! every failure into a [`ClientError`].

use crate::call::Call;
use crate::error::ClientError;
use crate::transport::{Answer as _, Broken, Header, Transport};
use bytes::{Bytes, BytesMut};
use http::StatusCode;
use serde::de::DeserializeOwned;
use shared::api::gzip;
use shared::api::problem::{Problem, ProblemCode};
use shared::crypto::http_auth::Http;
use shared::ids::{ChainId, Digest, RequestNonce};
use std::time::Duration;

/// Common part of the ledger's paths.
const LEDGER: &str = "/api/v1/ledger/";
/// Largest JSON answer, bytes. Protects this program's memory from a hostile server.
const MAX_JSON_BYTES: u64 = 128 << 20;
const MAX_PROBLEM_BYTES: u64 = 1 << 20;
const FIRST_PAUSE: Duration = Duration::from_millis(100);
const LONGEST_PAUSE: Duration = Duration::from_secs(5);
/// Retry this long before telling the user.
const SILENT_TRIES: Duration = Duration::from_secs(2);

/// Sends requests to one server. `chain` is all zeros until the ledger is known.
#[derive(Debug)]
pub(crate) struct RequestSender<'a, T> {
    pub(crate) transport: &'a T,
    pub(crate) chain: ChainId,
    /// After an answer 503, a request is repeated for at least this long.
    pub(crate) outage: Duration,
}

impl<'a, T: Transport> RequestSender<'a, T> {
    /// For requests that are not signed for a ledger.
    pub(crate) const fn without_ledger(transport: &'a T) -> Self {
        let chain = ChainId([0; 32]);
        Self {
            transport,
            chain,
            outage: Duration::ZERO,
        }
    }

    pub(crate) async fn json<A: DeserializeOwned>(&self, call: &Call) -> Result<A, ClientError> {
        let body = self.bytes(call, MAX_JSON_BYTES).await?;
        self.parse(call, &body)
    }

    /// Like [`json`](Self::json), but does not wait for a server that is busy or away.
    pub(crate) async fn json_once<A: DeserializeOwned>(
        &self,
        call: &Call,
    ) -> Result<A, ClientError> {
        let answer = self.send(call, &[]).await?;
        self.parse(call, &self.read(answer, MAX_JSON_BYTES).await?)
    }

    fn parse<A: DeserializeOwned>(&self, call: &Call, body: &[u8]) -> Result<A, ClientError> {
        serde_json::from_slice(body)
            .map_err(|error| self.not_understood(format!("{}: {error}", call.target)))
    }

    pub(crate) async fn bytes(&self, call: &Call, max: u64) -> Result<Bytes, ClientError> {
        let (began, mut retry_limit) = (self.transport.elapsed(), self.transport.retry_limit());
        let mut pause = FIRST_PAUSE;
        let mut tries = 1;
        loop {
            let result = match self.send(call, &[]).await {
                Ok(answer) => self.read(answer, max).await,
                Err(error) => Err(error),
            };
            let error = match result {
                Ok(bytes) => return Ok(bytes),
                Err(error) if error.is_temporary() => error,
                Err(error) => return Err(error),
            };
            let may_have_been_done = matches!(
                error,
                ClientError::Unreachable {
                    connected: true,
                    ..
                }
            ) || error.code() == Some(ProblemCode::ReplayedRequest);
            // The coordinator may have acted on the request. Only idempotent ones are sent again.
            if may_have_been_done && !call.repeatable {
                return Err(error);
            }
            if error.is_unavailable() {
                retry_limit.time = retry_limit.time.max(self.outage);
            }
            let asked = match &error {
                ClientError::Refused(problem) => problem.retry_after_seconds,
                _ => None,
            };
            let wait = match asked {
                Some(seconds) => Duration::from_secs(seconds),
                None => self.jittered(pause)?,
            };
            let elapsed = self.transport.elapsed().saturating_sub(began);
            let has_tries = tries < retry_limit.tries && wait <= LONGEST_PAUSE;
            if elapsed + wait > retry_limit.time && !has_tries {
                return Err(error);
            }
            if elapsed + wait > SILENT_TRIES {
                self.transport.notice(&format!("{error} (trying again)"));
            }
            self.transport.wait(wait).await;
            pause = (pause * 2).min(LONGEST_PAUSE);
            tries += 1;
        }
    }

    /// Sends a request. An error status becomes a [`ClientError`].
    pub(crate) async fn send(
        &self,
        call: &Call,
        headers: &[Header],
    ) -> Result<T::Answer, ClientError> {
        match self.send_once(call, headers).await {
            Ok(answer) => Ok(answer),
            Err(error) => {
                self.transport.handle_refusal(call, error)?;
                self.send_once(call, headers).await
            }
        }
    }

    async fn send_once(&self, call: &Call, headers: &[Header]) -> Result<T::Answer, ClientError> {
        let body = call.body.as_ref().map_or(&[][..], |(_, body)| body);
        let request = Http {
            method: call.method.as_str().to_owned(),
            target: call.target.clone(),
            body_sha256: Digest::of(body),
            time_ms: self.transport.now(),
            nonce: RequestNonce(self.transport.random_bytes()?),
        };
        let authorizing = self.transport.authorize(call, self.chain, &request);
        let mut all = authorizing.await?;
        all.extend_from_slice(headers);
        let sent = self.transport.send(call, all).await;
        let answer = sent.map_err(|broken| self.unreachable(broken))?;
        if answer.status().is_success() {
            return Ok(answer);
        }
        Err(self.problem(call, answer).await)
    }

    async fn read(&self, mut answer: T::Answer, max: u64) -> Result<Bytes, ClientError> {
        let is_gzip = answer.is_gzip();
        let max_body = if is_gzip {
            gzip::max_encoded_len(max)
        } else {
            max
        };
        let mut body = BytesMut::new();
        while let Some(piece) = answer
            .chunk()
            .await
            .map_err(|broken| self.unreachable(broken))?
        {
            if (body.len() + piece.len()) as u64 > max_body {
                let reason = format!("more than the {max} bytes that are allowed here");
                return Err(self.not_understood(reason));
            }
            body.extend_from_slice(&piece);
        }
        if !is_gzip {
            return Ok(body.freeze());
        }
        let decoded = gzip::decode(&body, max).map(Bytes::from);
        decoded.map_err(|error| self.not_understood(error.to_string()))
    }

    async fn problem(&self, call: &Call, answer: T::Answer) -> ClientError {
        let status = answer.status();
        let of_ledger = call.target.starts_with(LEDGER);
        let body = match self.read(answer, MAX_PROBLEM_BYTES).await {
            Ok(body) => body,
            Err(error) => return error,
        };
        match serde_json::from_slice::<Problem>(&body) {
            Ok(problem) => ClientError::Refused(Box::new(problem)),
            // A plain file server can serve a ledger, but it does not answer with problem+json.
            Err(_) if of_ledger && status == StatusCode::NOT_FOUND => not_found(),
            Err(_) => ClientError::of_stranger(self.transport.url_and_proxy(), status),
        }
    }

    fn unreachable(&self, Broken { reason, connected }: Broken) -> ClientError {
        ClientError::Unreachable {
            url: self.transport.url_and_proxy(),
            reason,
            connected,
        }
    }

    pub(crate) fn not_understood(&self, reason: impl Into<String>) -> ClientError {
        ClientError::NotUnderstood {
            url: self.transport.url_and_proxy(),
            reason: reason.into(),
        }
    }

    /// Between half and all of `pause`, so that many clients do not retry at the same moment.
    fn jittered(&self, pause: Duration) -> Result<Duration, ClientError> {
        let [byte] = self.transport.random_bytes::<1>()?;
        Ok(pause / 2 + pause * u32::from(byte) / 512)
    }
}

fn not_found() -> ClientError {
    ClientError::Refused(Box::new(Problem::new(ProblemCode::NotFound, "")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::call::Caller;
    use crate::client::Client;
    use crate::scripted::{Scripted, ScriptedAnswer};
    use futures_util::FutureExt as _;
    use shared::api::routes;

    #[test]
    fn a_request_that_arrived_twice_is_sent_again_only_if_it_is_idempotent() {
        let answer = |call: Call| {
            let replayed = ScriptedAnswer::refused(ProblemCode::ReplayedRequest);
            let mut transport = Scripted::new([replayed, ScriptedAnswer::json(&7)]);
            transport.tries = 2;
            let asking = async { Client::open(transport).await?.json::<u8>(&call).await };
            asking.now_or_never().unwrap().map_err(|error| error.code())
        };
        let call = || Call::of(Caller::Key, routes::jobs());
        assert_eq!(answer(call()), Ok(7));
        assert_eq!(
            answer(call().once()),
            Err(Some(ProblemCode::ReplayedRequest))
        );
    }

    #[test]
    fn a_compressed_answer_is_decoded_up_to_the_limit() {
        let get = |max: u64| {
            let transport = Scripted::new([ScriptedAnswer::gzip(&[7; 9_000])]);
            let sha256 = Digest::of(&[7; 9_000]);
            let call = Call::of(Caller::Anyone, routes::blob(sha256));
            let asking = async {
                Client::open(transport)
                    .await?
                    .hashed(&call, sha256, max)
                    .await
            };
            asking.now_or_never().unwrap()
        };
        assert_eq!(get(9_000).unwrap().len(), 9_000);
        assert!(matches!(get(8_999), Err(ClientError::NotUnderstood { .. })));
    }
}
