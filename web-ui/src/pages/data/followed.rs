//! Reads the sources that the user follows.

use crate::api::{self, NotRead};
use crate::browser;
use crate::components::data::followed::FollowedSource;
use crate::followed::Followed;
use crate::polling::spawn_effect;
use gloo_timers::future::TimeoutFuture;
use shared::api::routes;
use yew::prelude::*;

/// Time between two looks for updates, ms.
const REFRESH_MS: u32 = 10_000;
/// Pause before another try, ms.
const RETRY_MS: u32 = 5_000;
/// Versions and jobs that are listed for each source.
const NEWEST: u32 = 3;

/// The sources that the user follows. They are read again while the page is visible.
#[hook]
pub(super) fn use_followed_sources(followed: &Followed) -> Vec<FollowedSource> {
    let sources = use_state(Vec::<FollowedSource>::new);
    let (setter, before) = (sources.setter(), (*sources).clone());
    use_effect_with(followed.names(), move |names| {
        let names = names.clone();
        spawn_effect(Box::pin(async move {
            let (mut known, mut is_complete) = (before, false);
            loop {
                // Load once even if the page is opened in the background.
                if !is_complete || !browser::document().hidden() {
                    (known, is_complete) = read_all(&names, &known).await;
                    setter.set(known.clone());
                }
                if names.is_empty() {
                    return;
                }
                let pause = if is_complete { REFRESH_MS } else { RETRY_MS };
                TimeoutFuture::new(pause).await;
            }
        }))
    });
    (*sources).clone()
}

/// The sources with these names, and whether the server has answered for each. Without an answer, a
/// source is returned as it was in `known`.
async fn read_all(names: &[String], known: &[FollowedSource]) -> (Vec<FollowedSource>, bool) {
    let (mut sources, mut is_complete) = (Vec::new(), true);
    for name in names {
        match read(name).await {
            Ok(source) => sources.push(source),
            Err(NotRead::NotFound) => {}
            Err(NotRead::Unreachable) => {
                is_complete = false;
                sources.extend(known.iter().find(|source| source.name() == name).cloned());
            }
        }
    }
    (sources, is_complete)
}

async fn read(name: &str) -> Result<FollowedSource, NotRead> {
    let source = api::json(&routes::source(name)).await?;
    let original = match source.version.copy_of {
        Some(id) => Some(api::json(&routes::source(&id.to_string())).await?),
        None => None,
    };

    Ok(FollowedSource {
        original,
        versions: api::json(&routes::source_versions(name).page_size(NEWEST)).await?,
        jobs: api::json(&routes::source_jobs(name).page_size(NEWEST)).await?,
        source,
    })
}
