//! Lets the options of [`CoordinatorArgs`] stand before a command's name as well as after it.
//!
//! They are moved behind the name before parsing. With clap's own global options, every command
//! would accept them, and `serve` would ignore a `--token-file` instead of refusing it.

use crate::coordinator_args::CoordinatorArgs;
use clap::{Arg, Args as _, Command};
use std::ffi::{OsStr, OsString};

/// Their heading in the help.
pub const HEADING: &str = "Global options";

/// A command that has only the global options.
pub(super) fn command() -> Command {
    CoordinatorArgs::augment_args(Command::new("global"))
}

/// `args` starts with the program's name.
pub(super) fn move_behind_command(root: &Command, args: Vec<OsString>) -> Vec<OsString> {
    let options = command();
    let mut rest = args.into_iter().peekable();
    let mut names = Vec::from_iter(rest.next());
    let mut moved = Vec::new();
    let mut innermost = root;

    while let Some(word) = rest.peek() {
        if let Some(subcommand) = innermost.find_subcommand(word) {
            innermost = subcommand;
            names.extend(rest.next());
        } else if let Some(words) = words_of_option(&options, word) {
            moved.extend(rest.by_ref().take(words));
        } else {
            break;
        }
    }

    // Only a help or an error can follow, which is then about the missing command.
    if innermost.is_subcommand_required_set() {
        moved.clear();
    }
    names.into_iter().chain(moved).chain(rest).collect()
}

/// Number of words of the global option that begins with `word`. `None` if there is none.
pub(super) fn words_of_option(options: &Command, word: &OsStr) -> Option<usize> {
    let text = word.to_string_lossy();
    let flag = text.strip_prefix("--")?;
    let name = flag.split_once('=').map_or(flag, |(name, _)| name);
    let has_name = |option: &&Arg| option.get_long() == Some(name);
    let option = options.get_arguments().find(has_name)?;

    let has_separate_value = name == flag && option.get_action().takes_values();
    Some(if has_separate_value { 2 } else { 1 })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn global_options_are_moved_behind_the_last_name_and_other_words_stay() {
        let root = crate::command();
        for (given, expected) in [
            ("--url u job list", "job list --url u"),
            ("--json job --url=u list -h", "job list --json --url=u -h"),
            ("--data job job show --json", "job show --data job --json"),
            ("volunteer --data status", "volunteer --data status"),
            ("volunteer --data d status", "volunteer status --data d"),
            ("--json call -- --url u", "call --json -- --url u"),
            ("job show list --url u", "job show list --url u"),
            ("--wait job submit", "--wait job submit"),
            ("--url u job sumbit", "job sumbit"),
        ] {
            let line = format!("manyhands {given}");
            let args = line.split(' ').map(OsString::from).collect();
            let moved = move_behind_command(&root, args);
            assert_eq!(moved[1..].join(OsStr::new(" ")), expected);
        }
    }
}
