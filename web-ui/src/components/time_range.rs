//! Estimated times, as a range in a fitting unit.

use crate::texts::Texts;
use shared::text::time_words::{Unit, rounded_range};

/// A range of seconds, in words.
pub(crate) fn time_range(texts: &Texts, seconds: Option<[u64; 2]>) -> String {
    let Some(([from, to], unit)) = seconds.map(rounded_range) else {
        return texts.say("common-left-unknown");
    };
    match unit {
        Unit::Second => texts.say_with(
            "common-left-range",
            [("from", from.into()), ("to", to.into())],
        ),
        Unit::Minute => texts.say_with(
            "common-left-minutes",
            [("from", from.into()), ("to", to.into())],
        ),
        Unit::Hour => texts.say_with(
            "common-left-hours",
            [("from", from.into()), ("to", to.into())],
        ),
    }
}
