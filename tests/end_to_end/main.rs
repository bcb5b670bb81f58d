//! End-to-end tests with real processes, databases and browsers. They are one program, because
//! linking each test binary takes long.
//!
//! A test's folder decides its suite and its prerequisites: see `xtask/src/test/suites.rs`.

// Clippy lets tests unwrap and index, and takes for a test what stands below `cfg(test)`.
#[cfg(test)]
mod browser;
#[cfg(test)]
mod cli;
#[cfg(test)]
mod cluster;
#[cfg(test)]
mod guests;
#[cfg(test)]
mod http;
#[cfg(test)]
mod jobs;
#[cfg(test)]
mod ledger;
#[cfg(test)]
mod node_client;
#[cfg(test)]
mod operations;
#[cfg(test)]
mod programs;
#[cfg(test)]
mod python;
#[cfg(test)]
mod released;
#[cfg(test)]
mod store;
#[cfg(test)]
mod sums;
#[cfg(test)]
mod systems;
#[cfg(test)]
mod tools;
