//! Private sums: the list of studies, and the form for a new one.

use crate::components::error::ErrorBox;
use crate::components::study::create::Create;
use crate::components::study::rules::limits;
use crate::polling::use_polled_every;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::submitter::use_submitter;
use crate::texts::{Texts, use_texts};
use page_protocol::requests::sums::ListStudies;
use page_protocol::sum::Overview;
use yew::prelude::*;
use yew_router::prelude::use_navigator;

const EVERY_MS: u32 = 10_000;

#[component]
pub(crate) fn StudiesPage() -> Html {
    let (texts, submitter) = (use_texts(), use_submitter());
    let answered = use_polled_every(EVERY_MS, (), async move |()| {
        Some(submitter.call(&ListStudies).await)
    });
    // The helpers at the time when the form was opened. An outage must not close it.
    let creating = use_state(|| None);
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let on_created = Callback::from(move |name| navigator.push(&Route::Study { name }));
    let helpers = match &answered {
        Some(Ok(overview)) => Some(overview.helpers.clone()),
        _ => None,
    };
    let open = {
        let (creating, helpers) = (creating.setter(), helpers.clone());
        Callback::from(move |_| creating.set(helpers.clone()))
    };
    html! {
        <>
            <header class="page-head ends">
                <div class="tight">
                    <PageTitle text={texts.say("shell-nav-studies")} />
                    <p class="lead">{ texts.say("study-lead") }</p>
                </div>
                if creating.is_none() && helpers.as_ref().is_some_and(|helpers| !helpers.is_empty()) {
                    <button type="button" id="open-create" class="primary" onclick={open}>{ texts.say("study-new") }</button>
                }
            </header>
            if let Some(helpers) = (*creating).clone() {
                <section class="panel" aria-labelledby="create-heading">
                    <h2 id="create-heading">{ texts.say("study-new") }</h2>
                    <Create {helpers} {on_created} />
                </section>
            }
            { match answered {
                Some(Ok(overview)) => list(&texts, &overview),
                Some(Err(error)) => html! { <ErrorBox {error} /> },
                None => html! { <p class="note soon" role="status">{ texts.say("shell-loading") }</p> },
            } }
            { limits(&texts) }
        </>
    }
}

fn list(texts: &Texts, overview: &Overview) -> Html {
    let (contributors, questions) = (
        texts.say("study-contributors"),
        texts.say("study-questions"),
    );
    html! {
        <section class="stack" id="studies" aria-labelledby="studies-heading">
            <h2 id="studies-heading">{ texts.say("study-list") }</h2>
            if overview.helpers.is_empty() {
                <p class="notice" id="no-helper">{ texts.say("study-no-helper") }{ " " }<code>{ "manyhands storage --aggregator" }</code></p>
            }
            if overview.studies.is_empty() {
                <p>{ texts.say("study-none") }</p>
            } else {
                <table>
                    <thead><tr>
                        <th scope="col">{ texts.say("entry-study") }</th>
                        <th scope="col" class="num">{ &contributors }</th>
                        <th scope="col" class="num">{ &questions }</th>
                    </tr></thead>
                    <tbody>
                        for (rules, view) in &overview.studies {
                            <tr key={rules.name.clone()}>
                                <th scope="row">
                                    <PageLink to={Route::Study { name: rules.name.clone() }}>{ &rules.name }</PageLink>
                                    { " " }<span class="place">{ &rules.title }</span>
                                </th>
                                <td class="num" data-label={contributors.clone()}>
                                    { if rules.is_open { texts.say("study-anybody") } else { texts.number(view.admitted) } }
                                </td>
                                <td class="num" data-label={questions.clone()}>{ texts.number(view.questions) }</td>
                            </tr>
                        }
                    </tbody>
                </table>
            }
        </section>
    }
}
