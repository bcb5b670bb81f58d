//! Publishes files as the next version of a source.

mod publication;

use crate::components::bytes::bytes;
use crate::components::error::ErrorBox;
use crate::components::file_button::FileButton;
use crate::components::ledger::joined;
use crate::components::short::short;
use crate::components::submit::files::files_summary;
use crate::components::submit::key::{Key, use_key};
use crate::components::submit::workbooks::{Tables, keeps_bytes, use_workbooks};
use crate::components::submit::{chosen_files, file_facts, input_value};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use page_protocol::call::{Attachment, ByteProgress};
use page_protocol::requests::data::{PublishVersion, Published};
use page_protocol::submit::{FileFacts, VersionDraft};
use publication::{Progress, use_publication};
use shared::program::is_program_name;
use shared::source::split::DEFAULT_SPLIT_TEXT;
use shared::source::{KEEP_ALL, MAX_TITLE_BYTES};
use web_sys::File;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct PublishProps {
    /// What the form begins with. Without a name, the form asks for one.
    pub(crate) draft: VersionDraft,
    /// Whether the version before has its files unchanged. So has the next, unless a split is typed.
    #[prop_or_default]
    pub(crate) kept_bytes: bool,
    pub(crate) on_published: Callback<Published>,
}

/// The form. It also offers to make a key, which signs the version.
#[component]
pub(crate) fn Publish(props: &PublishProps) -> Html {
    let texts = use_texts();
    let card = use_key();
    let draft = use_state(|| props.draft.clone());
    let files = use_state(Vec::<File>::new);
    let (progress, begin) = use_publication();
    let on_published = props.on_published.clone();
    use_effect_with(progress.published(), move |published| {
        if let Some(published) = published {
            on_published.emit(published.clone());
        }
    });
    let set_files = files.setter();
    let is_unchanged = match draft.split.trim() {
        "" => props.kept_bytes,
        typed => keeps_bytes(typed),
    };
    let on_ready = Callback::from(move |tables: Tables| set_files.set(tables.files));
    let workbooks = use_workbooks("data-sheet".to_owned(), !is_unchanged, on_ready);
    let choose = FileButton {
        id: "data-files",
        text: texts.say("submit-files-choose"),
        onchange: workbooks
            .choose
            .reform(|event: Event| chosen_files(&event.target_unchecked_into())),
        multiple: true,
        ..FileButton::default()
    };
    let chosen: Vec<_> = files.iter().map(file_facts).collect();
    let publish = {
        let draft = draft.clone();
        let files = files.clone();
        begin.reform(move |event: SubmitEvent| {
            event.prevent_default();
            PublishVersion {
                draft: (*draft).clone(),
                files: Attachment::list(files.iter().cloned()),
            }
        })
    };
    let lacks = if !is_program_name(&draft.name) {
        texts.say("data-name-rule")
    } else if files.is_empty() {
        texts.say("data-lacks-files")
    } else if card.key.is_none() {
        texts.say("data-lacks-key")
    } else if !card.has_saved_key() {
        texts.say("data-lacks-key-file")
    } else {
        String::new()
    };
    html! {
        <form class="stack" onsubmit={publish} id="publish">
            <div class="row">
                { choose.draw() }
                if !chosen.is_empty() {
                    <p id="data-files-note">{ files_summary(&texts, &chosen, None) }</p>
                }
            </div>
            { workbooks.view.unwrap_or_default() }
            { file_notes(&texts, &chosen) }
            { fields(&texts, &draft, props.draft.name.is_empty()) }
            <p class="note">{ texts.say("data-public") }</p>
            if card.needs_key() {
                <h3>{ texts.say("data-key") }</h3>
                <Key card={card.clone()} />
            }
            <button id="publish-now" class="primary" disabled={!lacks.is_empty() || progress.is_running()} aria-describedby="publish-lacks">
                { texts.say("data-publish-now") }
            </button>
            <p id="publish-lacks" class="note" role="status">{ lacks }</p>
            { render(&texts, &progress) }
        </form>
    }
}

/// Names the empty files, which will be left out.
fn file_notes(texts: &Texts, files: &[FileFacts]) -> Html {
    let empty = files.iter().filter(|file| file.bytes == 0);
    let names: Vec<&str> = empty.map(|file| &*file.name).collect();
    if names.is_empty() {
        return Html::default();
    }

    let files = joined(texts, &names);
    let changes = texts.say_with("submit-input-empty", [("files", files.into())]);
    let words = texts.say_with("submit-input-changes", [("changes", changes.into())]);
    html! { <p class="note input-note">{ words }</p> }
}

