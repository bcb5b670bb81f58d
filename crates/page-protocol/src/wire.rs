//! Encoding of the messages between a page and its submitter worker: postcard, because code that
//! reads them as JSON would be a fifth of the pages. Both ends come from one build.

use serde::Serialize;
use serde::de::DeserializeOwned;

/// Encodes a message.
pub fn to_bytes<T: Serialize>(message: &T) -> Vec<u8> {
    postcard::to_vec(message).expect("messages have no type that cannot serialise")
}

/// Decodes a message. `None` if the bytes are none, or if some are left over.
pub fn from_bytes<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    postcard::from_bytes_exact(bytes).ok()
}

#[cfg(test)]
mod tests;
