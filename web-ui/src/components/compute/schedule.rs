//! Settings for the hours of the day and the daily data cap.

use crate::compute::{
    Compute, DATA_MIB, Hours, NodeCommand, Settings, format_minute, parse_minute, use_compute,
};
use crate::texts::use_texts;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

/// Callback that changes the settings by an event.
pub(super) fn on_setting(
    compute: &Compute,
    change: impl Fn(&mut Settings, &Event) + 'static,
) -> Callback<Event> {
    let (on_command, settings) = (compute.on_command.clone(), compute.view.settings);
    Callback::from(move |event: Event| {
        let mut changed = settings;
        change(&mut changed, &event);
        on_command.emit(NodeCommand::Set(changed));
    })
}

#[component]
pub(crate) fn DataCap() -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let settings = compute.view.settings;
    let choose = on_setting(&compute, |settings, event| {
        let select: HtmlSelectElement = event.target_unchecked_into();
        settings.data_mib = select.value().parse().ok();
    });
    let option = |mib: u32| {
        let name = texts.say_with("home-mib", [("mib", mib.into())]);
        html! { <option value={mib.to_string()} selected={settings.data_mib == Some(mib)}>{ name }</option> }
    };
    html! {
        <div class="field">
            <label for="data-cap">{ texts.say("home-data-cap") }</label>
            <select id="data-cap" onchange={choose}>
                <option value="" selected={settings.data_mib.is_none()}>{ texts.say("home-no-limit") }</option>
                { DATA_MIB.into_iter().map(option).collect::<Html>() }
            </select>
        </div>
    }
}

/// Switch between computing at any time and at certain hours.
#[component]
pub(crate) fn ScheduleSwitch() -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let choose = on_setting(&compute, |settings, event| {
        let input: HtmlInputElement = event.target_unchecked_into();
        settings.hours = input.checked().then_some(Hours::NIGHT);
    });
    let is_chosen = compute.view.settings.hours.is_some();
    html! {
        <label class="choice">
            <input id="at-hours" type="checkbox" checked={is_chosen} onchange={choose} />
            <span>{ texts.say("home-at-hours") }</span>
        </label>
    }
}

/// Shows nothing while the node may compute at any time.
#[component]
pub(crate) fn ScheduleHours() -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let Some(hours) = compute.view.settings.hours else {
        return Html::default();
    };
    let choose_from = on_setting(&compute, |settings, event| {
        if let (Some(hours), Some(minute)) = (&mut settings.hours, chosen(event)) {
            hours.from = minute;
        }
    });
    let choose_to = on_setting(&compute, |settings, event| {
        if let (Some(hours), Some(minute)) = (&mut settings.hours, chosen(event)) {
            hours.to = minute;
        }
    });
    html! {
        <div class="row">
            <label for="hours-from">{ texts.say("home-hours-from") }</label>
            <input id="hours-from" type="time" required=true value={format_minute(hours.from)} onchange={choose_from} />
            <label for="hours-to">{ texts.say("home-hours-to") }</label>
            <input id="hours-to" type="time" required=true value={format_minute(hours.to)} onchange={choose_to} />
        </div>
    }
}

/// The time in a time field. `None` while the field is incomplete.
fn chosen(event: &Event) -> Option<u16> {
    let input: HtmlInputElement = event.target_unchecked_into();
    parse_minute(&input.value())
}
