//! Errors between this program and a coordinator. Their messages say what to do.

mod missing_evidence;

pub use missing_evidence::MissingEvidence;

use http::StatusCode;
use semver::Version;
use shared::api::problem::{Problem, ProblemCode};
use shared::guest::files::FilesError;
use shared::ids::{ChainId, Digest};
use std::path::PathBuf;
use submitter_core::page_error::{ErrorCode, PageError};

#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    #[cfg(not(target_family = "wasm"))]
    #[error(transparent)]
    BadUrl(#[from] platform::remote::address::AddressError),
    #[cfg(not(target_family = "wasm"))]
    #[error(transparent)]
    Tls(#[from] platform::remote::tls::TlsError),
    /// The coordinator does not answer.
    #[error("cannot reach the coordinator at {url}: {reason}; is it running, and is --url right?")]
    Unreachable {
        url: String,
        reason: String,
        /// Whether the coordinator may have received the request before the connection broke.
        connected: bool,
    },
    /// The coordinator answered with problem+json.
    #[error("{}", in_words(.0))]
    Refused(Box<Problem>),
    /// The answer does not come from a working coordinator.
    #[error("{url} did not answer like a Manyhands coordinator: {reason}")]
    NotUnderstood { url: String, reason: String },
    /// A proxy has refused a large request.
    #[error(
        "a proxy in front of {url} limits the size of uploads, and has refused this one (status 413). Cloudflare's free plan \
         allows 100 MB. Ask the operator to raise the limit, or for an address without the proxy"
    )]
    TooLargeForProxy { url: String },
    /// The server has another ledger than before.
    #[error(transparent)]
    OtherLedger(#[from] Box<OtherLedger>),
    #[error(transparent)]
    OldCoordinator(Box<OldCoordinator>),
    /// The request needs a token and there is none.
    #[error(
        "this needs an admin's token: give one with --token-file, or run it on the coordinator's machine with its --data directory (no token in {looked_in})"
    )]
    NoToken {
        /// Where a token was looked for.
        looked_in: PathBuf,
    },
    /// The server cannot check the signature that proves the admin's token.
    #[error(
        "what answers at {url} does not know the admin's token of this machine: it may be another coordinator. \
         If you are sure that it is yours, send it the token with --token-file {token_file}"
    )]
    ProofUnknown { url: String, token_file: PathBuf },
    /// Tokens are not sent over plain http to other machines.
    #[error("a token is not sent to {url} over plain http; use https")]
    PlainToken { url: String },
    /// A check can neither pass nor fail.
    #[error(transparent)]
    Missing(#[from] MissingEvidence),
    /// A blob does not have the requested hash.
    #[error("rule blob_hash: the coordinator gave other bytes than those with SHA-256 {sha256}")]
    WrongBytes { sha256: Digest },
    /// A majority has signed an output that no program can have made.
    #[error("the volunteers of task {task} signed an output that is not valid: {reason}")]
    BadOutput { task: u32, reason: FilesError },
    /// The rules of a private sum, or a question, cannot be used.
    #[error(transparent)]
    Rules(#[from] private_sums::RulesError),
    /// What the coordinator says of a private sum does not verify.
    #[error("the coordinator's answer about the private sum is wrong: {0}")]
    ForgedSum(String),
    /// A local file cannot be read or written.
    #[error("{path}: {reason}")]
    File { path: PathBuf, reason: String },
    /// A browser lacks a key, memory or another thing that the request needs.
    #[error("{}", .0.detail)]
    Browser(Box<PageError>),
}

/// The server has another ledger than before.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "{url} now serves the ledger {found_origin} (chain_id {found}), but it was {known_origin} (chain_id {known}) when this program first met it. \
     If that coordinator was set up again, accept its new ledger with --accept-new-ledger. Otherwise another server answers in its place"
)]
pub struct OtherLedger {
    pub url: String,
    /// Origin of the earlier ledger.
    pub known_origin: String,
    pub known: ChainId,
    /// Origin of the current ledger.
    pub found_origin: String,
    pub found: ChainId,
}

/// The coordinator's release is older than this client supports.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "the coordinator at {url} has version {found}, and this client needs {needed} or later. Ask its operator to upgrade it. Until then, {}",
    self.way_out()
)]
pub struct OldCoordinator {
    pub url: String,
    pub found: Version,
    pub needed: Version,
    /// Whether its page Downloads has any files.
    pub offers_client: bool,
}

impl OldCoordinator {
    fn way_out(&self) -> String {
        if self.offers_client {
            format!("use the client that it offers at {}/downloads", self.url)
        } else {
            format!("use a client of version {}", self.found)
        }
    }
}

