//! Reads values that a newer server has added to an enum, so that they do not fail a whole answer.
//!
//! Most enums have a variant with `#[serde(other)]` for them. That does not suit enums that also
//! occur in requests, settings, frames or signed bytes, which must refuse such values. Their fields
//! in answers use one of these functions, as do the fields of enums whose variants are objects.

use super::deletions::Target;
use super::jobs::{AttemptReason, PolicyWait, Priority};
use super::public::InputReaders;
use super::standing_jobs::StandingJobState;
use super::status::Submitters;
use super::tokens::Scope;
use super::verdict::InputState;
use crate::job::Shown;
use crate::source::Reach;
use crate::volunteer::protocol::Pause;
use crate::vote::outcome::Status;
use serde::de::value::StrDeserializer;
use serde::{Deserialize, Deserializer};

/// Reads the name of a variant, and returns `substitute` if `T` has no such variant.
fn name_or<'de, T: Deserialize<'de>, D: Deserializer<'de>>(
    deserializer: D,
    substitute: T,
) -> Result<T, D::Error> {
    // Answers are JSON. The binary format between a page and its worker has no names.
    if !deserializer.is_human_readable() {
        return T::deserialize(deserializer);
    }
    let name = String::deserialize(deserializer)?;
    Ok(T::deserialize(StrDeserializer::<D::Error>::new(&name)).unwrap_or(substitute))
}

macro_rules! substitutes {
    ($($(#[$doc:meta])* $name:ident: $kind:ty = $substitute:expr;)*) => {$(
        $(#[$doc])*
        pub(crate) fn $name<'de, D: Deserializer<'de>>(deserializer: D) -> Result<$kind, D::Error> {
            name_or(deserializer, $substitute)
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
    /// A result is refused unless its input is known to be usable.
    input_state: InputState = InputState::Wrong;
    pause: Pause = Pause::Other;
    priority: Priority = Priority::Normal;
    scope: Scope = Scope::Unknown;
    standing_state: StandingJobState = StandingJobState::Unknown;
    /// The run counts as failed.
    status: Status = Status::Trap;
    submitters: Submitters = Submitters::Approved;
}

pub(crate) fn optional_pause<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<Pause>, D::Error> {
    #[derive(Deserialize)]
    struct Item(#[serde(deserialize_with = "pause")] Pause);

    Ok(Option::<Item>::deserialize(deserializer)?.map(|item| item.0))
}

pub(crate) fn scopes<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Scope>, D::Error> {
    #[derive(Deserialize)]
    struct Item(#[serde(deserialize_with = "scope")] Scope);

    let items = Vec::<Item>::deserialize(deserializer)?;
    Ok(items.into_iter().map(|item| item.0).collect())
}

pub(crate) fn target<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<Target>, D::Error> {
    if !deserializer.is_human_readable() {
        return Option::deserialize(deserializer);
    }
    let value = serde_json::Value::deserialize(deserializer)?;
    Ok(Target::deserialize(value).ok())
}

// The next two are fields of enums whose tag is inside. Serde reads such an enum into a buffer
// before it looks at the tag, so an error in one field leaves the rest readable.

#[expect(clippy::unnecessary_wraps, reason = "serde needs this signature")]
pub(crate) fn policy_wait<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<PolicyWait>, D::Error> {
    Ok(Option::deserialize(deserializer).unwrap_or(None))
}

/// The reason is also unknown if only the volunteer's reason in it is.
#[expect(clippy::unnecessary_wraps, reason = "serde needs this signature")]
pub(crate) fn attempt_reason<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<AttemptReason, D::Error> {
    Ok(AttemptReason::deserialize(deserializer).unwrap_or(AttemptReason::Unknown))
}
