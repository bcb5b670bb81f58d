//! Reads values that a newer server has added to an enum, so that they do not fail a whole answer.
//!
//! Most enums have a variant with `#[serde(other)]` for them. That does not suit enums that also
//! occur in requests, settings, frames or signed bytes, which must refuse such values. Their fields
//! in answers use one of these functions, as do the fields of enums whose variants are objects.

use super::jobs::AttemptReason;
use super::public::InputReaders;
use super::standing_jobs::StandingJobState;
use super::status::Submitters;
use super::tokens::Scope;
use super::verdict::InputState;
use crate::job::Shown;
use crate::source::Reach;
use crate::volunteer::protocol::Pause;
use crate::vote::outcome::Status;
use serde::de::IgnoredAny;
use serde::{Deserialize, Deserializer};

#[derive(Deserialize)]
#[serde(untagged)]
enum Value<T> {
    Known(T),
    Unknown(IgnoredAny),
}

/// Reads a `T`, or returns `substitute` if the value is none.
fn read_or<'de, T: Deserialize<'de>, D: Deserializer<'de>>(
    deserializer: D,
    substitute: T,
) -> Result<T, D::Error> {
    // Binary formats cannot skip a value that they do not know, and answers are JSON.
    if !deserializer.is_human_readable() {
        return T::deserialize(deserializer);
    }
    Ok(match Value::deserialize(deserializer)? {
        Value::Known(value) => value,
        Value::Unknown(IgnoredAny) => substitute,
    })
}

pub(crate) fn as_default<'de, T: Deserialize<'de> + Default, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<T, D::Error> {
    read_or(deserializer, T::default())
}

macro_rules! substitutes {
    ($($(#[$doc:meta])* $name:ident: $kind:ty = $substitute:expr;)*) => {$(
        $(#[$doc])*
        pub(crate) fn $name<'de, D: Deserializer<'de>>(deserializer: D) -> Result<$kind, D::Error> {
            read_or(deserializer, $substitute)
        }
    )*};
}

// An unknown audience counts as the narrowest one that includes other people. So a command that
// repeats a setting never widens it.
substitutes! {
    shown: Shown = Shown::Progress;
    input_readers: InputReaders = InputReaders::Link;
    reach: Reach = Reach::Readers;
}

substitutes! {
    /// Also if only the volunteer's reason in it is unknown.
    attempt_reason: AttemptReason = AttemptReason::Unknown;
    /// A result is refused unless its input is known to be usable.
    input_state: InputState = InputState::Wrong;
    pause: Option<Pause> = Some(Pause::Other);
    scope: Scope = Scope::Unknown;
    standing_state: StandingJobState = StandingJobState::Unknown;
    /// The run counts as failed.
    status: Status = Status::Trap;
    submitters: Submitters = Submitters::Approved;
}

pub(crate) fn scopes<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Scope>, D::Error> {
    #[derive(Deserialize)]
    struct Item(#[serde(deserialize_with = "scope")] Scope);

    let items = Vec::<Item>::deserialize(deserializer)?;
    Ok(items.into_iter().map(|item| item.0).collect())
}
