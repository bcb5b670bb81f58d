//! Outages, losses and appeals in a random order. An honest job never fails verification, and no
//! reader hands out bytes that it has disproved itself, or that a Void has. A stopped job stays so,
//! and keeps its reason.

use crate::jobs::recompute::LIARS;
use shared::api::jobs::{JobReason, JobState};
use shared::ids::Digest;
use tests::between::{Deed, between};
use tests::cluster::Cluster;
use tests::command_line::words;
use tests::programs::hard_working;
use tests::storage_nodes::StorageNodes;

/// A range needs no stored inputs, which a rebuilt database may lack. Each task prints its bounds.
const JOB: &str = "--program echo.wasm --range 0..3 --chunk 1 --no-trial";
const LINES: &str = "0 1\n1 2\n2 3\n";
/// The key files of the two owners. Honest volunteers work for one, and the liars for the other.
const LUCKY: &str = "lucky.key";
const CHEATED: &str = "cheated.key";
/// The data directory in which the cheated owner recomputes.
const PROVER: &str = "prover";

#[derive(Debug, Clone, Copy)]
enum Event {
    Appeal,
    /// The owner recomputes, but the server never gets the appeal.
    LostAppeal,
    Crash,
    Backup,
    RestoreBackup,
    RebuildDatabase,
    SwitchReferee,
    StallLedger,
    OnlyLaggingNode,
    AdminStop,
    FailureLimit,
}

const EVENTS: [Event; 11] = [
    Event::Appeal,
    Event::LostAppeal,
    Event::Crash,
    Event::Backup,
    Event::RestoreBackup,
    Event::RebuildDatabase,
    Event::SwitchReferee,
    Event::StallLedger,
    Event::OnlyLaggingNode,
    Event::AdminStop,
    Event::FailureLimit,
];

struct Day {
    cluster: Cluster,
    nodes: StorageNodes,
    honest: Vec<String>,
    lied: String,
    /// Stopped jobs of the lucky owner, with their reasons.
    stopped: Vec<(String, Option<JobReason>)>,
    has_referee: bool,
    has_proof: bool,
    has_void: bool,
    backups: u32,
    reads: u32,
}

impl Day {
    fn begin() -> Self {
        let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
        cluster.user.file("echo.wasm", hard_working());
        let honest = cluster.submit(&words(&format!("{JOB} --key {LUCKY}")));
        let lied = cluster.submit(&words(&format!("{JOB} --key {CHEATED}")));

        // Nobody works for their own jobs.
        cluster.add_volunteers_with(&["ann", "bob"], &["--owner-key", CHEATED]);
        let lying = ["--owner-key", LUCKY, "--misbehave", "wrong-output"];
        cluster.add_volunteers_with(&LIARS, &lying);

        let mut day = Self {
            cluster,
            nodes,
            honest: vec![honest],
            lied,
            stopped: Vec::new(),
            has_referee: true,
            has_proof: false,
            has_void: false,
            backups: 0,
            reads: 0,
        };
        day.until_ended(&day.honest[0], LUCKY);
        day.until_ended(&day.lied, CHEATED);
        day.happen(Event::Backup);
        day
    }

    fn until_ended(&self, job: &str, key: &str) {
        let key = self.cluster.user.home().join(key);
        self.cluster.until("the job ends", |cluster| {
            cluster.job_of(job, &key).ended_at_ms
        });
    }

    fn happen(&mut self, event: Event) {
        match event {
            Event::Appeal => self.prove(&self.cluster.url()),
            Event::LostAppeal => {
                let deaf = between(&self.cluster, |asked| {
                    if asked.contains("/appeals") {
                        Deed::Missing
                    } else {
                        Deed::Honest
                    }
                });
                self.prove(&deaf);
            }
            Event::Crash => self.restart(false, |_| {}),
            Event::Backup => {
                self.backups += 1;
                let backup = format!("backup {}.tar --data coordinator", self.backups);
                let _ = self.cluster.user.run(&words(&backup)).ended(0);
            }
            Event::RestoreBackup => {
                let restore = format!("restore {}.tar --data coordinator", self.backups);
                self.restart(true, |cluster| {
                    std::fs::remove_dir_all(cluster.coordinator.directory()).unwrap();
                    let _ = cluster.user.run(&words(&restore)).ended(0);
                });
            }
            Event::RebuildDatabase => {
                self.restart(true, |cluster| cluster.coordinator.lose_database());
            }
            Event::SwitchReferee => {
                self.has_referee = !self.has_referee;
                self.restart(false, |_| {});
            }
            Event::StallLedger => self.read_from_s3_alone(),
            Event::OnlyLaggingNode => {
                self.nodes.kill("s3");
                let job = format!("{JOB} --key {LUCKY} --fresh");
                let job = self.cluster.submit(&words(&job));
                self.until_ended(&job, LUCKY);
                self.honest.push(job);
                self.read_from_s3_alone();
            }
            Event::AdminStop => {
                // There are too few volunteers for it.
                let job = format!("{JOB} --key {LUCKY} --fresh --trust 15");
                let job = self.cluster.submit(&words(&job));
                let stop = ["job", "cancel", &job, "--data", "admin"];
                let _ = self.cluster.run_as_admin(&stop).ended(0);
                self.note_stop(job, None);
            }
            Event::FailureLimit => {
                let job = "--program echo.wasm --range 0..5000 --chunk 1 --no-trial --fresh";
                let job = format!("{job} --key {LUCKY} --limit fuel=1 --max-failures 1");
                let job = self.cluster.submit(&words(&job));
                self.note_stop(job, Some(JobReason::TooManyFailures));
            }
        }
    }

