//! Data of the job: files, a text, numbers, parameters, or published data. Beside it, its tasks.

use super::doubts::{doubt_of, doubtful_rows_field, header_row_field};
use super::files::Files;
use super::input_from::InputFrom;
use super::preview::Preview;
use super::source::PublishedData;
use super::sweep::Sweep;
use super::table_preview::TablePreview;
use super::{PartProps, input_value};
use crate::components::tabs::Tabs;
use crate::submitter::form::{Form, Trial, takes_sweep};
use crate::texts::{Texts, use_texts};
use page_protocol::submit::InputDraft;
use submitter_core::input::{Doubt, DoubtfulRows};
use yew::prelude::*;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Files,
    Text,
    Range,
    Source,
    Parameters,
}

impl Kind {
    const ALL: [Self; 5] = [
        Self::Files,
        Self::Text,
        Self::Range,
        Self::Parameters,
        Self::Source,
    ];

    const fn of(input: &InputDraft) -> Self {
        match input {
            InputDraft::Files { .. } => Self::Files,
            InputDraft::Text { .. } => Self::Text,
            InputDraft::Range { .. } => Self::Range,
            InputDraft::Source { .. } => Self::Source,
            InputDraft::Parameters => Self::Parameters,
        }
    }

    /// Name in the code of the pages.
    const fn name(self) -> &'static str {
        match self {
            Self::Files => "files",
            Self::Text => "text",
            Self::Range => "range",
            Self::Source => "source",
            Self::Parameters => "parameters",
        }
    }

    fn own_name(self, texts: &Texts) -> String {
        match self {
            Self::Files => texts.say("submit-input-files"),
            Self::Text => texts.say("submit-input-text"),
            Self::Range => texts.say("submit-input-range"),
            Self::Source => texts.say("submit-input-source"),
            Self::Parameters => texts.say("submit-input-parameters"),
        }
    }

    fn empty(self) -> InputDraft {
        match self {
            Self::Files => InputDraft::default(),
            Self::Text => InputDraft::empty_text(),
            Self::Range => InputDraft::empty_range(),
            Self::Source => InputDraft::Source {
                source: String::new(),
            },
            Self::Parameters => InputDraft::Parameters,
        }
    }

    /// Whether the program takes it. Without a program, all data can be chosen.
    fn is_taken(self, form: &Form) -> bool {
        let Some(program) = &form.program else {
            return true;
        };
        match self {
            Self::Files | Self::Text | Self::Source => program.takes_data(),
            Self::Range => program.takes_range(),
            Self::Parameters => takes_sweep(&form.draft, program),
        }
    }
}