fn fields(texts: &Texts, draft: &UseStateHandle<VersionDraft>, asks_name: bool) -> Html {
    let edit = |change: fn(&mut VersionDraft, String)| {
        let state = draft.clone();
        Callback::from(move |event: InputEvent| {
            let mut edited = (*state).clone();
            change(&mut edited, input_value(&event));
            state.set(edited);
        })
    };
    let reach = |everybody: bool, said: String| {
        let state = draft.clone();
        let choose = Callback::from(move |_: Event| {
            let mut edited = (*state).clone();
            edited.everybody = everybody;
            state.set(edited);
        });
        html! {
            <label class="choice">
                <input type="radio" name="reach" checked={draft.everybody == everybody} onchange={choose} />
                <span>{ said }</span>
            </label>
        }
    };
    let keep = {
        let state = draft.clone();
        Callback::from(move |keep: Option<u16>| {
            let mut edited = (*state).clone();
            edited.keep = keep;
            state.set(edited);
        })
    };
    html! {
        <>
            if asks_name {
                <div class="field">
                    <label for="data-name">{ texts.say("data-name") }</label>
                    <input id="data-name" type="text" maxlength="40" value={draft.name.clone()}
                        oninput={edit(|draft, name| draft.name = name)} spellcheck="false" autocomplete="off" />
                </div>
            }
            <div class="field">
                <label for="data-title">{ texts.say("entry-title") }</label>
                <input id="data-title" type="text" maxlength={MAX_TITLE_BYTES.to_string()} value={draft.title.clone()}
                    oninput={edit(|draft, title| draft.title = title)} />
            </div>
            <div class="field">
                <label for="data-about">{ texts.say("entry-about") }</label>
                <textarea id="data-about" rows="2" value={draft.about.clone()} oninput={edit(|draft, about| draft.about = about)} />
            </div>
            <fieldset>
                <legend>{ texts.say("entry-reach") }</legend>
                { reach(false, texts.say("data-reach-readers")) }
                { reach(true, texts.say("data-reach-everybody")) }
            </fieldset>
            <details>
                <summary>{ texts.say("data-more-settings") }</summary>
                <div class="stack">
                    <Keep keep={draft.keep} on_choose={keep} />
                    <div class="field">
                        <label for="data-split">{ texts.say("entry-split") }</label>
                        <input id="data-split" type="text" value={draft.split.clone()} placeholder={DEFAULT_SPLIT_TEXT}
                            oninput={edit(|draft, split| draft.split = split)} spellcheck="false" autocomplete="off" aria-describedby="data-split-note" />
                        <span id="data-split-note" class="note">{ texts.say("data-split-what") }</span>
                    </div>
                </div>
            </details>
        </>
    }
}

fn render(texts: &Texts, progress: &Progress) -> Html {
    let said = match progress {
        Progress::Idle => return Html::default(),
        Progress::Failed(error) => {
            return html! { <ErrorBox error={error.clone()} is_final=true /> };
        }
        Progress::Reading => texts.say("data-reading"),
        Progress::Uploading(ByteProgress { done, total }) if done < total => {
            let (done, total) = (bytes(texts, *done), bytes(texts, *total));
            texts.say_with(
                "data-uploading",
                [("done", done.into()), ("total", total.into())],
            )
        }
        Progress::Uploading(..) => texts.say("data-recording"),
        Progress::Done(published) if published.is_new => {
            texts.say_with("data-published", [("version", published.version.into())])
        }
        Progress::Done(published) => {
            texts.say_with("data-unchanged", [("version", published.version.into())])
        }
    };
    let lost_original = match progress {
        Progress::Done(published) => published.lost_original.map(|id| id.to_string()),
        _ => None,
    };
    html! {
        <p role="status" id="publication">
            { said }
            if let Some(id) = lost_original {
                { " " }{ texts.say("data-lost-original") }{ " " }
                <PageLink to={Route::Source { name: id.clone() }}><code title={id.clone()}>{ short(&id) }</code></PageLink>
            }
        </p>
    }
}

/// Numbers of versions that are offered. The command line takes any.
const OFFERED: [u16; 6] = [1, 2, 5, 10, 30, 100];

#[derive(Properties, PartialEq)]
struct KeepProps {
    /// `None` leaves it as it was.
    keep: Option<u16>,
    on_choose: Callback<Option<u16>>,
}

/// Chooses how many versions of a source stay readable.
#[component]
fn Keep(KeepProps { keep, on_choose }: &KeepProps) -> Html {
    let texts = use_texts();
    let choose = on_choose.reform(|event: InputEvent| input_value(&event).parse::<u16>().ok());
    let option = |offered: u16| {
        let words = texts.say_with("data-keep-newest", [("count", offered.into())]);
        html! { <option value={offered.to_string()} selected={*keep == Some(offered)}>{ words }</option> }
    };
    html! {
        <div class="field">
            <label for="data-keep">{ texts.say("entry-keep") }</label>
            <select id="data-keep" oninput={choose} aria-describedby="data-keep-note">
                <option value="" selected={keep.is_none()}>{ texts.say("data-keep-before") }</option>
                <option value={KEEP_ALL.to_string()} selected={*keep == Some(KEEP_ALL)}>{ texts.say("data-keep-all") }</option>
                { for OFFERED.into_iter().map(option) }
            </select>
            <span id="data-keep-note" class="note">{ texts.say("data-keep-what") }</span>
        </div>
    }
}
