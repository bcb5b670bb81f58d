//! Data that is edited again and again: a job over the newest version takes earlier results, and
//! gives the same as `program run` over all of that version.

use bundle::builtin::{MISSING, built_in};
use coordinator::store::{JobRecord, JobStage};
use guest_runner::Engine;
use guest_runner::local_run::{LocalJob, RunOver};
use platform::entropy::random_bytes;
use shared::api::jobs::{JobSubmitted, ResultsPage, ReuseView, SubmitJob};
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::{Digest, JobId, JobNonce, UnixMs};
use shared::job::split::{DEFAULT_CHUNK_LIMIT, SplitSpec, Splitter};
use shared::job::verified_job::{Decision, VerifiedJob};
use shared::job::{MIN_TRUST, Policy, ReuseMode};
use shared::program::local::LocalProgram;
use shared::program::manifest::Manifest;
use shared::volunteer::protocol::Capacity;
use std::net::IpAddr;
use std::path::Path;
use std::time::Duration;
use submitter::collection::Host as _;
use submitter::program_of::JobProgram;
use submitter::spool::Spool;
use submitter_core::folding::joining::Joining;
use submitter_core::job_request::{JobRequest, Tasks};
use tests::programs::{self, Program};
use tests::server::TestServer;
use tests::temp_dir::temp_dir;
use tests::user::{TestUser, VersionBuilder};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use volunteer::VolunteerConfig;

/// A chunk has about five lines.
const SPLIT: &str = "lines:100:steady";
const VERSIONS: u32 = 20;
/// Lines of the first version.
const LINES: usize = 80;
/// Maximum number of lines that one edit moves, repeats or deletes: about three chunks.
const MOST_LINES: usize = 15;
/// Timeout for a job. An idle machine needs far less.
const TIMEOUT: Duration = Duration::from_mins(2);

/// A text that is edited at random places.
struct Text {
    lines: Vec<String>,
    random: u64,
}

impl Text {
    fn new(seed: u64) -> Self {
        let mut text = Self {
            lines: Vec::new(),
            random: seed,
        };
        for _ in 0..LINES {
            let line = text.new_line();
            text.lines.push(line);
        }
        text
    }

    /// A random number below `bound`.
    fn draw(&mut self, bound: usize) -> usize {
        self.random = self
            .random
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        usize::try_from(self.random >> 33).unwrap() % bound
    }

    /// A word that several lines have, and a number that hardly any other one has.
    fn new_line(&mut self) -> String {
        let (first, second) = (self.draw(10), self.draw(10_000));
        format!("word{first} and {second}\n")
    }

    /// Inserts, changes, deletes, moves or repeats lines.
    fn edit(&mut self) {
        let before = self.lines.clone();
        while self.lines == before {
            self.edit_once();
        }
    }

    fn edit_once(&mut self) {
        let at = self.draw(self.lines.len());
        let end = (at + 1 + self.draw(MOST_LINES)).min(self.lines.len());
        match self.draw(5) {
            0 => {
                let line = self.new_line();
                self.lines.insert(at, line);
            }
            1 => self.lines[at] = self.new_line(),
            2 if self.lines.len() > LINES / 2 => drop(self.lines.drain(at..end)),
            3 => {
                let moved = self.lines.drain(at..end).collect();
                self.insert(moved);
            }
            _ => self.insert(self.lines[at..end].to_vec()),
        }
    }

    fn insert(&mut self, lines: Vec<String>) {
        let at = self.draw(self.lines.len() + 1);
        drop(self.lines.splice(at..at, lines));
    }

    fn chunks(&self) -> Vec<Vec<u8>> {
        let mut splitter = Splitter::new(&split(), DEFAULT_CHUNK_LIMIT).unwrap();
        let mut chunks = Vec::new();
        let mut keep = |chunk| chunks.push(chunk);
        let text = self.lines.concat();
        splitter.push(text.as_bytes(), &mut keep).unwrap();
        splitter.finish(&mut keep).unwrap();
        chunks
    }
}

fn slices(chunks: &[Vec<u8>]) -> Vec<&[u8]> {
    chunks.iter().map(Vec::as_slice).collect()
}

fn split() -> SplitSpec {
    SPLIT.parse().unwrap()
}

/// A published program whose jobs take earlier results, and `program run` with the same program.
struct Computation {
    program: JobProgram,
    request: JobRequest,
    local: LocalJob,
}

impl Computation {
    async fn publish(user: &TestUser, program: Program) -> Self {
        user.publish(&program).await;
        let program = LocalProgram::new(program.module, Some(program.manifest)).unwrap();
        let manifest = &program.manifest;
        let args = manifest.args_from_named(&[]).unwrap();
        let engine = Engine::new();
        let compiled = engine.compile(&program.module).unwrap();
        let mut local = LocalJob::new(engine, compiled, manifest, args.clone());
        local.joining = Joining::new(Some(&split()), program.stated_output());
        let request = JobRequest {
            module_sha256: Digest::of(&program.module),
            manifest_sha256: Digest::of(&program.manifest_bytes),
            argv_mode: manifest.argv_mode,
            args,
            common_sha256: Digest::NONE,
            files: false,
            trust: MIN_TRUST,
            policy: Policy::Balanced,
            referee_allowed: false,
            reuse: ReuseMode::Full,
            limits: manifest.limits,
            seed: local.seed,
            deadline_ms: UnixMs(0),
        };
        let program = JobProgram {
            manifest: program.manifest_bytes.into(),
            module: program.module.into(),
            common: None,
            notes: None,
        };
        Self {
            program,
            request,
            local,
        }
    }

