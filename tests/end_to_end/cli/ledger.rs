//! `ledger verify|show|export|policy` against a server of files, as a user meets them.

use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, Digest};
use shared::ledger::bundle::{BundleParts, ProofBundle};
use shared::ledger::fixture::{
    ORIGIN, TestLedger, cert, chain, cosign_key, id_of, job, quorum_policy,
};
use shared::ledger::log::cosignature::cosign;
use shared::ledger::log::proof::TlogProof;
use std::path::PathBuf;
use std::sync::Arc;
use submitter::ledger::known::KnownLedgers;
use submitter::ledger::pinning::{Pinned, pinned};
use submitter::ledger::source::LogSource;
use tests::cluster::Cluster;
use tests::command_line::CommandLine;
use tests::ledger::{book, fork, serve, write};

/// A user, a folder with a ledger, and the address of a server of it.
fn served(book: &TestLedger) -> (CommandLine, PathBuf, String) {
    let user = CommandLine::default();
    let folder = user.home().join("served");
    write(book, &folder);
    let url = serve(&folder);
    (user, folder, url)
}

/// The test's ledger without its last entries.
fn shorter(size: usize) -> TestLedger {
    let mut book = book();
    book.log.truncate(size);
    book
}

#[test]
fn a_server_is_verified_from_where_the_last_visit_ended() {
    let (user, folder, url) = served(&shorter(8));
    let verify = ["ledger", "verify", "--url", &url, "--json"];
    let first = user.run(&verify).ended(0).json();
    assert_eq!(
        (&first["size"], &first["verified_before"]),
        (&8.into(), &0.into())
    );
    write(&book(), &folder);
    let second = user.run(&verify).ended(0).json();
    assert_eq!(second["size"], 315);
    assert_eq!(second["verified_before"], 8);
    assert_eq!((&second["jobs"], &second["tasks"]), (&1.into(), &3.into()));
    assert_eq!(second["policy_version"], 1);
    let third = user.run(&["ledger", "verify", "--url", &url]).ended(0);
    assert!(
        third.text().contains("keeps every rule"),
        "{}",
        third.text()
    );
    assert!(
        third.text().contains("315 of them when"),
        "{}",
        third.text()
    );
}

/// A user who has verified the first 8 entries of a ledger that has grown since.
fn grown() -> (CommandLine, PathBuf, String) {
    let (user, folder, url) = served(&shorter(8));
    let _ = user.run(&["ledger", "verify", "--url", &url]).ended(0);
    write(&book(), &folder);
    (user, folder, url)
}

#[test]
fn show_and_export_remember_a_newer_checkpoint_and_verify_keeps_its_progress() {
    for (first, second) in [
        (&["show"][..], &["show"][..]),
        (&["policy"], &["policy"]),
        (&["export", "one"], &["export", "two"]),
    ] {
        let (user, folder, url) = grown();
        let run =
            |args: &[&str]| user.run(&[&["ledger"], args, &["--url", &url, "--json"]].concat());
        let _ = run(first).ended(0);
        assert_eq!(user.kept_ledger_size(), 315);
        assert_eq!(run(&["verify"]).ended(0).json()["verified_before"], 8);
        write(&fork(), &folder);
        let refused = run(second).ended(7);
        assert!(refused.stderr.contains("rule fork: "), "{refused:?}");
    }
}

#[test]
fn a_data_directory_that_cannot_be_written_gives_a_warning_and_hides_no_fork() {
    let (user, folder, url) = grown();
    // Unlike permissions, these obstacles also stop root.
    let lock = user.data().join("known_ledgers.lock");
    std::fs::remove_file(&lock).unwrap();
    std::fs::create_dir(lock).unwrap();
    std::fs::write(user.data().join(format!("ledgers/{}.fork", chain())), "").unwrap();
    let show = ["ledger", "show", "--url", &url];
    let shown = user.run(&show).ended(0);
    assert!(shown.stderr.contains("Warning: cannot save"), "{shown:?}");
    write(&fork(), &folder);
    let refused = user.run(&show).ended(7);
    assert!(refused.stderr.contains("rule fork: "), "{refused:?}");
}

