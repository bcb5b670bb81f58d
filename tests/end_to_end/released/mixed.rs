//! Released processes work with present ones. `cargo xtask compat` runs these tests with the
//! binary of each release.

mod capacity;
mod files;
mod keys;
mod policies;
mod resuming;
mod reuse;
mod side_modules;
mod sources;
mod standing;
mod stolen;
mod sums;

use shared::api::programs::ProgramView;
use std::path::PathBuf;
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, words};
use tests::storage_nodes::StorageNodes;

fn released() -> PathBuf {
    let named = std::env::var_os("MANYHANDS_RELEASED");
    named.expect("`cargo xtask compat` names the binary").into()
}

fn released_format() -> usize {
    let format = std::env::var_os("MANYHANDS_RELEASED_FORMAT");
    let format = format.and_then(|format| format.to_str()?.parse().ok());
    format.expect("`cargo xtask compat` names the format")
}

fn released_user() -> CommandLine {
    let mut user = CommandLine::default();
    user.use_binary(Some(released()));
    user
}

fn join(cluster: &mut Cluster) {
    cluster.add_volunteers(&["ann", "bob", "eve"]);
    // Outputs of this size do not fit beside a vote.
    cluster.text_file(400_000);
}

/// Checks that a job ends with the right result and that the ledger verifies.
fn count(cluster: &Cluster) {
    let job = cluster.count_words("lines:256KiB", &[]);
    let counted = cluster.local("wordcount", "input.txt");
    assert!(cluster.result(&job) == counted, "the result is wrong");
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}

/// Runs a job with each version's client. Both have the same key and pinned ledger.
fn count_with_both(cluster: &mut Cluster) {
    for binary in [Some(released()), None] {
        cluster.user.use_binary(binary);
        count(cluster);
    }
}

/// The jobs in between are posted with `client`, which is the present binary if it is `None`.
fn upgrade_storage(cluster: &mut Cluster, nodes: &mut StorageNodes, client: Option<&PathBuf>) {
    for name in ["s1", "s2", "s3"] {
        nodes.stop(name);
        cluster.user.use_binary(None);
        nodes.start_again(&cluster.user, name);
        cluster.user.use_binary(client.cloned());
        count(cluster);
    }
}

fn upgrade_coordinator(cluster: &mut Cluster) {
    cluster.user.use_binary(None);
    cluster.kill_server();
    cluster.spawn_server();
    cluster.until_ready();
}

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn released_volunteers_and_clients_work_with_this_coordinator() {
    let mut cluster = Cluster::start(&[]);
    cluster.user.use_binary(Some(released()));
    join(&mut cluster);
    count_with_both(&mut cluster);
}

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn a_released_client_gets_the_table_of_its_function_on_values() {
    // Earlier releases have no functions on values.
    if released_format() < 6 {
        return;
    }
    let mut cluster = Cluster::start(&[]);
    cluster.user.use_binary(Some(released()));
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.user.file(
        "square.js",
        "const mapValue = (n) => ({ n, square: n * n });",
    );

    let submit = "job submit --function square.js --range 2..4 --wait --output squares.csv";
    let _ = cluster.run(&words(submit)).ended(0);
    let table = String::from_utf8(cluster.user.read("squares.csv")).unwrap();
    assert_eq!(
        table.lines().collect::<Vec<_>>(),
        ["n,square", "2,4", "3,9"]
    );
}

