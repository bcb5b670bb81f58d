//! Says before a job is posted whether enough volunteers could take it, and what the others lack.

use super::PartProps;
use crate::api;
use crate::components::one_machine::OneMachine;
use crate::components::waiting::lacking_sentence;
use crate::compute::use_compute;
use crate::polling::use_polled;
use crate::submitter::form::{Change, Form};
use crate::texts::use_texts;
use shared::api::nodes::Supply;
use shared::api::routes::{self, Request};
use shared::ids::NodeKey;
use shared::job::Policy;
use shared::job::Shown;
use shared::vote::tally::majority;
use yew::prelude::*;

#[component]
pub(super) fn Volunteers(PartProps { form }: &PartProps) -> Html {
    let texts = use_texts();
    // Nobody votes on their own job.
    let own = use_compute().view.snapshot.node_key;
    let supply = use_polled(request(form, own), async |request: Request<Supply>| {
        api::json(&request).await.ok()
    });
    let dispatcher = form.dispatcher();
    use_effect_with(supply.map(|supply| supply.able), move |able| {
        if let Some(able) = *able {
            dispatcher.dispatch(Change::AbleVolunteers(able));
        }
    });
    let Some(Supply { able, lacking, .. }) = supply else {
        return Html::default();
    };
    // The server has counted all volunteers, and such a job takes only some.
    let is_for_some = matches!(
        form.draft.chosen_policy(),
        Ok(Policy::Proven | Policy::Pool(_) | Policy::Program(_))
    );
    let needed = u32::from(majority(form.draft.trust));
    html! {
        <div id="supply" class="tight">
            if able >= needed && is_for_some {
                <p class="note">{ texts.say_with("submit-volunteers-some", [("count", able.into())]) }</p>
            } else if able >= needed {
                <p class="note">{ texts.say_with("submit-volunteers", [("count", able.into())]) }</p>
            } else {
                <p>
                    <strong>{ texts.say("submit-will-wait") }</strong>{ " " }
                    { texts.say_with("submit-too-few", [("count", able.into()), ("needed", needed.into())]) }{ " " }
                    { lacking.map(|lacking| lacking_sentence(&texts, &lacking)) }
                </p>
                <p class="note">{ texts.say("submit-too-few-ways") }</p>
            }
            <OneMachine />
        </div>
    }
}

/// The question for what each task of the draft needs, as far as that is known.
fn request(form: &Form, own: Option<NodeKey>) -> Request<Supply> {
    let listing = &form.draft.listing;
    let mut request = routes::supply()
        .public(listing.shown != Shown::Nothing)
        .project((!listing.project.is_empty()).then_some(listing.project.as_str()))
        .without(own)
        .module_bytes(form.program.as_ref().map(|program| program.module_bytes));
    if let Some(split) = &form.split {
        request = request
            .memory_pages(split.limits.memory_pages)
            .wall_ms(split.limits.wall_ms)
            .loads_code(split.loads_code);
    }
    if form.draft.has_files() {
        let bytes: u64 = form.draft.task_files.iter().map(|file| file.bytes).sum();
        request = request.files_bytes(bytes);
    }
    request
}
