//! Runs a script with a marker in each private place, and searches the disks of a cluster for them.

use super::client::{cluster, pytest_in};
use tests::python_program::ENVIRONMENT;

#[test]
fn only_what_calls_need_reaches_a_disk_from_the_oldest_and_the_newest_python() {
    let test = "test_privacy.py::test_disks_have_only_what_calls_need";
    let cluster = cluster(&["ann", "bob"]);
    for variable in ["MANYHANDS_OLDEST_PYTHON", "MANYHANDS_NEWEST_PYTHON"] {
        pytest_in(variable, test, &cluster);
    }
}

#[test]
fn only_the_secrets_that_a_script_names_reach_a_disk() {
    let test = "test_privacy.py::test_disks_have_only_the_secrets_that_the_user_names";
    pytest_in(ENVIRONMENT, test, &cluster(&["ann", "bob"]));
}
