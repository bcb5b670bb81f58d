//! Tests of the store, each on SQLite and on PostgreSQL.

mod access;
mod blobs;
mod cleaning;
mod clock;
mod commits;
mod doubts;
mod fixture;
mod helpers;
mod hours;
mod invitations;
mod jobs;
mod leases;
mod ledger;
mod long_tasks;
mod nodes;
mod opening;
mod postgres;
mod programs;
mod reuse;
mod rulings;
mod sharing;
mod sources;
mod standing_jobs;
