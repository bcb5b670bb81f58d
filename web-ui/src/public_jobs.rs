//! Public jobs: the list that everybody may read, and the one that the home page draws.

mod feed;
mod picture;

pub(crate) use feed::{PublicFeed, ShownJob, use_public_feed};
pub(crate) use picture::PublicPicture;

use crate::api::{self, NotRead};
use shared::api::Page;
use shared::api::public::PublicJob;

/// A page of `GET jobs/public`. `query` has the parameters, such as `state=running`. Title, purpose
/// and owner of a job are texts of strangers.
pub(crate) async fn public_jobs(query: &str) -> Result<Page<PublicJob>, NotRead> {
    api::json(&format!("jobs/public?{query}")).await
}
