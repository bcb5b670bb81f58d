//! The set-up of `docs/operations/cluster.md` on one machine: three coordinators, PostgreSQL, an S3
//! server and three storage nodes behind nginx. Jobs run while its parts are killed or frozen at
//! random, and while blobs are lost or damaged.

use crate::cluster::{Cluster, LongTask, ONLY_SHORT_TASKS, metric};
use crate::command_line::{CommandLine, Ran};
use crate::coordinator_process::Coordinator;
use crate::other_servers::OtherServer;
use crate::ports::free_address;
use crate::postgres::OwnServer;
use crate::storage_nodes::StorageNodes;
use serde::Serialize;
use shared::ids::Digest;
use std::collections::BTreeMap;
use std::fs;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::SeqCst};
use std::time::{Duration, Instant};

/// Longest time for which a part stays away, and between two faults.
const MOST_PAUSE_MS: u64 = 2000;
/// Exit code of a command that cannot reach the coordinator. Scripts try again after it.
const UNREACHABLE: i32 = 6;
/// Exit code of a command whose data the server has lost. Users post the job again.
const LOST: i32 = 8;
/// Longest time for which a process is frozen: long enough for a leader to lose its lease.
const MOST_FROZEN_MS: u64 = 20_000;
/// Number of the newest objects that one fault removes or damages.
const HIT_OBJECTS: usize = 4;

/// Something that goes wrong in a cluster.
#[derive(Debug, Clone, Copy)]
pub enum Fault {
    /// With signal 9.
    Killed(Part),
    /// With SIGSTOP.
    FrozenLeader,
    FrozenFollower,
    FrozenStorageNode,
    LostBlobs,
    DamagedBlobs,
}

impl Fault {
    pub const KILLS: [Self; 6] = [
        Self::Killed(Part::Leader),
        Self::Killed(Part::Follower),
        Self::Killed(Part::Database),
        Self::Killed(Part::BlobStore),
        Self::Killed(Part::StorageNode),
        Self::Killed(Part::Proxy),
    ];
    pub const OTHERS: [Self; 5] = [
        Self::FrozenLeader,
        Self::FrozenFollower,
        Self::FrozenStorageNode,
        Self::LostBlobs,
        Self::DamagedBlobs,
    ];
}

#[derive(Debug, Clone, Copy)]
pub enum Part {
    Leader,
    Follower,
    Database,
    BlobStore,
    StorageNode,
    Proxy,
}

/// What has happened.
#[derive(Debug, Default, Serialize)]
pub struct Report {
    /// The leader's part of the downloaded bytes, before the first fault.
    pub leaders_share: f64,
    pub faults: BTreeMap<String, u32>,
    /// Jobs whose verified results were equal to those of a local run. There are no others.
    pub jobs: u32,
    /// Jobs that were stopped because an input was lost, and were posted again.
    pub lost_jobs: u32,
    /// Commands that gave up with exit code 6, and were run again.
    pub repeated_commands: u32,
}

#[derive(Debug)]
pub struct Chaos {
    /// Runs through the first round of faults.
    long_task: Option<LongTask>,
    nginx: OtherServer,
    others: [Coordinator; 2],
    nodes: StorageNodes,
    cluster: Cluster,
    minio: OtherServer,
    database: OwnServer,
    /// State of the random numbers.
    drawn: Digest,
}

/// A user who posts one job after the other, and checks each result.
struct Submitter {
    user: CommandLine,
    url: String,
    jobs: AtomicU32,
    lost_jobs: AtomicU32,
    repeated: AtomicU32,
    has_ended: AtomicBool,
}

/// Ends the submitter's work, also when the other thread panics.
struct Ending<'a>(&'a AtomicBool);

impl Drop for Ending<'_> {
    fn drop(&mut self) {
        self.0.store(true, SeqCst);
    }
}

impl Chaos {
    pub fn start(seed: u64) -> Self {
        let (database, minio, front) = (OwnServer::start(), OtherServer::minio(), free_address());
        let mut args = minio.blob_args("", &format!("http://{}", minio.address()));
        args.extend([
            format!("--database={}", database.url),
            format!("--public-url=http://{front}"),
        ]);
        let fixed = [
            "--peer-url=http://{listen}",
            "--trusted-proxy=127.0.0.1",
            "--join-work=0",
        ];
        let args: Vec<&str> = args.iter().map(String::as_str).chain(fixed).collect();
        let (mut cluster, nodes) = Cluster::start_with_storage(3, &args);
        let others = ["second", "third"].map(|name| {
            let mut other = cluster.coordinator.another(&cluster.user, name);
            other.start(&cluster.user);
            other
        });
        for other in &others {
            cluster.until("it follows", |_| {
                metric(other.address(), "manyhands_following").filter(|follows| *follows > 0.0)
            });
        }
        let [second, third] = others.each_ref().map(Coordinator::address);
        let nginx = OtherServer::nginx(front, [cluster.address(), second, third]);
        cluster.reach_at(front);
        approve(&cluster, &cluster.user);
        LongTask::add_volunteers(&mut cluster, &[]);
        let long_task = Some(LongTask::begin(&cluster));
        cluster.add_volunteers_with(&["ann", "bob", "eve"], &ONLY_SHORT_TASKS);
        Self {
            long_task,
            nginx,
            others,
            nodes,
            cluster,
            minio,
            database,
            drawn: Digest::of(&seed.to_be_bytes()),
        }
    }

