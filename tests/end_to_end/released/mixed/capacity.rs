//! Jobs that released volunteers cannot run: these stay connected and get no such task.

use super::{count, released};
use tests::cluster::Cluster;

const JOB: [&str; 4] = ["--program", "wordcount", "--input", "input.txt"];

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn a_released_volunteer_gets_no_task_that_it_cannot_run() {
    let mut cluster = Cluster::start(&[]);
    cluster.until_results_are_shared();
    cluster.user.use_binary(Some(released()));
    cluster.add_volunteers(&["old"]);
    cluster.user.use_binary(None);
    cluster.volunteer("ann", &["--memory", "2048"]);
    cluster.text_file(2_000);
    cluster.user.file("notes.txt", "for every task");
    let needs = [
        ["--files", "notes.txt"],
        ["--limit", "wall=3600"],
        ["--limit", "memory=2GiB"],
    ];
    let jobs = needs.map(|more| cluster.submit(&[&JOB[..], &more, &["--fresh"]].concat()));
    for job in &jobs {
        cluster.until("the job says why it waits", |cluster| {
            cluster.job(job).waiting?.lacking()?.version.then_some(())
        });
    }
    cluster.user.use_binary(Some(released()));
    let list = cluster.run(&["job", "list"]).ended(0);
    assert_eq!(list.text().matches("too_few_volunteers").count(), 3);

    cluster.user.use_binary(None);
    cluster.volunteer("bob", &["--memory", "2048"]);
    for job in &jobs {
        cluster.assert_wordcount(job);
    }
    assert_eq!(cluster.node("old").unwrap().record.assigned, 0);

    // Now no task is decided without it.
    cluster.kill_volunteer("bob");
    cluster.text_file(3_000);
    count(&cluster);
}
