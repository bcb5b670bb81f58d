//! A rebuilt database has shared data again: versions, readers, chunks, and the jobs over them.

use super::data_user::{DataUser, first_version};
use super::recovery::delete_database;
use platform::entropy::random_bytes;
use shared::api::problem::ProblemCode;
use shared::api::sources::{Readers, VersionView};
use shared::crypto::SecretKey;
use shared::ids::{Digest, JobNonce, JobSeed, SubmitterKey, UnixMs};
use shared::job::{MIN_TRUST, Policy, ReuseMode};
use shared::program::manifest::Manifest;
use shared::source::{Grant, Reach, Source};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use submitter::draft::UnsignedOptions;
use submitter::error::ClientError;
use submitter::key_store;
use submitter::upload::{JobUpload, SubmitError};
use submitter_core::job_request::{JobRequest, Tasks};
use tests::between::{Deed, before};
use tests::cluster::Cluster;

const NAME: &str = "words";

/// People who share `input.txt`, and what the coordinator said before it lost its database.
struct Shared {
    owner: DataUser,
    /// The cluster's own user.
    reader: DataUser,
    /// Could read the data until the owner took that back.
    stranger: DataUser,
    newest: Source,
    /// A job of the reader over the newest version.
    job: String,
    before: (Vec<VersionView>, Readers),
}

/// Publishes two versions, lets two keys read them, takes that back from one, and runs a job.
fn share(cluster: &mut Cluster) -> Shared {
    cluster.add_volunteers(&["ann", "bob", "eve"]);
    cluster.text_file(40_000);
    let user = |key| DataUser::new(cluster, key);
    let (key, _) = key_store::read_or_make(&cluster.user.data().join("submitter.key"))
        .expect("a key can be made");
    let (owner, reader, stranger) = (
        user(SecretKey::from_seed(&random_bytes())),
        user(key),
        user(SecretKey::from_seed(&random_bytes())),
    );
    let texts = chunks(&input(cluster));
    let first = first_version(NAME, Reach::Readers);
    let first = owner.publish(cluster, first, &texts[..texts.len() / 2]);
    allow(&owner, 1, None, &[reader.key(), stranger.key()]);
    allow(&owner, 2, Grant::TAKEN_BACK, &[stranger.key()]);
    let newest = owner.publish(cluster, owner.next_version(&first), &texts);
    let job = reader.wait(count_words(&reader, &newest));
    let job = job.expect("a reader may run jobs");
    cluster.assert_wordcount(&job);
    Shared {
        before: told(&owner),
        owner,
        reader,
        stranger,
        newest,
        job,
    }
}

fn input(cluster: &Cluster) -> String {
    cluster.user.read_text("input.txt")
}

/// Cuts a text into chunks of ten lines.
fn chunks(text: &str) -> Vec<String> {
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    let chunks = lines.chunks(10);
    chunks
        .map(|lines| lines.iter().copied().collect())
        .collect()
}

fn allow(owner: &DataUser, number: u64, until_ms: Option<UnixMs>, keys: &[SubmitterKey]) {
    let mut keys = keys.to_vec();
    keys.sort_unstable();
    let grant = Grant {
        name: NAME.to_owned(),
        number,
        until_ms,
        keys,
    };
    let allowed = owner.wait(owner.client.allow_readers(&grant));
    assert_eq!(allowed.expect("it is the owner").last_grant, number);
}

async fn count_words(user: &DataUser, source: &Source) -> Result<String, SubmitError> {
    let client = &user.client;
    let program = client.program("wordcount").await?;
    let manifest = Manifest::parse(&program.manifest).expect("it was published");
    let request = JobRequest {
        module_sha256: program.module_sha256,
        manifest_sha256: program.manifest_sha256,
        argv_mode: manifest.argv_mode,
        args: Vec::new(),
        common_sha256: Digest::NONE,
        files: false,
        trust: MIN_TRUST,
        policy: Policy::Balanced,
        referee_allowed: false,
        reuse: ReuseMode::Never,
        limits: manifest.limits,
        seed: JobSeed([0; 32]),
        deadline_ms: UnixMs(0),
    };
    let tasks = Tasks::Source(source.id(client.chain()), source);
    let job = request.job(JobNonce(random_bytes()), user.key(), tasks);
    let upload = JobUpload::sign(client, job, Vec::new(), UnsignedOptions::default(), None).await?;
    assert_eq!(upload.submit(client).await?.missing_total, 0);
    Ok(upload.id().to_string())
}

