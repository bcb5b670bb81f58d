//! Link previews for chats: the title, purpose and picture of a public job. A link to any other job
//! gets the site's preview, whether the job exists or not.

use super::auth::Viewer;
use super::jobs::{Sight, picture, seen_job};
use super::shares::Network;
use super::{Api, ApiError};
use crate::store::PublicFilter;
use axum::extract::{Request, State};
use axum::http::Uri;
use axum::middleware::Next;
use axum::response::Response;
use server::hosts::host_of;
use server::preview::{JobPreview, Preview};
use shared::api::ROOT;
use shared::ids::JobId;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::timeout;

/// Longest time that a page waits for this.
const TIMEOUT: Duration = Duration::from_millis(500);

/// How the address of a page names a job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Named {
    Id(JobId),
    /// Index of its ledger entry, as in the links that invite people to help.
    Number(u64),
}

/// Layer before the pages, which write the tags.
pub(super) async fn add(
    State(api): State<Arc<Api>>,
    network: Network,
    mut request: Request,
    next: Next,
) -> Response {
    let site = api.config.public_origin.clone().or_else(|| {
        let host = host_of(request.uri(), request.headers())?;
        Some(format!("{}://{host}", api.config.scheme))
    });
    let named = job_in(request.uri());
    let job = match named {
        Some(named) => {
            let found = timeout(TIMEOUT, find(&api, network, named)).await;
            if let Ok(Err(ApiError::Internal(error))) = &found {
                tracing::error!(%error, "the job of a link preview cannot be read");
            }
            found.ok().and_then(Result::ok).flatten()
        }
        None => None,
    };
    request.extensions_mut().insert(Preview { site, job });
    next.run(request).await
}

/// Whether the preview of a page depends on a job.
pub(super) fn names_job(page: &Uri) -> bool {
    job_in(page).is_some()
}

/// The job that a page is about.
fn job_in(page: &Uri) -> Option<Named> {
    if page.path() == "/" {
        let mut parameters = page.query()?.split('&');
        let number = parameters.find_map(|one| one.strip_prefix("job="))?;
        return number.parse().ok().map(Named::Number);
    }
    let id = page.path().strip_prefix("/jobs/")?.split('/').next()?;
    id.parse().ok().map(Named::Id)
}

async fn find(api: &Api, network: Network, named: Named) -> Result<Option<JobPreview>, ApiError> {
    let id = match named {
        Named::Id(id) => id,
        Named::Number(number) => {
            let _turn = api.shares.turn(network).await?;
            let filter = PublicFilter {
                search: "",
                states: &[],
                index: Some(number),
                failed: false,
            };
            let found = api.store.public_jobs(filter, None, 1).await?;
            let Some((record, _)) = found.items.first() else {
                return Ok(None);
            };
            record.job.id
        }
    };
    let record = seen_job(api, &Viewer::Anyone, id, Sight::Progress).await?;
    // A rerun has the listing of the job whose tasks it runs again.
    let shown_as = record.job.parent.unwrap_or(id);
    let Some(listing) = api.store.job_listing(shown_as).await? else {
        return Ok(None);
    };
    let has_picture =
        record.stored > 0 && picture::is_public(api, &record, &listing.listing).await?;
    let (by, purpose) = (
        listing.listing.by,
        listing.listing.purpose.replace('\n', " "),
    );
    let words = [by, purpose].into_iter().filter(|part| !part.is_empty());
    Ok(Some(JobPreview {
        title: listing.listing.title,
        text: words.collect::<Vec<_>>().join(" · "),
        picture: has_picture.then(|| format!("{ROOT}/jobs/{id}/picture")),
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_of_jobs_and_links_to_help_name_a_job() {
        let id = JobId([0xab; 32]);
        for (page, named) in [
            (format!("/jobs/{id}"), Some(Named::Id(id))),
            (format!("/jobs/{id}/screen?x=1"), Some(Named::Id(id))),
            ("/?lang=en&job=17".to_owned(), Some(Named::Number(17))),
            ("/?job=x".to_owned(), None),
            ("/".to_owned(), None),
            ("/jobs/new".to_owned(), None),
            ("/jobs".to_owned(), None),
            ("/data/job=17".to_owned(), None),
        ] {
            assert_eq!(job_in(&page.parse().unwrap()), named, "{page}");
        }
    }
}
