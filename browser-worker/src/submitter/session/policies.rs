//! Answers the requests of any page about selection policies that are programs.

use super::account::Account;
use crate::submitter::api::connect;
use crate::submitter::policy;
use crate::submitter::port::Port;
use crate::transport::FetchTransport;
use page_protocol::submit::{
    CheckedPolicy, FromSubmitter, PageError, PolicyFacts, PolicyLine, PolicyRequest, PolicySource,
};
use page_protocol::wire;
use shared::job::PolicyProgram;

pub(super) async fn answer(port: &Port, account: &Account, number: u32, request: &[u8]) {
    let answer = match wire::from_bytes::<PolicyRequest>(request) {
        Some(PolicyRequest::List) => wire::to_bytes(&list(account).await),
        Some(PolicyRequest::Show { name, program }) => wire::to_bytes(&show(name, program).await),
        Some(PolicyRequest::Check(source)) => wire::to_bytes(&check(account, source).await),
        None => return,
    };
    port.post(&FromSubmitter::Policy { number, answer });
}

async fn list(account: &Account) -> Result<Vec<PolicyLine>, PageError> {
    let api = account.api().await?;
    policy::list(&api).await
}

/// Policies are public, so this works even if the browser's key cannot be read.
async fn show(name: Option<String>, program: PolicyProgram) -> Result<PolicyFacts, PageError> {
    let api = connect(FetchTransport::of_visitor(None)).await?;
    policy::show(&api, name, program).await
}

async fn check(account: &Account, source: PolicySource) -> Result<CheckedPolicy, PageError> {
    account.make_key().await?;
    let api = account.api().await?;
    policy::check(&api, source).await
}
