//! The storage protocol over real sockets: requests and answers are signed, and only members may
//! ask.

use super::world::{World, cert, chain, heartbeat_of, proof_of};
use crate::wire::{
    self, AppendAnswer, Committed, IsApproved, Prepare, ReadBlocks, Refusal, WhichMissing,
};
use crate::{Link, LinkError, RemoteNode, RemoteSettings, StorageNode, http};
use axum::Router;
use axum::routing::get;
use futures_util::StreamExt as _;
use futures_util::future::select_all;
use futures_util::stream;
use platform::remote::address::Address;
use shared::api::problem::ProblemCode;
use shared::crypto::SecretKey;
use shared::crypto::codec::Canonical as _;
use shared::crypto::http_auth::Credentials;
use shared::ids::{ChainId, Digest, UnixMs};
use shared::ledger::{feature, fixture};
use std::sync::Arc;

/// Serves the node on a free port, as long as the test's runtime lives.
pub(super) async fn serve(node: Arc<StorageNode>) -> Address {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let router = http::router(node, Router::new(), http::ServerSettings::default());
    tokio::spawn(async move { axum::serve(listener, router).await });
    format!("http://{address}").parse().unwrap()
}

fn settings(address: &Address, key: SecretKey) -> RemoteSettings {
    RemoteSettings {
        address: address.clone(),
        ca: None,
        chain: chain(),
        key,
        ack_key: None,
    }
}

fn link_with(settings: RemoteSettings) -> Link {
    Link::Remote(Arc::new(RemoteNode::new(settings).unwrap()))
}

/// One node with the system clock, as requests carry the real time.
async fn world() -> (World, Address) {
    let mut world = World::new(1).await;
    world.first().close().await;
    world.nodes.clear();
    world.clock = platform::clock::Clock::System;
    let node = super::world::open(super::world::settings(&world.folder, 1), &world.clock).await;
    world.nodes.push(node.clone());
    (world, serve(node).await)
}

#[tokio::test]
async fn a_leader_does_everything_over_http() {
    let (mut world, address) = world().await;
    let link = link_with(settings(&address, fixture::leader()));
    let identity = link.identity().await.unwrap();
    assert_eq!(identity.ack_key, world.first().ack_key());
    assert_eq!(identity.chain, None);
    link.ledger_features().await.unwrap_err();
    let approval = IsApproved {
        policy_sha256: world.policy.sha256(chain()),
    };
    assert!(link.is_approved(&approval).await.unwrap().approved);
    let prepare = Prepare {
        ballot: 4,
        policy: Some(world.policy.encode(chain())),
    };
    assert_eq!(link.prepare(&prepare).await.unwrap().promised, 4);

    let made = world.make(4, &[world.policy.encode(chain())]);
    let AppendAnswer::Ack(ack) = link
        .append(&Arc::new(world.message(4, &made)))
        .await
        .unwrap()
    else {
        panic!("an ack");
    };
    let proof = proof_of(&made, vec![ack]);
    let Committed::Cosigned(cosignature) = link.commit(&proof).await.unwrap() else {
        panic!("cosigned");
    };
    let certificate = proof.log_note.clone() + &cosignature;
    let heartbeat = heartbeat_of(certificate);
    link.heartbeat(&heartbeat).await.unwrap();
    assert_eq!(link.ledger_features().await.unwrap(), feature::known());
    world.tip = made.tip;

    let large = vec![7; 300_000];
    let blobs = [
        Digest::of(&large),
        Digest::of(b"original"),
        Digest::of(b"manifest"),
    ];
    let missing = WhichMissing {
        blobs: blobs.to_vec(),
    };
    assert_eq!(link.which_missing(&missing).await.unwrap().blobs, blobs);
    link.put_blob(blobs[0], large.clone()).await.unwrap();
    assert_eq!(link.read_blob(blobs[0]).await.unwrap(), Some(large.clone()));
    assert_eq!(link.read_blob(blobs[1]).await.unwrap(), None);
    let wrong = link.put_blob(blobs[1], large).await.unwrap_err();
    assert!(
        matches!(wrong, LinkError::Problem { .. } | LinkError::Refused { .. }),
        "{wrong}"
    );

    let made = world.make(4, &[fixture::prog_entry(&super::world::prog())]);
    let append = world.message(4, &made);
    assert!(matches!(
        link.append(&Arc::new(append)).await.unwrap(),
        AppendAnswer::MissingBlobs(_)
    ));
    let broken = world.make(4, &[cert(0)]);
    let broken = link
        .append(&Arc::new(world.message(4, &broken)))
        .await
        .unwrap();
    assert!(
        matches!(broken, AppendAnswer::Broken { entry: 0, .. }),
        "{broken:?}"
    );
    let stale = link
        .append(&Arc::new(world.message(3, &made)))
        .await
        .unwrap();
    assert_eq!(stale, AppendAnswer::StaleBallot { promised: 4 });
    let blocks = link
        .read_blocks(&ReadBlocks { from: 0 })
        .await
        .unwrap()
        .blocks;
    assert_eq!(blocks.len(), 1);
    assert_eq!(blocks[0].proof.as_ref(), Some(&proof));

    // When the leader is gone, storage nodes send each other what commits a block.
    let peer = settings(&address, world.first().keys().ack.clone());
    let again = link_with(peer).commit(&proof).await.unwrap();
    assert!(matches!(again, Committed::Cosigned(_)), "{again:?}");
}

