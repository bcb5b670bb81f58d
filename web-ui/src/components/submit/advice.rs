//! Advice if tasks are too short or too long, with a button that follows it.

use super::PartProps;
use crate::texts::use_texts;
use shared::page::submit::InputDraft;
use yew::prelude::*;

/// Shows nothing while tasks have a good length, or it is not known.
#[component]
pub(super) fn Advice(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let tried = form.tried.as_ref().map(|(report, _)| &report.pace);
    let pace = tried.or(form.split.as_ref().map(|split| &split.pace));
    let Some(advice) = pace.and_then(|pace| pace.advice.clone()) else {
        return Html::default();
    };
    #[expect(clippy::cast_precision_loss, reason = "times of days are exact")]
    let seconds = advice.task_ms as f64 / 1000.0;
    let said = if advice.larger {
        texts.say_with("submit-parts-short", [("seconds", seconds.into())])
    } else {
        texts.say_with("submit-parts-long", [("seconds", seconds.into())])
    };
    let apply = texts.say_with("submit-parts-use", [("split", (&*advice.split).into())]);
    let onclick = props.edit(move |draft, _: MouseEvent| match &mut draft.input {
        InputDraft::Files { split } | InputDraft::Text { split, .. } => {
            split.clone_from(&advice.split);
        }
        InputDraft::Range { chunk, .. } => chunk.clone_from(&advice.split),
        // There is no advice: the user cannot cut these.
        InputDraft::Source { .. } | InputDraft::Parameters => {}
    });
    html! {
        <div class="notice stack" id="parts-advice">
            <p role="status">{ said }</p>
            <button type="button" id="use-parts" {onclick}>{ apply }</button>
        </div>
    }
}
