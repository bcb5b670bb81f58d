//! A long task that runs until the test lets it finish, at no cost in processor time.

use super::Cluster;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

/// Keeps a volunteer away from the task, of which it would get a spare seat.
pub const ONLY_SHORT_TASKS: [&str; 2] = ["--max-wall", "120"];

/// The volunteer that runs the task, and the one that has voted.
const NAMES: [&str; 2] = ["runner", "voter"];
const JOB: [&str; 3] = ["--program=wordcount", "--input=long.txt", "--fresh"];
/// What a volunteer logs each time it begins the task.
const BEGINS: &str = "computing \"Long\"";

/// A job of one long task. One volunteer has voted, and the guest process of the other is paused.
#[derive(Debug)]
pub struct LongTask {
    job: String,
    paused: Vec<i32>,
}

impl LongTask {
    /// Starts the two volunteers, with these further flags. No others may be connected.
    pub fn add_volunteers(cluster: &mut Cluster, args: &[&str]) {
        for name in NAMES {
            cluster.volunteer(name, &[&["--engine", "wasmi"], args].concat());
        }
    }

    /// Posts the job, and waits until the coordinator has stored both seats.
    pub fn begin(cluster: &Cluster) -> Self {
        cluster.user.file("long.txt", "a long task\n");
        // A guest process must have loaded the program before it is paused.
        cluster.result(&cluster.submit(&JOB));
        let [runner, voter] = NAMES;
        let mut task = Self {
            job: String::new(),
            paused: cluster.guest_processes(runner),
        };
        task.signal(Signal::SIGSTOP);
        let long = ["--limit=wall=3600", "--title=Long"];
        task.job = cluster.submit(&[&JOB[..], &long].concat());
        for (name, running) in [(runner, 1), (voter, 0)] {
            cluster.until(&format!("{name} has begun the long task"), |cluster| {
                let node = cluster.node(name)?;
                let has_seat = (node.record.assigned, node.running) == (2, running);
                (has_seat && runs(cluster, name) == 1).then_some(())
            });
        }
        task
    }

    /// Lets the task finish. It needs the votes of both volunteers, and each must have run it once.
    pub fn finish(self, cluster: &Cluster) {
        let [runner, _] = NAMES;
        let node = cluster.until("the runner is listed", |cluster| cluster.node(runner));
        let seats = (node.record.assigned, node.running);
        assert_eq!(seats, (2, 1), "it has kept its seat: {node:?}");
        self.signal(Signal::SIGCONT);
        let expected = cluster.local("wordcount", "long.txt");
        assert_eq!(cluster.result(&self.job), expected);
        for name in NAMES {
            assert_eq!(runs(cluster, name), 1, "{name}");
        }
    }

    fn signal(&self, signal: Signal) {
        for id in &self.paused {
            // It may have ended with its volunteer.
            let _ = kill(Pid::from_raw(*id), signal);
        }
    }
}

impl Drop for LongTask {
    fn drop(&mut self) {
        self.signal(Signal::SIGCONT);
    }
}

/// How often a volunteer has begun the task.
fn runs(cluster: &Cluster, name: &str) -> usize {
    let log = std::fs::read_to_string(cluster.user.home().join(format!("{name}.log")));
    log.unwrap_or_default().matches(BEGINS).count()
}
