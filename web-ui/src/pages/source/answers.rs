//! The worker's answers about a source, which depend on this browser's key.

use crate::submitter::use_submitter;
use page_protocol::submit::{
    FromSubmitter, PageError, RequestKind, SourceRequest, SourceRights, SourceUpdate, ToSubmitter,
};
use shared::ids::SubmitterKey;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Answers {
    pub(super) rights: Option<SourceRights>,
    /// Why the server could not say last time what the key may do.
    pub(super) error: Option<PageError>,
    /// Why the last act of the user failed. See [`Change::Act`].
    pub(super) act_error: Option<PageError>,
    /// Whether that act is not answered yet.
    is_acting: bool,
    /// Number of changes that this page has made.
    pub(super) changes: u32,
}

/// An event that changes the answers.
#[derive(Debug, Clone)]
pub(super) enum Change {
    /// This browser uses another key, which may do other things.
    Key,
    /// The user asks to read the source, decides about a reader, or takes the source down.
    Act,
    Rights(SourceRights),
    /// A decision of the owner was recorded.
    Decided,
    /// A version was published.
    Published,
    Failed(PageError),
}

impl Change {
    /// What a message of the worker changes for the source with this name.
    fn of(message: &FromSubmitter, name: &str) -> Option<Self> {
        match message {
            FromSubmitter::Source(SourceUpdate::Rights(rights)) if rights.name == name => {
                Some(Self::Rights(rights.clone()))
            }
            FromSubmitter::Source(SourceUpdate::Decided) => Some(Self::Decided),
            FromSubmitter::Source(SourceUpdate::Published { .. }) => Some(Self::Published),
            FromSubmitter::Failed {
                what: RequestKind::Source,
                error,
            } => Some(Self::Failed(error.clone())),
            _ => None,
        }
    }
}

impl Reducible for Answers {
    type Action = Change;

    fn reduce(self: Rc<Self>, change: Change) -> Rc<Self> {
        let mut answers = (*self).clone();
        answers.apply(change);
        Rc::new(answers)
    }
}

impl Answers {
    fn apply(&mut self, change: Change) {
        match change {
            Change::Key => {
                *self = Self {
                    changes: self.changes,
                    ..Self::default()
                };
            }
            Change::Act => {
                self.is_acting = true;
                self.act_error = None;
            }
            Change::Rights(rights) => {
                let before = self.rights.as_ref().map(|before| before.access);
                // The answer to somebody who asks to read the source changes their rights.
                if before.is_some_and(|before| before != rights.access) {
                    self.end_act(None);
                }
                self.rights = Some(rights);
                self.error = None;
            }
            Change::Decided => {
                self.end_act(None);
                self.changes = self.changes.wrapping_add(1);
            }
            Change::Published => self.changes = self.changes.wrapping_add(1),
            // The worker does not say which request failed. If it was not the act, the answer to
            // the act still follows.
            Change::Failed(error) if self.is_acting => self.end_act(Some(error)),
            Change::Failed(error) => self.error = Some(error),
        }
    }

    fn end_act(&mut self, error: Option<PageError>) {
        self.is_acting = false;
        self.act_error = error;
    }
}

/// What the worker says, and a callback that sends it an act of the user.
#[hook]
pub(super) fn use_answers(
    name: &str,
    key: Option<SubmitterKey>,
) -> (Answers, Callback<SourceRequest>) {
    let submitter = use_submitter();
    let answers = use_reducer_eq(Answers::default);
    let act = {
        let (submitter, dispatcher) = (submitter.clone(), answers.dispatcher());
        Callback::from(move |request: SourceRequest| {
            dispatcher.dispatch(Change::Act);
            submitter.send(&ToSubmitter::Source(request));
        })
    };
    let (dispatcher, name) = (answers.dispatcher(), name.to_owned());
    use_effect_with(key, move |_| {
        dispatcher.dispatch(Change::Key);
        let subscription = submitter.subscribe(move |message, _| {
            if let Some(change) = Change::of(message, &name) {
                dispatcher.dispatch(change);
            }
        });
        move || drop(subscription)
    });
    ((*answers).clone(), act)
}

#[cfg(test)]
mod tests {
    use super::*;
    use page_protocol::submit::ErrorCode;
    use shared::api::sources::SourceAccess;
    use shared::ids::UnixMs;

    /// The answer to a look at the source, and to somebody who asks to read it.
    fn rights(asked_at_ms: Option<UnixMs>) -> FromSubmitter {
        FromSubmitter::Source(SourceUpdate::Rights(SourceRights {
            name: "logs".to_owned(),
            granted: Vec::new(),
            access: Some(SourceAccess {
                may_read: false,
                until_ms: None,
                asked_at_ms,
            }),
            requests: Vec::new(),
        }))
    }

    fn failed() -> FromSubmitter {
        FromSubmitter::Failed {
            what: RequestKind::Source,
            error: PageError::new(ErrorCode::Busy, "later"),
        }
    }

    fn hear(answers: &mut Answers, messages: &[FromSubmitter]) {
        for message in messages {
            answers.apply(Change::of(message, "logs").unwrap());
        }
    }

    #[test]
    fn why_an_act_failed_is_shown_until_the_user_tries_again() {
        let mut answers = Answers::default();
        hear(&mut answers, &[rights(None)]);
        answers.apply(Change::Act);
        hear(&mut answers, &[failed(), rights(None), rights(None)]);
        assert!(answers.act_error.is_some());
        answers.apply(Change::Act);
        assert_eq!(answers.act_error, None);
    }

    #[test]
    fn an_act_that_succeeds_leaves_no_error_even_if_a_look_fails_meanwhile() {
        let decided = FromSubmitter::Source(SourceUpdate::Decided);
        for answer in [decided, rights(Some(UnixMs(7)))] {
            let mut answers = Answers::default();
            hear(&mut answers, &[rights(None)]);
            answers.apply(Change::Act);
            hear(&mut answers, &[failed(), answer]);
            assert_eq!(answers.act_error, None);
        }
    }

    #[test]
    fn why_a_look_failed_is_shown_until_the_next_one_succeeds() {
        let mut answers = Answers::default();
        hear(&mut answers, &[rights(None), failed()]);
        assert!(answers.error.is_some());
        hear(&mut answers, &[rights(None)]);
        assert_eq!((answers.error, answers.act_error), (None, None));
    }
}
