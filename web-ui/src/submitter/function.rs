//! The user's own function: its language, examples, editing, packages, and where it failed.

mod example;
mod highlight;
mod indent;
mod packages;

pub(crate) use example::Example;
pub(crate) use highlight::{TokenKind, highlight};
pub(crate) use indent::{Edit, IndentKey};
pub(crate) use packages::{ADD_PYTHON, MissingPackages, PACKAGE_HINT, Packages};

use page_protocol::submit::{Draft, ProgramChoice};
use shared::program::{JAVASCRIPT, PYTHON};

/// Language of a function.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FunctionLanguage {
    JavaScript,
    Python,
}

impl FunctionLanguage {
    /// In the order in which the form offers them.
    pub(crate) const ALL: [Self; 2] = [Self::Python, Self::JavaScript];

    /// Language of the function in a draft. While the draft has another program, only the text
    /// tells it. A new function is in Python.
    pub(crate) fn of(draft: &Draft) -> Self {
        let is_python = match &draft.program {
            ProgramChoice::Published(name) if draft.own_function().is_some() => {
                name.starts_with(PYTHON)
            }
            _ => {
                let words = ["def ", "lambda "];
                let has_word = words.iter().any(|word| draft.function.contains(*word));
                has_word || draft.function.trim().is_empty()
            }
        };
        if is_python {
            Self::Python
        } else {
            Self::JavaScript
        }
    }

    /// Name of the program that runs such functions.
    pub(crate) const fn program(self) -> &'static str {
        match self {
            Self::JavaScript => JAVASCRIPT,
            Self::Python => PYTHON,
        }
    }

    /// Name for people, the same in all languages.
    pub(crate) const fn own_name(self) -> &'static str {
        match self {
            Self::JavaScript => "JavaScript",
            Self::Python => "Python",
        }
    }

    /// What messages of the program call the function.
    pub(crate) const fn file(self) -> &'static str {
        match self {
            Self::JavaScript => "function.js",
            Self::Python => "function.py",
        }
    }

    /// The page about such functions, below `/docs`.
    pub(crate) const fn guide(self) -> &'static str {
        match self {
            Self::JavaScript => "programs/javascript.md",
            Self::Python => "programs/python.md",
        }
    }

    /// The function that gets a row of a table.
    pub(crate) const fn map_row(self) -> &'static str {
        match self {
            Self::JavaScript => "mapRow(row)",
            Self::Python => "map_row(row)",
        }
    }

    /// The functions that get many lines or rows at once.
    pub(crate) const fn map_lines(self) -> &'static str {
        match self {
            Self::JavaScript => "mapLines(lines), mapRows(rows)",
            Self::Python => "map_lines(lines), map_rows(rows)",
        }
    }

    /// Makes a number of a line.
    pub(crate) const fn to_number(self) -> &'static str {
        match self {
            Self::JavaScript => "Number(line)",
            Self::Python => "float(line)",
        }
    }

    /// Makes an object of a line with its JSON.
    pub(crate) const fn parse_json(self) -> &'static str {
        match self {
            Self::JavaScript => "JSON.parse(line)",
            Self::Python => "json.loads(line)",
        }
    }

    /// The text of a value that does not exist.
    pub(crate) const fn missing_value(self) -> &'static str {
        match self {
            Self::JavaScript => "undefined",
            Self::Python => "None",
        }
    }
}

/// Functions that the user has typed and that the draft does not have now, because it has an
/// example or another function. The latest comes last.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct TypedFunctions {
    javascript: Vec<String>,
    python: Vec<String>,
}

impl TypedFunctions {
    /// Whether there is one in this language.
    pub(crate) fn has(&self, language: FunctionLanguage) -> bool {
        let text = match language {
            FunctionLanguage::JavaScript => &self.javascript,
            FunctionLanguage::Python => &self.python,
        };
        !text.is_empty()
    }

