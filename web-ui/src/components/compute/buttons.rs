//! Start, Pause, Stop and Finish. Only the buttons that do something now are shown.

use crate::components::focus::use_focus_after_press;
use crate::components::icon::{Icon, IconName};
use crate::compute::{NodeCommand, NodeLocation, View, use_compute};
use crate::texts::{Texts, use_texts};
use shared::page::volunteer::{PauseCause, Phase, Reason};
use yew::prelude::*;

#[component]
pub(crate) fn Buttons() -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let view = &compute.view;
    let runs = view.location != NodeLocation::NotRunning;
    let is_paused = view.snapshot.reason == Some(Reason::Paused(PauseCause::User));
    let is_on_battery = view.location == NodeLocation::ThisTab
        && view.snapshot.reason == Some(Reason::Paused(PauseCause::Battery));
    let ends = view.snapshot.phase == Phase::Finishing;
    let group = use_node_ref();
    let pressed = use_focus_after_press(
        group.clone(),
        (view.location, is_paused || is_on_battery, ends),
    );
    let on_click = |command: NodeCommand| {
        let (on_command, pressed) = (compute.on_command.clone(), pressed.clone());
        Callback::from(move |event: MouseEvent| {
            // The second click of a double click would hit the button that took this one's place.
            if event.detail() <= 1 {
                pressed.emit(());
                on_command.emit(command.clone());
            }
        })
    };
    let can_start = view.location != NodeLocation::ThisTab || is_paused;
    let start_class = if view.location == NodeLocation::OtherTab {
        "large"
    } else {
        "primary large"
    };
    html! {
        <div class="stack" role="group" tabindex="-1" aria-label={texts.say("home-buttons")} ref={group}>
            <div class="row">
                if can_start {
                    <button type="button" id="start" class={start_class} disabled={view.is_blocked()} onclick={on_click(NodeCommand::Start)}>
                        <Icon name={IconName::Play} />{ start_word(&texts, view) }
                    </button>
                }
                if is_on_battery {
                    <button type="button" id="battery-this-time" class="primary large" onclick={on_click(NodeCommand::BatteryThisTime)}>
                        <Icon name={IconName::Play} />{ texts.say("home-battery-this-time") }
                    </button>
                } else if runs && !is_paused && !ends {
                    <button type="button" id="pause" class="large" onclick={on_click(NodeCommand::Pause)}>
                        <Icon name={IconName::Pause} />{ texts.say("home-pause") }
                    </button>
                }
                if runs {
                    <button type="button" id="stop" class="large" onclick={on_click(NodeCommand::Stop)}>
                        <Icon name={IconName::Stop} />{ texts.say("home-stop") }
                    </button>
                }
            </div>
            if runs && !ends {
                <p class="note">
                    { texts.say("home-at-once") }
                    <button type="button" id="finish" class="quiet" onclick={on_click(NodeCommand::Finish)}>{ texts.say("home-finish") }</button>
                </p>
            }
        </div>
    }
}

fn start_word(texts: &Texts, view: &View) -> String {
    match view.location {
        NodeLocation::OtherTab => texts.say("home-take-over"),
        NodeLocation::ThisTab => texts.say("home-continue"),
        NodeLocation::NotRunning => texts.say("home-start"),
    }
}
