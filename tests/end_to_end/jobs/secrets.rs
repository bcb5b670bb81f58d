//! Likely secrets stay on the user's machine unless the user names them. Each has a marker, for
//! which the tests search the disks of the server and the volunteers.

use std::collections::BTreeSet;
use tests::cluster::Cluster;
use tests::command_line::{Ran, words};
use tests::markers::{found_on_disk, marker, plant_project, workbook_with_hidden_cells};

const CELLS: [&str; 4] = ["column", "row", "sheet", "shown"];
const READS_FILES: &str = "const fs = require('fs');
const mapValue = () => [fs.readFileSync('proj/site.pem').length, fs.existsSync('proj/.env')];";
const SUM: &str = "const mapValue = row => row.n;
const reduceValues = values => values.reduce((a, b) => a + b, 0);";

fn cluster() -> Cluster {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster.user.file("files.js", READS_FILES);
    cluster.user.file("sum.js", SUM);
    cluster
        .user
        .file("hidden.xlsx", workbook_with_hidden_cells());
    cluster
}

fn run(cluster: &Cluster, line: &str) -> Ran {
    cluster
        .user
        .run(&words(&line.replace("URL", &cluster.url())))
}

#[track_caller]
fn assert_says(ran: &Ran, part: &str) {
    assert!(ran.stderr.contains(part), "{part}: {}", ran.stderr);
    assert!(!ran.stderr.contains("marker0"), "{}", ran.stderr);
}

#[track_caller]
fn assert_on_disk(cluster: &Cluster, machine: &str, planted: &[&str], expected: &[&str]) {
    let expected: BTreeSet<_> = expected.iter().copied().collect();
    assert_eq!(
        found_on_disk(cluster, machine, planted),
        expected,
        "{machine}"
    );
}

#[test]
fn credentials_in_a_folder_reach_no_disk_until_the_user_names_them() {
    let cluster = cluster();
    let planted = plant_project(&cluster);
    let with_files = "job submit --url URL --function files.js --range 0..1 --wait --files proj";
    let with_input = "job submit --url URL --program wordcount --wait --input proj";
    let publish = "source publish project --url URL --input proj";

    for command in [with_files, with_input, publish] {
        let ran = run(&cluster, command).ended(2);
        assert_says(&ran, "proj/.env has a password or token");
        assert_says(&ran, "proj/deploy/site has a private key");
        assert_says(&ran, "--exclude proj/.env");
        assert_says(&ran, "--include-secret proj/.env");
        assert_eq!(ran.stderr.matches(" has a ").count(), 3, "{}", ran.stderr);
    }
    let git = run(&cluster, &format!("{with_files}/.git")).ended(2);
    assert_says(&git, "proj/.git/config has a password");
    // This is what a shell makes of `proj/deploy/*`.
    let pattern = format!("{with_input}/deploy/site proj/answers.key");
    assert_says(&run(&cluster, &pattern).ended(2), "has a private key");
    assert_on_disk(&cluster, "coordinator", &planted, &[]);

    let without = "--exclude ./proj/.env --exclude proj/deploy";
    let ran = run(&cluster, &format!("{with_files} {without}")).ended(0);
    assert!(ran.text().contains("false"), "{}", ran.text());
    for command in [with_input, publish] {
        let _ = run(&cluster, &format!("{command} {without}")).ended(0);
    }
    let check = format!("source check project --url URL --input proj {without}");
    let _ = run(&cluster, &check).ended(0);
    for machine in ["coordinator", "ann", "bob"] {
        assert_on_disk(&cluster, machine, &planted, &["plain"]);
    }

    let named = format!("{with_files} --files proj/.env --exclude proj/deploy");
    assert_says(&run(&cluster, &named).ended(0), "Warning: proj/.env has");
    for machine in ["coordinator", "ann", "bob"] {
        assert_on_disk(&cluster, machine, &planted, &["env", "plain"]);
    }

    let _ = run(&cluster, &format!("{publish} --include-secret proj")).ended(0);
    let all_but_git = ["env", "key", "npm", "plain"];
    assert_on_disk(&cluster, "coordinator", &planted, &all_but_git);
}

#[test]
fn hidden_cells_reach_no_disk_until_the_user_includes_them() {
    let cluster = cluster();
    let job = "job submit --url URL --function sum.js --wait";
    let table = format!("{job} --input hidden.xlsx");
    cluster
        .user
        .file("row.js", "const mapValue = row => row.n;");
    let sweep = "job submit --url URL --function row.js --wait --sweep hidden.xlsx";
    let publish = "source publish table --url URL --split csv:1MiB --input hidden.xlsx";

    for command in [&table, sweep, publish] {
        let ran = run(&cluster, command).ended(2);
        assert_says(&ran, "hidden cells in column B and row 3.");
        assert_says(&ran, "--hidden-cells exclude");
    }
    for whole in [
        format!("{job} --range 0..1 --files hidden.xlsx --hidden-cells exclude"),
        "job submit --url URL --program wordcount --input sum.js --common hidden.xlsx".to_owned(),
        publish.replace("csv:1MiB", "files"),
    ] {
        let ran = run(&cluster, &whole).ended(2);
        assert_says(&ran, "hidden.xlsx has hidden sheets, rows or columns");
    }
    assert_on_disk(&cluster, "coordinator", &CELLS, &[]);

    let ran = run(&cluster, &format!("{table} --hidden-cells exclude")).ended(0);
    assert_eq!(ran.text().trim(), "3");
    let ran = run(&cluster, &format!("{sweep} --hidden-cells exclude")).ended(0);
    assert_eq!(ran.text().lines().count(), 3, "a header and two rows");
    let _ = run(&cluster, &format!("{publish} --hidden-cells exclude")).ended(0);
    assert_on_disk(&cluster, "coordinator", &CELLS, &["shown"]);
    for volunteer in ["ann", "bob"] {
        assert_on_disk(&cluster, volunteer, &["column", "row", "sheet"], &[]);
    }

    let ran = run(&cluster, &format!("{table} --hidden-cells include")).ended(0);
    assert_eq!(ran.text().trim(), "103");
    assert_on_disk(&cluster, "coordinator", &CELLS, &["column", "row", "shown"]);
}

#[test]
fn a_run_on_this_machine_only_warns_and_takes_the_same_options() {
    let cluster = cluster();
    plant_project(&cluster);

    let count = "program run wordcount --input proj";
    let ran = run(&cluster, count).ended(0);
    assert_says(&ran, "Warning: proj/.env has a password or token");
    assert!(ran.text().contains(&marker("env")));
    let ran = run(&cluster, &format!("{count} --exclude proj/.env")).ended(0);
    assert!(!ran.text().contains(&marker("env")));
    // A typing error must not let the file through.
    let _ = run(&cluster, &format!("{count} --exclude .env")).ended(3);

    let sum = "program run --function sum.js --input hidden.xlsx";
    let ran = run(&cluster, sum).ended(0);
    assert_says(&ran, "hidden cells in column B and row 3 are read too");
    assert_eq!(ran.text().trim(), "103");
    let ran = run(&cluster, &format!("{sum} --hidden-cells exclude")).ended(0);
    assert_eq!(ran.text().trim(), "3");
}
