//! Tells Python from JavaScript by the first line that only one of them would have. Strings and
//! comments of several lines show their language where they begin, so their content is not read.

use super::FunctionLanguage;

impl FunctionLanguage {
    /// `None` if the code could be in either language.
    pub(crate) fn of_code(code: &str) -> Option<Self> {
        code.lines().find_map(|line| of_line(line.trim()))
    }
}

fn of_line(line: &str) -> Option<FunctionLanguage> {
    // People also write the other language's comments by mistake.
    if line.starts_with('#') || line.starts_with("//") {
        return None;
    }

    // Only what comes before the line's first string or comment is surely code.
    let end = line.find(['"', '\'', '`', '#', '/']).unwrap_or(line.len());
    let (code, rest) = line.split_at(end);
    if is_python(code, rest) {
        Some(FunctionLanguage::Python)
    } else if is_javascript(code, rest) {
        Some(FunctionLanguage::JavaScript)
    } else {
        None
    }
}

fn is_python(code: &str, rest: &str) -> bool {
    let has_string = rest.starts_with(['"', '\'']);
    let is_import = (begins_statement(code, "import") && !has_string && !code.contains(['{', '*']))
        || (code.starts_with("from ") && code.contains(" import "));
    let is_block = ["class", "if", "for", "while", "with"]
        .iter()
        .any(|keyword| begins_statement(code, keyword));
    let after_assignment = code.rsplit("= ").next().unwrap_or(code);

    is_import
        || begins_statement(code, "def")
        || code.starts_with("async def ")
        || code.starts_with("try:")
        || (is_block && code.trim_end().ends_with(':'))
        || (after_assignment.starts_with("lambda") && after_assignment.contains(':'))
        || rest.starts_with("\"\"\"")
        || rest.starts_with("'''")
}

fn is_javascript(code: &str, rest: &str) -> bool {
    let keywords = ["function", "const", "let", "var", "export"];
    keywords
        .iter()
        .any(|keyword| begins_statement(code, keyword))
        || [
            "import ",
            "import{",
            "async function",
            "module.exports",
            "exports.",
        ]
        .iter()
        .any(|beginning| code.starts_with(beginning))
        || code.contains("=>")
        || code.contains("===")
        || code.trim_end().ends_with(") {")
        || rest.contains("use strict")
        || rest.starts_with("/*")
        || rest.starts_with('`')
}

/// The other language may use the keyword as a name, as in `var = 3`.
fn begins_statement(code: &str, keyword: &str) -> bool {
    let after = code
        .strip_prefix(keyword)
        .and_then(|after| after.strip_prefix(' '));
    after.is_some_and(|after| !after.trim_start().starts_with(['=', '+', '-', '*']))
}

#[cfg(test)]
mod tests {
    use super::FunctionLanguage::{self, JavaScript, Python};

    #[test]
    fn short_functions_are_recognised_even_with_words_of_the_other_language() {
        for (code, language) in [
            ("line => line.length", Some(JavaScript)),
            ("lambda line: len(line)", Some(Python)),
            ("import { a } from './a.js'", Some(JavaScript)),
            ("import a from \"a\"", Some(JavaScript)),
            ("import numpy as np  # it's fast", Some(Python)),
            ("var = 3\ndef map_value(n): return n * var", Some(Python)),
            (
                "lambda = 2\nconst mapValue = (n) => n * lambda",
                Some(JavaScript),
            ),
            ("ARROW = '=>'\nmap_value = lambda n: ARROW", Some(Python)),
            ("'''\nconst a = 1;\n'''", Some(Python)),
            ("/*\ndef f(n):\n*/", Some(JavaScript)),
            ("# squares\nfunction mapValue(n) {", Some(JavaScript)),
            ("// def f(n):\nn = 3", None),
            ("", None),
        ] {
            assert_eq!(FunctionLanguage::of_code(code), language, "{code}");
        }
    }
}
