//! Blobs by their SHA-256 (`PUT`, `HEAD` and `GET blobs/{sha256}`).

pub(super) mod access;
pub(super) mod get;
pub(super) mod put;
