//! Published data as input: some to choose from, or any by its name.

use super::{PartProps, input_value};
use crate::api;
use crate::components::bytes::bytes;
use crate::components::data::facts::is_for_everybody;
use crate::components::data::sources::title;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use page_protocol::submit::InputDraft;
use shared::api::routes;
use shared::api::sources::VersionView;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Maximum number of sources that are offered. The page of published data has all.
const OFFERED: usize = 5;

#[component]
pub(super) fn PublishedData(props: &PartProps) -> Html {
    let texts = use_texts();
    let sources = use_sources();
    let InputDraft::Source { source } = &props.form.draft.input else {
        return Html::default();
    };
    let oninput = props.edit(|draft, event: InputEvent| {
        let source = input_value(&event);
        draft.input = InputDraft::Source { source };
    });
    html! {
        <>
            if !sources.is_empty() {
                <fieldset>
                    <legend class="unseen">{ texts.say("submit-input-source") }</legend>
                    { for sources.iter().map(|version| choice(props, &texts, version, source)) }
                </fieldset>
            }
            <div class="field">
                <label for="source">{ texts.say("submit-source-name") }</label>
                <input id="source" type="text" value={source.clone()} {oninput} spellcheck="false" autocomplete="off" aria-describedby="source-note" />
                <span id="source-note" class="note">{ texts.say("submit-source-what") }</span>
            </div>
            <p><PageLink to={Route::Data}>{ texts.say("submit-source-all") }</PageLink></p>
        </>
    }
}

fn choice(props: &PartProps, texts: &Texts, version: &VersionView, chosen: &str) -> Html {
    let name = version.name.clone();
    let size = bytes(texts, version.bytes);
    let number = version.version;
    let facts = texts.say_with(
        "submit-source-version",
        [("version", number.into()), ("size", size.into())],
    );
    let (is_chosen, key) = (name == chosen, name.clone());
    let onchange = props.edit(move |draft, _: Event| {
        let source = name.clone();
        draft.input = InputDraft::Source { source };
    });
    html! {
        <label {key} class="choice">
            <input type="radio" name="published" checked={is_chosen} {onchange} />
            <span>{ title(version) }<br /><span class="note">{ facts }</span></span>
        </label>
    }
}

/// Newest versions of some data that everybody may read. Empty while they load.
#[hook]
fn use_sources() -> Vec<VersionView> {
    let sources = use_state(Vec::new);
    let setter = sources.setter();
    use_effect_with((), move |()| {
        spawn_local(async move {
            // Without an answer, the user can still type a name.
            if let Ok(page) = api::json(&routes::sources().page_size(50)).await {
                let versions = page.items.into_iter().map(|source| source.version);
                let open =
                    versions.filter(|version| is_for_everybody(version) && version.chunk_count > 0);
                setter.set(open.take(OFFERED).collect());
            }
        });
    });
    (*sources).clone()
}