#[test]
fn concurrent_commands_keep_the_newest_checkpoint_and_tell_a_lagging_server_from_a_fork() {
    let user = CommandLine::default();
    let known = KnownLedgers::new(user.data());
    let books = [
        ("ahead", book()),
        ("lagging", shorter(8)),
        ("forked", fork()),
    ];
    let [ahead, lagging, forked] = books.map(|(name, book)| {
        let folder = user.home().join(name);
        write(&book, &folder);
        let source = LogSource::server(serve(&folder).parse().unwrap(), None, Arc::new(|_| {}));
        let policy = quorum_policy();
        let (text, head) = (policy.to_string(), book.certified(book.size()));
        let pinned = Pinned {
            text,
            policy,
            head,
            extends: None,
        };
        (source.unwrap(), pinned)
    });
    let runtime = tokio::runtime::Runtime::new().unwrap();
    runtime
        .block_on(pinned(&lagging.0, &known, chain()))
        .unwrap();
    // Each command has read its server's head before any of them ends.
    let end = |(source, pinned): &(LogSource, Pinned)| {
        runtime.block_on(pinned.remember(source, &known, &pinned.head))
    };
    end(&ahead).unwrap();
    end(&lagging).unwrap();
    let refused = end(&forked).unwrap_err().to_string();
    assert!(refused.contains("rule fork: "), "{refused}");
    assert_eq!(user.kept_ledger_size(), 315);
}

#[test]
fn a_lost_state_only_means_that_everything_is_read_again() {
    let (user, _, url) = served(&book());
    let verify = ["ledger", "verify", "--url", &url, "--json"];
    let _ = user.run(&verify).ended(0);
    let chain = ChainId::of_origin(ORIGIN);
    let state = user.data().join(format!("ledgers/{chain}.state"));
    std::fs::write(&state, b"damaged").unwrap();
    let again = user.run(&verify).ended(0);
    assert_eq!(again.json()["verified_before"], 0);
    assert!(again.stderr.contains("is read again"), "{}", again.stderr);
    assert_eq!(user.run(&verify).ended(0).json()["verified_before"], 315);
}

#[test]
fn a_fork_and_a_rollback_are_refused_and_both_checkpoints_kept() {
    for (kept, found, rule) in [
        (shorter(8), fork(), "fork"),
        (book(), fork(), "fork"),
        (book(), shorter(8), "rollback"),
    ] {
        let (user, folder, url) = served(&kept);
        let _ = user.run(&["ledger", "verify", "--url", &url]).ended(0);
        write(&found, &folder);
        let refused = user.run(&["ledger", "verify", "--url", &url]).ended(7);
        assert!(
            refused.stderr.contains(&format!("rule {rule}: ")),
            "{}",
            refused.stderr
        );
        let chain = ChainId::of_origin(ORIGIN);
        let evidence = user.data().join(format!("ledgers/{chain}.{rule}"));
        let read = |name| std::fs::read_to_string(evidence.join(name)).unwrap();
        assert_eq!(
            read("kept.checkpoint"),
            kept.certified(kept.size()).to_string()
        );
        assert_eq!(
            read("found.checkpoint"),
            found.certified(found.size()).to_string()
        );
    }
}

#[test]
fn a_server_that_is_behind_is_told_so_unless_it_has_another_history() {
    let (user, _, url) = served(&book());
    let _ = user.run(&["ledger", "verify", "--url", &url]).ended(0);
    let mut forked = TestLedger::with_job();
    forked.add(&[cert(&job(), 2, &[0, 0, 0]).encode(chain())]);
    for (found, code, words) in [
        (
            shorter(8),
            6,
            "is behind: it has 8 entries of this ledger, 315",
        ),
        (forked, 7, "rule fork: "),
    ] {
        let folder = user.home().join(format!("served-{code}"));
        write(&found, &folder);
        let other = serve(&folder);
        let said = user.run(&["ledger", "verify", "--url", &other]).ended(code);
        assert!(said.stderr.contains(words), "{}", said.stderr);
    }
    let rollback = format!("ledgers/{}.rollback", ChainId::of_origin(ORIGIN));
    assert!(
        !user.data().join(rollback).exists(),
        "nobody is accused of one"
    );
}

