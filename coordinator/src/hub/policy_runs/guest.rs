//! A selection policy as a guest: what it runs with, and what the end of its run means to its
//! author (GUEST.md section 1).

use crate::referee::{RefereeResult, RefereeTask};
use shared::ids::JobSeed;
use shared::job::ArgvMode;
use shared::selection::{self, CLASSES, LIMITS, Weights};
use shared::text::fuel_words::instructions;
use shared::text::plain::plain;
use shared::vote::outcome::Status;

/// Follows a script, and calls its function `weight` for each line of the input.
const WEIGH: &str = include_str!("weigh.js");
/// Prefix of a source location in errors of the program `javascript`. Line and column follow.
const PLACE: &str = "function.js:";
/// Last lines of a module's stderr that an error quotes. A panic in Rust has three.
const QUOTED_LINES: usize = 3;
/// Characters that are quoted of each line.
const QUOTED_CHARS: usize = 300;

/// The one run over all classes. `module` is that of `javascript` if there is a `script`.
pub(super) fn task(module: Vec<u8>, script: Option<&str>) -> RefereeTask {
    RefereeTask {
        module,
        argv_mode: ArgvMode::Staged,
        args: Vec::new(),
        input: selection::input(),
        common: script.map(|script| [script, WEIGH].concat().into_bytes()),
        file_list: None,
        seed: JobSeed([0; 32]),
        random_task: 0,
        limits: LIMITS,
        is_policy: true,
    }
}

/// The weights that a run has printed, or why there are none.
pub(super) fn weights(result: &RefereeResult, script: Option<&str>) -> Result<Weights, String> {
    let stderr = String::from_utf8_lossy(&result.stderr_tail);
    let how = match (result.outcome.status, script) {
        (Status::Ok, _) => {
            return Weights::parse(&result.output).map_err(|error| error.to_string());
        }
        (Status::Exit, Some(script)) => format!("failed: {}", script_error(&stderr, script)),
        (Status::Exit | Status::Trap, _) => match last_lines(&stderr, QUOTED_LINES).as_str() {
            "" => result.outcome.words(),
            lines => format!("{}: {lines}", result.outcome.words()),
        },
        (Status::OutOfFuel, _) => format!(
            "ran out of fuel: it may use {} for all {CLASSES} combinations of facts",
            instructions(LIMITS.fuel)
        ),
        (Status::OutputTooLarge, _) => {
            format!("printed more than {} KiB", LIMITS.output_bytes >> 10)
        }
        (Status::OutOfMemory, _) => {
            format!("needs more than {} MiB of memory", LIMITS.memory_pages / 16)
        }
    };
    Err(format!("the policy {how}"))
}

/// The program `javascript` prints its error last, after the script's own notes.
fn script_error(stderr: &str, script: &str) -> String {
    let error = last_lines(stderr, 1);
    // Only a syntax error has a place without the name of a function.
    let place = error.rsplit_once(&format!(", at {PLACE}"));
    let line = place.and_then(|(_, place)| place.split(':').next()?.parse::<usize>().ok());
    if line.is_some_and(|line| line > script.lines().count()) {
        return "syntax error at its end; check that all brackets and comments are closed".into();
    }
    error.replace(PLACE, "line ")
}

/// The last lines that are not empty, as one line of plain text.
fn last_lines(text: &str, count: usize) -> String {
    let lines = text.lines().rev().filter(|line| !line.trim().is_empty());
    let quoted = |line: &str| plain(&line.chars().take(QUOTED_CHARS).collect::<String>());
    let mut lines: Vec<String> = lines.take(count).map(quoted).collect();
    lines.reverse();
    lines.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::vote::outcome::Outcome;

    fn error(stderr: &str, script: Option<&str>) -> String {
        let result = RefereeResult {
            outcome: Outcome::exit(2, &[], 5),
            output: Vec::new(),
            stderr_tail: stderr.into(),
        };
        weights(&result, script).unwrap_err()
    }

    #[test]
    fn the_error_of_a_script_names_only_lines_that_its_author_wrote() {
        let script = Some("function weight(v) {\n  return 1 +* 2;\n");
        assert_eq!(
            error("a note\nunexpected '*', at function.js:2:13\n", script),
            "the policy failed: unexpected '*', at line 2:13"
        );
        let beyond = error("Unexpected token '*', at function.js:7:9\n", script);
        assert!(beyond.contains("syntax error at its end"), "{beyond}");
    }

    #[test]
    fn the_error_of_a_module_is_short_and_plain() {
        assert_eq!(error("", None), "the policy ended with exit code 2");
        let stderr = format!("early\none\n\n\u{1b}[2J\n{}\n", "x".repeat(4000));
        let error = error(&stderr, None);
        assert!(error.starts_with("the policy ended with exit code 2: one "));
        assert!(error.len() < 400 && !error.contains('\u{1b}'), "{error}");
    }
}
