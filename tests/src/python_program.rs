//! The program `python`, and the Python that runs the client of `clients/python`.

use crate::command_line::{manyhands, shared_cache};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::LazyLock;

/// Variable that names the virtual environment of this machine's Python.
pub const ENVIRONMENT: &str = "MANYHANDS_PYTHON_ENVIRONMENT";

/// The file with its module and manifest, as `manyhands program add-python` makes it.
pub fn python_program() -> &'static Path {
    static FILE: LazyLock<PathBuf> = LazyLock::new(|| crate::prepared("MANYHANDS_PYTHON").into());
    &FILE
}

/// Makes a data directory look as if the program had been built there.
pub fn copy_python_program(data: &Path) {
    std::fs::create_dir_all(data).expect("a data directory");
    for name in ["python.wasm", "python.built"] {
        let built = python_program().with_file_name(name);
        std::fs::copy(built, data.join(name)).expect("the program is copied");
    }
}

/// The folder `clients/python`.
pub fn client_folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../clients/python")
}

/// A program that finds this `manyhands`, and a Python with pip and the packages of the tests. The
/// rest of the environment stays, because pip's settings may be there.
pub fn with_pip(program: impl AsRef<std::ffi::OsStr>) -> Command {
    in_environment(ENVIRONMENT, program)
}

fn in_environment(variable: &str, program: impl AsRef<std::ffi::OsStr>) -> Command {
    let environment = PathBuf::from(crate::prepared(variable));
    let own = [environment.join("bin"), manyhands().with_file_name("")];
    let path = std::env::var_os("PATH").unwrap_or_default();
    let folders = own.into_iter().chain(std::env::split_paths(&path));
    let mut command = Command::new(program);
    command
        .env(
            "PATH",
            std::env::join_paths(folders).expect("a search path"),
        )
        .env("MANYHANDS_CACHE", shared_cache())
        .env("PYTHONDONTWRITEBYTECODE", "1")
        .stdin(Stdio::null());
    command
}

/// That Python, which can import the client.
pub fn with_client() -> Command {
    with_client_in(ENVIRONMENT)
}

/// Like [`with_client`], in the virtual environment that this variable names.
pub fn with_client_in(variable: &str) -> Command {
    let mut python = in_environment(variable, "python3");
    python.env("PYTHONPATH", client_folder().join("src"));
    python
}
