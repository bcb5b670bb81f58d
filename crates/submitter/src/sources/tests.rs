//! Sources of a scripted coordinator.

use super::*;
use crate::scripted::sources::{source_view, version_view};
use crate::scripted::{Scripted, ScriptedAnswer, chain};
use crate::upload::Chunk;
use futures_util::{FutureExt as _, stream};
use shared::api::blobs::BatchStored;
use shared::api::sources::SourcePublished;
use shared::ids::ChainId;
use shared::job::leaf::encode_list;
use shared::ledger::fixture;

/// What a coordinator of the ledger `chain` says about a version.
fn view(source: &Source, chain: ChainId) -> VersionView {
    let entry = source.sign(chain, &fixture::owner()).unwrap();
    version_view(source, chain, entry)
}

#[test]
fn data_is_read_without_a_signature_as_long_as_everybody_may_read_it() {
    let chunk = 0_u64.to_be_bytes();
    let answer = || ScriptedAnswer::ok([chunk.to_vec()]);
    let transport = Scripted::new([
        ScriptedAnswer::ok([encode_list(&fixture::chunks(1))]),
        answer(),
        ScriptedAnswer::refused(ProblemCode::Unauthenticated),
        answer(),
        answer(),
    ]);
    let source = Source {
        reach: Reach::Everybody,
        ..fixture::source(1)
    };
    let reading = async {
        let client = Client::open(transport).await.unwrap();
        let view = view(&source, client.chain());
        assert_eq!(client.source_chunks(&view).await.unwrap().len(), 3);
        for _ in 0..3 {
            let read = client.source_blob(view.source_id, Digest::of(&chunk), 8);
            assert_eq!(read.await.unwrap(), chunk[..]);
        }
        let requests = client.transport().requests.borrow();
        // The first request was for the status.
        let callers = requests.iter().skip(1).map(|(caller, _)| *caller);
        callers.collect::<Vec<_>>()
    };
    let callers = reading
        .now_or_never()
        .expect("a scripted answer comes at once");
    let (anyone, reader) = (Caller::Anyone, Caller::Submitter);
    assert_eq!(callers, [anyone, anyone, anyone, reader, reader]);
}

/// What a coordinator says about a source of the client's key, by its newest version.
fn own_view(source: &Source) -> SourceView {
    let entry = source.sign(chain(), &fixture::owner()).unwrap();
    SourceView {
        owner_key: SubmitterKey([1; 32]),
        ..source_view(source, chain(), entry)
    }
}

#[test]
fn the_next_version_is_a_copy_only_if_its_owner_may_still_read_the_original() {
    let original = fixture::source(1);
    let id = original.id(chain());
    let copy = Source {
        name: "logs-copy".to_owned(),
        copy_of: Some(id),
        ..fixture::source(1)
    };
    for (may_read, expected) in [(true, Some(id)), (false, None)] {
        let access = SourceAccess {
            may_read,
            until_ms: None,
            asked_at_ms: None,
        };
        let transport = Scripted::new([
            ScriptedAnswer::json(&own_view(&copy)),
            ScriptedAnswer::json(&own_view(&original)),
            ScriptedAnswer::json(&access),
        ]);
        let asking = async {
            let client = Client::open(transport).await.unwrap();
            client.own_source(&copy.name).await.unwrap()
        };
        let found = asking.now_or_never().unwrap();
        let (_, earlier) = found.expect("the source is there");
        assert_eq!(earlier.newest, copy);
        assert_eq!(earlier.original, expected);
    }
}

#[test]
fn the_list_of_chunks_is_seldom_sent_again_while_a_version_waits() {
    // After the status, the coordinator does not answer.
    let transport = Scripted::new([]);
    let source = fixture::source(1);
    let waiting = async {
        let client = Client::open(transport).await.unwrap();
        let signing = SourceUpload::sign(&client, &source, fixture::chunks(1));
        let upload = signing.await.unwrap();
        let waiting = client.until_published(upload.id(), Some(&upload));
        waiting.await.unwrap_err();
        let requests = client.transport().requests.borrow();
        let posted = requests.iter();
        posted
            .filter(|(caller, _)| *caller == Caller::Submitter)
            .count()
    };
    assert_eq!(waiting.now_or_never(), Some(5), "in ten minutes");
}

#[test]
fn only_the_chunks_that_are_missing_are_uploaded() {
    let source = fixture::source(1);
    let published = |missing: &[Digest]| SourcePublished {
        source_id: source.id(chain()),
        missing: missing.to_vec(),
        missing_total: missing.len() as u64,
    };
    let texts = [0_u64, 1, 2].map(|number| number.to_be_bytes().to_vec());
    let sha256 = Digest::of(&texts[2]);
    let transport = Scripted::new([
        ScriptedAnswer::json(&BatchStored { blobs: 1 }),
        ScriptedAnswer::json(&published(&[])),
    ]);
    let uploading = async {
        let client = Client::open(transport).await.unwrap();
        let signing = SourceUpload::sign(&client, &source, fixture::chunks(1));
        let upload = signing.await.unwrap();
        let read = || {
            let chunks = texts.iter().cloned().map(Chunk::new);
            Ok(stream::iter(chunks.map(Ok::<_, SubmitError>)))
        };
        let reported = std::cell::RefCell::new(Vec::new());
        let report = |len| reported.borrow_mut().push(len);
        let sending = upload.upload(&client, published(&[sha256]), read, report);
        sending.await.unwrap();
        assert_eq!(reported.take(), [8, 8, 8], "the batch has one chunk");
        let requests = client.transport().requests.borrow();
        requests.len()
    };
    let requests = uploading.now_or_never();
    assert_eq!(requests, Some(3), "the status, one chunk, the version");
}
