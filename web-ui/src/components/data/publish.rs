//! Publishes files as the next version of a source.

mod fields;
mod publication;
mod reading;

use super::destination::{Plan, use_destination};
use crate::components::audience::{Audience, Subject};
use crate::components::bytes::bytes;
use crate::components::error::ErrorBox;
use crate::components::file_button::FileButton;
use crate::components::ledger::joined;
use crate::components::short::short;
use crate::components::submit::files::files_summary;
use crate::components::submit::key::{Key, use_key};
use crate::components::submit::secrets::use_secret_check;
use crate::components::submit::workbooks::{Tables, keeps_bytes, use_workbooks};
use crate::components::submit::{chosen_files, file_facts};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use fields::{Entered, editor, fields};
use page_protocol::call::{Attachment, ByteProgress};
use page_protocol::requests::data::{PublishVersion, Published};
use page_protocol::submit::{FileFacts, VersionDraft};
use publication::{Progress, use_publication};
use reading::use_reading;
use shared::api::sources::VersionView;
use shared::program::is_program_name;
use shared::source::Reach;
use web_sys::File;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct PublishProps {
    /// The version that the form continues. Without one, the form is for new data.
    #[prop_or_default]
    pub(crate) newest: Option<VersionView>,
    pub(crate) on_published: Callback<Published>,
}

/// The form. It also offers to make a key, which signs the version.
#[component]
pub(crate) fn Publish(props: &PublishProps) -> Html {
    let texts = use_texts();
    let card = use_key();
    let entered = use_state(Entered::default);
    let files = use_state(Vec::<File>::new);
    let (progress, begin) = use_publication();
    let on_published = props.on_published.clone();
    use_effect_with(progress.published(), move |published| {
        if let Some(published) = published {
            on_published.emit(published.clone());
        }
    });

    // A name that the user has entered begins new data.
    let continued = props.newest.as_ref().filter(|_| entered.name.is_none());
    let mut shown = (*entered).clone();
    if let Some(newest) = &props.newest {
        shown = shown.or_texts_of(newest);
    }
    let name = match continued {
        Some(newest) => newest.name.clone(),
        None => entered.name.clone().unwrap_or_default(),
    };
    let destination = use_destination(Plan {
        name: name.clone(),
        reach: match continued {
            Some(_) => entered.reach,
            None => Some(entered.reach.unwrap_or(Reach::Readers)),
        },
        keep: entered.keep,
        is_new_data: continued.is_none(),
        is_running: progress.is_running(),
        on_new_name: editor(&entered, |entered, ()| entered.name = Some(String::new())),
    });
    let next = destination.next.as_ref();
    let present_reach = continued.map(|newest| newest.reach);
    shown.reach = next
        .map(|next| next.reach)
        .or(shown.reach)
        .or(present_reach);

    let set_files = files.setter();
    let is_unchanged = match entered.split.trim() {
        // If the version before has its files unchanged, so has the next one.
        "" => continued.is_some_and(|newest| keeps_bytes(&newest.split)),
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
    let secrets = use_secret_check((*files).clone());
    let files = secrets.files;
    let (reading, reading_fields) = use_reading(files.clone(), progress.error());
    let chosen: Vec<_> = files.iter().map(file_facts).collect();
    let draft = match (next, &destination.consent) {
        (Some(next), Ok(consent)) => Some(VersionDraft {
            name: name.clone(),
            title: shown.title.clone(),
            about: shown.about.clone(),
            everybody: next.reach == Reach::Everybody,
            split: shown.split.clone(),
            keep: next.keep,
            consent: *consent,
            encoding: reading.encoding,
            header_row: reading.header_row,
            doubtful_rows: reading.doubtful_rows,
        }),
        _ => None,
    };
    let publish = {
        let files = files.clone();
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            if let Some(draft) = draft.clone() {
                let files = Attachment::list(files.iter().cloned());
                begin.emit(PublishVersion { draft, files });
            }
        })
    };

    let lacks = if !is_program_name(&name) {
        texts.say("data-name-rule")
    } else if let Some(lacks) = secrets.lacks {
        lacks
    } else if files.is_empty() {
        texts.say("data-lacks-files")
    } else if card.key.is_none() {
        texts.say("data-lacks-key")
    } else if !card.has_saved_key() {
        texts.say("data-lacks-key-file")
    } else {
        destination.consent.err().unwrap_or_default()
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
            { secrets.view }
            { file_notes(&texts, &chosen) }
            { fields(&texts, &shown, &entered, continued.is_none().then_some(destination.name_field)) }
            { destination.questions }
            if card.needs_key() {
                <h3>{ texts.say("data-key") }</h3>
                <Key card={card.clone()} />
            }
            if let Some(next) = destination.next {
                <Audience id="publish-audience" of={Subject::Version(next)} />
            }
            { reading_fields }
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
