//! Lets the allowed origins of a project read what is public of it (Fetch Standard, "CORS protocol"
//! and "Cross-Origin-Resource-Policy header").
//!
//! Only a request without credentials is answered so, and only if its handler has succeeded. So
//! another site never gets more than the handler shows to everybody. There are no preflights.

use super::{Api, ApiError};
use axum::RequestPartsExt as _;
use axum::extract::{MatchedPath, Path, Query, Request, State};
use axum::http::header::{
    ACCESS_CONTROL_ALLOW_ORIGIN, ACCESS_CONTROL_EXPOSE_HEADERS, AUTHORIZATION, ORIGIN, REFERER,
    VARY,
};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, Uri};
use axum::middleware::Next;
use axum::response::Response;
use serde::Deserialize;
use shared::api::routes;
use shared::ids::JobId;
use std::sync::Arc;

/// The route whose answer pages show with `<img>`. Such a request has no `Origin`.
const PICTURE: &str = "jobs/{id}/picture";
/// Headers that scripts may read, besides the usual ones.
const EXPOSED: &str = "etag, manyhands-verdict";

/// What a request is about.
#[derive(Debug)]
enum Subject {
    Project(String),
    Job(JobId),
}

/// The parameters of a path or of a query that can name a subject.
#[derive(Debug, Deserialize)]
struct Parameters {
    name: Option<String>,
    id: Option<JobId>,
    project: Option<String>,
    job: Option<JobId>,
    source: Option<String>,
}

/// Layer before all routes.
pub(super) async fn allow(
    State(api): State<Arc<Api>>,
    request: Request,
    next: Next,
) -> Result<Response, ApiError> {
    let (mut parts, body) = request.into_parts();
    let Some(route) = readable_route(&parts) else {
        return Ok(next.run(Request::from_parts(parts, body)).await);
    };

    let origin = reader(&parts.headers, route);
    let subject = subject(&mut parts, route).await;

    let mut response = next.run(Request::from_parts(parts, body)).await;
    let is_shown = response.status().is_success() || response.status() == StatusCode::NOT_MODIFIED;
    let headers = response.headers_mut();
    // Also without an origin, or a cache would give this answer to a request that has one.
    let vary = if route == PICTURE {
        "origin, referer"
    } else {
        "origin"
    };
    headers.append(VARY, HeaderValue::from_static(vary));

    if is_shown
        && let Some((origin, subject)) = origin.zip(subject)
        && is_allowed(&api, subject, &origin).await?
    {
        headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, origin);
        headers.insert(
            ACCESS_CONTROL_EXPOSE_HEADERS,
            HeaderValue::from_static(EXPOSED),
        );
        if route == PICTURE {
            let policy = HeaderValue::from_static("cross-origin");
            headers.insert("cross-origin-resource-policy", policy);
        }
    }
    Ok(response)
}

/// The route of a request, if other origins may read it.
fn readable_route(parts: &Parts) -> Option<&'static str> {
    if !matches!(parts.method, Method::GET | Method::HEAD) {
        return None;
    }
    let route = routes::find("GET", parts.extensions.get::<MatchedPath>()?.as_str())?;
    route.is_cross_origin().then_some(route.path)
}

/// The origin of the page that sends a request. `None` if the request has credentials.
fn reader(headers: &HeaderMap, route: &str) -> Option<HeaderValue> {
    if headers.contains_key(AUTHORIZATION) {
        return None;
    }
    if route != PICTURE || headers.contains_key(ORIGIN) {
        return headers.get(ORIGIN).cloned();
    }

    // A page can leave `Referer` out, but it cannot name another origin there.
    let page: Uri = headers.get(REFERER)?.to_str().ok()?.parse().ok()?;
    let origin = format!("{}://{}", page.scheme()?, page.authority()?);
    origin.parse().ok()
}

/// Takes only the parameter that the route's handler obeys. Otherwise a request could name one
/// project and read another.
async fn subject(parts: &mut Parts, route: &str) -> Option<Subject> {
    let Path(path) = parts.extract::<Path<Parameters>>().await.ok()?;
    let query = || Some(Query::<Parameters>::try_from_uri(&parts.uri).ok()?.0);
    match route {
        "jobs/public" => query()?.project.map(Subject::Project),
        "blobs/{sha256}" => {
            // With a source, the handler ignores the job.
            let query = query().filter(|query| query.source.is_none())?;
            query.job.map(Subject::Job)
        }
        _ if route.starts_with("jobs/{id}") => path.id.map(Subject::Job),
        _ if route.starts_with("projects/{name}") => path.name.map(Subject::Project),
        _ => None,
    }
}

async fn is_allowed(api: &Api, subject: Subject, origin: &HeaderValue) -> Result<bool, ApiError> {
    let name = match subject {
        Subject::Project(name) => Some(name),
        Subject::Job(id) => project_of(api, id).await?,
    };
    let Some(name) = name else {
        return Ok(false);
    };

    let project = api.store.project(&name).await?;
    let project = project.filter(|project| !project.hidden);
    Ok(project.is_some_and(|project| project.origins.iter().any(|allowed| origin == allowed)))
}

async fn project_of(api: &Api, id: JobId) -> Result<Option<String>, ApiError> {
    let Some(record) = api.store.job_get(id).await? else {
        return Ok(None);
    };
    // A rerun has the listing of the job whose tasks it runs again.
    let shown_as = record.job.parent.unwrap_or(id);
    let listing = api.store.job_listing(shown_as).await?;
    Ok(listing.and_then(|listing| listing.project))
}
