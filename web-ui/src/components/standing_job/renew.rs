//! Form that signs a standing job again with new bounds.

use super::bounds::use_bounds;
use crate::texts::use_texts;
use shared::api::standing_jobs::{StandingJobProblem, StandingJobView};
use shared::page::submit::StandingJobRequest;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct RenewProps {
    pub(super) standing: StandingJobView,
    pub(super) on_act: Callback<StandingJobRequest>,
}

#[component]
pub(super) fn Renew(RenewProps { standing, on_act }: &RenewProps) -> Html {
    let texts = use_texts();
    let (bounds, fields) = use_bounds();
    // The version that was withdrawn runs no more.
    let is_withdrawn = standing.problem == Some(StandingJobProblem::ProgramWithdrawn);
    let upgrade = use_state(|| is_withdrawn);
    let toggle = {
        let upgrade = upgrade.clone();
        Callback::from(move |_: Event| upgrade.set(!*upgrade))
    };
    let renew = {
        let (on_act, standing, upgrade) = (on_act.clone(), standing.standing_id, *upgrade);
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            if let Some(bounds) = bounds {
                on_act.emit(StandingJobRequest::Renew {
                    standing,
                    bounds,
                    upgrade,
                });
            }
        })
    };
    html! {
        <form class="stack" id="renew" onsubmit={renew}>
            <p>{ texts.say("standing-renew-what") }</p>
            { fields }
            <label class="choice">
                <input id="upgrade" type="checkbox" checked={*upgrade} onchange={toggle} />
                <span>{ texts.say("standing-upgrade") }</span>
            </label>
            <button id="renew-now" class="primary" disabled={bounds.is_none()}>{ texts.say("standing-renew-now") }</button>
        </form>
    }
}
