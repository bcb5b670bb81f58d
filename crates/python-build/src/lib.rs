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

use shared::program::{PYTHON, PYTHON_NUMPY};

/// The command that publishes the program `name`.
pub fn command(name: &str) -> &'static str {
    match name {
        PYTHON => "manyhands program add-python",
        PYTHON_NUMPY => "manyhands program add-python --numpy",
        _ => "manyhands program add-python --with PACKAGE",
    }
}
