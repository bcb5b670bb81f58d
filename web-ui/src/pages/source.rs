//! One source: its versions, who may read it, and who uses it.

mod answers;
mod records;

use crate::api::NotRead;
use crate::browser;
use crate::components::command::Command;
use crate::components::data::{
    access::Access,
    actions::actions,
    behind::behind_warning,
    chain::Chain,
    chart::Chart,
    combine::Combine,
    content::Content,
    copies::Copies,
    facts::SourceFacts,
    publish::Publish,
    readers::{AccessRequests, Readers},
    sources::title,
    take_down::TakeDown,
    uses::Uses,
    versions::Versions,
};
use crate::components::error::ErrorBox;
use crate::components::events::call;
use crate::components::headline::verdict_headline;
use crate::components::icon::{IconName, state_mark};
use crate::components::job::verdict::{explanation, message, renewal};
use crate::components::standing_job::begin::BeginStanding;
use crate::components::submit::key::use_key;
use crate::followed::use_followed;
use crate::polling::Changes;
use crate::route::Route;
use crate::shell::page_title::PageTitle;
use crate::submitter::form::KeyCard;
use crate::texts::{Texts, use_texts};
use answers::{Answers, use_answers};
use page_protocol::requests::data::{Published, SourceAction};
use page_protocol::submit::PageError;
use records::{ListPages, Records, use_records};
use shared::api::verdict::{Remedy, Verdict};
use yew::prelude::*;
use yew_router::prelude::use_navigator;

#[derive(Properties, PartialEq)]
pub(crate) struct SourcePageProps {
    /// Name of the source, or the id of a version.
    pub(crate) name: String,
}

#[component]
pub(crate) fn SourcePage(SourcePageProps { name }: &SourcePageProps) -> Html {
    let texts = use_texts();
    let card = use_key();
    let key = card.key.as_ref().map(|key| key.key);
    let changes = use_reducer(Changes::default);
    let pages = use_state(ListPages::default);
    let (records, problem) = use_records(name, changes.0, &pages);
    let (answers, on_act) = use_answers(records.as_ref(), key, &changes);
    let on_change = Callback::from(changes.dispatcher());
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let real_name = records.as_ref().map(Records::name);
    {
        let name = name.clone();
        use_effect_with(real_name, move |real_name| {
            if let Some(real_name) = real_name.clone().filter(|real_name| *real_name != name) {
                navigator.replace(&Route::Source { name: real_name });
            }
        });
    }
    let heading = records
        .as_ref()
        .map_or_else(|| name.clone(), |records| title(&records.source.version));
    html! {
        <>
            <header class="page-head ends">
                <div class="tight">
                    <PageTitle text={heading} />
                    if let Some(records) = &records {
                        { about(&texts, records) }
                    }
                </div>
                if let Some(records) = records.clone() {
                    <Actions {records} />
                }
            </header>
            { match (problem, records.is_some()) {
                (None, true) => Html::default(),
                (None, false) => html! { <p role="status" class="note">{ texts.say("data-loading") }</p> },
                (Some(NotRead::NotFound), _) => html! { <p id="no-source">{ texts.say("data-unknown") }</p> },
                (Some(NotRead::Unreachable), _) => html! {
                    <p role="alert">{ state_mark(IconName::Failed, &texts.say("data-unreachable")) }</p>
                },
            } }
            if let Some(records) = records {
                if let Some(verdict) = records.source.verdict() {
                    { verdict_notice(&texts, &verdict) }
                }
                <Shown {records} {pages} {answers} {on_act} {on_change} {card} />
            }
        </>
    }
}

/// What the data is, or why it was taken down.
fn about(texts: &Texts, records: &Records) -> Html {
    let about = records.source.version.about.as_str();
    if records.is_taken_down() {
        let down = texts.say_with("data-down", [("why", about.into())]);
        html! { <p id="taken-down">{ state_mark(IconName::Failed, &down) }</p> }
    } else if about.is_empty() {
        Html::default()
    } else {
        html! { <p class="lead as-written" id="about">{ about }</p> }
    }
}

