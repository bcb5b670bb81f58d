//! Error messages: a sentence, and below it the cause or details.

use super::bytes::bytes;
use super::outcome::outcome_words;
use super::submit::column_types::type_error_words;
use super::submit::doubts::{doubt_words, unchecked_cut_words};
use super::submit::hints::with_hints;
use crate::texts::{Language, Texts, lang_of_words, use_texts};
use page_protocol::submit::{Cause, ErrorCode, PageError};
use shared::job::MAX_TASKS;
use yew::prelude::*;

pub(crate) fn error_sentence(texts: &Texts, code: ErrorCode) -> String {
    match code {
        ErrorCode::Unreachable => texts.say("error-unreachable"),
        ErrorCode::Busy | ErrorCode::Unavailable => texts.say("error-busy"),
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
        ErrorCode::WrongData => texts.say("error-wrong-data"),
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
                    <samp class="job-text" tabindex="0" lang={lang_of_words(&error.detail)}>{ with_hints(&texts, &error.detail) }</samp>
                }
            } else {
                { english_details(&texts, &with_hints(&texts, &error.detail)) }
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

/// The cause of an error that users can mend, with what to do.
fn cause_sentence(texts: &Texts, cause: &Cause) -> String {
    match cause {
        Cause::NoData => texts.say("error-no-data"),
        Cause::LongPart { line } => texts.say_with("error-long-part", [("line", (*line).into())]),
        Cause::OpenQuote { line } => texts.say_with("error-open-quote", [("line", (*line).into())]),
        Cause::NotFasta { line } => texts.say_with("error-not-fasta", [("line", (*line).into())]),
        Cause::NotText => texts.say("error-not-text"),
        Cause::JsonAsTable => texts.say("error-json-table"),
        Cause::HeaderRow => texts.say("error-header-row"),
        Cause::Types(error) => type_error_words(texts, error),
        Cause::Doubtful(line) => doubt_words(texts, line),
        Cause::UncheckedCut => unchecked_cut_words(texts),
        Cause::NotUnpacked => texts.say("error-not-unpacked"),
        Cause::TooManyTasks => texts.say("error-many-tasks"),
        Cause::Split => texts.say("error-unknown-split"),
        Cause::OtherSplit { found, needed } => texts.say_with(
            "error-other-split",
            [
                ("found", found.clone().into()),
                ("needed", needed.clone().into()),
            ],
        ),
        Cause::OldProgram => texts.say("error-old-program"),
        Cause::Range => texts.say("error-range"),
        Cause::LongRange { end } => texts.say_with("error-long-range", [("end", (*end).into())]),
        Cause::LargeFile { found, most } => {
            let (found, most) = (bytes(texts, *found), bytes(texts, *most));
            texts.say_with(
                "error-large-file",
                [("size", found.into()), ("most", most.into())],
            )
        }
        Cause::SweepForm => texts.say("error-sweep-form"),
        Cause::TooManyPoints => texts.say_with("error-many-points", [("most", MAX_TASKS.into())]),
        Cause::UnusedParameter(name) => {
            let braces = format!("{{{name}}}");
            texts.say_with("error-unused-parameter", [("braces", braces.into())])
        }
        Cause::SweepWithData => texts.say("error-sweep-data"),
        Cause::NotKept(name) => texts.say_with("error-not-kept", [("name", name.clone().into())]),
        Cause::NativeWheel(name) => {
            texts.say_with("error-native-wheel", [("name", name.clone().into())])
        }
        Cause::PrivateFiles => texts.say("error-private-files"),
        Cause::PostedElsewhere => texts.say("error-posted-elsewhere"),
        Cause::NotRepeatable => texts.say("error-not-repeatable"),
        Cause::NotAModule => texts.say("error-no-module"),
        Cause::KeyFile => texts.say("error-key-file"),
        Cause::LongRun { limit_ms } => {
            let seconds = limit_ms.div_ceil(1000);
            texts.say_with("error-long-run", [("seconds", seconds.into())])
        }
        Cause::Reduce(outcome) => {
            let how = outcome_words(texts, outcome);
            texts.say_with("error-reduce", [("how", how.into())])
        }
    }
}
