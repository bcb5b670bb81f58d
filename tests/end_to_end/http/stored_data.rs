//! What counts as a key's stored bytes, and who hears of their deletion.

use shared::api::deletions::{Deletion, PlaceState, Target};
use shared::api::problem::ProblemCode;
use shared::api::quotas::KeyUsage;
use shared::api::sources::SourcePublished;
use std::time::Duration;
use tests::programs;
use tests::user::{JobBuilder, TestUser, VersionBuilder};

/// Deletes a source, and waits until the coordinator has done its part.
async fn delete_source(owner: &TestUser, name: &str) -> String {
    let target = Target::Source(name.to_owned());
    let asked: Deletion = owner.post("deletions", &target).await.ok();
    let path = format!("deletions/{}", asked.id);
    let done = async {
        let mut looks = tokio::time::interval(Duration::from_millis(20));
        while !matches!(
            owner.get(&path).await.ok::<Deletion>().places[0].state,
            PlaceState::Deleted | PlaceState::Erased
        ) {
            looks.tick().await;
        }
    };
    tokio::time::timeout(Duration::from_mins(1), done)
        .await
        .unwrap();
    path
}

on_both_databases! {
    async fn programs_and_leaf_lists_count_as_stored_bytes(server) {
        let [ann, bob] = [(); 2].map(|()| server.submitter());
        let stored = async |user: &TestUser| {
            let usage: KeyUsage = user.get(&format!("keys/{}/usage", user.key())).await.ok();
            usage.used.stored_bytes
        };
        let program = programs::nothing("nothing", "1.0.0");
        let rewritten = ann.publish(&program).await.module_bytes;
        let of_program = program.module.len() as u64 + rewritten;
        assert_eq!(stored(&ann).await, of_program);

        let job = JobBuilder::chunks(&program, &[b"1", b"2", b"3"]);
        bob.submit(&job).await;
        assert_eq!(stored(&bob).await, job.leaves.len() as u64);
        assert_eq!(stored(&ann).await, of_program);
    }

    async fn a_deletion_belongs_to_the_last_owner_of_a_name_that_was_never_published(server) {
        let [ann, bob] = [(); 2].map(|()| server.submitter());
        let version = VersionBuilder::first("visits", &[b"never uploaded"]);
        ann.post("sources", &version.body(&ann)).await.ok::<SourcePublished>();
        let of_ann = delete_source(&ann, "visits").await;
        assert_eq!(bob.get(&of_ann).await.code(), ProblemCode::NotFound);

        bob.post("sources", &version.body(&bob)).await.ok::<SourcePublished>();
        let again = ann.post("deletions", &Target::Source("visits".to_owned())).await;
        assert_eq!(again.code(), ProblemCode::NotFound);
        let of_bob = delete_source(&bob, "visits").await;
        assert_eq!(ann.get(&of_bob).await.code(), ProblemCode::NotFound);
    }
}
