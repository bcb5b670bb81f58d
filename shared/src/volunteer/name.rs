//! Names of volunteers, which public jobs show.

use crate::crypto::SecretKey;
use crate::crypto::codec::{Canonical, DecodeError, Reader, put_var8};
use crate::ids::{ChainId, NodeKey, UnixMs};
use crate::job::{SignedError, read_signed, sign_structure, verify_signer};
use serde::{Deserialize, Serialize};

/// Longest name, characters.
pub const MAX_NAME_CHARS: usize = 24;

/// What a node wants to be called (LEDGER.md section 2, Name). The latest one counts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeName {
    pub node_key: NodeKey,
    /// When it was signed.
    pub time_ms: UnixMs,
    /// The name, or empty to have none.
    pub name: String,
}

impl Canonical for NodeName {
    const LABEL: &'static [u8; 16] = b"manyhands/name/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.node_key.0);
        out.extend_from_slice(&self.time_ms.0.to_be_bytes());
        put_var8(out, self.name.as_bytes());
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let name = Self {
            node_key: NodeKey(reader.array("node_key")?),
            time_ms: reader.time("time_ms")?,
            name: reader.text8("name")?,
        };
        name.check()?;
        Ok(name)
    }
}

impl NodeName {
    /// Checks the name. Decoding does this too. Code that encodes a name must call it, because a
    /// longer one cannot be encoded.
    pub fn check(&self) -> Result<(), DecodeError> {
        check_name(&self.name)
    }

    /// Checks the name and returns the bytes of the statement and the signature.
    pub fn sign(&self, chain: ChainId, key: &SecretKey) -> Result<Vec<u8>, DecodeError> {
        self.check()?;
        Ok(sign_structure(self, chain, key))
    }

    /// Reads a statement for ledger `chain` that the node must have signed itself.
    pub fn decode_signed(chain: ChainId, bytes: &[u8]) -> Result<Self, SignedError> {
        let (name, body, signature) = read_signed::<Self>(chain, bytes)?;
        verify_signer(&name.node_key, body, &signature)?;
        Ok(name)
    }
}

/// Checks the name of a volunteer or a team. It may be empty.
pub fn check_name(name: &str) -> Result<(), DecodeError> {
    if name.is_empty() || is_name(name) {
        return Ok(());
    }
    let found: String = name.chars().take(80).collect();
    let rule = "must be 1 to 24 letters, digits, spaces and -_.'’·, with a letter or digit at \
                both ends; a full stop may follow the last one";
    Err(DecodeError::value("name", format!("{found:?}"), rule))
}

/// Whether a text is a name: letters and digits of any script, and a few marks between them. It may
/// end with the full stop of an initial. Phones type `’` for an apostrophe, and Chinese separates
/// the parts of a foreign name with `·`.
fn is_name(text: &str) -> bool {
    let is_letter = |character: char| character.is_alphanumeric() || is_part_of_letter(character);
    let is_allowed = |character| is_letter(character) || " -_.'’·".contains(character);
    text.starts_with(char::is_alphanumeric)
        && text.strip_suffix('.').unwrap_or(text).ends_with(is_letter)
        && text.chars().count() <= MAX_NAME_CHARS
        && text.chars().all(is_allowed)
}

/// Whether a character belongs to the letter before it, and Unicode does not call it alphabetic:
/// accents, and what Indian, Thai, Lao, Burmese and Khmer words are written with.
fn is_part_of_letter(character: char) -> bool {
    match character {
        // In each of these blocks the signs nukta and virama have the same place.
        '\u{900}'..='\u{D7F}' => matches!(u32::from(character) % 0x80, 0x3C | 0x4D),
        '\u{300}'..='\u{36F}'
        | '\u{DCA}'
        | '\u{E47}'..='\u{E4E}'
        | '\u{EC8}'..='\u{ECD}'
        | '\u{1037}'..='\u{103A}'
        | '\u{17C9}'..='\u{17D2}' => true,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CHAIN: ChainId = ChainId([9; 32]);

    fn named(name: &str) -> NodeName {
        NodeName {
            node_key: key().node_key(),
            time_ms: UnixMs(5),
            name: name.into(),
        }
    }

    fn key() -> SecretKey {
        SecretKey::from_seed(&[1; 32])
    }

    #[test]
    fn a_name_has_letters_of_any_script() {
        for name in [
            "",
            "7",
            "Ana-Maria O'Neill Jr",
            "Anna K.",
            "O’Neill",
            "玛丽·居里",
            "众手",
            "Жанна",
            "e\u{301}lodie",
            "विक्रम",
            "แม่",
            &"ä".repeat(24),
        ] {
            let signed = named(name).sign(CHAIN, &key()).unwrap();
            let read = NodeName::decode_signed(CHAIN, &signed);
            assert_eq!(read, Ok(named(name)));
        }
    }

    #[test]
    fn what_hides_or_shouts_is_no_name() {
        for name in [
            " ",
            " Ana",
            "Ana ",
            "-",
            ".ana",
            ".",
            "Ana..",
            "Ana .",
            "Ana·",
            "a\u{200b}b",
            "a\nb",
            "<b>a</b>",
            "a@b",
            "👩",
            "\u{301}a",
            &"a".repeat(25),
            &"a".repeat(300),
        ] {
            let error = named(name).sign(CHAIN, &key()).unwrap_err();
            assert!(error.to_string().starts_with("name is "), "{error}");
        }
    }

    #[test]
    fn only_the_node_itself_names_it() {
        let stranger = SecretKey::from_seed(&[2; 32]);
        let signed = named("Ana").sign(CHAIN, &stranger).unwrap();
        let read = NodeName::decode_signed(CHAIN, &signed);
        assert_eq!(read, Err(SignedError::BadSignature));
        let weak = NodeName {
            node_key: NodeKey([0; 32]),
            ..named("Ana")
        };
        let signed = weak.sign(CHAIN, &key()).unwrap();
        let read = NodeName::decode_signed(CHAIN, &signed);
        assert_eq!(read, Err(SignedError::WeakKey));
    }
}
