//! Layout of `--help`, and of `-h`, which fits on a screen. The first page lists the commands by role.

use crate::global_options;
use clap::{Arg, Command};
use std::fmt::Write as _;

const WIDTH: usize = 100;
/// Lines of examples in `-h`, including their heading.
const BRIEF_EXAMPLE_LINES: usize = 3;
const SEE_MORE: &str = "Use --help to see all options and examples.";

/// The options that `-h` shows for the commands that have many.
const MAIN_OPTIONS: [(&str, &str); 11] = [
    ("call", "function arg output url"),
    ("job results", "wait output output-dir partial url"),
    ("job submit", "program function input wait output url"),
    ("program run", "function input range arg output"),
    (
        "serve",
        "data config listen volunteers public-url tls submitters",
    ),
    ("source check", "input repair url"),
    ("source publish", "input title everybody readers url"),
    ("storage", "data config listen name accept-policy"),
    ("sum ask", "count sum histogram by purpose wait"),
    ("sum contribute", "input invitation dry-run url"),
    ("volunteer", "url slots name hours"),
];
/// The options that `-h` leaves out for all other commands.
const RARE_OPTIONS: &str = "accept-new-ledger ca cache engine key token-file";

/// Headings and their commands. clap appends `help` to the last group.
const GROUPS: [(&str, &[&str]); 5] = [
    (
        "For submitters",
        &[
            "demo", "job", "call", "program", "project", "source", "standing", "sum", "ledger",
            "key",
        ],
    ),
    ("For volunteers", &["volunteer"]),
    ("For admins", &["node", "token", "audit", "doctor"]),
    (
        "For server operators",
        &["serve", "storage", "backup", "restore"],
    ),
    ("Other commands", &["pool", "completions", "man"]),
];

/// With `is_brief`, the commands parse as usual but their help is that of `-h`. clap's own
/// distinction would apply to `--help` too, by spreading each option over several paragraphs.
pub(super) fn styled(root: Command, is_brief: bool) -> Command {
    let commands = grouped_commands(&root);
    let template = if is_brief {
        template("", &format!("{commands}\n{SEE_MORE}"))
    } else {
        let options = heading(&root, "Options");
        let global = global_options_help(&root);
        let rest = format!("{commands}{global}{options}{{options}}{{after-help}}");
        template(&examples(&root, usize::MAX), &rest)
    };
    root.mut_subcommands(|command| styled_subcommand(command, "", is_brief))
        .help_template(template)
        .max_term_width(WIDTH)
}

fn styled_subcommand(mut command: Command, parents: &str, is_brief: bool) -> Command {
    let path = format!("{parents} {}", command.get_name());
    let mut lines = usize::MAX;
    if is_brief {
        lines = BRIEF_EXAMPLE_LINES;
        command = command.after_help(SEE_MORE).mut_args(|arg| {
            let is_shown = is_main(&arg, path.trim_start());
            arg.hide_short_help(!is_shown).help_heading(None)
        });
    }
    let template = template(&examples(&command, lines), "\n{all-args}{after-help}");
    command
        .help_template(template)
        .mut_args(|arg| arg.hide_env_values(true))
        .mut_subcommands(|command| styled_subcommand(command, &path, is_brief))
}

fn is_main(arg: &Arg, command: &str) -> bool {
    let is_in = |names: &str| names.split(' ').any(|name| arg.get_long() == Some(name));
    match MAIN_OPTIONS.iter().find(|(name, _)| *name == command) {
        _ if arg.is_positional() || arg.is_required_set() => true,
        Some((_, names)) => is_in(names),
        None if is_in("data") => arg.get_help_heading() != Some(global_options::HEADING),
        None => !is_in(RARE_OPTIONS),
    }
}

/// The examples are literal text, because clap would wrap `{before-help}`. A line that only the
/// terminal wraps can be pasted into any shell.
fn template(examples: &str, rest: &str) -> String {
    format!("{{about-with-newline}}\n{examples}{{usage-heading}} {{usage}}\n{rest}")
}

fn examples(command: &Command, most_lines: usize) -> String {
    command.get_before_help().map_or_else(String::new, |text| {
        let text = text.to_string();
        let lines: Vec<&str> = text.lines().take(most_lines).collect();
        format!("{}\n\n", lines.join("\n").trim_end())
    })
}

/// clap has no headings for subcommands. It renders one list here, so that all groups are aligned
/// and wrapped alike, and the headings are inserted afterwards.
fn grouped_commands(root: &Command) -> String {
    let mut list = Command::new("list").help_template("{subcommands}");
    let mut titles = Vec::new();
    for (title, names) in GROUPS {
        for (index, name) in names.iter().enumerate() {
            let about = root.find_subcommand(name).and_then(Command::get_about);
            list = list.subcommand(Command::new(name).about(about.cloned().unwrap_or_default()));
            titles.push((index == 0).then_some(title));
        }
    }
    let list = list.max_term_width(WIDTH).render_help().ansi().to_string();
    let mut titles = titles.into_iter();
    let mut text = String::new();
    for line in list.lines() {
        // Descriptions that continue on another line are indented further.
        let starts_command = !line.is_empty() && !line.starts_with("   ");
        if starts_command && let Some(title) = titles.next().flatten() {
            text.push_str(&heading(root, title));
        }
        writeln!(text, "{line}").expect("writing to a String cannot fail");
    }
    text
}

/// The first page does not parse these options itself, so they are rendered apart.
fn global_options_help(root: &Command) -> String {
    let list = global_options::command()
        .mut_args(|arg| arg.hide_env_values(true))
        .disable_help_flag(true)
        .help_template("{options}")
        .max_term_width(WIDTH)
        .render_help();
    let title = format!("{}, before or after a command", global_options::HEADING);
    format!("{}{}", heading(root, &title), list.ansi())
}

fn heading(root: &Command, title: &str) -> String {
    let style = root.get_styles().get_header();
    format!("\n{style}{title}:{style:#}\n")
}

#[cfg(test)]
mod tests {
    use super::{GROUPS, MAIN_OPTIONS};

    #[test]
    fn the_brief_help_shows_the_main_options() {
        for (command, names) in MAIN_OPTIONS {
            let root = super::styled(crate::command(), true);
            let parsed = root.try_get_matches_from(format!("manyhands {command} -h").split(' '));
            let help = parsed.unwrap_err().to_string();
            let (_, options) = help.split_once("Options:").unwrap();
            let is_shown = |name| options.contains(&format!(" --{name}"));
            assert!(names.split(' ').all(is_shown), "{help}");
        }
    }

    #[test]
    fn every_visible_command_is_in_one_group() {
        let root = crate::command();
        let visible = root.get_subcommands().filter(|one| !one.is_hide_set());
        let mut commands: Vec<&str> = visible.map(clap::Command::get_name).collect();
        let mut grouped = GROUPS.map(|(_, names)| names).concat();
        commands.sort_unstable();
        grouped.sort_unstable();
        assert_eq!(grouped, commands);
    }
}
