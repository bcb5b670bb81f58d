//! Limits that the user sets for the node, and what it does within them.

use super::schedule::{DataCap, ScheduleHours, ScheduleSwitch, on_setting};
use crate::browser;
use crate::compute::{NodeLocation, Settings, cores, memory_choices, use_compute};
use crate::texts::{Texts, use_texts};
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

#[component]
pub(crate) fn Limits() -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let (settings, view) = (compute.settings, &compute.view);
    let choose_cores = on_setting(&compute, |settings, event| {
        let input: HtmlInputElement = event.target_unchecked_into();
        settings.slots = input.value().parse().unwrap_or(1).clamp(1, cores());
    });
    let choose_memory = on_setting(&compute, |settings, event| {
        let select: HtmlSelectElement = event.target_unchecked_into();
        settings.memory_mib = select.value().parse().unwrap_or(settings.memory_mib);
    });
    let choose_battery = on_setting(&compute, |settings, event| {
        let input: HtmlInputElement = event.target_unchecked_into();
        settings.on_battery = input.checked();
    });
    let choose_yielding = on_setting(&compute, |settings, event| {
        let input: HtmlInputElement = event.target_unchecked_into();
        settings.yields = input.checked();
    });
    let choose_large = on_setting(&compute, |settings, event| {
        let input: HtmlInputElement = event.target_unchecked_into();
        settings.large_tasks = input.checked();
    });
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
                    if !browser::is_phone() {
                        <label class="choice">
                            <input id="large-tasks" type="checkbox" checked={settings.large_tasks} onchange={choose_large} />
                            <span>{ texts.say("home-large-tasks") }</span>
                        </label>
                    }
                    <label class="choice">
                        <input id="on-battery" type="checkbox" checked={settings.on_battery} onchange={choose_battery} />
                        <span>{ texts.say("home-on-battery") }</span>
                    </label>
                    <label class="choice">
                        <input id="yields" type="checkbox" checked={settings.yields} onchange={choose_yielding} />
                        <span>{ texts.say("home-yields") }</span>
                    </label>
                    <ScheduleSwitch />
                    <ScheduleHours />
                </div>
                if view.location != NodeLocation::NotRunning {
                    <p class="note">{ texts.say("home-limits-later") }</p>
                }
                <ul class="note">
                    <li>{ texts.say("home-consent-what") }</li>
                    <li>{ texts.say("home-consent-whom") }</li>
                    <li>{ texts.say("home-consent-stop") }</li>
                </ul>
            </div>
        </details>
    }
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
