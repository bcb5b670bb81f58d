//! Checks the policy program of a draft before the job is posted: whether it runs, and how many
//! connected volunteers it admits.

use crate::browser;
use crate::components::error::ErrorBox;
use crate::polling::spawn_effect;
use crate::submitter::form::{Change, Form, PolicyCheck};
use crate::submitter::{Submitter, use_submitter};
use crate::texts::Texts;
use gloo_timers::future::TimeoutFuture;
use page_protocol::requests::policies::CheckPolicy;
use page_protocol::submit::PolicySource;
use shared::api::programs::PolicyReach;
use shared::vote::tally::majority;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Time between two counts of the admitted volunteers, ms.
const RECOUNT_MS: u32 = 5_000;

async fn ask(submitter: &Submitter, source: PolicySource) -> PolicyCheck {
    match submitter.call(&CheckPolicy(source)).await {
        Ok(checked) => PolicyCheck::Passed(checked),
        Err(error) => PolicyCheck::Failed(error),
    }
}

/// Volunteers that the draft needs to decide a task.
fn needed(form: &Form) -> u32 {
    majority(form.draft.trust).into()
}

/// Checks the policy, which publishes the user's script. Calls `on_enough` if it admits enough
/// volunteers.
pub(super) fn check_now(
    submitter: &Submitter,
    form: &UseReducerHandle<Form>,
    on_enough: Callback<()>,
) {
    let Some(source) = form.draft.policy_source() else {
        return;
    };
    let (submitter, dispatcher, needed) = (submitter.clone(), form.dispatcher(), needed(form));
    dispatcher.dispatch(Change::PolicyCheck(source.clone(), PolicyCheck::Running));
    spawn_local(async move {
        let check = ask(&submitter, source.clone()).await;
        let is_enough =
            matches!(&check, PolicyCheck::Passed(checked) if checked.reach.admitted >= needed);
        dispatcher.dispatch(Change::PolicyCheck(source, check));
        if is_enough {
            on_enough.emit(());
        }
    });
}

/// Puts the check of the policy program before `post`. If the policy fails or admits too few
/// volunteers, the form says so and nothing is posted. Once the user has seen the count, a click
/// posts the job.
#[hook]
pub(crate) fn use_check_before(form: &UseReducerHandle<Form>, post: Callback<()>) -> Callback<()> {
    let submitter = use_submitter();
    // Version of the draft that the page shows. `None` once the user has left.
    let shown = use_memo((), |()| Cell::new(None::<u32>));
    let kept = Rc::clone(&shown);
    use_effect_with(form.version, move |version| {
        kept.set(Some(*version));
        move || kept.set(None)
    });
    let form = form.clone();
    Callback::from(move |()| {
        let is_checked = matches!(form.policy_check(), Some(PolicyCheck::Passed(_)));
        if is_checked || form.draft.policy_source().is_none() {
            return post.emit(());
        }
        let (post, shown, version) = (post.clone(), Rc::clone(&shown), form.version);
        let unless_edited = Callback::from(move |()| {
            if shown.get() == Some(version) {
                post.emit(());
            }
        });
        check_now(&submitter, &form, unless_edited);
    })
}

/// Keeps the count up to date. It never publishes anything: the user's script is counted only after
/// they have checked it.
#[hook]
pub(super) fn use_recount(form: &UseReducerHandle<Form>) {
    let submitter = use_submitter();
    let dispatcher = form.dispatcher();
    let source = form.draft.policy_source();
    let published = match (&source, form.policy_check()) {
        (Some(PolicySource::Published(name)), _) => Some(name.clone()),
        (_, Some(PolicyCheck::Passed(checked))) => Some(checked.name.clone()),
        _ => None,
    };
    // The server counts only for those who may post.
    let published = published.filter(|name| !name.is_empty() && form.may_post == Some(true));
    use_effect_with(source.zip(published), move |wanted| {
        let wanted = wanted.clone();
        spawn_effect(Box::pin(async move {
            let Some((source, name)) = wanted else {
                return;
            };
            loop {
                if !browser::document().hidden() {
                    let check = ask(&submitter, PolicySource::Published(name.clone())).await;
                    if !matches!(&check, PolicyCheck::Failed(error) if error.is_temporary()) {
                        dispatcher.dispatch(Change::PolicyCheck(source.clone(), check));
                    }
                }
                TimeoutFuture::new(RECOUNT_MS).await;
            }
        }))
    });
}

/// What the check has found. Empty if the draft has no policy program.
pub(crate) fn verdict(texts: &Texts, form: &Form, id: &'static str) -> Html {
    if form.draft.policy_source().is_none() {
        return Html::default();
    }
    let found = match form.policy_check() {
        None => html! { <p class="note">{ texts.say("policy-unchecked") }</p> },
        Some(PolicyCheck::Running) => {
            html! { <p class="note">{ texts.say("policy-checking") }</p> }
        }
        Some(PolicyCheck::Passed(checked)) => reach(texts, checked.reach, needed(form)),
        Some(PolicyCheck::Failed(error)) => html! {
            <>
                <p><strong>{ texts.say("policy-failed") }</strong></p>
                <ErrorBox error={error.clone()} is_final=true />
            </>
        },
    };
    html! { <div {id} class="tight" role="status">{ found }</div> }
}

fn reach(texts: &Texts, counted: PolicyReach, needed: u32) -> Html {
    let admits = texts.say_with(
        "policy-admits",
        [
            ("admitted", counted.admitted.into()),
            ("connected", counted.connected.into()),
        ],
    );
    html! {
        <p>
            { admits }
            if counted.admitted < needed {
                { " " }<strong>{ texts.say_with("policy-too-few", [("needed", needed.into())]) }</strong>
            }
        </p>
    }
}
