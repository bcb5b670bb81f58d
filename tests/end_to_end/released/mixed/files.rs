//! Files and higher limits wait until no released storage node is left.

use super::{count, join, released_user, upgrade_coordinator};
use tests::cluster::Cluster;

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn files_and_more_memory_are_refused_with_the_names_of_released_storage_nodes() {
    let (mut cluster, mut nodes) = Cluster::start_in_with_storage(released_user(), 3, &[]);
    join(&mut cluster);
    upgrade_coordinator(&mut cluster);
    let tool = r#"(module (memory (export "memory") 1) (func (export "_start")))"#;
    cluster
        .user
        .file("tool.wasm", wat::parse_str(tool).unwrap());
    let options = ["--files=input.txt", "--limit=memory=2GiB"];
    let submit = |option| {
        cluster.run(&[
            "job",
            "submit",
            "--program=tool.wasm",
            "--input=input.txt",
            option,
        ])
    };
    for (name, older) in [("s1", "s1, s2, s3"), ("s2", "s2, s3"), ("s3", "s3")] {
        for option in options {
            let said = submit(option).ended(1).stderr;
            assert!(said.contains(&format!("upgrade {older}")), "{said}");
        }
        nodes.stop(name);
        nodes.start_again(&cluster.user, name);
    }
    for option in options {
        let _ = submit(option).ended(0);
    }
    count(&cluster);
}

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn a_tool_that_a_released_coordinator_has_published_takes_files_after_the_upgrade() {
    let mut cluster = Cluster::start_in(released_user(), &[]);
    let tool = r#"(module (memory (export "memory") 1) (func (export "_start")))"#;
    cluster
        .user
        .file("tool.wasm", wat::parse_str(tool).unwrap());
    let _ = cluster
        .run(&["program", "add", "tool.wasm", "--ad-hoc"])
        .ended(0);
    cluster.user.use_binary(None);
    let submit = ["job", "submit", "--program=tool.wasm", "--files=tool.wasm"];
    let said = cluster.run(&submit).ended(1).stderr;
    assert!(said.contains("Ask its operator to upgrade"), "{said}");
    upgrade_coordinator(&mut cluster);
    cluster.until_results_are_shared();
    let _ = cluster.run(&submit).ended(0);
}