    /// Causes each of the `faults` once in every round, until `lasts` has passed. Panics if a result is
    /// wrong, a process ends by itself, or a copy of the ledger does not verify.
    pub fn run(mut self, faults: &[Fault], lasts: Duration) -> Report {
        let submitter = Submitter::approved_by(&self.cluster);
        submitter.check_one_job();
        let sent = self.coordinators().map(|coordinator| {
            metric(coordinator.address(), "manyhands_blob_sent_bytes_total").expect("it counts")
        });
        let mut report = Report {
            leaders_share: sent[0] / sent.iter().sum::<f64>(),
            ..Report::default()
        };
        let began = Instant::now();
        std::thread::scope(|scope| {
            let _ending = Ending(&submitter.has_ended);
            scope.spawn(|| submitter.work());
            while report.faults.is_empty() || began.elapsed() < lasts {
                self.round(faults, &submitter, &mut report);
                if let Some(long_task) = self.long_task.take() {
                    self.until_job_ends("the first round", &submitter);
                    long_task.finish(&self.cluster);
                }
            }
        });
        submitter.check_one_job();
        for coordinator in self.coordinators() {
            assert_eq!(coordinator.ended(), None, "{}", coordinator.log());
        }
        let urls = self.nodes.names().map(|name| self.nodes.url(name));
        for url in urls.chain([self.cluster.url()]) {
            let verify = ["ledger", "verify", "--url", &url];
            let _ = submitter.user.run(&verify).ended(0);
        }
        report.jobs = submitter.jobs.into_inner();
        report.lost_jobs = submitter.lost_jobs.into_inner();
        report.repeated_commands = submitter.repeated.into_inner();
        report
    }

    fn round(&mut self, faults: &[Fault], submitter: &Submitter, report: &mut Report) {
        let mut faults = faults.to_vec();
        faults.sort_by_cached_key(|_| self.draw(u64::MAX));
        for fault in faults {
            self.pause();
            self.cause(fault);
            *report.faults.entry(format!("{fault:?}")).or_default() += 1;
            // Other faults come while the cluster still recovers.
            if self.draw(2) == 0 {
                self.until_job_ends(&format!("{fault:?}"), submitter);
            }
        }
    }

    fn until_job_ends(&self, after: &str, submitter: &Submitter) {
        let before = submitter.jobs.load(SeqCst);
        self.cluster
            .until(&format!("a job ends after {after}"), |_| {
                assert!(
                    !submitter.has_ended.load(SeqCst),
                    "the submitter has failed"
                );
                (submitter.jobs.load(SeqCst) > before).then_some(())
            });
    }

    fn cause(&mut self, fault: Fault) {
        match fault {
            Fault::Killed(part) => self.kill_and_start(part),
            Fault::FrozenLeader => self.freeze_coordinator(1.0),
            Fault::FrozenFollower => self.freeze_coordinator(0.0),
            Fault::FrozenStorageNode => {
                let name = format!("s{}", self.draw(3) + 1);
                self.nodes.pause(&name);
                std::thread::park_timeout(Duration::from_millis(self.draw(MOST_FROZEN_MS)));
                self.nodes.resume(&name);
            }
            // The coordinator may delete an object at the same time, so errors are ignored.
            Fault::LostBlobs => {
                for object in self.newest_objects() {
                    let _ = fs::remove_dir_all(object);
                }
            }
            // MinIO has checksums of its own. It returns wrong bytes only for swapped objects.
            Fault::DamagedBlobs => {
                let aside = self.minio.folder().join("aside");
                for [first, second] in self.newest_objects().as_chunks().0 {
                    for (from, to) in [(first, &aside), (second, first), (&aside, second)] {
                        let _ = fs::rename(from, to);
                    }
                }
            }
        }
    }

    /// The folders in which MinIO keeps the objects that were written last. These are the most
    /// likely to have no copy at a storage node yet.
    fn newest_objects(&self) -> Vec<PathBuf> {
        let inside = |folder: PathBuf| {
            let entries = fs::read_dir(folder).into_iter().flatten().flatten();
            entries.map(|entry| entry.path())
        };
        let store = self.minio.folder().join("data/hands/coordinator");
        let groups = inside(store).filter(|path| path.file_name().is_some_and(|it| it.len() == 2));
        let mut objects: Vec<PathBuf> = groups.flat_map(inside).collect();
        objects.sort_by_cached_key(|path| fs::metadata(path).and_then(|it| it.modified()).ok());
        assert!(objects.len() >= HIT_OBJECTS, "{objects:?}");
        objects.split_off(objects.len() - HIT_OBJECTS)
    }