#[tokio::test]
async fn a_storage_node_of_the_first_release_knows_no_new_features() {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    let status = get(async || r#"{"version":"0.1.0","leading":false}"#);
    let router = Router::new().route("/api/v1/status", status);
    tokio::spawn(async move { axum::serve(listener, router).await });
    let link = link_with(settings(&address.parse().unwrap(), fixture::leader()));
    assert!(link.ledger_features().await.unwrap().is_empty());
}

#[tokio::test]
async fn nobody_else_may_ask() {
    let (world, address) = world().await;
    let stranger = || settings(&address, fixture::submitter());
    let policy = world.policy.encode(chain());
    let prepare = Prepare {
        ballot: 4,
        policy: Some(policy),
    };
    let code = |error: LinkError| match error {
        LinkError::Problem { problem, .. } => problem.code,
        other => panic!("{other}"),
    };
    // A new node takes the leader's key from the policy.
    let refused = link_with(stranger()).prepare(&prepare).await.unwrap_err();
    assert_eq!(code(refused), ProblemCode::Forbidden);
    let leader = link_with(settings(&address, fixture::leader()));
    leader.prepare(&prepare).await.unwrap();
    let refused = link_with(stranger()).prepare(&prepare).await.unwrap_err();
    assert_eq!(code(refused), ProblemCode::Forbidden);
    let refused = link_with(stranger())
        .read_blocks(&ReadBlocks { from: 0 })
        .await
        .unwrap_err();
    assert_eq!(code(refused), ProblemCode::Forbidden);
    let refused = link_with(stranger())
        .read_blob(Digest::of(b"x"))
        .await
        .unwrap_err();
    assert_eq!(code(refused), ProblemCode::Forbidden);
    let refused = link_with(stranger()).store_ownership().await.unwrap_err();
    assert_eq!(code(refused), ProblemCode::Forbidden);
    let ownership = leader.store_ownership().await.unwrap();
    assert_eq!(ownership, wire::StoreOwnership::Owner);
    let refused = link_with(stranger()).is_replaced(UnixMs(9)).await;
    assert_eq!(code(refused.unwrap_err()), ProblemCode::Forbidden);
    for (handover, is_replaced) in [(0, false), (5, false), (0, true), (5, false)] {
        let answer = leader.is_replaced(UnixMs(handover)).await;
        assert_eq!(answer.unwrap(), is_replaced);
    }
    // A caller that names another ledger gets a signed refusal.
    let mut other = settings(&address, fixture::leader());
    other.chain = ChainId([1; 32]);
    let refused = link_with(other)
        .read_blocks(&ReadBlocks { from: 0 })
        .await
        .unwrap_err();
    assert!(
        matches!(&refused, LinkError::Refused { refusal: Refusal::OtherLedger(own), .. } if *own == chain()),
        "{refused}"
    );
}

#[tokio::test]
async fn an_answer_that_another_key_has_signed_does_not_count() {
    let (_world, address) = world().await;
    let mut pinned = settings(&address, fixture::leader());
    pinned.ack_key = Some(fixture::ack_key(1).ack_key());
    let error = link_with(pinned).identity().await.unwrap_err();
    assert!(matches!(error, LinkError::BadAnswer { .. }), "{error}");
}

#[tokio::test]
async fn only_the_leader_writes_and_reads_the_ends_of_jobs_and_the_first_note_stays() {
    let (world, address) = world().await;
    world.prepare_all(1).await;
    let link = |key| {
        let settings = RemoteSettings {
            address: address.clone(),
            ca: None,
            chain: chain(),
            key,
            ack_key: None,
        };
        Link::Remote(RemoteNode::new(settings).unwrap().into())
    };
    let job = |number| shared::ids::JobId([number; 32]);
    let leader = link(fixture::leader());
    let stranger = link(shared::crypto::SecretKey::from_seed(&[77; 32]));

    let first = [(job(2), vec![2]), (job(1), vec![1])];
    leader.keep_job_ends(&first).await.unwrap();
    leader.keep_job_ends(&[(job(2), vec![9])]).await.unwrap();
    let forged = [(job(3), vec![3])];
    let writing = stranger.keep_job_ends(&forged).await;
    assert!(writing.unwrap_err().is_forbidden());
    assert!(stranger.job_ends(job(0)).await.unwrap_err().is_forbidden());

    assert_eq!(leader.job_ends(job(0)).await.unwrap(), [[1], [2]]);
    assert_eq!(leader.job_ends(job(1)).await.unwrap(), [[2]]);
}

#[tokio::test]
async fn a_request_counts_once_and_only_as_it_was_signed() {
    let (world, address) = world().await;
    world.prepare_all(1).await;
    let body = wire::encode(&ReadBlocks { from: 0 });
    let request = |nonce: u8, time_ms| shared::crypto::http_auth::Http {
        method: "POST".to_owned(),
        target: format!("{}blocks", wire::PROTOCOL),
        body_sha256: Digest::of(&body),
        time_ms,
        nonce: shared::ids::RequestNonce([nonce; 16]),
    };
    let now = platform::clock::Clock::System.now();
    let leader = fixture::leader();
    let signed = |request: &shared::crypto::http_auth::Http| {
        shared::crypto::http_auth::Credentials::sign(chain(), &leader, request).header()
    };
    let client = reqwest_client();
    let send = |authorization: String, body: Vec<u8>| {
        let url = address.join(&format!("{}blocks", wire::PROTOCOL));
        let sending = client.post(url).header("authorization", authorization);
        let sending = sending
            .header(wire::CHAIN_HEADER, chain().to_string())
            .body(body);
        async move {
            let response = sending.send().await.unwrap();
            let status = response.status().as_u16();
            (status, response.text().await.unwrap_or_default())
        }
    };
    let good = signed(&request(1, now));
    assert_eq!(send(good.clone(), body.clone()).await.0, 200);
    let (status, problem) = send(good, body.clone()).await;
    assert_eq!(status, 401);
    assert!(problem.contains("replayed_request"), "{problem}");
    let (_, problem) = send(signed(&request(2, now)), vec![1, 1]).await;
    assert!(problem.contains("bad_signature"), "{problem}");
    let old = UnixMs(now.0 - 200_000);
    let (_, problem) = send(signed(&request(3, old)), body.clone()).await;
    assert!(problem.contains("stale_signature"), "{problem}");
    let (_, problem) = send("Bearer x".to_owned(), body.clone()).await;
    assert!(problem.contains("bad_credentials"), "{problem}");
}

#[tokio::test]
async fn blobs_use_up_nothing_of_what_is_remembered_of_questions() {
    let (world, address) = world().await;
    world.prepare_all(1).await;
    let client = reqwest_client();
    // The leader signs every request with the same nonce.
    let send = async |method: reqwest::Method, target: String, body: Vec<u8>| {
        let request = shared::crypto::http_auth::Http {
            method: method.to_string(),
            target,
            body_sha256: Digest::of(&body),
            time_ms: world.clock.now(),
            nonce: shared::ids::RequestNonce([1; 16]),
        };
        let signed = Credentials::sign(chain(), &fixture::leader(), &request);
        let sending = client
            .request(method, address.join(&request.target))
            .header("authorization", signed.header())
            .header(wire::CHAIN_HEADER, chain().to_string())
            .body(body);
        sending.send().await.unwrap().status().as_u16()
    };
    let blob = format!("{}{}", wire::BLOBS, Digest::of(b"x"));
    let put = || send(reqwest::Method::PUT, blob.clone(), b"x".to_vec());
    let question = wire::encode(&ReadBlocks { from: 0 });
    let blocks = format!("{}blocks", wire::PROTOCOL);
    let ask = || send(reqwest::Method::POST, blocks.clone(), question.clone());
    assert_eq!((put().await, ask().await), (200, 200));
    assert_eq!((put().await, ask().await), (401, 401));
}

#[tokio::test]
async fn strangers_use_up_nothing_of_what_is_remembered_of_submitters() {
    let (mut world, address) = world().await;
    world.prepare_all(1).await;
    world.blobs = vec![b"original".to_vec(), b"manifest".to_vec()];
    let policy = world.policy.encode(chain());
    let prog = fixture::prog_entry(&super::world::prog());
    let job = super::world::job();
    for entry in [policy, prog, fixture::job_entry(&job)] {
        let made = world.make(1, &[entry]);
        let acks = world.acks(&[0], 1, &made).await;
        world.commit(0, &proof_of(&made, acks)).await;
        world.tip = made.tip;
    }
    let client = reqwest_client();
    let read = async |key: SecretKey| {
        let request = shared::crypto::http_auth::Http {
            method: "GET".to_owned(),
            target: format!("/api/v1/jobs/{}", fixture::id_of(&job)),
            body_sha256: Digest::of(&[]),
            time_ms: world.clock.now(),
            nonce: shared::ids::RequestNonce([1; 16]),
        };
        let signed = Credentials::sign(chain(), &key, &request);
        let asking = client.get(address.join(&request.target));
        let asking = asking.header("authorization", signed.header());
        asking.send().await.unwrap().status().as_u16()
    };
    // A refused caller is not remembered, so the same request is refused in the same way again.
    let stranger = || read(fixture::node(1));
    assert_eq!((stranger().await, stranger().await), (404, 404));
    let submitter = || read(fixture::submitter());
    assert_eq!((submitter().await, submitter().await), (200, 401));
}

#[tokio::test]
async fn a_request_for_one_node_is_refused_by_another() {
    let (world, address) = world().await;
    world.prepare_all(1).await;
    let client = reqwest_client();
    let ask = async |query: &str, nonce: u8| {
        let body = wire::encode(&ReadBlocks { from: 0 });
        let request = shared::crypto::http_auth::Http {
            method: "POST".to_owned(),
            target: format!("{}blocks{query}", wire::PROTOCOL),
            body_sha256: Digest::of(&body),
            time_ms: world.clock.now(),
            nonce: shared::ids::RequestNonce([nonce; 16]),
        };
        let signed = Credentials::sign(chain(), &fixture::leader(), &request);
        let sending = client
            .post(address.join(&request.target))
            .header("authorization", signed.header())
            .header(wire::CHAIN_HEADER, chain().to_string())
            .body(body);
        sending.send().await.unwrap().status().as_u16()
    };
    let own = world.first().ack_key();
    let other = fixture::ack_key(1).ack_key();
    assert_eq!(ask("", 1).await, 200);
    assert_eq!(ask(&format!("?to={own}"), 2).await, 200);
    assert_eq!(ask(&format!("?to={other}"), 3).await, 403);

    // The leader's client names the node whose key it knows.
    let mut for_other = settings(&address, fixture::leader());
    for_other.ack_key = Some(other);
    let question = ReadBlocks { from: 0 };
    let refused = link_with(for_other).read_blocks(&question).await;
    let refused = refused.unwrap_err();
    assert!(
        matches!(&refused, LinkError::Problem { problem, .. } if problem.code == ProblemCode::Forbidden),
        "{refused}"
    );
}

#[tokio::test]
async fn bodies_in_the_leaders_name_take_nothing_from_the_leader() {
    let (world, address) = world().await;
    world.prepare_all(1).await;
    let leader = fixture::leader().submitter_key().to_string();
    let forged = |states_digest: bool| {
        let request = shared::crypto::http_auth::Http {
            method: "POST".to_owned(),
            target: format!("{}append", wire::PROTOCOL),
            body_sha256: Digest::of(b""),
            time_ms: world.clock.now(),
            nonce: shared::ids::RequestNonce([1; 16]),
        };
        let stranger = fixture::submitter();
        let signed = Credentials::sign(chain(), &stranger, &request).header();
        let own = stranger.submitter_key().to_string();
        // A body of the largest size that never ends. It is slow enough for the client to read the
        // answer.
        let now_and_then = tokio::time::interval(std::time::Duration::from_millis(10));
        let pieces = stream::unfold(now_and_then, async |mut now_and_then| {
            now_and_then.tick().await;
            let piece = Ok::<_, std::io::Error>(vec![0; (1 << 20) - 1]);
            Some((piece, now_and_then))
        });
        let endless = pieces.take(16).chain(stream::pending());
        let mut sending = reqwest_client()
            .post(address.join(&request.target))
            .header("authorization", signed.replace(&own, &leader))
            .header(wire::CHAIN_HEADER, chain().to_string());
        if states_digest {
            let digest = shared::crypto::http_auth::digest_header(Digest::of(b""));
            sending = sending.header(shared::crypto::http_auth::DIGEST_HEADER, digest);
        }
        Box::pin(sending.body(reqwest::Body::wrap_stream(endless)).send())
    };
    let refused = forged(true).await.unwrap();
    assert_eq!(refused.status().as_u16(), 401);
    let all = (0..5).map(|_| forged(false));
    let (refused, _, held) = select_all(all).await;
    assert_eq!(refused.unwrap().status().as_u16(), 503);

    let large = WhichMissing {
        blobs: vec![Digest::of(b"x"); wire::MAX_DIGESTS],
    };
    let link = link_with(settings(&address, fixture::leader()));
    link.which_missing(&large).await.unwrap();
    drop(held);
}

#[tokio::test]
async fn a_stranger_cannot_send_much() {
    let (_world, address) = world().await;
    let large = vec![0; 100_000];
    let stranger = link_with(settings(&address, fixture::submitter()));
    let prepare = Prepare {
        ballot: 1,
        policy: Some(large),
    };
    let error = stranger.prepare(&prepare).await.unwrap_err();
    assert!(
        matches!(&error, LinkError::Problem { problem, .. } if problem.code == ProblemCode::BodyTooLarge)
            || matches!(error, LinkError::Unreachable { .. }),
        "{error}"
    );
}

#[tokio::test]
async fn a_node_that_is_not_there_is_unreachable() {
    let address: Address = "http://127.0.0.1:9".parse().unwrap();
    let link = link_with(settings(&address, fixture::leader()));
    let error = link.identity().await.unwrap_err();
    assert!(matches!(error, LinkError::Unreachable { .. }), "{error}");
}

fn reqwest_client() -> reqwest::Client {
    let trusted = platform::remote::tls::client_config(None).unwrap();
    let builder = reqwest::Client::builder().tls_backend_preconfigured(trusted);
    builder.no_proxy().build().unwrap()
}