    /// The result of `program run` over these chunks.
    fn local_result(&self, chunks: &[Vec<u8>]) -> Vec<u8> {
        let mut out = Vec::new();
        let ran = self.local.run::<RunOver>(
            |feed| chunks.iter().cloned().try_for_each(feed),
            &mut out,
            &mut |_| {},
        );
        assert_eq!(ran.unwrap() as usize, chunks.len());
        out
    }

    /// Runs a job over a version of `user`. Returns its verified result, and how much of that was
    /// there already. `scratch` is for temporary files.
    async fn result(
        &self,
        server: &TestServer,
        user: &TestUser,
        version: &VersionBuilder,
        scratch: &Path,
    ) -> (Vec<u8>, ReuseView) {
        let tasks = Tasks::Source(version.id(user), &version.source);
        let drawn = JobNonce(random_bytes());
        let job = self.request.job(drawn, user.key(), tasks);
        let signed = job.sign(server.chain, user.secret()).unwrap();
        let (id, entry) = (signed.id(), signed.encode());
        let posted = SubmitJob {
            job: entry.clone(),
            ..SubmitJob::default()
        };
        let _: JobSubmitted = user.post("jobs", &posted).await.ok();
        let record = until_complete(server, id).await;

        let results = format!("jobs/{id}/results?page_size=500");
        let results: ResultsPage = user.get(&results).await.ok();
        let job = VerifiedJob::new(server.chain, id, &entry, &version.list()).unwrap();
        let mut spool = Spool::new(scratch).unwrap();
        let mut outputs = Vec::new();
        for result in &results.results {
            let Decision::Accepted(cert) = job.check(result).unwrap() else {
                panic!("task {} has failed", result.task);
            };
            let output = result.output.as_deref().unwrap_or_default();
            assert_eq!(Digest::of(output), cert.outcome.output_sha256);
            outputs.push(spool.store(output, cert.outcome.output_sha256).unwrap());
        }
        let engine = || Ok(self.local.engine.clone());
        let success = SuccessCodes::default();
        let reduction = self.program.reduction(signed.job(), success, engine);
        let reduction = reduction.unwrap();
        let pieces = reduction.reduce_all(&mut spool, outputs).await.unwrap();
        let result = spool.read(reduction.joining(), &pieces);
        (result.unwrap(), record.reuse.unwrap())
    }
}

async fn until_complete(server: &TestServer, job: JobId) -> JobRecord {
    let complete = async {
        loop {
            let record = server.store.job_get(job).await.unwrap().unwrap();
            if record.stage == JobStage::Complete {
                return record;
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    let complete = tokio::time::timeout(TIMEOUT, complete).await;
    complete.expect("the volunteers complete the job")
}

/// Two volunteers in this process, on different networks. Dropping the set stops them.
fn start_volunteers(server: &TestServer, data: &Path) -> JoinSet<anyhow::Result<()>> {
    let mut volunteers = JoinSet::new();
    for (name, address) in [("ann", [127, 0, 1, 1]), ("bob", [127, 0, 2, 1])] {
        let config = VolunteerConfig {
            url: server.url.parse().unwrap(),
            data: data.join(name),
            slots: 2,
            bind: Some(IpAddr::from(address)),
            name: None,
            misbehave: None,
            owner_keys: Vec::new(),
            ca: None,
            memory_pages: 16_384,
            capacity: Capacity::UNLIMITED,
            project: None,
            disk_bytes: None,
            daily_download_bytes: None,
            engine: Engine::new(),
            yielding: None,
            printing: volunteer::Printing::Text,
        };
        volunteers.spawn(volunteer::run(config, CancellationToken::new()));
    }
    volunteers
}

/// Counts words, and has a reduce stage.
fn wordcount() -> Program {
    let program = built_in("wordcount").expect(MISSING);
    let manifest = Manifest::parse(&program.manifest).unwrap();
    Program {
        name: manifest.name,
        version: manifest.version,
        module: program.module.into_owned(),
        manifest: program.manifest.into_owned(),
    }
}

/// Copies its input and adds random numbers.
fn echo() -> Program {
    Program {
        module: programs::echo(),
        ..programs::nothing("echo", "1.0.0")
    }
}

#[tokio::test]
async fn whatever_is_edited_a_job_that_takes_earlier_results_gives_what_program_run_gives() {
    let server = TestServer::start().await;
    let user = server.submitter();
    let folder = temp_dir();
    let _volunteers = start_volunteers(&server, folder.path());
    let mut computations = Vec::new();
    for program in [wordcount(), echo()] {
        computations.push(Computation::publish(&user, program).await);
    }

    let seed = tests::seed();
    let mut text = Text::new(seed);
    let mut version = VersionBuilder::first("text", &slices(&text.chunks()))
        .with(|source| source.split = SPLIT.to_owned());
    let (mut taken, mut computed) = (0, 0);
    for number in 1..=VERSIONS {
        user.publish_version(&version).await;
        for computation in &computations {
            let result = computation.result(&server, &user, &version, folder.path());
            let (result, reuse) = result.await;
            let is_right = result == computation.local_result(&version.chunks);
            assert!(is_right, "version {number} of the seed {seed}");
            taken += reuse.taken;
            computed += reuse.computed.iter().map(|one| one.tasks).sum::<u32>();
        }
        text.edit();
        version = version.next(&user, &slices(&text.chunks()));
    }
    assert!(taken > computed, "{taken} taken, {computed} computed");
}
