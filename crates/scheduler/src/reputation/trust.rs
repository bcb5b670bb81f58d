//! An admin's trust in a node, and its encoding in the store and in event logs.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use shared::ids::UnixMs;

/// Released versions have a `bool` here. In postcard, the first two variants have the same bytes as
/// `false` and `true` (postcard's wire format: a variant is its index as a varint).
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
    fn trust_without_an_end_is_encoded_as_the_bool_of_released_versions() {
        let released = |flag: bool| postcard::to_extend(&flag, Vec::new()).unwrap();
        for (trust, json, bytes) in [
            (Trust::None, "false", released(false)),
            (Trust::Permanent, "true", released(true)),
            (Trust::Until(UnixMs(7)), "7", vec![2_u8, 7]),
        ] {
            let field = Field(trust);
            assert_eq!(serde_json::to_string(&field).unwrap(), json);
            assert_eq!(serde_json::from_str::<Field>(json).unwrap(), field);
            assert_eq!(
                postcard::to_extend(&field, Vec::<u8>::new()).unwrap(),
                bytes
            );
            assert_eq!(postcard::from_bytes::<Field>(&bytes).unwrap(), field);
        }
    }
}
