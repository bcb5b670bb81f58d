//! Both languages have the same texts, and the code uses all of them and no others.

use super::{Language, Texts};
use crate::source_rules::{Source, sources};
use fluent_syntax::ast::{Entry, Expression, InlineExpression, Pattern, PatternElement};
use fluent_syntax::parser::parse;
use std::collections::{BTreeMap, BTreeSet};

/// Source files whose code is only in later parts of the module, by how their names begin.
const LATER: [&str; 29] = [
    "card.rs",
    "pages/project",
    "pages/stud",
    "components/study",
    "pages/admin",
    "pages/certificate",
    "pages/downloads",
    "pages/help",
    "pages/me",
    "pages/programs",
    "pages/team",
    "components/audience",
    "components/data",
    "components/days",
    "components/facts",
    "components/job",
    "components/ledger/",
    "components/selection_policy",
    "components/shared_outputs",
    "components/standing_job",
    "components/submit",
    "components/waiting",
    "pages/data",
    "pages/job",
    "pages/ledger",
    "pages/source",
    "pages/status",
    "pages/storage",
    "pages/submit",
];

/// Keys of a language, with the names of their arguments.
fn keys(language: Language) -> BTreeMap<String, BTreeSet<String>> {
    keys_in(
        language,
        language.files().iter().chain(language.later_files()),
    )
}

fn keys_in<'a>(
    language: Language,
    files: impl Iterator<Item = &'a &'a str>,
) -> BTreeMap<String, BTreeSet<String>> {
    let mut keys = BTreeMap::new();
    for file in files {
        let resource = parse(*file);
        let resource = resource.unwrap_or_else(|(_, errors)| panic!("{language:?}: {errors:?}"));
        for entry in &resource.body {
            let Entry::Message(message) = entry else {
                assert!(
                    matches!(
                        entry,
                        Entry::Comment(_) | Entry::GroupComment(_) | Entry::ResourceComment(_)
                    ),
                    "{language:?}: only messages and comments are used: {entry:?}"
                );
                continue;
            };
            let mut arguments = BTreeSet::new();
            let value = message.value.as_ref().expect("a message has a value");
            arguments_of(value, &mut arguments);
            // `Texts` gives this to every text.
            let names_operator = arguments.remove("who");
            let speaks_of_operator = value.elements.iter().any(|element| {
matches!(element, PatternElement::TextElement { value } if value.replace("operators", "").contains("operator"))
});
            assert!(
                names_operator || !speaks_of_operator,
                "{} must say who the operator is",
                message.id.name
            );

            let key = message.id.name.to_owned();
            let before = keys.insert(key.clone(), arguments);
            assert!(before.is_none(), "{language:?} has {key} twice");
        }
    }
    keys
}

fn arguments_of(pattern: &Pattern<&str>, found: &mut BTreeSet<String>) {
    for element in &pattern.elements {
        let PatternElement::Placeable { expression } = element else {
            continue;
        };
        let (Expression::Inline(inline)
        | Expression::Select {
            selector: inline, ..
        }) = expression;
        match inline {
            InlineExpression::VariableReference { id } => {
                found.insert(id.name.to_owned());
            }
            InlineExpression::StringLiteral { .. } => {}
            other => panic!("a sentence has arguments, choices between them, and no {other:?}"),
        }
        if let Expression::Select { variants, .. } = expression {
            for variant in variants {
                arguments_of(&variant.value, found);
            }
        }
    }
}

/// A call of `say` or `say_with` in the code.
struct TextCall {
    file: String,
    key: String,
    arguments: BTreeSet<String>,
}

fn text_calls() -> Vec<TextCall> {
    let mut calls = Vec::new();
    for Source { name, code } in sources() {
        for call in [".say(", ".say_with("] {
            for (at, _) in code.match_indices(call) {
                let inside = in_parentheses(&code[at + call.len()..]);
                let mut texts = inside.split('"');
                let before = texts.next().unwrap_or_default();
                assert!(
                    before.trim().is_empty(),
                    "{name}: {call}{inside} does not write out its key"
                );
                let key = texts.next().unwrap_or_default().to_owned();
                let arguments = inside.split("(\"").skip(1);
                let arguments =
                    arguments.filter_map(|rest| Some(rest.split_once("\",")?.0.to_owned()));
                calls.push(TextCall {
                    file: name.clone(),
                    key,
                    arguments: arguments.collect(),
                });
            }
        }
    }
    calls
}

/// The text up to the parenthesis that closes the one before `rest`.
fn in_parentheses(rest: &str) -> &str {
    let mut depth = 0;
    for (at, char) in rest.char_indices() {
        match char {
            '(' => depth += 1,
            ')' if depth == 0 => return &rest[..at],
            ')' => depth -= 1,
            _ => {}
        }
    }
    rest
}

#[test]
fn both_languages_have_the_same_keys_with_the_same_arguments() {
    let english = keys(Language::English);
    let chinese = keys(Language::Chinese);
    let all: BTreeSet<_> = english.keys().chain(chinese.keys()).collect();
    let different: Vec<_> = all
        .into_iter()
        .filter(|key| english.get(*key) != chinese.get(*key))
        .map(|key| (key, english.get(key), chinese.get(key)))
        .collect();
    assert!(different.is_empty(), "{different:#?}");
}

#[test]
fn every_key_in_the_code_exists_and_gets_its_arguments() {
    let keys = keys(Language::English);
    let calls = text_calls();
    assert!(calls.len() > 20, "found only {} calls", calls.len());
    for TextCall {
        file,
        key,
        arguments,
    } in calls
    {
        let expected = keys
            .get(&key)
            .unwrap_or_else(|| panic!("{file}: no text has the key {key:?}"));
        assert_eq!(&arguments, expected, "{file}: arguments of {key}");
    }
}

/// Other parts bring all texts, but the first one is shown before any of them is there.
#[test]
fn the_first_part_has_all_its_texts() {
    let keys = keys_in(Language::English, Language::English.files().iter());
    let is_first = |file: &str| {
        let is_later = LATER.iter().any(|begin| file.starts_with(begin));
        !is_later || file == "components/ledger/alarm.rs"
    };
    let lacking: Vec<_> = text_calls()
        .into_iter()
        .filter(|call| is_first(&call.file) && !keys.contains_key(&call.key))
        .map(|call| (call.file, call.key))
        .collect();
    assert!(lacking.is_empty(), "{lacking:#?}");
}

/// Commands for a terminal come from the code, as a whole.
#[test]
fn no_text_names_a_flag_of_the_command_line() {
    for language in [Language::English, Language::Chinese] {
        let files = language.files().iter().chain(language.later_files());
        for line in files.flat_map(|file| file.lines()) {
            let mut after_dashes = line.split("--").skip(1);
            let has_flag = after_dashes.any(|rest| rest.starts_with(char::is_lowercase));
            assert!(!has_flag, "{line}");
        }
    }
}

#[test]
fn no_sentence_is_left_over() {
    let used: BTreeSet<String> = text_calls().into_iter().map(|call| call.key).collect();
    let unused: Vec<_> = keys(Language::English)
        .into_keys()
        .filter(|key| !used.contains(key))
        .collect();
    assert!(unused.is_empty(), "{unused:#?}");
}

#[test]
fn a_sentence_is_said_with_its_number_and_plural() {
    let texts = Texts::whole(Language::English);
    let say = |failed: u32| texts.say_with("common-job-some-failed", [("failed", failed.into())]);
    assert_eq!(say(1), "Done, 1 task failed");
    assert_eq!(say(2), "Done, 2 tasks failed");
}
