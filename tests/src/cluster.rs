//! Cluster of processes on one machine: a coordinator, and volunteers on different networks.

mod client;
mod input;
mod long_task;
mod template;
mod volunteers;

use crate::between::{Deed, before};
use crate::command_line::{CommandLine, Ran};
use crate::coordinator_process::Coordinator;
use crate::gates::Gates;
use crate::storage_nodes::StorageNodes;
pub use client::LedgerClient;
pub use long_task::{LongTask, ONLY_SHORT_TASKS};
use platform::clock::Clock;
use rcgen::{BasicConstraints, CertificateParams, IsCa, KeyPair};
use shared::api::jobs::{JobView, WaitingReason};
use shared::api::ledger::EntryView;
use shared::api::nodes::NodeView;
use shared::api::standing_jobs::StandingJobView;
use shared::api::status::Status;
use shared::crypto::codec::Canonical as _;
use shared::crypto::key_file;
use shared::ids::{NodeKey, UnixMs};
use shared::ledger::feature;
use shared::vote::cert::Cert;
use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::time::{Duration, Instant};
use volunteers::Volunteer;

/// Flag of `job submit` with which the seats of a task start together, and no task waits for more
/// votes than a majority.
pub const SEATS_TOGETHER: &str = "--policy=fast";

/// Timeout for a condition. An idle machine needs far less.
const TIMEOUT: Duration = Duration::from_mins(4);
/// Shortest and longest pause between two checks of a condition. It grows with the wait.
const LOOK_EVERY: [Duration; 2] = [Duration::from_millis(20), Duration::from_millis(500)];

/// The coordinator's own certificate.
const CERTIFICATE: &str = "certificate.pem";

/// The processes. Dropping it kills them all.
#[derive(Debug)]
pub struct Cluster {
    /// The coordinator.
    pub coordinator: Coordinator,
    /// Home directory of the submitter, in which the processes run too. It is dropped last.
    pub user: CommandLine,
    /// The certificate to trust, if the coordinator serves TLS.
    certificate: Option<&'static str>,
    /// A proxy or follower through which users reach the coordinator.
    front: Option<SocketAddr>,
    volunteers: Vec<Volunteer>,
}

/// The certificate of a coordinator with these flags, in its user's home.
fn certificate_of(serve_args: &[&str]) -> Option<&'static str> {
    if serve_args.contains(&"--tls") {
        return Some("coordinator/tls.pem");
    }
    serve_args.contains(&"--tls-cert").then_some(CERTIFICATE)
}

fn make_certificate(user: &CommandLine) {
    let made = rcgen::generate_simple_self_signed(vec!["127.0.0.1".into()]);
    let made = made.expect("the names are names");
    user.file(CERTIFICATE, made.cert.pem());
    user.file("key.pem", made.signing_key.serialize_pem());
}

impl Cluster {
    /// Starts a coordinator with these further flags, without volunteers. With
    /// `--tls self-signed`, all commands trust its certificate. Without flags, it has been started
    /// once before, and its ledger has the built-in programs.
    pub fn start(serve_args: &[&str]) -> Self {
        let user = CommandLine::default();
        if serve_args.is_empty() {
            template::copy_once(&user.home().join("coordinator"));
        }
        Self::start_in(user, serve_args)
    }

    /// Starts a coordinator with these volunteers, and writes an `input.txt` of about so many
    /// bytes.
    pub fn start_with_volunteers(names: &[&str], input_bytes: usize) -> Self {
        let mut cluster = Self::start(&[]);
        cluster.add_volunteers(names);
        cluster.text_file(input_bytes);
        cluster
    }

    /// Starts a coordinator 50 s in the past, to shorten the wait for a deadline.
    pub fn start_in_the_past() -> Self {
        let mut user = CommandLine::default();
        user.set_clock(Some(UnixMs(Clock::System.now().0 - 50_000)));
        Self::start_in(user, &[])
    }

    /// Restarts the coordinator with the real clock.
    pub fn return_to_the_present(&mut self) {
        self.kill_server();
        self.user.set_clock(None);
        self.start_server();
    }

    /// Starts a coordinator with the data in a user's home, in the folder `coordinator`.
    pub fn start_in(user: CommandLine, serve_args: &[&str]) -> Self {
        let args = serve_args.iter().map(ToString::to_string).collect();
        let mut cluster = Self {
            coordinator: Coordinator::new(&user, "coordinator", args),
            user,
            certificate: certificate_of(serve_args),
            front: None,
            volunteers: Vec::new(),
        };
        cluster.start_server();
        assert!(
            !cluster.log().contains("without its built-in programs"),
            "this test needs the built-in programs: `cargo xtask programs` builds them"
        );
        cluster
    }

