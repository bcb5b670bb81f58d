//! The programs of this server. Each card leads to the form, with the program's example.

use crate::browser;
use crate::components::command::Command;
use crate::components::error::ErrorBox;
use crate::components::submit::program::words;
use crate::pages::jobs::search::SearchField;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::submitter::form::newest_program;
use crate::submitter::use_answer;
use crate::texts::{Texts, lang_of_words, use_texts};
use page_protocol::requests::form::ListPrograms;
use page_protocol::submit::ProgramLine;
use yew::prelude::*;

#[component]
pub(crate) fn ProgramsPage() -> Html {
    let texts = use_texts();
    let programs = use_answer(Some(ListPrograms), ());
    let wanted = use_state(String::new);
    let setter = wanted.setter();
    let on_search = use_callback((), move |text, ()| setter.set(text));
    let publish = format!(
        "manyhands program add my-program.wasm --url {}",
        browser::origin()
    );
    html! {
        <>
            <header class="page-head stack">
                <PageTitle text={texts.say("programs-heading")} />
                <p class="lead">{ texts.say("programs-lead") }</p>
                <SearchField id="find-program" label={texts.say("programs-search")} value={(*wanted).clone()} {on_search} />
            </header>
            if let Some(lines) = &programs.answer {
                { cards(&texts, lines, &wanted.to_lowercase()) }
            } else if let Some(error) = programs.error {
                <ErrorBox {error} />
            } else {
                <p class="note" role="status">{ texts.say("shell-loading") }</p>
            }
            <section class="stack" aria-labelledby="nothing-fits">
                <h2 id="nothing-fits">{ texts.say("programs-own") }</h2>
                <p>{ texts.say("programs-own-function") }</p>
                <p><PageLink to={Route::Submit} query={Some(("example".into(), "javascript".into()))} class="button">{ texts.say("programs-write") }</PageLink></p>
                <p>{ texts.say("programs-own-module") }</p>
                <Command id="publish-line" line={publish} />
            </section>
        </>
    }
}

/// A program's name without its version.
fn name(line: &ProgramLine) -> &str {
    line.name.split('@').next().unwrap_or_default()
}

fn cards(texts: &Texts, lines: &[ProgramLine], wanted: &str) -> Html {
    let is_shown = |line: &&ProgramLine| {
        let (title, summary) = words(texts, line);
        newest_program(lines, name(line)) == Some(line)
            && format!("{} {title} {summary}", line.name)
                .to_lowercase()
                .contains(wanted)
    };
    let card = |line: &ProgramLine| {
        let (title, summary) = words(texts, line);
        let query = ("example".into(), name(line).to_owned().into());
        html! {
            <li key={line.name.as_str()} class="card" data-program={name(line).to_owned()}>
                <img src={browser::art(&line.name)} alt="" loading="lazy" />
                <div class="card-text">
                    <h2 lang={lang_of_words(title)}><PageLink to={Route::Submit} query={Some(query)} class="whole">{ title }</PageLink></h2>
                    <p lang={lang_of_words(summary)}>{ summary }</p>
                    <p class="note"><code>{ &line.name }</code></p>
                </div>
            </li>
        }
    };
    let shown: Vec<_> = lines.iter().filter(is_shown).map(card).collect();
    if shown.is_empty() {
        return html! { <p role="status">{ texts.say("programs-none") }</p> };
    }
    html! { <ul class="cards" role="list" id="programs">{ for shown }</ul> }
}
