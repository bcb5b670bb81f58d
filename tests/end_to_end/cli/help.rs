//! Texts of `--help`, compared with snapshots for review.

use clap::Command;
use tests::command_line::CommandLine;

/// Calls `check` for a command and all below it, with the words that name each.
fn for_each(command: &Command, words: &[&str], check: &impl Fn(&Command, &[&str])) {
    check(command, words);
    for sub in command.get_subcommands() {
        for_each(sub, &[words, &[sub.get_name()]].concat(), check);
    }
}

#[test]
fn every_command_has_help_with_examples_first() {
    let user = CommandLine::default();
    for_each(&manyhands::command(), &[], &|command, words| {
        let help = user.run(&[words, &["--help"]].concat()).ended(0);
        let text = help.text();
        let examples = command.get_before_help().unwrap().to_string();
        assert!(examples.starts_with("Examples:"), "{text}");
        // A line break that is added to an example would cut it short when it is pasted.
        assert!(text.contains(&format!("{examples}\n\nUsage:")), "{text}");
        let name = if words.is_empty() {
            "manyhands".to_owned()
        } else {
            words.join("_")
        };
        insta::assert_snapshot!(format!("help_{name}"), text);
    });
}

#[test]
fn the_brief_help_of_every_command_fits_on_a_screen() {
    let user = CommandLine::default();
    for_each(&manyhands::command(), &[], &|_, words| {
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