    /// Starts a coordinator with TLS, without volunteers. Its own certificate for 127.0.0.1 is in
    /// `certificate.pem`.
    pub fn start_tls() -> Self {
        let user = CommandLine::default();
        make_certificate(&user);
        let args = ["--tls-cert", CERTIFICATE, "--tls-key", "key.pem"];
        Self::start_in(user, &args)
    }

    /// Starts a coordinator without volunteers, and `count` storage nodes s1, s2, … in processes of
    /// their own. Their operators have approved its policy.
    pub fn start_with_storage(count: usize, serve_args: &[&str]) -> (Self, StorageNodes) {
        Self::start_in_with_storage(CommandLine::default(), count, serve_args)
    }

    /// Like [`start_with_storage`](Self::start_with_storage), in a user's home and with that user's
    /// binary.
    pub fn start_in_with_storage(
        user: CommandLine,
        count: usize,
        serve_args: &[&str],
    ) -> (Self, StorageNodes) {
        let nodes = StorageNodes::start(&user, count);
        let cluster = Self::found(user, &nodes, serve_args, &nodes.serve_args());
        (cluster, nodes)
    }

    /// Like [`start_with_storage`](Self::start_with_storage), with three storage nodes and a gate
    /// in front of each.
    pub fn start_with_gates() -> (Self, StorageNodes, Gates) {
        let user = CommandLine::default();
        let nodes = StorageNodes::start(&user, 3);
        let addresses = ["s1", "s2", "s3"].map(|name| nodes.address(name));
        let gates = Gates::before(&addresses);
        let cluster = Self::found(user, &nodes, &[], &gates.serve_args());
        (cluster, nodes, gates)
    }

    /// Like [`start_with_storage`](Self::start_with_storage), with three storage nodes. A proxy
    /// before s3 does this with the leader's requests.
    pub fn start_with_proxy(
        deed: impl Fn(&str) -> Deed + Send + Sync + 'static,
    ) -> (Self, StorageNodes) {
        let user = CommandLine::default();
        let nodes = StorageNodes::start(&user, 3);
        let mut storage = nodes.serve_args();
        let last = storage.last_mut().expect("there are storage nodes");
        *last = before(nodes.address("s3"), deed);
        let cluster = Self::found(user, &nodes, &[], &storage);
        (cluster, nodes)
    }

    fn found(
        user: CommandLine,
        nodes: &StorageNodes,
        serve_args: &[&str],
        storage: &[String],
    ) -> Self {
        let storage = storage.iter().map(String::as_str);
        let args: Vec<&str> = serve_args.iter().copied().chain(storage).collect();
        let cluster = Self::start_in(user, &args);
        let policy = cluster.until("the policy is told", |cluster| {
            let log = cluster.coordinator.log();
            let (_, after) = log.split_once("the ledger's policy policy=")?;
            after.get(..64).map(str::to_owned)
        });
        for name in nodes.names() {
            nodes.approve(&cluster.user, name, &policy);
        }
        cluster
    }

    /// Replaces the files with the coordinator's certificate and key.
    pub fn renew_certificate(&self) {
        make_certificate(&self.user);
    }

    /// Like [`renew_certificate`](Self::renew_certificate), with the certificate of a CA, as
    /// `openssl req -x509` makes it.
    pub fn renew_with_certificate_of_ca(&self) {
        self.renew_with(|certificate| {
            certificate.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        });
    }

    /// Like [`renew_certificate`](Self::renew_certificate), with one that has ended.
    pub fn renew_with_ended_certificate(&self) {
        self.renew_with(|certificate| certificate.not_after = rcgen::date_time_ymd(2020, 1, 1));
    }

    fn renew_with(&self, change: impl FnOnce(&mut CertificateParams)) {
        let names = vec!["127.0.0.1".to_owned()];
        let mut certificate = CertificateParams::new(names).expect("the names are names");
        change(&mut certificate);
        let key = KeyPair::generate().expect("a key can be made");
        let made = certificate.self_signed(&key).expect("the key signs");
        self.user.file(CERTIFICATE, made.pem());
        self.user.file("key.pem", key.serialize_pem());
    }

