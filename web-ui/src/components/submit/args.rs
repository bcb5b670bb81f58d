//! Arguments of the program, as fields made from its schema.

use super::select::Select;
use super::tool_command::CommandField;
use super::{PartProps, input_value};
use crate::components::error::error_sentence;
use crate::components::icon::{IconName, state_mark};
use crate::texts::{Texts, lang_of_words, use_texts};
use page_protocol::submit::{ArgFacts, ArgKindFacts, Draft, ErrorCode, ProgramFacts};
use yew::prelude::*;

/// Shows nothing for programs without arguments, and for the user's own function.
#[component]
pub(super) fn Args(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let Some(program) = form.program.as_deref() else {
        return Html::default();
    };
    if program.takes_plain_args {
        return html! { <CommandField form={form.clone()} /> };
    }
    if program.args.is_empty() || form.draft.own_function().is_some() {
        return Html::default();
    }
    html! {
        <fieldset>
            <legend>{ texts.say("submit-args") }</legend>
            <div class="fields">{ for program.args.iter().map(|arg| field(props, &texts, program, arg)) }</div>
        </fieldset>
    }
}

/// Sets an argument. Empty text stands for its default.
fn set(draft: &mut Draft, name: &str, value: String) {
    let given = draft.args.iter_mut().find(|(given, _)| given == name);
    match (given, value.is_empty()) {
        (Some((_, before)), false) => *before = value,
        (None, false) => draft.args.push((name.to_owned(), value)),
        (_, true) => draft.args.retain(|(given, _)| given != name),
    }
}

fn field(props: &PartProps, texts: &Texts, program: &ProgramFacts, arg: &ArgFacts) -> Html {
    let given = props.form.draft.args.iter();
    let value = given.filter(|(name, _)| *name == arg.name);
    let value = value.map(|(_, value)| value.clone()).next();
    let value = value.unwrap_or_default();
    let id = format!("arg-{}", arg.name);
    let help = format!("{id}-help");
    let wrong = props.form.error_with(ErrorCode::Args, &arg.name);
    let why = format!("{id}-wrong");
    let described = match wrong {
        Some(_) => format!("{why} {help}"),
        None => help.clone(),
    };
    let name = arg.name.clone();
    let on_change = props.edit(move |draft, value: String| set(draft, &name, value));
    let oninput = on_change.reform(|event: InputEvent| input_value(&event));
    let language = texts.language().tag();
    // Values, and what the user reads.
    let choices = |offered: Vec<(&str, String)>| {
        let default = arg.default.as_deref();
        let is_default = |value: &str| default == Some(value);
        let unset = match offered.iter().find(|(value, _)| is_default(value)) {
            None => texts.say("submit-args-choose"),
            Some((_, name)) => {
                texts.say_with("submit-args-default", [("value", name.as_str().into())])
            }
        };
        let others = offered.into_iter().filter(|(value, _)| !is_default(value));
        let mut options: Vec<(AttrValue, AttrValue)> = vec![("".into(), unset.into())];
        options.extend(others.map(|(value, text)| -> (AttrValue, AttrValue) {
            (value.to_owned().into(), text.into())
        }));
        let value = if is_default(&value) {
            String::new()
        } else {
            value.clone()
        };
        html! {
            <Select id={id.clone()} {value} {options} on_choose={on_change.clone()} note={help.clone()} />
        }
    };
    let control = match &arg.kind {
        ArgKindFacts::Choice(offered) => {
            let offered = offered.iter().map(|one| {
                let name = program.choice_in(language, &arg.name, one);
                (one.as_str(), name.to_owned())
            });
            choices(offered.collect())
        }
        ArgKindFacts::Boolean => choices(vec![
            ("true", texts.say("submit-args-yes")),
            ("false", texts.say("submit-args-no")),
        ]),
        ArgKindFacts::Text { has_lines: true } => html! {
            <textarea id={id.clone()} rows="2" value={value.clone()} oninput={oninput.clone()}
                placeholder={arg.default.clone().unwrap_or_default()} aria-describedby={described}
                aria-invalid={wrong.map(|_| "true")} spellcheck="false" />
        },
        ArgKindFacts::Number { .. } | ArgKindFacts::Text { has_lines: false } => {
            let mode = match arg.kind {
                ArgKindFacts::Number { .. } => "decimal",
                _ => "text",
            };
            html! {
                <input id={id.clone()} type="text" inputmode={mode} value={value.clone()} oninput={oninput.clone()}
                    placeholder={arg.default.clone().unwrap_or_default()} aria-describedby={described}
                    aria-invalid={wrong.map(|_| "true")} autocomplete="off" />
            }
        }
    };
    let bounds = match &arg.kind {
        ArgKindFacts::Number { min, max, .. } => {
            let (min, max) = (texts.number_text(min), texts.number_text(max));
            format!(" ({min} – {max})")
        }
        _ => String::new(),
    };
    let label = program.label_in(language, &arg.name);
    let what = program.help_in(language, arg);
    html! {
        <div class="field">
            <label for={id.clone()} lang={lang_of_words(label)}>{ label }</label>
            { control }
            if wrong.is_some() {
                <span id={why}>{ state_mark(IconName::Failed, &correction(texts, &arg.kind)) }</span>
            }
            <span id={help.clone()} class="note" lang={lang_of_words(what)}>{ what }{ bounds }</span>
        </div>
    }
}

/// What to enter instead of a wrong value.
fn correction(texts: &Texts, kind: &ArgKindFacts) -> String {
    match kind {
        ArgKindFacts::Number { min, max, whole } => {
            let (min, max) = (texts.number_text(min), texts.number_text(max));
            if *whole {
                texts.say_with(
                    "submit-args-whole",
                    [("min", min.into()), ("max", max.into())],
                )
            } else {
                texts.say_with(
                    "submit-args-number",
                    [("min", min.into()), ("max", max.into())],
                )
            }
        }
        ArgKindFacts::Text { .. } => texts.say("submit-args-too-long"),
        ArgKindFacts::Choice(_) | ArgKindFacts::Boolean => error_sentence(texts, ErrorCode::Args),
    }
}
