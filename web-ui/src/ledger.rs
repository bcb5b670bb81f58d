//! The ledger, as the pages see it. The submitter worker reads and verifies it, with the rules in
//! `shared`. Workers cannot read localStorage, so this module keeps the pinned policies and the
//! last verified head, and sends them along.

mod alarm;
mod ask;
mod fetch;
mod head_checks;
mod pinned;
mod verification;
mod watch;

pub(crate) use alarm::{AlarmState, LedgerProvider, use_alarm};
pub(crate) use ask::{accept_loss, read_block, read_block_page, read_loss, read_steps};
pub(crate) use fetch::{entry, find};
pub(crate) use head_checks::answer_head_checks;
pub(crate) use pinned::{evidence, policies};
pub(crate) use verification::use_ledger_verification;
pub(crate) use watch::use_head;
