//! Error messages: a sentence, and below it the cause or details.

mod cause;

use crate::texts::{Language, Texts, lang_of_words, use_texts};
use cause::cause_sentence;
use shared::page::submit::{Cause, ErrorCode, PageError};
use yew::prelude::*;

pub(crate) fn error_sentence(texts: &Texts, code: ErrorCode) -> String {
    match code {
        ErrorCode::Unreachable => texts.say("trouble-unreachable"),
        ErrorCode::Busy => texts.say("trouble-busy"),
        ErrorCode::NotFound => texts.say("trouble-not-found"),
        ErrorCode::Expired {
            kept_until_ms: Some(until),
        } => texts.say_with("trouble-expired", [("until", texts.time(until).into())]),
        ErrorCode::Expired {
            kept_until_ms: None,
        } => texts.say("trouble-expired-some-time"),
        ErrorCode::NotApproved => texts.say("trouble-not-approved"),
        ErrorCode::Refused => texts.say("trouble-refused"),
        ErrorCode::NotUnderstood => texts.say("trouble-not-understood"),
        ErrorCode::OtherLedger => texts.say("trouble-other-ledger"),
        ErrorCode::Tampered => texts.say("trouble-tampered"),
        ErrorCode::NoKey => texts.say("trouble-no-key"),
        ErrorCode::Key => texts.say("trouble-key"),
        ErrorCode::KeyUnreadable => texts.say("trouble-key-unreadable"),
        ErrorCode::Program => texts.say("trouble-program"),
        ErrorCode::NoProgram => texts.say("trouble-no-program"),
        ErrorCode::NoInput => texts.say("trouble-no-input"),
        ErrorCode::NoArg => texts.say("trouble-no-arg"),
        ErrorCode::TooLarge => texts.say("trouble-too-large"),
        ErrorCode::Split => texts.say("trouble-split"),
        ErrorCode::Args => texts.say("trouble-args"),
        ErrorCode::Policy => texts.say("trouble-policy"),
        ErrorCode::Limits => texts.say("trouble-limits"),
        ErrorCode::Job => texts.say("trouble-job"),
        ErrorCode::InputChanged => texts.say("trouble-input-changed"),
        ErrorCode::Guest => texts.say("trouble-guest"),
        ErrorCode::Stopped => texts.say("trouble-stopped"),
        ErrorCode::Browser => texts.say("trouble-browser"),
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct ErrorBoxProps {
    pub(crate) error: PageError,
    /// Whether this page has given up and the user must try again.
    #[prop_or_default]
    pub(crate) is_final: bool,
}

#[component]
pub(crate) fn ErrorBox(props: &ErrorBoxProps) -> Html {
    let texts = use_texts();
    let error = &props.error;
    let sentence = if props.is_final && error.is_temporary() {
        texts.say("trouble-try-again")
    } else {
        error_sentence(&texts, error.code)
    };
    html! {
        <div role="alert" class="problem">
            <p>{ sentence }</p>
            if let Some(cause) = &error.cause {
                <p>{ cause_sentence(&texts, cause) }</p>
                if matches!(cause, Cause::Reduce(_)) && !error.detail.is_empty() {
                    // Words of the program.
                    <samp class="job-text" tabindex="0" lang={lang_of_words(&error.detail)}>{ &error.detail }</samp>
                }
            } else {
                { english_details(&texts, &error.detail) }
            }
        </div>
    }
}

/// Details that exist only in English. On pages in another language they are closed.
pub(crate) fn english_details(texts: &Texts, words: &str) -> Html {
    if words.is_empty() {
        return Html::default();
    }
    let details = html! { <samp lang="en">{ words }</samp> };
    if texts.language() == Language::English {
        return html! { <p>{ details }</p> };
    }
    html! {
        <details>
            <summary>{ texts.say("trouble-details") }</summary>
            { details }
        </details>
    }
}