    fn kill_and_start(&mut self, part: Part) {
        match part {
            Part::Leader => self.restart_coordinator(1.0),
            Part::Follower => self.restart_coordinator(0.0),
            Part::Database => {
                self.database.stop("immediate");
                self.pause();
                self.database.start_again();
            }
            Part::BlobStore => {
                self.minio.kill();
                self.pause();
                self.minio.start_again();
            }
            Part::StorageNode => {
                let name = format!("s{}", self.draw(3) + 1);
                self.nodes.kill(&name);
                self.pause();
                self.nodes.start_again(&self.cluster.user, &name);
            }
            Part::Proxy => {
                self.nginx.kill();
                self.pause();
                self.nginx.start_again();
            }
        }
    }

    /// The address of a coordinator whose metric `manyhands_leading` has this value.
    fn find_coordinator(&mut self, leading: f64) -> SocketAddr {
        let mut addresses = self.coordinators().map(|coordinator| coordinator.address());
        addresses.sort_by_cached_key(|_| self.draw(u64::MAX));
        self.cluster.until("such a coordinator runs", |_| {
            let mut all = addresses.into_iter();
            all.find(|address| metric(*address, "manyhands_leading") == Some(leading))
        })
    }

    fn freeze_coordinator(&mut self, leading: f64) {
        let address = self.find_coordinator(leading);
        let frozen = Duration::from_millis(self.draw(MOST_FROZEN_MS));
        for coordinator in self.coordinators() {
            if coordinator.address() == address {
                coordinator.pause();
                std::thread::park_timeout(frozen);
                coordinator.resume();
            }
        }
    }

    fn restart_coordinator(&mut self, leading: f64) {
        let address = self.find_coordinator(leading);
        let pause = Duration::from_millis(self.draw(MOST_PAUSE_MS));
        let Cluster {
            coordinator, user, ..
        } = &mut self.cluster;
        for coordinator in self.others.iter_mut().chain([coordinator]) {
            assert_eq!(coordinator.ended(), None, "{}", coordinator.log());
            if coordinator.address() == address {
                coordinator.kill();
                std::thread::park_timeout(pause);
                coordinator.start(user);
            }
        }
    }

    /// The first is the first leader.
    const fn coordinators(&mut self) -> [&mut Coordinator; 3] {
        let [second, third] = &mut self.others;
        [&mut self.cluster.coordinator, second, third]
    }

    /// Lets a fault come, or last, for a random time.
    fn pause(&mut self) {
        std::thread::park_timeout(Duration::from_millis(self.draw(MOST_PAUSE_MS)));
    }

    fn draw(&mut self, below: u64) -> u64 {
        self.drawn = Digest::of(&self.drawn.0);
        let first = self.drawn.0.first_chunk().expect("a hash is longer");
        u64::from_be_bytes(*first) % below
    }
}

/// Lets a user post jobs.
fn approve(cluster: &Cluster, user: &CommandLine) {
    let key = user.run(&["key", "show"]).ended(0);
    let approve = ["key", "approve", key.text().trim()];
    let _ = cluster.run_as_admin(&approve).ended(0);
}

impl Submitter {
    fn approved_by(cluster: &Cluster) -> Self {
        let user = CommandLine::default();
        approve(cluster, &user);
        Self {
            user,
            url: cluster.url(),
            jobs: AtomicU32::new(0),
            lost_jobs: AtomicU32::new(0),
            repeated: AtomicU32::new(0),
            has_ended: AtomicBool::new(false),
        }
    }

    fn work(&self) {
        let _ending = Ending(&self.has_ended);
        while !self.has_ended.load(SeqCst) {
            self.check_one_job();
        }
    }

    /// Its inputs and outputs are new, and too large for the database.
    fn check_one_job(&self) {
        let number = self.jobs.load(SeqCst);
        let lines = (0..60_000).map(|line| format!("job{number}word{line}\n"));
        self.user.file("input.txt", lines.collect::<String>());
        let (job, result) = loop {
            let submit = "job submit --program wordcount --input input.txt --split lines:100KiB";
            let job = self.run(submit).ended(0).text().trim().to_owned();
            let results = self.run(&format!("job results {job} --wait"));
            if results.code != LOST {
                break (job, results.ended(0).stdout);
            }
            // An output is computed again or repaired, so only an input can be the cause.
            assert!(results.stderr.contains("post it again"), "{results:?}");
            assert!(self.lost_jobs.fetch_add(1, SeqCst) < 200, "{results:?}");
        };
        let local = ["program", "run", "wordcount", "--input", "input.txt"];
        assert!(result == self.user.run(&local).ended(0).stdout, "job {job}");
        self.jobs.fetch_add(1, SeqCst);
    }

    fn run(&self, line: &str) -> Ran {
        let args: Vec<&str> = line.split(' ').chain(["--url", &self.url]).collect();
        loop {
            let ran = self.user.run(&args);
            if ran.code != UNREACHABLE {
                return ran;
            }
            let repeated = self.repeated.fetch_add(1, SeqCst);
            assert!(repeated < 200, "{line}: {}", ran.stderr);
        }
    }
}
