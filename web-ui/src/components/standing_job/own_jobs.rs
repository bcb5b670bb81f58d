//! Jobs of this browser's key over a source.

use crate::api::{self, Remote};
use crate::texts::Texts;
use gloo_timers::future::TimeoutFuture;
use shared::api::Page;
use shared::api::sources::SourceJob;
use shared::ids::SubmitterKey;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Newest jobs of the source among which those of the key are looked for.
const NEWEST: u32 = 200;
/// Pause before another try, ms.
const RETRY_MS: u32 = 5_000;

/// The jobs of `key` over the source `name`, newest first. Tries until the server answers.
#[hook]
pub(super) fn use_own_jobs(name: &str, key: SubmitterKey) -> Remote<Vec<SourceJob>> {
    let jobs = use_state(|| Remote::Loading);
    let setter = jobs.setter();
    use_effect_with((name.to_owned(), key), move |(name, key)| {
        let is_shown = Rc::new(Cell::new(true));
        let (shown, key) = (is_shown.clone(), *key);
        let path = format!("sources/{name}/jobs?page_size={NEWEST}");
        spawn_local(async move {
            while shown.get() {
                let page = api::json::<Page<SourceJob>>(&path).await;
                if !shown.get() {
                    return;
                }
                if let Ok(page) = page {
                    let all = page.items.into_iter();
                    let own = all.filter(|job| job.submitter_key == key);
                    return setter.set(Remote::Ready(own.collect()));
                }
                setter.set(Remote::Failed(None));
                TimeoutFuture::new(RETRY_MS).await;
            }
        });
        move || is_shown.set(false)
    });
    (*jobs).clone()
}

/// Id of a job, and what the user reads of it.
pub(super) fn job_option(texts: &Texts, job: &SourceJob) -> (AttrValue, AttrValue) {
    let version = texts.say_with("data-of-version", [("version", job.version.into())]);
    let at = texts.time(job.created_at_ms);
    let facts = [job.program.clone(), version, at];
    (job.job_id.to_string().into(), facts.join(" · ").into())
}
