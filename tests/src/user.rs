//! HTTP client of a test: without credentials, with a submitter's key, or with a token.

mod version;

pub use version::VersionBuilder;

use crate::asked::{Answer, Ask, Who};
use crate::programs::{self, Program};
use crate::server::TestServer;
use platform::entropy::random_bytes;
use reqwest::Method;
use serde::Serialize;
use shared::api::blobs::BlobStored;
use shared::api::jobs::{JobSubmitted, SubmitJob};
use shared::api::keys::ApproveKey;
use shared::api::problem::Problem;
use shared::api::programs::{ProgramView, PublishProgram, SignedNotes};
use shared::api::public::{JobLink, JobProgress, SetListing, ShareJob};
use shared::api::sources::{AllowReaders, SourcePublished, SourceView, VersionView};
use shared::crypto::SecretKey;
use shared::crypto::codec::Canonical as _;
use shared::ids::{
    ChainId, Digest, JobId, JobNonce, JobSeed, RequestNonce, SourceId, SubmitterKey, UnixMs,
};
use shared::job::leaf::{Leaf, RangeInput, encode_list, input_root};
use shared::job::subset;
use shared::job::{Input, Job, Listing, MAX_TASKS, Shown, SignedJob};
use shared::program::notes::NotesStatement;
use shared::source::{Grant, Source};
use std::time::Duration;

/// Sends requests with the credentials of one user.
#[derive(Debug, Clone)]
pub struct TestUser {
    http: reqwest::Client,
    url: String,
    chain: ChainId,
    clock: platform::clock::Clock,
    who: Who,
}

impl TestUser {
    pub(crate) fn new(server: &TestServer, who: Who) -> Self {
        Self {
            http: server.http.clone(),
            url: server.url.clone(),
            chain: server.chain,
            clock: server.clock.clone(),
            who,
        }
    }

    /// A submitter at a coordinator in another process.
    pub fn at(url: &str, chain: ChainId, key: SecretKey) -> Self {
        platform::remote::tls::install_provider();
        Self {
            http: reqwest::Client::new(),
            url: url.to_owned(),
            chain,
            clock: platform::clock::Clock::System,
            who: Who::Key(key),
        }
    }

    /// The submitter's secret key.
    pub fn secret(&self) -> &SecretKey {
        match &self.who {
            Who::Key(key) => key,
            other => panic!("{other:?} has no key"),
        }
    }

    /// The submitter's public key.
    pub fn key(&self) -> SubmitterKey {
        self.secret().submitter_key()
    }

    /// The ledger that jobs are signed for.
    pub fn chain(&self) -> ChainId {
        self.chain
    }

    /// Begins a request to `/api/v1/…`.
    pub fn ask(&self, method: Method, path: &str) -> Ask {
        self.ask_target(method, format!("{}/{path}", shared::api::ROOT))
    }

    /// Begins a request to any target.
    pub fn ask_target(&self, method: Method, target: impl Into<String>) -> Ask {
        Ask {
            http: self.http.clone(),
            url: self.url.clone(),
            chain: self.chain,
            who: self.who.clone(),
            time: self.clock.now(),
            nonce: RequestNonce(random_bytes()),
            method,
            target: target.into(),
            headers: reqwest::header::HeaderMap::new(),
            body: Vec::new(),
            signed_body: None,
            states_digest: true,
        }
    }

    /// Reads `/api/v1/…`.
    pub async fn get(&self, path: &str) -> Answer {
        self.ask(Method::GET, path).send().await
    }

    /// Posts JSON to `/api/v1/…`.
    pub async fn post(&self, path: &str, body: &impl Serialize) -> Answer {
        self.ask(Method::POST, path).json(body).send().await
    }

    /// Deletes `/api/v1/…`.
    pub async fn delete(&self, path: &str) -> Answer {
        self.ask(Method::DELETE, path).send().await
    }

    /// Begins an upload of these bytes under their hash.
    pub fn put(&self, bytes: &[u8]) -> Ask {
        let path = format!("blobs/{}", Digest::of(bytes));
        let ask = self.ask(Method::PUT, &path);
        ask.body("application/octet-stream", bytes)
    }

    /// Uploads bytes.
    pub async fn upload(&self, bytes: &[u8]) -> Digest {
        self.put(bytes).send().await.ok::<BlobStored>().sha256
    }

    /// Uploads and publishes a program.
    pub async fn publish(&self, program: &Program) -> ProgramView {
        self.upload(&program.module).await;
        let body = self.publication(program);
        self.post("programs", &body).await.ok()
    }