    /// `http://127.0.0.1:PORT`, or `https://…`.
    pub fn url(&self) -> String {
        let scheme = if self.certificate.is_some() {
            "https"
        } else {
            "http"
        };
        format!("{scheme}://{}", self.address())
    }

    /// Address of the coordinator.
    pub fn address(&self) -> SocketAddr {
        self.front.unwrap_or(self.coordinator.address())
    }

    /// Lets commands and new volunteers use this proxy or follower from now on.
    pub const fn reach_at(&mut self, front: SocketAddr) {
        self.front = Some(front);
    }

    /// Sets the further flags of the coordinator from its next start on.
    pub fn set_serve_args(&mut self, args: &[&str]) {
        self.coordinator.set_args(args);
    }

    /// Log of the coordinator since its last start.
    pub fn log(&self) -> String {
        self.coordinator.log()
    }

    /// Starts the coordinator, also after it was killed, and waits until it is ready.
    pub fn start_server(&mut self) {
        self.spawn_server();
        self.until_ready();
    }

    /// Waits until the coordinator answers as the leader.
    pub fn until_ready(&self) {
        self.until("the coordinator is ready", |cluster| {
            let is_ready = if cluster.certificate.is_some() {
                cluster.run(&["job", "list"]).code == 0
            } else {
                cluster.get("/readyz").is_some_and(|(code, _)| code == 200)
            };
            is_ready.then_some(())
        });
    }

    /// Starts the coordinator and does not wait for it.
    pub fn spawn_server(&mut self) {
        self.coordinator.start(&self.user);
    }

    /// Kills the coordinator with signal 9.
    pub fn kill_server(&mut self) {
        self.coordinator.kill();
    }

    /// Kills the coordinator, starts it again and waits until it is ready.
    pub fn restart_server(&mut self) {
        self.kill_server();
        self.start_server();
    }

    /// The coordinator's record of a volunteer.
    pub fn node(&self, name: &str) -> Option<NodeView> {
        let text = std::fs::read_to_string(self.user.home().join(name).join("node.key")).ok()?;
        let (_, key) = key_file::read(&text).ok()?;
        self.node_of_key(key.node_key())
    }

    /// The coordinator's record of the node with this key.
    pub fn node_of_key(&self, key: NodeKey) -> Option<NodeView> {
        let (code, body) = self.get(&format!("/api/v1/nodes/{key}"))?;
        (code == 200).then(|| serde_json::from_slice(&body).expect("a node's view"))
    }

    /// Status of the coordinator.
    pub fn status(&self) -> Option<Status> {
        let (code, body) = self.get("/api/v1/status")?;
        (code == 200).then(|| serde_json::from_slice(&body).expect("a status"))
    }

    /// Waits until exactly this many volunteers are connected.
    #[track_caller]
    pub fn until_connected(&self, count: u32) {
        self.until(&format!("{count} volunteers are connected"), |cluster| {
            (cluster.status()?.nodes.connected == count).then_some(())
        });
    }

    /// Runs a command of the admin against this coordinator.
    pub fn run_as_admin(&self, args: &[&str]) -> Ran {
        let token = self.coordinator.directory().join("admin.token");
        let token = token.to_str().expect("our own path");
        self.run(&[args, &["--token-file", token]].concat())
    }

    /// Runs a command of the submitter against this coordinator.
    pub fn run(&self, args: &[&str]) -> Ran {
        let url = self.url();
        let mut all = args.to_vec();
        let end = all.iter().position(|arg| *arg == "--").unwrap_or(all.len());
        all.splice(end..end, ["--url", url.as_str(), "--json"]);
        if let Some(certificate) = self.certificate {
            all.splice(end..end, ["--ca", certificate]);
        }
        self.user.run(&all)
    }

    /// Submits a job and returns its id.
    pub fn submit(&self, args: &[&str]) -> String {
        let ran = self.run(&[&["job", "submit"], args].concat()).ended(0);
        let told = ran.json();
        told.get("job_id")
            .and_then(|id| id.as_str())
            .expect("a job id")
            .to_owned()
    }

    /// Submits a word count of `input.txt` with this split and further arguments.
    pub fn count_words(&self, split: &str, more: &[&str]) -> String {
        let input = ["--program", "wordcount", "--input", "input.txt"];
        self.submit(&[&input[..], &["--split", split], more].concat())
    }

