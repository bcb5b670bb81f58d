//! Start, Pause and Stop. Only the buttons that do something now are shown.

use crate::components::focus::use_focus_after_press;
use crate::components::icon::{Icon, IconName};
use crate::components::project_title::use_project_title;
use crate::compute::{NodeCommand, NodeLocation, View, use_compute};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use page_protocol::volunteer::{PauseCause, Phase, Reason};
use shared::volunteer::protocol::ProjectChoice;
use yew::prelude::*;

/// A tap this soon after another is the second half of a double tap, ms. It is well below a second,
/// so that Stop still works within a second of Start.
const DOUBLE_TAP_MS: f64 = 600.0;

#[derive(Properties, PartialEq)]
pub(crate) struct ButtonsProps {
    /// The project that Start chooses. Without one, Start keeps the user's earlier choice.
    #[prop_or_default]
    pub(crate) project: Option<ProjectChoice>,
}

#[component]
pub(crate) fn Buttons(ButtonsProps { project }: &ButtonsProps) -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let view = &compute.view;
    let chosen = view.project.as_ref().filter(|_| project.is_none());
    let title = use_project_title(chosen.map(|chosen| chosen.name.clone()));
    let runs = view.location != NodeLocation::NotRunning;
    let is_paused = view.snapshot.reason == Some(Reason::Paused(PauseCause::User));
    let is_on_battery = view.location == NodeLocation::ThisTab
        && view.snapshot.reason == Some(Reason::Paused(PauseCause::Battery));
    let ends = view.snapshot.phase == Phase::Finishing;
    let group = use_node_ref();
    let pressed = use_focus_after_press(
        group.clone(),
        (
            view.location,
            is_paused || is_on_battery,
            ends,
            view.project.clone(),
        ),
    );
    let taps = use_mut_ref(Taps::default);
    let onpointerdown = {
        let taps = taps.clone();
        Callback::from(move |event: PointerEvent| {
            taps.borrow_mut().is_touch = event.pointer_type() != "mouse";
        })
    };
    let on_click = |command: NodeCommand| {
        let project = project.clone().filter(|_| command == NodeCommand::Start);
        let taps = taps.clone();
        let (on_command, pressed) = (compute.on_command.clone(), pressed.clone());
        Callback::from(move |event: MouseEvent| {
            // The second click of a double click would hit the button that took this one's place.
            let is_second_tap = taps.borrow_mut().is_second(event.time_stamp());
            if event.detail() <= 1 && !is_second_tap {
                pressed.emit(());
                if project.is_some() {
                    on_command.emit(NodeCommand::Project(project.clone()));
                }
                on_command.emit(command.clone());
            }
        })
    };
    // While the user's own job is open, this tab would be paused too.
    let can_start = match view.location {
        NodeLocation::NotRunning => true,
        NodeLocation::ThisTab => is_paused,
        NodeLocation::OtherTab => view.snapshot.phase != Phase::Distributing,
    };
    let start_class = if view.location == NodeLocation::OtherTab {
        "large"
    } else {
        "primary large"
    };
    html! {
        <div class="stack" role="group" tabindex="-1" aria-label={texts.say("home-buttons")} ref={group} {onpointerdown}>
            <div class="row">
                if is_paused && view.location == NodeLocation::OtherTab {
                    <button type="button" id="resume" class="primary large" onclick={on_click(NodeCommand::Resume)}>
                        <Icon name={IconName::Play} />{ texts.say("home-continue") }
                    </button>
                }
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
            if runs && project.is_some() && *project != view.project {
                <button type="button" id="help-project" class="primary" onclick={on_click(NodeCommand::Project(project.clone()))}>{ texts.say("home-project-switch") }</button>
            } else if let (None, Some(chosen)) = (project, &view.project) {
                <p id="chosen-project">
                    { if chosen.helps_others { texts.say("home-project-first") } else { texts.say("home-project-only") } }{ " " }
                    <PageLink to={Route::Project { name: chosen.name.clone() }}>{ title }</PageLink>{ " " }
                    <button type="button" id="leave-project" class="quiet" onclick={on_click(NodeCommand::Project(None))}>{ texts.say("home-project-leave") }</button>
                </p>
            }
        </div>
    }
}

/// Recognises double taps by their times. The click count of an event is not enough for a finger,
/// whose second tap may land elsewhere and count as a first click.
#[derive(Debug, Default)]
struct Taps {
    /// Whether the coming click is made with a finger or a pen.
    is_touch: bool,
    /// Time of the last tap that pressed a button, ms.
    last_ms: Option<f64>,
}

impl Taps {
    /// Takes a click, and returns whether it is the second half of a double tap.
    fn is_second(&mut self, at_ms: f64) -> bool {
        if !std::mem::take(&mut self.is_touch) {
            return false;
        }
        let is_second = self
            .last_ms
            .is_some_and(|last| at_ms - last < DOUBLE_TAP_MS);
        if !is_second {
            self.last_ms = Some(at_ms);
        }
        is_second
    }
}

fn start_word(texts: &Texts, view: &View) -> String {
    match view.location {
        NodeLocation::OtherTab => texts.say("home-take-over"),
        NodeLocation::ThisTab => texts.say("home-continue"),
        NodeLocation::NotRunning => texts.say("home-start"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_quick_second_tap_is_ignored() {
        let mut taps = Taps::default();
        for (at_ms, is_touch, is_ignored) in [
            (0.0, true, false),
            (200.0, true, true),
            // A key or a mouse.
            (300.0, false, false),
            (500.0, true, true),
            // Ignored taps do not make the user wait longer.
            (700.0, true, false),
        ] {
            taps.is_touch = is_touch;
            assert_eq!(taps.is_second(at_ms), is_ignored, "{at_ms}");
        }
    }
}