    /// Uploads a program that must be refused, and returns the reason.
    pub async fn is_refused(&self, program: &Program) -> Problem {
        self.upload(&program.module).await;
        let body = self.publication(program);
        self.post("programs", &body).await.problem()
    }

    /// The body that publishes a program.
    pub fn publication(&self, program: &Program) -> PublishProgram {
        let prog = program.prog(self.key()).sign(self.chain, self.secret());
        PublishProgram {
            prog: prog.expect("the publication keeps the rules"),
            manifest: program.manifest.clone(),
        }
    }

    /// Publishes the first version of a source for readers, and waits until it is on the ledger.
    pub async fn publish_source(&self, name: &str, chunks: &[&[u8]]) -> SourceView {
        let version = VersionBuilder::first(name, chunks);
        self.publish_version(&version).await
    }

    /// Publishes a version, uploads the chunks that are missing, and waits until it is on the
    /// ledger.
    pub async fn publish_version(&self, version: &VersionBuilder) -> SourceView {
        let published: SourcePublished = self.post("sources", &version.body(self)).await.ok();
        for chunk in &version.chunks {
            if published.missing.contains(&Digest::of(chunk)) {
                self.upload(chunk).await;
            }
        }
        self.until_published(published.source_id).await
    }

    /// Waits until a version is on the ledger.
    pub async fn until_published(&self, id: SourceId) -> SourceView {
        let published = async {
            loop {
                let answer = self.get(&format!("sources/{id}")).await;
                if answer.status == 200 {
                    return answer.ok();
                }
                tokio::time::sleep(Duration::from_millis(2)).await;
            }
        };
        let published = tokio::time::timeout(Duration::from_mins(1), published);
        published.await.expect("it is published")
    }

    /// The body that records Grant `number` of a source of this user.
    pub fn grant(
        &self,
        name: &str,
        number: u64,
        keys: &[SubmitterKey],
        until_ms: Option<UnixMs>,
    ) -> AllowReaders {
        let grant = Grant {
            name: name.to_owned(),
            number,
            until_ms,
            keys: keys.to_vec(),
        };
        let signed = grant.sign(self.chain, self.secret());
        AllowReaders {
            grant: signed.expect("the Grant keeps the rules"),
        }
    }

    /// Signs what everybody may see of a job. Its title is "shown".
    pub fn listing(&self, job_id: JobId, shown: Shown) -> SetListing {
        let listing = Listing {
            job_id,
            time_ms: self.clock.now(),
            shown,
            title: "shown".to_owned(),
            by: "a tester".to_owned(),
            purpose: "To see\nwho sees it.".to_owned(),
        };
        let listing = listing.sign(self.chain, self.secret());
        SetListing {
            listing: listing.expect("the listing keeps the rules"),
            project: None,
        }
    }

    /// Shows a job of this user to everybody.
    pub async fn show(&self, job: JobId, shown: Shown) -> JobProgress {
        let path = format!("jobs/{job}/face");
        self.post(&path, &self.listing(job, shown)).await.ok()
    }

    /// Makes the link of a job, or takes it back.
    pub async fn share(&self, job: JobId, shared: bool) -> JobLink {
        let path = format!("jobs/{job}/link");
        self.post(
            &path,
            &ShareJob {
                shared,
                expires_in_days: None,
            },
        )
        .await
        .ok()
    }

    /// Sets the notes of a program that this user has published.
    pub async fn note(&self, program: &Program, notes: &str) -> ProgramView {
        let statement = NotesStatement {
            name: program.name.clone(),
            version: program.version.clone(),
            time_ms: self.clock.now(),
            notes_sha256: Digest::of(notes.as_bytes()),
        };
        let signed = SignedNotes {
            statement: statement.sign(self.chain, self.secret()),
            notes: notes.as_bytes().to_vec(),
        };
        let path = format!("programs/{}@{}/notes", program.name, program.version);
        self.post(&path, &signed).await.ok()
    }

    /// Approves a submitter's key. This user must be an admin.
    pub async fn approve(&self, key: SubmitterKey) {
        let request = ApproveKey {
            key,
            note: String::new(),
            expires_in_days: None,
            permanent: false,
        };
        assert_eq!(self.post("admin/keys", &request).await.status, 200);
    }

    /// Posts a job.
    pub async fn submit(&self, job: &JobBuilder) -> JobSubmitted {
        self.post("jobs", &job.body(self)).await.ok()
    }
}

/// The leaf of a chunk with this content.
pub fn leaf_of(chunk: impl AsRef<[u8]>) -> Leaf {
    let chunk = chunk.as_ref();
    Leaf::Chunk {
        sha256: Digest::of(chunk),
        len: chunk.len() as u64,
    }
}

