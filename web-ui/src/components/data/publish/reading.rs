//! Fields that say how the files of a version are read. Each appears when the files need it.

use super::fields::editor;
use crate::components::submit::doubts::{
    doubt_of, doubtful_rows_field, encoding_options, header_row_field, likely_encoding,
};
use crate::components::submit::select::Select;
use crate::texts::use_texts;
use page_protocol::submit::PageError;
use submitter_core::input::DoubtfulRows;
use web_sys::File;
use yew::prelude::*;

#[derive(Clone, Default, PartialEq)]
pub(super) struct Reading {
    pub(super) encoding: String,
    pub(super) header_row: String,
    pub(super) doubtful_rows: Option<DoubtfulRows>,
    /// Whether the files were refused for a row.
    has_table_doubt: bool,
}

/// The choices, and their fields. `error` is that of the last publication. New files start afresh.
#[hook]
pub(super) fn use_reading(files: Vec<File>, error: Option<PageError>) -> (Reading, Html) {
    let texts = use_texts();
    let reading = use_state(Reading::default);
    let setter = reading.setter();
    use_effect_with(files, move |_| setter.set(Reading::default()));

    let handle = reading.clone();
    use_effect_with(error, move |error| {
        let Some(error) = error.as_ref().filter(|error| doubt_of(error).is_some()) else {
            return;
        };
        let mut asked = (*handle).clone();
        match likely_encoding(error) {
            Some(label) => label.clone_into(&mut asked.encoding),
            None => asked.has_table_doubt = true,
        }
        handle.set(asked);
    });

    let on_encoding = editor(&reading, |reading, label| reading.encoding = label);
    let on_row = editor(&reading, |reading, row| reading.header_row = row);
    let on_choice = editor(&reading, |reading, choice| reading.doubtful_rows = choice);
    let offered = [DoubtfulRows::Skip, DoubtfulRows::Keep];

    let view = html! {
        <>
            if !reading.encoding.is_empty() {
                <div class="field">
                    <label for="data-encoding">{ texts.say("submit-encoding") }</label>
                    <Select id="data-encoding" value={reading.encoding.clone()} options={encoding_options(&texts)} on_choose={on_encoding} />
                </div>
            }
            if reading.has_table_doubt {
                { header_row_field(&texts, &reading.header_row, &on_row) }
                { doubtful_rows_field(&texts, "doubtful-rows".into(), &offered, reading.doubtful_rows, &on_choice) }
            }
        </>
    };
    ((*reading).clone(), view)
}
