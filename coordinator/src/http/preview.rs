//! Link previews for chats: the title, purpose and picture of a public job or a project. A link to
//! any other job gets the site's preview, whether the job exists or not.

use super::auth::Viewer;
use super::jobs::{Sight, picture, seen_job};
use super::shares::Network;
use super::{Api, ApiError, projects};
use crate::store::PublicFilter;
use axum::extract::{Request, State};
use axum::http::Uri;
use axum::middleware::Next;
use axum::response::Response;
use server::hosts::host_of;
use server::preview::{Preview, Subject};
use shared::api::projects::check_name;
use shared::api::routes;
use shared::ids::JobId;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::timeout;

/// Longest time that a page waits for this.
const TIMEOUT: Duration = Duration::from_millis(500);

/// How the address of a page names a job or a project.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Named<'a> {
    Id(JobId),
    /// Index of its ledger entry, as in the links that invite people to help.
    Number(u64),
    Project(&'a str),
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
    let named = subject_of(request.uri());
    let subject = match named {
        Some(named) => {
            let found = timeout(TIMEOUT, find(&api, network, named)).await;
            if let Ok(Err(ApiError::Internal(error))) = &found {
                tracing::error!(%error, "the subject of a link preview cannot be read");
            }
            found.ok().and_then(Result::ok).flatten()
        }
        None => None,
    };
    request.extensions_mut().insert(Preview { site, subject });
    next.run(request).await
}

/// Whether the preview of a page depends on a job or a project.
pub(super) fn has_subject(page: &Uri) -> bool {
    subject_of(page).is_some()
}

/// The job or project that a page is about.
fn subject_of(page: &Uri) -> Option<Named<'_>> {
    if let Some(name) = page.path().strip_prefix("/projects/") {
        return check_name(name).ok().map(|()| Named::Project(name));
    }
    if page.path() == "/" {
        let mut parameters = page.query()?.split('&');
        let number = parameters.find_map(|one| one.strip_prefix("job="))?;
        return number.parse().ok().map(Named::Number);
    }
    let id = page.path().strip_prefix("/jobs/")?.split('/').next()?;
    id.parse().ok().map(Named::Id)
}

async fn find(api: &Api, network: Network, named: Named<'_>) -> Result<Option<Subject>, ApiError> {
    let mut filter = PublicFilter::default();
    match named {
        Named::Id(id) => return of_job(api, id).await,
        Named::Number(number) => filter.index = Some(number),
        Named::Project(name) => (filter.project, filter.published) = (name, true),
    }
    let _turn = api.shares.turn(network).await?;
    let job = match api.store.public_jobs(filter, None, 1).await?.items.first() {
        Some((record, _)) => of_job(api, record.job.id).await?,
        None => None,
    };
    let Named::Project(name) = named else {
        return Ok(job);
    };
    let project = projects::find_public(api, name).await?;
    Ok(Some(Subject {
        title: project.title,
        text: description(&project.by, &project.purpose),
        picture: job.and_then(|job| job.picture),
    }))
}

fn description(by: &str, purpose: &str) -> String {
    let parts = [by, purpose].into_iter().filter(|part| !part.is_empty());
    parts.collect::<Vec<_>>().join(" · ").replace('\n', " ")
}

async fn of_job(api: &Api, id: JobId) -> Result<Option<Subject>, ApiError> {
    let record = seen_job(api, &Viewer::Anyone, id, Sight::Progress).await?;
    // A rerun has the listing of the job whose tasks it runs again.
    let shown_as = record.job.parent.unwrap_or(id);
    let Some(listing) = api.store.job_listing(shown_as).await? else {
        return Ok(None);
    };
    let has_picture =
        record.stored > 0 && picture::is_public(api, &record, &listing.listing).await?;
    Ok(Some(Subject {
        title: listing.listing.title,
        text: description(&listing.listing.by, &listing.listing.purpose),
        picture: has_picture.then(|| routes::picture(id).target),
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
            ("/projects/owls".to_owned(), Some(Named::Project("owls"))),
            ("/?job=x".to_owned(), None),
            ("/".to_owned(), None),
            ("/jobs/new".to_owned(), None),
            ("/jobs".to_owned(), None),
            ("/data/job=17".to_owned(), None),
        ] {
            assert_eq!(subject_of(&page.parse().unwrap()), named, "{page}");
        }
    }
}
