//! What is computed: a published program, the user's own module, or their own function.

use super::PartProps;
use super::args::Args;
use super::function::OwnFunction;
use super::preview::PicturePreview;
use super::select::Select;
use super::task_files::TaskFiles;
use super::upload::{self, OwnModule};
use crate::browser;
use crate::components::bytes::bytes;
use crate::components::compute::helped::program_name;
use crate::components::confirm::Confirm;
use crate::components::error::ErrorBox;
use crate::components::icon::{Icon, IconName};
use crate::components::tabs::Tabs;
use crate::submitter::form::{Change, Form};
use crate::submitter::function::FunctionLanguage;
use crate::texts::{Texts, lang_of_words, use_texts};
use page_protocol::submit::{ProgramChoice, ProgramFacts, ProgramLine};
use yew::prelude::*;

/// Tabs: a published program or an uploaded one, and a function.
const READY: &str = "ready";
const OWN: &str = "own";

#[component]
pub(crate) fn Program(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let choose = {
        let form = form.dispatcher();
        Callback::from(move |name: String| {
            if name.is_empty() {
                form.dispatch(Change::Program(ProgramChoice::None));
                return;
            }
            form.dispatch(Change::Program(ProgramChoice::Published(name)));
        })
    };
    let is_own = form.draft.own_function().is_some();
    let function = function_program(form);
    let has_tabs = is_own || function.is_some();
    let choose_kind = {
        let (form, choose) = (form.clone(), choose.clone());
        Callback::from(move |kind: String| match &function {
            Some(name) if kind == OWN => form.dispatch(Change::Function(name.clone())),
            _ => choose.emit(String::new()),
        })
    };
    let tabs: Vec<(&'static str, AttrValue)> = vec![
        (READY, texts.say("submit-kind-ready").into()),
        (OWN, texts.say("submit-kind-own").into()),
    ];
    html! {
        <>
            if has_tabs {
                <Tabs name="kind" label={texts.say("submit-kind")} {tabs} chosen={if is_own { OWN } else { READY }} on_choose={choose_kind} />
            }
            if is_own {
                <OwnFunction form={form.clone()} />
            } else {
                { programs(&texts, form, &choose) }
                <OwnModule form={form.clone()} />
            }
            if let Some(error) = form.programs_error.clone() {
                <ErrorBox {error} />
            }
            if let Some(error) = form.program_error.clone() {
                <ErrorBox {error} />
            }
            if let Some(program) = form.program.as_ref().filter(|_| !is_own) {
                { facts(&texts, program) }
            }
            <div class="wide-left">
                <div class="stack">
                    { example(props, &texts) }
                    <div><Args form={form.clone()} /></div>
                    <TaskFiles form={form.clone()} />
                </div>
                if form.program.as_ref().is_some_and(|program| program.draws) {
                    <PicturePreview form={form.clone()} />
                }
            </div>
        </>
    }
}

/// The program that runs the user's functions, `NAME@VERSION`: in the language of the last one, if
/// it is published.
fn function_program(form: &Form) -> Option<String> {
    let language = FunctionLanguage::of(&form.draft);
    let mut languages = std::iter::once(language).chain(FunctionLanguage::ALL);
    let published = languages.find_map(|language| form.newest(language.program()))?;
    Some(published.name.clone())
}

/// A button that fills in the program's own example. Functions have examples of their own, and
/// tools without a manifest have none.
fn example(props: &PartProps, texts: &Texts) -> Html {
    let form = &props.form;
    let program = form.program.as_ref();
    let program =
        program.filter(|program| !program.is_plain_tool() && form.draft.own_function().is_none());
    if program.is_none() {
        return Html::default();
    }

    let dispatcher = form.dispatcher();
    let fill_in = Callback::from(move |_: MouseEvent| dispatcher.dispatch(Change::FillInExample));
    let label = texts.say("submit-input-example");
    if !form.example_overwrites_entries() {
        return html! { <button type="button" id="use-example" onclick={fill_in}>{ label }</button> };
    }
    html! {
        <Confirm id="use-example" class={Classes::new()} {label} on_confirm={fill_in}
            question={texts.say("submit-example-question")} effect={texts.say("submit-example-effect")}
            yes={texts.say("submit-example-yes")} no={texts.say("submit-example-no")} />
    }
}

