//! Small picture of a public job, made by the server of the job's outputs. The job's own page
//! verifies them; the home page only shows them.

use crate::api::{self, NotRead};
use shared::ids::JobId;
use std::rc::Rc;
use web_sys::Url;

/// A picture in the memory of the page.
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
        let answer = api::file(&format!("jobs/{job}/picture"), version).await;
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
        let _ = Url::revoke_object_url(&self.url);
    }
}
