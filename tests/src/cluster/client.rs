//! Requests to the servers of a cluster's ledger, with any credentials.

use super::Cluster;
use crate::asked::{Ask, Who};
use platform::clock::Clock;
use platform::entropy::random_bytes;
use reqwest::Method;
use reqwest::header::HeaderMap;
use shared::crypto::{SecretKey, key_file};
use shared::ids::{ChainId, RequestNonce};
use std::net::SocketAddr;
use std::path::Path;

/// Sends requests to the coordinator and to storage nodes.
#[derive(Debug, Clone)]
pub struct LedgerClient {
    http: reqwest::Client,
    /// The ledger for which requests are signed.
    pub chain: ChainId,
}

impl LedgerClient {
    /// Begins a request to one of the servers.
    pub fn ask(&self, server: SocketAddr, who: &Who, method: Method, target: &str) -> Ask {
        Ask {
            http: self.http.clone(),
            url: format!("http://{server}"),
            chain: self.chain,
            who: who.clone(),
            time: Clock::System.now(),
            nonce: RequestNonce(random_bytes()),
            method,
            target: target.to_owned(),
            headers: HeaderMap::new(),
            body: Vec::new(),
            signed_body: None,
            states_digest: true,
        }
    }
}

impl Cluster {
    /// A client for all servers of the ledger.
    pub fn client(&self) -> LedgerClient {
        platform::remote::tls::install_provider();
        LedgerClient {
            http: reqwest::Client::new(),
            chain: self.status().expect("the coordinator answers").chain_id,
        }
    }

    /// The submitter's secret key. The first command that signs something has made it.
    pub fn submitter(&self) -> SecretKey {
        read_key(&self.user.data().join("submitter.key"))
    }

    /// The secret key with which the coordinator signs requests to storage nodes.
    pub fn leader(&self) -> SecretKey {
        read_key(&self.coordinator.directory().join("keys/leader.key"))
    }
}

fn read_key(file: &Path) -> SecretKey {
    let text = std::fs::read_to_string(file).expect("the key file is there");
    key_file::read(&text).expect("it is a key file").1
}
