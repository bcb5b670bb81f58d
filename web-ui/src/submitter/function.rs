//! The user's own function: its language, examples, editing, packages, and where it failed.

mod example;
mod highlight;
mod indent;
mod packages;

pub(crate) use example::Example;
pub(crate) use highlight::{TokenKind, highlight};
pub(crate) use indent::{Edit, IndentKey};
pub(crate) use packages::{ADD_PYTHON, MissingPackages, Packages};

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

    /// The page about such functions, below `/docs`.
    pub(crate) const fn guide(self) -> &'static str {
        match self {
            Self::JavaScript => "programs/javascript.md",
            Self::Python => "programs/python.md",
        }
    }

    pub(crate) const fn map_value(self) -> &'static str {
        match self {
            Self::JavaScript => "mapValue(value)",
            Self::Python => "map_value(value)",
        }
    }

    pub(crate) const fn reduce_values(self) -> &'static str {
        match self {
            Self::JavaScript => "reduceValues(values)",
            Self::Python => "reduce_values(values)",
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
}
