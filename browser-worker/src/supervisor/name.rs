//! Gives the node the name that its user wants.

use super::{Fact, Supervisor};
use crate::clock;
use crate::fetch::post_json;
use crate::keys::ProfileKey;
use shared::api::public::NameNode;
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, NodeKey, UnixMs};
use shared::page::volunteer::NameState;
use shared::volunteer::name::NodeName;
use wasm_bindgen_futures::spawn_local;

/// The name that the user gives the node.
#[derive(Debug, Default)]
pub(super) struct Name {
    /// The name, empty to take one back, and what became of it. `None` until the page names the
    /// node.
    wanted: Option<(String, NameState)>,
    /// Whether it was sent over the present connection. It is sent again with each new one, because
    /// a coordinator that was restored from the ledger has forgotten all names.
    is_sent: bool,
    /// Coordinator's clock minus this machine's clock, ms. This machine's may be wrong.
    skew_ms: i64,
}

impl Name {
    pub(super) fn set(&mut self, name: &str) {
        self.wanted = Some((name.trim().to_owned(), NameState::Sending));
        self.is_sent = false;
    }

    /// What became of the name, for the page.
    pub(super) fn state(&self) -> Option<&NameState> {
        self.wanted.as_ref().map(|(_, state)| state)
    }

    /// Takes the coordinator's time.
    pub(super) fn set_time(&mut self, coordinator: UnixMs, here: UnixMs) {
        let skew_ms = i64::try_from(i128::from(coordinator.0) - i128::from(here.0));
        self.skew_ms = skew_ms.unwrap_or(0);
    }

    /// The name to send now, if any. `is_joined`: whether the node has joined.
    fn take_unsent(&mut self, is_joined: bool) -> Option<String> {
        let is_sent = std::mem::replace(&mut self.is_sent, is_joined);
        let wanted = self.wanted.as_ref().filter(|_| is_joined && !is_sent);
        wanted.map(|(name, _)| name.clone())
    }

    /// Takes the answer to a name. Answers to earlier names are ignored.
    pub(super) fn answered(&mut self, name: &str, answer: NameState) {
        if let Some((wanted, state)) = &mut self.wanted
            && *wanted == name
        {
            *state = answer;
        }
    }

    /// Signs and posts the name, once the node has joined and when the name changes.
    pub(super) fn send(
        &mut self,
        supervisor: &Supervisor,
        is_joined: bool,
        key: Option<&ProfileKey>,
        origin: Option<&str>,
    ) {
        let name = self.take_unsent(is_joined);
        let (Some(name), Some(key), Some(origin)) = (name, key, origin) else {
            return;
        };
        let chain = ChainId::of_origin(origin);
        let time_ms = UnixMs(clock::now().0.saturating_add_signed(self.skew_ms));
        let (key, handle) = (key.clone(), supervisor.clone());
        spawn_local(async move {
            let state = post(&key, chain, time_ms, &name).await;
            handle.give(Fact::Named(name, state.unwrap_or_else(NameState::Refused)));
        });
    }
}

/// Signs and posts a name. The error says why that is not possible.
async fn post(
    key: &ProfileKey,
    chain: ChainId,
    time_ms: UnixMs,
    name: &str,
) -> Result<NameState, String> {
    let node_key = NodeKey(key.public);
    let signed = NodeName {
        node_key,
        time_ms,
        name: name.to_owned(),
    };
    signed.check().map_err(|error| error.to_string())?;
    let mut statement = signed.encode(chain);
    let signature = key.sign(statement.clone()).await;
    let signature = signature.map_err(|error| error.to_string())?;
    statement.extend_from_slice(&signature.0);
    let json = serde_json::to_string(&NameNode { statement });
    let json = json.map_err(|error| error.to_string())?;
    let path = format!("{}/nodes/{node_key}/name", shared::api::ROOT);
    Ok(match post_json(&path, &json).await {
        Ok(Ok(())) => NameState::Saved(name.to_owned()),
        Ok(Err(refusal)) => NameState::Refused(refusal),
        Err(_) => NameState::NotSent,
    })
}

#[cfg(test)]
mod tests {
    use super::{Name, NameState};
    use shared::ids::UnixMs;

    #[test]
    fn a_name_is_sent_over_each_connection_and_when_it_changes() {
        let mut name = Name::default();
        assert_eq!(name.take_unsent(true), None);
        name.set(" Ana ");
        assert_eq!(name.take_unsent(false), None);
        assert_eq!(name.take_unsent(true).as_deref(), Some("Ana"));
        assert_eq!(name.take_unsent(true), None);
        name.set("");
        assert_eq!(name.take_unsent(true).as_deref(), Some(""));
        assert_eq!(name.take_unsent(false), None);
        assert_eq!(name.take_unsent(true).as_deref(), Some(""));
    }

    #[test]
    fn only_the_answer_to_the_present_name_counts() {
        let mut name = Name::default();
        assert_eq!(name.state(), None);
        name.set("A\u{200b}");
        name.set("Ana");
        name.answered("A\u{200b}", NameState::Refused("hidden".into()));
        assert_eq!(name.state(), Some(&NameState::Sending));
        let saved = NameState::Saved("Ana".into());
        name.answered("Ana", saved.clone());
        assert_eq!(name.state(), Some(&saved));
        name.set("Ben");
        assert_eq!(name.state(), Some(&NameState::Sending));
    }

    #[test]
    fn names_are_signed_with_the_time_of_the_coordinator() {
        let mut name = Name::default();
        name.set_time(UnixMs(5), UnixMs(7));
        assert_eq!(name.skew_ms, -2);
    }
}
