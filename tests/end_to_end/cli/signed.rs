//! A finished job, signed correctly with keys of the test: two tasks, trust 3, two votes each.

use shared::api::jobs::{JobState, JobView, Priority, TaskCounts, TaskResult};
use shared::api::programs::ProgramView;
use shared::crypto::SecretKey;
use shared::crypto::codec::Canonical as _;
use shared::guest::rewrite::{REWRITER, rewrite};
use shared::ids::{ChainId, Digest, JobNonce, JobSeed, UnixMs};
use shared::job::leaf::{Leaf, encode_list, input_root};
use shared::job::{Input, Job, ReuseMode, SignedJob};
use shared::ledger::fixture;
use shared::vote::cert::{Cert, Relaxed};
use shared::vote::outcome::Outcome;
use tests::user::leaf_of;

/// Name of the ledger.
pub(crate) const ORIGIN: &str = "test";
/// The program: it is never run, its outputs are joined.
pub(crate) const MANIFEST: &str = r#"{
  "name": "upper", "version": "1.0.0", "summary": "Turns letters into capitals", "licence": "MIT",
  "argv_mode": "staged", "reduce": "none",
  "splits": { "accepted": ["lines"], "default": "lines:64KiB" },
  "output": "text/plain", "example": { "input": "a" }
}"#;
const MODULE: &str = r#"(module (memory (export "memory") 1) (func (export "_start")))"#;
const CHUNKS: [&str; 2] = ["alpha\n", "beta\n"];

/// The volunteers' output for each chunk.
pub(crate) fn output(task: usize) -> String {
    CHUNKS[task].to_uppercase()
}

/// A job and everything that proves its results.
#[derive(Debug)]
pub(crate) struct SignedWork {
    pub(crate) job: SignedJob,
    pub(crate) module: Vec<u8>,
}

fn leaves() -> Vec<Leaf> {
    CHUNKS.iter().map(leaf_of).collect()
}

impl SignedWork {
    pub(crate) fn new() -> Self {
        Self::sharing(ReuseMode::Never, 2)
    }

    /// The same with shared results. `number` tells such jobs apart.
    pub(crate) fn sharing(reuse: ReuseMode, number: u8) -> Self {
        let module = rewrite(&wat::parse_str(MODULE).unwrap()).unwrap().module;
        let key = SecretKey::from_seed(&[1; 32]);
        let job = Job {
            nonce: JobNonce([number; 16]),
            submitter_key: key.submitter_key(),
            module_sha256: Digest::of(&module),
            manifest_sha256: Digest::of(MANIFEST.as_bytes()),
            input: Input::Chunks,
            task_count: 2,
            input_root: input_root(leaves()),
            referee_allowed: false,
            reuse,
            seed: JobSeed([0; 32]),
            ..fixture::job()
        };
        let job = job.sign(ChainId::of_origin(ORIGIN), &key).unwrap();
        Self { job, module }
    }

    /// Its program as a coordinator shows it.
    pub(crate) fn program(&self) -> ProgramView {
        let job = self.job.job();
        ProgramView {
            name: "upper".to_owned(),
            version: "1.0.0".to_owned(),
            publisher_key: job.submitter_key,
            original_sha256: job.module_sha256,
            module_sha256: job.module_sha256,
            module_bytes: self.module.len() as u64,
            manifest_sha256: job.manifest_sha256,
            rewriter: REWRITER,
            manifest: MANIFEST.into(),
            prog: Vec::new(),
            index: None,
            created_at_ms: UnixMs(0),
            withdrawn: None,
            speed: None,
            notes: None,
        }
    }

    pub(crate) fn leaf_list() -> Vec<u8> {
        encode_list(&leaves())
    }

    /// Writes the job with these results as every release has exported jobs.
    pub(super) fn export(&self, directory: &std::path::Path, results: &[TaskResult]) {
        let write = |name: &str, bytes: &[u8]| {
            let path = directory.join(name);
            std::fs::create_dir_all(path.parent().expect("it is in the directory")).unwrap();
            std::fs::write(path, bytes).unwrap();
        };
        let about = serde_json::json!({
            "manyhands_export": 1, "job_id": self.job.id(), "origin": ORIGIN, "subsets": [],
        });
        write("export.json", &serde_json::to_vec_pretty(&about).unwrap());
        write("job.bin", &self.job.encode());
        write("leaves.bin", &Self::leaf_list());
        write("manifest.json", MANIFEST.as_ref());
        write("module.wasm", &self.module);
        for TaskResult {
            task,
            entry,
            earlier_job,
            ..
        } in results
        {
            write(&format!("certs/{task}.cert"), entry);
            write(
                &format!("outputs/{task}"),
                output(*task as usize).as_bytes(),
            );
            if let Some(job) = earlier_job {
                write(&format!("certs/{task}.job"), job);
            }
        }
    }

    /// The job as a coordinator shows it.
    pub(crate) fn view(&self, created_at_ms: UnixMs) -> JobView {
        let job = self.job.job();
        JobView {
            job_id: self.job.id(),
            submitter_key: job.submitter_key,
            title: String::new(),
            program: "upper@1.0.0".into(),
            program_withdrawn: None,
            program_newer: None,
            args: Vec::new(),
            state: JobState::Complete,
            reason: None,
            waiting: None,
            tasks: TaskCounts {
                accepted: 2,
                ..TaskCounts::default()
            },
            task_count: 2,
            answers: 0,
            trust: 3,
            policy: "balanced".into(),
            policy_program: None,
            limits: job.limits,
            votes: 4,
            dissent: 0,
            created_at_ms,
            ended_at_ms: None,
            deleted_at_ms: None,
            deadline_ms: UnixMs(0),
            kept_until_ms: None,
            outputs_expired: false,
            inputs_shared: false,
            priority: Priority::Normal,
            parent: None,
            subsets: Vec::new(),
            reuse: None,
            standing: None,
            seconds_left: None,
            activity: None,
            doubts: None,
            job: self.job.encode(),
            leaves_sha256: Some(Digest::of(&Self::leaf_list())),
            verdict: None,
            corrections: Vec::new(),
            listing_title: None,
            corrects: None,
            project: None,
        }
    }

    /// The certificate of `task`, with the votes of `voters`.
    pub(crate) fn result(&self, task: u32, voters: &[u8]) -> TaskResult {
        let chain = self.job.chain();
        let at = usize::try_from(task).unwrap();
        let mut cert = Cert {
            job_id: self.job.id(),
            task,
            attempt: 1,
            chosen: 3,
            relaxed: Relaxed::NONE,
            input_sha256: Digest::of(CHUNKS[at].as_bytes()),
            module_sha256: Digest::of(&self.module),
            outcome: Outcome::ok(output(at).as_bytes(), 0),
            agree: Vec::new(),
            dissent: Vec::new(),
            referee: None,
        };
        fixture::add_votes(&mut cert, chain, voters);
        TaskResult {
            task,
            entry: cert.encode(chain),
            failed: false,
            index: Some(0),
            earlier_job: None,
            output: None,
        }
    }
}
