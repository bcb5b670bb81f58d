//! A long task that runs until the test lets it finish, at no cost in processor time.

use super::{Cluster, SEATS_TOGETHER};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

/// Keeps a volunteer away from the task, of which it would get the late seat.
pub const ONLY_SHORT_TASKS: [&str; 2] = ["--max-wall", "120"];

const NAMES: [&str; 2] = ["lena", "luis"];
const JOB: [&str; 3] = ["--program=wordcount", "--input=long.txt", "--fresh"];
/// What a volunteer logs each time it begins the task.
const BEGINS: &str = "computing \"Long\"";

/// A job of one long task. One volunteer has voted, and the guest process of the other is paused.
#[derive(Debug)]
pub struct LongTask {
    job: String,
    /// The volunteer that still runs the task.
    runner: &'static str,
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
        Self::begin_with_limit(cluster, "--limit=wall=3600")
    }

    /// The same with the longest time limit under which the coordinator calls a task short.
    pub fn begin_as_short(cluster: &Cluster) -> Self {
        Self::begin_with_limit(cluster, "--limit=wall=120")
    }

    fn begin_with_limit(cluster: &Cluster, limit: &str) -> Self {
        cluster.user.file("long.txt", "a long task\n");
        // A guest process must have loaded the program before it is paused.
        cluster.result(&cluster.submit(&[&JOB[..], &[SEATS_TOGETHER]].concat()));
        let mut task = Self {
            job: String::new(),
            runner: "",
            paused: NAMES.map(|name| cluster.guest_processes(name)).concat(),
        };
        signal(&task.paused, Signal::SIGSTOP);
        let long = [limit, "--title=Long"];
        task.job = cluster.submit(&[&JOB[..], &long].concat());
        // The second seat opens only after the first vote.
        let (voter, runner) = cluster.until("the first seat is taken", |cluster| {
            let [one, other] = NAMES;
            [(one, other), (other, one)]
                .into_iter()
                .find(|(first, _)| runs(cluster, first) == 1)
        });
        signal(&cluster.guest_processes(voter), Signal::SIGCONT);
        task.runner = runner;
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
        let node = cluster.until("the runner is listed", |cluster| cluster.node(self.runner));
        let seats = (node.record.assigned, node.running);
        assert_eq!(seats, (2, 1), "it has kept its seat: {node:?}");
        self.let_run();
        self.assert_ran_once(cluster);
    }

    /// Continues the paused guest process.
    pub fn let_run(&self) {
        signal(&self.paused, Signal::SIGCONT);
    }

    /// Waits for the result. Each volunteer must have run the task once, and earned its credit.
    pub fn assert_ran_once(&self, cluster: &Cluster) {
        let expected = cluster.local("wordcount", "long.txt");
        assert_eq!(cluster.result(&self.job), expected);
        for name in NAMES {
            assert_eq!(runs(cluster, name), 1, "{name}");
            cluster.until(&format!("{name} has its credit"), |cluster| {
                (cluster.node(name)?.record.accepted >= 2).then_some(())
            });
        }
    }
}

impl Drop for LongTask {
    fn drop(&mut self) {
        self.let_run();
    }
}

fn signal(processes: &[i32], signal: Signal) {
    for id in processes {
        // It may have ended with its volunteer.
        let _ = kill(Pid::from_raw(*id), signal);
    }
}

/// How often a volunteer has begun the task.
fn runs(cluster: &Cluster, name: &str) -> usize {
    let log = std::fs::read_to_string(cluster.user.home().join(format!("{name}.log")));
    log.unwrap_or_default().matches(BEGINS).count()
}
