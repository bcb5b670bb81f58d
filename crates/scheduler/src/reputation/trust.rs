//! An admin's trust in a node, and its encoding in the store and in event logs.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use shared::ids::UnixMs;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Trust {
    None,
    Permanent,
    Until(UnixMs),
}

/// The JSON form, which the store's list of permissions reads too.
#[derive(Serialize, Deserialize)]
#[serde(untagged)]
enum Stored {
    Permanent(bool),
    Until(UnixMs),
}

pub(super) fn serialize<S: Serializer>(trust: &Trust, serializer: S) -> Result<S::Ok, S::Error> {
    match trust {
        _ if !serializer.is_human_readable() => trust.serialize(serializer),
        Trust::Until(end) => Stored::Until(*end).serialize(serializer),
        _ => Stored::Permanent(*trust == Trust::Permanent).serialize(serializer),
    }
}

pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Trust, D::Error> {
    if !deserializer.is_human_readable() {
        return Trust::deserialize(deserializer);
    }
    Ok(match Stored::deserialize(deserializer)? {
        Stored::Permanent(false) => Trust::None,
        Stored::Permanent(true) => Trust::Permanent,
        Stored::Until(end) => Trust::Until(end),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Field(#[serde(with = "super")] Trust);

    #[test]
    fn trust_without_an_end_is_stored_as_the_bool_of_released_versions() {
        for (trust, json) in [
            (Trust::None, "false"),
            (Trust::Permanent, "true"),
            (Trust::Until(UnixMs(7)), "7"),
        ] {
            let field = Field(trust);
            assert_eq!(serde_json::to_string(&field).unwrap(), json);
            assert_eq!(serde_json::from_str::<Field>(json).unwrap(), field);
            let bytes = postcard::to_vec(&field).unwrap();
            assert_eq!(postcard::from_bytes::<Field>(&bytes).unwrap(), field);
        }
    }
}
