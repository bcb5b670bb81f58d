//! The user's own function: its language, examples, editing, packages, and where it failed.

pub(crate) mod earlier;
mod example;
mod guess;
mod highlight;
mod indent;
mod packages;

pub(crate) use example::Example;
pub(crate) use highlight::{TokenKind, highlight};
pub(crate) use indent::{Edit, IndentKey};
pub(crate) use packages::{ADD_PYTHON, MissingPackages, Packages};

use page_protocol::submit::Draft;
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
        if draft.has_python() {
            Self::Python
        } else if draft.has_javascript() {
            Self::JavaScript
        } else {
            Self::of_code(&draft.function).unwrap_or(Self::Python)
        }
    }

    pub(crate) const fn other(self) -> Self {
        match self {
            Self::JavaScript => Self::Python,
            Self::Python => Self::JavaScript,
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

#[cfg(test)]
mod tests {
    use super::*;
    use page_protocol::submit::ProgramChoice;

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
