//! Pages fetch data; components draw it.

pub(crate) mod admin;
pub(crate) mod certificate;
pub(crate) mod data;
pub(crate) mod downloads;
pub(crate) mod help;
pub(crate) mod home;
pub(crate) mod job;
pub(crate) mod jobs;
pub(crate) mod ledger;
pub(crate) mod me;
pub(crate) mod not_found;
pub(crate) mod programs;
pub(crate) mod project;
pub(crate) mod projects;
pub(crate) mod source;
pub(crate) mod status;
pub(crate) mod storage;
pub(crate) mod studies;
pub(crate) mod study;
pub(crate) mod submit;
pub(crate) mod team;
