//! The handlers of the page's requests, and the state that they share. Each module handles the
//! requests in the module of the same name in `page_protocol::requests`.

#![expect(clippy::unused_async, reason = "all handlers have the same signature")]

mod account;
mod data;
mod form;
mod job;
mod ledger;
mod policies;
mod projects;
mod sums;
mod tools;

use super::calls::Router;
use super::draft::TabDraft;
use super::pinned::Pinned;
use account::Account;
use data::DataPage;
use form::JobForm;
use job::JobPage;
use std::rc::Rc;
use sums::SumPage;

pub(super) fn router() -> Router {
    let account = Rc::new(Account::default());
    let pinned = Rc::new(Pinned::default());
    let tab = Rc::new(TabDraft::default());
    let job_page = Rc::new(JobPage::new(account.clone(), pinned.clone(), tab.clone()));
    let form = JobForm::new(account.clone(), pinned.clone(), tab, job_page.clone());
    let data_page = DataPage::new(account.clone(), pinned.clone());
    let sum_page = SumPage::new(account.clone(), pinned.clone());

    let mut router = Router::default();
    account::add_handlers(&mut router, &account);
    data::add_handlers(&mut router, &Rc::new(data_page));
    form::add_handlers(&mut router, &Rc::new(form));
    job::add_handlers(&mut router, &job_page);
    ledger::add_handlers(&mut router, &pinned);
    policies::add_handlers(&mut router, &account);
    projects::add_handlers(&mut router, &account);
    sums::add_handlers(&mut router, &Rc::new(sum_page));
    tools::add_handlers(&mut router);
    router
}
