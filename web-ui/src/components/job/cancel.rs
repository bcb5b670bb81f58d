//! Button to cancel a job. It asks for confirmation.

use crate::components::focus::use_question_focus;
use crate::texts::use_texts;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct CancelProps {
    pub(super) on_confirm: Callback<MouseEvent>,
}

#[component]
pub(super) fn Cancel(CancelProps { on_confirm }: &CancelProps) -> Html {
    let texts = use_texts();
    let is_asking = use_state(|| false);
    let [open, no] = [use_node_ref(), use_node_ref()];
    use_question_focus(*is_asking, &open, &no);
    let ask = |yes: bool| {
        let is_asking = is_asking.clone();
        Callback::from(move |_: MouseEvent| is_asking.set(yes))
    };
    let cancel = {
        let is_asking = is_asking.clone();
        on_confirm.reform(move |event| {
            is_asking.set(false);
            event
        })
    };
    html! {
        <div>
            if *is_asking {
                <div class="stack" role="alertdialog" aria-labelledby="cancel-question" aria-describedby="cancel-kept">
                    <p id="cancel-question"><strong>{ texts.say("job-cancel-question") }</strong></p>
                    <p id="cancel-kept">{ texts.say("job-cancel-kept") }</p>
                    <div class="row">
                        <button type="button" id="cancel-yes" class="danger" onclick={cancel}>{ texts.say("job-cancel-yes") }</button>
                        <button type="button" id="cancel-no" ref={no} onclick={ask(false)}>{ texts.say("job-cancel-no") }</button>
                    </div>
                </div>
            } else {
                <button type="button" id="cancel" class="danger" ref={open} onclick={ask(true)}>{ texts.say("job-cancel") }</button>
            }
        </div>
    }
}
