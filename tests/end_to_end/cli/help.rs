//! Texts of `--help` and `-h`, and the manual's reference of commands, which is made from them.

use clap::Command;
use std::fmt::Write as _;
use tests::command_line::CommandLine;

const REFERENCE: &str = "docs/reference/commands.md";
const INTRODUCTION: &str = "\
# Commands

This page is generated from `manyhands COMMAND --help`. `-h` shows only the main options.
";

/// Calls `check` for a command and all below it, with the words that name each.
fn for_each(command: &Command, words: &[&str], check: &mut impl FnMut(&Command, &[&str])) {
    check(command, words);
    for sub in command.get_subcommands() {
        for_each(sub, &[words, &[sub.get_name()]].concat(), check);
    }
}

#[test]
fn every_command_has_help_with_examples_first_and_the_reference_shows_it() {
    let user = CommandLine::default();
    let mut reference = INTRODUCTION.to_owned();
    for_each(&manyhands::command(), &[], &mut |command, words| {
        let help = user.run(&[words, &["--help"]].concat()).ended(0);
        let text = help.text();
        let examples = command.get_before_help().unwrap().to_string();
        assert!(examples.starts_with("Examples:"), "{text}");
        // A line break that is added to an example would cut it short when it is pasted.
        assert!(text.contains(&format!("{examples}\n\nUsage:")), "{text}");
        if !command.is_hide_set() {
            let level = "#".repeat(words.len().clamp(1, 2) + 1);
            let name = [&["manyhands"], words].concat().join(" ");
            let lines: Vec<&str> = text.lines().map(str::trim_end).collect();
            let text = lines.join("\n");
            writeln!(reference, "\n{level} {name}\n\n```text\n{text}\n```").unwrap();
        }
    });

    let file = tests::workspace().join(REFERENCE);
    #[expect(
        clippy::disallowed_methods,
        reason = "the same switch as for snapshots"
    )]
    let is_update = std::env::var("INSTA_UPDATE").is_ok_and(|value| value == "always");
    if is_update {
        std::fs::write(&file, &reference).unwrap();
    }
    assert!(
        std::fs::read_to_string(&file).unwrap() == reference,
        "{REFERENCE} differs from the help. Run this test with INSTA_UPDATE=always, and review the change"
    );
}

#[test]
fn the_brief_help_of_every_command_fits_on_a_screen() {
    let user = CommandLine::default();
    for_each(&manyhands::command(), &[], &mut |_, words| {
        let ran = user.command(words).arg("-h").env("COLUMNS", "80").output();
        let text = String::from_utf8(ran.unwrap().stdout).unwrap();
        let rows = |line: &str| line.chars().count().div_ceil(80).max(1);
        assert!(text.lines().map(rows).sum::<usize>() <= 40, "{text}");
        assert!(text.contains("Use --help"), "{text}");
    });
}

#[test]
fn a_typing_error_is_answered_with_what_was_meant() {
    let user = CommandLine::default();
    let ran = user.run(&["job", "sumbit"]).ended(2);
    assert!(ran.stderr.contains("'submit'"), "{}", ran.stderr);
    let _ = user.run(&[]).ended(2);
}

#[test]
fn completions_are_made_for_every_shell() {
    let user = CommandLine::default();
    for shell in ["bash", "zsh", "fish", "elvish", "powershell"] {
        let ran = user.run(&["completions", shell]).ended(0);
        assert!(ran.text().contains("manyhands"), "{shell}");
    }
}
