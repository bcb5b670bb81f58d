//! Texts of `--help` and `-h`, and the manual's reference of commands, which is made from them.

use super::fake::{Fake, status};
use clap::Command;
use std::fmt::Write as _;
use tests::command_line::CommandLine;

const REFERENCE: &str = "docs/reference/commands.md";
const INTRODUCTION: &str = "\
# Commands

This page is generated from `manyhands COMMAND --help`. `-h` shows only the main options. The
global options are listed only here, under [manyhands](#manyhands). They can stand before or after a
command's name, and a command that has no use for one refuses it.
";
const TAKES_GLOBAL_OPTIONS: &str = "Takes all [global options](#manyhands).";

/// Calls `check` for a command and all below it, with the words that name each.
fn for_each(command: &Command, words: &[&str], check: &mut impl FnMut(&Command, &[&str])) {
    check(command, words);
    for sub in command.get_subcommands() {
        for_each(sub, &[words, &[sub.get_name()]].concat(), check);
    }
}

/// The help without its section of global options. `None` if it has no such section.
fn without_global_options(help: &str) -> Option<String> {
    let (before, section) = help.split_once(&format!("\n{}:\n", manyhands::GLOBAL_OPTIONS))?;
    let is_of_section = |line: &&str| line.is_empty() || line.starts_with(' ');
    let after: Vec<&str> = section.lines().skip_while(is_of_section).collect();
    let rest = format!("{before}\n{}", after.join("\n"));
    Some(rest.trim_end().to_owned())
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
            let section = match without_global_options(&text) {
                Some(own) => format!("```text\n{own}\n```\n\n{TAKES_GLOBAL_OPTIONS}"),
                None => format!("```text\n{text}\n```"),
            };
            writeln!(reference, "\n{level} {name}\n\n{section}").unwrap();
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
fn global_options_work_before_a_command_and_are_refused_by_one_that_has_no_use_for_them() {
    let (user, fake) = (CommandLine::default(), Fake::start());
    fake.answers("/api/v1/status", 200, status("test"));
    let url = fake.url();
    for words in [
        ["--url", url, "--json", "program", "show", "lost"],
        ["--json", "program", "--url", url, "show", "lost"],
    ] {
        // Only the server can have said that there is no such program.
        let said = user.run(&words).ended(3).stderr;
        assert!(said.starts_with(r#"{"error":"#), "{said}");
    }

    let twice = user.run(&["--url", url, "program", "list", "--url", url]);
    assert!(twice.ended(2).stderr.contains("multiple times"));
    let useless = user.run(&["--token-file", "t", "serve"]).ended(2).stderr;
    assert!(useless.contains("'--token-file'"), "{useless}");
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
