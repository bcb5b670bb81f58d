//! Scheduler tests: the rules of TRUST.md, one test each, in a small world of simulated nodes.

mod accepting;
mod assignment;
mod capacity;
mod defence;
mod long_tasks;
mod newcomers;
mod preference;
mod priorities;
mod quotas;
mod referee;
mod replay;
mod reputation;
mod restarts;
mod returning;
mod seat_rules;
mod settling;
mod shadows;
mod timeouts;
mod waiting;
mod world;
