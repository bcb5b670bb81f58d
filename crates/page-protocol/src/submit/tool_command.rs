//! The command line of a tool, as typed in a shell. Quotes and backslashes work as in a POSIX
//! shell. Everything else that a shell would interpret is refused, because no shell runs.
//!
//! A splitter such as `shlex` returns the same word for `|` and `'|'`, so it cannot refuse one.

use serde::{Deserialize, Serialize};
use std::str::Chars;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToolCommand {
    /// Name of the tool when the line was typed. The line may begin with it. It is kept here
    /// because an uploaded tool has another name once it is published.
    pub tool: String,
    pub line: String,
}

/// Why a command line cannot be used.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ShellError {
    #[error("the quote {0} is not closed")]
    OpenQuote(char),
    #[error("the line ends with a backslash")]
    LastBackslash,
    #[error("pipes are not supported")]
    Pipe,
    #[error("redirection is not supported")]
    Redirection,
    #[error("only one command is supported")]
    SeveralCommands,
    #[error("variables are not supported")]
    Variable,
    #[error("command substitution is not supported")]
    Substitution,
    #[error("the wildcard {0} is not supported")]
    Wildcard(char),
    #[error("brace expansion is not supported")]
    BraceList,
    #[error("there is no home folder")]
    Home,
    #[error("comments are not supported")]
    Comment,
}

impl ToolCommand {
    /// The arguments that the tool gets.
    pub fn args(&self) -> Result<Vec<String>, ShellError> {
        let mut words = split(&self.line)?;
        let is_tool = |word: &String| !self.tool.is_empty() && tool_name(word) == self.tool;
        // `LANG=C tool` sets a variable. Without the name, `if=x` is an argument as for dd.
        let assignments = words.iter().take_while(|word| is_assignment(word)).count();
        if words.get(assignments).is_some_and(is_tool) {
            if assignments > 0 {
                return Err(ShellError::Variable);
            }
            words.remove(0);
        }
        Ok(words)
    }

    /// Whether it has `{}`, which stands for the input file in a job with files.
    pub fn has_braces(&self) -> bool {
        self.line.contains("{}")
    }
}

/// The name by which a shell would call `./NAME.wasm` or the program `NAME@VERSION`.
pub fn tool_name(program: &str) -> &str {
    let name = program.strip_prefix("./").unwrap_or(program);
    let name = name.strip_suffix(".wasm").unwrap_or(name);
    name.split_once('@').map_or(name, |(name, _)| name)
}

fn is_assignment(word: &str) -> bool {
    word.contains('=') && !word.starts_with('-')
}

fn split(line: &str) -> Result<Vec<String>, ShellError> {
    let mut words = Vec::new();
    // `None` between words. `''` is a word too.
    let mut word: Option<String> = None;
    let mut rest = line.chars();
    while let Some(sign) = rest.next() {
        match sign {
            '\n' if (word.is_some() || !words.is_empty()) && !rest.as_str().trim().is_empty() => {
                return Err(ShellError::SeveralCommands);
            }
            ' ' | '\t' | '\n' => words.extend(word.take()),
            '\\' => match rest.next().ok_or(ShellError::LastBackslash)? {
                // The command continues on the next line.
                '\n' => {}
                escaped => word.get_or_insert_default().push(escaped),
            },
            '\'' => {
                let quoted = rest.as_str().split_once('\'');
                let (inside, after) = quoted.ok_or(ShellError::OpenQuote('\''))?;
                word.get_or_insert_default().push_str(inside);
                rest = after.chars();
            }
            '"' => read_double_quoted(&mut rest, word.get_or_insert_default())?,
            _ => {
                check_unquoted(sign, rest.as_str(), word.is_none())?;
                word.get_or_insert_default().push(sign);
            }
        }
    }
    words.extend(word);
    Ok(words)
}

/// Reads up to the closing quote. A backslash escapes only what is special there.
fn read_double_quoted(rest: &mut Chars<'_>, word: &mut String) -> Result<(), ShellError> {
    while let Some(sign) = rest.next() {
        match sign {
            '"' => return Ok(()),
            '\\' if rest.as_str().starts_with(['$', '`', '"', '\\', '\n']) => {
                word.extend(rest.next().filter(|escaped| *escaped != '\n'));
            }
            _ => {
                check_expansion(sign, rest.as_str())?;
                word.push(sign);
            }
        }
    }
    Err(ShellError::OpenQuote('"'))
}

/// Refuses what a shell interprets outside quotes. `after` is the rest of the line.
fn check_unquoted(sign: char, after: &str, begins_word: bool) -> Result<(), ShellError> {
    Err(match sign {
        '|' if !after.starts_with('|') => ShellError::Pipe,
        '<' | '>' => ShellError::Redirection,
        '&' if after.starts_with('>') => ShellError::Redirection,
        '|' | '&' | ';' | '(' | ')' => ShellError::SeveralCommands,
        '*' | '?' | '[' => ShellError::Wildcard(sign),
        '{' if is_brace_list(after) => ShellError::BraceList,
        '~' if begins_word => ShellError::Home,
        '#' if begins_word => ShellError::Comment,
        // Bash has quotes of its own that begin with `$`.
        '$' if after.starts_with(['\'', '"']) => ShellError::Variable,
        _ => return check_expansion(sign, after),
    })
}

