//! Addresses of images that a program has made.

use gloo_timers::callback::Timeout;
use web_sys::{Blob, Url};
use yew::prelude::*;

/// Dropping it frees the image.
struct ObjectUrl(String);

impl Drop for ObjectUrl {
    fn drop(&mut self) {
        revoke_soon(std::mem::take(&mut self.0));
    }
}

/// Frees an image. An `<img>` starts to load only after the script that has set its address (HTML,
/// "update the image data"), even if it has left the page by then.
pub(crate) fn revoke_soon(url: String) {
    const DELAY_MS: u32 = 1_000;
    // Fails only for invalid URLs.
    Timeout::new(DELAY_MS, move || drop(Url::revoke_object_url(&url))).forget();
}

/// An address for `<img>`, which is valid while the component shows this blob.
#[hook]
pub(crate) fn use_image_url(blob: Option<&Blob>, media_type: &str) -> Option<String> {
    let url = use_memo(
        (blob.cloned(), media_type.to_owned()),
        |(blob, media_type)| {
            let blob = blob.as_ref()?;
            // Sets the type whatever the bytes are: the browser decodes an image or shows nothing.
            let typed = blob.slice_with_f64_and_f64_and_content_type(0.0, blob.size(), media_type);
            Url::create_object_url_with_blob(&typed.ok()?)
                .ok()
                .map(ObjectUrl)
        },
    );
    (*url).as_ref().map(|url| url.0.clone())
}
