//! Newtypes for ids, digests, keys and times, so that they cannot be mixed up.
//!
//! Byte ids are lower-case hex in text and JSON, and plain bytes in frames.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use sha2::{Digest as _, Sha256};

/// A text is not a valid id.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected {expected_digits} hexadecimal digits for {what}, found {found:?}")]
pub struct ParseIdError {
    /// Name of the id's type.
    pub what: &'static str,
    pub expected_digits: usize,
    /// The first 80 characters of the text.
    pub found: String,
}

/// Lower-case hex of `bytes`.
pub fn to_hex(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len() * 2);
    for byte in bytes {
        for digit in [byte >> 4, byte & 15] {
            text.push(char::from(if digit < 10 {
                b'0' + digit
            } else {
                b'a' + digit - 10
            }));
        }
    }
    text
}

/// Parses hex in either case. Returns `None` unless there are exactly `2 * N` digits.
pub fn from_hex<const N: usize>(text: &str) -> Option<[u8; N]> {
    let digits = text.as_bytes();
    if digits.len() != N * 2 {
        return None;
    }
    let mut out = [0; N];
    for (byte, &[high, low]) in out.iter_mut().zip(digits.as_chunks().0) {
        let high = char::from(high).to_digit(16)?;
        let low = char::from(low).to_digit(16)?;
        *byte = u8::try_from(high * 16 + low).ok()?;
    }
    Some(out)
}

macro_rules! byte_id {
    ($(#[$doc:meta])* $name:ident, $len:literal) => {
        byte_id!($(#[$doc])* $name as $name, $len);
    };
    // `$shown` is its name in the OpenAPI document and in errors.
    ($(#[$doc:meta])* $name:ident as $shown:ident, $len:literal) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(pub [u8; $len]);

        impl $name {
            /// Length in bytes.
            pub const LEN: usize = $len;

            pub const fn as_bytes(&self) -> &[u8; $len] {
                &self.0
            }

            /// Returns `None` unless the slice has exactly the right length.
            pub fn from_slice(bytes: &[u8]) -> Option<Self> {
                bytes.try_into().ok().map(Self)
            }
        }

        impl std::fmt::Display for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(&to_hex(&self.0))
            }
        }

        impl std::fmt::Debug for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                write!(f, "{}({})", stringify!($name), to_hex(&self.0))
            }
        }

        impl std::str::FromStr for $name {
            type Err = ParseIdError;

            fn from_str(text: &str) -> Result<Self, ParseIdError> {
                from_hex(text).map(Self).ok_or_else(|| ParseIdError {
                    what: stringify!($shown),
                    expected_digits: $len * 2,
                    found: text.chars().take(80).collect(),
                })
            }
        }

        #[cfg(feature = "openapi")]
        impl utoipa::PartialSchema for $name {
            fn schema() -> utoipa::openapi::RefOr<utoipa::openapi::schema::Schema> {
                utoipa::openapi::ObjectBuilder::new()
                    .schema_type(utoipa::openapi::schema::Type::String)
                    .pattern(Some(concat!("^([0-9a-f]{2}){", $len, "}$")))
                    .into()
            }
        }

        #[cfg(feature = "openapi")]
        impl utoipa::ToSchema for $name {
            fn name() -> std::borrow::Cow<'static, str> {
                stringify!($shown).into()
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                if serializer.is_human_readable() {
                    serializer.serialize_str(&to_hex(&self.0))
                } else {
                    serde::ser::SerializeTuple::end({
                        let mut tuple = serializer.serialize_tuple($len)?;
                        for byte in &self.0 {
                            serde::ser::SerializeTuple::serialize_element(&mut tuple, byte)?;
                        }
                        tuple
                    })
                }
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                struct Visitor;
                impl<'de> serde::de::Visitor<'de> for Visitor {
                    type Value = $name;
                    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                        write!(f, "{} bytes ({} hex digits)", $len, $len * 2)
                    }
                    fn visit_str<E: serde::de::Error>(self, text: &str) -> Result<$name, E> {
                        text.parse().map_err(E::custom)
                    }
                    fn visit_seq<A: serde::de::SeqAccess<'de>>(
                        self,
                        mut seq: A,
                    ) -> Result<$name, A::Error> {
                        let mut out = [0; $len];
                        for (at, byte) in out.iter_mut().enumerate() {
                            *byte = seq
                                .next_element()?
                                .ok_or_else(|| serde::de::Error::invalid_length(at, &self))?;
                        }
                        Ok($name(out))
                    }
                }
                if deserializer.is_human_readable() {
                    deserializer.deserialize_str(Visitor)
                } else {
                    deserializer.deserialize_tuple($len, Visitor)
                }
            }
        }
    };
}

