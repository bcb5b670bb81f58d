//! Files that usually hold passwords or keys. They get into an input unnoticed, with their folder.

/// Names in lower case.
const NAMES: &[&str] = &[
    ".envrc",
    ".git-credentials",
    ".htpasswd",
    ".netrc",
    ".npmrc",
    ".pgpass",
    ".pypirc",
    "credentials",
    "credentials.json",
    "id_dsa",
    "id_ecdsa",
    "id_ed25519",
    "id_rsa",
];
const ENDINGS: &[&str] = &[
    ".env", ".jks", ".kdbx", ".key", ".p12", ".pem", ".pfx", ".ppk", ".token",
];
/// Parts of private keys in PEM and OpenPGP form, and of our own key files.
const MARKS: [&str; 3] = [
    "PRIVATE KEY-----",
    "PRIVATE KEY BLOCK-----",
    "\"manyhands_key\"",
];
/// The marks are looked for in this many bytes.
const HEAD_BYTES: usize = 1024;

/// Whether the last part of this path is a usual name of such a file.
pub fn has_secret_name(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path).to_ascii_lowercase();
    NAMES.contains(&name.as_str())
        || name.starts_with(".env.")
        || ENDINGS.iter().any(|ending| name.ends_with(ending))
}

/// Whether a file that begins with `head` is a private key.
pub fn is_key(head: &[u8]) -> bool {
    let text = String::from_utf8_lossy(head.get(..HEAD_BYTES).unwrap_or(head));
    MARKS.iter().any(|mark| text.contains(mark))
}
