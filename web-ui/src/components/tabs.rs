//! Tabs: radio buttons that choose which of a few views is shown.

use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct TabsProps {
    /// Name of the group. The radio buttons have the ids `NAME-VALUE`.
    pub(crate) name: &'static str,
    /// What is chosen here, for screen readers.
    pub(crate) label: AttrValue,
    /// Value and text of each choice.
    pub(crate) tabs: Vec<(&'static str, AttrValue)>,
    /// Value of the chosen one.
    pub(crate) chosen: AttrValue,
    pub(crate) on_choose: Callback<String>,
}

/// Radio buttons that look like tabs.
#[component]
pub(crate) fn Tabs(props: &TabsProps) -> Html {
    let tab = |(value, text): &(&'static str, AttrValue)| {
        let value = *value;
        let is_chosen = props.chosen.as_str() == value;
        let on_choose = props.on_choose.clone();
        let choose = Callback::from(move |_: Event| on_choose.emit(value.to_owned()));
        html! {
            <label key={value} class={is_chosen.then_some("chosen")}>
                <input type="radio" id={format!("{}-{value}", props.name)} name={props.name} {value}
                    checked={is_chosen} onchange={choose} />
                { text }
            </label>
        }
    };
    html! {
        <div class="tabs" role="radiogroup" aria-label={props.label.clone()}>
            { props.tabs.iter().map(tab).collect::<Html>() }
        </div>
    }
}
