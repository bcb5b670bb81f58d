//! The form for the rules of a new study.

mod draft;

use super::inputs::{Draft, Field, Kind, checkbox, on_submit, use_draft};
use super::request::use_request;
use crate::components::audience::{Audience, Subject};
use crate::components::submit::key::{Key, use_key};
use crate::components::submit::select::Select;
use crate::texts::{Texts, use_texts};
use draft::{ColumnDraft, RangeDraft, RulesDraft};
use page_protocol::requests::sums::CreateStudy;
use shared::sum::Helper;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct CreateProps {
    /// At least one.
    pub(crate) helpers: Vec<Helper>,
    /// Gets the study's name.
    pub(crate) on_created: Callback<String>,
}

#[component]
pub(crate) fn Create(
    CreateProps {
        helpers,
        on_created,
    }: &CreateProps,
) -> Html {
    let (texts, request, card) = (use_texts(), use_request(), use_key());
    let draft =
        use_draft(|| RulesDraft::new(helpers.first().map_or_default(|helper| helper.name.clone())));
    let problem = use_state(|| None::<String>);
    let now = draft.get();
    let onsubmit = {
        let (rules, request, problem, on_created) = (
            now.rules(&texts),
            request.clone(),
            problem.setter(),
            on_created.clone(),
        );
        on_submit(move || {
            problem.set(rules.as_ref().err().cloned());
            if let Ok(rules) = rules.clone() {
                let name = rules.name.clone();
                request.send(
                    &CreateStudy(rules),
                    on_created.reform(move |()| name.clone()),
                );
            }
        })
    };
    let options: Vec<_> = helpers
        .iter()
        .map(|helper| {
            (
                helper.name.clone().into(),
                format!("{} · {}", helper.name, helper.url).into(),
            )
        })
        .collect();
    html! {
        <form class="stack" id="create" {onsubmit}>
            <div class="fields">
                { Field::new("study-name", texts.say("study-name"), Kind::Text, &now.name).note(texts.say("study-name-note")).draw(&draft.edit(|rules, text| rules.name = text)) }
                { Field::new("study-title", texts.say("study-title"), Kind::OptionalText, &now.title).draw(&draft.edit(|rules, text| rules.title = text)) }
            </div>
            <h3>{ texts.say("study-columns") }</h3>
            for (at, one) in now.columns.iter().enumerate() {
                { column(&texts, &draft, at, one) }
            }
            <p><button type="button" id="add-column" onclick={draft.edit(|rules, _| rules.columns.push(ColumnDraft::default()))}>{ texts.say("study-add-column") }</button></p>
            <h3>{ texts.say("study-protection") }</h3>
            { protection(&texts, &draft) }
            <div class="field">
                <label for="study-helper">{ texts.say("study-helper") }</label>
                <Select id="study-helper" value={now.helper.clone()} {options} note="study-helper-note" on_choose={draft.edit(|rules, name| rules.helper = name)} />
                <p class="note" id="study-helper-note">{ texts.say("study-helper-note") }</p>
            </div>
            <details id="more-rules">
                <summary>{ texts.say("study-more-rules") }</summary>
                { more(&texts, &draft) }
            </details>
            <p>{ texts.say("study-create-what") }</p>
            <Audience id="study-audience" of={Subject::Study { shares_total: now.shares_total }} />
            if let Some(problem) = &*problem {
                <p class="problem" role="alert">{ problem }</p>
            }
            { request.status(&texts) }
            <p><button type="submit" id="create-study" class="primary" disabled={request.is_running()}>{ texts.say("study-create") }</button></p>
            <details>
                <summary>{ texts.say("study-your-key") }</summary>
                <Key {card} />
            </details>
        </form>
    }
}

fn column(texts: &Texts, draft: &Draft<RulesDraft>, at: usize, column: &ColumnDraft) -> Html {
    fn edit<V: 'static>(
        draft: &Draft<RulesDraft>,
        at: usize,
        change: fn(&mut ColumnDraft, V),
    ) -> Callback<V> {
        draft.edit(move |rules, value| {
            if let Some(column) = rules.columns.get_mut(at) {
                change(column, value);
            }
        })
    }
    let id = |part: &str| format!("column-{at}-{part}");
    let kinds = vec![
        ("numbers".into(), texts.say("study-kind-numbers").into()),
        ("choices".into(), texts.say("study-kind-choices").into()),
    ];
    let remove = draft.edit(move |rules, _| {
        if at < rules.columns.len() {
            rules.columns.remove(at);
        }
    });
    html! {
        <fieldset class="tight column-rule">
            <legend>{ texts.say_with("study-column-number", [("number", (at + 1).into())]) }</legend>
            <div class="fields narrow">
                { Field::new(id("name"), texts.say("study-column-name"), Kind::Text, &column.name).draw(&edit(draft, at, |column, text| column.name = text)) }
                <div class="field">
                    <label for={id("kind")}>{ texts.say("study-kind") }</label>
                    <Select
                        id={id("kind")} value={if column.has_choices { "choices" } else { "numbers" }} options={kinds}
                        on_choose={edit(draft, at, |column, kind: String| column.has_choices = kind == "choices")}
                    />
                </div>
                if column.has_choices {
                    { Field::new(id("choices"), texts.say("study-choices"), Kind::Lines, &column.choices).draw(&edit(draft, at, |column, text| column.choices = text)) }
                } else {
                    { range(texts, &id(""), &column.range, &edit(draft, at, |column, (part, text)| column.range.set(part, text))) }
                }
            </div>
            <div class="ends">
                { checkbox(id("optional"), texts.say("study-optional"), column.optional, &edit(draft, at, |column, is| column.optional = is)) }
                if draft.get().columns.len() > 1 {
                    <button type="button" class="quiet" onclick={remove}>{ texts.say("study-remove-column") }</button>
                }
            </div>
        </fieldset>
    }
}

