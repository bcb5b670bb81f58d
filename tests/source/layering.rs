//! Imports go one way (DESIGN.md section 4).

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use tests::workspace as root;

/// Which of our crates each crate may depend on. Nothing depends on `bench` or `xtask`.
const CRATES: &[(&str, &[&str])] = &[
    ("guest-abi", &[]),
    ("linker", &["guest-abi"]),
    ("shared", &["guest-abi"]),
    ("submitter-core", &["shared"]),
    // Only its tests use `submitter-core`.
    ("private-sums", &["submitter-core", "shared"]),
    ("page-protocol", &["submitter-core", "shared"]),
    // Never the scheduler: logs must outlive its types.
    ("event-log", &["shared"]),
    ("scheduler", &["event-log", "shared"]),
    ("platform", &["shared"]),
    ("server", &["platform", "shared"]),
    ("bundle", &["server", "shared", "guest-abi"]),
    ("guest-runner", &["submitter-core", "platform", "shared"]),
    ("volunteer", &["guest-runner", "platform", "shared"]),
    (
        "submitter",
        &[
            "submitter-core",
            "private-sums",
            "guest-runner",
            "platform",
            "shared",
        ],
    ),
    (
        "storage-node",
        &["private-sums", "server", "platform", "shared"],
    ),
    ("terminal", &["platform", "shared"]),
    (
        "c-toolchain",
        &["terminal", "guest-runner", "platform", "shared"],
    ),
    (
        "python-build",
        &[
            "linker",
            "submitter",
            "terminal",
            "guest-runner",
            "platform",
            "shared",
        ],
    ),
    // Nothing that serves runs guests: the submitter's side computes the final result.
    (
        "coordinator",
        &[
            "scheduler",
            "event-log",
            "private-sums",
            "storage-node",
            "server",
            "platform",
            "shared",
        ],
    ),
    (
        "manyhands",
        &[
            "private-sums",
            "coordinator",
            "event-log",
            "storage-node",
            "submitter",
            "submitter-core",
            "volunteer",
            "guest-runner",
            "bundle",
            "python-build",
            "c-toolchain",
            "terminal",
            "server",
            "platform",
            "shared",
            "tests",
        ],
    ),
    (
        "browser-worker",
        &[
            "page-protocol",
            "private-sums",
            "submitter",
            "submitter-core",
            "shared",
        ],
    ),
    ("web-ui", &["page-protocol", "submitter-core", "shared"]),
    // What the end-to-end tests share. They are tests of the package `manyhands`.
    (
        "tests",
        &[
            "coordinator",
            "storage-node",
            "guest-runner",
            "server",
            "platform",
            "browser-worker",
            "shared",
        ],
    ),
    (
        "bench",
        &[
            "private-sums",
            "tests",
            "coordinator",
            "storage-node",
            "guest-runner",
            "submitter",
            "submitter-core",
            "platform",
            "browser-worker",
            "shared",
        ],
    ),
    ("xtask", &[]),
];

/// Which modules of the coordinator each of its modules may import, from the bottom up. A new
/// module gets its line here.
const MODULES: &[(&str, &[&str])] = &[
    ("referee", &[]),
    ("store", &[]),
    ("space", &["store"]),
    // Copies a data directory while that is in use.
    ("backup", &["space", "store"]),
    ("sealer", &["store"]),
    ("hub", &["referee", "store"]),
    ("background", &["hub", "sealer", "space", "store"]),
    ("standing_jobs", &["background", "store"]),
    (
        "http",
        &[
            "background",
            "backup",
            "hub",
            "sealer",
            "space",
            "standing_jobs",
            "store",
        ],
    ),
    (
        "app",
        &["backup", "http", "hub", "sealer", "space", "store"],
    ),
];

pub(crate) fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// All files of Rust below `folder`, without build output.
pub(crate) fn rust_files(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    let entries =
        fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    for entry in entries {
        let path = entry.expect("a readable folder").path();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if path.is_dir() && name != "target" && !name.starts_with('.') {
            files.extend(rust_files(&path));
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            files.push(path);
        }
    }
    files.sort();
    files
}

/// The folder of a crate, from the workspace.
fn folder_of(name: &str) -> String {
    let is_at_top = root().join(name).join("Cargo.toml").is_file();
    format!("{}{name}", if is_at_top { "" } else { "crates/" })
}

/// The manifest of a crate, or of the workspace for an empty name.
fn manifest(name: &str) -> toml::Table {
    let file = root().join(folder_of(name)).join("Cargo.toml");
    read(&file).parse().expect("a manifest is TOML")
}

