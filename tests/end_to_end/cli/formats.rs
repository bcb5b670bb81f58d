//! Results as spreadsheets, and input in older encodings.

use tests::command_line::CommandLine;
use tests::spreadsheet;

#[test]
fn a_spreadsheet_has_numbers_as_numbers_and_all_else_as_text() {
    let user = CommandLine::default();
    user.file("words.txt", "=1+1\n007\n+49 Vertrieb\n@home\n");
    user.file(
        "length.js",
        "const map = line => ({ word: line, half: line.length / 2 })",
    );
    let run = [
        "program",
        "run",
        "--function",
        "length.js",
        "--input",
        "words.txt",
    ];
    let _ = user
        .run(&[&run[..], &["--format", "xlsx", "--output", "out.xlsx"]].concat())
        .ended(0);
    let file = std::fs::read(user.home().join("out.xlsx")).unwrap();
    assert_eq!(
        spreadsheet::rows(&file),
        [
            "'word'|'half'",
            "'=1+1'|2",
            "'007'|1.5",
            "'+49 Vertrieb'|6",
            "'@home'|2.5"
        ]
    );
}

#[test]
fn an_older_encoding_is_converted_only_on_request() {
    let user = CommandLine::default();
    user.file("old.txt", b"caf\xe9 noir\n");
    user.file("chinese.txt", b"\xd6\xda\xca\xd6\n");
    user.file("new.txt", "plain\n".repeat(50_000) + "caf\u{e9}\n");
    let grep = |more: &[&str]| {
        user.run(
            &[
                &[
                    "program",
                    "run",
                    "grep",
                    "--arg",
                    "pattern=caf|众",
                    "--input",
                ],
                more,
            ]
            .concat(),
        )
    };
    let _ = user
        .run(&[
            "program",
            "run",
            "primes",
            "--range",
            "0..9",
            "--encoding",
            "gbk",
        ])
        .ended(2);
    let untouched = grep(&["old.txt"]).ended(0);
    assert!(
        untouched.stderr.contains("--encoding windows-1252"),
        "{}",
        untouched.stderr
    );
    for (file, encoding, text) in [
        ("old.txt", "windows-1252", "café noir"),
        ("chinese.txt", "gbk", "众手"),
        ("new.txt", "windows-1252", "café"),
    ] {
        let converted = grep(&[file, "--encoding", encoding]).ended(0);
        assert!(converted.text().contains(text), "{}", converted.text());
    }
    assert!(
        grep(&["old.txt", "--encoding", "klingon"])
            .ended(2)
            .stderr
            .contains("klingon")
    );
}
