//! A server with every kind of caller, and with one key's private things in every state.

use super::super::standing_jobs::{post, published_as, signed_cancel, standing_job, until};
use super::super::standing_outputs::nth_run;
use super::super::standing_runs::{begun, end, voters};
use super::super::sums::{admission, open_sum};
use coordinator::store::JobEnd;
use platform::clock::Clock;
use private_sums::PrivateSum;
use serde_json::{Value, json};
use shared::api::public::{InputReaders, ShareInputs, SharedInputs};
use shared::api::sources::AskToRead;
use shared::api::status::Submitters;
use shared::api::tokens::{Scope, TokenCreated};
use shared::ids::{Digest, JobId, StandingJobId, UnixMs};
use shared::job::Shown;
use shared::source::{Grant, Reach};
use shared::standing_job::{PublishedAs, StandingJob};
use std::collections::BTreeMap;
use tests::decided::Voters;
use tests::peer::Peer;
use tests::programs::{self, Program};
use tests::server::TestServer;
use tests::user::{JobBuilder, TestUser, VersionBuilder};

/// Everything private begins with this. Its length is a multiple of three, so its base64 begins
/// that of the whole.
pub(super) const MARK: &str = "SECRET";
pub(super) const INPUT: &[u8] = b"SECRET input";
pub(super) const COMMON: &[u8] = b"SECRET function";
pub(super) const OUTPUT: &[u8] = b"SECRET output";
pub(super) const CHUNK: &[u8] = b"SECRET chunk";
pub(super) const OLD_CHUNK: &[u8] = b"SECRET old chunk";
pub(super) const NEXT_CHUNK: &[u8] = b"SECRET next chunk";

