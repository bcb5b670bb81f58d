//! Built-in programs have all that CONTRIBUTING.md lists for them.

use crate::layering::read;
use std::path::Path;
use tests::workspace as root;

/// What a program lacks, in words.
fn missing_of(name: &str) -> Vec<String> {
    let has = |path: &str| root().join(path).is_file();
    let mut missing = Vec::new();
    let test = format!("tests/end_to_end/programs/{}.rs", name.replace('-', "_"));
    if !has(&test) {
        missing.push(test);
    }
    let picture = format!("web-ui/static/art/{name}.svg");
    if !has(&picture) && !has(&picture.replace(".svg", ".webp")) {
        missing.push(picture);
    }
    let page = "docs/programs/built-in.md";
    if !read(&root().join(page)).contains(&format!("\n| `{name}` |")) {
        missing.push(format!("a row for {name} in {page}"));
    }
    missing
}

/// Whether a folder has a program that the binary carries.
fn is_built_in(folder: &Path) -> bool {
    let files = ["Cargo.toml", "manifest.json"];
    files.iter().all(|file| folder.join(file).is_file())
}

#[test]
fn every_built_in_program_has_a_test_a_picture_and_a_row_in_the_documents() {
    let folders = std::fs::read_dir(root().join("programs")).expect("a readable folder");
    let folders = folders.map(|folder| folder.expect("a readable folder").path());
    let programs: Vec<_> = folders.filter(|folder| is_built_in(folder)).collect();
    assert!(programs.len() > 5, "found only {programs:?}");
    let names = programs
        .iter()
        .filter_map(|folder| folder.file_name()?.to_str());
    let missing: Vec<String> = names.flat_map(missing_of).collect();
    assert!(missing.is_empty(), "missing: {missing:#?}");
}