/// Built-in programs with a card, in this order, and the line on each card.
fn cards(texts: &Texts) -> [(&'static str, String); 9] {
    [
        ("wordcount", texts.say("submit-card-wordcount")),
        ("grep", texts.say("submit-card-grep")),
        ("csv-stats", texts.say("submit-card-csv-stats")),
        ("align", texts.say("submit-card-align")),
        ("kmers", texts.say("submit-card-kmers")),
        ("fractal", texts.say("submit-card-fractal")),
        ("montecarlo", texts.say("submit-card-montecarlo")),
        ("primes", texts.say("submit-card-primes")),
        ("nqueens", texts.say("submit-card-nqueens")),
    ]
}

/// Cards of the built-in programs, and a list of all.
fn programs(texts: &Texts, form: &Form, choose: &Callback<String>) -> Html {
    if !form.knows_programs() {
        return html! { <p class="note" role="status">{ texts.say("submit-program-loading") }</p> };
    }
    let (chosen, upload) = match &form.draft.program {
        ProgramChoice::Published(name) => (&**name, None),
        ProgramChoice::Upload { module, .. } => ("", Some(module.name.clone())),
        ProgramChoice::None => ("", None),
    };
    let first = upload.unwrap_or_else(|| texts.say("submit-program-choose"));
    let mut options: Vec<(AttrValue, AttrValue)> = vec![("".into(), first.into())];
    let listed = form.programs.iter().flatten();
    // Functions have a tab of their own.
    let listed = listed.filter(|line| {
        let name = line.name.split('@').next();
        FunctionLanguage::ALL
            .iter()
            .all(|language| name != Some(language.program()))
    });
    options.extend(listed.map(|line| -> (AttrValue, AttrValue) {
        let (title, _) = words(texts, line);
        let text = if title == line.name {
            line.name.clone()
        } else {
            format!("{}: {title}", line.name)
        };
        (line.name.clone().into(), text.into())
    }));
    if options.iter().all(|(name, _)| *name != chosen) {
        options.push((chosen.into(), chosen.into()));
    }
    let cards = cards(texts).into_iter();
    let cards = cards.filter_map(|(name, summary)| Some((form.newest(name)?, summary)));
    html! {
        <fieldset class="programs">
            <legend class="unseen">{ texts.say("submit-program") }</legend>
            { for cards.map(|(line, summary)| card(texts, line, &summary, chosen, choose)) }
            <div class="field">
                <label for="program">{ texts.say("submit-program-all") }</label>
                <Select id="program" value={chosen.to_owned()} {options} on_choose={choose.clone()} />
            </div>
        </fieldset>
    }
}

/// Title and summary of a program, in the language of the page if there is a translation.
pub(crate) fn words<'a>(texts: &Texts, line: &'a ProgramLine) -> (&'a str, &'a str) {
    match line.titles.get(texts.language().tag()) {
        Some((title, summary)) => (title, summary),
        None => (&line.name, &line.summary),
    }
}

fn card(
    texts: &Texts,
    line: &ProgramLine,
    summary: &str,
    chosen: &str,
    choose: &Callback<String>,
) -> Html {
    let (title, _) = words(texts, line);
    let name = line.name.clone();
    let onclick = choose.reform(move |_: MouseEvent| name.clone());
    let id = line.name.split('@').next().unwrap_or_default();
    let is_chosen = line.name == chosen;
    html! {
        <button type="button" class="program" id={format!("program-{id}")} aria-pressed={is_chosen.to_string()} {onclick}>
            if let Some(src) = browser::art(&line.name) {
                <img {src} alt="" loading="lazy" />
            }
            <span>
                <strong lang={lang_of_words(title)}>
                    if is_chosen { <Icon name={IconName::Done} /> }
                    { title }
                </strong>
                { summary }
            </span>
        </button>
    }
}

/// Name and purpose of the chosen program, and its technical details when they are opened.
fn facts(texts: &Texts, program: &ProgramFacts) -> Html {
    let reduce = match program.reduce.as_str() {
        "final" => texts.say("submit-reduce-final"),
        "associative" => texts.say("submit-reduce-associative"),
        _ => texts.say("submit-reduce-none"),
    };
    // Summary and licence of a plain tool only say, in English, that it has none.
    let has_manifest = !program.is_plain_tool();
    let summary = if has_manifest {
        program.summary_in(texts.language().tag())
    } else {
        ""
    };
    html! {
        <details class="facts-card">
            <summary>
                { texts.say("submit-program-about") }{ " " }
                <small><strong>{ program_name(texts, &program.name) }</strong>{ " " }<span lang={lang_of_words(summary)}>{ summary }</span></small>
            </summary>
            <dl class="pairs">
                <dt>{ texts.say("submit-module-reduce") }</dt><dd>{ reduce }</dd>
                if has_manifest {
                    <dt>{ texts.say("submit-module-licence") }</dt><dd lang={lang_of_words(&program.licence)}>{ &program.licence }</dd>
                }
                if let Some(source) = &program.source {
                    <dt>{ texts.say("submit-module-source") }</dt><dd><code>{ source }</code></dd>
                }
                <dt>{ texts.say("submit-module-size") }</dt><dd>{ bytes(texts, program.module_bytes) }</dd>
                <dt>{ texts.say("submit-module-hash") }</dt><dd><code id="module-hash">{ program.module_sha256.to_string() }</code></dd>
                if let Some(upload) = &program.upload {
                    { upload::pairs(texts, upload) }
                }
            </dl>
            if let Some(upload) = &program.upload {
                <div class="stack">{ upload::lists(texts, upload) }</div>
            }
        </details>
    }
}
