//! The program `python`, as `manyhands program add-python` makes it.

use crate::command_line::manyhands;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;

/// The file with its module and manifest. Needs npm.
pub fn python_program() -> &'static Path {
    static FILE: OnceLock<PathBuf> = OnceLock::new();
    FILE.get_or_init(|| {
        let folder = crate::prepared("MANYHANDS_EXAMPLES");
        let data = PathBuf::from(folder).join("python-program");
        // The environment stays as it is, because npm's settings may be there.
        let mut command = Command::new(manyhands());
        command.args(["program", "add-python", "--local", "--data"]);
        let ran = command.arg(&data).output().expect("manyhands starts");
        let errors = String::from_utf8_lossy(&ran.stderr);
        assert!(ran.status.success(), "{errors}");
        data.join("python.wasm")
    })
}
