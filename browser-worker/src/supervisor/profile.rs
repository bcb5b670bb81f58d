//! Tells the coordinator the name and the team that the node's user wants.

use super::{Message, Supervisor};
use crate::clock;
use crate::fetch;
use crate::keys::ProfileKey;
use page_protocol::volunteer::NameState;
use shared::api::public::NameNode;
use shared::api::routes;
use shared::api::teams::JoinTeam;
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, NodeKey, UnixMs};
use shared::volunteer::name::{NodeName, check_name};
use shared::volunteer::team::{Membership, TeamChoice};
use wasm_bindgen_futures::spawn_local;

/// Something that the user wants, and that the node signs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Choice {
    /// Empty to take a name back.
    Name(String),
    Team(TeamChoice),
}

/// The latest choice of one kind.
#[derive(Debug)]
struct Wanted {
    choice: Choice,
    state: NameState,
    /// Whether it was sent over the present connection. It is sent again with each new one, because
    /// a coordinator that was restored from the ledger has forgotten all names and teams.
    is_sent: bool,
    /// Repetitions have the first time, so that they do not undo a later choice of a linked device.
    signed_at: Option<UnixMs>,
}

/// Name and team. Each is `None` until the page says it.
#[derive(Debug, Default)]
pub(super) struct Profile {
    name: Option<Wanted>,
    team: Option<Wanted>,
    /// Coordinator's clock minus this machine's clock, ms. This machine's may be wrong.
    skew_ms: i64,
}

impl Profile {
    fn slot(&mut self, choice: &Choice) -> &mut Option<Wanted> {
        match choice {
            Choice::Name(_) => &mut self.name,
            Choice::Team(_) => &mut self.team,
        }
    }

    pub(super) fn set(&mut self, choice: Choice) {
        let slot = self.slot(&choice);
        *slot = Some(Wanted {
            choice,
            state: NameState::Sending,
            is_sent: false,
            signed_at: None,
        });
    }

    /// Forgets the choices, which were made for another key.
    pub(super) fn forget(&mut self) {
        (self.name, self.team) = (None, None);
    }

    /// What became of the name and of the team, for the page.
    pub(super) fn states(&self) -> [Option<NameState>; 2] {
        [&self.name, &self.team].map(|wanted| wanted.as_ref().map(|wanted| wanted.state.clone()))
    }

    /// Takes the coordinator's time.
    pub(super) fn set_time(&mut self, coordinator: UnixMs, here: UnixMs) {
        let skew_ms = i64::try_from(i128::from(coordinator.0) - i128::from(here.0));
        self.skew_ms = skew_ms.unwrap_or(0);
    }

    /// The choices to send now. `is_joined`: whether the node has joined.
    fn take_unsent(&mut self, is_joined: bool) -> Vec<Choice> {
        let unsent = |wanted: &mut Wanted| {
            let was_sent = std::mem::replace(&mut wanted.is_sent, is_joined);
            (is_joined && !was_sent).then(|| wanted.choice.clone())
        };
        self.name
            .iter_mut()
            .chain(&mut self.team)
            .filter_map(unsent)
            .collect()
    }

    /// Takes the answer to a choice. Answers to earlier or already saved ones are ignored.
    pub(super) fn answered(&mut self, choice: &Choice, answer: NameState) {
        if let Some(wanted) = self.slot(choice)
            && wanted.choice == *choice
            && !matches!(wanted.state, NameState::Saved(_))
        {
            wanted.state = answer;
        }
    }

