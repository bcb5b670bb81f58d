//! Stands between a file field and its form: replaces each chosen workbook (`.xlsx`) by one of its
//! sheets as CSV, says so, and offers the other sheets. The CSV keeps the workbook's name, as it
//! does on the command line.

mod reading;
mod words;

use super::doubts::doubtful_rows_field;
use super::select::Select;
use crate::submitter::use_submitter;
use crate::texts::{Texts, use_texts};
use reading::Reading;
use shared::source::split::has_workbook_name;
use std::cell::Cell;
use std::rc::Rc;
use submitter_core::input::{DoubtfulRows, HiddenCells, HiddenParts, SheetOptions};
use wasm_bindgen_futures::spawn_local;
use web_sys::File;
use yew::prelude::*;

/// Files for the form. There are none while a workbook is being read, and if one is refused.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Tables {
    pub(crate) files: Vec<File>,
    /// The sheet that was read from all workbooks. Empty if there are none, or if it differs.
    pub(crate) sheet: String,
    /// What was done with hidden cells, if there were any.
    pub(crate) hidden_cells: Option<HiddenCells>,
}

pub(crate) struct Workbooks {
    /// Takes the files that the user has chosen.
    pub(crate) choose: Callback<Vec<File>>,
    /// The choice of a sheet, and notes. `None` unless workbooks are read.
    pub(crate) view: Option<Html>,
    /// Whether the view has the field in which another sheet is chosen.
    pub(crate) offers_sheets: bool,
}

/// Files among which is a workbook, or none, and how the user wants them read.
#[derive(Clone, Default, PartialEq)]
struct Choice {
    files: Vec<File>,
    sheet: Option<String>,
    /// The answer about hidden cells, with the parts that the question has named.
    hidden: Option<(HiddenParts, HiddenCells)>,
    /// The answer about rows whose formulas may be totals.
    totals: Option<DoubtfulRows>,
}

/// Whether a split, as it is typed, passes files on unchanged.
pub(crate) fn keeps_bytes(split: &str) -> bool {
    let kind = split.trim().split(':').next();
    matches!(kind, Some("files" | "bytes" | "records"))
}

/// `id` is that of the choice of a sheet. Unless `is_table`, workbooks are passed on unchanged.
#[hook]
pub(crate) fn use_workbooks(id: String, is_table: bool, on_ready: Callback<Tables>) -> Workbooks {
    let texts = use_texts();
    let submitter = use_submitter();
    let choice = use_state(Choice::default);
    let reading = use_state(|| None::<Reading>);
    // They stay while another sheet is read, so that their select keeps the focus.
    let sheets = use_state(Vec::<String>::new);
    {
        let (on_ready, set_reading, set_sheets) =
            (on_ready.clone(), reading.setter(), sheets.setter());
        use_effect_with(((*choice).clone(), is_table), move |(choice, is_table)| {
            let is_wanted = Rc::new(Cell::new(true));
            let Choice {
                files,
                sheet,
                hidden,
                totals,
            } = choice.clone();
            let options = SheetOptions {
                sheet,
                hidden_cells: hidden.map(|(_, answer)| answer),
                doubtful_rows: totals,
            };
            if !files.is_empty() {
                set_reading.set(None);
                if *is_table {
                    on_ready.emit(Tables::default());
                    let is_wanted = Rc::clone(&is_wanted);
                    spawn_local(async move {
                        let read = Reading::of(&submitter, files, options).await;
                        if is_wanted.get() {
                            set_sheets.set(read.sheets());
                            set_reading.set(Some(read));
                        }
                    });
                } else {
                    on_ready.emit(unchanged(files));
                }
            }
            move || is_wanted.set(false)
        });
    }
    {
        // The callback of an earlier drawing could undo what the user has typed meanwhile.
        let on_ready = on_ready.clone();
        use_effect_with(reading.as_ref().and_then(Reading::tables), move |tables| {
            if let Some(tables) = tables {
                on_ready.emit(tables.clone());
            }
        });
    }
    let (set_choice, set_reading, set_sheets) =
        (choice.setter(), reading.setter(), sheets.setter());
    let choose = Callback::from(move |mut files: Vec<File>| {
        if !files.iter().any(|file| has_workbook_name(&file.name())) {
            on_ready.emit(unchanged(std::mem::take(&mut files)));
        }
        set_choice.set(Choice {
            files,
            ..Choice::default()
        });
        set_reading.set(None);
        set_sheets.set(Vec::new());
    });
    let is_shown = is_table && !choice.files.is_empty();
    let view = is_shown.then(|| draw(&texts, id, &choice, &sheets, reading.as_ref()));
    Workbooks {
        choose,
        view,
        offers_sheets: is_shown && sheets.len() > 1,
    }
}

