//! Shared data with real processes: its chunks reach every storage node, and nobody else without
//! permission.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use platform::clock::Clock;
use platform::entropy::random_bytes;
use reqwest::Method;
use shared::api::jobs::{JobSubmitted, JobView, SubmitJob};
use shared::api::problem::ProblemCode;
use shared::api::sources::{AllowReaders, Readers};
use shared::crypto::SecretKey;
use shared::ids::{Digest, JobId, RequestNonce, UnixMs};
use shared::job::leaf::{Leaf, encode_list, input_root};
use shared::job::{Input, Job, read_job};
use shared::source::Grant;
use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;
use storage_node::wire::{CHAIN_HEADER, WhichMissing};
use storage_node::{Link, RemoteAccess};
use tests::asked::Who;
use tests::cluster::{Cluster, LedgerClient};
use tests::command_line::CommandLine;
use tests::peer::Peer;
use tokio::time::{sleep, timeout};

/// A storage node looks for what it lacks at its start, and then every minute.
const TIMEOUT: Duration = Duration::from_mins(2);
/// Pause between two checks of a condition.
const LOOK_EVERY: Duration = Duration::from_millis(20);
/// Address from which a volunteer without tasks connects.
const ELSEWHERE: Ipv4Addr = Ipv4Addr::new(127, 9, 9, 9);

const NAME: &str = "harvest";
/// The data. Each line is a chunk, because no two fit into 22 bytes.
const LINES: [&str; 2] = ["the first secret line\n", "the other secret line\n"];
const SPLIT: &str = "lines:22";
/// Where the leader and other storage nodes read blobs. It is not part of the API.
const STORAGE_BLOB: &str = "/api/v1/storage/blobs/{sha256}";

/// Publishes a version that only its owner may read.
fn publish(cluster: &Cluster, lines: &[&str]) {
    cluster.user.file("lines.txt", lines.concat());
    let publish = ["source", "publish", NAME, "--input", "lines.txt"];
    let publish = [&publish[..], &["--split", SPLIT]].concat();
    let _ = cluster.run(&publish).ended(0);
}

fn sha256(line: &str) -> Digest {
    Digest::of(line.as_bytes())
}

/// The list of chunks of the version with all lines.
fn list() -> Vec<u8> {
    let leaf = |line: &str| Leaf::Chunk {
        sha256: sha256(line),
        len: line.len() as u64,
    };
    encode_list(&LINES.map(leaf))
}

/// Waits until a storage node has all chunks.
async fn until_stored_at(cluster: &Cluster, client: &LedgerClient, url: &str) {
    let access = RemoteAccess {
        ca: None,
        chain: client.chain,
        key: cluster.leader(),
        other_keys: Vec::new(),
    };
    let address = url.parse().expect("a storage node has an address");
    let node = access.node(address, None).expect("a client for it");
    let node = Link::Remote(node);
    let question = WhichMissing {
        blobs: LINES.map(sha256).to_vec(),
    };
    let stored = async {
        loop {
            let missing = node.which_missing(&question).await;
            if missing.is_ok_and(|missing| missing.blobs.is_empty()) {
                break;
            }
            sleep(LOOK_EVERY).await;
        }
    };
    let stored = timeout(TIMEOUT, stored).await;
    stored.expect("the storage node gets the chunks");
}

/// The addresses that a path stands for with these values of its parameters.
fn filled(path: &str, values: &BTreeMap<&str, Vec<String>>) -> Vec<String> {
    let Some((before, rest)) = path.split_once('{') else {
        return vec![path.to_owned()];
    };
    let (name, after) = rest.split_once('}').expect("a parameter ends");
    let all = values.get(name);
    let all = all.unwrap_or_else(|| panic!("{path}: this test has no value for {name}"));
    let filled_one = |value: &String| filled(&format!("{before}{value}{after}"), values);
    all.iter().flat_map(filled_one).collect()
}

/// Everything that can be read of a server, as the description of the API lists it.
fn readable(cluster: &Cluster, job: &str) -> Vec<String> {
    let entries: Vec<_> = cluster.entries().collect();
    let source = entries.iter().position(|entry| entry.kind == "Source");
    let source = source.expect("a version is on the ledger").to_string();
    let blobs = [sha256(LINES[0]), Digest::of(&list())].map(|blob| blob.to_string());
    let one = |value: &str| vec![value.to_owned()];
    let values = BTreeMap::from([
        ("height", one("1")),
        ("id", one(job)),
        ("index", one(&source)),
        ("key", one(&cluster.submitter().submitter_key().to_string())),
        ("name", one(NAME)),
        ("path", one(&format!("entries/000.p/{}", entries.len()))),
        (
            "program",
            blobs.iter().map(|blob| format!("{blob}.wasm")).collect(),
        ),
        ("sha256", blobs.to_vec()),
        ("source", one(NAME)),
        ("task", one("0")),
    ]);
    let document = serde_json::to_value(coordinator::http::document()).expect("it is JSON");
    let paths = document["paths"].as_object().expect("it has paths");
    let read = paths.iter().filter(|(_, item)| item.get("get").is_some());
    let read = read.map(|(path, _)| path.as_str()).chain([STORAGE_BLOB]);
    let mut targets: Vec<String> = read.flat_map(|path| filled(path, &values)).collect();
    let blobs = targets.iter().filter(|target| target.contains("/blobs/"));
    let with_query =
        blobs.flat_map(|blob| [format!("{blob}?source={NAME}"), format!("{blob}?job={job}")]);
    let with_query: Vec<String> = with_query.collect();
    targets.extend(with_query);
    targets
}

