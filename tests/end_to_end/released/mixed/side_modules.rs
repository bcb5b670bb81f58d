//! Jobs that load code: released volunteers get none of their tasks, and released clients never
//! call their results wrong.

use super::{released, released_format};
use crate::browser::side_modules::{JOB, RESULT, write_files};
use tests::cluster::Cluster;
use tests::command_line::words;

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn a_job_that_loads_code_waits_for_present_volunteers() {
    let mut cluster = Cluster::start(&[]);
    cluster.user.use_binary(Some(released()));
    cluster.add_volunteers(&["old", "older"]);
    cluster.user.use_binary(None);
    write_files(&cluster);
    let job = cluster.submit(&words(JOB));
    cluster.until("the job says why it waits", |cluster| {
        let lacking = cluster.job(&job).waiting?.lacking()?;
        lacking.loads_code.then_some(())
    });

    cluster.volunteer("ann", &[]);
    cluster.volunteer("bob", &[]);
    assert_eq!(cluster.result(&job), RESULT);
    for name in ["old", "older"] {
        assert_eq!(cluster.node(name).unwrap().record.assigned, 0);
    }

    // The first release cannot read jobs with shared results (docs/operations/upgrade.md).
    if released_format() == 1 {
        return;
    }
    // Its sample cannot be recomputed there.
    cluster.user.use_binary(Some(released()));
    let read = cluster.run(&["job", "results", &job, "--output", "read"]);
    assert_eq!(read.code, 0, "{read:?}");
    assert_eq!(
        std::fs::read(cluster.user.home().join("read")).unwrap(),
        RESULT
    );
}
