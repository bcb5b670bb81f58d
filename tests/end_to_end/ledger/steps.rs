//! Processes killed at every step of a block between its cut and its report: the leader, the
//! storage nodes that have just done the step, or all at once.

use shared::api::jobs::JobState;
use tests::cluster::Cluster;
use tests::gates::{Gates, Step};
use tests::storage_nodes::{StorageNodes, Torn};

const NAMES: [&str; 3] = ["s1", "s2", "s3"];
const STEPS: [Step; 7] = [
    Step::Persisted,
    Step::Accepted(1),
    Step::Accepted(2),
    Step::Acknowledged,
    Step::Cosigned(1),
    Step::Cosigned(2),
    Step::Certified(2),
];

struct Ledger {
    cluster: Cluster,
    nodes: StorageNodes,
    gates: Gates,
    jobs: Vec<String>,
}

impl Ledger {
    fn start() -> Self {
        let (mut cluster, nodes, gates) = Cluster::start_with_gates();
        cluster.add_volunteers(&["ann", "bob", "eve"]);
        cluster.text_file(20_000);
        Self {
            cluster,
            nodes,
            gates,
            jobs: Vec::new(),
        }
    }

    /// Stops a block of a new job at this step. Returns the storage nodes that have done the step.
    fn stop_at(&mut self, step: Step) -> Vec<&'static str> {
        self.gates.stop_next_at(step);
        self.jobs.push(self.cluster.count_words("lines:8KiB", &[]));
        let done = self.gates.wait_until_stopped();
        let names = done.into_iter().filter_map(|place| NAMES.get(place));
        names.copied().collect()
    }

    /// Every job has its result, and the storage nodes have one history.
    fn is_right(&self) {
        let expected = self.cluster.local("wordcount", "input.txt");
        for job in &self.jobs {
            assert_eq!(self.cluster.result(job), expected);
            assert_eq!(self.cluster.job(job).state, JobState::Complete);
        }
        let roots = self.gates.cosigned_roots();
        let forks: Vec<_> = roots.iter().filter(|(_, roots)| roots.len() > 1).collect();
        assert_eq!(forks, [], "two roots of one size were cosigned");
        let verify = ["ledger", "verify", "--url"];
        for name in NAMES {
            let url = self.nodes.url(name);
            let _ = self
                .cluster
                .user
                .run(&[&verify[..], &[&url]].concat())
                .ended(0);
        }
    }
}

#[test]
fn the_leader_may_be_killed_at_every_step_of_a_block() {
    let mut ledger = Ledger::start();
    for step in STEPS {
        ledger.stop_at(step);
        ledger.cluster.kill_server();
        ledger.gates.open();
        ledger.cluster.start_server();
    }
    ledger.is_right();
}

/// At trust 5 three volunteers must agree: each liar is needed, votes twice on what it gets, and is
/// banned with the evidence before it in the same block.
#[test]
fn the_leader_may_be_killed_at_every_step_of_a_block_in_which_a_liar_is_banned() {
    let (mut cluster, nodes, gates) = Cluster::start_with_gates();
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file(20_000);
    let mut ledger = Ledger {
        cluster,
        nodes,
        gates,
        jobs: Vec::new(),
    };
    for (number, step) in (1..).zip(STEPS) {
        ledger.gates.stop_next_ban_at(step);
        // A job that takes earlier results may leave no seat for its liar.
        let flags = ["--trust", "5", "--fresh"];
        let job = ledger.cluster.count_words("lines:8KiB", &flags);
        ledger.jobs.push(job);
        let (name, address) = (format!("liar{number}"), format!("127.0.9{number}.1"));
        let lies = ["--misbehave", "double"];
        ledger.cluster.spawn_volunteer(&name, &address, &lies);
        let _ = ledger.gates.wait_until_stopped();
        ledger.cluster.kill_server();
        ledger.gates.open();
        ledger.cluster.start_server();
    }
    ledger.cluster.volunteer("eve", &[]);
    ledger.is_right();
}

#[test]
fn storage_nodes_may_be_killed_at_every_step_of_a_block_and_their_last_write_may_be_torn() {
    let mut ledger = Ledger::start();
    // Storage nodes sync data before they answer. So only a write without an answer can be torn.
    for (step, torn) in [
        (Step::Persisted, None),
        (Step::Accepted(1), None),
        (Step::Accepted(1), Some(Torn::Truncated)),
        (Step::Accepted(2), Some(Torn::HalfWritten)),
        (Step::Acknowledged, None),
        (Step::Cosigned(1), Some(Torn::HalfWritten)),
        (Step::Cosigned(2), Some(Torn::Truncated)),
        (Step::Certified(2), None),
    ] {
        let mut killed = ledger.stop_at(step);
        if killed.is_empty() {
            killed.push("s2");
        }
        for name in &killed {
            ledger.nodes.kill(name);
            if let Some(torn) = torn {
                ledger.nodes.tear(name, torn);
            }
        }
        ledger.gates.open();
        for name in &killed {
            ledger.nodes.start_again(&ledger.cluster.user, name);
        }
    }
    ledger.is_right();
}

#[test]
fn everything_may_be_killed_at_once_at_every_step_of_a_block() {
    let mut ledger = Ledger::start();
    for step in STEPS {
        ledger.stop_at(step);
        ledger.cluster.kill_server();
        for name in NAMES {
            ledger.nodes.kill(name);
        }
        ledger.gates.open();
        for name in NAMES {
            ledger.nodes.start_again(&ledger.cluster.user, name);
        }
        ledger.cluster.start_server();
    }
    ledger.is_right();
}
