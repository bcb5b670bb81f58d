//! Titles of public jobs. The ledger has only the ids of jobs, which nobody remembers.

use crate::api;
use crate::browser;
use crate::components::short::short_id;
use shared::api::routes;
use shared::ids::JobId;
use std::collections::BTreeMap;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Number of jobs whose titles are read.
const NEWEST: u32 = 100;

/// Titles by job, as the server says them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct JobTitles(Rc<BTreeMap<JobId, String>>);

impl JobTitles {
    pub(crate) fn find(&self, id: JobId) -> Option<&str> {
        self.0.get(&id).map(String::as_str)
    }

    /// The title of the job, if that is known, and the first digits of its id.
    pub(crate) fn name(&self, id: JobId) -> String {
        let short = short_id(id);
        match self.find(id) {
            Some(title) => format!("“{title}” ({short})"),
            None => short,
        }
    }
}

/// The titles of the newest public jobs, read once. Storage nodes have no list of jobs.
#[hook]
pub(crate) fn use_job_titles() -> JobTitles {
    let titles = use_state(JobTitles::default);
    let setter = titles.setter();
    use_effect_with((), move |()| {
        if !browser::is_at_storage_node() {
            spawn_local(async move {
                // Without an answer, jobs are called by their ids.
                if let Ok(jobs) = api::json(&routes::public_jobs().page_size(NEWEST)).await {
                    let titles = jobs.items.into_iter().map(|job| (job.job_id, job.title));
                    setter.set(JobTitles(Rc::new(titles.collect())));
                }
            });
        }
    });
    (*titles).clone()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_job_is_called_by_its_id_and_its_title_if_that_is_public() {
        let (known, unknown) = (JobId([0xab; 32]), JobId([0xcd; 32]));
        let titles = BTreeMap::from([(known, "A fractal".to_owned())]);
        let titles = JobTitles(Rc::new(titles));
        assert_eq!(titles.name(known), "“A fractal” (abababab)");
        assert_eq!(titles.name(unknown), "cdcdcdcd");
    }
}
