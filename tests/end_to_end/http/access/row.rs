//! One request to a route, and the callers that get an answer. They follow from the route's row in
//! `shared::api::routes`, and from the state of what is asked for.

use super::world::{Caller, KEYS, LINKS, World};
use serde::Serialize;
use serde_json::Value;
use shared::api::routes::{self, Route, Who};
use shared::api::tokens::Scope;
use std::fmt::Display;

/// Callers who get in only where the owner has chosen so.
pub(super) const GUESTS: [Who; 3] = [Who::Visitor, Who::Link, Who::Reader];

pub(super) struct Row {
    pub(super) route: &'static Route,
    /// What the request is about, for messages.
    pub(super) state: String,
    pub(super) target: String,
    /// JSON. A text is sent as bytes.
    pub(super) body: Value,
    /// Whether the body and the request must be signed by the same key.
    pub(super) is_signed: bool,
    /// Whether the request acts in the owner's name, whoever sends it.
    pub(super) is_for_owner: bool,
    pub(super) allowed: Vec<Caller>,
    /// The route's guests that the owner has let in.
    pub(super) guests: Vec<Who>,
    /// Errors that these callers may get, which have nothing to do with who they are.
    pub(super) otherwise: &'static [u16],
}

impl Row {
    /// `name` is a method and a path, as in the table.
    pub(super) fn new(world: &World, name: &str, state: &str) -> Self {
        let route = routes::all().find(|route| name_of(route) == name);
        let route = route.unwrap_or_else(|| panic!("{name} is not in the table of routes"));

        let mut allowed = Vec::new();
        for who in route.callers {
            if *who == Who::Anyone {
                allowed.extend(world.callers.keys());
            } else if !GUESTS.contains(who) {
                allowed.extend(callers(*who));
            }
        }

        // These tokens own nothing. They can only hand in what a key has signed or will sign.
        let couriers = [Scope::JobsWrite, Scope::ProgramsWrite].map(Who::Token);
        let takes_couriers = couriers.iter().any(|who| route.callers.contains(who));

        Self {
            route,
            state: state.to_owned(),
            target: route.full_path(),
            body: Value::Null,
            is_signed: false,
            is_for_owner: takes_couriers && route.method != "GET",
            allowed,
            guests: Vec::new(),
            otherwise: &[],
        }
    }

    /// Fills in the next parameter of the path.
    pub(super) fn of(&mut self, value: impl Display) -> &mut Self {
        let open = self.target.find('{').unwrap();
        let close = self.target.find('}').unwrap();
        self.target.replace_range(open..=close, &value.to_string());
        self
    }

    pub(super) fn query(&mut self, query: &str) -> &mut Self {
        self.target = format!("{}?{query}", self.target);
        self
    }

    pub(super) fn body(&mut self, body: impl Serialize) -> &mut Self {
        self.body = serde_json::to_value(body).unwrap();
        self
    }

    /// A body with the owner's signature, which no other key may send.
    pub(super) fn signed(&mut self, body: impl Serialize) -> &mut Self {
        self.is_signed = true;
        self.except(&[Caller::OtherKey]).body(body)
    }

    /// A body without the owner's signature, with which an admin acts in their own name. This is
    /// the only kind that is accepted although the owner's key was stolen.
    pub(super) fn unsigned(&mut self, body: impl Serialize) -> &mut Self {
        self.is_for_owner = false;
        self.body(body)
    }

    /// The owner has let these guests in. Those that the route does not name stay out.
    pub(super) fn shown_to(&mut self, guests: &[Who]) -> &mut Self {
        for who in guests.iter().filter(|who| self.route.callers.contains(who)) {
            self.guests.push(*who);
            self.allowed.extend(callers(*who));
        }
        self
    }

    pub(super) fn except(&mut self, refused: &[Caller]) -> &mut Self {
        self.allowed.retain(|caller| !refused.contains(caller));
        self
    }

    /// Of the route's callers, only these may send this request.
    pub(super) fn only(&mut self, accepted: &[Caller]) -> &mut Self {
        self.allowed.retain(|caller| accepted.contains(caller));
        self
    }

    pub(super) fn or(&mut self, statuses: &'static [u16]) {
        self.otherwise = statuses;
    }
}

pub(super) fn name_of(route: &Route) -> String {
    format!("{} {}", route.method, route.path)
}

/// The callers of the world that are of this kind.
pub(super) fn callers(who: Who) -> Vec<Caller> {
    match who {
        Who::Anonymous => vec![Caller::Nobody],
        Who::Visitor => [KEYS, LINKS, &[Caller::Nobody]].concat(),
        Who::Key => KEYS.to_vec(),
        Who::Poster => vec![Caller::Owner, Caller::OtherKey],
        Who::Owner => vec![Caller::Owner],
        Who::Reader | Who::Admitted => vec![Caller::Reader],
        Who::Link => vec![Caller::Link, Caller::InputsLink],
        Who::Token(Scope::JobsRead) => vec![Caller::JobsRead, Caller::Admin],
        Who::Token(Scope::JobsWrite) => vec![Caller::JobsWrite, Caller::Admin],
        Who::Token(Scope::ProgramsWrite) => vec![Caller::ProgramsWrite, Caller::Admin],
        Who::Token(Scope::NodesWrite) => vec![Caller::NodesWrite, Caller::Admin],
        Who::Token(Scope::MetricsRead) => vec![Caller::MetricsRead, Caller::Admin],
        Who::Token(Scope::Admin | Scope::Unknown) => vec![Caller::Admin],
        // `Row::new` admits everybody for the first. The world's requests have no origin and come
        // through a proxy, and its volunteer has no task.
        Who::Anyone | Who::AllowedOrigin | Who::ThisMachine | Who::Volunteer => Vec::new(),
    }
}
