//! A button that chooses files. The browser's own one has words in the browser's language, which
//! may not be that of the page.

use yew::prelude::*;

/// `id` is that of the hidden field, which sends the event.
#[derive(Default)]
pub(crate) struct FileButton {
    pub(crate) id: &'static str,
    pub(crate) text: String,
    pub(crate) onchange: Callback<Event>,
    /// Endings and media types that the browser offers first.
    pub(crate) accept: Option<&'static str>,
    pub(crate) multiple: bool,
    pub(crate) is_for_folder: bool,
    /// Id of a note about the files.
    pub(crate) note: Option<&'static str>,
}

impl FileButton {
    pub(crate) fn draw(self) -> Html {
        html! {
            <label class="button">
                <input
                    id={self.id} class="unseen" type="file" accept={self.accept} multiple={self.multiple}
                    webkitdirectory={self.is_for_folder}
                    aria-describedby={self.note} onchange={self.onchange}
                />
                { self.text }
            </label>
        }
    }
}