    fn note_stop(&mut self, job: String, reason: Option<JobReason>) {
        self.until_ended(&job, LUCKY);
        self.stopped.push((job, reason));
    }

    fn restart(&mut self, recovers: bool, meanwhile: impl FnOnce(&Cluster)) {
        self.cluster.kill_server();
        meanwhile(&self.cluster);

        let node = self.nodes.url("s1");
        let mut args = vec!["--referee", if self.has_referee { "on" } else { "off" }];
        if recovers {
            args.extend(["--recover-from", &node]);
        }
        self.cluster.set_serve_args(&args);
        self.cluster.start_server();
    }

    fn read_from_s3_alone(&mut self) {
        self.nodes.kill("s1");
        self.nodes.kill("s2");
        if !self.nodes.is_running("s3") {
            self.nodes.start_again(&self.cluster.user, "s3");
        }
        self.assert_promises(&[0, 6]);

        for name in ["s1", "s2"] {
            self.nodes.start_again(&self.cluster.user, name);
        }
        self.cluster.until_ready();
    }

    fn prove(&mut self, url: &str) {
        let read = format!(
            "{} --key {CHEATED} --data {PROVER} --recompute all",
            self.lied
        );
        assert_eq!(self.read(&read, url), (7, None));
        self.has_proof = true;
    }

    /// Runs `job results`. Returns its exit code, and the result if it has written one.
    fn read(&mut self, args: &str, url: &str) -> (i32, Option<Vec<u8>>) {
        self.reads += 1;
        let file = format!("result-{}", self.reads);
        let line = format!("job results {args} --output {file} --url {url}");
        let ran = self.cluster.user.run(&words(&line));
        println!("{line}: {ran:?}");
        (
            ran.code,
            std::fs::read(self.cluster.user.home().join(file)).ok(),
        )
    }

    /// `honest_codes` are the exit codes that a reader of an honest job may get.
    fn assert_promises(&mut self, honest_codes: &[i32]) {
        let coordinator = self.cluster.url();
        for job in self.honest.clone() {
            let read = format!("{job} --key {LUCKY} --recompute 0");
            let (code, result) = self.read(&read, &coordinator);
            assert!(honest_codes.contains(&code));
            assert_eq!(result.as_deref(), (code == 0).then_some(LINES.as_bytes()));
        }

        let key = self.cluster.user.home().join(LUCKY);
        for (job, reason) in &self.stopped {
            let view = self.cluster.job_of(job, &key);
            assert_eq!(view.state, JobState::Stopped);
            assert_eq!(view.reason.as_deref(), reason.map(JobReason::words));
        }

        self.has_void |= self.cluster.entries().any(|entry| entry.kind == "Void");
        let newcomer = format!("newcomer-{}", self.reads);
        for (data, knows) in [(PROVER, self.has_proof), (&newcomer, self.has_void)] {
            let read = format!("{} --key {CHEATED} --data {data} --recompute 0", self.lied);
            let (code, result) = self.read(&read, &coordinator);
            assert!(!knows || (code != 0 && result.is_none()), "{data}");
        }
    }

    /// Honest volunteers put everything right in the end.
    fn end(mut self) {
        self.has_referee = true;
        self.restart(false, |_| {});
        self.cluster.add_volunteers(&["cat", "dan"]);

        let read = format!("{} --key {CHEATED} --data {PROVER} --wait", self.lied);
        let url = self.cluster.url();
        let result = loop {
            // The reader may repeat an appeal first, and refuse until the referee has ruled.
            if let (0, result) = self.read(&read, &url) {
                break result;
            }
            assert!(self.reads < 200, "the job is never repaired");
        };
        assert_eq!(result.as_deref(), Some(LINES.as_bytes()));
    }
}

#[test]
fn honest_jobs_never_fail_verification_and_disproved_bytes_never_return() {
    let seed = tests::seed();
    let rounds = if tests::is_full() { 2 } else { 1 };
    let mut events: Vec<_> = EVENTS.repeat(rounds).into_iter().enumerate().collect();
    events.sort_by_key(|(number, _)| Digest::of(format!("{seed} {number}").as_bytes()));

    let mut day = Day::begin();
    for (_, event) in events {
        println!("{event:?}");
        day.happen(event);
        day.assert_promises(&[0]);
    }
    day.end();
}
