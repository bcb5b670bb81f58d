//! Senders of reads that a job may allow to others than its submitter.

use super::super::{Api, ApiError};
use super::{AuthHeader, Caller, Reader};
use axum::extract::FromRequestParts;
use axum::http::HeaderMap;
use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use shared::ids::SubmitterKey;
use std::sync::Arc;

/// The beginning of every link. Tokens begin with `mh_`, and blob tokens with a hex digit.
pub(in super::super) const LINK_PREFIX: &str = "mhl_";

/// The sender of a read. What a job shows, others than its submitter may read too.
#[derive(Debug, Clone)]
pub(in super::super) enum Viewer {
    /// The holder of a key, or of a token with the scope `jobs:read`.
    Caller(Caller),
    /// Somebody with this link. Whether a job has it is not checked.
    Link(String),
    /// Somebody without credentials.
    Anyone,
}

impl Viewer {
    /// Whether the viewer may see the jobs of `submitter`, also those that show nothing.
    pub(in super::super) fn may_see(&self, submitter: SubmitterKey) -> bool {
        matches!(self, Self::Caller(caller) if caller.may_see(submitter))
    }

    /// The sender of a request without a signature or token. `None` if it has one.
    pub(in super::super) fn without_key(headers: &HeaderMap) -> Result<Option<Self>, ApiError> {
        if !headers.contains_key(AUTHORIZATION) {
            return Ok(Some(Self::Anyone));
        }
        Ok(match AuthHeader::of(headers)? {
            AuthHeader::Bearer(link) if link.starts_with(LINK_PREFIX) => Some(Self::Link(link)),
            AuthHeader::Bearer(_) | AuthHeader::Signed(_) => None,
        })
    }
}

impl FromRequestParts<Arc<Api>> for Viewer {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, api: &Arc<Api>) -> Result<Self, ApiError> {
        if let Some(viewer) = Self::without_key(&parts.headers)? {
            return Ok(viewer);
        }
        let Reader(caller) = Reader::from_request_parts(parts, api).await?;
        Ok(Self::Caller(caller))
    }
}