/// Refuses what a shell replaces even in double quotes. A `$` that no name follows is plain text.
fn check_expansion(sign: char, after: &str) -> Result<(), ShellError> {
    let begins_name = |next: char| next.is_ascii_alphanumeric() || "_{@*#?$!-".contains(next);
    match sign {
        '`' => Err(ShellError::Substitution),
        '$' if after.starts_with('(') => Err(ShellError::Substitution),
        '$' if after.starts_with(begins_name) => Err(ShellError::Variable),
        _ => Ok(()),
    }
}

/// Whether a `{` begins `{a,b}` or `{1..3}`, of which bash makes several words.
fn is_brace_list(after: &str) -> bool {
    let end = after.find(['}', '{', ' ', '\t', '\n']);
    let (inside, rest) = after.split_at(end.unwrap_or(after.len()));
    rest.starts_with('}') && (inside.contains(',') || inside.contains(".."))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::submit::Draft;

    fn args(line: &str) -> Result<Vec<String>, ShellError> {
        let (tool, line) = ("draw".to_owned(), line.to_owned());
        ToolCommand { tool, line }.args()
    }

    #[test]
    fn words_are_split_and_unquoted_as_in_a_shell() {
        let cases: [(&str, &[&str]); 9] = [
            (" \n", &[]),
            ("{}  out/{}.png\n", &["{}", "out/{}.png"]),
            ("-v \\\n  -w", &["-v", "-w"]),
            (r#"'a b' "c d" e\ f '' "#, &["a b", "c d", "e f", ""]),
            (r#"--t='it'\''s'" so""#, &["--t=it's so"]),
            (r#""\"\$x\\ \n" '\n'"#, &[r#""$x\ \n"#, r"\n"]),
            (r#"'a|b>$c' "*;#" \~ "x$""#, &["a|b>$c", "*;#", "~", "x$"]),
            ("a#b a~ {#} {rate},{n}", &["a#b", "a~", "{#}", "{rate},{n}"]),
            ("'众\n手'", &["众\n手"]),
        ];
        for (line, expected) in cases {
            assert_eq!(args(line).unwrap(), expected, "{line}");
        }
    }

    #[test]
    fn the_name_of_the_tool_is_optional() {
        for line in ["a", "draw a", "draw.wasm a", "./draw.wasm a"] {
            assert_eq!(args(line).unwrap(), ["a"], "{line}");
        }
        assert_eq!(args("draw draw").unwrap(), ["draw"]);
        assert_eq!(args("-x draw").unwrap(), ["-x", "draw"]);
        assert_eq!(args("if={} of=b").unwrap(), ["if={}", "of=b"]);
        assert_eq!(tool_name("draw@1.0.0"), "draw");
    }

    #[test]
    fn what_needs_a_shell_is_refused_by_name() {
        for (line, expected) in [
            ("'a", ShellError::OpenQuote('\'')),
            (r#""a\""#, ShellError::OpenQuote('"')),
            (r"a \", ShellError::LastBackslash),
            ("{} | sort", ShellError::Pipe),
            ("{} >out/a", ShellError::Redirection),
            ("< {}", ShellError::Redirection),
            ("2>&1", ShellError::Redirection),
            ("&> log", ShellError::Redirection),
            ("a && b", ShellError::SeveralCommands),
            ("a || b", ShellError::SeveralCommands),
            ("a; b", ShellError::SeveralCommands),
            ("a\nb", ShellError::SeveralCommands),
            ("$HOME", ShellError::Variable),
            (r#""${f}""#, ShellError::Variable),
            (r"$'\t'", ShellError::Variable),
            ("LANG=C draw a", ShellError::Variable),
            (r#""$(date)""#, ShellError::Substitution),
            ("`date`", ShellError::Substitution),
            ("*.jpg", ShellError::Wildcard('*')),
            ("a.{png,jpg}", ShellError::BraceList),
            ("{1..3}", ShellError::BraceList),
            ("~/a", ShellError::Home),
            ("--fill #fff", ShellError::Comment),
        ] {
            assert_eq!(args(line), Err(expected), "{line}");
        }
    }

    #[test]
    fn a_draft_with_one_argument_on_each_line_keeps_its_arguments() {
        let words = [
            "-v",
            "two words",
            "",
            "it's $5 | *",
            "{a,b}",
            "{} x",
            "{}",
            "out/{}",
        ];
        let mut stored = serde_json::to_value(Draft::default()).unwrap();
        stored["plain_args"] = words.join("\n").into();
        stored.as_object_mut().unwrap().remove("command").unwrap();
        let draft: Draft = serde_json::from_value(stored).unwrap();
        assert_eq!(draft.tool_command().args().unwrap(), words);
        assert!(draft.tool_command().line.ends_with(" '{} x' {} out/{}"));
    }
}
