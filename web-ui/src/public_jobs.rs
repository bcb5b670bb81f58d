//! Public jobs: the list that everybody may read, and the one that the home page draws.

mod feed;

pub(crate) use feed::{PublicFeed, ShownJob, use_public_feed};

use crate::api::{self, NotRead};
use crate::components::object_url::revoke_soon;
use shared::api::routes;
use shared::ids::JobId;
use std::rc::Rc;
use web_sys::Url;

/// Small picture of a public job, which the server makes from its outputs. It is not verified: only
/// the job's own page verifies outputs.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct PublicPicture {
    /// Address for an image.
    pub(crate) url: String,
    /// Its ETag.
    version: String,
}

impl PublicPicture {
    /// The newest picture of a job. `known` stays if there is no newer one, or no answer. `None` if
    /// the job shows no picture.
    pub(crate) async fn newest(job: JobId, known: Option<Rc<Self>>) -> Option<Rc<Self>> {
        let version = known.as_ref().map(|known| known.version.clone());
        let answer = api::file(&routes::picture(job), version).await;
        match answer {
            Ok(Some((file, version))) => {
                let url = Url::create_object_url_with_blob(&file).ok()?;
                Some(Rc::new(Self { url, version }))
            }
            Ok(None) | Err(NotRead::Unreachable) => known,
            Err(NotRead::NotFound) => None,
        }
    }
}

impl Drop for PublicPicture {
    fn drop(&mut self) {
        // Frees the memory. An image that shows the picture keeps it.
        revoke_soon(std::mem::take(&mut self.url));
    }
}