#[component]
pub(crate) fn Input(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let chosen = Kind::of(&form.draft.input);
    let offered = Kind::ALL.into_iter();
    let offered = offered.filter(|kind| *kind == chosen || kind.is_taken(form));
    let offered = offered.map(|kind| (kind.name(), kind.own_name(&texts).into()));
    let tabs: Vec<(&'static str, AttrValue)> = offered.collect();
    let on_choose = props.edit(|draft, name: String| {
        let kind = Kind::ALL.into_iter().find(|kind| kind.name() == name);
        draft.switch_input(kind.map_or_default(Kind::empty));
    });
    // The preview keeps its height while an edit is checked, or the editor below it would jump.
    let preview = use_node_ref();
    let is_pending = matches!(form.trial, Trial::Due | Trial::Running { .. });
    let shown = preview.cast::<web_sys::Element>().filter(|_| is_pending);
    let height = shown.map_or(0, |shown| shown.client_height());
    html! {
        <>
            if form.needs_data() {
                <Tabs name="input-kind" label={texts.say("submit-input-kind")} {tabs} chosen={chosen.name()} {on_choose} />
            }
            <div class="two job-data">
                <div class="stack">
                    { match &form.draft.input {
                        InputDraft::Files { .. } => files(form),
                        InputDraft::Text { text, .. } => text_field(props, &texts, text),
                        InputDraft::Range { .. } if !form.needs_data() => html! {
                            <details>
                                <summary>{ texts.say("submit-range-tasks") }</summary>
                                <Range form={form.clone()} />
                                <p class="note">{ texts.say("submit-range-follows") }</p>
                            </details>
                        },
                        InputDraft::Range { .. } => html! { <Range form={form.clone()} /> },
                        InputDraft::Source { .. } => html! { <PublishedData form={form.clone()} /> },
                        InputDraft::Parameters => html! { <Sweep form={form.clone()} /> },
                    } }
                    <div class="stack"><TableOptions form={form.clone()} /></div>
                </div>
                <div ref={preview}>
                    <svg width="0" height={height.to_string()} aria-hidden="true" />
                    <Preview form={form.clone()} />
                    <Advice form={form.clone()} />
                </div>
            </div>
            <div class="stack"><TablePreview form={form.clone()} /></div>
        </>
    }
}

/// The user's files, or the result of a job. Removing `Files` also drops a workbook chosen earlier.
fn files(form: &UseReducerHandle<Form>) -> Html {
    html! {
        <>
            if form.input_from.is_none() {
                <Files form={form.clone()} />
            }
            <InputFrom form={form.clone()} />
        </>
    }
}

fn text_field(props: &PartProps, texts: &Texts, text: &str) -> Html {
    let oninput = props.edit(|draft, event: InputEvent| {
        if let InputDraft::Text { text, .. } = &mut draft.input {
            *text = input_value(&event);
        }
    });
    html! {
        <textarea id="input-text" rows="7" value={text.to_owned()} {oninput}
            aria-label={texts.say("submit-input-text")} placeholder={texts.say("submit-input-text-paste")} />
    }
}

/// The row with the column names if a table is read, and a choice if it has doubtful rows.
#[component]
fn TableOptions(props: &PartProps) -> Html {
    let texts = use_texts();
    let (form, draft) = (&props.form, &props.form.draft);
    // The form has no split while an edit is checked, and the field must keep the focus meanwhile.
    let is_table = use_mut_ref(|| false);
    if let Some(facts) = &form.split {
        is_table.replace(facts.split.starts_with("csv"));
    }
    let doubt = form.error.as_ref().and_then(doubt_of);
    let has_doubt = doubt.is_some_and(|doubt| !matches!(doubt, Doubt::NotUtf8(_)));
    if has_doubt {
        is_table.replace(true);
    }
    let is_own = matches!(Kind::of(&draft.input), Kind::Files | Kind::Text)
        && (form.input_from.is_none() || has_doubt);
    let has_table = (is_own && *is_table.borrow()) || draft.sweep_file.is_some();

    let on_row = props.edit(|draft, row: String| draft.header_row = row);
    let on_choose = props.edit(|draft, choice| draft.doubtful_rows = choice);
    let offered: &[DoubtfulRows] = match draft.input {
        InputDraft::Source { .. } => &[DoubtfulRows::Keep],
        _ => &[DoubtfulRows::Skip, DoubtfulRows::Keep],
    };
    html! {
        <>
            if has_table || !draft.header_row.is_empty() {
                { header_row_field(&texts, &draft.header_row, &on_row) }
            }
            if has_doubt || draft.doubtful_rows.is_some() {
                { doubtful_rows_field(&texts, "doubtful-rows".into(), offered, draft.doubtful_rows, &on_choose) }
            }
        </>
    }
}

/// Advice if tasks are known to be too short or too long, with a button that applies it.
#[component]
fn Advice(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let tried = form.trial.report().map(|report| &report.pace);
    // The known speed of an interpreter comes from other functions.
    let untried = form
        .split
        .as_ref()
        .filter(|_| form.draft.own_function().is_none());
    let pace = tried.or(untried.map(|split| &split.pace));
    let Some(advice) = pace.and_then(|pace| pace.advice.clone()) else {
        return Html::default();
    };
    #[expect(clippy::cast_precision_loss, reason = "times of days are exact")]
    let seconds = advice.task_ms as f64 / 1000.0;
    let said = if advice.larger {
        texts.say_with("submit-parts-short", [("seconds", seconds.into())])
    } else {
        texts.say_with("submit-parts-long", [("seconds", seconds.into())])
    };
    let apply = texts.say_with("submit-parts-use", [("split", (&*advice.split).into())]);
    let onclick = props.edit(move |draft, _: MouseEvent| match &mut draft.input {
        InputDraft::Files { split } | InputDraft::Text { split, .. } => {
            split.clone_from(&advice.split);
        }
        InputDraft::Range { chunk, .. } => chunk.clone_from(&advice.split),
        // There is no advice: the user cannot cut these.
        InputDraft::Source { .. } | InputDraft::Parameters => {}
    });
    html! {
        <div class="notice stack" id="parts-advice">
            <p role="status">{ said }</p>
            <button type="button" id="use-parts" {onclick}>{ apply }</button>
        </div>
    }
}

/// A range of numbers as input. Shows nothing for other input.
#[component]
fn Range(props: &PartProps) -> Html {
    let texts = use_texts();
    let InputDraft::Range { start, end, .. } = &props.form.draft.input else {
        return Html::default();
    };
    let edit = |is_end: bool| {
        props.edit(move |draft, event: InputEvent| {
            if let InputDraft::Range { start, end, .. } = &mut draft.input {
                let number = if is_end { end } else { start };
                *number = input_value(&event);
            }
        })
    };
    html! {
        <div class="fields">
            <div class="field">
                <label for="range-start">{ texts.say("submit-range-start") }</label>
                <input id="range-start" type="text" inputmode="numeric" value={start.clone()} oninput={edit(false)} autocomplete="off" />
            </div>
            <div class="field">
                <label for="range-end">{ texts.say("submit-range-end") }</label>
                <input id="range-end" type="text" inputmode="numeric" value={end.clone()} oninput={edit(true)} autocomplete="off" />
            </div>
        </div>
    }
}
