//! State of the user's action on a standing job, and its result.

use crate::submitter::use_submitter;
use shared::page::submit::{
    FromSubmitter, OrderNews, OrderRequest, RequestKind, ToSubmitter, Trouble,
};
use yew::prelude::*;

/// State of the last act.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) enum ActionState {
    #[default]
    Idle,
    Running,
    Recorded,
    Failed(Trouble),
}

/// The state of the last act, and a callback that sends one.
#[hook]
pub(super) fn use_action() -> (ActionState, Callback<OrderRequest>) {
    let submitter = use_submitter();
    let action = use_state(ActionState::default);
    // An answer may be for a page that the user has left.
    let is_running = use_mut_ref(|| false);
    let act = {
        let (submitter, setter) = (submitter.clone(), action.setter());
        let is_running = is_running.clone();
        Callback::from(move |request: OrderRequest| {
            is_running.replace(true);
            setter.set(ActionState::Running);
            submitter.send(&ToSubmitter::Order(request));
        })
    };
    let setter = action.setter();
    use_effect_with((), move |()| {
        let subscription = submitter.subscribe(move |message, _| {
            let news = match message {
                FromSubmitter::Order(OrderNews::Recorded) => ActionState::Recorded,
                FromSubmitter::Failed {
                    what: RequestKind::Order | RequestKind::Worker,
                    trouble,
                } => ActionState::Failed(trouble.clone()),
                _ => return,
            };
            if is_running.replace(false) {
                setter.set(news);
            }
        });
        move || drop(subscription)
    });
    ((*action).clone(), act)
}
