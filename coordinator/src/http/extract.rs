//! Extractors for path, query and JSON body: axum's, with our errors, limits and content-type rule.

use super::{Api, ApiError};
use axum::extract::{FromRequest, FromRequestParts, Request};
use axum::http::HeaderMap;
use axum::http::header::CONTENT_TYPE;
use serde::de::DeserializeOwned;
use serde_path_to_error::Segment;
use server::request_body::{Sender, check_digest, stated_digest};
use shared::api::problem::ProblemCode;
use shared::ids::Digest;
use std::fmt::Write as _;
use std::sync::Arc;

/// Parameters of the path.
#[derive(Debug, FromRequestParts)]
#[from_request(via(axum::extract::Path), rejection(ApiError))]
pub(super) struct Path<T>(pub(super) T);

/// Parameters of the query.
#[derive(Debug, FromRequestParts)]
#[from_request(via(axum::extract::Query), rejection(ApiError))]
pub(super) struct Query<T>(pub(super) T);

/// A JSON body of at most 64 KiB. If the request states the body's hash, it must match: a signature
/// that was already checked covers only that hash.
#[derive(Debug)]
pub(super) struct Json<T>(pub(super) T);

const MAX_BYTES: usize = 64 * 1024;

impl<T: DeserializeOwned> FromRequest<Arc<Api>> for Json<T> {
    type Rejection = ApiError;

    async fn from_request(request: Request, api: &Arc<Api>) -> Result<Self, ApiError> {
        require_type(request.headers(), "application/json")?;
        let stated = stated_digest(request.headers());
        let memory = &api.bodies;
        let body = memory.read(request.into_body(), MAX_BYTES, Sender::Proven);
        let body = body.await?;
        check_digest(stated, Digest::of(&body.bytes))?;
        decode_json(&body.bytes).map(Self)
    }
}

/// Checks the content type and ignores its parameters.
pub(super) fn require_type(headers: &HeaderMap, wanted: &str) -> Result<(), ApiError> {
    let found = headers.get(CONTENT_TYPE);
    let found = found.and_then(|value| value.to_str().ok()).unwrap_or("");
    let essence = found.split(';').next().unwrap_or_default().trim();
    if essence.eq_ignore_ascii_case(wanted) {
        return Ok(());
    }
    let detail = format!("this route takes Content-Type {wanted}, not {found:?}");
    Err(ApiError::new(ProblemCode::UnsupportedMediaType, detail))
}

/// Decodes JSON. The error names the faulty field by its JSON pointer.
pub(super) fn decode_json<T: DeserializeOwned>(body: &[u8]) -> Result<T, ApiError> {
    let mut reader = serde_json::Deserializer::from_slice(body);
    let decoded = serde_path_to_error::deserialize(&mut reader).map_err(|error| {
        let pointer = pointer(error.path());
        let reason = error.into_inner();
        ApiError::field(ProblemCode::InvalidRequest, &pointer, reason.to_string())
    });
    let value = decoded?;
    reader
        .end()
        .map_err(|error| ApiError::new(ProblemCode::InvalidRequest, error.to_string()))?;
    Ok(value)
}

fn pointer(path: &serde_path_to_error::Path) -> String {
    let mut pointer = String::new();
    for segment in path {
        match segment {
            Segment::Seq { index } => write!(pointer, "/{index}"),
            Segment::Map { key } | Segment::Enum { variant: key } => {
                write!(pointer, "/{}", key.replace('~', "~0").replace('/', "~1"))
            }
            Segment::Unknown => Ok(()),
        }
        .expect("writing to a String cannot fail");
    }
    pointer
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::keys::ApproveKey;

    #[test]
    fn a_fault_in_json_is_named_by_its_pointer() {
        let ApiError::Refused(refusal) =
            decode_json::<ApproveKey>(br#"{"key": "zz", "note": ""}"#).unwrap_err()
        else {
            panic!("a refusal");
        };
        assert_eq!(refusal.errors[0].pointer, "/key");
        assert!(
            refusal.detail.contains("64 hexadecimal digits"),
            "{refusal:?}"
        );
    }

    #[test]
    fn nothing_may_follow_the_json() {
        let key = "11".repeat(32);
        let body = format!("{{\"key\":\"{key}\"}} x");
        assert!(decode_json::<ApproveKey>(body.as_bytes()).is_err());
    }
}