    /// Keeps a function, unless it is an example or empty.
    pub(crate) fn keep(&mut self, language: FunctionLanguage, function: &str) {
        if is_own(function) {
            self.texts(language).push(function.to_owned());
        }
    }

    /// Removes the latest function in this language and returns it.
    pub(crate) fn take(&mut self, language: FunctionLanguage) -> Option<String> {
        self.texts(language).pop()
    }

    /// Replaces `function` by the latest one. Repeating this goes through all of them.
    pub(crate) fn go_back(&mut self, language: FunctionLanguage, function: &mut String) {
        if let Some(earlier) = self.take(language) {
            let replaced = std::mem::replace(function, earlier);
            if is_own(&replaced) {
                self.texts(language).insert(0, replaced);
            }
        }
    }

    fn texts(&mut self, language: FunctionLanguage) -> &mut Vec<String> {
        match language {
            FunctionLanguage::JavaScript => &mut self.javascript,
            FunctionLanguage::Python => &mut self.python,
        }
    }
}

fn is_own(function: &str) -> bool {
    !function.trim().is_empty() && Example::of(function).is_none()
}

/// Where a function failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ErrorPlace {
    /// Number of the line, from 1.
    pub(crate) line: usize,
    /// Number of the character in its line, from 1. Python does not tell it: then 1.
    column: usize,
}

impl ErrorPlace {
    /// Finds the place in what the program wrote to stderr.
    pub(crate) fn find(stderr: &str, language: FunctionLanguage) -> Option<Self> {
        // After this there is a line of the input, which can contain anything.
        let message = stderr.rsplit_once("\nThis line is: ");
        let message = message.map_or(stderr, |(message, _)| message);
        let (_, place) = message.rsplit_once(language.file())?;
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
    pub(crate) fn offset(self, function: &str) -> u32 {
        let units = |text: &str| text.encode_utf16().count();
        let mut lines = function.lines();
        let before = lines.by_ref().take(self.line.saturating_sub(1));
        let before: usize = before.map(|line| units(line) + 1).sum();
        let in_line = lines.next().map_or(0, units);
        let offset = before + self.column.saturating_sub(1).min(in_line);
        u32::try_from(offset).unwrap_or(u32::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_language_follows_the_program_and_without_it_the_text() {
        let language = |program: &str, function: &str| {
            FunctionLanguage::of(&Draft {
                program: ProgramChoice::Published(program.to_owned()),
                function: function.to_owned(),
                ..Draft::default()
            })
        };
        let python = Example::Days.function(FunctionLanguage::Python);
        assert_eq!(
            language("javascript@1.0.0", python),
            FunctionLanguage::JavaScript
        );
        assert_eq!(language("python@1.0.0", ""), FunctionLanguage::Python);
        assert_eq!(language("wordcount@1.0.0", ""), FunctionLanguage::Python);
        for written in FunctionLanguage::ALL {
            for example in Example::ALL
                .into_iter()
                .filter(|one| one.exists_in(written))
            {
                let function = example.function(written);
                assert_eq!(language("wordcount@1.0.0", function), written, "{function}");
                assert_eq!(Example::of(function), Some(example));
            }
        }
    }

    #[test]
    fn the_place_of_an_error_is_read_from_the_messages_of_both_programs() {
        let find = |language, stderr: &str| {
            let place = ErrorPlace::find(stderr, language);
            place.map(|place| (place.line, place.column))
        };
        let javascript = |stderr| find(FunctionLanguage::JavaScript, stderr);
        let message = "line 2 of this task's input: cannot read property 'city' of undefined, \
                       at map (function.js:2:15)\nThis line is: function.js:7:7\n";
        assert_eq!(javascript(message), Some((2, 15)));
        let message = "unexpected token in expression: ')', at function.js:3:5\n";
        assert_eq!(javascript(message), Some((3, 5)));
        let message = "function.js has no function map: write function map(line) { return … }\n";
        assert_eq!(javascript(message), None);
        let python = |stderr| find(FunctionLanguage::Python, stderr);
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
