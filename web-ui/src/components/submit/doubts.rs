//! Lines of an input that need a choice, and the fields in which the user makes it. The forms for
//! jobs and for data share them.

use super::column_types::place;
use super::input_value;
use super::select::Select;
use crate::texts::Texts;
use page_protocol::submit::{Cause, PageError};
use submitter_core::input::{
    Doubt, DoubtfulLine, DoubtfulRows, LegacyEncoding, TypeError, UNCHANGED_ENCODING,
};
use yew::prelude::*;

/// The doubt that has caused an error.
pub(crate) fn doubt_of(error: &PageError) -> Option<Doubt> {
    match error.cause.as_ref()? {
        Cause::Doubtful(line) => Some(line.doubt),
        Cause::Types(error) => match &**error {
            TypeError::SharedRow(line) => Some(line.doubt),
            _ => None,
        },
        _ => None,
    }
}

/// Only the form has this error, so the first part of the pages need not carry its text.
pub(crate) fn unchecked_cut_words(texts: &Texts) -> String {
    texts.say("sheet-unchecked-cut")
}

/// The label of the encoding to offer first, if an error says that a file is not UTF-8.
pub(crate) fn likely_encoding(error: &PageError) -> Option<&'static str> {
    match doubt_of(error)? {
        Doubt::NotUtf8(guess) => Some(guess.unwrap_or(LegacyEncoding::Windows1252).label()),
        _ => None,
    }
}

/// What is doubtful, and which field settles it.
pub(crate) fn doubt_words(texts: &Texts, line: &DoubtfulLine) -> String {
    let row = place(texts, &line.place);
    match line.doubt {
        Doubt::Note => texts.say_with("sheet-row-note", [("row", row.into())]),
        Doubt::Total => texts.say_with("sheet-row-total", [("row", row.into())]),
        Doubt::Units => texts.say_with("sheet-row-units", [("row", row.into())]),
        Doubt::Quotes => texts.say_with("sheet-row-quotes", [("row", row.into())]),
        Doubt::TooWide => texts.say_with("sheet-row-too-wide", [("row", row.into())]),
        Doubt::HeaderIsData => texts.say_with("sheet-header-is-data", [("row", row.into())]),
        Doubt::HeaderIsTitle | Doubt::OneColumn => {
            texts.say_with("sheet-header-is-title", [("row", row.into())])
        }
        Doubt::NotUtf8(_) => texts.say_with(
            "sheet-not-utf8",
            [
                ("file", line.place.file.as_str().into()),
                ("line", line.place.line.to_string().into()),
            ],
        ),
    }
}

pub(crate) fn header_row_field(texts: &Texts, value: &str, on_change: &Callback<String>) -> Html {
    let oninput = on_change.reform(|event: InputEvent| input_value(&event));
    html! {
        <div class="field">
            <label for="header-row">{ texts.say("sheet-header-row") }</label>
            <input id="header-row" type="text" inputmode="numeric" value={value.to_owned()} {oninput}
                autocomplete="off" aria-describedby="header-row-note" />
            <span id="header-row-note" class="note">{ texts.say("sheet-header-row-what") }</span>
        </div>
    }
}

/// `offered` are the choices besides that of stopping.
pub(crate) fn doubtful_rows_field(
    texts: &Texts,
    id: AttrValue,
    offered: &[DoubtfulRows],
    chosen: Option<DoubtfulRows>,
    on_choose: &Callback<Option<DoubtfulRows>>,
) -> Html {
    let mut options: Vec<(AttrValue, AttrValue)> =
        vec![("".into(), texts.say("sheet-rows-stop").into())];
    for choice in offered {
        let words = match choice {
            DoubtfulRows::Skip => texts.say("sheet-rows-skip"),
            DoubtfulRows::Keep => texts.say("sheet-rows-keep"),
        };
        options.push((choice.as_str().into(), words.into()));
    }

    let value = chosen.map_or("", DoubtfulRows::as_str);
    let on_choose = on_choose.reform(|choice: String| choice.parse().ok());
    html! {
        <div class="field">
            <label for={id.clone()}>{ texts.say("sheet-rows") }</label>
            <Select {id} {value} {options} {on_choose} />
        </div>
    }
}

/// The values are labels of the WHATWG Encoding Standard.
pub(crate) fn encoding_options(texts: &Texts) -> Vec<(AttrValue, AttrValue)> {
    let encodings = [
        ("windows-1252", texts.say("submit-encoding-western")),
        ("windows-1250", texts.say("submit-encoding-central")),
        ("windows-1251", texts.say("submit-encoding-cyrillic")),
        ("gbk", texts.say("submit-encoding-simplified")),
        ("big5", texts.say("submit-encoding-traditional")),
        ("shift_jis", texts.say("submit-encoding-japanese")),
        ("euc-kr", texts.say("submit-encoding-korean")),
        ("macintosh", texts.say("submit-encoding-mac")),
    ];
    let named = encodings.map(|(label, name)| (label.into(), format!("{name} ({label})").into()));
    let unchanged = (
        UNCHANGED_ENCODING.into(),
        texts.say("sheet-encoding-unchanged").into(),
    );
    named.into_iter().chain([unchanged]).collect()
}
