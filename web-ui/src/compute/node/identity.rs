//! Sends the user's name and team to the server, and follows changes of the key in all tabs.

use super::{Inner, Node};
use crate::compute::identity::{Choices, Delivery, ask};
use crate::compute::{NodeLocation, View, memory};
use page_protocol::volunteer::{
    ChannelMessage, Choice, History, IdentityError, IdentityRequest, Obstacle,
};
use shared::ids::NodeKey;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;

impl Node {
    pub(super) fn choose(&self, choice: Choice) {
        let (has_joined, must_wait) = {
            let view = &self.0.borrow().view;
            let is_joining = view.location != NodeLocation::NotRunning && !view.has_joined();
            (view.has_joined(), view.key().is_none() || is_joining)
        };
        if must_wait {
            return self.keep_until_joined(choice);
        }

        self.set_delivery(choice.clone(), Delivery::Sending);
        let node = self.clone();
        spawn_local(async move {
            let answer = ask(IdentityRequest::Choose(choice.clone())).await;
            node.handle_answer(choice, answer, has_joined);
        });
    }

    /// `had_joined`: whether the node had joined when the choice was sent.
    fn handle_answer(
        &self,
        choice: Choice,
        answer: Result<NodeKey, IdentityError>,
        had_joined: bool,
    ) {
        match answer {
            Ok(key) => {
                self.0.borrow_mut().forget_waiting(&choice);
                self.0.borrow_mut().choices(&choice).sent = Some((choice.clone(), Delivery::Saved));
                self.announce_identity(key);
            }
            Err(error) if error.obstacle == Obstacle::NotJoined && !had_joined => {
                self.keep_until_joined(choice);
            }
            Err(error) => {
                if error.obstacle == Obstacle::Refused {
                    self.0.borrow_mut().forget_waiting(&choice);
                }
                self.set_delivery(choice, Delivery::Failed(error));
            }
        }
    }

    fn set_delivery(&self, choice: Choice, delivery: Delivery) {
        let mut inner = self.0.borrow_mut();
        let choices = inner.choices(&choice);
        choices.sent = Some((choice, delivery));
        drop(inner);
        self.report();
    }

    fn keep_until_joined(&self, choice: Choice) {
        memory::save_waiting(&choice);
        let mut inner = self.0.borrow_mut();
        let choices = inner.choices(&choice);
        choices.sent = None;
        choices.waiting = Some(choice);
        drop(inner);

        self.report();
        self.send_waiting();
    }

    /// Sends the choices that have waited for this tab's node to join. After a failure, the next
    /// Start tries again.
    pub(super) fn send_waiting(&self) {
        let view = self.0.borrow().view.clone();
        if view.location != NodeLocation::ThisTab || !view.has_joined() {
            return;
        }
        for choices in [view.name, view.team] {
            if let (Some(choice), None) = (choices.waiting, choices.sent) {
                self.choose(choice);
            }
        }
    }

    pub(super) fn forget_waiting_team(&self) {
        let waiting = self.0.borrow().view.team.waiting.clone();
        if let Some(team) = waiting {
            self.0.borrow_mut().forget_waiting(&team);
            self.report();
        }
    }

    /// The user has switched to this key. Choices for the previous one must not overwrite its own.
    pub(super) fn replace_key(&self, key: NodeKey) {
        if self.0.borrow().view.key() != Some(key) {
            memory::forget_choices();
            let view = &mut self.0.borrow_mut().view;
            (view.name, view.team) = Default::default();
        }
        self.announce_identity(key);
        self.ask_to_persist();
    }

    /// Has all tabs show this key, and read its profile again.
    pub(super) fn announce_identity(&self, key: NodeKey) {
        let history = memory::switch_history(&self.0.borrow().view.history, key);
        self.post(&ChannelMessage::IdentityChanged(key));
        self.show_identity(history);
    }

    /// Another tab has announced the key. Its history may still be on the way through the storage.
    pub(super) fn follow_identity(&self, key: NodeKey) {
        self.0.borrow_mut().forget_deliveries();
        let mut history = memory::history();
        if history.node_key != Some(key) {
            history = History {
                node_key: Some(key),
                ..History::default()
            };
        }
        self.show_identity(history);
    }

    fn show_identity(&self, history: History) {
        let mut inner = self.0.borrow_mut();
        let last_key = inner.view.snapshot.node_key;
        let is_other_key = last_key.is_some() && last_key != history.node_key;
        inner.view.history = Rc::new(history);
        inner.view.identity_changes = inner.view.identity_changes.wrapping_add(1);

        // The counts of the last session belong to the previous key.
        if is_other_key && inner.supervisor.is_none() {
            inner.own = None;
            inner.view.snapshot = View::first_snapshot();
        }
        drop(inner);

        if is_other_key {
            self.restart();
        }
        self.report();
    }
}

impl Inner {
    const fn choices(&mut self, of_kind: &Choice) -> &mut Choices {
        match of_kind {
            Choice::Name(_) => &mut self.view.name,
            Choice::Team(_) => &mut self.view.team,
        }
    }

    fn forget_waiting(&mut self, of_kind: &Choice) {
        memory::forget_waiting(of_kind);
        self.choices(of_kind).waiting = None;
    }

    /// Forgets answers that are out of date.
    pub(super) fn forget_deliveries(&mut self) {
        for choices in [&mut self.view.name, &mut self.view.team] {
            if !choices.is_sending() {
                choices.sent = None;
            }
        }
    }
}