fn unchanged(files: Vec<File>) -> Tables {
    Tables {
        files,
        ..Tables::default()
    }
}

fn draw(
    texts: &Texts,
    id: String,
    choice: &UseStateHandle<Choice>,
    sheets: &[String],
    reading: Option<&Reading>,
) -> Html {
    let id = AttrValue::from(id);
    let value = choice.sheet.clone().or_else(|| reading?.first_sheet());
    let value = value.unwrap_or_default();
    let options = sheets.iter().cloned().map(AttrValue::from);
    let options: Vec<_> = options.map(|name| (name.clone(), name)).collect();
    let hidden = hidden_cells_field(texts, &id, choice, reading);
    let totals = totals_field(texts, &id, choice, reading);
    let choice = choice.clone();
    let on_choose = Callback::from(move |sheet: String| {
        choice.set(Choice {
            files: choice.files.clone(),
            sheet: Some(sheet),
            ..Choice::default()
        });
    });
    let notes = reading.map_or_else(
        || html! { <p class="note">{ texts.say("sheet-reading") }</p> },
        |reading| words::notes(texts, reading),
    );
    html! {
        <div class="stack workbooks">
            if sheets.len() > 1 {
                <div class="field">
                    <label for={id.clone()}>{ texts.say("sheet-choose") }</label>
                    <Select {id} {value} {options} {on_choose} />
                </div>
            }
            <div>{ hidden }</div>
            <div class="stack" role="status">{ notes }</div>
            { reading.map_or_default(|reading| words::failure(texts, reading)) }
            if let Some(totals) = totals {
                <div>{ totals }</div>
            }
        </div>
    }
}

/// Asks what to do with rows that may be totals. It stays after the answer, which can be changed.
fn totals_field(
    texts: &Texts,
    id: &str,
    choice: &UseStateHandle<Choice>,
    reading: Option<&Reading>,
) -> Option<Html> {
    if choice.totals.is_none() && !reading?.has_undecided_rows() {
        return None;
    }
    let handle = choice.clone();
    let on_choose = Callback::from(move |totals| {
        handle.set(Choice {
            totals,
            ..(*handle).clone()
        });
    });
    let offered = [DoubtfulRows::Skip, DoubtfulRows::Keep];
    Some(doubtful_rows_field(
        texts,
        format!("{id}-totals").into(),
        &offered,
        choice.totals,
        &on_choose,
    ))
}

/// Asks what to do with hidden rows and columns. It stays after the answer, which can be changed.
fn hidden_cells_field(
    texts: &Texts,
    id: &str,
    choice: &UseStateHandle<Choice>,
    reading: Option<&Reading>,
) -> Html {
    let (answered, answer) = choice.hidden.clone().unzip();
    let Some(parts) = answered.or_else(|| reading?.undecided_parts()) else {
        return Html::default();
    };

    let option = |value: HiddenCells, words: String| {
        let next = Choice {
            hidden: Some((parts.clone(), value)),
            ..(**choice).clone()
        };
        let setter = choice.setter();
        let onchange = Callback::from(move |_: Event| setter.set(next.clone()));
        html! {
            <label class="choice">
                <input type="radio" name={format!("{id}-hidden")} value={value.as_str()} checked={answer == Some(value)} {onchange} />
                <span>{ words }</span>
            </label>
        }
    };
    let question = words::hidden_question(texts, &parts, choice.files.len());
    html! {
        <div class="notice hidden-cells" role="radiogroup" aria-labelledby={format!("{id}-question")}>
            <p id={format!("{id}-question")} role="alert">{ question }</p>
            { option(HiddenCells::Exclude, texts.say("sheet-hidden-exclude")) }
            { option(HiddenCells::Include, texts.say("sheet-hidden-include")) }
        </div>
    }
}

/// For a form that has kept the CSV, but no longer has its workbook.
pub(super) fn kept_note(texts: &Texts, sheet: &str) -> Html {
    html! {
        if !sheet.is_empty() {
            <p class="note">{ texts.say_with("sheet-kept", [("sheet", sheet.into())]) }</p>
        }
    }
}
