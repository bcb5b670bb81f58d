//! The short form of `cargo xtask bench chaos`.

use std::time::Duration;
use tests::chaos::Chaos;

#[test]
#[ignore = "needs micromamba, for MinIO and nginx"]
fn results_are_right_while_postgres_and_every_other_part_of_a_cluster_is_killed() {
    let report = Chaos::start(tests::seed()).run(Duration::ZERO);
    assert_eq!(report.kills.len(), 6, "{report:?}");
    assert!(report.leaders_share < 0.05, "{report:?}");
}