/// The members of the workspace and those of them that each depends on, in whatever way.
fn crates() -> BTreeMap<String, BTreeSet<String>> {
    let workspace = manifest("");
    let members = workspace["workspace"]["members"].as_array();
    let members = members.expect("a list of members").iter();
    // Each lies in a folder of its name.
    let members = members.map(|member| member.as_str().expect("a folder").to_owned());
    let mut members: BTreeSet<String> = members.filter(|name| name != "crates/*").collect();
    let libraries = fs::read_dir(root().join("crates")).expect("a readable folder");
    let libraries = libraries.flatten().filter(|entry| entry.path().is_dir());
    members.extend(libraries.map(|entry| entry.file_name().display().to_string()));
    let of = |member: &String| {
        let manifest = manifest(member);
        assert_eq!(manifest["package"]["name"].as_str(), Some(member.as_str()));
        let mut names = BTreeSet::new();
        collect_dependencies(&manifest, &mut names);
        &names & &members
    };
    let crates = members.iter().map(|member| (member.clone(), of(member)));
    crates.collect()
}

/// Dependencies, those of tests and of build scripts, and all of these for one platform.
fn collect_dependencies(table: &toml::Table, names: &mut BTreeSet<String>) {
    for (key, value) in table {
        let Some(inner) = value.as_table() else {
            continue;
        };
        if key.ends_with("dependencies") {
            names.extend(inner.keys().cloned());
        } else {
            collect_dependencies(inner, names);
        }
    }
}

fn allowed(table: &[(&str, &[&str])], name: &str) -> Option<BTreeSet<String>> {
    let (_, names) = table.iter().find(|(known, _)| *known == name)?;
    Some(names.iter().map(|name| (*name).to_owned()).collect())
}

#[test]
fn crates_depend_on_each_other_one_way() {
    let crates = crates();
    assert!(crates.contains_key("shared") && crates.contains_key("coordinator"));
    for (name, dependencies) in crates {
        let allowed = allowed(CRATES, &name).unwrap_or_else(|| panic!("{name} is not in CRATES"));
        let forbidden: Vec<_> = dependencies.difference(&allowed).collect();
        assert!(
            forbidden.is_empty(),
            "{name} must not depend on {forbidden:?}"
        );
    }
}

/// Otherwise editing a stylesheet or a guide recompiles a server. `manyhands` passes them in.
#[test]
fn no_server_crate_embeds_pages_or_guides() {
    let crates = crates();
    for name in ["server", "storage-node", "coordinator"] {
        assert!(!crates[name].contains("bundle"), "{name}");
        for file in rust_files(&root().join(folder_of(name))) {
            let code = without_comments(&read(&file));
            for folder in ["../docs", "../web-ui", "/bundle/"] {
                assert!(!code.contains(folder), "{} uses {folder}", file.display());
            }
        }
    }
}

/// Otherwise editing a page's message recompiles a server.
#[test]
fn no_server_crate_depends_on_the_messages_of_pages() {
    let crates = crates();
    // The binary contains all servers. `tests` is only a dependency of its tests.
    let mut open = vec!["manyhands"];
    while let Some(name) = open.pop() {
        assert!(!crates[name].contains("page-protocol"), "{name}");
        let below = crates[name].iter().map(String::as_str);
        open.extend(below.filter(|name| *name != "tests"));
    }
}

/// Otherwise `cargo install` keeps old pages after an update.
#[test]
fn a_release_is_built_again_when_a_crate_of_the_pages_has_changed() {
    let script = read(&root().join("crates/bundle/build.rs"));
    let members = crates();
    let mut open = vec!["browser-worker".to_owned(), "web-ui".to_owned()];
    while let Some(name) = open.pop() {
        let line = format!("\n    \"{}\",\n", folder_of(&name));
        assert!(
            script.contains(&line),
            "SOURCES in crates/bundle/build.rs lacks {name}"
        );
        // Those of native programs alone stand in another table.
        let dependencies = manifest(&name)["dependencies"].as_table().cloned();
        let names = dependencies
            .expect("a table")
            .into_iter()
            .map(|(name, _)| name);
        open.extend(names.filter(|name| members.contains_key(name)));
    }
}

/// The source without line comments, which may name what they like.
fn without_comments(source: &str) -> String {
    let lines = source
        .lines()
        .map(|line| line.split("//").next().unwrap_or_default());
    lines.collect::<Vec<_>>().join("\n")
}

/// The first names of the paths that `text`, which follows `crate::` or `super::`, begins with: one
/// name, or those of a group in braces.
fn first_names(text: &str) -> Vec<String> {
    let name_of = |text: &str| -> String {
        let text = text.trim_start();
        text.chars()
            .take_while(|char| char.is_alphanumeric() || *char == '_')
            .collect()
    };
    let Some(group) = text.strip_prefix('{') else {
        return vec![name_of(text)];
    };
    let mut depth = 0;
    let mut names = vec![name_of(group)];
    for (at, char) in group.char_indices() {
        match char {
            '{' => depth += 1,
            '}' if depth == 0 => break,
            '}' => depth -= 1,
            ',' if depth == 0 => names.push(name_of(group.get(at + 1..).unwrap_or_default())),
            _ => {}
        }
    }
    names
}

