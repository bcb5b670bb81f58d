//! Signs and sends the requests of a project's owner.

use super::account::Account;
use crate::submitter::port::Port;
use page_protocol::submit::{FromSubmitter, PageError, ProjectRequest};
use page_protocol::wire;
use shared::api::nodes::ProjectRisk;
use shared::api::projects::ChangeProject;

pub(super) async fn answer(port: &Port, account: &Account, number: u32, request: &[u8]) {
    let answer = match wire::from_bytes::<ProjectRequest>(request) {
        Some(ProjectRequest::Change(name, body)) => {
            wire::to_bytes(&change(account, &name, &body).await)
        }
        Some(ProjectRequest::Risk(name)) => wire::to_bytes(&risk(account, &name).await),
        None => return,
    };
    port.post(&FromSubmitter::Project { number, answer });
}

async fn change(account: &Account, name: &str, body: &ChangeProject) -> Result<(), PageError> {
    account.make_key().await?;
    Ok(account.api().await?.change_project(name, body).await?)
}

async fn risk(account: &Account, name: &str) -> Result<ProjectRisk, PageError> {
    Ok(account.api().await?.project_risk(name).await?)
}
