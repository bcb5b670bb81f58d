//! Released volunteers that can resume a connection keep their long tasks through a restart.

use super::released;
use crate::cluster::restarts::restart;
use tests::cluster::{Cluster, LongTask};

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn a_released_volunteer_keeps_its_long_task_while_the_coordinator_is_stopped_and_killed() {
    let mut cluster = Cluster::start(&[]);
    cluster.user.use_binary(Some(released()));
    LongTask::add_volunteers(&mut cluster, &[]);
    cluster.user.use_binary(None);
    let task = LongTask::begin(&cluster);
    restart(&mut cluster);
    cluster.kill_server();
    cluster.start_server();
    task.finish(&cluster);
}
