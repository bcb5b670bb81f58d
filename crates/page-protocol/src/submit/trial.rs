//! Report of a trial run, which the page shows before a job is posted.

use super::{FunctionReport, TaskEstimate};
use serde::{Deserialize, Serialize};
use shared::program::is_python;
use shared::vote::outcome::Outcome;
use submitter_core::hint::Hint;
use submitter_core::lost_files::LostByStage;

/// Result of a trial run in this browser.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TryReport {
    /// How the last run ended.
    pub outcome: Outcome,
    /// Whether the job would not accept that outcome.
    pub has_failed: bool,
    /// Whether a bounded trial has used up its fuel. That is no failure.
    pub is_unfinished: bool,
    /// Duration of all runs, ms.
    pub took_ms: u64,
    /// Maximum memory that a run had at its end, in pages of 64 KiB.
    pub memory_pages: u32,
    /// End of what each run wrote to stderr. Invalid UTF-8 is replaced.
    pub stderr: String,
    pub findings: Findings,
    /// The first files that the task has written below `out/`.
    pub files: Vec<String>,
    /// Files that the runs have written in vain.
    pub lost_files: LostByStage,
    /// Estimated time for a task, now that its fuel is known.
    pub pace: TaskEstimate,
    /// More about the user's own function. Empty for other programs.
    pub function: FunctionReport,
}

/// What a function's program has reported on stderr. The worker decodes it for the page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Findings {
    pub has_warning: bool,
    /// The top-level module of a package that could not be imported.
    pub missing_module: Option<String>,
    pub place: Option<ErrorPlace>,
}

impl Findings {
    pub fn of(stderr: &str, program: &str) -> Self {
        Self {
            has_warning: stderr.lines().any(|line| line.starts_with("Warning: ")),
            missing_module: missing_module(stderr).map(str::to_owned),
            place: ErrorPlace::find(stderr, program),
        }
    }
}

/// Where a function failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErrorPlace {
    /// Number of the line, from 1.
    pub line: usize,
    /// Number of the character in its line, from 1. Python does not tell it: then 1.
    column: usize,
}

impl ErrorPlace {
    /// Finds the place in what the program wrote to stderr.
    fn find(stderr: &str, program: &str) -> Option<Self> {
        // After this there is a line of the input, which can contain anything.
        let message = stderr.rsplit_once("\nThis line is: ");
        let message = message.map_or(stderr, |(message, _)| message);
        let (_, place) = message.rsplit_once(function_file(program))?;
        let mut numbers = place
            .strip_prefix(':')?
            .split(|found: char| !found.is_ascii_digit())
            .map(|digits| digits.parse::<usize>().ok().filter(|number| *number > 0));
        Some(Self {
            line: numbers.next()??,
            column: numbers.next().flatten().unwrap_or(1),
        })
    }

    /// The place in a text field that has this function: UTF-16 units before it.
    pub fn offset(self, function: &str) -> u32 {
        let units = |text: &str| text.encode_utf16().count();
        let mut lines = function.lines();
        let before = lines.by_ref().take(self.line.saturating_sub(1));
        let before: usize = before.map(|line| units(line) + 1).sum();
        let in_line = lines.next().map_or(0, units);
        let offset = before + self.column.saturating_sub(1).min(in_line);
        u32::try_from(offset).unwrap_or(u32::MAX)
    }
}

/// What the messages of a program call the user's function.
pub fn function_file(program: &str) -> &'static str {
    if is_python(program) {
        "function.py"
    } else {
        "function.js"
    }
}

fn missing_module(stderr: &str) -> Option<&str> {
    let hint = Hint::AddPackage.words();
    let line = stderr.lines().find(|line| line.contains(hint))?;
    let (_, rest) = line.split_once("No module named '")?;
    let module = rest.split(['.', '\'']).next()?;
    // The name becomes part of a command.
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'_';
    (!module.is_empty() && module.bytes().all(is_plain)).then_some(module)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_place_of_an_error_is_read_from_the_messages_of_both_programs() {
        let find = |program, stderr: &str| {
            let place = ErrorPlace::find(stderr, program);
            place.map(|place| (place.line, place.column))
        };
        let javascript = |stderr| find("javascript", stderr);
        let message = "line 2 of this task's input: cannot read property 'city' of undefined, \
                       at map (function.js:2:15)\nThis line is: function.js:7:7\n";
        assert_eq!(javascript(message), Some((2, 15)));
        let message = "unexpected token in expression: ')', at function.js:3:5\n";
        assert_eq!(javascript(message), Some((3, 5)));
        let message = "function.js has no function map: write function map(line) { return … }\n";
        assert_eq!(javascript(message), None);
        let python = |stderr| find("python-numpy", stderr);
        let message = "a note\nline 1 of this task's input: KeyError: 'home', at map \
                       (function.py:12)\nThis line is: {}\n";
        assert_eq!(python(message), Some((12, 1)));
        let message = "SyntaxError: invalid syntax, at function.py:3\n";
        assert_eq!(python(message), Some((3, 1)));
        assert_eq!(python("MemoryError\n"), None);
    }

    #[test]
    fn the_cursor_is_put_where_browsers_count_the_place() {
        let function = "// 众😀\r\nreturn x;\n";
        let offset = |line, column| ErrorPlace { line, column }.offset(function);
        assert_eq!(offset(1, 1), 0);
        // The second character needs two units.
        assert_eq!(offset(2, 1), 7);
        assert_eq!(offset(2, 8), 14);
        assert_eq!(offset(2, 80), 16);
        assert_eq!(offset(9, 1), 17);
    }
}