/// Whether an answer contains these bytes, as they are or in base64.
fn contains(answer: &[u8], secret: &[u8]) -> bool {
    let has_it = |bytes: &[u8]| bytes.windows(secret.len()).any(|part| part == secret);
    let is_base64 = |byte: &u8| byte.is_ascii_alphanumeric() || b"+/=".contains(byte);
    let mut words = answer.split(|byte| !is_base64(byte));
    has_it(answer) || words.any(|word| STANDARD.decode(word).is_ok_and(|bytes| has_it(&bytes)))
}

/// The targets at which a server gives a line or the list of chunks to `who`.
async fn revealing<'a>(
    client: &LedgerClient,
    server: SocketAddr,
    who: &Who,
    targets: impl IntoIterator<Item = &'a String>,
) -> Vec<&'a str> {
    let list = list();
    let lines = LINES.map(|line| line.trim_end().as_bytes());
    let mut found = Vec::new();
    for target in targets {
        let ask = client.ask(server, who, Method::GET, target);
        let ask = ask.header(CHAIN_HEADER, &client.chain.to_string());
        let answer = timeout(TIMEOUT, ask.begin().await.bytes()).await;
        let answer = answer.unwrap_or_else(|_| panic!("{target} does not end"));
        let answer = answer.expect("the whole answer comes");
        let mut secrets = lines.into_iter().chain([list.as_slice()]);
        if secrets.any(|secret| contains(&answer, secret)) {
            found.push(target.as_str());
        }
    }
    found
}

/// Posts jobs like `job` with another key: one that names a chunk as its common file, and one that
/// reaches the ledger.
async fn jobs_of_stranger(
    cluster: &Cluster,
    client: &LedgerClient,
    key: &SecretKey,
    job: &str,
) -> [JobId; 2] {
    let ask = |key: &SecretKey, method, path: &str| {
        client.ask(
            cluster.address(),
            &Who::Key(key.clone()),
            method,
            &format!("/api/v1/{path}"),
        )
    };
    let view: JobView = ask(&cluster.submitter(), Method::GET, &format!("jobs/{job}"))
        .send()
        .await
        .ok();
    let input = "own\n";
    let upload = ask(key, Method::PUT, &format!("blobs/{}", sha256(input)));
    assert_eq!(
        upload
            .body("application/octet-stream", input)
            .send()
            .await
            .status,
        200
    );
    let leaves = [Leaf::Chunk {
        sha256: sha256(input),
        len: 4,
    }];
    let post = async |common_sha256| {
        let job = Job {
            submitter_key: key.submitter_key(),
            common_sha256,
            input: Input::Chunks,
            task_count: 1,
            input_root: input_root(leaves),
            ..read_job(&view.job).unwrap()
        };
        let body = SubmitJob {
            job: job.sign(client.chain, key).unwrap().encode(),
            leaves: encode_list(&leaves),
            ..SubmitJob::default()
        };
        ask(key, Method::POST, "jobs")
            .json(&body)
            .send()
            .await
            .ok::<JobSubmitted>()
            .job_id
    };
    let jobs = [post(sha256(LINES[0])).await, post(sha256(input)).await];
    cluster.until("the second job is on the ledger", |cluster| {
        let jobs = cluster.entries().filter(|entry| entry.kind == "Job");
        (jobs.count() == 2).then_some(())
    });
    jobs
}

/// A volunteer that has no task. Its token is valid as long as it is connected.
async fn idle_volunteer(cluster: &Cluster) -> (Peer, Who) {
    let peer = Peer::connect(cluster.address(), ELSEWHERE).await;
    let mut peer = peer.expect("the coordinator challenges everybody");
    peer.join(1).await.expect("anybody may join");
    let token = Who::Bearer(peer.blob_token.clone());
    (peer, token)
}