fn range(
    texts: &Texts,
    id: &str,
    range: &RangeDraft,
    on_input: &Callback<(usize, String)>,
) -> Html {
    let [min, max, decimals] = &range.0;
    let fields = [
        Field::new(
            format!("{id}min"),
            texts.say("study-min"),
            Kind::Number,
            min,
        ),
        Field::new(
            format!("{id}max"),
            texts.say("study-max"),
            Kind::Number,
            max,
        ),
        Field::new(
            format!("{id}decimals"),
            texts.say("study-decimals"),
            Kind::Whole(0, 9),
            decimals,
        ),
    ];
    (0..)
        .zip(fields)
        .map(|(part, field)| field.draw(&on_input.reform(move |text| (part, text))))
        .collect()
}

fn protection(texts: &Texts, draft: &Draft<RulesDraft>) -> Html {
    let now = draft.get();
    html! {
        <>
            <div class="fields">
                { Field::new("study-rows", texts.say("study-rows"), Kind::Whole(1, 10_000_000), &now.max_rows).note(texts.say("study-rows-note")).draw(&draft.edit(|rules, text| rules.max_rows = text)) }
                { Field::new("study-least", texts.say("study-least"), Kind::Whole(2, 1_000_000), &now.least).note(texts.say("study-least-note")).draw(&draft.edit(|rules, text| rules.least = text)) }
                { Field::new("study-hours", texts.say("study-hours"), Kind::Whole(0, 1_000_000), &now.hours).draw(&draft.edit(|rules, text| rules.hours = text)) }
            </div>
            if now.may_have_exactly_one_row() {
                { checkbox("study-one-row", texts.say("study-one-row"), now.has_exactly_one_row, &draft.edit(|rules, is| rules.has_exactly_one_row = is)) }
            }
            { checkbox("study-open", texts.say("study-open"), now.is_open, &draft.edit(|rules, is| rules.is_open = is)) }
            if now.is_open {
                <p>{ texts.say("study-open-noise") }</p>
            } else {
                { checkbox("study-noise", texts.say("study-add-noise"), now.wants_noise, &draft.edit(|rules, is| rules.wants_noise = is)) }
            }
            if now.has_noise() {
                <div class="fields">
                    { Field::new("study-epsilon", texts.say("study-epsilon"), Kind::Number, &now.epsilon).note(texts.say("study-epsilon-note")).draw(&draft.edit(|rules, text| rules.epsilon = text)) }
                    { Field::new("study-questions", texts.say("study-most-questions"), Kind::Whole(1, 1000), &now.questions).note(texts.say("study-most-questions-note")).draw(&draft.edit(|rules, text| rules.questions = text)) }
                </div>
                if let Some(epsilon) = now.epsilon().filter(|epsilon| epsilon.is_weak()) {
                    <p class="note">{ texts.say_with("study-weak-noise", [("epsilon", epsilon.number().into())]) }</p>
                }
            } else {
                <p class="note">{ texts.say("study-no-noise") }</p>
            }
        </>
    }
}

fn more(texts: &Texts, draft: &Draft<RulesDraft>) -> Html {
    let now = draft.get();
    html! {
        <div class="stack">
            { Field::new("study-collectors", texts.say("study-more-collectors"), Kind::Lines, &now.collectors).draw(&draft.edit(|rules, text| rules.collectors = text)) }
            { checkbox("study-share", texts.say("study-share"), now.shares_total, &draft.edit(|rules, is| rules.shares_total = is)) }
            <div class="fields">
                { Field::new("study-max-bins", texts.say("study-max-bins"), Kind::OptionalText, &now.max_bins).note(texts.say("study-max-bins-note")).draw(&draft.edit(|rules, text| rules.max_bins = text)) }
                { Field::new("study-group-by", texts.say("study-group-by"), Kind::Lines, &now.group_by).note(texts.say("study-group-by-note")).draw(&draft.edit(|rules, text| rules.group_by = text)) }
            </div>
            { Field::new("study-script", texts.say("study-script"), Kind::Lines, &now.script).note(texts.say("study-script-note")).draw(&draft.edit(|rules, text| rules.script = text)) }
            if now.has_function() {
                <div class="fields narrow">
                    { Field::new("function-name", texts.say("study-name"), Kind::Text, &now.function).draw(&draft.edit(|rules, text| rules.function = text)) }
                    { Field::new("function-numbers", texts.say("study-function-numbers"), Kind::Lines, &now.numbers).draw(&draft.edit(|rules, text| rules.numbers = text)) }
                    { range(texts, "function-", &now.range, &draft.edit(|rules, (part, text)| rules.range.set(part, text))) }
                </div>
                { checkbox("only-function", texts.say("study-only-function"), now.is_function_only, &draft.edit(|rules, is| rules.is_function_only = is)) }
            }
        </div>
    }
}
