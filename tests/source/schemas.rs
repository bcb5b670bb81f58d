//! The OpenAPI document keeps one schema for each name, and drops the others without a word.

use crate::layering::{read, rust_files};
use std::collections::BTreeSet;
use tests::workspace as root;

/// The name in the document of the type that `declaration` begins with, after its `ToSchema`.
fn schema_name(declaration: &str) -> Option<&str> {
    let mut words = declaration.split(|c: char| !c.is_alphanumeric() && c != '_');
    let mut words = words.by_ref().filter(|word| !word.is_empty());
    words.find(|word| ["as", "struct", "enum"].contains(word))?;
    words.next()
}

#[test]
fn no_two_types_have_the_same_name_in_the_api() {
    let mut names = BTreeSet::new();
    let folders = [
        "shared",
        "crates/guest-abi",
        "crates/server",
        "crates/storage-node",
        "coordinator",
    ];
    for file in folders.iter().flat_map(|it| rust_files(&root().join(it))) {
        let source = read(&file);
        for name in source.split("ToSchema)").skip(1).filter_map(schema_name) {
            let is_new = names.insert(name.to_owned());
            assert!(is_new, "{name} in {}", file.display());
        }
    }
    assert!(names.contains("StudyHelper") && names.contains("Helper"));
}
