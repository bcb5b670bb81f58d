//! HTTP requests of the demo to the coordinator.

use crate::json;
use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use std::time::Duration;

/// Timeout for connecting, and for each read and write.
const ANSWER_LIMIT: Duration = Duration::from_secs(10);

#[derive(Debug, Clone, Copy)]
pub(super) struct Server(SocketAddr);

impl Server {
    pub(super) fn new(port: u16) -> Self {
        Self(SocketAddr::from((Ipv4Addr::LOCALHOST, port)))
    }

    /// Value for `--listen`.
    pub(super) fn address(&self) -> String {
        self.0.to_string()
    }

    pub(super) fn url(&self) -> String {
        format!("http://{}/", self.0)
    }

    pub(super) fn is_ready(&self) -> bool {
        self.get("/readyz").is_ok()
    }

    /// Number of volunteers that have joined. One that is banned already counts too.
    pub(super) fn known_nodes(&self) -> u64 {
        let nodes = self.json("/api/v1/nodes").unwrap_or_default();
        json::list(&nodes, "/items").map_or(0, |nodes| nodes.len() as u64)
    }

    /// GETs JSON from a path that needs no signature.
    pub(super) fn json(&self, path: &str) -> Result<Value> {
        let body = self.get(path)?;
        serde_json::from_str(&body).with_context(|| format!("{path} is not JSON"))
    }

    /// Uses HTTP/1.0, so that the answer is not chunked and the connection ends after it.
    fn get(&self, path: &str) -> Result<String> {
        let mut stream = TcpStream::connect_timeout(&self.0, ANSWER_LIMIT)?;
        stream.set_read_timeout(Some(ANSWER_LIMIT))?;
        stream.set_write_timeout(Some(ANSWER_LIMIT))?;
        write!(stream, "GET {path} HTTP/1.0\r\nHost: {}\r\n\r\n", self.0)?;
        let mut answer = String::new();
        stream.read_to_string(&mut answer)?;
        let (head, body) = answer
            .split_once("\r\n\r\n")
            .context("the answer has no end of head")?;
        let line = head.lines().next().unwrap_or_default();
        ensure!(
            line.split(' ').nth(1) == Some("200"),
            "{path} was answered with {line}"
        );
        Ok(body.to_owned())
    }
}