/// The released volunteer interprets every program, the other one compiles them. Two volunteers
/// decide a task only if they agree.
#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn a_released_volunteer_and_one_of_this_version_give_the_same_answers() {
    let mut cluster = Cluster::start(&[]);
    cluster.user.use_binary(Some(released()));
    cluster.add_volunteers(&["ann"]);
    cluster.user.use_binary(None);
    cluster.volunteer("bob", &["--engine", "jit"]);
    cluster.text_file(400_000);
    count(&cluster);

    let script = "function map(line) {\n  return line.toUpperCase();\n}\n";
    cluster.user.file("upper.js", script);
    let own = ["--function", "upper.js", "--input", "input.txt"];
    let job = cluster.submit(&own);
    let alone = [&["program", "run"], &own[..]].concat();
    let alone = cluster.user.run(&alone).ended(0).stdout;
    assert!(cluster.result(&job) == alone, "the result is wrong");

    for name in ["ann", "bob"] {
        let record = cluster.node(name).expect("it is connected").record;
        assert!(record.accepted > 0, "{name}: {record:?}");
        assert_eq!(record.outvoted, 0, "{name}");
    }
}

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn this_client_refuses_a_released_coordinator_but_reads_from_its_storage_nodes() {
    let (mut cluster, nodes) = Cluster::start_in_with_storage(released_user(), 3, &[]);
    join(&mut cluster);
    let job = cluster.count_words("lines:256KiB", &[]);
    cluster.assert_wordcount(&job);

    cluster.user.use_binary(None);
    for command in [&["job", "list"][..], &["job", "results", &job]] {
        let said = cluster.run(command).ended(1).stderr;
        assert!(said.contains("Ask its operator to upgrade it"), "{said}");
    }
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
    let from_node = ["job", "results", &job, "--url", &nodes.url("s1")];
    let result = cluster.user.run(&from_node).ended(0).stdout;
    assert!(result == cluster.local("wordcount", "input.txt"));
}

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn this_volunteer_works_for_a_coordinator_since_format_5_and_refuses_earlier_ones() {
    let mut cluster = Cluster::start_in(released_user(), &[]);
    cluster.user.use_binary(None);
    if released_format() < 5 {
        let ran = cluster.user.run(&["volunteer", "--url", &cluster.url()]);
        let said = ran.ended(1).stderr;
        assert!(said.contains("older than version 0.5.0"), "{said}");
        return;
    }
    cluster.volunteer("ann", &[]);
    cluster.volunteer("bob", &[]);
    cluster.user.use_binary(Some(released()));
    cluster.text_file(400_000);
    count(&cluster);
}

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn storage_nodes_can_be_upgraded_before_the_coordinator() {
    let (mut cluster, mut nodes) = Cluster::start_in_with_storage(released_user(), 3, &[]);
    join(&mut cluster);
    count(&cluster);
    upgrade_storage(&mut cluster, &mut nodes, Some(&released()));
    upgrade_coordinator(&mut cluster);
    count_with_both(&mut cluster);
}

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn a_coordinator_can_be_upgraded_before_its_storage_nodes() {
    let (mut cluster, mut nodes) = Cluster::start_in_with_storage(released_user(), 3, &[]);
    join(&mut cluster);
    upgrade_coordinator(&mut cluster);
    count_with_both(&mut cluster);
    upgrade_storage(&mut cluster, &mut nodes, None);
}

/// Released coordinators cannot rebuild from a block that has a Job and its Certs, so this way back
/// ends with the first job (docs/operations/upgrade.md).
#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn a_released_coordinator_goes_on_from_a_backup_after_an_upgrade_without_jobs() {
    let (mut cluster, nodes) = Cluster::start_in_with_storage(released_user(), 3, &[]);
    join(&mut cluster);
    count(&cluster);
    cluster.user.use_binary(None);
    let backup = ["backup", "--data", "coordinator", "before.tar"];
    let _ = cluster.user.run(&backup).ended(0);
    upgrade_coordinator(&mut cluster);
    cluster.until("the new programs are on the ledger", |cluster| {
        let (_, program) = cluster.get("/api/v1/programs/wordcount")?;
        serde_json::from_slice::<ProgramView>(&program).ok()?.index
    });

    cluster.kill_server();
    std::fs::remove_dir_all(cluster.coordinator.directory()).unwrap();
    let restore = ["restore", "--data", "coordinator", "before.tar"];
    let _ = cluster.user.run(&restore).ended(0);
    let mut args = nodes.serve_args();
    args.extend(["--recover-from".to_owned(), nodes.url("s1")]);
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    cluster.coordinator.set_args(&args);
    cluster.user.use_binary(Some(released()));
    cluster.spawn_server();
    cluster.until_ready();
    count(&cluster);

    // It has rebuilt the included selection policies as programs. The next upgrade corrects that.
    cluster.coordinator.set_args(&args[..args.len() - 2]);
    upgrade_coordinator(&mut cluster);
    for (list, has_policies) in [("programs", false), ("programs?kind=policy", true)] {
        let (_, listed) = cluster.get(&format!("/api/v1/{list}")).expect("it runs");
        let listed = String::from_utf8_lossy(&listed);
        assert_eq!(listed.contains("\"careful\""), has_policies, "{list}");
    }
}

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn the_released_binary_prints_the_recorded_fields_of_json() {
    let missing = super::json_fields::missing_fields(released_user, released_format());
    assert!(missing.is_empty(), "{missing:#?}");
}
