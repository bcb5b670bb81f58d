//! Runs the tests of `clients/python`. Those with the mark `server` get a cluster.

use std::collections::BTreeSet;
use std::io::{BufRead as _, BufReader, Write as _};
use std::process::{Command, Stdio};
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::gates::Step;
use tests::python_program::{
    ENVIRONMENT, client_folder, python_program, with_client, with_client_in,
};

pub(crate) fn succeeds(command: &mut Command) -> String {
    let ran = command.output().expect("it starts");
    let [printed, said] =
        [ran.stdout, ran.stderr].map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
    assert!(ran.status.success(), "{command:?}\n{printed}\n{said}");
    printed
}

pub(super) fn cluster(volunteers: &[&str]) -> Cluster {
    with_python(Cluster::start(&[]), volunteers)
}

pub(crate) fn with_python(mut cluster: Cluster, volunteers: &[&str]) -> Cluster {
    let program = python_program().to_str().expect("UTF-8");
    let _ = cluster.run(&["program", "add", program]).ended(0);
    cluster.add_volunteers(volunteers);
    cluster
}

/// Makes a Python run the client's tests that match an expression of marks.
pub(super) fn pytest_with_marks(mut python: Command, marks: &str) -> Command {
    python.args([
        "-m",
        "pytest",
        "--quiet",
        "-p",
        "no:cacheprovider",
        "-m",
        marks,
    ]);
    python
}

/// Both volunteers tell the same lies, and no referee bans them.
fn cluster_of_liars(misbehaviour: &str) -> Cluster {
    let mut cluster = with_python(Cluster::start(&["--referee", "off"]), &[]);
    let flags = ["--engine", "wasmi", "--misbehave", misbehaviour];
    cluster.add_volunteers_with(&["eve", "mal"], &flags);
    cluster
}

/// `file` may end with `::` and the name of a test.
fn pytest(file: &str, cluster: &Cluster) {
    pytest_in(ENVIRONMENT, file, cluster);
}

/// `variable` names the virtual environment.
pub(super) fn pytest_in(variable: &str, file: &str, cluster: &Cluster) {
    let mut pytest = pytest_with_marks(with_client_in(variable), "server");
    pytest.env("MANYHANDS_URL", cluster.url());
    pytest.env("MANYHANDS_DATA", cluster.user.data());
    pytest.env("COORDINATOR_DATA", cluster.user.home().join("coordinator"));
    succeeds(pytest.arg(client_folder().join("tests").join(file)));
}

#[test]
fn every_file_with_a_test_that_needs_a_server_gets_one() {
    let mut list = pytest_with_marks(with_client(), "server");
    let listed = succeeds(list.arg("--collect-only").current_dir(client_folder()));
    let tests = listed
        .lines()
        .filter_map(|line| line.strip_prefix("tests/")?.split_once("::"));
    let files: BTreeSet<&str> = tests.map(|(file, _)| file).collect();
    assert!(files.contains("test_pool.py"), "{listed}");
    for file in files {
        let call = format!("pytest(\"{file}");
        assert!(
            include_str!("client.rs").contains(&call),
            "no test runs {file}"
        );
    }
}

#[test]
fn the_executor_does_what_its_guide_says() {
    pytest("test_executor.py", &cluster(&["ann", "bob"]));
}

#[test]
fn one_process_serves_a_pool_and_leaves_nothing_behind() {
    pytest("test_process.py", &cluster(&["ann", "bob"]));
}

/// It maps for each line of its input, and then closes its pool.
const PROMPTED: &str = "
import sys, manyhands
with manyhands.Pool(check=False, recompute=0) as pool:
    for line in sys.stdin:
        print(pool.map(abs, [int(line), 0]), flush=True)
print([job.summary['verified'] for job in pool.jobs])
";

