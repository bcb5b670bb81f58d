//! What is kept when several commands run at once, and files of earlier versions.

use super::*;
use shared::crypto::SecretKey;
use shared::ids::{Digest, UnixMs};
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::pinned::PinnedPolicy;

const ORIGIN: &str = "log.example";

/// A ledger of `size` entries, pinned with this policy.
fn ledger(policy: &str, size: u64) -> PinnedLedger {
    let checkpoint = Checkpoint {
        origin: ORIGIN.to_owned(),
        size,
        root: Digest([1; 32]),
    };
    let note = checkpoint.sign(&SecretKey::from_seed(&[1; 32])).unwrap();
    PinnedLedger {
        policies: vec![PinnedPolicy {
            text: policy.to_owned(),
            version: None,
            above: 0,
        }],
        certificate: note.to_string(),
        at_ms: UnixMs(0),
        newest: None,
        restored: 0,
    }
}

const URL: &str = "http://127.0.0.1:8080";

#[test]
fn a_server_whose_ledger_changed_is_refused_until_the_change_is_accepted() {
    let scratch = tempfile::tempdir().unwrap();
    let known = KnownLedgers::new(scratch.path().join("data"));
    let [first, second] = ["one", "two"].map(ChainId::of_origin);
    let check = |url, origin, chain, accept| known.check_server(url, origin, chain, accept);
    check(URL, "one", first, false).unwrap();
    check(URL, "one", first, false).unwrap();
    let refused = check(URL, "two", second, false).unwrap_err();
    assert!(refused.to_string().contains("but it was one"), "{refused}");
    // Verifying the new ledger does not accept it for other commands.
    let verified = ledger("first", 2);
    assert!(known.keep(URL, second, None, &verified, None).unwrap());
    assert!(check(URL, "two", second, false).is_err());
    check("http://127.0.0.1:8081", "two", second, false).unwrap();
    check(URL, "two", second, true).unwrap();
    check(URL, "two", second, false).unwrap();
}

#[test]
fn servers_that_are_met_at_the_same_time_are_all_kept() {
    let scratch = tempfile::tempdir().unwrap();
    let known = KnownLedgers::new(scratch.path().join("data"));
    let urls: Vec<String> = (0..16).map(|port| format!("http://host:{port}")).collect();
    std::thread::scope(|scope| {
        for url in &urls {
            let known = &known;
            scope.spawn(move || {
                known
                    .check_server(url, url, ChainId::of_origin(url), false)
                    .unwrap();
            });
        }
    });
    for url in &urls {
        let other = known.check_server(url, "other", ChainId::of_origin("other"), false);
        assert!(other.is_err(), "{url} was forgotten");
    }
}

#[test]
fn servers_that_the_first_release_has_met_are_still_known() {
    let scratch = tempfile::tempdir().unwrap();
    let known = KnownLedgers::new(scratch.path().join("data"));
    let first = ChainId::of_origin("one");
    let old = known.file.data().join("known_servers.json");
    let text = format!(r#"{{"{URL}": {{"origin": "one", "chain_id": "{first}"}}}}"#);
    private_file::replace(&old, text.as_bytes()).unwrap();
    let other = ChainId::of_origin("two");
    assert!(known.check_server(URL, "two", other, false).is_err());
    known.check_server(URL, "one", first, false).unwrap();
    known
        .check_server("http://127.0.0.1:8081", "two", other, false)
        .unwrap();
    assert!(!old.exists());
    let refused = known.check_server(URL, "two", other, false).unwrap_err();
    assert!(refused.to_string().contains("but it was one"), "{refused}");
}

#[test]
fn a_damaged_file_is_named() {
    let scratch = tempfile::tempdir().unwrap();
    let known = KnownLedgers::new(scratch.path().join("data"));
    for name in ["known_servers.json", "known_ledgers.json"] {
        private_file::replace(&known.file.data().join(name), b"{").unwrap();
        let error = known.check_server(URL, "one", ChainId([1; 32]), false);
        assert!(error.unwrap_err().to_string().contains(name));
    }
}

#[test]
fn of_two_first_visits_only_one_is_kept_and_the_other_learns_of_it() {
    let scratch = tempfile::tempdir().unwrap();
    let known = KnownLedgers::new(scratch.path().join("data"));
    let chain = ChainId::of_origin(ORIGIN);
    // Both have begun before anything was kept, and the server may have shown them two histories.
    let (first, second) = (ledger("first", 100), ledger("first", 200));
    assert!(known.keep(URL, chain, None, &first, Some(b"100")).unwrap());
    assert!(!known.keep(URL, chain, None, &second, Some(b"200")).unwrap());
    assert_eq!(known.ledger(chain).unwrap(), Some(first.clone()));
    assert_eq!(known.state(chain).unwrap(), b"100");
    // Once it was compared with the first one, it counts.
    let base = Some(&first);
    assert!(known.keep(URL, chain, base, &second, Some(b"200")).unwrap());
    assert_eq!(known.ledger(chain).unwrap(), Some(second));
    assert_eq!(known.state(chain).unwrap(), b"200");
    // Only a loss that the user accepts leaves less.
    let restored = ledger("first", 50);
    known.replace(chain, &restored).unwrap();
    assert_eq!(known.ledger(chain).unwrap(), Some(restored));
}

#[test]
fn what_several_pin_at_the_same_time_is_all_kept_and_the_first_policy_stays() {
    let scratch = tempfile::tempdir().unwrap();
    let known = KnownLedgers::new(scratch.path().join("data"));
    let chains: Vec<ChainId> = (0..16).map(|number| ChainId([number; 32])).collect();
    std::thread::scope(|scope| {
        for chain in &chains {
            let known = &known;
            scope.spawn(move || {
                let (server, seen) = (chain.to_string(), ledger("first", 2));
                assert!(known.keep(&server, *chain, None, &seen, None).unwrap());
            });
        }
    });
    for chain in &chains {
        for policy in ["second", "third"] {
            let seen = ledger(policy, 9);
            let is_kept = known.keep("again", *chain, None, &seen, Some(b""));
            assert!(!is_kept.unwrap(), "{policy}");
        }
        assert_eq!(known.ledger(*chain).unwrap(), Some(ledger("first", 2)));
    }
}

#[test]
fn what_the_first_release_has_pinned_is_kept_in_the_form_that_it_reads() {
    let scratch = tempfile::tempdir().unwrap();
    let known = KnownLedgers::new(scratch.path().join("data"));
    let chain = ChainId::of_origin(ORIGIN);
    let file = |size| {
        let PinnedLedger { certificate, .. } = ledger("first", size);
        serde_json::json!({
            "servers": { URL: chain },
            "ledgers": { chain.to_string(): {
                "origin": ORIGIN, "policy": "first", "certificate": certificate,
            } },
        })
    };
    let released = file(2).to_string();
    private_file::replace(&known.file.path(), released.as_bytes()).unwrap();
    let kept = known.ledger(chain).unwrap();
    assert_eq!(kept, Some(ledger("first", 2)));

    let newer = ledger("first", 9);
    assert!(known.keep(URL, chain, kept.as_ref(), &newer, None).unwrap());
    let written = std::fs::read(known.file.path()).unwrap();
    let mut written: serde_json::Value = serde_json::from_slice(&written).unwrap();
    // Fields that came later. The first release ignores them.
    written.as_object_mut().unwrap().remove("accepted");
    let stored = &mut written["ledgers"][chain.to_string()];
    stored.as_object_mut().unwrap().remove("restored");
    assert_eq!(written, file(9));
}
