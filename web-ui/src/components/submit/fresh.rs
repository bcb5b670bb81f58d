//! Option to compute all tasks, instead of taking results of earlier jobs.

use super::PartProps;
use crate::texts::use_texts;
use shared::job::ReuseMode;
use yew::prelude::*;

/// Shows nothing on a server whose jobs share no results.
#[component]
pub(super) fn Fresh(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let status = form.status.as_ref();
    let reuse = status.map(|status| ReuseMode::on(&status.ledger_features, false));
    if reuse != Some(ReuseMode::Full) {
        return Html::default();
    }
    let toggle = props.edit(|draft, _: Event| draft.fresh = !draft.fresh);
    html! {
        <section aria-labelledby="fresh-heading" class="stack">
            <h3 id="fresh-heading">{ texts.say("submit-fresh") }</h3>
            <p class="note">{ texts.say("submit-fresh-what") }</p>
            <label class="choice">
                <input id="fresh" type="checkbox" checked={form.draft.fresh} onchange={toggle} />
                <span>{ texts.say("submit-fresh-choose") }</span>
            </label>
        </section>
    }
}