/// An output that is stored as a blob of its own.
pub(super) fn large_output() -> Vec<u8> {
    OUTPUT.repeat(6_000)
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Caller {
    Nobody,
    Owner,
    /// It may post.
    OtherKey,
    RevokedKey,
    /// It has a Grant for each source, and may not post.
    Reader,
    ReaderTakenBack,
    ReaderExpired,
    /// The link of the job that is "shared".
    Link,
    LinkTakenBack,
    /// The link to the inputs of that job.
    InputsLink,
    InputsLinkTakenBack,
    /// The blob token of a volunteer without a task.
    Volunteer,
    JobsRead,
    JobsWrite,
    ProgramsWrite,
    NodesWrite,
    MetricsRead,
    Admin,
    RevokedAdmin,
}

pub(super) const KEYS: &[Caller] = &[
    Caller::Owner,
    Caller::OtherKey,
    Caller::RevokedKey,
    Caller::Reader,
    Caller::ReaderTakenBack,
    Caller::ReaderExpired,
];
pub(super) const LINKS: &[Caller] = &[
    Caller::Link,
    Caller::LinkTakenBack,
    Caller::InputsLink,
    Caller::InputsLinkTakenBack,
];

pub(super) struct World {
    pub(super) server: TestServer,
    pub(super) callers: BTreeMap<Caller, TestUser>,
    pub(super) owner: TestUser,
    pub(super) program: Program,
    /// By their states.
    pub(super) jobs: BTreeMap<&'static str, JobId>,
    /// The newest version of the source `kept`. Its first one was dropped, and its next one waits
    /// for a chunk. The source `removed` was taken down, and a standing job publishes `outputs`.
    /// Everybody may read `open`.
    pub(super) kept: VersionBuilder,
    pub(super) standing: StandingJob,
    pub(super) volunteer: Peer,
    /// The id of a token that nobody uses.
    pub(super) spare_token: String,
    /// The owner's question. The reader is admitted.
    pub(super) sum: PrivateSum,
}

impl World {
    pub(super) async fn new() -> Self {
        let clock = Clock::manual(UnixMs(1_800_000_000_000));
        let server = TestServer::builder().submitters(Submitters::Approved);
        let folder = tests::temp_dir::temp_dir();
        tests::downloads::write_example(folder.path());
        let server = server.downloads(folder.path());
        let server = server.clock(clock).start().await;
        let mut callers = callers(&server).await;
        let owner = callers[&Caller::Owner].clone();
        let program = programs::nothing("nothing", "1.0.0");
        owner.publish(&program).await;
        owner.publish(&programs::policy("anybody", |_| 1)).await;
        for blob in [INPUT, COMMON] {
            owner.upload(blob).await;
        }
        super::super::projects::create(&owner, "owls").await;
        let kept = sources(&owner).await;
        let mut standing = standing_job(&server, &owner, &program, kept.id(&owner));
        standing.job.common_sha256 = Digest::of(COMMON);
        standing.publishes = Some(PublishedAs {
            reach: Reach::Readers,
            ..published_as("outputs")
        });
        let volunteer = server.volunteer(1).await;
        callers.insert(Caller::Volunteer, server.bearer(&volunteer.blob_token));
        let spare_token = new_token(&callers[&Caller::Admin]).await.token.id;
        let sum = open_sum(&server, &owner).await;
        let admitted = admission(&sum, &owner, &callers[&Caller::Reader]);
        owner
            .post("studies/scores/contributors", &admitted)
            .await
            .ok::<Value>();
        let jobs = BTreeMap::new();
        let mut world = Self {
            server,
            callers,
            owner,
            program,
            jobs,
            kept,
            standing,
            volunteer,
            spare_token,
            sum,
        };
        world.add_run().await;
        world.add_jobs().await;
        world.add_audiences().await;
        world.add_readers().await;
        world
    }

    /// A job of two tasks that has all its inputs.
    pub(super) fn job(&self) -> JobBuilder {
        self.job_over(&[INPUT, INPUT])
    }

    fn job_over(&self, inputs: &[&[u8]]) -> JobBuilder {
        let job = JobBuilder::chunks(&self.program, inputs).titled("SECRET title");
        job.with(|job| job.common_sha256 = Digest::of(COMMON))
    }

    async fn add(&mut self, state: &'static str, job: &JobBuilder) -> JobId {
        let id = self.owner.submit(job).await.job_id;
        self.jobs.insert(state, id);
        id
    }

    async fn add_run(&mut self) {
        let (server, owner) = (&self.server, &self.owner);
        let id = post(owner, &self.standing).await.standing_id;
        let run = nth_run(owner, id, 1).await;
        let voters = voters(server, &begun(owner, run).await).await;
        voters.accept(0, CHUNK, OUTPUT, None).await;
        end(server, run).await;
        until(owner, id, "a version", |view| {
            view.newest_runs[0].published.is_some()
        })
        .await;
        self.jobs.insert("run of a standing job", run);
    }

    async fn add_jobs(&mut self) {
        for state in ["uploading", "cancelled"] {
            self.add(state, &self.job_over(&[INPUT, b"missing"])).await;
        }
        let cancelled = self.jobs["cancelled"];
        let cancel = signed_cancel(&self.owner, StandingJobId(cancelled.0));
        let path = format!("jobs/{cancelled}/cancel");
        self.owner.post(&path, &cancel).await.ok::<Value>();
        for (state, how) in [
            ("running", None),
            ("expired", Some(JobEnd::Expired)),
            ("stopped", Some(JobEnd::Stopped)),
            ("no longer shown", Some(JobEnd::Complete)),
            ("hidden", Some(JobEnd::Complete)),
            ("shows its progress", Some(JobEnd::Complete)),
            ("shared", Some(JobEnd::Complete)),
            ("shows its result", Some(JobEnd::Complete)),
            ("shows its inputs", Some(JobEnd::Complete)),
        ] {
            let job = self.job();
            let id = self.add(state, &job).await;
            let server = &self.server;
            let voters = Voters::of(server, job.sign(&self.owner)).await;
            voters.accept(0, INPUT, OUTPUT, None).await;
            if state == "shared" {
                voters.accept(1, INPUT, &large_output(), None).await;
            } else if how == Some(JobEnd::Complete) {
                voters.exit(1, INPUT, 1, b"SECRET log").await;
            }
            if let Some(how) = &how {
                let ended =
                    server
                        .store
                        .job_close(&server.lease, id, how, None, server.clock.now());
                assert!(ended.await.unwrap().is_some());
            }
            if state == "stopped" {
                self.add("rerun", &job.again(&self.owner, &[1])).await;
            }
        }
    }

    async fn add_audiences(&mut self) {
        // Public inputs end with the public result, and do not come back with it.
        for state in ["hidden", "shows its result", "shows its inputs"] {
            self.owner.show(self.jobs[state], Shown::Result).await;
            self.share_inputs(state, InputReaders::Everybody).await;
        }
        for (state, shown) in [
            ("shows its result", Shown::Progress),
            ("shows its result", Shown::Result),
            ("shows its progress", Shown::Progress),
            ("no longer shown", Shown::Result),
            ("no longer shown", Shown::Nothing),
        ] {
            self.owner.show(self.jobs[state], shown).await;
        }
        let store = &self.server.store;
        let hidden = store.job_get(self.jobs["hidden"]).await.unwrap().unwrap();
        assert!(store.job_listing_hide(&hidden, true).await.unwrap());
        for (caller, of_inputs) in [
            (Caller::LinkTakenBack, Caller::InputsLinkTakenBack),
            (Caller::Link, Caller::InputsLink),
        ] {
            self.owner.share(self.jobs["shared"], false).await;
            let link = self.owner.share(self.jobs["shared"], true).await.link;
            self.callers
                .insert(caller, self.server.bearer(&link.unwrap()));
            let link = self.share_inputs("shared", InputReaders::Link).await;
            self.callers
                .insert(of_inputs, self.server.bearer(&link.unwrap()));
        }
    }

    /// Returns the link, if there is one.
    async fn share_inputs(&self, state: &str, readers: InputReaders) -> Option<String> {
        let path = format!("jobs/{}/inputs", self.jobs[state]);
        let answer = self
            .owner
            .post(
                &path,
                &ShareInputs {
                    readers,
                    expires_in_days: None,
                },
            )
            .await;
        answer.ok::<SharedInputs>().link
    }

    async fn add_readers(&self) {
        let owner = &self.owner;
        let removed = VersionBuilder::first("removed", &[CHUNK]);
        owner.publish_version(&removed).await;
        let grants = [
            (Caller::Reader, None),
            (
                Caller::ReaderExpired,
                Some(self.server.clock.now().plus(1_000)),
            ),
            (Caller::ReaderTakenBack, None),
            (Caller::ReaderTakenBack, Grant::TAKEN_BACK),
        ];
        for name in ["kept", "removed", "outputs"] {
            for (number, (caller, until)) in (1..).zip(grants) {
                let grant = owner.grant(name, number, &[self.callers[&caller].key()], until);
                owner
                    .post(&format!("sources/{name}/grants"), &grant)
                    .await
                    .ok::<Value>();
            }
        }
        let note = "SECRET note".to_owned();
        let asker = self.server.submitter();
        asker
            .post("sources/kept/wishes", &AskToRead { note })
            .await
            .ok::<Value>();
        owner.publish_version(&removed.next(owner, &[])).await;
        self.server.clock.advance(2_000);
        self.server.until_stored().await;
    }
}

async fn new_token(admin: &TestUser) -> TokenCreated {
    let token = json!({"name": "of a test", "scopes": ["admin"]});
    admin.post("admin/tokens", &token).await.ok()
}

/// Those with keys and tokens, and nobody.
async fn callers(server: &TestServer) -> BTreeMap<Caller, TestUser> {
    let mut callers = BTreeMap::from([(Caller::Nobody, server.anyone())]);
    callers.extend(KEYS.iter().map(|caller| (*caller, server.submitter())));
    for caller in [Caller::Owner, Caller::OtherKey, Caller::RevokedKey] {
        let key = callers[&caller].key();
        server
            .store
            .key_approve(key, "", server.clock.now(), None)
            .await
            .unwrap();
    }
    for (caller, scope) in [
        (Caller::JobsRead, Scope::JobsRead),
        (Caller::JobsWrite, Scope::JobsWrite),
        (Caller::ProgramsWrite, Scope::ProgramsWrite),
        (Caller::NodesWrite, Scope::NodesWrite),
        (Caller::MetricsRead, Scope::MetricsRead),
        (Caller::Admin, Scope::Admin),
    ] {
        callers.insert(caller, server.token(&[scope]).await);
    }
    let admin = &callers[&Caller::Admin];
    let revoked = new_token(admin).await;
    for path in [
        format!("admin/tokens/{}", revoked.token.id),
        format!("admin/keys/{}", callers[&Caller::RevokedKey].key()),
    ] {
        assert_eq!(admin.delete(&path).await.status, 204);
    }
    callers.insert(Caller::RevokedAdmin, server.bearer(&revoked.secret));
    callers
}

/// See [`World::kept`].
async fn sources(owner: &TestUser) -> VersionBuilder {
    let open = VersionBuilder::first("open", &[b"public"]);
    owner
        .publish_version(&open.with(|source| source.reach = Reach::Everybody))
        .await;

    let first = VersionBuilder::first("kept", &[OLD_CHUNK]);
    owner.publish_version(&first).await;
    let kept = first.next(owner, &[CHUNK]).with(|source| source.keep = 1);
    owner.publish_version(&kept).await;
    let waiting = kept.next(owner, &[NEXT_CHUNK, b"missing"]).body(owner);
    owner.post("sources", &waiting).await.ok::<Value>();
    owner.upload(NEXT_CHUNK).await;
    kept
}
