//! Error messages: a sentence, and below it the cause or details.

mod cause;

use crate::texts::{Language, Texts, lang_of_words, use_texts};
use cause::cause_sentence;
use shared::page::submit::{Cause, ErrorCode, PageError};
use yew::prelude::*;

pub(crate) fn error_sentence(texts: &Texts, code: ErrorCode) -> String {
    match code {
        ErrorCode::Unreachable => texts.say("error-unreachable"),
        ErrorCode::Busy => texts.say("error-busy"),
        ErrorCode::NotFound => texts.say("error-not-found"),
        ErrorCode::Expired {
            kept_until_ms: Some(until),
        } => texts.say_with("error-expired", [("until", texts.time(until).into())]),
        ErrorCode::Expired {
            kept_until_ms: None,
        } => texts.say("error-expired-some-time"),
        ErrorCode::NotApproved => texts.say("error-not-approved"),
        ErrorCode::Refused => texts.say("error-refused"),
        ErrorCode::NotUnderstood => texts.say("error-not-understood"),
        ErrorCode::OtherLedger => texts.say("error-other-ledger"),
        ErrorCode::Tampered => texts.say("error-tampered"),
        ErrorCode::Deleted => texts.say("error-deleted"),
        ErrorCode::Encoding => texts.say("error-encoding"),
        ErrorCode::NoKey => texts.say("error-no-key"),
        ErrorCode::Key => texts.say("error-key"),
        ErrorCode::KeyUnreadable => texts.say("error-key-unreadable"),
        ErrorCode::Program => texts.say("error-program"),
        ErrorCode::NoProgram => texts.say("error-no-program"),
        ErrorCode::NoInput => texts.say("error-no-input"),
        ErrorCode::NoArg => texts.say("error-no-arg"),
        ErrorCode::TooLarge => texts.say("error-too-large"),
        ErrorCode::Split => texts.say("error-split"),
        ErrorCode::Sweep => texts.say("error-sweep"),
        ErrorCode::Files => texts.say("error-files"),
        ErrorCode::Args => texts.say("error-args"),
        ErrorCode::Policy => texts.say("error-policy"),
        ErrorCode::Limits => texts.say("error-limits"),
        ErrorCode::Job => texts.say("error-job"),
        ErrorCode::Rules => texts.say("error-rules"),
        ErrorCode::InputChanged => texts.say("error-input-changed"),
        ErrorCode::Guest => texts.say("error-guest"),
        ErrorCode::Stopped => texts.say("error-stopped"),
        ErrorCode::Browser => texts.say("error-browser"),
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
        texts.say("error-try-again")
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
            <summary>{ texts.say("error-details") }</summary>
            { details }
        </details>
    }
}