    /// Submits a word count of `input.txt` while there are no volunteers, and waits until its entry
    /// is on the ledger. So no task is decided before volunteers join.
    pub fn count_words_later(&self, split: &str) -> String {
        let job = self.count_words(split, &[]);
        self.until("the job waits for volunteers", |cluster| {
            let waiting = cluster.job(&job).waiting;
            matches!(waiting, Some(WaitingReason::TooFewVolunteers { .. })).then_some(())
        });
        self.until_on_ledger(&job);
        job
    }

    /// Waits until a job has ended and returns its verified result.
    pub fn result(&self, job: &str) -> Vec<u8> {
        self.result_with(job, &[])
    }

    /// Like [`result`](Self::result), but recomputes no task. So the reader notices no lie, and
    /// reports none to the server.
    pub fn voted_result(&self, job: &str) -> Vec<u8> {
        self.result_with(job, &["--recompute", "0"])
    }

    fn result_with(&self, job: &str, more: &[&str]) -> Vec<u8> {
        let results = ["job", "results", job, "--wait", "--output", "result"];
        let _ = self.run(&[&results[..], more].concat()).ended(0);
        std::fs::read(self.user.home().join("result")).expect("the result was written")
    }

    /// A job as its submitter sees it.
    pub fn job(&self, job: &str) -> JobView {
        self.listed(job, &[])
    }

    /// Number of accepted tasks of a job, also before they are stored.
    pub fn decided(&self, job: &str) -> u32 {
        let tasks = self.job(job).tasks;
        tasks.accepted + tasks.stored
    }

    /// A job as the holder of a key file sees it.
    pub fn job_of(&self, job: &str, key: &Path) -> JobView {
        let key = key.to_str().expect("test files have plain names");
        self.listed(job, &["--key", key])
    }

    fn listed(&self, job: &str, more: &[&str]) -> JobView {
        let listed = self.run(&[&["job", "list"], more].concat()).ended(0).json();
        let jobs: Vec<JobView> = serde_json::from_value(listed).expect("a list of jobs");
        let found = jobs.into_iter().find(|view| view.job_id.to_string() == job);
        found.expect("the job is listed")
    }

    /// Result of the same input in one piece, computed on this machine.
    pub fn local(&self, program: &str, input: &str) -> Vec<u8> {
        self.user
            .run(&["program", "run", program, "--input", input, "--whole"])
            .ended(0)
            .stdout
    }

    /// Waits for the result of a job, which must be that of `wordcount` over `input.txt`.
    #[track_caller]
    pub fn assert_wordcount(&self, job: &str) {
        assert_eq!(self.result(job), self.local("wordcount", "input.txt"));
    }

    /// Waits until `condition` returns something.
    #[track_caller]
    pub fn until<T>(&self, what: &str, mut condition: impl FnMut(&Self) -> Option<T>) -> T {
        let began = Instant::now();
        loop {
            let look = Instant::now();
            if let Some(found) = condition(self) {
                return found;
            }
            let look = look.elapsed();
            let is_late = began.elapsed() > TIMEOUT;
            assert!(
                !is_late,
                "not in {TIMEOUT:?}: {what}\n{}",
                self.coordinator.log()
            );
            let [shortest, longest] = LOOK_EVERY;
            let pause = (began.elapsed() / 8).clamp(shortest, longest);
            // Some checks start a process, which slows down what is awaited.
            std::thread::park_timeout(pause.max(look * 4));
        }
    }

    /// Entry `index` of the ledger, once it is stored.
    pub fn entry(&self, index: u64) -> Option<EntryView> {
        let (_, entry) = self.get(&format!("/api/v1/ledger/entries/{index}"))?;
        serde_json::from_slice(&entry).ok()
    }

    /// Every stored entry of the ledger.
    pub fn entries(&self) -> impl Iterator<Item = EntryView> {
        (0..).map_while(|index| self.entry(index))
    }

    /// Waits until the ledger has the job. Its tasks may start earlier.
    pub fn until_on_ledger(&self, job: &str) {
        let signed = self.job(job).job;
        self.until("the job is on the ledger", |cluster| {
            cluster.entries().find(|entry| entry.entry == signed)
        });
    }

    /// Every stored certificate.
    pub fn certs(&self) -> Vec<Cert> {
        let certs = self.entries().filter(|entry| entry.kind == "Cert");
        let read = |entry: EntryView| Cert::decode(&entry.entry).expect("a certificate").1;
        certs.map(read).collect()
    }

