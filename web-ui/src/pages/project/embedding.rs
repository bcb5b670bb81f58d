//! The line that shows a project's card on another site, with a preview.

use crate::components::address::use_address;
use crate::components::command::Command;
use crate::components::events::on_toggle;
use crate::components::guide_link::guide_link;
use crate::components::ledger::joined;
use crate::texts::use_texts;
use shared::api::embedding::card_line;
use shared::api::projects::Project;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct EmbeddingProps {
    pub(super) project: Project,
}

#[component]
pub(super) fn Embedding(EmbeddingProps { project }: &EmbeddingProps) -> Html {
    let texts = use_texts();
    let address = use_address();
    let is_open = use_state(|| false);

    let name = &project.name;
    let preview = format!("/embed/{name}?lang={}", texts.language().tag());
    html! {
        <details id="embedding" ontoggle={on_toggle(is_open.setter())}>
            <summary>{ texts.say("project-embed") }</summary>
            if *is_open {
                <div class="stack">
                    <p>{ texts.say("project-embed-how") }</p>
                    <Command id="card-line" line={card_line(&address.url, name, &project.title)} />
                    <p id="allowed-origins">
                        if project.origins.is_empty() {
                            { texts.say("project-embed-nowhere") }
                        } else {
                            { texts.say_with("project-embed-where", [("origins", joined(&texts, &project.origins).into())]) }
                        }
                    </p>
                    <p class="note">{ texts.say("project-embed-ask") }</p>
                    <Command id="allow-line" line={format!("manyhands project allow {name} https://example.org")} />
                    <p>{ guide_link("own-site.md", &texts.say("project-embed-guide")) }</p>
                    // With the key, another language is a new frame and no step in the tab's history.
                    <div><iframe key={preview.clone()} src={preview} title={texts.say("project-embed-preview")} /></div>
                </div>
            }
        </details>
    }
}
