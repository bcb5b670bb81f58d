//! Reads a stream of server-sent events whose data is JSON.

use serde::de::DeserializeOwned;
use std::time::Duration;

/// An open stream.
#[derive(Debug)]
pub struct EventReader {
    response: reqwest::Response,
    /// What was received and not returned yet.
    text: String,
}

impl EventReader {
    /// Fails unless the server has begun a stream.
    pub fn new(response: reqwest::Response) -> Self {
        assert_eq!(response.status(), 200);
        let text = String::new();
        Self { response, text }
    }

    /// The data of the next event. `None` at the end of the stream.
    pub async fn next<T: DeserializeOwned>(&mut self) -> Option<T> {
        loop {
            while let Some(end) = self.text.find("\n\n") {
                let event: String = self.text.drain(..end + 2).collect();
                if let Some(data) = event.lines().find_map(|line| line.strip_prefix("data:")) {
                    return Some(serde_json::from_str(data).expect("an event has its type"));
                }
            }
            let chunk = tokio::time::timeout(Duration::from_mins(1), self.response.chunk()).await;
            let chunk = chunk.expect("an event comes in time");
            let chunk = chunk.expect("the stream holds")?;
            self.text.push_str(&String::from_utf8_lossy(&chunk));
        }
    }
}
