//! Fields of the forms about private sums, and the drafts that they change.

use crate::components::submit::input_value;
use std::rc::Rc;
use web_sys::HtmlInputElement;
use yew::prelude::*;

pub(super) struct Edited<T>(T);

impl<T: Clone + 'static> Reducible for Edited<T> {
    type Action = Box<dyn FnOnce(&mut T)>;

    fn reduce(self: Rc<Self>, change: Self::Action) -> Rc<Self> {
        let mut draft = self.0.clone();
        change(&mut draft);
        Rc::new(Self(draft))
    }
}

/// What the user has typed into a form.
pub(super) struct Draft<T: Clone + 'static>(UseReducerHandle<Edited<T>>);

#[hook]
pub(super) fn use_draft<T>(first: impl FnOnce() -> T) -> Draft<T>
where
    T: Clone + 'static,
{
    Draft(use_reducer(|| Edited(first())))
}

impl<T: Clone + 'static> Draft<T> {
    pub(super) fn get(&self) -> &T {
        &self.0.0
    }

    pub(super) fn edit<V: 'static>(
        &self,
        change: impl Fn(&mut T, V) + Clone + 'static,
    ) -> Callback<V> {
        let dispatcher = self.0.dispatcher();
        Callback::from(move |value| {
            let change = change.clone();
            dispatcher.dispatch(Box::new(move |draft| change(draft, value)));
        })
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    /// One line that must not be empty.
    Text,
    OptionalText,
    Lines,
    /// A whole number in this range.
    Whole(u32, u32),
    Number,
}

pub(super) struct Field<'a> {
    pub(super) id: String,
    pub(super) label: String,
    pub(super) kind: Kind,
    pub(super) value: &'a str,
    pub(super) note: Option<String>,
}

impl<'a> Field<'a> {
    pub(super) fn new(id: impl Into<String>, label: String, kind: Kind, value: &'a str) -> Self {
        Self {
            id: id.into(),
            label,
            kind,
            value,
            note: None,
        }
    }

    pub(super) fn note(self, note: String) -> Self {
        Self {
            note: Some(note),
            ..self
        }
    }

    pub(super) fn draw(self, typed: &Callback<String>) -> Html {
        let oninput = typed.reform(|event: InputEvent| input_value(&event));
        let (id, value) = (self.id, self.value.to_owned());
        let note_id = self.note.as_ref().map(|_| format!("{id}-note"));
        let (input_type, step, min, max) = match self.kind {
            Kind::Whole(min, max) => ("number", None, Some(min.to_string()), Some(max.to_string())),
            Kind::Number => ("number", Some("any"), None, None),
            Kind::Text | Kind::OptionalText | Kind::Lines => ("text", None, None, None),
        };
        html! {
            <div class="field">
                <label for={id.clone()}>{ self.label }</label>
                if self.kind == Kind::Lines {
                    <textarea {id} rows="2" spellcheck="false" {value} {oninput} aria-describedby={note_id.clone()} />
                } else {
                    <input
                        {id} type={input_type} {step} {min} {max} {value} {oninput} autocomplete="off"
                        required={self.kind != Kind::OptionalText} aria-describedby={note_id.clone()}
                    />
                }
                if let Some(note) = self.note {
                    <p class="note" id={note_id}>{ note }</p>
                }
            </div>
        }
    }
}

pub(super) fn checkbox(
    id: impl Into<String>,
    label: String,
    checked: bool,
    changed: &Callback<bool>,
) -> Html {
    let onchange =
        changed.reform(|event: Event| event.target_unchecked_into::<HtmlInputElement>().checked());
    html! { <label class="choice"><input id={id.into()} type="checkbox" {checked} {onchange} /><span>{ label }</span></label> }
}

pub(super) fn on_submit(submit: impl Fn() + 'static) -> Callback<SubmitEvent> {
    Callback::from(move |event: SubmitEvent| {
        event.prevent_default();
        submit();
    })
}

/// The lines of a text that are not empty.
pub(super) fn lines(text: &str) -> Vec<String> {
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    lines.map(str::to_owned).collect()
}

/// The keys in a text, or the first word that is none.
pub(super) fn keys(text: &str) -> Result<Vec<shared::ids::SubmitterKey>, String> {
    let words = text
        .split(|char: char| char.is_whitespace() || char == ',')
        .filter(|word| !word.is_empty());
    words
        .map(|word| word.parse().map_err(|_| word.to_owned()))
        .collect()
}

/// The value of a [`Kind::Whole`] field, in which browsers also accept `7.0` and `1e1`.
pub(super) fn whole(text: &str) -> Option<u32> {
    text.parse::<f64>().ok()?.to_string().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::whole;

    #[test]
    fn a_whole_number_is_read_in_every_form_that_browsers_accept() {
        let read = ["7", "7.0", "1e1", "7.5", "-1", ""].map(whole);
        assert_eq!(read, [Some(7), Some(7), Some(10), None, None, None]);
    }
}
