//! Warning that a published result is not that of the newest data and the present function.

use crate::components::icon::{IconName, state_mark};
use crate::components::standing_job::words::{standing_problem, standing_state};
use crate::texts::Texts;
use shared::api::behind::{Behind, BehindCause};
use shared::api::sources::SourceView;
use yew::prelude::*;

/// Each step that is not up to date, with the reason.
pub(crate) fn behind_warning(texts: &Texts, source: &SourceView) -> Html {
    let steps = source.behind.as_deref().unwrap_or_default();
    if steps.is_empty() {
        return Html::default();
    }
    let step = |behind: &Behind| {
        html! {
            <div class="tight">
                { behind_mark(texts, &source.version.name, behind) }
                if let Some(standing) = &behind.standing {
                    <p>
                        { texts.say_with("data-behind-job", [("name", behind.step.name.as_str().into())]) }
                        { " " }{ standing_state(texts, standing) }
                    </p>
                    if let Some(problem) = &standing.problem {
                        { standing_problem(texts, problem) }
                    }
                }
            </div>
        }
    };
    html! {
        <section class="problem" id="behind" aria-labelledby="behind-heading">
            <h2 id="behind-heading">{ texts.say("data-behind") }</h2>
            { for steps.iter().map(step) }
        </section>
    }
}

/// What the source `name` is behind.
pub(super) fn behind_mark(texts: &Texts, name: &str, behind: &Behind) -> Html {
    let mut words = match (&behind.newest, behind.cause) {
        (Some(newest), _) => texts.say_with(
            "data-chain-behind",
            [
                ("name", newest.name.as_str().into()),
                ("version", newest.version.into()),
            ],
        ),
        (None, BehindCause::Function) => texts.say("data-behind-function"),
        (None, BehindCause::Correction) => texts.say("data-behind-correction"),
        (None, _) => texts.say("data-behind-unknown"),
    };
    let step = behind.step.name.as_str();
    if step != name {
        words = texts.say_with(
            "data-behind-through",
            [("what", words.into()), ("name", step.into())],
        );
    }
    html! { <p>{ state_mark(IconName::Waiting, &words) }</p> }
}