/// Builder of a job. It may break the rules.
#[derive(Debug, Clone)]
pub struct JobBuilder {
    /// The job. Signing it sets the submitter and the nonce.
    pub job: Job,
    /// The leaf list.
    pub leaves: Vec<u8>,
    /// The title.
    pub title: String,
}

impl JobBuilder {
    /// A job with one task for each chunk.
    pub fn chunks(program: &Program, chunks: &[&[u8]]) -> Self {
        Self::of_leaves(program, &chunks.iter().map(leaf_of).collect::<Vec<_>>())
    }

    /// A job with one task for each leaf.
    pub fn of_leaves(program: &Program, leaves: &[Leaf]) -> Self {
        let count = u32::try_from(leaves.len()).expect("a test has few leaves");
        let root = input_root(leaves.iter().copied());
        Self::new(program, Input::Chunks, count, root, encode_list(leaves))
    }

    /// A job over a range of numbers.
    pub fn range(program: &Program, start: i64, end: i64, chunk: u64) -> Self {
        let range = RangeInput { start, end, chunk };
        let count = range.task_count().unwrap_or(1);
        // A range that is too long is refused whatever its root is, and hashing it takes seconds.
        let hashed = if count <= MAX_TASKS { usize::MAX } else { 1 };
        let root = input_root(range.leaves().take(hashed));
        Self::new(program, Input::Range(range), count, root, Vec::new())
    }

    /// A job over a version of a source.
    pub fn source(program: &Program, version: &VersionView) -> Self {
        let signed = version.source.split_last_chunk::<64>();
        let (body, _) = signed.expect("a version has a signature");
        let (_, source) = Source::decode(body).expect("the server sends valid versions");
        let input = Input::Source {
            source: version.source_id,
        };
        Self::new(program, input, source.chunk_count, source.root, Vec::new())
    }

    fn new(program: &Program, input: Input, count: u32, root: Digest, leaves: Vec<u8>) -> Self {
        let job = Job {
            nonce: JobNonce(random_bytes()),
            submitter_key: SubmitterKey([0; 32]),
            module_sha256: Digest::of(&program.running()),
            manifest_sha256: Digest::of(&program.manifest),
            args: programs::DEFAULT_ARGS
                .map(|arg| arg.as_bytes().to_vec())
                .to_vec(),
            input,
            task_count: count,
            input_root: root,
            referee_allowed: false,
            seed: JobSeed(random_bytes()),
            ..shared::ledger::fixture::job()
        };
        Self {
            job,
            leaves,
            title: "a job of a test".to_owned(),
        }
    }

    /// A subset job that runs these tasks again, by `user`, who posted the job.
    #[must_use]
    pub fn again(&self, user: &TestUser, tasks: &[u32]) -> Self {
        let (parent, nonce) = (self.sign(user).id(), JobNonce(random_bytes()));
        let leaves: Vec<Leaf> = subset::leaves(tasks).collect();
        Self {
            job: subset::again(&self.job, parent, tasks, self.job.limits, nonce),
            leaves: encode_list(&leaves),
            title: format!("{}, again", self.title),
        }
    }

    /// Changes the job before it is signed.
    #[must_use]
    pub fn with(mut self, change: impl FnOnce(&mut Job)) -> Self {
        change(&mut self.job);
        self
    }

    /// Sets the title.
    #[must_use]
    pub fn titled(mut self, title: &str) -> Self {
        title.clone_into(&mut self.title);
        self
    }

    /// Sets the args.
    #[must_use]
    pub fn args(self, args: &[&str]) -> Self {
        let args = args.iter().map(|arg| arg.as_bytes().to_vec()).collect();
        self.with(|job| job.args = args)
    }

    /// Signs the job, which must keep the rules.
    pub fn sign(&self, user: &TestUser) -> SignedJob {
        let mut job = self.job.clone();
        job.submitter_key = user.key();
        let signed = job.sign(user.chain(), user.secret());
        signed.expect("the job keeps the rules")
    }

    /// The signed bytes of a job that may break any rule.
    pub fn sign_unchecked(&self, user: &TestUser) -> Vec<u8> {
        let mut job = self.job.clone();
        job.submitter_key = user.key();
        let mut bytes = job.encode(user.chain());
        let signature = user.secret().sign(&bytes);
        bytes.extend_from_slice(&signature.0);
        bytes
    }

    /// The body that submits it.
    pub fn body(&self, user: &TestUser) -> SubmitJob {
        SubmitJob {
            job: self.sign_unchecked(user),
            leaves: self.leaves.clone(),
            title: self.title.clone(),
            ..SubmitJob::default()
        }
    }
}