/// What everybody can see of the source. The times are left out: those of a rebuilt database are
/// the times of blocks.
fn told(user: &DataUser) -> (Vec<VersionView>, Readers) {
    let versions = user.wait(user.client.source_versions(NAME));
    let without_time = |version: VersionView| VersionView {
        published_at_ms: UnixMs(0),
        ..version
    };
    let versions = versions.expect("the source is there").into_iter();
    let readers = user.wait(user.client.source_readers(NAME));
    let readers = readers.expect("the source is there");
    (versions.map(without_time).collect(), readers)
}

/// Reads the newest version.
async fn read(user: &DataUser) -> Result<Vec<u8>, ClientError> {
    let version = user.client.source(NAME).await?.version;
    let mut data = Vec::new();
    for chunk in user.client.source_chunks(&version).await? {
        let sha256 = chunk.input_sha256().expect("it is a chunk");
        let id = version.source_id;
        let bytes = user.client.source_blob(id, sha256, version.bytes).await?;
        data.extend_from_slice(&bytes);
    }
    Ok(data)
}

/// Everything is as before, and the owner can go on.
fn is_there_again(cluster: &Cluster, shared: &Shared) {
    let Shared {
        owner,
        reader,
        stranger,
        ..
    } = shared;
    assert_eq!(told(owner), shared.before);
    let data = reader.wait(read(reader)).expect("a reader gets all chunks");
    assert_eq!(data, input(cluster).into_bytes());
    let refused = stranger.wait(read(stranger)).expect_err("it may not read");
    assert_eq!(refused.code(), Some(ProblemCode::Forbidden), "{refused}");
    cluster.assert_wordcount(&shared.job);

    let texts = ["the last words\n".to_owned()];
    owner.publish(cluster, owner.next_version(&shared.newest), &texts);
    allow(owner, 3, None, &[stranger.key()]);
    let data = stranger.wait(read(stranger)).expect("now it may read");
    assert_eq!(data, b"the last words\n");
}

#[test]
fn shared_data_comes_back_from_embedded_storage_nodes() {
    let mut cluster = Cluster::start(&[]);
    let shared = share(&mut cluster);
    cluster.kill_server();
    delete_database(&cluster);
    cluster.set_serve_args(&["--recover-from", "embedded"]);
    cluster.start_server();
    is_there_again(&cluster, &shared);
}

#[test]
fn shared_data_comes_back_when_the_rebuilding_is_killed_in_between() {
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    let shared = share(&mut cluster);
    cluster.kill_server();
    delete_database(&cluster);
    let texts = chunks(&input(&cluster));
    let last_chunk = texts.iter().map(|text| Digest::of(text.as_bytes())).max();
    // The first blob is needed for a block. Chunks follow all blocks, in the order of their hashes.
    for blob in [String::new(), last_chunk.unwrap().to_string()] {
        let is_waiting = Arc::new(AtomicBool::new(false));
        let waits = Arc::clone(&is_waiting);
        let url = before(nodes.address("s2"), move |asked| {
            if !asked.contains(&format!("/storage/blobs/{blob}")) {
                return Deed::Honest;
            }
            waits.store(true, Ordering::SeqCst);
            Deed::Stalled
        });
        cluster.set_serve_args(&["--recover-from", &url]);
        cluster.spawn_server();
        cluster.until("it waits for the blob", |_| {
            is_waiting.load(Ordering::SeqCst).then_some(())
        });
        cluster.kill_server();
        assert!(!cluster.log().contains("the database has everything"));
    }
    cluster.set_serve_args(&["--recover-from", &nodes.url("s2")]);
    cluster.start_server();
    is_there_again(&cluster, &shared);
}
