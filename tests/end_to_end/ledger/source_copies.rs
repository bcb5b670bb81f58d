//! Readers hear when a copy of shared data differs for longer than the grace time.

use super::data_user::{DataUser, first_version};
use platform::entropy::random_bytes;
use shared::api::sources::SourceEvent;
use shared::crypto::SecretKey;
use shared::source::{Reach, Source};
use submitter::connection::HttpTransport;
use submitter::sources::SourceEvents;
use tests::cluster::Cluster;

/// Waits for the next event that is about a copy.
fn of_copy(user: &DataUser, events: &mut SourceEvents<'_, HttpTransport>) -> SourceEvent {
    loop {
        let batch = user.wait(events.next()).expect("the stream goes on");
        let is_of_copy = |event: &SourceEvent| !matches!(event, SourceEvent::Version { .. });
        if let Some(event) = batch.into_iter().find(is_of_copy) {
            return event;
        }
    }
}

#[test]
fn readers_hear_that_a_copy_differs_and_that_it_is_equal_again() {
    let cluster = Cluster::start(&["--copy-grace", "1"]);
    let user = || DataUser::new(&cluster, SecretKey::from_seed(&random_bytes()));
    let (owner, copier) = (user(), user());
    let texts = ["one\n", "two\n"].map(str::to_owned);
    let original = owner.publish(&cluster, first_version("air", Reach::Everybody), &texts);
    let mut events = SourceEvents::new(&copier.client, "air");
    let begin = copier.wait(events.next()).expect("the stream opens");
    assert!(begin.is_empty(), "{begin:?}");

    let copy = Source {
        copy_of: Some(original.id(owner.client.chain())),
        ..first_version("air-copy", Reach::Everybody)
    };
    let other = ["one\n", "three\n", "four\n"].map(str::to_owned);
    let copy = copier.publish(&cluster, copy, &other);
    let SourceEvent::Differs { copy: told } = of_copy(&copier, &mut events) else {
        panic!("it differs");
    };
    assert_eq!((told.name.as_str(), told.version), ("air-copy", 1));
    let difference = told.difference.expect("the chunks are compared first");
    assert_eq!(difference.chunks, [1]);
    assert_eq!((difference.chunks_total, difference.other_chunks), (1, 2));

    copier.publish(&cluster, copier.next_version(&copy), &texts);
    let SourceEvent::Agrees { copy: told } = of_copy(&copier, &mut events) else {
        panic!("it is equal");
    };
    assert_eq!((told.version, told.difference), (2, None));
}
