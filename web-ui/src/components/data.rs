//! Parts of the pages of published data.

pub(crate) mod access;
pub(crate) mod actions;
pub(crate) mod behind;
pub(crate) mod chain;
pub(crate) mod chart;
pub(crate) mod combine;
pub(crate) mod content;
pub(crate) mod copies;
pub(crate) mod destination;
pub(crate) mod facts;
pub(crate) mod followed;
mod pagination;
pub(crate) mod publish;
pub(crate) mod reach;
pub(crate) mod readers;
pub(crate) mod sources;
pub(crate) mod take_down;
pub(crate) mod uses;
pub(crate) mod versions;
pub(crate) mod waiting_requests;
