//! Says that the form has opened with a draft from elsewhere, or has set one aside.

use crate::texts::Texts;
use page_protocol::submit::DraftNotice;
use yew::prelude::*;

pub(crate) fn draft_notice(
    texts: &Texts,
    notice: DraftNotice,
    on_discard: Callback<MouseEvent>,
) -> Html {
    match notice {
        DraftNotice::Recovered => html! {
            <div id="draft-recovered" class="notice ends">
                <p role="status">{ texts.say("submit-draft-recovered") }</p>
                <button type="button" id="discard-draft" onclick={on_discard}>{ texts.say("submit-draft-discard") }</button>
            </div>
        },
        DraftNotice::SetAside => html! {
            <p id="draft-set-aside" class="notice" role="status">{ texts.say("submit-draft-set-aside") }</p>
        },
    }
}
