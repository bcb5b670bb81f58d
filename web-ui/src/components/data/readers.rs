//! Keys that may read a source. Its owner can take a permission back, and let others in.

use crate::components::audience::{Audience, Subject};
use crate::components::days::optional_days;
use crate::components::short::short;
use crate::components::submit::store_input;
use crate::texts::use_texts;
use page_protocol::requests::data::SourceAction;
use page_protocol::submit::Permission;
use shared::api::sources::{AccessRequestView, ReaderView};
use shared::ids::SubmitterKey;
use shared::source::readership::Versions;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct ReadersProps {
    /// Name of the source.
    pub(crate) name: String,
    /// The versions that a reader gets.
    pub(crate) kept: Option<Versions>,
    pub(crate) readers: Vec<ReaderView>,
    /// What readers wrote when they asked. Only the owner has this.
    pub(crate) granted: Vec<AccessRequestView>,
    /// Whether the source belongs to this browser's key.
    pub(crate) is_own: bool,
    /// Whether others may read the source only if its owner lets them in.
    pub(crate) needs_permission: bool,
    /// Gets the owner's decisions.
    pub(crate) on_decide: Callback<SourceAction>,
}

/// Shows nothing if there are no readers and nobody can be let in here.
#[component]
pub(crate) fn Readers(props: &ReadersProps) -> Html {
    let texts = use_texts();
    let allow = allow(&props.name, &props.on_decide);
    let readers = &props.readers;
    let lets_in = props.is_own && props.needs_permission;
    if readers.is_empty() && !lets_in {
        return Html::default();
    }
    let line = |reader: &ReaderView| {
        let name = reader.key.to_string();
        let until = reader.until_ms.map_or_else(
            || texts.say("entry-grant-for-ever"),
            |until| texts.say_with("data-until", [("until", texts.time(until).into())]),
        );
        let key = reader.key;
        html! {
            <li key={name.as_str()} class="row">
                if let Some(request) = props.granted.iter().find(|request| request.key == key && !request.note.is_empty()) {
                    <strong>{ &request.note }</strong>
                }
                <code title={name.clone()}>{ short(&name) }</code><span>{ until }</span>
                if props.is_own {
                    <button type="button" class="quiet" onclick={allow.reform(move |_: MouseEvent| (key, Permission::TakenBack))}>
                        { texts.say("data-take-back") }
                    </button>
                }
            </li>
        }
    };
    html! {
        <section class="stack" aria-labelledby="readers-heading">
            <h2 id="readers-heading">{ texts.say("data-readers") }</h2>
            if !readers.is_empty() {
                <ul class="tight" role="list" id="readers">{ for readers.iter().map(line) }</ul>
                if props.is_own {
                    <p class="note" id="taking-back">{ texts.say("data-taking-back") }</p>
                }
            }
            if lets_in {
                <LetIn name={props.name.clone()} kept={props.kept} on_decide={props.on_decide.clone()} />
            }
        </section>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct AccessRequestsProps {
    /// Name of the source.
    pub(crate) name: String,
    /// The versions that a reader gets.
    pub(crate) kept: Option<Versions>,
    /// Newest first, as the server sends them.
    pub(crate) requests: Vec<AccessRequestView>,
    /// Gets the owner's decisions.
    pub(crate) on_decide: Callback<SourceAction>,
}

/// Who asks to read a source of this browser's key, with buttons to let them in or to decline.
/// Shows nothing if nobody asks.
#[component]
pub(crate) fn AccessRequests(props: &AccessRequestsProps) -> Html {
    let texts = use_texts();
    let allow = allow(&props.name, &props.on_decide);
    let (permission, days) = use_days("days");
    if props.requests.is_empty() {
        return Html::default();
    }
    let card = |request: &AccessRequestView| {
        let (key, allow) = (request.key, allow.clone());
        let let_in = Callback::from(move |_: MouseEvent| {
            if let Some(permission) = permission {
                allow.emit((key, permission));
            }
        });
        let name = props.name.clone();
        let decline = props
            .on_decide
            .reform(move |_: MouseEvent| SourceAction::Decline {
                name: name.clone(),
                reader: key,
            });
        let key = key.to_string();
        html! {
            <li key={key.as_str()} class="panel">
                <p>{ &request.note }</p>
                <p class="note"><code title={key.clone()}>{ short(&key) }</code>{ " · " }{ texts.time(request.asked_at_ms) }</p>
                <div class="row">
                    <button type="button" class="let-in" disabled={permission.is_none()} onclick={let_in}>{ texts.say("data-let-in") }</button>
                    <button type="button" class="decline quiet" onclick={decline}>{ texts.say("data-decline") }</button>
                </div>
            </li>
        }
    };
    // Oldest first. Otherwise a new request would move its button to where the owner is about to
    // click.
    let cards = props.requests.iter().rev().map(card);
    html! {
        <section class="stack" aria-labelledby="wishes-heading">
            <h2 id="wishes-heading">{ texts.say("data-wishes") }</h2>
            { days }
            if let Some(kept) = props.kept {
                <Audience id="wishes-audience" of={Subject::Access(kept)} />
            }
            <ul class="tight" role="list" id="wishes">{ for cards }</ul>
        </section>
    }
}

/// A callback that changes what a key may do with a source of this browser's key.
fn allow(name: &str, on_decide: &Callback<SourceAction>) -> Callback<(SubmitterKey, Permission)> {
    let name = name.to_owned();
    on_decide.reform(
        move |(reader, permission): (SubmitterKey, Permission)| SourceAction::Allow {
            name: name.clone(),
            reader,
            permission,
        },
    )
}

#[derive(Properties, PartialEq)]
struct LetInProps {
    /// Name of the source.
    name: String,
    kept: Option<Versions>,
    on_decide: Callback<SourceAction>,
}

/// Form for a key that somebody has sent to the owner.
#[component]
fn LetIn(
    LetInProps {
        name,
        kept,
        on_decide,
    }: &LetInProps,
) -> Html {
    let texts = use_texts();
    let typed = use_state(String::new);
    let (permission, days) = use_days("reader-days");
    let reader = typed.trim().parse::<SubmitterKey>().ok();
    let choice: Option<(SubmitterKey, Permission)> = reader.zip(permission);
    let is_wrong = reader.is_none() && !typed.trim().is_empty();
    let oninput = store_input(&typed);
    let let_in = {
        let (name, on_decide) = (name.clone(), on_decide.clone());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            if let Some((reader, permission)) = choice {
                on_decide.emit(SourceAction::Allow {
                    name: name.clone(),
                    reader,
                    permission,
                });
            }
        })
    };
    html! {
        <form class="stack" id="let-in" onsubmit={let_in}>
            <div class="field">
                <label for="reader-key">{ texts.say("data-reader-key") }</label>
                <input id="reader-key" type="text" value={(*typed).clone()} {oninput} spellcheck="false"
                    autocomplete="off" aria-invalid={is_wrong.then_some("true")} aria-describedby="reader-key-fault reader-key-what" />
                <span id="reader-key-fault" class="is-failed" role="status">if is_wrong { { texts.say("data-wrong-key") } }</span>
                <span id="reader-key-what" class="note">{ texts.say("data-reader-key-what") }</span>
            </div>
            { days }
            if let Some(kept) = *kept {
                <Audience id="let-in-audience" of={Subject::Access(kept)} />
            }
            <button id="let-in-now" disabled={choice.is_none()}>{ texts.say("data-let-in") }</button>
        </form>
    }
}

/// The permission, and the field for its days with this id. `None` if what is typed is no number of
/// days.
#[hook]
fn use_days(id: &'static str) -> (Option<Permission>, Html) {
    let texts = use_texts();
    let days = use_state(String::new);
    let parsed = optional_days(&texts, &days);
    let permission = parsed.as_ref().ok();
    let permission = permission.map(|days| days.map_or(Permission::WithoutEnd, Permission::Days));

    let fault = format!("{id}-fault");
    let oninput = store_input(&days);
    let field = html! {
        <div class="field">
            <label for={id}>{ texts.say("data-days") }</label>
            <input {id} type="text" inputmode="numeric" value={(*days).clone()} {oninput} autocomplete="off"
                aria-invalid={permission.is_none().then_some("true")} aria-describedby={fault.clone()} />
            <span id={fault} class="is-failed" role="status">{ parsed.err().unwrap_or_default() }</span>
        </div>
    };
    (permission, field)
}
