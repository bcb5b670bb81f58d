//! Connections to coordinators and storage nodes: addresses, HTTP clients, TLS settings, and errors
//! in plain words.

pub mod address;
pub mod http_client;
pub mod proxy;
pub mod reason;
pub mod tls;