    /// Signs and posts the choices, once the node has joined and when they change.
    pub(super) fn send(
        &mut self,
        supervisor: &Supervisor,
        is_joined: bool,
        key: Option<&ProfileKey>,
        origin: Option<&str>,
    ) {
        let unsent = self.take_unsent(is_joined);
        let (Some(key), Some(origin)) = (key, origin) else {
            return;
        };
        for choice in unsent {
            let chain = ChainId::of_origin(origin);
            let now = UnixMs(clock::now().0.saturating_add_signed(self.skew_ms));
            let wanted = self.slot(&choice).as_mut();
            let time_ms = wanted.map_or(now, |wanted| *wanted.signed_at.get_or_insert(now));
            let (key, handle) = (key.clone(), supervisor.clone());
            spawn_local(async move {
                let state = post(&key, chain, time_ms, &choice).await;
                handle.send(Message::Answered(
                    choice,
                    state.unwrap_or_else(NameState::Refused),
                ));
            });
        }
    }
}

/// Signs and posts a choice. The error says why that is not possible.
async fn post(
    key: &ProfileKey,
    chain: ChainId,
    time_ms: UnixMs,
    choice: &Choice,
) -> Result<NameState, String> {
    let node_key = NodeKey(key.public);
    let (Choice::Name(name) | Choice::Team(TeamChoice { name, .. })) = choice;
    check_name(name).map_err(|error| error.to_string())?;
    let mut statement = match choice.clone() {
        Choice::Name(name) => NodeName {
            node_key,
            time_ms,
            name,
        }
        .encode(chain),
        Choice::Team(team) => Membership {
            node_key,
            time_ms,
            team,
        }
        .encode(chain),
    };
    let signature = key.sign(statement.clone()).await;
    statement.extend_from_slice(&signature.map_err(|error| error.to_string())?.0);
    let request = match choice {
        Choice::Name(_) => routes::name_node(node_key, &NameNode { statement }).untyped(),
        Choice::Team(_) => routes::join_team(node_key, &JoinTeam { statement }),
    };
    Ok(match fetch::post(request).await {
        Ok(Ok(())) => NameState::Saved(name.clone()),
        Ok(Err(refusal)) => NameState::Refused(refusal),
        Err(_) => NameState::NotSent,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::TeamId;

    fn name(name: &str) -> Choice {
        Choice::Name(name.into())
    }

    #[test]
    fn a_choice_is_sent_over_each_connection_and_when_it_changes() {
        let team = Choice::Team(TeamChoice {
            id: TeamId([1; 16]),
            name: "7b".into(),
            is_ranked: false,
            is_public: false,
        });
        let mut profile = Profile::default();
        assert_eq!(profile.take_unsent(true), []);
        profile.set(name("Ana"));
        assert_eq!(profile.take_unsent(false), []);
        assert_eq!(profile.take_unsent(true), [name("Ana")]);
        assert_eq!(profile.take_unsent(true), []);
        profile.set(team.clone());
        assert_eq!(profile.take_unsent(true), std::slice::from_ref(&team));
        profile.set(name(""));
        assert_eq!(profile.take_unsent(true), [name("")]);
        assert_eq!(profile.take_unsent(false), []);
        assert_eq!(profile.take_unsent(true), [name(""), team]);
    }

    #[test]
    fn only_the_answer_to_the_present_name_counts() {
        let mut profile = Profile::default();
        assert_eq!(profile.states(), [None, None]);
        profile.set(name("A\u{200b}"));
        profile.set(name("Ana"));
        profile.answered(&name("A\u{200b}"), NameState::Refused("hidden".into()));
        assert_eq!(profile.states(), [Some(NameState::Sending), None]);
        let saved = NameState::Saved("Ana".into());
        profile.answered(&name("Ana"), saved.clone());
        profile.answered(&name("Ana"), NameState::Refused("outdated".into()));
        assert_eq!(profile.states(), [Some(saved), None]);
        profile.set(name("Ben"));
        assert_eq!(profile.states(), [Some(NameState::Sending), None]);
    }

    #[test]
    fn choices_are_signed_with_the_time_of_the_coordinator() {
        let mut profile = Profile::default();
        profile.set_time(UnixMs(5), UnixMs(7));
        assert_eq!(profile.skew_ms, -2);
    }
}
