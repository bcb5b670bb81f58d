//! A button for something that cannot be undone. It asks for confirmation.

use crate::components::focus::use_question_focus;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct ConfirmProps {
    /// Id of the button. The answers have this id with `-yes` and `-no`.
    pub(crate) id: AttrValue,
    #[prop_or_else(|| classes!("danger"))]
    pub(crate) class: Classes,
    #[prop_or_default]
    pub(crate) disabled: bool,
    /// Words of the button.
    pub(crate) label: String,
    pub(crate) question: String,
    /// What happens after a yes.
    pub(crate) effect: String,
    pub(crate) yes: String,
    pub(crate) no: String,
    pub(crate) on_confirm: Callback<MouseEvent>,
}

#[component]
pub(crate) fn Confirm(props: &ConfirmProps) -> Html {
    let is_asking = use_state(|| false);
    let [open, no] = [use_node_ref(), use_node_ref()];
    use_question_focus(*is_asking, &open, &no);

    let ask = |yes: bool| {
        let is_asking = is_asking.setter();
        Callback::from(move |_: MouseEvent| is_asking.set(yes))
    };
    let close = is_asking.setter();
    let on_confirm = props.on_confirm.clone();
    let confirm = move |event: MouseEvent| {
        // The second click of a double click on the button may land here.
        if event.detail() <= 1 {
            close.set(false);
            on_confirm.emit(event);
        }
    };

    let id = |part: &str| format!("{}-{part}", props.id);
    html! {
        if *is_asking {
            <div class="stack" role="alertdialog" aria-labelledby={id("question")} aria-describedby={id("effect")}>
                <p id={id("question")}><strong>{ &props.question }</strong></p>
                <p id={id("effect")}>{ &props.effect }</p>
                <div class="row">
                    <button type="button" id={id("yes")} class="danger" onclick={confirm}>{ &props.yes }</button>
                    <button type="button" id={id("no")} ref={no} onclick={ask(false)}>{ &props.no }</button>
                </div>
            </div>
        } else {
            <button type="button" id={&props.id} class={props.class.clone()} disabled={props.disabled} ref={open} onclick={ask(true)}>{ &props.label }</button>
        }
    }
}