/// The top-level modules of its crate that a source names by `crate::…`, or by `super::…` from
/// `depth` modules below the crate's root.
fn imported_modules(source: &str, depth: usize) -> BTreeSet<String> {
    let code = without_comments(source);
    let mut names = BTreeSet::new();
    for (at, _) in code.match_indices("crate::") {
        names.extend(first_names(
            code.get(at + "crate::".len()..).unwrap_or_default(),
        ));
    }
    let climb = "super::".repeat(depth);
    for (at, _) in code.match_indices(&climb) {
        let mut rest = code.get(at + climb.len()..).unwrap_or_default();
        while let Some(higher) = rest.strip_prefix("super::") {
            rest = higher;
        }
        names.extend(first_names(rest));
    }
    names
}

#[test]
fn imports_are_found_in_groups_and_through_super() {
    let source =
        "use crate::{clock::{Clock, now}, store::Store};\n// crate::hub\ncrate::http::serve()";
    let found = imported_modules(source, 1);
    assert_eq!(
        found.into_iter().collect::<Vec<_>>(),
        ["clock", "http", "store"]
    );
    let found = imported_modules("use super::super::app::App; use super::part;", 2);
    assert_eq!(found.into_iter().collect::<Vec<_>>(), ["app"]);
}

#[test]
fn modules_of_the_coordinator_import_each_other_one_way() {
    let source = root().join("coordinator/src");
    let files: Vec<(PathBuf, PathBuf, String)> = rust_files(&source)
        .into_iter()
        .map(|file| {
            let inside = file.strip_prefix(&source).expect("below the source folder");
            let inside = inside.with_extension("");
            let module = inside
                .iter()
                .next()
                .expect("a file name")
                .to_string_lossy()
                .into_owned();
            (file, inside, module)
        })
        .filter(|(_, _, module)| !["lib", "main"].contains(&module.as_str()))
        .collect();
    let modules: BTreeSet<String> = files.iter().map(|(_, _, module)| module.clone()).collect();
    let mut wrong = BTreeSet::new();
    for (file, inside, module) in &files {
        let Some(allowed) = allowed(MODULES, module) else {
            wrong.insert(format!("module {module} is not in MODULES"));
            continue;
        };
        for import in imported_modules(&read(file), inside.iter().count()) {
            // Macros and constants of the crate's root are no modules.
            let is_module = modules.contains(&import);
            if is_module && import != *module && !allowed.contains(&import) {
                wrong.insert(format!("{} must not import {import}", inside.display()));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// The source up to its tests: in a file they stand last.
fn without_tests(source: &str) -> &str {
    source
        .split("#[cfg(test)]\nmod tests {")
        .next()
        .unwrap_or_default()
}

#[test]
fn the_program_removes_no_folder_with_all_that_is_in_it() {
    let native = [
        "terminal",
        "c-toolchain",
        "python-build",
        "platform",
        "server",
        "storage-node",
        "guest-runner",
        "volunteer",
        "submitter",
        "coordinator",
        "manyhands",
    ];
    let is_test = |file: &Path| {
        let mut parts = file.iter();
        parts.any(|part| part == "tests" || part == "tests.rs" || part == "fixture.rs")
    };
    let mut wrong = Vec::new();
    for name in native {
        let source = root().join(folder_of(name)).join("src");
        for file in rust_files(&source) {
            let inside = file.strip_prefix(&source).expect("below the source folder");
            if is_test(inside) {
                continue;
            }
            if without_comments(without_tests(&read(&file))).contains("remove_dir_all") {
                wrong.push(file.display().to_string());
            }
        }
    }
    assert!(
        wrong.is_empty(),
        "files of others would go too; remove what was made, by name: {wrong:?}"
    );
}

#[test]
fn the_tables_go_one_way() {
    for table in [CRATES, MODULES] {
        for (name, _) in table {
            let mut below = BTreeSet::new();
            let mut open = vec![(*name).to_owned()];
            while let Some(next) = open.pop() {
                for lower in allowed(table, &next).unwrap_or_default() {
                    assert_ne!(lower, *name, "{name} would import itself");
                    if below.insert(lower.clone()) {
                        open.push(lower);
                    }
                }
            }
        }
    }
}

#[test]
fn the_only_layout_of_modules_is_a_file_and_a_folder_of_its_name() {
    let files = rust_files(root());
    let mods: Vec<_> = files
        .iter()
        .filter(|file| file.ends_with("mod.rs"))
        .collect();
    assert!(mods.is_empty(), "name.rs plus name/ instead of {mods:?}");
}
