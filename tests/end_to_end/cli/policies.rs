//! Files and options of selection policies that are refused, and servers that are too old for them.

use crate::cli::fake::{Fake, run, status, status_with};
use crate::cli::signed::SignedWork;
use serde_json::json;
use shared::api::problem::ProblemCode;
use shared::api::programs::PublishProgram;
use shared::ledger::feature;
use shared::ledger::fixture::ORIGIN;
use shared::selection::PolicyManifest;
use tests::command_line::{CommandLine, Ran, words};

const SCRIPT: &str = "// größer\nfunction weight(volunteer) {\n  return 1;\n}\n";
const PROGRAMS: &str = "/api/v1/programs";

fn submit(user: &CommandLine, fake: &Fake, policy: &str) -> Ran {
    user.file("text", "some words\n");
    let line = format!("job submit --program wordcount --input text --policy {policy}");
    run(user, fake, &words(&line))
}

#[test]
fn a_file_that_is_no_policy_and_a_server_that_is_too_old_are_explained() {
    let (user, fake) = (CommandLine::default(), Fake::start());
    fake.answers("/api/v1/status", 200, status(ORIGIN));
    user.file("good.js", SCRIPT);
    user.file("rule.py", "def weight(volunteer): return 1\n");
    user.file("blank.js", " \n");
    user.file("empty.js", "");
    user.file("latin.js", b"// gr\xf6\xdfer\nweight = () => 1\n");
    user.file("hidden.js", "weight = () => 1 // \u{202e}\n");
    for (policy, code, expected) in [
        ("none.js", 3, "none.js: No such file"),
        ("rule.py", 2, "in JavaScript (.js, .mjs)"),
        ("blank.js", 2, "it is empty"),
        ("empty.js", 2, "it is empty"),
        ("latin.js", 2, "is not UTF-8"),
        ("hidden.js", 2, "U+202E"),
        ("balnced", 2, "no policy balnced here; use balanced"),
        ("careful", 2, "older release"),
        ("good.js", 6, "older release"),
    ] {
        let said = submit(&user, &fake, policy).ended(code).stderr;
        assert!(said.contains(expected), "{policy}: {said}");
        assert!(!said.contains("left out"), "{policy}: {said}");
    }
    let named = "--policy good.js --summary Good --name";
    for (options, expected) in [
        ("--policy good.js".to_owned(), "needs --name"),
        (format!("{named} proven --version 1.0.0"), "built-in"),
        (format!("{named} good --version 0.0.0"), "higher"),
        (format!("{named} good --ad-hoc"), "cannot be used with"),
        ("tool.wasm --name good".to_owned(), "cannot be used with"),
    ] {
        let line = format!("program add {options}");
        let said = run(&user, &fake, &words(&line)).ended(2).stderr;
        assert!(said.contains(expected), "{options}: {said}");
    }
}

#[test]
fn a_script_is_refused_by_a_server_that_has_withdrawn_javascript() {
    let (user, fake) = (CommandLine::default(), Fake::start());
    let known = status_with(ORIGIN, &[feature::POLICIES]);
    fake.answers("/api/v1/status", 200, known);
    user.file("good.js", SCRIPT);
    let said = submit(&user, &fake, "good.js").ended(1).stderr;
    assert!(said.contains("not offer the program javascript"), "{said}");
}

#[test]
fn a_script_is_the_same_policy_however_an_editor_saves_it() {
    let (user, fake) = (CommandLine::default(), Fake::start());
    let known = status_with(ORIGIN, &[feature::POLICIES]);
    fake.answers("/api/v1/status", 200, known);
    let javascript = json!(SignedWork::new().program());
    fake.answers("/api/v1/programs/javascript", 200, javascript);
    let refusal = super::fake::problem(ProblemCode::ProgramInvalid);
    fake.answers(PROGRAMS, 422, refusal);
    let windows = format!("\u{feff}{}", SCRIPT.replace('\n', "\r\n"));
    let utf16: Vec<u8> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let expected = PolicyManifest::ad_hoc(Some(SCRIPT.to_owned())).to_bytes();
    for (name, bytes) in [("a.js", windows.into_bytes()), ("b.MJS", utf16)] {
        user.file(name, bytes);
        let said = submit(&user, &fake, name).ended(1).stderr;
        assert!(said.contains("was not published"), "{said}");
        let posted: PublishProgram = fake.posted(PROGRAMS);
        assert_eq!(posted.manifest, expected, "{name}");
    }
    assert_eq!(fake.asked(PROGRAMS), 2);
}
