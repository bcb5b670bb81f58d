//! Changes that an admin makes. Those that destroy something, or need values, ask in a dialog.

use super::client::{Client, Failure, parse};
use crate::browser;
use crate::components::events::call;
use crate::texts::{Texts, use_texts};
use serde::de::DeserializeOwned;
use shared::api::routes::Request;
use std::rc::Rc;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::spawn_local;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// Builds a request from the values of the fields. The error is a sentence for the admin.
type Build = dyn Fn(&Texts, &[String]) -> Result<Request<()>, String>;
/// Shows an answer, given the values of the fields and its text.
type Report = dyn Fn(&Texts, &[String], &str) -> Html;

/// An action with the values of its fields, and the texts for what is wrong with those.
type Sending = (Action, Vec<String>, Texts);

/// One request that changes something.
#[derive(Clone)]
pub(super) struct Action {
    /// Class of its button, for tests.
    name: &'static str,
    /// Words of its button.
    verb: String,
    request: Rc<Build>,
    /// What it is about, and what it does to that. Without this it is sent at once.
    question: Option<(String, String)>,
    /// Shown in the dialog, between the question and the fields.
    details: Html,
    fields: Vec<Field>,
    destroys: bool,
    report: Option<Rc<Report>>,
}

#[derive(Clone, PartialEq)]
pub(super) enum Field {
    /// With its label and its first value.
    Text(String, String),
    /// Its value is empty unless it is checked.
    Check(String, bool),
}

impl Action {
    pub(super) fn new<A>(name: &'static str, verb: String, request: Request<A>) -> Self {
        let request = request.untyped();
        Self::with_fields(name, verb, [], move |_, _| Ok(request.clone()))
    }

    /// An action whose request depends on what the admin enters in the dialog.
    pub(super) fn with_fields<A, const N: usize>(
        name: &'static str,
        verb: String,
        fields: [Field; N],
        build: impl Fn(&Texts, &[String; N]) -> Result<Request<A>, String> + 'static,
    ) -> Self {
        Self::with_field_list(name, verb, fields.into(), move |texts, values| {
            build(texts, values.try_into().expect("each field has one value"))
        })
    }

    /// Like [`Self::with_fields`], for any number of fields.
    pub(super) fn with_field_list<A>(
        name: &'static str,
        verb: String,
        fields: Vec<Field>,
        build: impl Fn(&Texts, &[String]) -> Result<Request<A>, String> + 'static,
    ) -> Self {
        let request =
            move |texts: &Texts, values: &[String]| build(texts, values).map(Request::untyped);
        Self {
            name,
            verb,
            request: Rc::new(request),
            question: None,
            details: Html::default(),
            fields,
            destroys: false,
            report: None,
        }
    }

    /// Like [`Self::with_fields`], but `view` shows the answer.
    pub(super) fn with_report<A: DeserializeOwned + 'static, const N: usize>(
        name: &'static str,
        verb: String,
        fields: [Field; N],
        build: impl Fn(&Texts, &[String; N]) -> Result<Request<A>, String> + 'static,
        view: fn(&Texts, A) -> Html,
    ) -> Self {
        Self::with_fields(name, verb, fields, build).reports(view)
    }

    /// Shows the answer with `view`.
    pub(super) fn reports<A: DeserializeOwned + 'static>(
        self,
        view: fn(&Texts, A) -> Html,
    ) -> Self {
        self.reports_choice(move |texts, _, answer| view(texts, answer))
    }

    /// Like [`Self::reports`], but `view` also gets the values of the fields.
    pub(super) fn reports_choice<A: DeserializeOwned>(
        self,
        view: impl Fn(&Texts, &[String], A) -> Html + 'static,
    ) -> Self {
        let report = move |texts: &Texts, values: &[String], answer: &str| match parse(answer) {
            Ok(answer) => view(texts, values, answer),
            Err(failure) => failure.show(texts),
        };
        Self {
            report: Some(Rc::new(report)),
            ..self
        }
    }

    /// Asks first.
    pub(super) fn asks(self, subject: String, effect: String) -> Self {
        Self {
            question: Some((subject, effect)),
            ..self
        }
    }

    /// Shows more in the dialog than a sentence can say.
    pub(super) fn with_details(self, details: Html) -> Self {
        Self { details, ..self }
    }

    /// Asks first, with a warning.
    pub(super) fn destroys(self, subject: String, effect: String) -> Self {
        Self {
            destroys: true,
            ..self.asks(subject, effect)
        }
    }
}

