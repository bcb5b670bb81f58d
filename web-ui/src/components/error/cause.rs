//! Causes of errors that users can mend, with what to do.

use crate::components::bytes::bytes;
use crate::components::outcome::outcome_words;
use crate::texts::Texts;
use shared::page::submit::Cause;

pub(super) fn cause_sentence(texts: &Texts, cause: &Cause) -> String {
    match cause {
        Cause::NoData => texts.say("trouble-no-data"),
        Cause::LongPart { line } => texts.say_with("trouble-long-part", [("line", (*line).into())]),
        Cause::OpenQuote { line } => {
            texts.say_with("trouble-open-quote", [("line", (*line).into())])
        }
        Cause::NotFasta { line } => texts.say_with("trouble-not-fasta", [("line", (*line).into())]),
        Cause::NotText => texts.say("trouble-not-text"),
        Cause::NotUnpacked => texts.say("trouble-not-unpacked"),
        Cause::TooManyTasks => texts.say("trouble-many-tasks"),
        Cause::Split => texts.say("trouble-unknown-split"),
        Cause::OtherSplit { found, needed } => texts.say_with(
            "trouble-other-split",
            [
                ("found", found.clone().into()),
                ("needed", needed.clone().into()),
            ],
        ),
        Cause::OldProgram => texts.say("trouble-old-program"),
        Cause::Range => texts.say("trouble-range"),
        Cause::LongRange { end } => texts.say_with("trouble-long-range", [("end", (*end).into())]),
        Cause::LargeFile { found, most } => {
            let (found, most) = (bytes(texts, *found), bytes(texts, *most));
            texts.say_with(
                "trouble-large-file",
                [("size", found.into()), ("most", most.into())],
            )
        }
        Cause::NotAModule => texts.say("trouble-no-module"),
        Cause::KeyFile => texts.say("trouble-key-file"),
        Cause::LongRun { limit_ms } => {
            let seconds = limit_ms.div_ceil(1000);
            texts.say_with("trouble-long-run", [("seconds", seconds.into())])
        }
        Cause::Reduce(outcome) => {
            let how = outcome_words(texts, outcome);
            texts.say_with("trouble-reduce", [("how", how.into())])
        }
    }
}
