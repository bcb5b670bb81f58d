//! Fluent messages of one language, filled with arguments.
//!
//! Our messages have only arguments and choices between them; a test checks that. The crate
//! `fluent-bundle` fills any message, but would add 10 to 20 kB to each page.

use super::{Language, format};
use fluent_syntax::ast::{
    Entry, Expression, InlineExpression, Pattern, PatternElement, Variant, VariantKey,
};
use fluent_syntax::parser::parse_runtime;
use fluent_syntax::unicode::unescape_unicode_to_string;
use std::borrow::Cow;

/// Value of an argument of a message.
#[derive(Debug, Clone)]
pub(crate) enum Argument<'a> {
    Text(Cow<'a, str>),
    /// Chooses the plural, and gets the format of the language.
    Number(f64),
}

impl From<String> for Argument<'_> {
    fn from(text: String) -> Self {
        Self::Text(text.into())
    }
}

impl<'a> From<&'a str> for Argument<'a> {
    fn from(text: &'a str) -> Self {
        Self::Text(text.into())
    }
}

impl From<f64> for Argument<'_> {
    fn from(number: f64) -> Self {
        Self::Number(number)
    }
}

macro_rules! from_integers {
    ($($integer:ty),+) => {$(
        impl From<$integer> for Argument<'_> {
            fn from(number: $integer) -> Self {
                Self::Number(format::as_float(number))
            }
        }
    )+};
}

from_integers!(u8, u16, u32, u64, i64);

impl From<usize> for Argument<'_> {
    fn from(number: usize) -> Self {
        Self::from(number as u64)
    }
}

type Arguments<'a> = [(&'static str, Argument<'a>)];

pub(super) struct Messages {
    language: Language,
    /// Sorted by key.
    patterns: Vec<(String, Pattern<String>)>,
}

impl Messages {
    pub(super) const fn new(language: Language) -> Self {
        Self {
            language,
            patterns: Vec::new(),
        }
    }

    /// Adds the messages of Fluent files, except those whose keys are there.
    pub(super) fn add(&mut self, files: &[&str]) {
        for file in files {
            // Skips what cannot be parsed. A test parses all files.
            let resource = parse_runtime((*file).to_owned());
            let resource = resource.unwrap_or_else(|(resource, _)| resource);
            for entry in resource.body {
                if let Entry::Message(message) = entry
                    && let Some(pattern) = message.value
                    && let Err(place) = self.place(&message.id.name)
                {
                    self.patterns.insert(place, (message.id.name, pattern));
                }
            }
        }
    }

    /// `None` if no message has this key.
    pub(super) fn fill(&self, key: &str, arguments: &Arguments<'_>) -> Option<String> {
        let (_, pattern) = self.patterns.get(self.place(key).ok()?)?;
        let mut text = String::new();
        self.write(pattern, arguments, &mut text);
        Some(text)
    }

    fn place(&self, key: &str) -> Result<usize, usize> {
        self.patterns
            .binary_search_by(|(known, _)| known.as_str().cmp(key))
    }

    fn write(&self, pattern: &Pattern<String>, arguments: &Arguments<'_>, text: &mut String) {
        for element in &pattern.elements {
            match element {
                PatternElement::TextElement { value } => text.push_str(value),
                PatternElement::Placeable {
                    expression: Expression::Inline(inline),
                } => match value(inline, arguments) {
                    Some(Argument::Text(value)) => text.push_str(&value),
                    Some(Argument::Number(value)) => {
                        text.push_str(&format::in_message(self.language, value));
                    }
                    None => {}
                },
                PatternElement::Placeable {
                    expression: Expression::Select { selector, variants },
                } => {
                    let value = value(selector, arguments);
                    if let Some(variant) = self.choose(variants, value.as_ref()) {
                        self.write(&variant.value, arguments, text);
                    }
                }
            }
        }
    }

    /// The first variant that fits the value, else the default one.
    fn choose<'v>(
        &self,
        variants: &'v [Variant<String>],
        value: Option<&Argument<'_>>,
    ) -> Option<&'v Variant<String>> {
        let fits = |variant: &&Variant<String>| match (&variant.key, value) {
            (VariantKey::Identifier { name }, Some(Argument::Text(text))) => name == text,
            (VariantKey::Identifier { name }, Some(Argument::Number(number))) => {
                name == self.language.plural_category(*number)
            }
            (VariantKey::NumberLiteral { value }, Some(Argument::Number(number))) => {
                *value == number.to_string()
            }
            _ => false,
        };
        let default = || variants.iter().find(|variant| variant.default);
        variants.iter().find(fits).or_else(default)
    }
}

fn value<'a>(
    expression: &'a InlineExpression<String>,
    arguments: &Arguments<'a>,
) -> Option<Argument<'a>> {
    match expression {
        InlineExpression::VariableReference { id } => {
            let (_, value) = arguments.iter().find(|(name, _)| *name == id.name)?;
            Some(value.clone())
        }
        InlineExpression::StringLiteral { value } => {
            Some(Argument::Text(unescape_unicode_to_string(value)))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::{Argument, Language, Messages};

    const FILE: &str = "\
tasks =
    { $count ->
        [0] No task
        [one] One task
       *[other] { $count } tasks
    } { \"\\u007B\" }done{ \"}\" }
answer =
    { $is ->
        [yes] Yes
       *[no] Not { $is }
    }
";

    #[test]
    fn an_argument_chooses_by_its_value_or_by_the_plural_of_the_language() {
        let fill = |language, key, name, value: Argument<'_>| {
            let mut messages = Messages::new(language);
            messages.add(&[FILE]);
            messages.fill(key, &[(name, value)])
        };
        for (language, count, expected) in [
            (Language::English, 0.0, "No task {done}"),
            (Language::English, 1.0, "One task {done}"),
            (Language::English, 1.5, "1.5 tasks {done}"),
            (Language::Chinese, 1.0, "1 tasks {done}"),
        ] {
            let text = fill(language, "tasks", "count", count.into());
            assert_eq!(text.unwrap(), expected);
        }
        for (is, expected) in [("yes", "Yes"), ("yet", "Not yet")] {
            let text = fill(Language::English, "answer", "is", is.into());
            assert_eq!(text.unwrap(), expected);
        }
        assert_eq!(fill(Language::English, "none", "is", "yes".into()), None);
    }
}
