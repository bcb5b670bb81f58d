//! Answers to common questions, and who runs this server.

use crate::browser;
use crate::components::guide_link::guide_link;
use crate::shell::page_title::PageTitle;
use crate::texts::{Texts, use_texts};
use yew::prelude::*;
use yew_router::prelude::use_location;

#[component]
pub(crate) fn HelpPage() -> Html {
    let texts = use_texts();
    use_scroll_to_privacy(!texts.operator().privacy.is_empty());
    html! {
        <>
            <header class="page-head tight">
                <PageTitle text={texts.say("help-heading")} />
                <p class="lead">{ texts.say("help-lead") }</p>
            </header>
            { operator(&texts) }
            { helping(&texts) }
            { posting(&texts) }
            { privacy(&texts) }
        </>
    }
}

/// The card of a project links to `#privacy`, which is drawn too late for the browser to find it.
/// The operator's own statement comes first.
#[hook]
fn use_scroll_to_privacy(has_statement: bool) {
    let is_wanted = use_location().is_some_and(|location| location.hash() == "#privacy");
    let heading = if has_statement { "runs" } else { "privacy" };
    use_effect_with(is_wanted.then_some(heading), |id| {
        if let Some(heading) = id.and_then(|id| browser::document().get_element_by_id(id)) {
            heading.scroll_into_view();
        }
    });
}

fn operator(texts: &Texts) -> Html {
    let operator = texts.operator();
    let pair = |name: String, value: &str| html! { if !value.is_empty() { <dt>{ name }</dt><dd>{ value }</dd> } };
    html! {
        <section class="stack prose" aria-labelledby="runs" id="about-operator">
            <h2 id="runs">{ texts.say("help-runs") }</h2>
            if operator.name.is_empty() && operator.contact.is_empty() {
                <p>{ texts.say("help-runs-unknown") }</p>
            } else {
                <dl class="pairs">
                    { pair(texts.say("help-runs-name"), &operator.name) }
                    { pair(texts.say("help-runs-contact"), &operator.contact) }
                </dl>
            }
            if !operator.privacy.is_empty() {
                <h3>{ texts.say("help-statement") }</h3>
                <p class="as-written">{ &operator.privacy }</p>
            }
        </section>
    }
}

fn section(id: &'static str, heading: &str, questions: &[(String, String)], guide: Html) -> Html {
    html! {
        <section class="stack prose" aria-labelledby={id}>
            <h2 {id}>{ heading }</h2>
            for (question, answer) in questions {
                <div class="tight"><h3>{ question }</h3><p>{ answer }</p></div>
            }
            <p>{ guide }</p>
        </section>
    }
}

fn helping(texts: &Texts) -> Html {
    section(
        "helping",
        &texts.say("help-helping"),
        &[
            (texts.say("help-start"), texts.say("help-start-answer")),
            (texts.say("help-safe"), texts.say("help-safe-answer")),
            (texts.say("help-cost"), texts.say("help-cost-answer")),
            (texts.say("help-whom"), texts.say("help-whom-answer")),
            (texts.say("help-idle"), texts.say("help-idle-answer")),
        ],
        guide_link(
            &texts.say("help-helping-guide-file"),
            &texts.say("help-helping-guide"),
        ),
    )
}

fn posting(texts: &Texts) -> Html {
    section(
        "posting",
        &texts.say("help-posting"),
        &[
            (texts.say("help-trust"), texts.say("help-trust-answer")),
            (texts.say("help-data"), texts.say("help-data-answer")),
            (texts.say("help-alone"), texts.say("help-alone-answer")),
            (texts.say("help-key"), texts.say("help-key-answer")),
        ],
        guide_link(
            &texts.say("help-posting-guide-file"),
            &texts.say("help-posting-guide"),
        ),
    )
}

fn privacy(texts: &Texts) -> Html {
    section(
        "privacy",
        &texts.say("help-privacy"),
        &[
            (texts.say("help-knows"), texts.say("help-knows-answer")),
            (texts.say("help-delete"), texts.say("help-delete-answer")),
            (texts.say("help-ledger"), texts.say("help-ledger-answer")),
        ],
        guide_link(
            &texts.say("help-privacy-guide-file"),
            &texts.say("help-privacy-guide"),
        ),
    )
}
