//! Describes an API request: what to send, with which credentials, and whether it may be repeated.

use crate::upload::UPLOADS_AT_ONCE;
use bytes::Bytes;
use http::Method;
use shared::api::routes::Request;
use std::time::Duration;

/// Speed at which a body still arrives in time. Parallel uploads share a line of 32 KiB/s.
const SLOWEST_BYTES_PER_SECOND: usize = (32 << 10) / UPLOADS_AT_ONCE;

/// Credentials of a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Caller {
    /// No credentials.
    Anyone,
    /// The submitter's signature, or the token if it is used for all requests.
    Submitter,
    /// The submitter's signature, even if there is a token.
    Key,
    /// The admin's token, or a signature that proves it.
    Admin,
}

#[derive(Debug, Clone)]
pub struct Call {
    pub method: Method,
    /// Path and query.
    pub target: String,
    pub body: Option<(&'static str, Bytes)>,
    pub caller: Caller,
    /// Whether the request is idempotent. Others are not repeated if the connection breaks.
    pub repeatable: bool,
    /// How much longer than usual the server may work before it answers.
    pub work_time: Duration,
    /// Whether the answer may be compressed. Browsers always allow that, and decode it themselves.
    pub accepts_gzip: bool,
}

impl Call {
    pub(crate) fn of<A>(caller: Caller, request: Request<A>) -> Self {
        Self {
            method: request.method.parse().expect("routes have valid methods"),
            target: request.target,
            body: request.json.map(|json| ("application/json", json.into())),
            caller,
            repeatable: true,
            work_time: Duration::ZERO,
            accepts_gzip: false,
        }
    }

    /// The call for a route whose body is not JSON.
    pub(crate) fn upload<A>(caller: Caller, request: Request<A>, bytes: Bytes) -> Self {
        Self {
            body: Some(("application/octet-stream", bytes)),
            ..Self::of(caller, request)
        }
    }

    /// Time that a transport adds to its usual timeout. It cannot see how far a body has been sent.
    pub fn extra_time(&self) -> Duration {
        let body_bytes = self.body.as_ref().map_or(0, |(_, body)| body.len());
        let sending = Duration::from_secs((body_bytes / SLOWEST_BYTES_PER_SECOND) as u64);
        sending.saturating_add(self.work_time)
    }

    /// Marks the request as not idempotent.
    #[must_use]
    pub fn once(self) -> Self {
        Self {
            repeatable: false,
            ..self
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::routes;

    #[test]
    fn a_large_body_and_long_work_get_extra_time() {
        let mut call = Call::upload(Caller::Key, routes::put_blobs(), "short".into());
        assert_eq!(call.extra_time(), Duration::ZERO);
        call.body = Some(("text/plain", Bytes::from(vec![0_u8; 1 << 20])));
        assert_eq!(call.extra_time().as_secs(), 192);
        call.work_time = Duration::from_secs(8);
        assert_eq!(call.extra_time().as_secs(), 200);
    }
}