#[test]
fn a_pool_outlasts_a_restart_and_hands_out_values_before_their_block() {
    let (cluster, _nodes, gates) = Cluster::start_with_gates();
    let mut cluster = with_python(cluster, &["ann", "bob"]);
    let mut python = with_client();
    python.args(["-c", PROMPTED]);
    python.env("MANYHANDS_URL", cluster.url());
    python.env("MANYHANDS_DATA", cluster.user.data());
    let python = python.stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut script = python.spawn().unwrap();
    let mut input = script.stdin.take().unwrap();
    let mut lines = BufReader::new(script.stdout.take().unwrap()).lines();
    let mut map = |number: i32| {
        writeln!(input, "{number}").unwrap();
        lines.next().unwrap().unwrap()
    };

    assert_eq!(map(-1), "[1, 0]");
    cluster.restart_server();
    assert_eq!(map(-2), "[2, 0]");
    gates.stop_next_at(Step::Persisted);
    assert_eq!(map(-3), "[3, 0]");

    drop(input);
    gates.wait_until_stopped();
    assert!(script.try_wait().unwrap().is_none());
    gates.open();
    assert_eq!(lines.next().unwrap().unwrap(), "[True, True, True]");
    assert!(script.wait().unwrap().success());
}

#[test]
fn pools_and_unedited_scripts_run_on_volunteers() {
    pytest("test_pool.py", &cluster(&["ann", "bob"]));
}

#[test]
fn pools_share_their_calls_between_home_and_volunteers() {
    pytest("test_auto.py", &cluster(&["ann", "bob"]));
}

#[test]
fn calls_that_are_unsafe_on_volunteers_run_at_home() {
    pytest("test_auto_safety.py", &cluster(&["ann", "bob"]));
}

#[test]
fn volunteers_give_the_values_of_home_or_an_error() {
    // Otherwise the client would link the program with numpy again.
    let cluster = cluster(&["ann", "bob"]);
    let with_numpy = python_program().with_file_name("python-numpy.wasm");
    let with_numpy = with_numpy.to_str().expect("UTF-8");
    let _ = cluster.run(&["program", "add", with_numpy]).ended(0);
    pytest("test_differences.py", &cluster);
}

#[test]
fn the_jobs_of_a_killed_script_are_cancelled() {
    pytest("test_auto_at_home.py", &cluster(&["ann", "bob"]));
}

#[test]
fn calls_that_miss_a_module_on_volunteers_run_at_home() {
    let cluster = cluster(&["ann", "bob"]);
    pytest("test_privacy.py::test_missed_modules", &cluster);
}

#[test]
fn one_call_is_checked_on_the_machine_of_the_user() {
    pytest("test_check.py", &cluster(&["ann", "bob"]));
}

#[test]
fn a_pool_refuses_the_values_of_an_earlier_job() {
    let cluster = cluster_of_liars("copy:7@50");
    pytest("test_trust.py::test_copied_answers", &cluster);
}

#[test]
fn an_empty_lie_is_recomputed_and_reported_to_the_server() {
    let cluster = cluster_of_liars("copy");
    pytest("test_trust.py::test_empty_answers", &cluster);
}

#[test]
fn the_client_says_what_it_has_recomputed_and_what_is_in_doubt() {
    let mut cluster = cluster(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    pytest("test_trust.py::test_sample_and_doubt", &cluster);
}

#[test]
fn maps_survive_their_limits_and_a_restarted_script_catches_up() {
    pytest("test_limits.py", &cluster(&["ann", "bob"]));
}

#[test]
fn the_files_of_calls_come_back() {
    pytest("test_files.py", &cluster(&["ann", "bob"]));
}

#[test]
fn calls_have_their_own_clocks_and_modules_keep_their_places() {
    pytest("test_environment.py", &cluster(&["ann", "bob"]));
}

#[test]
fn a_module_runs_with_its_locks_and_logs() {
    pytest("test_sharing.py", &cluster(&["ann", "bob"]));
}

#[test]
fn a_notebook_sweeps_and_plots() {
    pytest("test_notebook.py", &cluster(&["ann", "bob"]));
}

#[test]
fn packages_give_the_results_of_python3_in_a_browser_and_on_a_native_volunteer() {
    let cluster = cluster(&["ann"]);
    let browser = Browser::start_volunteering(&cluster.url());
    pytest("test_packages.py", &cluster);
    let node = cluster.node_of_key(browser.node_key()).expect("a node");
    assert!(node.record.accepted > 0 && node.record.outvoted == 0);
}
