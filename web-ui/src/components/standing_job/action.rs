//! State of the user's action on a standing job, and its result.

use crate::submitter::{use_messages, use_submitter};
use page_protocol::submit::{
    FromSubmitter, PageError, RequestKind, StandingJobEvent, StandingJobRequest, ToSubmitter,
};
use yew::prelude::*;

/// State of the last act.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) enum ActionState {
    #[default]
    Idle,
    Running,
    Recorded,
    Failed(PageError),
}

/// The state of the last act, and a callback that sends one.
#[hook]
pub(super) fn use_action() -> (ActionState, Callback<StandingJobRequest>) {
    let submitter = use_submitter();
    let action = use_state(ActionState::default);
    // An answer may be for a page that the user has left.
    let is_running = use_mut_ref(|| false);
    let act = {
        let setter = action.setter();
        let is_running = is_running.clone();
        Callback::from(move |request: StandingJobRequest| {
            is_running.replace(true);
            setter.set(ActionState::Running);
            submitter.send(&ToSubmitter::StandingJob(request));
        })
    };
    let setter = action.setter();
    use_messages(move |message, _| {
        let update = match message {
            FromSubmitter::StandingJob(StandingJobEvent::Recorded) => ActionState::Recorded,
            FromSubmitter::Failed {
                what: RequestKind::StandingJob | RequestKind::Worker,
                error,
            } => ActionState::Failed(error.clone()),
            _ => return,
        };
        if is_running.replace(false) {
            setter.set(update);
        }
    });
    ((*action).clone(), act)
}
