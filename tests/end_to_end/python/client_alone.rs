//! Runs the tests of `clients/python` that need no server: on this machine's Python, and on the
//! oldest and newest supported versions.

use super::client::{pytest_with_marks, succeeds};
use tests::python_program::{ENVIRONMENT, client_folder, with_client_in};
use tests::temp_dir::temp_dir;

/// `variable` names the virtual environment.
fn assert_all_pass(variable: &str, version: &str) {
    let found = succeeds(with_client_in(variable).arg("--version"));
    assert!(found.starts_with(&format!("Python {version}.")), "{found}");
    let data = temp_dir();
    let mut pytest = pytest_with_marks(with_client_in(variable), "not server");
    // A test that lacks its mark must not reach the user's own server.
    pytest.env("MANYHANDS_URL", "http://127.0.0.1:1");
    pytest.env("MANYHANDS_DATA", data.path());
    succeeds(pytest.arg(client_folder().join("tests")));
}

#[test]
fn the_client_works_on_the_python_of_this_machine() {
    assert_all_pass(ENVIRONMENT, "3");
}

#[test]
fn the_client_works_on_python_3_10() {
    assert_all_pass("MANYHANDS_OLDEST_PYTHON", "3.10");
}

#[test]
fn the_client_works_on_python_3_15() {
    assert_all_pass("MANYHANDS_NEWEST_PYTHON", "3.15");
}
