//! Editor for the user's own function, with examples and a test.

mod editor;
mod python;

use super::select::Select;
use super::try_here::{error_place, trial_details};
use super::{PartProps, input_value};
use crate::browser;
use crate::components::guide_link::guide_link;
use crate::components::tabs::Tabs;
use crate::submitter::form::Change;
use crate::submitter::function::{Example, FunctionLanguage, earlier};
use crate::texts::{Texts, use_texts};
use editor::Editor;
use page_protocol::submit::InputDraft;
use python::PythonPackages;
use yew::prelude::*;

/// Id of the field with the function.
pub(super) const EDITOR: &str = "function";

#[component]
pub(super) fn OwnFunction(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let language = FunctionLanguage::of(&form.draft);
    let on_type = props.edit(|draft, code| draft.function = code);
    let dispatcher = form.dispatcher();
    let on_change = Callback::from(move |event: InputEvent| {
        if is_paste(&event) {
            dispatcher.dispatch(Change::Pasted(input_value(&event)));
        } else {
            on_type.emit(input_value(&event));
        }
    });

    let error_line = error_place(form).map(|place| place.line);
    html! {
        <div class="wide-left">
            <div class="editor">
                <div class="row">
                    <Languages form={form.clone()} />
                    <div class="row">
                        <label for="function-example">{ texts.say("submit-function-example") }</label>
                        <Examples form={form.clone()} />
                    </div>
                </div>
                <Editor code={form.draft.function.clone()} {language} {error_line} {on_change} />
                <PythonPackages form={form.clone()} />
            </div>
            <div class="stack">
                <div role="status">{ language_notice(props, &texts) }</div>
                <div id="function-note" class="note tight">
                    if form.draft.input == InputDraft::Parameters {
                        <p><code>{ language.map_value() }</code>{ " " }{ texts.say("submit-function-sweep") }</p>
                    } else {
                        <p><code>{ language.map_value() }</code>{ " " }{ texts.say("submit-function-map") }</p>
                        <p><code>{ language.reduce_values() }</code>{ " " }{ texts.say("submit-function-reduce") }</p>
                    }
                    <p>{ guide_link(language.guide(), &texts.say("submit-docs")) }</p>
                </div>
                if error_line.is_some() && Example::of(&form.draft.function).is_some() && !form.draft.has_sweep() {
                    <p class="notice">{ texts.say("submit-adapt-example") }</p>
                }
                { trial_details(&texts, form) }
            </div>
        </div>
    }
}

/// `insertFromPaste` and `insertFromDrop` bring text from elsewhere (Input Events, "inputType").
fn is_paste(event: &InputEvent) -> bool {
    let kind = browser::property(event, "inputType").as_string();
    kind.is_some_and(|kind| kind.starts_with("insertFrom"))
}

/// Offers the other language for the same code: after a paste has changed the language, and if code
/// that looks like the other language fails.
fn language_notice(props: &PartProps, texts: &Texts) -> Html {
    let form = &props.form;
    let language = FunctionLanguage::of(&form.draft);
    let other = language.other();
    let words = if form.guessed_language.is_some() {
        texts.say_with(
            "editor-language-guessed",
            [("language", language.own_name().into())],
        )
    } else if form.trial.has_failed()
        && FunctionLanguage::of_code(&form.draft.function) == Some(other)
    {
        texts.say_with(
            "editor-language-differs",
            [("language", other.own_name().into())],
        )
    } else {
        return Html::default();
    };

    let dispatcher = form.dispatcher();
    let onclick = Callback::from(move |_: MouseEvent| dispatcher.dispatch(Change::Language(other)));
    html! {
        <div id="language-notice" class="notice tight">
            <p>{ words }</p>
            if form.newest(other.program()).is_some() {
                <button type="button" id="other-language" {onclick}>
                    { texts.say_with("editor-language-use", [("language", other.own_name().into())]) }
                </button>
            } else {
                <p>{ texts.say_with("editor-language-lacks", [("language", other.own_name().into())]) }</p>
            }
        </div>
    }
}

/// The languages whose programs are published.
#[component]
fn Languages(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let language = FunctionLanguage::of(&form.draft);
    let is_offered = |offered: &FunctionLanguage| {
        *offered == language || form.newest(offered.program()).is_some()
    };
    let offered = FunctionLanguage::ALL.into_iter().filter(is_offered);
    let offered = offered.map(|offered| (offered.program(), offered.own_name().into()));
    let tabs: Vec<(&'static str, AttrValue)> = offered.collect();
    let chosen = language.program();
    if tabs.len() < 2 {
        return html! { <strong>{ language.own_name() }</strong> };
    }
    let on_choose = {
        let form = form.clone();
        Callback::from(move |program: String| {
            if let Some(newest) = form.newest(&program) {
                form.dispatch(Change::Function(newest.name.clone()));
            }
        })
    };
    html! {
        <Tabs name="language" label={texts.say("submit-function-language")} {tabs} {chosen} {on_choose} />
    }
}

#[component]
fn Examples(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let chosen = Example::of(&form.draft.function);
    let offered = Example::offered(&form.draft);
    let chosen = chosen.filter(|example| offered.contains(example));
    let examples = offered.into_iter();
    let examples = examples.map(|example| (example.name().into(), title(&texts, example).into()));
    let mut options: Vec<(AttrValue, AttrValue)> = examples.collect();
    let has_earlier = earlier::exists(&form.draft);
    if chosen.is_none() && has_earlier {
        options.insert(
            0,
            ("earlier".into(), texts.say("editor-earlier-code").into()),
        );
    }
    if chosen.is_none() || has_earlier {
        options.insert(0, ("".into(), texts.say("submit-function-own").into()));
    }
    let on_choose = {
        let form = form.clone();
        Callback::from(move |name: String| {
            form.dispatch(Change::Example(Example::named(&name)));
            // The earlier code is the current one now, and can be chosen again.
            if name == "earlier"
                && let Some(select) = browser::document().get_element_by_id("function-example")
            {
                // Cannot fail: every select has this property.
                let _ = js_sys::Reflect::set(&select, &"value".into(), &"".into());
            }
        })
    };
    html! {
        <Select id="function-example" value={chosen.map_or("", Example::name)} {options} {on_choose} />
    }
}

fn title(texts: &Texts, example: Example) -> String {
    match example {
        Example::Days => texts.say("submit-example-days"),
        Example::Totals => texts.say("submit-example-totals"),
        Example::LongestWord => texts.say("submit-example-longest"),
        Example::Dice => texts.say("submit-example-dice"),
        Example::Primes => texts.say("editor-example-primes"),
        Example::Queue => texts.say("editor-example-queue"),
        Example::Epidemic => texts.say("editor-example-epidemic"),
    }
}
