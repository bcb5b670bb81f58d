//! API errors: routes fail with an [`ApiError`], which is sent as problem+json.

mod render;

pub use render::{answer, code_name, panicked};

use crate::outage::Outage;
use axum::extract::rejection::{PathRejection, QueryRejection};
use axum::response::{IntoResponse, Response};
use shared::api::problem::{FieldError, ProblemCode};
use shared::crypto::http_auth::HttpAuthError;
use shared::ids::SubmitterKey;
use std::sync::Arc;

/// When to try again during an outage, seconds.
const OUTAGE_SECONDS: u64 = 5;

/// Why a request fails.
#[derive(Debug, Clone)]
pub enum ApiError {
    /// The caller can do something about it.
    Refused(Refusal),
    /// A failure of the server. It is logged once with the request's id and never shown.
    Internal(Arc<dyn std::error::Error + Send + Sync>),
}

/// A refusal that the caller can do something about.
#[derive(Debug, Clone)]
pub struct Refusal {
    /// Code for programs.
    pub code: ProblemCode,
    /// Text for people: what is wrong, where, and what to do.
    pub detail: String,
    /// Faults of single fields in the body.
    pub errors: Vec<FieldError>,
    /// When to try again, seconds.
    pub retry_after_seconds: Option<u64>,
    /// Whether the server has lost data that the request needs.
    pub is_lost: bool,
}

impl ApiError {
    pub fn new(code: ProblemCode, detail: impl Into<String>) -> Self {
        Self::Refused(Refusal {
            code,
            detail: detail.into(),
            errors: Vec::new(),
            retry_after_seconds: None,
            is_lost: false,
        })
    }

    /// A fault in one field of the body. `pointer` is a JSON pointer.
    pub fn field(code: ProblemCode, pointer: &str, detail: impl Into<String>) -> Self {
        let detail = detail.into();
        Self::Refused(Refusal {
            code,
            errors: vec![FieldError {
                pointer: pointer.to_owned(),
                detail: detail.clone(),
            }],
            detail,
            retry_after_seconds: None,
            is_lost: false,
        })
    }

    /// A temporary refusal: the caller may try again after this time.
    pub fn later(code: ProblemCode, seconds: u64, detail: impl Into<String>) -> Self {
        Self::Refused(Refusal {
            code,
            detail: detail.into(),
            errors: Vec::new(),
            retry_after_seconds: Some(seconds),
            is_lost: false,
        })
    }

    /// The server has lost data that the request needs. Trying again does not help.
    pub fn lost(detail: impl Into<String>) -> Self {
        Self::Refused(Refusal {
            code: ProblemCode::Internal,
            detail: detail.into(),
            errors: Vec::new(),
            retry_after_seconds: None,
            is_lost: true,
        })
    }

    /// The same error whether the thing does not exist or this caller may not see it.
    pub fn not_found(what: &str) -> Self {
        let detail = format!("there is no such {what}, or it is not yours to see");
        Self::new(ProblemCode::NotFound, detail)
    }

    /// The answer of coordinators and storage nodes to a key that was revoked as stolen. It has no
    /// code of its own, because released clients cannot read a problem with an unknown code.
    pub fn stolen_key(key: SubmitterKey) -> Self {
        let detail = format!(
            "an admin has revoked the key {key} as stolen; use a new key, and ask the operator for any results that you still need"
        );
        Self::new(ProblemCode::Forbidden, detail)
    }

    /// A failure of the server. An outage becomes a temporary refusal that names it.
    pub fn internal(error: impl std::error::Error + Send + Sync + 'static) -> Self {
        if let Some(outage) = Outage::of(&error) {
            tracing::error!(%error, "{outage}: a request is refused");
            return Self::later(ProblemCode::Busy, OUTAGE_SECONDS, outage.detail());
        }
        Self::Internal(Arc::new(error))
    }
}

impl From<HttpAuthError> for ApiError {
    fn from(error: HttpAuthError) -> Self {
        let code = match error {
            HttpAuthError::Stale { .. } => ProblemCode::StaleSignature,
            HttpAuthError::BadSignature => ProblemCode::BadSignature,
            HttpAuthError::Malformed | HttpAuthError::TooLong | HttpAuthError::WeakKey => {
                ProblemCode::BadCredentials
            }
        };
        Self::new(code, error.to_string())
    }
}

impl From<PathRejection> for ApiError {
    fn from(rejection: PathRejection) -> Self {
        Self::new(ProblemCode::InvalidRequest, rejection.body_text())
    }
}

impl From<QueryRejection> for ApiError {
    fn from(rejection: QueryRejection) -> Self {
        Self::new(ProblemCode::InvalidRequest, rejection.body_text())
    }
}

impl IntoResponse for ApiError {
    /// Sets only the status. `render` finds the error in the extensions and writes the body,
    /// because it knows the request's id.
    fn into_response(self) -> Response {
        let code = match &self {
            Self::Refused(refusal) => refusal.code,
            Self::Internal(_) => ProblemCode::Internal,
        };
        let mut response = render::status_of(code).into_response();
        response.extensions_mut().insert(self);
        response
    }
}