byte_id!(
    /// SHA-256 of some bytes, and the address of a blob.
    Digest,
    32
);
byte_id!(
    /// SHA-256 of the ledger's origin; part of everything signed (LEDGER.md section 1).
    ChainId,
    32
);
byte_id!(
    /// SHA-256 of a Job without its signature (LEDGER.md section 2).
    JobId,
    32
);
byte_id!(
    /// SHA-256 of a version of a source without its signature (LEDGER.md section 2, Source).
    SourceId,
    32
);
byte_id!(
    /// SHA-256 of a standing job without its signature (LEDGER.md section 2, StandingJob).
    StandingJobId as OrderId,
    32
);
byte_id!(
    /// SHA-256 of a Study without its signature (LEDGER.md section 2).
    StudyId,
    32
);
byte_id!(
    /// SHA-256 of a Question without its signature (LEDGER.md section 2).
    QuestionId,
    32
);
byte_id!(
    /// X25519 public key to which shares of a private sum are encrypted.
    HpkeKey,
    32
);
byte_id!(
    /// Ed25519 public key of a volunteer node.
    NodeKey,
    32
);
byte_id!(
    /// Ed25519 public key of a submitter or program publisher.
    SubmitterKey,
    32
);
byte_id!(
    /// Ed25519 public key of the leader (coordinator).
    LeaderKey,
    32
);
byte_id!(
    /// Ed25519 public key with which a storage node acknowledges blocks.
    AckKey,
    32
);
byte_id!(
    /// Ed25519 signature. Signatures are never compared, hashed or deduplicated (LEDGER.md section
    /// 1).
    Signature,
    64
);
byte_id!(
    /// Nonce of one assignment of a seat, which identifies the assignment.
    SeatNonce,
    16
);
byte_id!(
    /// Id of a team of volunteers. It is random, and only the team's link has it.
    TeamId,
    16
);
byte_id!(
    /// Secret with which a volunteer links devices to one account. It is random.
    AccountSecret,
    16
);
byte_id!(
    /// Id of an invitation to a private group: the SHA-256 of its secret.
    InvitationId,
    32
);
byte_id!(
    /// Nonce that a joining node must sign.
    ChallengeNonce,
    32
);
byte_id!(
    /// Nonce that makes equal jobs of one submitter different.
    JobNonce,
    16
);
byte_id!(
    /// Nonce of one signed HTTP request.
    RequestNonce,
    16
);
byte_id!(
    /// Seed of a job's `random_get`.
    JobSeed,
    32
);

impl Digest {
    /// 32 zero bytes: "none" where LEDGER.md allows it.
    pub const NONE: Self = Self([0; 32]);

    /// SHA-256 of `bytes`.
    pub fn of(bytes: &[u8]) -> Self {
        Self(Sha256::digest(bytes).into())
    }

    pub fn is_none(&self) -> bool {
        *self == Self::NONE
    }
}

impl ChainId {
    pub fn of_origin(origin: &str) -> Self {
        Self(Sha256::digest(origin.as_bytes()).into())
    }
}

impl LeaderKey {
    /// Default name of this leader's ledger:
    /// `manyhands.local/<first 16 hex of SHA-256(leader_key)>`.
    pub fn default_origin(&self) -> String {
        let hash = Digest::of(&self.0).to_string();
        format!("manyhands.local/{}", hash.get(..16).unwrap_or_default())
    }
}

/// Milliseconds of a day.
pub const DAY_MS: u64 = 24 * 3600 * 1000;
/// An hour, ms.
pub const HOUR_MS: u64 = 3600 * 1000;

/// A point in time, in Unix milliseconds.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(transparent)]
pub struct UnixMs(pub u64);

impl UnixMs {
    /// Adds `ms`, up to the highest possible time.
    #[must_use]
    pub const fn plus(self, ms: u64) -> Self {
        Self(self.0.saturating_add(ms))
    }

    /// Milliseconds since `earlier`, or 0 if `earlier` is later.
    pub const fn since(self, earlier: Self) -> u64 {
        self.0.saturating_sub(earlier.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_hex_in_json_and_bare_bytes_in_frames() {
        let id = RequestNonce([0xab; 16]);
        assert_eq!(
            serde_json::to_string(&id).unwrap(),
            format!("\"{}\"", "ab".repeat(16))
        );
        assert_eq!(postcard::to_vec(&id).unwrap(), vec![0xab; 16]);
        assert_eq!(
            postcard::from_bytes::<RequestNonce>(&[0xab; 16]).unwrap(),
            id
        );
        assert_eq!("AB".repeat(16).parse::<RequestNonce>().unwrap(), id);
    }

    #[test]
    fn a_text_of_the_wrong_length_or_alphabet_is_refused_with_what_was_expected() {
        let error = "xyz".parse::<Digest>().unwrap_err();
        assert_eq!(
            error.to_string(),
            "expected 64 hexadecimal digits for Digest, found \"xyz\""
        );
        assert!("zz".repeat(32).parse::<Digest>().is_err());
    }

    #[test]
    fn the_default_origin_names_the_leader_key() {
        let origin = LeaderKey([7; 32]).default_origin();
        assert!(origin.starts_with("manyhands.local/"));
        assert_eq!(origin.len(), "manyhands.local/".len() + 16);
    }
}