/// The verdict on a version that a job has computed.
fn verdict_notice(texts: &Texts, verdict: &Verdict) -> Html {
    if !verdict.is_doubted() {
        return html! { <p class="note" id="verdict">{ message(texts, verdict) }</p> };
    }
    let input = verdict.evidence.input.as_ref();
    html! {
        <section class="problem" id="doubt" aria-labelledby="doubt-heading">
            <div role="status"><h2 id="doubt-heading">{ verdict_headline(texts, verdict) }</h2></div>
            <p>{ explanation(texts, verdict) }</p>
            if let Some(input) = input.filter(|_| verdict.remedy == Some(Remedy::RenewInput)) {
                { renewal(texts, input) }
            }
            if verdict.may_be_wrong() {
                <p>{ texts.say("data-withheld") }</p>
            }
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct ActionsProps {
    records: Records,
}

/// Buttons to use the source in a job, and to follow it.
#[component]
fn Actions(ActionsProps { records }: &ActionsProps) -> Html {
    let texts = use_texts();
    let (name, newest) = (records.name(), records.source.newest);
    let (followed, on_follow) = use_followed();
    // What this page shows is not new on the list of published data.
    let seen = followed.seen(&name);
    {
        let on_follow = on_follow.clone();
        use_effect_with((seen, newest), move |(seen, newest)| {
            if seen.is_some_and(|seen| seen < *newest) {
                on_follow.emit((name, Some(*newest)));
            }
        });
    }
    actions(&texts, &records.source, &followed, &on_follow)
}

#[derive(Properties, PartialEq)]
struct ActionErrorProps {
    error: PageError,
}

/// Takes the focus, because the button that was pressed may be far below.
#[component]
fn ActionError(ActionErrorProps { error }: &ActionErrorProps) -> Html {
    let place = use_node_ref();
    let shown = place.clone();
    use_effect_with(error.clone(), move |_| call(&shown, "focus"));
    html! { <div tabindex="-1" ref={place}><ErrorBox error={error.clone()} is_final=true /></div> }
}

#[derive(Properties, PartialEq)]
struct ShownProps {
    records: Records,
    /// The pages of lists that the user wants to see.
    pages: UseStateHandle<ListPages>,
    answers: Answers,
    /// Sends what the user asks for or decides.
    on_act: Callback<SourceAction>,
    /// Has the source read again.
    on_change: Callback<()>,
    card: KeyCard,
}

/// Everything about a source that was read.
#[component]
fn Shown(props: &ShownProps) -> Html {
    let texts = use_texts();
    let ShownProps {
        records,
        pages,
        answers,
        on_act,
        on_change,
        card,
    } = props;
    let name = records.name();
    let version = &records.source.version;
    let own_key = card.key.as_ref().map(|key| key.key);
    let is_own = records.belongs_to(own_key);
    let needs_permission = records.needs_permission();
    let rights = answers.rights.as_ref();
    let is_let_in = rights
        .and_then(|rights| rights.access)
        .is_some_and(|access| access.may_read);
    let may_read =
        version.kept && !records.is_taken_down() && (is_own || is_let_in || !needs_permission);
    let may_be_wrong = records
        .source
        .verdict()
        .is_some_and(|verdict| verdict.may_be_wrong());
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let on_published = {
        let name = name.clone();
        on_change.reform(move |published: Published| {
            if published.name != name {
                navigator.push(&Route::Source {
                    name: published.name,
                });
            }
        })
    };
    let kept = records.source.kept();
    let turn = |change: fn(&mut ListPages, String)| {
        let pages = pages.clone();
        Callback::from(move |token: String| {
            let mut turned = (*pages).clone();
            change(&mut turned, token);
            pages.set(turned);
        })
    };
    let line = format!(
        "manyhands source follow {name} --url {} --into {name}",
        browser::origin()
    );
    html! {
        <>
            if needs_permission && !is_own {
                <Access name={name.clone()} card={card.clone()} access={rights.and_then(|rights| rights.access)}
                    error={answers.error.clone()} on_ask={on_act.clone()} />
            }
            if let Some(error) = answers.error.clone().filter(|_| needs_permission && is_own) {
                <ErrorBox {error} />
            }
            if let Some(error) = answers.act_error.clone() {
                <ActionError {error} />
            }
            if needs_permission && is_own {
                <AccessRequests name={name.clone()} {kept} requests={rights.map_or_default(|rights| rights.requests.clone())} on_decide={on_act.clone()} />
            }
            { behind_warning(&texts, &records.source) }
            if !may_be_wrong {
                if may_read {
                    <Content version={format!("{name}@{}", version.version)} size={version.bytes} />
                }
                <Chart version={version.clone()} />
                // The result leaves the page with the right to read it.
                <Combine key={may_read.to_string()} source={records.source.clone()} />
            }
            <Chain name={name.clone()} />
            <Versions page={records.versions.clone()} token={records.pages.versions.clone()}
                on_turn={turn(|pages, token| pages.versions = token)} />
            <Uses page={records.jobs.clone()} token={records.pages.jobs.clone()} {own_key}
                on_turn={turn(|pages, token| pages.jobs = token)} />
            <Copies source={records.source.clone()} />
            <Readers name={name.clone()} {kept} readers={records.readers.readers.clone()} {is_own} {needs_permission}
                granted={rights.map_or_default(|rights| rights.granted.clone())} on_decide={on_act.clone()} />
            if is_own {
                <section class="panel" aria-labelledby="publish-heading">
                    <h2 id="publish-heading">{ texts.say("data-publish-next") }</h2>
                    if records.source.written_by.is_some() {
                        <p class="notice" id="written-by">{ texts.say("data-written-by") }</p>
                    }
                    <Publish newest={version.clone()} {on_published} />
                </section>
            }
            <div>
                if let Some(own_key) = own_key.filter(|_| !records.is_taken_down()) {
                    <BeginStanding name={name.clone()} {own_key} />
                }
                <details>
                    <summary>{ texts.say("data-facts") }</summary>
                    <SourceFacts source={records.source.clone()} />
                </details>
                <details>
                    <summary>{ texts.say("data-line") }</summary>
                    <Command id="follow-line" {line} />
                </details>
                if is_own && !records.is_taken_down() {
                    <TakeDown {name} on_decide={on_act.clone()} />
                }
            </div>
        </>
    }
}
