//! Scheduler tests: the rules of TRUST.md, one test each, in a small world of simulated nodes.

mod accepting;
mod assignment;
mod capacity;
mod checks;
mod defence;
mod disputes;
mod hostile_policies;
mod long_tasks;
mod lots;
mod newcomers;
mod policy_programs;
mod preference;
mod priorities;
mod quotas;
mod referee;
mod replay;
mod reputation;
mod restarts;
mod returning;
mod revocation;
mod room;
mod seat_rules;
mod settling;
mod timeouts;
mod waiting;
mod world;
