//! Admin routes (`admin/*`): by token only. Every change is written to the audit log.

pub(super) mod audit;
pub(super) mod health;
pub(super) mod hiding;
pub(super) mod keys;
pub(super) mod nodes;
pub(super) mod room;
pub(super) mod stolen_keys;
pub(super) mod storage;
pub(super) mod tokens;
