//! Runs the tests of `clients/python` that need no server: on this machine's Python, and on the
//! oldest and newest supported versions.

use super::client::{pytest_with_marks, succeeds};
use tests::python_program::{ENVIRONMENT, client_folder, with_client_in};
use tests::temp_dir::temp_dir;

/// The tests that depend most on the version of Python: how functions travel and what tasks adopt.
const OF_VERSIONS: [&str; 4] = [
    "test_differences.py",
    "test_fingerprints.py",
    "test_layout.py",
    "test_travel.py",
];

/// Tests start many scripts and write no bytecode, so each script would compile the client again.
const COPY_AND_COMPILE: &str = "
import compileall, shutil, sys
compileall.compile_dir(shutil.copytree(*sys.argv[1:]), quiet=1)
";

/// `variable` names the virtual environment. Without `files`, all tests run.
fn assert_pass(variable: &str, version: &str, files: &[&str]) {
    let found = succeeds(with_client_in(variable).arg("--version"));
    assert!(found.starts_with(&format!("Python {version}.")), "{found}");
    let data = temp_dir();
    let compiled = data.path().join("src");
    let mut copy = with_client_in(variable);
    copy.args(["-c", COPY_AND_COMPILE]);
    succeeds(copy.arg(client_folder().join("src")).arg(&compiled));

    let mut pytest = pytest_with_marks(with_client_in(variable), "not server");
    pytest.env("PYTHONPATH", compiled);
    // A test that lacks its mark must not reach the user's own server.
    pytest.env("MANYHANDS_URL", "http://127.0.0.1:1");
    pytest.env("MANYHANDS_DATA", data.path().join("data"));
    let folder = client_folder().join("tests");
    if files.is_empty() {
        pytest.arg(&folder);
    }
    succeeds(pytest.args(files.iter().map(|file| folder.join(file))));
}

#[test]
fn the_client_works_on_the_python_of_this_machine() {
    assert_pass(ENVIRONMENT, "3", &[]);
}

#[test]
fn the_client_works_on_python_3_10() {
    let files: &[&str] = if tests::is_full() { &[] } else { &OF_VERSIONS };
    assert_pass("MANYHANDS_OLDEST_PYTHON", "3.10", files);
}

#[test]
fn the_client_works_on_python_3_15() {
    assert_pass("MANYHANDS_NEWEST_PYTHON", "3.15", &[]);
}
