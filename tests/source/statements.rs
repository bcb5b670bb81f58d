//! The servers' SQL names the variants of enums instead of their numbers.

use crate::layering::{read, rust_files};
use tests::workspace as root;

/// Columns that hold the number of a variant.
const COLUMNS: [&str; 13] = [
    "end_reason",
    "files",
    "finished",
    "gone",
    "kind",
    "paused",
    "problem",
    "ranked",
    "referenced",
    "role",
    "shown",
    "state",
    "status",
];
const OPERATORS: [&str; 9] = ["=", "<>", "<", "<=", ">", ">=", "IN", "BETWEEN", "WHEN"];

fn has_bare_number(line: &str) -> bool {
    let words: Vec<&str> = line
        .split([' ', '(', '.', '"'])
        .filter(|word| !word.is_empty())
        .collect();
    words.windows(3).any(|words| {
        matches!(words, [column, operator, value] if COLUMNS.contains(column)
            && OPERATORS.contains(operator)
            && value.starts_with(|first: char| first.is_ascii_digit()))
    })
}

#[test]
fn no_statement_of_the_store_compares_an_enum_with_a_bare_number() {
    assert!(has_bare_number("WHERE q.kind IN (1, 2)"));

    let folders = ["coordinator/src/store", "crates/storage-node/src/db"];
    for file in folders
        .iter()
        .flat_map(|folder| rust_files(&root().join(folder)))
    {
        let source = read(&file);
        let code = source.split("#[cfg(test)]").next().unwrap_or_default();
        let found: Vec<&str> = code.lines().filter(|line| has_bare_number(line)).collect();
        assert!(found.is_empty(), "{}: {found:?}", file.display());
    }
}
