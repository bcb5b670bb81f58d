//! Says that the form has opened with a draft from elsewhere, has set one aside, or has kept its data.

use crate::components::confirm::Confirm;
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
                <Confirm id="discard-draft" class={Classes::new()} label={texts.say("submit-draft-discard")} on_confirm={on_discard}
                    question={texts.say("submit-draft-discard-question")} effect={texts.say("submit-draft-discard-effect")}
                    yes={texts.say("submit-draft-discard-yes")} no={texts.say("submit-draft-discard-no")} />
            </div>
        },
        DraftNotice::ExampleLeftOut => html! {
            <p id="example-left-out" class="notice" role="status">{ texts.say("submit-draft-example") }</p>
        },
        DraftNotice::SetAside => html! {
            <p id="draft-set-aside" class="notice" role="status">{ texts.say("submit-draft-set-aside") }</p>
        },
    }
}
