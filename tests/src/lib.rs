//! Shared code of the end-to-end tests: processes, databases and browsers.

pub mod asked;
pub mod bad_ends;
pub mod between;
pub mod browser;
pub mod chaos;
pub mod cluster;
pub mod command_line;
pub mod coordinator_process;
pub mod decided;
mod documented;
pub mod downloads;
pub mod event_reader;
pub mod files;
pub mod gates;
pub mod guest_case;
pub mod guests;
pub mod ledger;
pub mod markers;
pub mod other_servers;
pub mod peer;
pub mod playing_sealer;
pub mod ports;
pub mod postgres;
pub mod programs;
pub mod python_program;
pub mod random_accesses;
pub mod random_modules;
pub mod relay;
pub mod running;
pub mod server;
mod shifted_clock;
pub mod shown_ledger;
mod signal;
pub mod site;
pub mod small_disk;
pub mod spreadsheet;
pub mod storage_nodes;
pub mod temp_dir;
pub mod trace;
pub mod user;
pub mod verifier;
pub mod web_proxy;

use std::ffi::OsString;
use std::path::Path;

const UNPREPARED: &str = "`cargo xtask test --full NAME` prepares what xtask/src/test/suites.rs \
    lists for the folder of a test.";

/// The folder of the workspace.
pub fn workspace() -> &'static Path {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR"));
    tests.parent().expect("the crate lies in the workspace")
}

/// Value of a variable in which `cargo xtask test` names what it has prepared. Fails without it.
pub fn prepared(variable: &str) -> OsString {
    std::env::var_os(variable).unwrap_or_else(|| panic!("{variable} is not set. {UNPREPARED}"))
}

/// Fails if `cargo xtask test` runs this test without having prepared `need` for its suite. So a test
/// in the wrong folder fails even on a machine that has everything installed.
pub(crate) fn require(need: &str) {
    if let Some(needs) = std::env::var_os("MANYHANDS_NEEDS") {
        let is_prepared = needs.to_string_lossy().split(',').any(|one| one == need);
        assert!(is_prepared, "this test needs {need}. {UNPREPARED}");
    }
}

/// Whether a test should try all of its variants. CI runs only the quick ones.
pub fn is_full() -> bool {
    std::env::var_os("MANYHANDS_FULL").is_some()
}

/// Seed of a random test: the same as that of the property tests. Prints it, so a failure shows it.
pub fn seed() -> u64 {
    let seed = std::env::var_os("PROPTEST_RNG_SEED").unwrap_or_else(|| "1".into());
    println!("PROPTEST_RNG_SEED={}", seed.display());
    seed.to_string_lossy()
        .parse()
        .expect("the seed is a number")
}
