//! What volunteers have done on this server lately, in numbers.

use crate::components::timeline::Timeline;
use crate::texts::use_texts;
use shared::api::status::Status;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct ServerNumbersProps {
    pub(crate) status: Rc<Status>,
}

/// Leaves out what has not happened, and shows nothing on a server where nothing has.
#[component]
pub(crate) fn ServerNumbers(ServerNumbersProps { status }: &ServerNumbersProps) -> Html {
    let texts = use_texts();
    let day = &status.last_day;
    let results = day.results.iter().copied();
    let results = results.fold(0, u32::saturating_add);
    let (here, volunteers, jobs) = (status.nodes.connected, day.volunteers, day.jobs);
    let all = [
        (
            here,
            texts.say_with("home-numbers-here", [("count", here.into())]),
        ),
        (
            volunteers,
            texts.say_with("home-numbers-helped", [("count", volunteers.into())]),
        ),
        (
            results,
            texts.say_with("home-numbers-results", [("count", results.into())]),
        ),
        (
            jobs,
            texts.say_with("home-numbers-jobs", [("count", jobs.into())]),
        ),
    ];
    let happened = all.into_iter().filter(|(value, _)| *value > 0);
    let happened: Vec<_> = happened.collect();
    if happened.is_empty() {
        return Html::default();
    }
    let number = |(value, name): (u32, String)| {
        html! { <div><dt>{ name }</dt><dd>{ texts.number(value) }</dd></div> }
    };
    html! {
        <section class="today" id="server-numbers" aria-label={texts.say("home-numbers")}>
            <div class="two">
                <dl class="numbers">{ happened.into_iter().map(number).collect::<Html>() }</dl>
                <Timeline
                    counts={day.results.clone()}
                    title={texts.say("home-numbers-hours")}
                    from={texts.say("home-numbers-day-ago")}
                />
            </div>
        </section>
    }
}
