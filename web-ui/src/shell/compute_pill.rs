//! Whether this browser computes, on every page. Opens the buttons that pause and stop it.

use super::link::PageLink;
use crate::components::compute::reason::state_sentence;
use crate::components::focus::use_focus_after_press;
use crate::components::icon::{Icon, IconName};
use crate::compute::{NodeCommand, NodeLocation, use_compute};
use crate::route::Route;
use crate::texts::{Texts, use_texts};
use page_protocol::volunteer::{PauseCause, Phase, Reason};
use web_sys::HtmlElement;
use yew::prelude::*;

/// While nothing runs, a link to the page with Start.
#[component]
pub(super) fn ComputePill() -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let (view, snapshot) = (&compute.view, &compute.view.snapshot);
    let (place, opened) = (use_node_ref(), use_node_ref());
    let runs = view.location != NodeLocation::NotRunning;
    let pressed = use_focus_after_press(place.clone(), runs);
    if !runs {
        return html! {
            <div class="pill-place" tabindex="-1" ref={place}>
                <PageLink to={Route::Volunteer} class="pill">
                    <span class="beat"></span><span id="pill-word">{ texts.say("shell-pill-off") }</span>
                </PageLink>
            </div>
        };
    }
    let close = {
        let opened = opened.clone();
        Callback::from(move |_: MouseEvent| {
            if let Some(opened) = opened.cast::<HtmlElement>() {
                // Cannot fail: the button or link that was pressed is in it, so it is open.
                let _ = opened.hide_popover();
            }
        })
    };
    let on_click = |command: NodeCommand| {
        let on_command = compute.on_command.clone();
        let (close, pressed) = (close.clone(), pressed.clone());
        Callback::from(move |event: MouseEvent| {
            close.emit(event);
            // The pill becomes a link.
            if command == NodeCommand::Stop {
                pressed.emit(());
            }
            on_command.emit(command.clone());
        })
    };
    let is_paused = snapshot.reason == Some(Reason::Paused(PauseCause::User));
    let is_on = !matches!(snapshot.phase, Phase::Paused | Phase::Distributing);
    html! {
        <div class="pill-place" tabindex="-1" ref={place}>
            <button type="button" class={classes!("pill", is_on.then_some("on"))} popovertarget="computing">
                <span class="beat"></span><span id="pill-word">{ word(&texts, snapshot.phase) }</span>
            </button>
            <div class="pop stack" id="computing" popover="auto" ref={opened}>
                <p>{ state_sentence(&texts, snapshot) }</p>
                <div class="row">
                    if is_paused {
                        <button type="button" id="pill-start" onclick={on_click(NodeCommand::Start)}>
                            <Icon name={IconName::Play} />{ texts.say("home-continue") }
                        </button>
                    } else if snapshot.phase != Phase::Finishing {
                        <button type="button" id="pill-pause" onclick={on_click(NodeCommand::Pause)}>
                            <Icon name={IconName::Pause} />{ texts.say("home-pause") }
                        </button>
                    }
                    <button type="button" id="pill-stop" onclick={on_click(NodeCommand::Stop)}>
                        <Icon name={IconName::Stop} />{ texts.say("home-stop") }
                    </button>
                </div>
                <p onclick={close.clone()}><PageLink to={Route::Volunteer}>{ texts.say("shell-pill-more") }</PageLink></p>
            </div>
        </div>
    }
}

fn word(texts: &Texts, phase: Phase) -> String {
    match phase {
        Phase::Computing => texts.say("shell-pill-computing"),
        Phase::Finishing => texts.say("shell-pill-finishing"),
        Phase::Paused | Phase::Distributing => texts.say("shell-pill-paused"),
        Phase::Starting | Phase::Offline => texts.say("shell-pill-connecting"),
        Phase::Off | Phase::Idle | Phase::Blocked => texts.say("shell-pill-waiting"),
    }
}
