//! Recognises private keys. Certificates and public keys come in the same containers, and do not
//! count.

use shared::crypto::key_file;

/// The ends of the first line of a private key in PEM (RFC 7468) and in OpenPGP (RFC 9580, 6.2).
const LABELS: [&str; 2] = ["PRIVATE KEY-----", "PRIVATE KEY BLOCK-----"];
/// The key must begin within so many bytes after its label, because headers may come first.
const MOST_HEADER_BYTES: usize = 300;
/// PEM and OpenSSH write at least this much Base64 on a full line.
const LINE_CHARS: usize = 64;

/// The start of the OIDs of `keyBag` and `pkcs8ShroudedKeyBag` (RFC 7292, 4.2), as DER.
const BAG_OID: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x0c\x0a\x01";
/// The OID of the algorithm that protects private keys in a Java key store, as DER.
const JAVA_KEY_OID: &[u8] = b"\x2b\x06\x01\x04\x01\x2a\x02\x11\x01\x01";
const JAVA_STORE: &[u8] = b"\xfe\xed\xfe\xed";
const KEEPASS: &[u8] = b"\x03\xd9\xa2\x9a";
const GIT_CRYPT: &[u8] = b"\0GITCRYPTKEY";

/// Whether a text has a private key. Code and manuals that only mention a label have none.
pub(super) fn is_in_text(text: &str) -> bool {
    let has_body = |label| {
        let mut labels = text.match_indices(label);
        labels.any(|(at, _)| begins_with_key(text.as_bytes().get(at..).unwrap_or_default()))
    };
    LABELS.into_iter().any(has_body)
        || text.starts_with("PuTTY-User-Key-File-")
        || text.lines().any(is_age_key)
        || key_file::role(text).is_ok()
}

/// The key may be inside a string, with `\n` for its line ends, as in a Google service account.
fn begins_with_key(text: &[u8]) -> bool {
    let start = text.get(..MOST_HEADER_BYTES + LINE_CHARS).unwrap_or(text);
    let mut runs = start.split(|byte| !byte.is_ascii_alphanumeric() && !b"+/".contains(byte));
    // A row of X stands for a key in manuals.
    runs.any(|run| run.len() >= LINE_CHARS && run.iter().any(u8::is_ascii_digit))
}

fn is_age_key(line: &str) -> bool {
    line.starts_with("AGE-SECRET-KEY-1") && line.len() == 74
}

/// `ending` is that of the file's name.
pub(super) fn is_binary_key(ending: &str, head: &[u8]) -> bool {
    let has = |part: &[u8]| head.windows(part.len()).any(|bytes| bytes == part);
    if head.starts_with(KEEPASS) || head.starts_with(GIT_CRYPT) {
        return true;
    }
    if head.starts_with(JAVA_STORE) {
        return has(JAVA_KEY_OID);
    }

    match ending {
        "jks" | "keystore" | "p12" | "pfx" => {
            has(&[BAG_OID, &[1]].concat()) || has(&[BAG_OID, &[2]].concat())
        }
        "der" | "p8" | "pk8" => is_der_key(head),
        "key" => is_der_key(head) || is_raw_key(head),
        _ => false,
    }
}

/// A private key is a SEQUENCE that begins with the version 0 or 1 (RFC 5958, 8017 and 5915). A
/// certificate or a public key begins with another SEQUENCE, or with a modulus.
fn is_der_key(head: &[u8]) -> bool {
    let ([0x30, 0x82, _, _, content @ ..]
    | [0x30, 0x81, _, content @ ..]
    | [0x30, _, content @ ..]) = head
    else {
        return false;
    };
    matches!(content, [0x02, 0x01, 0 | 1, ..])
}

/// Random bytes, as many as a symmetric key has.
fn is_raw_key(head: &[u8]) -> bool {
    [16, 24, 32, 64].contains(&head.len()) && str::from_utf8(head).is_err()
}
