//! Runs `ledger-verifier/verify.py`, which was written from docs/spec/LEDGER.md alone.

use crate::command_line::{CommandLine, Ran};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;

const VERIFIER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/ledger-verifier/verify.py");

/// The first Python with a package that can verify signatures.
pub fn python() -> &'static str {
    static FOUND: OnceLock<&str> = OnceLock::new();
    crate::require("Python");
    FOUND.get_or_init(|| {
        let can = |python: &&&str| {
            let check = [
                "-c",
                "try:\n import cryptography\nexcept ImportError:\n import nacl",
            ];
            let ran = Command::new(**python).args(check).output();
            ran.is_ok_and(|ran| ran.status.success())
        };
        let found = ["python3", "/usr/bin/python3"].iter().find(can);
        found.expect("a Python with cryptography: `cargo xtask test` installs it")
    })
}

/// Runs the verifier with these arguments.
pub fn by_python(args: &[impl AsRef<OsStr>]) -> Ran {
    let output = Command::new(python())
        .env("PYTHONDONTWRITEBYTECODE", "1")
        .arg(VERIFIER)
        .args(args)
        .output()
        .expect("python3 starts");
    Ran {
        code: output.status.code().expect("it ends by itself"),
        stdout: output.stdout,
        stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
    }
}

/// A ledger in a folder, or a proof bundle in a file, that must be refused.
#[derive(Debug)]
pub struct Refused<'a> {
    /// Its path.
    pub path: PathBuf,
    /// Names of the rules that the refusal may name.
    pub rules: &'a [&'a str],
    /// What is wrong with it.
    pub what: &'a str,
}

/// Fails unless the verifier and `manyhands ledger verify` refuse them all, each by one of its
/// rules. Bundles need a policy.
pub fn both_refuse(user: &CommandLine, policy: Option<&Path>, all: &[Refused<'_>]) {
    let policy = policy.map(|policy| ["--policy".as_ref(), policy.as_os_str()]);
    let policy = policy.iter().flatten().copied();
    let paths = all.iter().map(|one| one.path.as_os_str());
    let theirs = by_python(&paths.chain(policy.clone()).collect::<Vec<_>>());
    assert_eq!(theirs.code, 7, "{}", theirs.stderr);
    assert_eq!(
        theirs.stderr.lines().count(),
        all.len(),
        "{}",
        theirs.stderr
    );
    for (one, said) in all.iter().zip(theirs.stderr.lines()) {
        one.assert_named(said);
        let kind = if one.path.is_dir() {
            "--folder"
        } else {
            "--proof"
        };
        let mut ours = user.command(&["ledger", "verify", kind]);
        let ours = ours.arg(&one.path).args(policy.clone()).output();
        let ours = ours.expect("manyhands starts");
        let said = String::from_utf8_lossy(&ours.stderr);
        assert_eq!(ours.status.code(), Some(7), "{}: {said}", one.what);
        one.assert_named(&said);
    }
}

impl Refused<'_> {
    fn assert_named(&self, said: &str) {
        let Self { rules, what, .. } = self;
        let mut names = rules.iter().map(|rule| format!("rule {rule}: "));
        let is_named = names.any(|name| said.contains(&name));
        assert!(is_named, "{what}, {rules:?}: {said}");
    }
}
