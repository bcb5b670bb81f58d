//! Answers a page's requests that need the volunteer's key. The page starts a worker for each.

use super::port::Port;
use super::{key, profile};
use page_protocol::volunteer::{FromSupervisor, IdentityError, IdentityRequest};
use serde::Serialize;

pub(super) async fn answer(port: Port, request: IdentityRequest, temporary_key: Option<String>) {
    let temporary = temporary_key.as_deref();
    let answer = match request {
        IdentityRequest::DescribeKey => json(&key::describe(temporary).await),
        IdentityRequest::LoadKey { file, replaces } => {
            json(&key::import(&port, temporary, &file, replaces).await)
        }
        IdentityRequest::UseEarlierKey(earlier) => json(&key::return_to(&port, earlier).await),
        IdentityRequest::ReadProfile => json(&profile::read(temporary).await),
        IdentityRequest::Choose(choice) => json(&profile::choose(temporary, choice).await),
        IdentityRequest::LinkDevice(secret) => json(&profile::link(temporary, secret).await),
    };
    port.post(&FromSupervisor::Answer(answer));
}

fn json(answer: &Result<impl Serialize, IdentityError>) -> String {
    serde_json::to_string(answer).expect("answers always serialise")
}
