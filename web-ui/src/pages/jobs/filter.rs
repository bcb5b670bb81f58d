//! What the user looks for on the list of jobs.

use shared::api::Page;
use shared::api::jobs::{Headline, JobState, JobView};
use shared::api::public::PublicJob;
use shared::api::routes::{self, Request};

/// What became of a job, as users look for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum StateFilter {
    Running,
    /// All tasks are decided, with or without a result.
    Ended,
    /// The same, and some tasks have failed.
    Failed,
    Cancelled,
}

impl StateFilter {
    pub(super) const ALL: [Self; 4] = [Self::Running, Self::Ended, Self::Failed, Self::Cancelled];

    /// Value in the address of the page.
    pub(super) const fn as_str(self) -> &'static str {
        match self {
            Self::Failed => "failed",
            Self::Running | Self::Ended | Self::Cancelled => self.state().as_str(),
        }
    }

    pub(super) fn of_text(text: &str) -> Option<Self> {
        let mut all = Self::ALL.into_iter();
        all.find(|state| state.as_str() == text)
    }

    const fn state(self) -> JobState {
        match self {
            Self::Running => JobState::Running,
            Self::Ended | Self::Failed => JobState::Complete,
            Self::Cancelled => JobState::Cancelled,
        }
    }

    /// Whether a job with this headline is wanted.
    const fn takes(self, headline: Headline) -> bool {
        match self {
            Self::Running => matches!(headline, Headline::Running),
            Self::Ended => matches!(
                headline,
                Headline::Done | Headline::SomeFailed { .. } | Headline::Failed
            ),
            Self::Failed => matches!(headline, Headline::SomeFailed { .. } | Headline::Failed),
            Self::Cancelled => matches!(headline, Headline::Cancelled),
        }
    }
}

/// A search term and a state. Both are in the address of the page, so that the user finds the same
/// list when going back from a job.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Filter {
    pub(super) search: String,
    /// `None` for all jobs.
    pub(super) state: Option<StateFilter>,
}

impl Filter {
    pub(super) fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// The number of a job, if the search term is one, such as `#38,080`.
    pub(super) fn number(&self) -> Option<u64> {
        self.search.replace([',', '#'], "").parse().ok()
    }

    /// Whether a job of this browser's key has the search term in its program, its id, or the title
    /// with which it is listed.
    pub(super) fn finds(&self, job: &JobView, title: &str) -> bool {
        let search = self.search.to_lowercase();
        title.to_lowercase().contains(&search)
            || job.program.contains(&search)
            || job.job_id.to_string().starts_with(&search)
    }

    /// Whether jobs with this headline are wanted.
    pub(super) fn takes(&self, headline: Headline) -> bool {
        let state = self.state;
        state.is_none_or(|state| state.takes(headline))
    }

    /// Parameters of the page's address, besides the tab.
    pub(super) fn parameters(&self) -> Vec<(&'static str, String)> {
        let search = self.search_term().map(|search| ("search", search));
        let state = self.state.map(|state| ("state", state.as_str()));
        let both = search.into_iter().chain(state);
        both.map(|(name, value)| (name, value.to_owned())).collect()
    }

    /// The request for the public jobs that match.
    pub(super) fn request(&self) -> Request<Page<PublicJob>> {
        let failed = self.state == Some(StateFilter::Failed);
        routes::public_jobs()
            .search(self.search_term())
            .state(self.state.map(|state| state.state().as_str()))
            .failed(failed.then_some(true))
    }

    fn search_term(&self) -> Option<&str> {
        (!self.search.is_empty()).then_some(self.search.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn search(text: &str) -> Filter {
        Filter {
            search: text.to_owned(),
            state: None,
        }
    }

    #[test]
    fn a_number_is_recognised_as_pages_write_it() {
        for (text, number) in [
            ("38080", Some(38_080)),
            ("#38,080", Some(38_080)),
            ("17 queens", None),
            ("", None),
        ] {
            assert_eq!(search(text).number(), number, "{text:?}");
        }
    }

    #[test]
    fn the_address_has_only_what_was_chosen() {
        assert!(Filter::default().parameters().is_empty());
        let filter = Filter {
            state: Some(StateFilter::Failed),
            ..search("city air")
        };
        let owned = |(name, value): (&'static str, &str)| (name, value.to_owned());
        let expected = [("search", "city air"), ("state", "failed")];
        assert_eq!(filter.parameters(), expected.map(owned));
        let expected = "/api/v1/jobs/public?search=city%20air&state=complete&failed=true";
        assert_eq!(filter.request().target, expected);
    }

    #[test]
    fn a_job_of_which_a_part_failed_is_found_among_the_failed_and_the_finished_ones() {
        let some_failed = Headline::SomeFailed { failed: 1 };
        let found = StateFilter::ALL.map(|state| state.takes(some_failed));
        assert_eq!(found, [false, true, true, false]);
        assert!(!StateFilter::Failed.takes(Headline::Done));
        for state in StateFilter::ALL {
            assert_eq!(StateFilter::of_text(state.as_str()), Some(state));
        }
    }
}
