//! How many results a job has taken from earlier jobs.

use crate::job::NotReused;
use serde::{Deserialize, Serialize};

/// Answer of `GET keys/{key}/reusable`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ReusableJobs {
    /// Newest first.
    pub jobs: Vec<ReusableJob>,
}

/// A job with outputs that are on the ledger and still kept.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ReusableJob {
    /// LEDGER.md's Job with its signature.
    #[serde(with = "crate::api::bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub job: Vec<u8>,
}

/// Results that a job took from earlier jobs, and why it computed the others.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ReuseView {
    /// Number of tasks whose result was taken.
    pub taken: u32,
    /// The other tasks by reason, the most frequent first.
    pub computed: Vec<Computed>,
}

/// Tasks that were computed for the same reason.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Computed {
    /// Why no earlier result was taken.
    pub because: NotReused,
    /// Number of tasks.
    pub tasks: u32,
}

impl ReuseView {
    /// Counts the tasks of a job. `None` is a task that took a result.
    pub fn count(tasks: impl IntoIterator<Item = Option<NotReused>>) -> Self {
        let mut counts = std::collections::BTreeMap::<Option<NotReused>, u32>::new();
        for why in tasks {
            let count = counts.entry(why).or_default();
            *count = count.saturating_add(1);
        }
        let taken = counts.remove(&None).unwrap_or(0);
        let computed = counts
            .into_iter()
            .filter_map(|(because, tasks)| because.map(|because| Computed { because, tasks }));
        let mut computed: Vec<Computed> = computed.collect();
        computed.sort_by_key(|one| std::cmp::Reverse(one.tasks));
        Self { taken, computed }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tasks_are_counted_by_reason() {
        let why = [
            None,
            Some(NotReused::Void),
            Some(NotReused::NewInput),
            None,
            Some(NotReused::NewInput),
        ];
        let view = ReuseView::count(why);
        let computed = |because, tasks| Computed { because, tasks };
        assert_eq!(view.taken, 2);
        assert_eq!(
            view.computed,
            [
                computed(NotReused::NewInput, 2),
                computed(NotReused::Void, 1)
            ]
        );
    }
}
