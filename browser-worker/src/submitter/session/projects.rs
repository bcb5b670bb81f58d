//! Signs and sends the requests of a project's owner.

use super::account::Account;
use crate::submitter::calls::{Answer, Router};
use page_protocol::requests::projects::{GetProjectRisk, UpdateProject};
use std::rc::Rc;

pub(super) fn add_handlers(router: &mut Router, account: &Rc<Account>) {
    router.on(account, update);
    router.on(account, get_risk);
}

async fn update(account: &Account, request: UpdateProject) -> Answer<UpdateProject> {
    account.make_key().await?;
    let api = account.api().await?;
    Ok(api.change_project(&request.name, &request.change).await?)
}

async fn get_risk(account: &Account, request: GetProjectRisk) -> Answer<GetProjectRisk> {
    Ok(account.api().await?.project_risk(&request.name).await?)
}
