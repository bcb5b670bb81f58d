//! The coordinator: assigns tasks, tallies votes, seals the ledger, serves the API.

pub mod app;
mod background;
pub mod backup;
pub mod http;
pub mod hub;
pub mod referee;
pub mod sealer;
pub mod space;
mod standing_jobs;
pub mod store;

pub use scheduler;
