//! State of a publication, as the worker reports it.
//!
//! Pressing Publish sets [`Progress`] to `Reading`. Messages of the worker then move it to
//! `Uploading`, and to `Done` or `Failed`. Messages about another source, or after the end, are
//! ignored. After a failure the user can publish again.

use crate::submitter::use_messages;
use page_protocol::submit::{FromSubmitter, PageError, RequestKind, SourceUpdate};
use shared::ids::SourceId;
use std::rc::Rc;
use yew::prelude::*;

/// The last publication of a form.
#[derive(Debug, Default)]
pub(super) struct Publication {
    /// Name of the source. The user may have typed another one since.
    name: String,
    pub(super) progress: Progress,
}

#[derive(Debug, Default)]
pub(super) enum Progress {
    #[default]
    Idle,
    /// The files are being read.
    Reading,
    /// Bytes uploaded, and all bytes.
    Uploading(u64, u64),
    Done {
        /// The newest version.
        version: u64,
        /// Whether this publication has made it.
        is_new: bool,
        /// The version that the source is no longer marked as a copy of.
        lost_original: Option<SourceId>,
    },
    Failed(PageError),
}

impl Progress {
    pub(super) const fn is_running(&self) -> bool {
        matches!(self, Self::Reading | Self::Uploading(..))
    }
}

/// An event that changes the publication.
#[derive(Debug)]
pub(super) enum Change {
    /// The user publishes the source with this name.
    Begin(String),
    /// The worker reports this about the source with this name. `None` is for all publications.
    Progress(Option<String>, Progress),
}

impl Change {
    /// What a message of the worker says about a publication.
    fn of(message: &FromSubmitter) -> Option<Self> {
        let (name, progress) = match message {
            FromSubmitter::Source(SourceUpdate::Publishing {
                name,
                done_bytes,
                total_bytes,
            }) => (Some(name), Progress::Uploading(*done_bytes, *total_bytes)),
            FromSubmitter::Source(SourceUpdate::Published {
                name,
                version,
                is_new,
                lost_original,
            }) => {
                let done = Progress::Done {
                    version: *version,
                    is_new: *is_new,
                    lost_original: *lost_original,
                };
                (Some(name), done)
            }
            FromSubmitter::Source(SourceUpdate::NotPublished { name, error }) => {
                (Some(name), Progress::Failed(error.clone()))
            }
            FromSubmitter::Failed {
                what: RequestKind::Publish | RequestKind::Worker,
                error,
            } => (None, Progress::Failed(error.clone())),
            _ => return None,
        };
        Some(Self::Progress(name.cloned(), progress))
    }
}

impl Reducible for Publication {
    type Action = Change;

    fn reduce(self: Rc<Self>, change: Change) -> Rc<Self> {
        match change {
            Change::Begin(name) => Rc::new(Self {
                name,
                progress: Progress::Reading,
            }),
            Change::Progress(name, progress)
                if self.progress.is_running()
                    && name.as_ref().is_none_or(|name| *name == self.name) =>
            {
                Rc::new(Self {
                    name: self.name.clone(),
                    progress,
                })
            }
            // It is about a publication of another form.
            Change::Progress(..) => self,
        }
    }
}

impl Publication {
    /// Name of the source, once its version is published. `None` if that is no longer marked as a
    /// copy: the form stays, as it says so.
    pub(super) fn published(&self) -> Option<String> {
        let is_done = matches!(
            self.progress,
            Progress::Done {
                lost_original: None,
                ..
            }
        );
        is_done.then(|| self.name.clone())
    }
}

#[hook]
pub(super) fn use_publication() -> UseReducerHandle<Publication> {
    let publication = use_reducer(Publication::default);
    let dispatcher = publication.dispatcher();
    use_messages(move |message, _| {
        if let Some(change) = Change::of(message) {
            dispatcher.dispatch(change);
        }
    });
    publication
}

#[cfg(test)]
mod tests {
    use super::*;
    use page_protocol::submit::ErrorCode;

    fn heard(update: SourceUpdate) -> Change {
        Change::of(&FromSubmitter::Source(update)).unwrap()
    }

    fn published(name: &str, lost_original: Option<SourceId>) -> Change {
        heard(SourceUpdate::Published {
            name: name.to_owned(),
            version: 1,
            is_new: true,
            lost_original,
        })
    }

    fn begun(name: &str) -> Rc<Publication> {
        Rc::new(Publication::default()).reduce(Change::Begin(name.to_owned()))
    }

    #[test]
    fn a_form_ignores_the_publication_of_a_form_that_the_user_has_left() {
        let publication = Rc::new(Publication::default()).reduce(published("logs", None));
        assert_eq!(publication.published(), None);
        let publication = publication.reduce(Change::Begin("logs".to_owned()));
        assert_eq!(publication.published(), None);
        let publication = publication.reduce(published("logs", None));
        assert_eq!(publication.published().as_deref(), Some("logs"));
    }

    #[test]
    fn a_form_shows_only_updates_of_its_own_source() {
        let name = || "other".to_owned();
        let uploading = SourceUpdate::Publishing {
            name: name(),
            done_bytes: 1,
            total_bytes: 2,
        };
        let failed = SourceUpdate::NotPublished {
            name: name(),
            error: PageError::new(ErrorCode::Busy, "later"),
        };
        for change in [heard(uploading), heard(failed), published("other", None)] {
            let publication = begun("logs").reduce(change);
            assert!(matches!(publication.progress, Progress::Reading));
        }
    }

    #[test]
    fn the_form_stays_if_the_source_is_no_longer_marked_as_a_copy() {
        let lost = Some(SourceId([7; 32]));
        let publication = begun("logs").reduce(published("logs", lost));
        assert!(!publication.progress.is_running());
        assert_eq!(publication.published(), None);
    }
}