/// What the views of the page share.
#[derive(Clone, PartialEq)]
pub(super) struct Admin {
    pub(super) client: Client,
    /// Number of changes so far. Views read again when it grows.
    pub(super) changes: u32,
    on_action: Callback<Action>,
}

#[hook]
pub(super) fn use_admin() -> Admin {
    use_context().expect("every view is drawn inside ActionProvider")
}

impl Admin {
    pub(super) fn button(&self, action: Action) -> Html {
        let class = classes!(action.name, action.destroys.then_some("danger"));
        let dots = if action.question.is_some() { "…" } else { "" };
        let words = format!("{}{dots}", action.verb);
        // The second click of a double click would hit the button that took this one's place.
        let on_action = self.on_action.clone();
        let onclick = move |event: MouseEvent| {
            if event.detail() <= 1 {
                on_action.emit(action.clone());
            }
        };
        html! { <button type="button" {class} {onclick}>{ words }</button> }
    }

    pub(super) fn buttons(&self, actions: impl IntoIterator<Item = Option<Action>>) -> Html {
        html! { <div class="row">{ for actions.into_iter().flatten().map(|action| self.button(action)) }</div> }
    }
}

/// What became of an action.
struct Outcome {
    action: Action,
    values: Vec<String>,
    answer: Result<String, Failure>,
}

impl Outcome {
    fn show(&self, texts: &Texts) -> Html {
        match (&self.answer, &self.action.report) {
            (Err(failure), _) => failure.show(texts),
            (Ok(answer), Some(report)) => report(texts, &self.values, answer),
            (Ok(_), None) => {
                let verb = self.action.verb.as_str();
                notice(&texts.say_with("admin-done", [("action", verb.into())]))
            }
        }
    }
}

pub(super) fn notice(words: &str) -> Html {
    html! { <p class="notice">{ words }</p> }
}

#[derive(Properties, PartialEq)]
pub(super) struct ActionProviderProps {
    pub(super) client: Client,
    /// The view that is shown. Another one removes the last answer.
    pub(super) tab: String,
    pub(super) children: Html,
}

