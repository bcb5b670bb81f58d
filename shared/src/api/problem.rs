//! API errors: every error is `application/problem+json` (RFC 9457) with a machine-readable code.

use serde::{Deserialize, Serialize};

/// Media type of a problem.
pub const MEDIA_TYPE: &str = "application/problem+json";

macro_rules! codes {
    ($($(#[$doc:meta])* $name:ident = $status:literal, $title:literal;)*) => {
        /// Machine-readable code of an error.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
        #[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
        #[serde(rename_all = "snake_case")]
        pub enum ProblemCode {
            $($(#[$doc])* $name,)*
            /// A code that this version does not know. The problem's status says what kind it is.
            #[serde(other)]
            Unknown,
        }

        impl ProblemCode {
            /// Every code that a server sends, for documentation and tests.
            pub const ALL: &'static [Self] = &[$(Self::$name),*];

            /// HTTP status of this error.
            pub const fn status(self) -> u16 {
                match self { $(Self::$name => $status,)* Self::Unknown => 500 }
            }

            /// Short description, the same for every error with this code.
            pub const fn title(self) -> &'static str {
                match self { $(Self::$name => $title,)* Self::Unknown => "An unknown error" }
            }
        }
    };
}

codes! {
    /// A parameter, the path or the body does not have the form that the route needs.
    InvalidRequest = 400, "The request is not valid";
    /// A route that changes something accepts only JSON or octet-stream.
    UnsupportedMediaType = 415, "Unsupported media type";
    /// The body is larger than the route allows.
    BodyTooLarge = 413, "The body is too large";
    /// The route or resource does not exist, or you may not see it.
    NotFound = 404, "Not found";
    /// The route exists, but not with this method.
    MethodNotAllowed = 405, "Method not allowed";
    /// The route needs credentials.
    Unauthenticated = 401, "Credentials are needed";
    /// The `Authorization` header is malformed.
    BadCredentials = 401, "The credentials cannot be read";
    /// The request's time differs from the server's by more than 120 s.
    StaleSignature = 401, "The request's signature is stale";
    /// The request's nonce was used before.
    ReplayedRequest = 401, "The request was seen before";
    /// The request's signature does not verify.
    BadSignature = 401, "The request's signature does not verify";
    /// The token is unknown, expired or revoked.
    BadToken = 401, "The token is not valid";
    /// The token lacks a scope.
    MissingScope = 403, "The token lacks a scope";
    /// The key is not approved on a coordinator that runs with `--submitters approved`.
    NotApproved = 403, "The key is not approved";
    /// Posting is open only to loopback, and the request has another Origin, a foreign Host or a
    /// forwarded header.
    ForeignOrigin = 403, "The request comes from elsewhere";
    /// The resource belongs to someone else.
    Forbidden = 403, "Not allowed";
    /// The module is not a program that can run here.
    ModuleRefused = 422, "The module is refused";
    /// The manifest breaks a rule.
    ManifestInvalid = 422, "The program manifest is not valid";
    /// The publication breaks a rule.
    ProgramInvalid = 422, "The publication is not valid";
    /// The name belongs to another publisher, or to a study with other rules.
    NameTaken = 409, "The name is taken";
    /// The version exists with other contents.
    VersionTaken = 409, "The version exists already";
    /// The version of a source, or a Grant, breaks a rule.
    SourceInvalid = 422, "The data is not valid";
    /// The version of a source is no longer kept, or the source was taken down.
    VersionGone = 410, "The version is not kept any longer";
    /// The job names a program that is not published.
    UnknownProgram = 422, "The program is not known";
    /// The signed job breaks a rule.
    JobInvalid = 422, "The job is not valid";
    /// The job's input comes from a result that is known to be wrong, and `accept_doubt` is `false`.
    InputWrong = 422, "The input is known to be wrong";
    /// The leaf list is not the one that the root of the job or of the version is made of.
    LeavesMismatch = 422, "The leaves do not match";
    /// The request needs something that this coordinator does not offer.
    NotOffered = 422, "Not offered here";
    /// The job has ended.
    JobEnded = 409, "The job has ended";
    /// The study, question, admission or report breaks a rule.
    SumInvalid = 422, "The rules of private sums do not allow this";
    /// The question takes no reports now, or the key has sent one.
    SumConflict = 409, "The question does not allow this now";
    /// The change of the storage nodes would break a rule, or the new node does not answer.
    PolicyInvalid = 422, "The storage nodes cannot be changed like that";
    /// Another change of the storage nodes is waiting for approval.
    ChangeWaits = 409, "Another change waits";
    /// The bytes do not match the hash in the path.
    HashMismatch = 422, "The bytes do not have this hash";
    /// The blob ends before the range that was asked for.
    RangeNotSatisfiable = 416, "The blob does not have this range";
    /// The key stores too much, has too many waiting tasks or unused blobs, or has no fuel left today.
    QuotaExceeded = 429, "A quota is used up";
    /// Too many requests.
    RateLimited = 429, "Too many requests";
    /// Never sent. It stays because the first release describes it in its API document.
    IdempotencyMismatch = 422, "The idempotency key was used for another request";
    /// The queues are full. Try again later.
    Busy = 503, "The server is busy";
    /// Another coordinator is the leader.
    NotLeader = 503, "This coordinator does not lead";
    /// The coordinator is stopping.
    Draining = 503, "The coordinator is stopping";
    /// A fault in the server.
    Internal = 500, "An internal error";
}

/// Body of every error.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Problem {
    /// URL that explains the code.
    pub r#type: String,
    /// Short description, the same for every error with this code.
    pub title: String,
    /// HTTP status.
    pub status: u16,
    /// What is wrong, where, and what to do.
    pub detail: String,
    /// Id of the request, to quote to an admin.
    pub instance: String,
    /// Machine-readable code.
    pub code: ProblemCode,
    /// Faults in single fields of the body.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub errors: Vec<FieldError>,
    /// Wait this long before the next try, seconds. Also in `Retry-After`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub retry_after_seconds: Option<u64>,
    /// Set if the server has lost data that the request needs, so that trying again does not help.
    /// The code is then `internal`, which clients of all versions know.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lost: bool,
}

impl Problem {
    /// A problem with the title and status of its code. The other members are empty.
    pub fn new(code: ProblemCode, detail: impl Into<String>) -> Self {
        Self {
            r#type: String::new(),
            title: code.title().to_owned(),
            status: code.status(),
            detail: detail.into(),
            instance: String::new(),
            code,
            errors: Vec::new(),
            retry_after_seconds: None,
            lost: false,
        }
    }

    /// The problem for data that the server has lost.
    pub fn lost(detail: impl Into<String>) -> Self {
        Self {
            r#type: "/docs/problems#internal".to_owned(),
            title: "The data is lost".to_owned(),
            lost: true,
            ..Self::new(ProblemCode::Internal, detail)
        }
    }
}

/// A fault in one field of the body.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct FieldError {
    /// JSON pointer (RFC 6901) into the body.
    pub pointer: String,
    /// What is wrong with it.
    pub detail: String,
}
