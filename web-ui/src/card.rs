//! The volunteer inside the card of a project on another site: its state, its count and its limits.
//!
//! `static/card/` draws the rest of the card, and loads this module at the first Start. It decides
//! whether the card may compute, and says so with an attribute of `<html>`.

use crate::browser;
use crate::components::compute::{limits::Limits, reason::ReasonLine};
use crate::compute::{ComputeProvider, NodeCommand, use_compute};
use crate::texts::{LaterTexts, TextsProvider, use_texts};
use page_protocol::volunteer::{KeyStorage, PauseCause, Reason};
use wasm_bindgen::prelude::*;
use yew::prelude::*;

/// Attribute of `<html>` while the visitor wants the card to compute.
const RUNNING: &str = "data-running";
/// Event of the document after each change of that attribute.
const RUNNING_CHANGE: &str = "runningchange";

pub(crate) fn render(root: web_sys::Element) {
    yew::Renderer::<Card>::with_root(root).render();
}

#[component]
fn Card() -> Html {
    html! {
        <TextsProvider>
            <ComputeProvider>
                <LaterTexts><Volunteer /></LaterTexts>
            </ComputeProvider>
        </TextsProvider>
    }
}

#[component]
fn Volunteer() -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let view = &compute.view;
    let snapshot = &view.snapshot;

    let on_command = compute.on_command.clone();
    let is_blocked = view.is_blocked();
    use_effect_with((), move |()| follow_card(on_command, is_blocked));
    use_effect_with(view.ends, |ends| {
        if *ends > 0 {
            report_end();
        }
    });

    let way_on = match snapshot.reason {
        Some(Reason::Paused(PauseCause::Battery)) => Some((
            NodeCommand::BatteryThisTime,
            texts.say("home-battery-this-time"),
        )),
        // Another tab of the same site has paused it.
        Some(Reason::Paused(PauseCause::User)) => {
            Some((NodeCommand::Start, texts.say("home-continue")))
        }
        _ => None,
    };
    let counts = snapshot.counts;

    html! {
        <>
            <ReasonLine />
            if let Some((command, words)) = way_on {
                <p><button type="button" onclick={compute.on_command.reform(move |_| command.clone())}>{ words }</button></p>
            }
            <p id="own-count">
                { texts.say_with("project-card-count", [("verified", counts.verified.into()), ("pending", counts.pending.into())]) }
            </p>
            if snapshot.key_storage == Some(KeyStorage::Memory) {
                <p id="temporary-key" class="note">{ texts.say("project-card-temporary") }</p>
            }
            <Limits />
        </>
    }
}

/// Starts and stops the node as the card says, now and after each change.
fn follow_card(on_command: Callback<NodeCommand>, is_blocked: bool) {
    let follow = move || match (is_wanted(), is_blocked) {
        (true, true) => report_end(),
        (true, false) => on_command.emit(NodeCommand::Start),
        (false, _) => on_command.emit(NodeCommand::Stop),
    };
    follow();

    let listener = Closure::<dyn Fn()>::new(follow);
    // Cannot fail: the name is a constant.
    let _ = browser::document()
        .add_event_listener_with_callback(RUNNING_CHANGE, listener.as_ref().unchecked_ref());
    listener.forget(); // listens as long as the page lives
}

fn is_wanted() -> bool {
    browser::root_attribute(RUNNING).is_some()
}

/// Has the card offer Start again, because the node does not run.
fn report_end() {
    if is_wanted()
        && let Ok(event) = Event::new(RUNNING_CHANGE)
    {
        browser::set_root_attribute(RUNNING, None);
        // Fails only for an event that is being dispatched already.
        let _ = browser::document().dispatch_event(&event);
    }
}
