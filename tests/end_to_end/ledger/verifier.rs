//! Compares the verifier in Python with `manyhands ledger verify`: both accept the same ledgers and
//! proof bundles, and name the same broken rule of all others.

use shared::ledger::bundle::ProofBundle;
use shared::ledger::fixture::broken::{self, Broken};
use shared::ledger::fixture::quorum_policy;
use std::ops::Range;
use std::path::{Path, PathBuf};
use tests::command_line::CommandLine;
use tests::ledger::{book, write};
use tests::verifier::{Refused, both_refuse, by_python};

#[test]
fn an_exported_ledger_keeps_every_rule() {
    let user = CommandLine::default();
    let (served, exported) = (user.home().join("served"), user.home().join("exported"));
    write(&book(), &served);
    let from = served.to_str().unwrap();
    let to = exported.to_str().unwrap();
    let _ = user
        .run(&["ledger", "export", to, "--folder", from])
        .ended(0);
    let said = by_python(&[to]).ended(0);
    let words = "315 entries, 7 blocks, 1 jobs";
    assert!(said.text().contains(words), "{}", said.text());
    let _ = user.run(&["ledger", "verify", "--folder", to]).ended(0);
}

#[test]
fn every_file_of_a_tampered_ledger_is_noticed() {
    let user = CommandLine::default();
    let tampered = |what: &'static str, rules: &'static [&str], change: &dyn Fn(&Path)| {
        let path = user.home().join(what);
        write(&book(), &path);
        change(&path);
        Refused { path, rules, what }
    };
    let flipped = |path: &'static str, at: usize, rules| {
        tampered(path.split('/').next_back().unwrap(), rules, &|folder| {
            let file = folder.join(path);
            let mut bytes = std::fs::read(&file).unwrap();
            bytes[at] ^= 1;
            std::fs::write(&file, bytes).unwrap();
        })
    };
    let all = [
        flipped("checkpoint", 30, &["certificate", "checkpoint"]),
        flipped(
            "tile/entries/000",
            2000,
            &["body_root", "canonical", "signature"],
        ),
        flipped(
            "tile/entries/001.p/59",
            700,
            &["body_root", "canonical", "signature"],
        ),
        flipped("certificates/3", 40, &["certificate", "checkpoint"]),
    ];
    both_refuse(&user, None, &all);
}

#[test]
fn a_copy_that_lacks_a_file_is_neither_verified_nor_accused() {
    let user = CommandLine::default();
    for (name, lacking) in [("a", "certificates/3"), ("b", "tile/entries/000")] {
        let folder = user.home().join(name);
        write(&book(), &folder);
        std::fs::remove_file(folder.join(lacking)).unwrap();
        let said = user.run(&["ledger", "verify", "--folder", name]).ended(6);
        let words = format!("does not have {lacking}");
        assert!(said.stderr.contains(&words), "{}", said.stderr);
    }
}

#[test]
fn a_quorum_that_signed_what_breaks_a_rule_is_found_out() {
    let user = CommandLine::default();
    let all = broken::all();
    let folders = (0..).zip(&all).map(|(number, broken)| {
        let path = user.home().join(format!("ledger-{number}"));
        write(&broken.book(), &path);
        refused(path, broken)
    });
    both_refuse(&user, None, &folders.collect::<Vec<_>>());
}

#[test]
fn a_bundle_of_what_breaks_a_rule_is_found_out() {
    let user = CommandLine::default();
    let policy = user.file("policy.txt", quorum_policy().to_string());
    let all = broken::all();
    let bundles = (0..).zip(&all).filter_map(|(number, broken)| {
        let bundle = ProofBundle::new(broken.bundle()?).expect("it has the form of a bundle");
        let path = user.file(&format!("{number}.bundle"), bundle.to_string());
        Some(refused(path, broken))
    });
    both_refuse(&user, Some(&policy), &bundles.collect::<Vec<_>>());
}

fn refused(path: PathBuf, broken: &Broken) -> Refused<'_> {
    Refused {
        path,
        rules: std::slice::from_ref(&broken.rule),
        what: broken.how,
    }
}

#[test]
fn a_ledger_without_its_beginning_or_a_block_is_refused() {
    let user = CommandLine::default();
    let without = |what: &'static str, entries: Range<usize>, rules: &'static [&str]| {
        let path = user.home().join(what);
        let mut book = book();
        book.log.drain(entries);
        write(&book, &path);
        Refused { path, rules, what }
    };
    let all = [
        without("no first block", 0..2, &["policy_first"]),
        without("no third block", 5..8, &["height"]),
    ];
    both_refuse(&user, None, &all);
}
