//! Runs the tests of `clients/javascript`, which start their own servers and volunteers.

use crate::python::client::succeeds;
use std::path::PathBuf;
use std::process::Command;
use tests::command_line::{manyhands, shared_cache};

fn package() -> PathBuf {
    tests::workspace().join("clients/javascript")
}

/// Runs a file of tests, with the binary first on the search path.
fn run_tests(file: &str) {
    let path = std::env::var_os("PATH").expect("there is a search path");
    let binaries = manyhands().parent().expect("the binary is in a folder");
    let mut folders = vec![binaries.to_owned()];
    folders.extend(std::env::split_paths(&path));

    let mut npm = Command::new("npm");
    npm.args(["test", "--"]).arg(format!("tests/{file}"));
    npm.env("PATH", std::env::join_paths(folders).expect("plain names"));
    npm.env("MANYHANDS_CACHE", shared_cache());
    succeeds(npm.current_dir(package()));
}

#[test]
fn every_file_of_tests_is_run() {
    for entry in std::fs::read_dir(package().join("tests")).unwrap() {
        let name = entry.unwrap().file_name().into_string().unwrap();
        if name.contains(".test.") {
            let call = format!("run_tests(\"{name}\")");
            let is_run = include_str!("node_client.rs").contains(&call);
            assert!(is_run, "no test runs {name}");
        }
    }
}

#[test]
fn maps_do_what_the_guide_says() {
    run_tests("map.test.ts");
}

#[test]
fn captured_variables_and_unsupported_values_are_refused() {
    run_tests("refusals.test.ts");
}

#[test]
fn wrong_and_unconfirmed_values_are_errors() {
    run_tests("trust.test.ts");
}

#[test]
fn no_job_or_process_outlives_a_script() {
    run_tests("ending.test.ts");
}

#[test]
fn the_tarball_runs_the_example_on_the_demo_and_a_liar_is_caught() {
    run_tests("package.test.ts");
}
