//! Jobs that stop at a known point, however fast or slow the machine is.

use tests::cluster::Cluster;
use volunteer::{Kind, Misbehaviour};

/// The value of `--misbehave` for a volunteer that is silent on the first task of a job only.
fn silent_on_first_task(cluster: &Cluster, job: &str) -> String {
    let view = cluster.job(job);
    let mut all = (0..1_000_000).map(|seed| Misbehaviour {
        kind: Kind::Silent,
        seed,
        percent: 1,
    });
    let fits = |how: &Misbehaviour| {
        (0..view.task_count).all(|task| how.applies(view.job_id, task) == (task == 0))
    };
    all.find(fits).expect("some seed fits").to_string()
}

/// Starts a volunteer that computes all tasks of a job but the first, which it holds. With only
/// one other volunteer, the job cannot end.
pub(crate) fn hold_first_task(cluster: &mut Cluster, name: &str, job: &str) {
    let silent = silent_on_first_task(cluster, job);
    // The first task blocks one slot.
    cluster.volunteer(name, &["--slots", "2", "--misbehave", &silent]);
}

/// Like [`hold_first_task`], and waits until all other tasks are stored.
pub(crate) fn store_all_but_first_task(cluster: &mut Cluster, name: &str, job: &str) {
    hold_first_task(cluster, name, job);
    cluster.until("all tasks but the first are stored", |cluster| {
        let view = cluster.job(job);
        (view.tasks.stored + 1 == view.task_count).then_some(())
    });
}

/// Waits until a volunteer has had so many seats since it first joined, and holds none of them.
pub(crate) fn until_voted(cluster: &Cluster, name: &str, seats: u32) {
    cluster.until(&format!("{name} has voted {seats} times"), |cluster| {
        let node = cluster.node(name)?;
        (node.record.assigned >= u64::from(seats) && node.running == 0).then_some(())
    });
}