    /// Sends a `GET` request; `None` while nobody answers.
    pub fn get(&self, path: &str) -> Option<(u16, Vec<u8>)> {
        get(self.address(), path)
    }

    /// Waits until the coordinator knows that all storage nodes can share results between jobs.
    /// Before that, the command line posts jobs that share none.
    pub fn until_results_are_shared(&self) {
        self.until("jobs can share results", |cluster| {
            let features = cluster.status()?.ledger_features;
            let mut features = features.iter();
            features.find(|name| *name == feature::REUSE).map(|_| ())
        });
    }

    /// Signs a standing job and returns its id.
    pub fn submit_standing(&self, args: &[&str]) -> String {
        let submit = ["job", "submit", "--standing"];
        let told = self.run(&[&submit[..], args].concat()).ended(0).json();
        told.get("order_id")
            .and_then(|id| id.as_str())
            .expect("the id of a standing job")
            .to_owned()
    }

    /// A standing job as everybody sees it; `None` while the coordinator does not answer.
    pub fn standing_job(&self, id: &str) -> Option<StandingJobView> {
        let (code, body) = self.get(&format!("/api/v1/orders/{id}"))?;
        (code == 200).then(|| serde_json::from_slice(&body).expect("a standing job"))
    }

    /// Checks a job of at least 20 tasks at trust 3 without liars: each task has two votes.
    pub fn two_votes_were_enough(&self, job: &str) {
        let view = self.job(job);
        assert_eq!(
            (view.votes, view.dissent),
            (u64::from(view.task_count) * 2, 0)
        );
    }

    /// Prints the last lines of every log.
    fn tell_what_was_logged(&self) {
        eprintln!("{}", last_lines("coordinator", &self.log(), 80));
        for Volunteer { name, .. } in &self.volunteers {
            let log = std::fs::read_to_string(self.user.home().join(format!("{name}.log")));
            eprintln!("{}", last_lines(name, &log.unwrap_or_default(), 10));
        }
    }
}

/// Sends a `GET` request without an HTTP library or TLS; `None` while nobody answers.
pub fn get(host: SocketAddr, path: &str) -> Option<(u16, Vec<u8>)> {
    get_with(host, path, &[&format!("Host: {host}")])
}

/// A metric without labels of the server at this address; `None` while it has none.
pub fn metric(server: SocketAddr, name: &str) -> Option<f64> {
    let metrics = String::from_utf8(get(server, "/metrics")?.1).ok()?;
    let mut lines = metrics.lines();
    lines.find_map(|line| line.strip_prefix(name)?.strip_prefix(' ')?.parse().ok())
}

/// Like [`get`], with these header lines.
pub fn get_with(server: SocketAddr, path: &str, header: &[&str]) -> Option<(u16, Vec<u8>)> {
    let (head, body) = head_and_body(server, path, header)?;
    let code = head.split(' ').nth(1)?.parse().ok()?;
    Some((code, body))
}

/// Like [`get_with`], but returns the status line and the headers as text.
pub fn head_and_body(server: SocketAddr, path: &str, header: &[&str]) -> Option<(String, Vec<u8>)> {
    let mut socket = TcpStream::connect(server).ok()?;
    socket.set_read_timeout(Some(Duration::from_mins(1))).ok()?;
    let header = header.join("\r\n");
    write!(
        socket,
        "GET {path} HTTP/1.1\r\n{header}\r\nConnection: close\r\n\r\n"
    )
    .ok()?;

    let mut answer = Vec::new();
    socket.read_to_end(&mut answer).ok()?;
    let head_len = answer.windows(4).position(|four| four == b"\r\n\r\n")?;
    let body = answer.split_off(head_len + 4);
    Some((String::from_utf8(answer).ok()?, body))
}

impl Drop for Cluster {
    fn drop(&mut self) {
        if std::thread::panicking() {
            self.tell_what_was_logged();
        }
        for volunteer in &mut self.volunteers {
            // It may have ended already.
            let _ = volunteer.process.kill();
            let _ = volunteer.process.wait();
        }
    }
}

/// The last `count` lines of a log, below the name of its process.
fn last_lines(name: &str, log: &str, count: usize) -> String {
    let lines: Vec<&str> = log.lines().collect();
    let last = lines.iter().skip(lines.len().saturating_sub(count));
    let last: Vec<&str> = last.copied().collect();
    format!("--- {name}\n{}", last.join("\n"))
}
