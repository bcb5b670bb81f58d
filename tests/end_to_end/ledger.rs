//! Tests of the ledger with real processes: a coordinator, volunteers, storage nodes.

mod access;
mod bundles;
mod certificates;
mod clock;
mod damage;
mod data_user;
mod ended_standing_jobs;
mod expired;
mod full_disk;
mod health;
mod older_storage;
mod policy;
mod quorum;
mod recovery;
mod refused;
mod replicated;
mod restoring;
mod source_copies;
mod source_recovery;
mod steps;
mod takeover;
mod tools;
