//! Texts of the pages in English and Simplified Chinese, from the Fluent files in `locales/`.
//!
//! Components call `texts.say("shell-skip")`, or with arguments `texts.say_with("job-votes",
//! [("count", votes.into())])`. Write out every key: a test searches the code for keys to find
//! texts that are missing or unused.
//!
//! Every text may use `{ $who }`: the name and contact of the operator in brackets, or nothing.

mod format;
mod language;
mod messages;
#[cfg(test)]
mod tests;

pub(crate) use language::{Language, lang_of_words};

use crate::api;
use crate::browser::asset;
use language::Files;
use messages::{Argument, Messages};
use shared::api::routes;
use shared::api::status::Operator;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::html::ChildrenProps;
use yew::prelude::*;

/// A language, and those of its texts that are not part of the module.
type Loaded = (Language, Rc<str>);

/// Texts of one language, and its formats of numbers and times. Cheap to clone.
#[derive(Clone)]
pub(crate) struct Texts {
    language: Language,
    messages: Rc<RefCell<Messages>>,
    /// English texts that came with a later part of the module, whatever the language is.
    later: Rc<Cell<Files>>,
    show: Callback<Loaded>,
    operator: Rc<Operator>,
}

impl PartialEq for Texts {
    fn eq(&self, other: &Self) -> bool {
        self.language == other.language && self.operator == other.operator
    }
}

impl std::fmt::Debug for Texts {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Texts").field(&self.language).finish()
    }
}

impl Texts {
    /// `fetched` are the texts that are not part of the module.
    fn new(
        language: Language,
        fetched: &str,
        later: Rc<Cell<Files>>,
        show: Callback<Loaded>,
    ) -> Self {
        let mut messages = Messages::new(language);
        messages.add(language.files());
        messages.add(&[fetched]);
        if language == Language::English {
            messages.add(later.get());
        }
        Self {
            language,
            messages: Rc::new(RefCell::new(messages)),
            later,
            show,
            operator: Rc::default(),
        }
    }

    /// All texts of a language.
    #[cfg(test)]
    pub(crate) fn whole(language: Language) -> Self {
        let texts = Self::new(language, "", Rc::default(), Callback::noop());
        texts.messages.borrow_mut().add(language.later_files());
        texts
    }

    /// Adds English texts that came with a later part of the module.
    fn add_later(&self, files: Files) {
        if !self.later.get().is_empty() {
            return;
        }
        self.later.set(files);
        if self.language == Language::English {
            self.messages.borrow_mut().add(files);
        }
    }

    pub(crate) fn language(&self) -> Language {
        self.language
    }

    /// Who runs the server. Its texts are empty until the server has said it.
    pub(crate) fn operator(&self) -> &Operator {
        &self.operator
    }

    /// Name and contact of the operator; empty if they are unknown.
    pub(crate) fn operator_line(&self) -> String {
        let parts = [self.operator.name.as_str(), self.operator.contact.as_str()];
        let parts: Vec<_> = parts.into_iter().filter(|part| !part.is_empty()).collect();
        parts.join(match self.language {
            Language::English => ", ",
            Language::Chinese => "，",
        })
    }

    /// Switches all pages to another language and saves the choice. Returns `false` and changes
    /// nothing if its texts cannot be loaded.
    pub(crate) async fn choose(&self, language: Language) -> bool {
        let Some(loaded) = load(language).await else {
            return false;
        };
        language.keep();
        self.show.emit(loaded);
        true
    }

    /// A text without arguments.
    pub(crate) fn say(&self, key: &str) -> String {
        self.fill(key, &[])
    }

    /// A text with arguments. Numbers choose the plural and get the format of the language.
    #[expect(
        clippy::needless_pass_by_value,
        reason = "callers write the arguments in place"
    )]
    pub(crate) fn say_with<const N: usize>(
        &self,
        key: &str,
        args: [(&'static str, Argument<'_>); N],
    ) -> String {
        self.fill(key, &args)
    }

    fn fill(&self, key: &str, args: &[(&'static str, Argument<'_>)]) -> String {
        let who = match (self.operator_line(), self.language) {
            (line, _) if line.is_empty() => line,
            (line, Language::English) => format!(" ({line})"),
            (line, Language::Chinese) => format!("（{line}）"),
        };
        let args = [args, &[("who", who.into())]].concat();
        let text = self.messages.borrow().fill(key, &args);
        // Tests find missing keys. If one slips through, its name is better than a dead page.
        text.unwrap_or_else(|| key.to_owned())
    }
}

/// Texts of the chosen language. Components that use them are drawn again when it changes.
#[hook]
pub(crate) fn use_texts() -> Texts {
    let texts = use_context::<Texts>();
    texts.expect("every page is drawn inside TextsProvider")
}

/// Provides the texts and sets the language of the document.
#[component]
pub(crate) fn TextsProvider(ChildrenProps { children }: &ChildrenProps) -> Html {
    // The language that is shown. It changes once the new texts are loaded.
    let shown = use_state(|| None::<Loaded>);
    let setter = shown.setter();
    let show = Callback::from(move |loaded: Loaded| setter.set(Some(loaded)));
    {
        let show = show.clone();
        use_effect_with((), move |()| {
            spawn_local(async move {
                let loaded = load(Language::of_browser()).await;
                show.emit(loaded.unwrap_or_else(|| (Language::English, Rc::from(""))));
            });
        });
    }

    let language = shown.as_ref().map(|(language, _)| *language);
    let later = use_memo((), |()| Cell::<Files>::default());
    let texts = use_memo(language, |_| {
        let (language, fetched) = shown.as_ref()?;
        Some(Texts::new(*language, fetched, later, show))
    });
    use_effect_with(language, |language| {
        if let Some(language) = language {
            crate::browser::set_root_attribute("lang", Some(language.tag()));
        }
    });
    let operator = use_operator();
    let Some(texts) = &*texts else {
        return Html::default();
    };
    let texts = Texts {
        operator,
        ..texts.clone()
    };
    html! {
        <ContextProvider<Texts> context={texts}>{ children.clone() }</ContextProvider<Texts>>
    }
}

#[hook]
fn use_operator() -> Rc<Operator> {
    let operator = use_state_eq(Rc::<Operator>::default);
    let setter = operator.setter();
    use_effect_with((), move |()| {
        // A storage node knows no operator.
        if !crate::browser::is_at_storage_node() {
            spawn_local(async move {
                if let Ok(operator) = crate::api::json(&routes::operator()).await {
                    setter.set(Rc::new(operator));
                }
            });
        }
    });
    Rc::clone(&operator)
}

/// Fetches the Fluent texts of a language, in one piece. Their URL came with the page, so they are
/// always of the same build.
async fn load(language: Language) -> Option<Loaded> {
    if language == Language::English {
        return Some((language, Rc::from("")));
    }

    let address = asset(language.tag())?.as_string()?;
    let (status, texts) = api::get(&address, false).await?;
    (status == 200).then(|| (language, texts.into()))
}

/// Every other part of the module draws its pages inside this. It has the texts of all of them.
#[component]
pub(crate) fn LaterTexts(ChildrenProps { children }: &ChildrenProps) -> Html {
    use_texts().add_later(Language::English.later_files());
    children.clone()
}
