//! Causes of errors that users can mend, with what to do.

use crate::components::bytes::bytes;
use crate::components::outcome::outcome_words;
use crate::texts::Texts;
use shared::job::MAX_TASKS;
use shared::page::submit::Cause;

pub(super) fn cause_sentence(texts: &Texts, cause: &Cause) -> String {
    match cause {
        Cause::NoData => texts.say("error-no-data"),
        Cause::LongPart { line } => texts.say_with("error-long-part", [("line", (*line).into())]),
        Cause::OpenQuote { line } => texts.say_with("error-open-quote", [("line", (*line).into())]),
        Cause::NotFasta { line } => texts.say_with("error-not-fasta", [("line", (*line).into())]),
        Cause::NotText => texts.say("error-not-text"),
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
