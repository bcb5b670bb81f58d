//! Jobs over shared data whose results are shown to others: the data and its list of chunks are
//! not.

use shared::api::sources::SourceView;
use shared::ids::Digest;
use shared::job::Shown;
use shared::source::Reach;
use tests::programs;
use tests::server::TestServer;
use tests::user::{JobBuilder, TestUser, VersionBuilder};

const CHUNKS: [&[u8]; 2] = [b"one", b"two"];

/// Whether a client gets the result of a job, the list of its chunks, and the first chunk.
async fn reads(client: &TestUser, job: &str, data: &SourceView) -> [bool; 3] {
    let (list, chunk) = (data.version.leaves_sha256, Digest::of(CHUNKS[0]));
    let mut found = Vec::new();
    for path in [
        format!("jobs/{job}/results"),
        format!("blobs/{list}?job={job}"),
        format!("blobs/{chunk}?job={job}"),
    ] {
        found.push(client.get(&path).await.status == 200);
    }
    found.try_into().expect("there are three paths")
}

#[tokio::test]
async fn who_is_shown_a_result_gets_the_list_of_chunks_only_as_a_reader_of_the_data() {
    let server = TestServer::start().await;
    let (ann, bob, eve) = (server.submitter(), server.submitter(), server.submitter());
    let first = VersionBuilder::first("air", &CHUNKS);
    let data = ann.publish_version(&first).await;
    let grant = ann.grant("air", 1, &[bob.key()], None);
    assert_eq!(ann.post("sources/air/grants", &grant).await.status, 200);
    let program = programs::nothing("nothing", "1.0.0");
    bob.publish(&program).await;
    let job = JobBuilder::source(&program, &data.version);
    let id = bob.submit(&job).await.job_id;
    bob.show(id, Shown::Result).await;
    let link = bob.share(id, true).await.link.expect("it is shared");
    let (friend, anyone) = (server.bearer(&link), server.anyone());
    let job = id.to_string();

    for stranger in [&anyone, &eve, &friend] {
        let found = reads(stranger, &job, &data).await;
        assert_eq!(found, [true, false, false], "{stranger:?}");
    }
    for reader in [&ann, &bob] {
        let found = reads(reader, &job, &data).await;
        assert!(found[0] && found[1], "{reader:?}: {found:?}");
    }

    let open = first.next(&ann, &[b"three"]);
    let open = open.with(|source| source.reach = Reach::Everybody);
    ann.publish_version(&open).await;
    for reader in [&anyone, &eve, &friend] {
        assert!(reads(reader, &job, &data).await[1], "{reader:?}");
    }
    ann.publish_version(&open.next(&ann, &[])).await;
    for stranger in [&anyone, &eve, &friend] {
        assert!(!reads(stranger, &job, &data).await[1], "{stranger:?}");
    }
}
