//! The card of a project (`/embed/NAME`), which is the only page that other sites may frame.

use super::{MISSING, POLICY, html};
use crate::files::Web;
use axum::extract::Request;
use axum::http::{HeaderValue, StatusCode};
use axum::response::{IntoResponse as _, Response};
use server::framing::FrameAncestors;

/// Only the leading coordinator knows projects. A follower asks it for a page that is not found.
pub(super) async fn page(request: Request) -> Response {
    let Some(FrameAncestors(origins)) = request.extensions().get() else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let Ok(policy) = HeaderValue::try_from(policy(origins)) else {
        return StatusCode::INTERNAL_SERVER_ERROR.into_response();
    };

    let page = match Web::get("card.html") {
        Some(file) => String::from_utf8_lossy(&file.data).into_owned(),
        None => MISSING.to_owned(),
    };
    html(StatusCode::OK, request.headers(), page, policy)
}

/// `'self'` is for the preview on the project's page.
fn policy(origins: &[String]) -> String {
    let ancestors = format!("frame-ancestors 'self' {}", origins.join(" "));
    POLICY.replace("frame-ancestors 'none'", ancestors.trim_end())
}
