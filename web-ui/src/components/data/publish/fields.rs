//! The fields of the form for data: name, texts, readers and further settings.

use crate::components::data::reach::reach_field;
use crate::components::submit::input_value;
use crate::texts::{Texts, use_texts};
use shared::api::sources::VersionView;
use shared::source::split::DEFAULT_SPLIT_TEXT;
use shared::source::{KEEP_ALL, MAX_TITLE_BYTES, Reach};
use yew::prelude::*;

/// What the user has entered. A field that is `None` shows the newest version's present value.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Entered {
    pub(super) name: Option<String>,
    pub(super) title: Option<String>,
    pub(super) about: Option<String>,
    pub(super) reach: Option<Reach>,
    pub(super) split: String,
    pub(super) keep: Option<u16>,
}

impl Entered {
    /// Adds the texts of the version that the form continues.
    pub(super) fn or_texts_of(self, newest: &VersionView) -> Self {
        let is_taken_down = newest.chunk_count == 0;
        // The description of a take-down is its reason.
        let about = if is_taken_down { "" } else { &newest.about };
        Self {
            title: self.title.or_else(|| Some(newest.title.clone())),
            about: self.about.or_else(|| Some(about.to_owned())),
            ..self
        }
    }
}

/// `shown` has the values to show, and `entered` gets the changes. The name has a field if
/// `name_field` is given.
pub(super) fn fields(
    texts: &Texts,
    shown: &Entered,
    entered: &UseStateHandle<Entered>,
    name_field: Option<NodeRef>,
) -> Html {
    let edit = |change: fn(&mut Entered, String)| {
        editor(entered, change).reform(|event: InputEvent| input_value(&event))
    };
    let text = |value: &Option<String>| value.clone().unwrap_or_default();
    let on_reach = editor(entered, |entered, reach| entered.reach = Some(reach));
    let on_keep = editor(entered, |entered, keep| entered.keep = keep);

    html! {
        <>
            if let Some(name_field) = name_field {
                <div class="field">
                    <label for="data-name">{ texts.say("data-name") }</label>
                    <input id="data-name" type="text" maxlength="40" value={text(&shown.name)} ref={name_field}
                        oninput={edit(|entered, name| entered.name = Some(name))} spellcheck="false" autocomplete="off" />
                </div>
            }
            <div class="field">
                <label for="data-title">{ texts.say("entry-title") }</label>
                <input id="data-title" type="text" maxlength={MAX_TITLE_BYTES.to_string()} value={text(&shown.title)}
                    oninput={edit(|entered, title| entered.title = Some(title))} />
            </div>
            <div class="field">
                <label for="data-about">{ texts.say("entry-about") }</label>
                <textarea id="data-about" rows="2" value={text(&shown.about)}
                    oninput={edit(|entered, about| entered.about = Some(about))} />
            </div>
            { reach_field(texts, "reach", shown.reach.unwrap_or(Reach::Readers), &on_reach) }
            <details>
                <summary>{ texts.say("data-more-settings") }</summary>
                <div class="stack">
                    <Keep keep={shown.keep} on_choose={on_keep} />
                    <div class="field">
                        <label for="data-split">{ texts.say("entry-split") }</label>
                        <input id="data-split" type="text" value={shown.split.clone()} placeholder={DEFAULT_SPLIT_TEXT}
                            oninput={edit(|entered, split| entered.split = split)} spellcheck="false" autocomplete="off" aria-describedby="data-split-note" />
                        <span id="data-split-note" class="note">{ texts.say("data-split-what") }</span>
                    </div>
                </div>
            </details>
        </>
    }
}

/// A callback that applies `change` to what the user has entered.
pub(super) fn editor<State: Clone + 'static, T: 'static>(
    entered: &UseStateHandle<State>,
    change: fn(&mut State, T),
) -> Callback<T> {
    let entered = entered.clone();
    Callback::from(move |value| {
        let mut edited = (*entered).clone();
        change(&mut edited, value);
        entered.set(edited);
    })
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
