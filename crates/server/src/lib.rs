//! What coordinators and storage nodes need to serve HTTP: listening, TLS, problems, limits,
//! metrics, and the store for blobs.

pub mod blob_store;
pub mod compaction;
pub mod content_coding;
pub mod database;
pub mod disk;
pub mod download;
pub mod etag;
pub mod file_limit;
pub mod forwarded;
pub mod framing;
pub mod hosts;
pub mod listener;
pub mod migrations;
pub mod nonces;
pub mod outage;
pub mod preview;
pub mod problem;
pub mod prometheus;
pub mod query;
pub mod rate;
pub mod request_body;
pub mod retention;
pub mod signatures;
pub mod slots;
pub mod sql_names;
pub mod trusted_proxy;
