//! Every command, flag and argument that was released is there and means the same.

use clap::{Arg, ArgAction, Command};

const RELEASED: [&str; 6] = [
    include_str!("../../released/cli.txt"),
    include_str!("../../released/cli-2.txt"),
    include_str!("../../released/cli-3.txt"),
    include_str!("../../released/cli-4.txt"),
    include_str!("../../released/cli-5.txt"),
    include_str!("../../released/cli-6.txt"),
];

fn find<'a>(command: &'a Command, words: &[&str]) -> Option<&'a Command> {
    match words {
        [] => Some(command),
        [word, rest @ ..] => find(command.find_subcommand(word)?, rest),
    }
}

/// `FILE` of `<FILE>`; nothing for a flag without a value.
fn value_of(text: &str) -> Option<&str> {
    text.trim().strip_prefix('<')?.strip_suffix('>')
}

/// Why a released use of a flag would fail now.
fn flag_fault(command: &Command, flag: &str, value: Option<&str>) -> Option<String> {
    let is_named = |arg: &&Arg| {
        let aliases = arg.get_all_aliases().unwrap_or_default();
        arg.get_long() == Some(flag) || aliases.contains(&flag)
    };
    let Some(arg) = command.get_arguments().find(is_named) else {
        return Some("is gone".into());
    };
    let takes_value = matches!(arg.get_action(), ArgAction::Set | ArgAction::Append);
    let least = arg.get_num_args().map_or(0, |range| range.min_values());
    match value {
        Some(_) if !takes_value => Some("takes no value".into()),
        None if takes_value && least > 0 => Some("needs a value".into()),
        _ => None,
    }
}

/// The parts of a usage line that a user must give, in order.
fn required(usage: &str) -> Vec<String> {
    let mut optional = 0_i32;
    let mut parts = Vec::new();
    let mut part = String::new();
    for char in usage.chars() {
        match char {
            '[' => optional += 1,
            ']' => optional -= 1,
            '<' if optional == 0 => part.clear(),
            '>' if optional == 0 => parts.push(std::mem::take(&mut part)),
            _ if optional == 0 => part.push(char),
            _ => {}
        }
    }
    parts
}

#[test]
fn every_released_command_has_its_flags_and_needs_no_more_than_before() {
    for released in RELEASED {
        assert_still_works(released);
    }
}

fn assert_still_works(released: &str) {
    let mut command = manyhands::command();
    command.build();
    let mut faults = Vec::new();
    let mut flags = 0;
    for line in released.lines() {
        let (words, flag, usage) = if let Some((words, usage)) = line.split_once("  usage: ") {
            (words, None, Some(usage))
        } else {
            let (words, flag) = line.split_once(" --").expect("a line names a flag");
            (words, Some(flag), None)
        };
        let words: Vec<&str> = words.split(' ').collect();
        let Some(found) = find(&command, &words) else {
            faults.push(format!("{line}: the command is gone"));
            continue;
        };
        if let Some(flag) = flag {
            let (name, value) = flag.split_once(' ').unwrap_or((flag, ""));
            // An example in the help repeats some flags without their value.
            if value.is_empty() && released.contains(&format!("\n{line} <")) {
                continue;
            }
            let fault = flag_fault(found, name, value_of(value));
            faults.extend(fault.map(|fault| format!("{line}: {fault}")));
            flags += 1;
        }
        if let Some(usage) = usage {
            let now = found.clone().render_usage().to_string();
            let now = now.strip_prefix("Usage: ").unwrap_or(&now).to_owned();
            // Each line is one way to call the command.
            let needs_more = |way| required(way).len() > required(usage).len();
            if now.lines().all(needs_more) {
                faults.push(format!("{usage}: needs more now: {now}"));
            }
        }
    }
    assert!(flags > 250, "the list has {flags} flags");
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}