#[test]
fn a_ledger_that_was_cut_short_and_cosigned_again_is_a_rollback_although_another_server_has_all() {
    let (user, _, url) = served(&book());
    let _ = user.run(&["ledger", "verify", "--url", &url]).ended(0);
    let (cut, folder) = (shorter(8), user.home().join("cut"));
    write(&cut, &folder);
    let mut head = cut.cosigned(8, &[]);
    for number in 1..=2 {
        let name = format!("{ORIGIN}/s{number}");
        let line = cosign(&name, &cosign_key(number), head.text(), u32::MAX.into());
        head.push(line.unwrap());
    }
    std::fs::write(folder.join("checkpoint"), head.to_string()).unwrap();
    let cut = serve(&folder);
    let refused = user.run(&["ledger", "verify", "--url", &cut]).ended(7);
    assert!(
        refused.stderr.contains("rule rollback: "),
        "{}",
        refused.stderr
    );
}

#[test]
fn another_ledger_at_a_known_address_is_a_notice() {
    let (user, folder, url) = served(&shorter(8));
    let verify = || user.run(&["ledger", "verify", "--url", &url]).ended(0);
    let first = verify();
    assert!(!first.stderr.contains("now serves"), "{}", first.stderr);
    std::fs::remove_dir_all(&folder).unwrap();
    let other = Cluster::start(&[]);
    let out = folder.to_str().unwrap();
    other.until("its ledger can be read", |other| {
        let ran = other.run(&["ledger", "verify"]);
        (ran.code == 0).then_some(())
    });
    let _ = other.run(&["ledger", "export", out]).ended(0);
    let words = "now serves the ledger manyhands.local/";
    let second = verify();
    assert!(second.stderr.contains(words), "{}", second.stderr);
    assert!(second.stderr.contains(ORIGIN), "{}", second.stderr);
    let third = verify();
    assert!(!third.stderr.contains(words), "{}", third.stderr);
}

#[test]
fn tiles_that_do_not_fit_are_no_evidence_of_a_fork() {
    let (user, folder, url) = served(&shorter(8));
    let _ = user.run(&["ledger", "verify", "--url", &url]).ended(0);
    write(&book(), &folder);
    let tile = folder.join("tile/0/000");
    let mut bytes = std::fs::read(&tile).unwrap();
    bytes[0] ^= 1;
    std::fs::write(&tile, bytes).unwrap();
    let refused = user.run(&["ledger", "verify", "--url", &url]).ended(7);
    assert!(
        refused.stderr.contains("rule tiles: "),
        "{}",
        refused.stderr
    );
}

#[test]
fn what_is_exported_is_verified_offline_under_a_pinned_policy() {
    let (user, _, url) = served(&book());
    let _ = user
        .run(&["ledger", "export", "out", "--url", &url])
        .ended(0);
    let printed = user.run(&["ledger", "policy", "--folder", "out"]).ended(0);
    assert_eq!(printed.text(), quorum_policy().to_string());
    let policy = user.file("policy.txt", printed.text());
    let policy = policy.to_str().unwrap();
    let verify = ["ledger", "verify", "--folder", "out", "--policy"];
    let _ = user.run(&[&verify[..], &[policy]].concat()).ended(0);
    let other = printed.text().replace("storage 2", "storage 3");
    let other = user.file("other.txt", other);
    let refused = user.run(&[&verify[..], &[other.to_str().unwrap()]].concat());
    assert!(refused.ended(7).stderr.contains("rule policy_pinned: "));
    let again = user.run(&["ledger", "export", "out", "--url", &url]);
    assert!(again.ended(2).stderr.contains("not empty"));
    let _ = user
        .run(&["ledger", "verify", "--folder", "nowhere"])
        .ended(3);
    let _ = user
        .run(&["ledger", "verify", "--url", "http://127.0.0.1:1"])
        .ended(6);
}

#[test]
fn the_pinned_policy_is_that_of_the_first_visit_whatever_the_server_has() {
    let (user, folder, url) = served(&book());
    let show = ["ledger", "policy", "--pinned", "--url", &url];
    let unknown = user.run(&show).ended(3);
    assert!(
        unknown.stderr.contains("`ledger verify`"),
        "{}",
        unknown.stderr
    );
    let _ = user.run(&["ledger", "verify", "--url", &url]).ended(0);
    let pinned = quorum_policy().to_string();
    let other = pinned.replace("storage 2", "storage 3");
    std::fs::write(folder.join("policy"), other).unwrap();
    assert_eq!(user.run(&show).ended(0).text(), pinned);
    let json = user.run(&[&show[..], &["--json"]].concat());
    let json = json.ended(0).json();
    assert_eq!(json["policy"], pinned);
    assert_eq!(json["threshold"], 2);
}

