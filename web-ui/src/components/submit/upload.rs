//! The user's own module: its file, what was changed in it, and what may fail.

use super::{PartProps, chosen_files, file_facts};
use crate::components::bytes::bytes;
use crate::components::file_button::FileButton;
use crate::components::guide_link::guide_link;
use crate::components::icon::{IconName, state_mark};
use crate::submitter::form::Change;
use crate::submitter::use_submitter;
use crate::texts::{Texts, use_texts};
use page_protocol::call::Attachment;
use page_protocol::requests::form::UseModule;
use page_protocol::submit::{ProgramChoice, UploadFacts};
use shared::program::caveat::Caveat;
use web_sys::File;
use yew::prelude::*;

/// Field for the module, and the way to the documentation.
#[component]
pub(super) fn OwnModule(props: &PartProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let form = &props.form;
    let chosen = match &form.draft.program {
        ProgramChoice::Upload { module, .. } => Some(&module.name),
        _ => None,
    };
    let onchange = {
        let form = form.clone();
        Callback::from(move |event: Event| {
            let files = chosen_files(&event.target_unchecked_into());
            // Put the module before its manifest, in whatever order they were chosen.
            let is_manifest = |file: &File| file.name().to_ascii_lowercase().ends_with(".json");
            let (manifests, mut files): (Vec<_>, Vec<_>) = files.into_iter().partition(is_manifest);
            files.extend(manifests);
            let Some(module) = files.first() else {
                return;
            };
            form.dispatch(Change::Program(ProgramChoice::Upload {
                module: file_facts(module),
                manifest: files.get(1).map(file_facts),
            }));
            // The form loads the program only after this handler has ended.
            submitter.send(&UseModule(Attachment::list(files.into_iter().take(2))));
        })
    };
    let choose = FileButton {
        id: "module",
        text: texts.say("submit-upload-file"),
        onchange,
        accept: Some(".wasm,.json,application/wasm,application/json"),
        multiple: true,
        note: Some("module-note"),
        ..FileButton::default()
    };
    html! {
        <details open={chosen.is_some()}>
            <summary>{ texts.say("submit-upload") }</summary>
            <div class="field">
                <div class="row">
                    { choose.draw() }
                    if let Some(name) = chosen {
                        <p id="module-name">{ state_mark(IconName::Done, name) }</p>
                    }
                </div>
                <span id="module-note" class="note">{ texts.say("submit-upload-what") }</span>
                <p class="note">{ guide_link("programs/existing-tools.md#in-the-browser", &texts.say("submit-upload-guide")) }</p>
            </div>
        </details>
    }
}

/// Facts for the list of the program's technical details.
pub(super) fn pairs(texts: &Texts, upload: &UploadFacts) -> Html {
    html! {
        <>
            <dt>{ texts.say("submit-upload-size") }</dt><dd>{ bytes(texts, upload.original_bytes) }</dd>
            <dt>{ texts.say("submit-upload-hash") }</dt><dd><code>{ upload.original_sha256.to_string() }</code></dd>
            <dt>{ texts.say("submit-module-imports") }</dt>
            <dd>
                if upload.imports.is_empty() {
                    { texts.say("submit-module-no-imports") }
                } else {
                    <code>{ upload.imports.join(", ") }</code>
                }
            </dd>
        </>
    }
}

pub(super) fn lists(texts: &Texts, upload: &UploadFacts) -> Html {
    html! {
        <>
            <p class="note">{ texts.say("submit-module-accepted") }</p>
            if upload.is_plain_tool {
                <p class="note">{ texts.say("submit-module-plain") }</p>
            }
            <p>{ texts.say("submit-upload-changed") }</p>
            <ul id="module-changes">
                { for changes(texts, upload).into_iter().map(|line| html! { <li>{ line }</li> }) }
            </ul>
            if !upload.caveats.is_empty() {
                <p>{ texts.say("submit-upload-may-fail") }</p>
                <ul id="module-caveats">
                    { for upload.caveats.iter().map(|caveat| html! { <li>{ caveat_words(texts, caveat) }</li> }) }
                </ul>
            }
        </>
    }
}

fn changes(texts: &Texts, upload: &UploadFacts) -> Vec<String> {
    let changes = &upload.changes;
    #[expect(
        clippy::cast_precision_loss,
        reason = "nothing of a module is counted beyond 2^53"
    )]
    let number = |count: u64| (count > 0).then_some(count as f64);
    let canonical = number(changes.canonical)
        .map(|count| texts.say_with("submit-upload-canonical", [("count", count.into())]));
    let frames = number(changes.frames)
        .map(|count| texts.say_with("submit-upload-frames", [("count", count.into())]));
    let grows = number(changes.grows)
        .map(|count| texts.say_with("submit-upload-grows", [("count", count.into())]));
    let dropped = (changes.dropped_bytes > 0).then(|| {
        let size = bytes(texts, changes.dropped_bytes);
        texts.say_with("submit-upload-dropped", [("size", size.into())])
    });
    let lines = [
        Some(texts.say("submit-upload-metered")),
        canonical,
        frames,
        grows,
        dropped,
    ];
    lines.into_iter().flatten().collect()
}

fn caveat_words(texts: &Texts, caveat: &Caveat) -> String {
    match caveat {
        Caveat::Unsupported { functions } => {
            let functions = functions.join(", ");
            texts.say_with(
                "submit-caveat-unsupported",
                [("functions", functions.into())],
            )
        }
        Caveat::Files => texts.say("submit-caveat-files"),
        Caveat::Clock => texts.say("submit-caveat-clock"),
        Caveat::Random => texts.say("submit-caveat-random"),
        Caveat::Recursion => texts.say("submit-caveat-recursion"),
        Caveat::Growth { limit_pages } => texts.say_with(
            "submit-caveat-growth",
            [("mib", (f64::from(*limit_pages) / 16.0).into())],
        ),
        Caveat::InitialMemory { pages, limit_pages } => {
            #[expect(clippy::cast_precision_loss, reason = "at most 65,536 pages")]
            let pages = *pages as f64;
            texts.say_with(
                "submit-caveat-initial",
                [
                    ("mib", (pages / 16.0).into()),
                    ("limit", (f64::from(*limit_pages) / 16.0).into()),
                ],
            )
        }
    }
}
