//! One study: its questions and rules, and the forms for its owner, collectors and contributors.

use crate::components::copy::CopyField;
use crate::components::error::ErrorBox;
use crate::components::study::ask::Ask;
use crate::components::study::contributors::Contributors;
use crate::components::study::question::Question;
use crate::components::study::request::ShownStudy;
use crate::components::study::rules::{Rules, limits};
use crate::components::submit::key::{Key, use_key};
use crate::polling::{Changes, use_polled};
use crate::shell::page_title::PageTitle;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use page_protocol::requests::sums::{ShowStudy, StudyAddress};
use shared::sum::Invitation;
use std::rc::Rc;
use yew::prelude::*;
use yew_router::prelude::use_location;

#[derive(Properties, PartialEq)]
pub(crate) struct StudyPageProps {
    pub(crate) name: String,
}

#[component]
pub(crate) fn StudyPage(StudyPageProps { name }: &StudyPageProps) -> Html {
    let (texts, submitter, card) = (use_texts(), use_submitter(), use_key());
    let key = card.key.as_ref().map(|facts| facts.key);
    // The skip link changes the fragment, and the invitation must outlast that.
    let invitation = use_mut_ref(|| None::<String>);
    let fragment =
        use_location().map(|location| location.hash().trim_start_matches('#').to_owned());
    if let Some(fragment) = fragment.filter(|fragment| fragment.starts_with(Invitation::PREFIX)) {
        invitation.replace(Some(fragment));
    }
    let invitation = invitation.borrow().clone();
    let is_cut = invitation
        .as_deref()
        .is_some_and(|fragment| Invitation::parse(fragment).is_none());
    let changes = use_reducer(Changes::default);
    let dispatcher = changes.dispatcher();
    let refresh = use_callback((), move |(), ()| dispatcher.dispatch(()));
    let request = ShowStudy(StudyAddress {
        name: name.clone(),
        invitation: invitation.clone(),
    });
    let answered = use_polled((request, key, changes.0), async move |(request, ..)| {
        Some(submitter.call(&request).await)
    });
    // What was typed stays during an outage.
    let known = use_mut_ref(|| None);
    if let Some(Ok(page)) = &answered {
        known.replace(Some(Rc::new(page.clone())));
    }
    let study = known.borrow().clone().map(|page| ShownStudy {
        page,
        invitation,
        key,
        refresh,
    });
    let title = study
        .as_ref()
        .map(|study| study.page.rules.title.clone())
        .filter(|title| !title.is_empty());
    html! {
        <>
            <header class="page-head tight">
                <PageTitle text={title.unwrap_or_else(|| name.clone())} />
                <p class="lead">{ texts.say("study-page-lead") }</p>
                if is_cut {
                    <p class="problem" role="alert">{ texts.say("study-link-cut") }</p>
                }
                if let Some(Err(error)) = &answered {
                    <ErrorBox error={error.clone()} />
                } else if answered.is_none() {
                    <p class="note soon" role="status">{ texts.say("shell-loading") }</p>
                }
            </header>
            if let Some(study) = study {
                <section class="stack" id="questions" aria-labelledby="questions-heading">
                    <h2 id="questions-heading">{ texts.say("study-questions") }</h2>
                    if study.page.questions.is_empty() {
                        <p>{ texts.say("study-no-questions") }</p>
                    }
                    // Another invitation is another contributor, who begins with empty forms.
                    for question in &study.page.questions {
                        <Question key={format!("{} {:?}", question.view.id, study.invitation)} study={study.clone()} question={question.clone()} />
                    }
                </section>
                if key == Some(study.page.rules.owner_key) && !study.page.rules.is_open {
                    <Contributors study={study.clone()} />
                }
                if key.is_some_and(|key| study.page.rules.may_ask(key)) {
                    <Ask study={study.clone()} />
                }
                <Rules study={study.clone()} />
                { limits(&texts) }
                if study.invitation.is_none() {
                    <details id="own-key" open={key == Some(study.page.rules.owner_key) && card.key.as_ref().is_some_and(|facts| facts.can_save)}>
                        <summary>{ texts.say("study-your-key") }</summary>
                        <div class="stack">
                            if let Some(key) = key {
                                <CopyField id="public-key" label={texts.say("study-give-key")} value={key.to_string()} />
                            }
                            <Key {card} />
                        </div>
                    </details>
                }
            }
        </>
    }
}
