//! Limits that the user sets for the node, and what it does within them.

use super::schedule::{DataCap, ScheduleHours, ScheduleSwitch, on_setting};
use crate::browser;
use crate::compute::{NodeCommand, NodeLocation, Settings, cores, memory_choices, use_compute};
use crate::texts::{Texts, use_texts};
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

#[component]
pub(crate) fn Limits() -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let (settings, view) = (compute.view.settings, &compute.view);
    let choose_cores = on_setting(&compute, |settings, event| {
        let input: HtmlInputElement = event.target_unchecked_into();
        settings.slots = typed_cores(&input.value(), cores()).unwrap_or(settings.slots);
        // The page is not drawn again if the number in use stays the same.
        input.set_value(&settings.slots.to_string());
    });
    let choose_memory = on_setting(&compute, |settings, event| {
        let select: HtmlSelectElement = event.target_unchecked_into();
        settings.memory_mib = select.value().parse().unwrap_or(settings.memory_mib);
    });
    let switch = |id: &'static str, label: String, checked: bool, set: fn(&mut Settings, bool)| {
        let onchange = on_setting(&compute, move |settings, event| {
            let input: HtmlInputElement = event.target_unchecked_into();
            set(settings, input.checked());
        });
        html! { <label class="choice"><input {id} type="checkbox" {checked} {onchange} /><span>{ label }</span></label> }
    };
    let memory = |mib: u32| {
        let name = texts.say_with("home-mib", [("mib", mib.into())]);
        html! { <option value={mib.to_string()} selected={settings.memory_mib == mib}>{ name }</option> }
    };
    html! {
        <details>
            <summary>{ texts.say("home-limits") }{ " " }<small>{ summary(&texts, settings) }</small></summary>
            <div class="panel">
                <div class="fields">
                    <div class="field">
                        <label for="cores">{ texts.say("home-cores") }</label>
                        <input id="cores" type="number" min="1" max={cores().to_string()} step="1" required=true
                            value={settings.slots.to_string()} onchange={choose_cores} aria-describedby="cores-note" />
                        <span id="cores-note" class="note">
                            { texts.say_with("home-cores-of", [("cores", cores().into())]) }
                        </span>
                    </div>
                    <div class="field">
                        <label for="memory">{ texts.say("home-memory") }</label>
                        <select id="memory" onchange={choose_memory}>
                            { memory_choices().iter().copied().map(memory).collect::<Html>() }
                        </select>
                    </div>
                    <DataCap />
                </div>
                <div>
                    { switch("only-public", texts.say("home-only-public"), settings.only_public, |settings, is_on| settings.only_public = is_on) }
                    if !browser::is_phone() {
                        { switch("large-tasks", texts.say("home-large-tasks"), settings.large_tasks, |settings, is_on| settings.large_tasks = is_on) }
                    }
                    { switch("on-battery", texts.say("home-on-battery"), settings.on_battery, |settings, is_on| settings.on_battery = is_on) }
                    { switch("yields", texts.say("home-yields"), settings.yields, |settings, is_on| settings.yields = is_on) }
                    <ScheduleSwitch />
                    <ScheduleHours />
                </div>
                if view.location != NodeLocation::NotRunning {
                    <p class="note">{ texts.say("home-limits-restart") }</p>
                    <p class="note">
                        { texts.say("home-at-once") }
                        <button type="button" id="finish" class="quiet" onclick={compute.on_command.reform(|_| NodeCommand::Finish)}>{ texts.say("home-finish") }</button>
                    </p>
                }
                <ul class="note">
                    <li>{ texts.say("home-consent-what") }</li>
                    <li>{ texts.say("home-consent-whom") }</li>
                    <li>{ texts.say("home-consent-stop") }</li>
                    <li>{ texts.say("home-consent-screen") }</li>
                </ul>
            </div>
        </details>
    }
}

/// The allowed number of cores that is nearest to a typed one. `None` if that is no whole number.
fn typed_cores(text: &str, most: u16) -> Option<u16> {
    let typed: i64 = text.parse().ok()?;
    typed.clamp(1, most.into()).try_into().ok()
}

/// The limits that matter most, in one line.
fn summary(texts: &Texts, settings: Settings) -> String {
    let battery = if settings.on_battery { "yes" } else { "no" };
    texts.say_with(
        "home-limits-now",
        [
            ("slots", settings.slots.into()),
            ("cores", cores().into()),
            ("mib", settings.memory_mib.into()),
            ("battery", battery.into()),
        ],
    )
}

#[cfg(test)]
mod tests {
    use super::typed_cores;

    #[test]
    fn a_typed_number_of_cores_is_brought_into_the_range() {
        for (text, cores) in [
            ("3", Some(3)),
            ("0", Some(1)),
            ("-2", Some(1)),
            ("99999", Some(8)),
            ("", None),
            ("2.5", None),
        ] {
            assert_eq!(typed_cores(text, 8), cores, "{text}");
        }
    }
}
