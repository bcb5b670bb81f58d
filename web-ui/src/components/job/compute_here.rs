//! The button with which the owner of a job finishes it in this browser.

use crate::components::error::ErrorBox;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use page_protocol::requests::job::SetComputingHere;
use page_protocol::submit::{JobReader, JobUpdate, ResultState};
use shared::api::doubts::Obstacle;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct ComputeHereProps {
    pub(super) update: Rc<JobUpdate>,
    /// Whether there are tasks for which it is the remedy. An error is shown in any case.
    pub(super) is_needed: bool,
}

#[component]
pub(super) fn ComputeHere(ComputeHereProps { update, is_needed }: &ComputeHereProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let onclick = submitter.on_click(SetComputingHere(true));
    html! {
        <>
            if *is_needed && is_possible(update) {
                <div class="tight">
                    <button type="button" id="compute-here" {onclick} aria-describedby="compute-here-what">{ texts.say("job-here") }</button>
                    <p class="note" id="compute-here-what">{ texts.say("job-here-what") }</p>
                </div>
            }
            if let Some(error) = update.computing_error.clone() {
                <ErrorBox {error} is_final=true />
            }
        </>
    }
}

fn is_possible(update: &JobUpdate) -> bool {
    let lacks_inputs = update.view.outputs_expired
        || matches!(
            update.verdict.evidence.obstacle,
            Some(Obstacle::InputsDeleted | Obstacle::GrantRevoked)
        );
    let is_busy = matches!(
        update.result,
        ResultState::Computing { .. } | ResultState::Folding | ResultState::PartOf { .. }
    );
    update.reader == JobReader::Owner && !lacks_inputs && !is_busy
}
