//! Warnings before a project's next deadline, and before the deletion of its data.

use crate::print::{plain, time};
use shared::api::projects::{ProjectView, WARNING_MS};
use shared::ids::UnixMs;
use std::collections::BTreeMap;

#[derive(Debug)]
pub(crate) struct DateWarning {
    /// The event of its notice.
    pub(crate) event: &'static str,
    pub(crate) message: String,
}

/// Gives each warning once.
#[derive(Debug)]
pub(crate) struct DateWarnings {
    /// For each project, the date of its last warning.
    given: BTreeMap<String, UnixMs>,
}

impl DateWarnings {
    pub(crate) const fn new() -> Self {
        Self {
            given: BTreeMap::new(),
        }
    }

    /// The warning that is due. `now` is by the coordinator's clock.
    pub(crate) fn next(&mut self, view: &ProjectView, now: UnixMs) -> Option<DateWarning> {
        // A project has a deadline only while it has open jobs, and loses no data meanwhile.
        let date = view.deadline_ms.or(view.kept_until_ms)?;
        let name = plain(&view.project.name);
        if date.since(now) > WARNING_MS || self.given.insert(name.clone(), date) == Some(date) {
            return None;
        }
        let at = time(date);
        Some(if view.deadline_ms.is_some() {
            DateWarning {
                event: "deadline",
                message: format!(
                    "Project {name}: a job reaches its deadline on {at} UTC. After that, continue it with: manyhands job submit --rerun JOB --tasks missing"
                ),
            }
        } else {
            DateWarning {
                event: "deletion",
                message: format!(
                    "Project {name}: the inputs and outputs of its jobs are deleted on {at} UTC, except for public results. To save the results: manyhands project follow {name} --into DIR --once"
                ),
            }
        })
    }
}
