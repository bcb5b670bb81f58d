//! Tells the coordinator what the node wants to be called at public jobs.

use super::console::Console;
use super::fetch::{FetchError, Fetcher};
use anyhow::Result;
use platform::clock::Clock;
use shared::api::public::NameNode;
use shared::crypto::SecretKey;
use shared::ids::ChainId;
use shared::volunteer::name::NodeName;
use std::time::Duration;

/// Pause before the second attempt. It doubles each time.
const FIRST_WAIT: Duration = Duration::from_millis(200);
const LONGEST_WAIT: Duration = Duration::from_mins(1);

/// A name, and what it takes to send it.
#[derive(Debug)]
pub(super) struct Introduction {
    /// Empty to have none.
    pub(super) name: String,
    pub(super) key: SecretKey,
    pub(super) clock: Clock,
    pub(super) fetcher: Fetcher,
    pub(super) console: Console,
}

impl Introduction {
    /// Sends the name until the coordinator takes or refuses it. Prints what became of it.
    pub(super) async fn send(self, chain: ChainId) {
        let mut wait = FIRST_WAIT;
        while let Err(error) = self.send_once(chain).await {
            match error.downcast_ref::<FetchError>() {
                Some(error) if error.may_pass() => tracing::debug!(%error, "the name waits"),
                known => {
                    let why = match known {
                        Some(FetchError::Refused { detail, .. }) if !detail.is_empty() => {
                            detail.clone()
                        }
                        _ => error.to_string(),
                    };
                    let refused = format!("the coordinator does not take the name: {why}");
                    self.console.warn(&refused);
                    return;
                }
            }
            tokio::time::sleep(wait).await;
            wait = wait.saturating_mul(2).min(LONGEST_WAIT);
        }
        self.console.named(&self.name);
    }

    /// Each attempt is signed with the time, because only a later name replaces another one.
    async fn send_once(&self, chain: ChainId) -> Result<()> {
        let name = NodeName {
            node_key: self.key.node_key(),
            time_ms: self.clock.now(),
            name: self.name.clone(),
        };
        let statement = name.sign(chain, &self.key)?;
        let request = NameNode { statement };
        Ok(self.fetcher.post_name(name.node_key, &request).await?)
    }
}
