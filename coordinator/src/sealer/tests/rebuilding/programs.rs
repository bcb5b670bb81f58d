//! Tests that the ledger's programs replace those that an older copy of the database has queued.

use super::super::world::{AT_ONCE, World};
use super::{new_store, rebuilding, take_lease};
use crate::store::{ProgramAdded, ProgramRecord};
use shared::ids::Digest;
use shared::ledger::fixture::{self, BEGAN};
use shared::program::Prog;

#[tokio::test]
async fn a_program_that_was_queued_in_an_older_copy_gives_way_to_that_of_the_ledger() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let on_ledger = world.publish("count", 100).await;
    sealing.stored().await;
    drop(sealing);
    for (name, key, versions) in [
        ("of-owner.sqlite", fixture::submitter(), &["1.0.0"][..]),
        ("of-another.sqlite", fixture::leader(), &["1.0.0", "2.0.0"]),
    ] {
        let store = new_store(&world, name).await;
        let lease = take_lease(&store).await;
        let module = store.blob_put(b"another module", BEGAN).await.unwrap();
        let manifest = b"[]".to_vec();
        for version in versions {
            let prog = Prog {
                version: (*version).to_owned(),
                publisher_key: key.submitter_key(),
                original_sha256: module.sha256,
                module_sha256: module.sha256,
                manifest_sha256: Digest::of(&manifest),
                ..on_ledger.clone()
            };
            let record = ProgramRecord {
                signed: prog.sign(fixture::chain(), &key).unwrap(),
                prog,
                manifest: manifest.clone(),
                module_len: module.len,
                added_at_ms: BEGAN,
                index: None,
                refused: None,
                withdrawn: None,
                notes: None,
            };
            let added = store.program_add(&lease, &record).await;
            assert_eq!(added.unwrap(), ProgramAdded::New);
        }
        rebuilding(&world, &store).await.read().await.unwrap();
        let found = store.program_by_name("count", None).await.unwrap().unwrap();
        assert_eq!(found.prog, on_ledger, "{name}");
        assert!(found.index.is_some(), "{name}");
    }
}
