//! Who may change a store: its owner, a copy of the owner, and a former owner.

use super::*;

fn claimant(instance: &str) -> Claimant {
    Claimant {
        owner: "ann".to_owned(),
        instance: instance.to_owned(),
        contains_store: false,
        is_copy: false,
        made_at: None,
    }
}

/// Starts a server on the store in this folder.
async fn start(folder: &TempDir, claimant: Claimant) -> (BlobStore, Ownership) {
    let store = BlobStore::open(&Location::Folder(folder.path().to_owned())).unwrap();
    store.claim(&claimant).await.unwrap();
    let ownership = store.ownership().await.unwrap();
    (store, ownership)
}

#[tokio::test]
async fn a_server_with_another_key_can_neither_use_a_store_nor_take_it_over() {
    let (store, _folder) = in_folder();
    let unused = store.take_over(&claimant("live")).await.unwrap_err();
    assert!(unused.to_string().contains("nothing to take over"));
    assert!(!store.is_claimed_by("ann").await.unwrap());
    store.claim(&claimant("live")).await.unwrap();
    assert!(store.is_claimed_by("ann").await.unwrap());
    let bob = Claimant {
        owner: "bob".to_owned(),
        ..claimant("other")
    };
    for refused in [store.claim(&bob).await, store.take_over(&bob).await] {
        let error = refused.unwrap_err().to_string();
        assert!(error.contains("belongs to another server"), "{error}");
    }
}

#[tokio::test]
async fn a_copy_only_adds_objects_until_it_takes_over_and_the_former_owner_then_stops() {
    let folder = tempfile::tempdir().unwrap();
    let (live, _) = start(&folder, claimant("live")).await;
    let (object, _) = put(&live).await;
    let staged = folder.path().join("ab/ab34#1");
    let killed = File::create(&staged).unwrap();
    killed.set_modified(std::time::UNIX_EPOCH).unwrap();
    let names = [NAME.to_owned()];

    let (copy, ownership) = start(&folder, claimant("copy")).await;
    assert_eq!(ownership, Ownership::Copy);
    assert!(copy.delete(&names).await.unwrap_err().is_not_owner());
    assert!(copy.put(NAME, "x".into()).await.unwrap_err().is_not_owner());
    assert!(copy.list(0xab, UnixMs(u64::MAX)).await.unwrap().is_empty());
    assert!(staged.exists() && copy.read(&object).await.is_ok());
    copy.put("cd56", "new".into()).await.unwrap();
    assert_eq!(copy.check().await, Ok(()));

    copy.take_over(&claimant("copy")).await.unwrap();
    assert!(live.delete(&names).await.unwrap_err().is_not_owner());
    assert!(live.put("ef", "x".into()).await.unwrap_err().is_not_owner());
    assert_eq!(live.check().await, Err("was handed over to another server"));
    let restarted = Claimant {
        contains_store: true,
        ..claimant("live")
    };
    assert_eq!(start(&folder, restarted).await.1, Ownership::Former);
    copy.delete(&names).await.unwrap();
    assert!(!live.has(NAME, object.len).await.unwrap());

    live.take_over(&claimant("live")).await.unwrap();
    assert_eq!(copy.ownership().await.unwrap(), Ownership::Former);
    assert_eq!(live.ownership().await.unwrap(), Ownership::Owner);
}

#[tokio::test]
async fn a_store_that_was_copied_with_its_directory_needs_no_handover() {
    let folder = tempfile::tempdir().unwrap();
    start(&folder, claimant("live")).await;
    let copy = Claimant {
        contains_store: true,
        is_copy: true,
        ..claimant("copy")
    };
    assert_eq!(start(&folder, copy).await.1, Ownership::Owner);

    let data = tempfile::tempdir().unwrap();
    let [inside, link] = ["inside", "link"].map(|name| data.path().join(name));
    std::fs::create_dir(&inside).unwrap();
    std::os::unix::fs::symlink(folder.path(), &link).unwrap();
    assert!(Location::Folder(inside).is_inside(data.path()));
    assert!(!Location::Folder(link).is_inside(data.path()));
}

#[tokio::test]
async fn a_store_of_version_0_3_goes_to_the_original_and_not_to_a_copy() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("owner");
    std::fs::write(&file, "ann\n").unwrap();
    let claimed = std::time::UNIX_EPOCH + Duration::from_secs(1000);
    let opened = File::options().write(true).open(&file).unwrap();
    opened.set_modified(claimed).unwrap();
    let made_at = |ms, instance| Claimant {
        made_at: Some(UnixMs(ms)),
        ..claimant(instance)
    };
    let restored = Claimant {
        is_copy: true,
        ..claimant("restored")
    };
    for (claimant, expected) in [
        (restored, Ownership::Copy),
        (made_at(1_060_000, "copied"), Ownership::Copy),
        (made_at(1_000_900, "live"), Ownership::Owner),
        (made_at(999_000, "late"), Ownership::Copy),
    ] {
        assert_eq!(start(&folder, claimant).await.1, expected);
    }
    let text = std::fs::read_to_string(file).unwrap();
    assert_eq!(text, "ann\n", "version 0.3.0 still accepts the store");
}
