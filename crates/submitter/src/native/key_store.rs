//! The submitter's key file. It is made at first use, and only its owner can read it.

use crate::error::ClientError;
use platform::entropy::random_bytes;
use platform::private_file;
use shared::crypto::SecretKey;
use shared::crypto::key_file::{self, KeyRole};
use std::path::Path;

/// Reads a submitter key. Fails if the file holds a key of another role.
pub fn read(path: &Path) -> Result<SecretKey, ClientError> {
    let text = std::fs::read_to_string(path).map_err(|error| ClientError::file(path, error))?;
    parse(path, &text)
}

fn parse(path: &Path, text: &str) -> Result<SecretKey, ClientError> {
    let (role, key) = key_file::read(text).map_err(|error| ClientError::file(path, error))?;
    match role {
        KeyRole::Submitter => Ok(key),
        other => {
            let reason = format!("this is a {other:?} key; a submitter key is needed here");
            Err(ClientError::file(path, reason))
        }
    }
}

/// Reads the submitter key, or makes one. Returns whether it is new.
pub fn read_or_make(path: &Path) -> Result<(SecretKey, bool), ClientError> {
    if path.exists() {
        return read(path).map(|key| (key, false));
    }
    let key = SecretKey::from_seed(&random_bytes());
    if store_new(path, &key)? {
        return Ok((key, true));
    }
    // Another process made a key in the meantime. That one counts.
    read(path).map(|key| (key, false))
}

/// Writes a key file. Returns `false` and changes nothing if the file exists.
pub fn store_new(path: &Path, key: &SecretKey) -> Result<bool, ClientError> {
    let text = key_file::write(KeyRole::Submitter, key);
    private_file::create(path, text.as_bytes()).map_err(|error| ClientError::file(path, error))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_made_once_and_then_read_back() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("key");
        let (made, is_new) = read_or_make(&path).unwrap();
        assert!(is_new);
        let (read_back, is_new) = read_or_make(&path).unwrap();
        assert!(!is_new);
        assert_eq!(made.seed(), read_back.seed());
        std::fs::write(&path, key_file::write(KeyRole::Node, &made)).unwrap();
        assert!(read(&path).unwrap_err().to_string().contains("submitter"));
    }
}