/// Carries out the actions of its children, and shows what became of the last one.
#[component]
pub(super) fn ActionProvider(props: &ActionProviderProps) -> Html {
    let texts = use_texts();
    let asking = use_state(|| None::<Action>);
    let last = use_state(|| None::<Outcome>);
    let (changes, is_sending) = (use_mut_ref(|| 0), use_mut_ref(|| false));
    let (dialog, outcome) = (use_node_ref(), use_node_ref());
    let forget = last.setter();
    use_effect_with(props.tab.clone(), move |_| forget.set(None));
    let shown = dialog.clone();
    use_effect_with(asking.is_some(), move |is_asking| {
        call(&shown, if *is_asking { "showModal" } else { "close" });
    });
    // The answer may be far above the button, and the button may be gone.
    let answered = outcome.clone();
    use_effect_with(*changes.borrow(), move |changes| {
        if *changes > 0 {
            call(&answered, "focus");
        }
    });
    let held = (
        props.client.clone(),
        asking.setter(),
        last.setter(),
        Rc::clone(&changes),
    );
    let send = use_callback((), move |(action, values, texts): Sending, ()| {
        let ((client, asking, last, changes), is_sending) = (held.clone(), Rc::clone(&is_sending));
        let is_dialog = action.question.is_some();
        if is_dialog && is_sending.replace(true) {
            return; // a double click
        }
        spawn_local(async move {
            let answer = match (action.request)(&texts, &values) {
                Ok(request) => client.send(&request).await,
                Err(why) => Err(Failure::Invalid(why)),
            };
            if is_dialog {
                is_sending.replace(false);
            }
            if answer.is_ok() {
                if is_dialog {
                    asking.set(None);
                }
                *changes.borrow_mut() += 1;
            }
            last.set(Some(Outcome {
                action,
                values,
                answer,
            }));
        });
    });
    let (ask, forget, at_once) = (asking.setter(), last.setter(), send.clone());
    let on_action = use_callback(texts.clone(), move |action: Action, texts| {
        forget.set(None);
        if action.question.is_some() {
            ask.set(Some(action));
        } else {
            at_once.emit((action, Vec::new(), texts.clone()));
        }
    });
    let (ask, forget, closed) = (asking.setter(), last.setter(), dialog.clone());
    let close = Callback::from(move |()| {
        // Closing it before it is empty returns the focus to the button.
        call(&closed, "close");
        ask.set(None);
        forget.set(None);
    });
    let answer = last.as_ref().map_or_default(|last| last.show(&texts));
    let (inside, outside) = if asking.is_some() {
        (answer, Html::default())
    } else {
        (Html::default(), answer)
    };
    let context = Admin {
        client: props.client.clone(),
        changes: *changes.borrow(),
        on_action,
    };
    html! {
        <ContextProvider<Admin> {context}>
            <div id="admin-outcome" role="status" tabindex="-1" ref={outcome}>{ outside }</div>
            { props.children.clone() }
            <dialog id="admin-dialog" aria-labelledby="admin-question" aria-describedby="admin-effect" ref={dialog} oncancel={close.reform(|_| ())}>
                if let Some(action) = &*asking {
                    { form(&texts, action, inside, &send, &close) }
                }
            </dialog>
        </ContextProvider<Admin>>
    }
}

fn field_id(at: usize) -> String {
    format!("admin-field-{at}")
}

fn form(
    texts: &Texts,
    action: &Action,
    failure: Html,
    send: &Callback<Sending>,
    close: &Callback<()>,
) -> Html {
    let (subject, effect) = action.question.clone().unwrap_or_default();
    let (asked, language) = (action.clone(), texts.clone());
    let onsubmit = send.reform(move |event: SubmitEvent| {
        event.prevent_default();
        let value = |(at, field): (usize, &Field)| {
            let input: HtmlInputElement = browser::document()
                .get_element_by_id(&field_id(at))?
                .unchecked_into();
            (matches!(field, Field::Text(..)) || input.checked())
                .then(|| input.value().trim().to_owned())
        };
        let values = asked
            .fields
            .iter()
            .enumerate()
            .map(|field| value(field).unwrap_or_default());
        (asked.clone(), values.collect(), language.clone())
    });
    let field = |(at, field): (usize, &Field)| html! { <FieldInput id={field_id(at)} field={field.clone()} /> };
    html! {
        <form class="stack" {onsubmit}>
            <h2 id="admin-question">{ format!("{}: {subject}", action.verb) }</h2>
            <p id="admin-effect">{ effect }</p>
            { action.details.clone() }
            { for action.fields.iter().enumerate().map(field) }
            { failure }
            // The harmless answer comes first, because a dialog gives it the focus.
            <div class="row">
                <button type="button" id="admin-no" onclick={close.reform(|_| ())}>{ texts.say("admin-no") }</button>
                <button id="admin-yes" class={if action.destroys { "danger" } else { "primary" }}>{ &action.verb }</button>
            </div>
        </form>
    }
}

#[derive(Properties, PartialEq)]
struct FieldInputProps {
    id: String,
    field: Field,
}

/// A component of its own, so that a failure beside it does not undo what was typed.
#[component]
fn FieldInput(FieldInputProps { id, field }: &FieldInputProps) -> Html {
    match field.clone() {
        Field::Text(label, value) => {
            html! { <div class="field"><label for={id.clone()}>{ label }</label><input id={id.clone()} {value} autocomplete="off" /></div> }
        }
        Field::Check(label, checked) => {
            html! { <label class="choice"><input id={id.clone()} type="checkbox" value="yes" {checked} /><span>{ label }</span></label> }
        }
    }
}
