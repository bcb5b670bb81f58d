//! The trial run that the form makes by itself, and how it holds back a job.

use super::Form;
use page_protocol::submit::{Draft, ErrorCode, PageError, TryReport};

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) enum Trial {
    /// It begins once the tasks have their size.
    #[default]
    Due,
    /// Only the user starts one that is not bounded.
    Running {
        number: u32,
        is_bounded: bool,
    },
    Stopped,
    /// With the start of the output. After a failure, with the description of a crash instead.
    Ended(Box<TryReport>, String),
    /// It could not run to its end in this browser.
    Broken(PageError),
}

impl Trial {
    pub(crate) fn report(&self) -> Option<&TryReport> {
        match self {
            Self::Ended(report, _) => Some(report),
            _ => None,
        }
    }

    /// Whether the job would probably fail too.
    pub(crate) fn has_failed(&self) -> bool {
        self.report().is_some_and(|report| report.has_failed)
            || matches!(self, Self::Broken(error) if error.code == ErrorCode::Guest)
    }
}

impl Form {
    pub(super) fn start_due_trial(&mut self) {
        let is_sized = self
            .split
            .as_ref()
            .is_some_and(|split| split.pace.sizing.is_some());
        let is_posted = self.submitting.is_some() || self.submitted.is_some();
        if self.trial == Trial::Due && is_sized && !is_posted {
            self.start_trial(true);
        }
    }

    pub(super) fn start_trial(&mut self, is_bounded: bool) {
        let number = self.version;
        self.trial = Trial::Running { number, is_bounded };
    }

    pub(super) fn end_trial(&mut self, answered: u32, end: Trial) {
        if matches!(self.trial, Trial::Running { number, .. } if number == answered) {
            self.trial = end;
            if std::mem::take(&mut self.is_held) && !self.trial.has_failed() {
                self.submit();
            }
        }
    }

    /// The job waits for a bounded trial, so that a quick click does not post one that fails.
    pub(super) fn submit(&mut self) {
        self.submit_error = None;
        self.is_held = matches!(
            self.trial,
            Trial::Due
                | Trial::Running {
                    is_bounded: true,
                    ..
                }
        );
        if !self.is_held {
            self.submitting = Some((0, 0));
            self.submissions += 1;
        }
    }
}

/// Whether the trial of one draft also holds for the other.
pub(super) fn is_same_work(one: &Draft, other: &Draft) -> bool {
    // Equal drafts mean that a file was chosen again, and its content may differ.
    one != other
        && *one
            == Draft {
                title: one.title.clone(),
                listing: one.listing.clone(),
                trust: one.trust,
                policy: one.policy.clone(),
                priority: one.priority,
                deadline_hours: one.deadline_hours,
                recompute: one.recompute.clone(),
                ..other.clone()
            }
}
