//! The programs that run functions in Python: `python`, and one for each set of native packages.
//! They are linked from Pyodide's modules on the user's machine (docs/adr/0024).

mod archive;
mod bytecode;
mod cache;
pub mod choice;
pub mod imports;
mod installations;
mod installer;
pub mod linking;
pub mod local;
mod lock;
mod package_files;
pub mod package_set;
pub mod packages;
pub mod release;
mod requirement_list;
mod resolver;
mod size;
pub mod snapshot;
pub mod sources;
mod specifiers;
mod stage;

use shared::program::manifest::Manifest;
use shared::program::{PYTHON, PYTHON_NUMPY, is_python};
use terminal::console::Console;

/// Earlier versions that still run here, each with what its warning says.
const OUTDATED: [(&str, &str); 3] = [
    (
        "1.0.0",
        "is slower, reads no tables and misses some mistakes",
    ),
    (
        "1.3.0",
        "can cut values, lose seeds and repeat random numbers, and its numpy misses LinAlgError",
    ),
    (
        "2.0.0",
        "gives all calls the same seed if they take it from the clock, and cannot import requests",
    ),
];

/// The command that publishes the program `name`.
pub fn command(name: &str) -> &'static str {
    match name {
        PYTHON => "manyhands program add-python",
        PYTHON_NUMPY => "manyhands program add-python --numpy",
        _ => "manyhands program add-python --with PACKAGE",
    }
}

/// What is wrong with an earlier version. `None` for any other.
fn faults_of(manifest: &Manifest) -> Option<&'static str> {
    let mut outdated = OUTDATED.into_iter();
    outdated.find_map(|(version, faults)| (manifest.version == version).then_some(faults))
}

/// An upgrade of manyhands does not replace the program, so its users must hear of a newer one.
pub fn warn_if_outdated(manifest: &Manifest, console: &Console) {
    if let Some(faults) = faults_of(manifest).filter(|_| is_python(&manifest.name)) {
        let (name, version) = (&manifest.name, &manifest.version);
        console.say(&format!(
            "Warning: {name}@{version} {faults}. Its publisher gets the newest version with: \
             {} (with --local for this machine only)",
            command(name)
        ));
    }
}