impl ClientError {
    /// Error for an answer that does not come from a coordinator. Proxies answer 502 to 504 while no
    /// coordinator is behind them, and Cloudflare 520 to 530 ("Cloudflare 5xx errors" in its
    /// documentation). They may have passed the request on.
    pub(crate) fn of_stranger(url: String, status: StatusCode) -> Self {
        match status.as_u16() {
            413 => Self::TooLargeForProxy { url },
            429 | 500..=599 => Self::Unreachable {
                url,
                reason: answer_of_proxy(status),
                connected: true,
            },
            _ => Self::NotUnderstood {
                url,
                reason: format!("status {status}"),
            },
        }
    }

    pub fn file(path: impl Into<PathBuf>, reason: impl std::fmt::Display) -> Self {
        Self::File {
            path: path.into(),
            reason: reason.to_string(),
        }
    }

    /// The problem's code, if the coordinator sent one.
    pub fn code(&self) -> Option<ProblemCode> {
        match self {
            Self::Refused(problem) => Some(problem.code),
            _ => None,
        }
    }

    /// Whether the coordinator or its proxy has answered 503. The address is right then.
    pub(crate) fn is_unavailable(&self) -> bool {
        let unavailable = StatusCode::SERVICE_UNAVAILABLE;
        match self {
            Self::Refused(problem) => problem.status == unavailable.as_u16(),
            Self::Unreachable { reason, .. } => *reason == answer_of_proxy(unavailable),
            _ => false,
        }
    }

    /// Whether the same request may succeed later.
    pub fn is_temporary(&self) -> bool {
        match self {
            Self::Unreachable { .. } => true,
            Self::Missing(evidence) => evidence.is_temporary(),
            Self::Browser(error) => error.is_temporary(),
            Self::Refused(problem) if problem.code == ProblemCode::Unknown => self.is_unavailable(),
            Self::Refused(problem) => matches!(
                problem.code,
                ProblemCode::RateLimited
                    | ProblemCode::Busy
                    | ProblemCode::NotLeader
                    | ProblemCode::Draining
                    // Each try is signed anew, so a load balancer has sent this one twice.
                    | ProblemCode::ReplayedRequest
            ),
            _ => false,
        }
    }
}

impl From<PageError> for ClientError {
    fn from(error: PageError) -> Self {
        Self::Browser(Box::new(error))
    }
}

/// What the page says about an error. It has its own text for each code.
impl From<&ClientError> for PageError {
    fn from(error: &ClientError) -> Self {
        let code = match error {
            ClientError::Browser(error) => return (**error).clone(),
            ClientError::Refused(problem) => return Self::of_problem(problem),
            // Its reason is that of a browser, such as "Failed to fetch", and tells users nothing.
            ClientError::Unreachable { .. } => {
                return Self::new(ErrorCode::Unreachable, "");
            }
            ClientError::NotUnderstood { reason, .. } => {
                return Self::new(ErrorCode::NotUnderstood, reason);
            }
            ClientError::WrongBytes { .. }
            | ClientError::BadOutput { .. }
            | ClientError::ForgedSum(_) => ErrorCode::Tampered,
            ClientError::OtherLedger(other) => {
                let detail = format!("chain_id {} instead of {}", other.found, other.known);
                return Self::new(ErrorCode::OtherLedger, detail);
            }
            ClientError::Missing(_) => ErrorCode::Unavailable,
            ClientError::Rules(_) => ErrorCode::Rules,
            _ => ErrorCode::Refused,
        };
        Self::new(code, error.to_string())
    }
}

impl From<ClientError> for PageError {
    fn from(error: ClientError) -> Self {
        Self::from(&error)
    }
}

fn answer_of_proxy(status: StatusCode) -> String {
    let answer = format!("a server in between answers {}", status.as_u16());
    // A proxy's own codes, such as Cloudflare's 521, have no standard reason.
    match status.canonical_reason() {
        Some(reason) => format!("{answer} {reason}"),
        None => answer,
    }
}

fn in_words(problem: &Problem) -> String {
    let mut text = problem.title.clone();
    if !problem.detail.is_empty() && problem.detail != problem.title {
        text.push_str(": ");
        text.push_str(&problem.detail);
    }
    for fault in problem
        .errors
        .iter()
        .filter(|fault| fault.detail != problem.detail)
    {
        text.push_str("\n  ");
        text.push_str(&fault.pointer);
        text.push_str(": ");
        text.push_str(&fault.detail);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_errors_of_a_proxy_are_retried_but_its_upload_limit_is_named() {
        let of =
            |status| ClientError::of_stranger("URL".into(), StatusCode::from_u16(status).unwrap());
        for status in [429, 500, 502, 503, 504, 520, 521, 524, 530] {
            assert!(of(status).is_temporary(), "{status}");
        }
        for status in [403, 404, 413] {
            assert!(!of(status).is_temporary(), "{status}");
        }
        assert!(of(413).to_string().contains("limits the size of uploads"));
    }
}