#[tokio::test]
async fn every_storage_node_gets_the_chunks_and_no_stranger_does_by_any_route() {
    let (mut cluster, mut nodes) = Cluster::start_with_storage(3, &[]);
    cluster.add_volunteers(&["ann", "bob"]);
    publish(&cluster, &LINES[..1]);
    nodes.kill("s3");
    publish(&cluster, &LINES);
    nodes.start_again(&cluster.user, "s3");
    let client = cluster.client();
    until_stored_at(&cluster, &client, &nodes.url("s3")).await;

    // Its outputs are the lines themselves.
    let grep = ["--program", "grep", "--arg", "pattern=line"];
    let over_source = [&grep[..], &["--source", NAME]].concat();
    let job = cluster.submit(&over_source);
    assert_eq!(cluster.result(&job), LINES.concat().as_bytes());

    let (_volunteer, volunteer) = idle_volunteer(&cluster).await;
    let key = SecretKey::from_seed(&random_bytes());
    let mut targets = readable(&cluster, &job);
    for own in jobs_of_stranger(&cluster, &client, &key, &job).await {
        let blobs = [sha256(LINES[0]), Digest::of(&list())];
        targets.extend(blobs.map(|blob| format!("/api/v1/blobs/{blob}?job={own}")));
    }
    let stranger = Who::Key(key);
    let mut servers = vec![cluster.address()];
    servers.extend(["s1", "s2", "s3"].map(|name| nodes.address(name)));
    for server in servers {
        for who in [&Who::Anyone, &stranger, &volunteer] {
            let found = revealing(&client, server, who, &targets).await;
            assert!(found.is_empty(), "{server} to {who:?}: {found:?}");
        }
    }
    let url = cluster.url();
    let submit = [&["job", "submit", "--url", &url], &over_source[..]].concat();
    let refused = CommandLine::default().run(&submit).ended(4).stderr;
    assert!(refused.contains("source ask"), "{refused}");

    // The same search finds them where the owner gets them. An owner's streams go on.
    let owner = Who::Key(cluster.submitter());
    let is_stream = |target: &str| target.contains("/events") || target.contains("/feed");
    let ending = targets.iter().filter(|target| !is_stream(target));
    let found = revealing(&client, cluster.address(), &owner, ending).await;
    let list = Digest::of(&list());
    for part in [
        format!("/blobs/{}?source=", sha256(LINES[0])),
        format!("/blobs/{list}?source="),
        format!("/jobs/{job}/results"),
    ] {
        let is_found = found.iter().any(|target| target.contains(&part));
        assert!(is_found, "{part} is not among {found:?}");
    }
}

#[test]
fn the_first_version_waits_until_every_storage_node_says_that_it_knows_shared_data() {
    let (cluster, mut nodes) = Cluster::start_with_storage(3, &[]);
    cluster.user.file("lines.txt", LINES.concat());
    nodes.kill("s3");
    let url = cluster.url();
    let publish = ["source", "publish", NAME, "--url", &url];
    let publish = [&publish[..], &["--input", "lines.txt"]].concat();
    let publisher = cluster.user.start(&publish, "publish.log");
    cluster.until("the silent storage node is named", |cluster| {
        let said = cluster.user.read_text("publish.log");
        let words = "storage nodes that do not answer: s3";
        said.contains(words).then_some(())
    });
    nodes.start_again(&cluster.user, "s3");
    publisher.until_done();
}

#[tokio::test]
async fn a_grant_that_was_taken_back_cannot_be_used_again() {
    let cluster = Cluster::start(&[]);
    publish(&cluster, &LINES);
    let (client, owner) = (cluster.client(), cluster.submitter());
    let reader = SecretKey::from_seed(&random_bytes());
    let chunk = format!("/api/v1/blobs/{}?source={NAME}", sha256(LINES[0]));
    let may_read = async || {
        let who = Who::Key(reader.clone());
        let ask = client.ask(cluster.address(), &who, Method::GET, &chunk);
        ask.send().await.status == 200
    };
    let grant = |number, until_ms: Option<UnixMs>| {
        let grant = Grant {
            name: NAME.to_owned(),
            number,
            until_ms,
            keys: vec![reader.submitter_key()],
        };
        let signed = grant.sign(client.chain, &owner);
        AllowReaders {
            grant: signed.expect("the Grant keeps the rules"),
        }
    };
    let grants = format!("/api/v1/sources/{NAME}/grants");
    let post = |key: &SecretKey, body: &AllowReaders| {
        let who = Who::Key(key.clone());
        let ask = client.ask(cluster.address(), &who, Method::POST, &grants);
        ask.json(body)
    };
    assert!(!may_read().await);
    let given = grant(1, None);
    let (nonce, time) = (RequestNonce(random_bytes()), Clock::System.now());
    let recorded = || post(&owner, &given).with_nonce(nonce).signed_at(time);
    let readers: Readers = recorded().send().await.ok();
    assert_eq!(readers.readers.len(), 1);
    assert!(may_read().await);
    let taken_back = grant(2, Grant::TAKEN_BACK);
    let readers: Readers = post(&owner, &taken_back).send().await.ok();
    assert_eq!((readers.last_grant, readers.readers.len()), (2, 0));
    assert!(!may_read().await);

    let again = recorded().send().await;
    assert_eq!(again.code(), ProblemCode::VersionTaken);
    let entry = cluster.until("both Grants are on the ledger", |cluster| {
        let grants = cluster.entries().filter(|entry| entry.kind == "Grant");
        let grants: Vec<_> = grants.map(|entry| entry.entry).collect();
        (grants.len() == 2).then(|| grants[0].clone())
    });
    let from_ledger = AllowReaders { grant: entry };
    assert_eq!(from_ledger, given);
    let again = post(&owner, &from_ledger).send().await;
    assert_eq!(again.code(), ProblemCode::VersionTaken);
    let by_reader = post(&reader, &from_ledger).send().await;
    assert!([403, 409].contains(&by_reader.status), "{by_reader:?}");
    assert!(!may_read().await);
}