#[test]
fn blocks_and_entries_are_shown_with_their_proofs() {
    let (user, _, url) = served(&book());
    let show = |args: &[&str]| {
        let all = [&["ledger", "show"], args, &["--url", &url, "--json"]].concat();
        user.run(&all)
    };
    let newest = show(&[]).ended(0).json();
    assert_eq!(newest["block"]["height"], 6);
    for height in 0..7 {
        let block = show(&[&height.to_string()]).ended(0).json();
        assert_eq!(block["height"], height);
    }
    let entry = show(&["@3"]).ended(0).json();
    assert_eq!(entry["kind"], "Job");
    let _ = show(&["7"]).ended(3);
    let _ = show(&["@315"]).ended(3);
    let _ = show(&["x"]).ended(2);
    let _ = user
        .run(&["ledger", "export", "out", "--url", &url])
        .ended(0);
    let job = id_of(&job()).to_string();
    let found = user.run(&["ledger", "show", &job, "--folder", "out", "--json"]);
    let found = found.ended(0).json();
    let kinds: Vec<_> = found
        .as_array()
        .unwrap()
        .iter()
        .map(|one| &one["kind"])
        .collect();
    assert_eq!(kinds, ["Done", "Fail", "Cert", "Cert", "Job"]);
    let nothing = Digest::of(b"nothing").to_string();
    let _ = user
        .run(&["ledger", "show", &nothing, "--folder", "out"])
        .ended(3);
}

fn bundle(book: &TestLedger) -> String {
    let parts = BundleParts {
        changes: vec![book.certification(8, 10)],
        ..book.bundle(&[0, 3, 5, 6, 311, 313])
    };
    ProofBundle::new(parts).unwrap().to_string()
}

#[test]
fn proofs_are_verified_offline_with_nothing_but_the_policy() {
    let (user, _, url) = served(&book());
    let book = book();
    let text = bundle(&book);
    let file = user.file("job.bundle", &text);
    let file = file.to_str().unwrap();
    let verify = ["ledger", "verify", "--proof", file];
    let unknown = user.run(&verify).ended(2);
    assert!(unknown.stderr.contains("--policy"), "{}", unknown.stderr);
    let policy = user.file("policy.txt", quorum_policy().to_string());
    let policy = ["--policy", policy.to_str().unwrap()];
    let proven = user.run(&[&verify[..], &policy, &["--json"]].concat());
    let proven = proven.ended(0).json();
    assert_eq!(proven["tasks"].as_array().unwrap().len(), 3);
    assert_eq!(proven["tasks"][2]["failed"], true);
    let _ = user.run(&["ledger", "verify", "--url", &url]).ended(0);
    let _ = user.run(&verify).ended(0);
    user.file("job.bundle", text.replacen("record 5\n", "record 4\n", 1));
    let refused = user.run(&verify).ended(7);
    assert!(
        refused.stderr.contains("rule inclusion: "),
        "{}",
        refused.stderr
    );

    let record = book.record(3, book.size());
    let proof = |extra| TlogProof {
        extra,
        index: 3,
        path: record.path.clone(),
        checkpoint: book.certified(book.size()),
    };
    let with_entry = user.file(
        "3.tlog-proof",
        proof(Some(record.entry.clone())).to_string(),
    );
    let with_entry = ["ledger", "verify", "--proof", with_entry.to_str().unwrap()];
    assert_eq!(
        user.run(&[&with_entry[..], &["--json"]].concat())
            .ended(0)
            .json()["kind"],
        "Job"
    );
    let alone = user.file("alone.tlog-proof", proof(None).to_string());
    let alone = ["ledger", "verify", "--proof", alone.to_str().unwrap()];
    let _ = user.run(&alone).ended(2);
    let entry = user.file("entry", &record.entry);
    let _ = user
        .run(&[&alone[..], &["--entry", entry.to_str().unwrap()]].concat())
        .ended(0);
    let other = user.file("other", &book.log[2]);
    let _ = user
        .run(&[&alone[..], &["--entry", other.to_str().unwrap()]].concat())
        .ended(7);
}
