//! Requests about selection policies that are programs.

use super::account::Account;
use crate::submitter::api::connect;
use crate::submitter::calls::{Answer, Router};
use crate::submitter::policy;
use crate::transport::FetchTransport;
use page_protocol::requests::policies::{CheckPolicy, ListPolicies, ShowPolicy};
use std::rc::Rc;

pub(super) fn add_handlers(router: &mut Router, account: &Rc<Account>) {
    router.on(account, list);
    router.on_stateless(show);
    router.on(account, check);
}

async fn list(account: &Account, _: ListPolicies) -> Answer<ListPolicies> {
    let api = account.api().await?;
    policy::list(&api).await
}

/// Policies are public, so this works even if the browser's key cannot be read.
async fn show(ShowPolicy { name, program }: ShowPolicy) -> Answer<ShowPolicy> {
    let api = connect(FetchTransport::of_visitor(None)).await?;
    policy::show(&api, name, program).await
}

async fn check(account: &Account, CheckPolicy(source): CheckPolicy) -> Answer<CheckPolicy> {
    account.make_key().await?;
    let api = account.api().await?;
    policy::check(&api, source).await
}
