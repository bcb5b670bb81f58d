//! Licences of what the packages contain by others. MIT, BSD and Apache-2.0 demand their texts.

mod toolchain;

use super::output;
use crate::cargo::{Metadata, workspace};
use crate::cross::System;
use crate::{javascript, programs, web};
use anyhow::{Context as _, Result};
use serde::Deserialize;
use spdx::{Expression, Licensee, ParseMode};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// How the names of files with licences and notices begin, in lower case.
const BEGINNINGS: [&str; 6] = [
    "license",
    "licence",
    "unlicense",
    "copying",
    "copyright",
    "notice",
];
/// Endings of other files whose names begin so.
const OTHER_ENDINGS: [&str; 6] = ["rs", "toml", "json", "html", "js", "py"];
/// Licences whose text the project has itself.
const OWN_TEXTS: [(&str, &str); 2] = [("Apache-2.0", "LICENSE-APACHE"), ("MIT", "LICENSE-MIT")];

/// What `cargo metadata` prints for one target.
#[derive(Debug, Deserialize)]
struct Graph {
    packages: Vec<Package>,
    resolve: Resolve,
}

#[derive(Debug, Deserialize)]
struct Package {
    id: String,
    name: String,
    version: String,
    license: Option<String>,
    repository: Option<String>,
    manifest_path: PathBuf,
    /// `None` for the project's own packages.
    source: Option<String>,
}

#[derive(Debug, Deserialize)]
struct Resolve {
    nodes: Vec<Node>,
}

#[derive(Debug, Deserialize)]
struct Node {
    /// Id of a package.
    id: String,
    deps: Vec<Dependency>,
}

#[derive(Debug, Deserialize)]
struct Dependency {
    /// Id of the package that is needed.
    pkg: String,
    dep_kinds: Vec<Purpose>,
}

#[derive(Debug, Deserialize)]
struct Purpose {
    /// `dev` for tests, `build` for build scripts, and `None` for the package itself.
    kind: Option<String>,
}

/// What is listed of one part of the packages.
#[derive(Debug)]
struct Notice {
    /// Its name and version.
    name: String,
    license: String,
    origin: String,
    /// The licences and notices that come with it.
    texts: BTreeSet<String>,
}

/// Writes the licences of all that is compiled into the binary, the pages and the built-in programs
/// to `file` in `folder`. `system` is that of the binary, unless it is for this machine.
/// Needs a network while packages are missing.
pub(super) fn write(folder: &Path, file: &str, system: Option<System>) -> Result<()> {
    let rustc = output(Command::new("rustc").arg("--version").arg("--verbose"))?;
    let value = |name: &str| {
        let value = rustc.lines().find_map(|line| line.strip_prefix(name));
        value.with_context(|| format!("rustc does not print {name}"))
    };
    let (host, release) = (value("host: ")?, value("release: ")?);
    let parts: [(&[&str], &str, &[&str]); 4] = [
        (&[], programs::TARGET, &[programs::WORKSPACE]),
        (&[], programs::TARGET, &[javascript::WORKSPACE]),
        (
            &["manyhands"],
            system.map_or(host, |system| system.triple()),
            &[],
        ),
        (&["web-ui", "browser-worker"], web::TARGET, &[]),
    ];
    let mut contained = BTreeMap::new();
    for (roots, target, flags) in parts {
        let graph: Graph = Metadata::for_target(target, flags)?.parse()?;
        let packages = graph.contained_in(roots);
        contained.extend(packages.map(|one| ((one.name.clone(), one.version.clone()), one)));
    }
    let mut notices = Vec::new();
    for package in contained.values() {
        notices.push(Notice::of_package(package)?);
    }
    let sysroot = output(Command::new("rustc").args(["--print", "sysroot"]))?;
    let documents = Path::new(sysroot.trim()).join("share/doc/rust");
    notices.extend(toolchain::notices(&documents, release)?);
    toolchain::copy_library_list(&documents, folder)?;
    let file = folder.join(file);
    let written = fs::write(&file, compose(notices)?);
    written.with_context(|| format!("cannot write {}", file.display()))
}

impl Notice {
    fn of_package(package: &Package) -> Result<Self> {
        let license = package.license.as_deref().unwrap_or("no licence named");
        let repository = package.repository.as_deref().unwrap_or("no repository");
        Ok(Self {
            name: format!("{} {}", package.name, package.version),
            license: license.to_owned(),
            origin: repository.to_owned(),
            texts: own_texts(package)?,
        })
    }
}

impl Graph {
    /// The packages by others that are compiled into these packages of the workspace, or into all
    /// of them if `roots` is empty. That includes macros, as they write code.
    fn contained_in(self, roots: &[&str]) -> impl Iterator<Item = Package> {
        let nodes = self.resolve.nodes.iter().map(|node| (&node.id, &node.deps));
        let nodes: BTreeMap<&String, &Vec<Dependency>> = nodes.collect();
        let is_root = |package: &&Package| {
            let is_named = roots.is_empty() || roots.contains(&package.name.as_str());
            package.source.is_none() && is_named
        };
        let roots = self.packages.iter().filter(is_root);
        let mut open: Vec<&String> = roots.map(|package| &package.id).collect();
        let mut found = BTreeSet::new();
        while let Some(id) = open.pop() {
            if !found.insert(id.clone()) {
                continue;
            }
            let needed = nodes.get(id).into_iter().flat_map(|deps| deps.iter());
            let is_compiled_in = |one: &&Dependency| {
                let mut purposes = one.dep_kinds.iter();
                purposes.any(|purpose| purpose.kind.is_none())
            };
            open.extend(needed.filter(is_compiled_in).map(|one| &one.pkg));
        }
        let packages = self.packages.into_iter();
        packages.filter(move |package| package.source.is_some() && found.contains(&package.id))
    }
}

/// The list of packages, then each text once with the packages that have it.
fn compose(notices: Vec<Notice>) -> Result<String> {
    let mut lines = vec![
        "Manyhands contains these packages by others. Their licences follow the list.".to_owned(),
        String::new(),
    ];
    let mut texts: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for notice in notices {
        let Notice {
            name,
            license,
            origin,
            texts: mut own,
        } = notice;
        let mut remark = "";
        if own.is_empty() {
            remark = " (no licence text in the package)";
            own.extend(standard_text(&license)?);
        }
        lines.push(format!("{name}: {license}, {origin}{remark}"));
        for text in own {
            texts.entry(text).or_default().push(name.clone());
        }
    }
    let mut texts: Vec<(String, Vec<String>)> = texts.into_iter().collect();
    texts.sort_by(|(_, one), (_, other)| one.cmp(other));
    for (text, names) in texts {
        let names: Vec<String> = names.chunks(4).map(|some| some.join(", ")).collect();
        lines.extend([String::new(), "-".repeat(80), names.join(",\n")]);
        lines.extend([String::new(), text]);
    }
    lines.push(String::new());
    Ok(lines.join("\n"))
}

/// The texts of all licences and notices in the package's folder.
fn own_texts(package: &Package) -> Result<BTreeSet<String>> {
    let folder = package.manifest_path.parent();
    let mut open = vec![folder.context("a package has no folder")?.to_owned()];
    let mut texts = BTreeSet::new();
    while let Some(folder) = open.pop() {
        let cannot = || format!("cannot read {}", folder.display());
        for entry in fs::read_dir(&folder).with_context(cannot)? {
            let entry = entry.with_context(cannot)?;
            if entry.file_type().with_context(cannot)?.is_dir() {
                open.push(entry.path());
            } else if is_notice(&entry.file_name().to_string_lossy()) {
                let text = fs::read(entry.path()).with_context(cannot)?;
                texts.insert(tidy(&String::from_utf8_lossy(&text)));
            }
        }
    }
    Ok(texts)
}

fn is_notice(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    let ending = name.rsplit_once('.').map_or("", |(_, ending)| ending);
    let mut beginnings = BEGINNINGS.iter();
    beginnings.any(|beginning| name.starts_with(beginning)) && !OTHER_ENDINGS.contains(&ending)
}

/// The same text for copies that differ only in white space at the ends of lines.
fn tidy(text: &str) -> String {
    let lines: Vec<&str> = text.lines().map(str::trim_end).collect();
    lines.join("\n").trim_matches('\n').to_owned()
}

/// The text of one licence that `license` offers, if the project has it.
fn standard_text(license: &str) -> Result<Option<String>> {
    let Ok(offered) = Expression::parse_mode(license, ParseMode::LAX) else {
        return Ok(None);
    };
    for (name, file) in OWN_TEXTS {
        let licensee = Licensee::parse(name).with_context(|| format!("no licence: {name}"))?;
        if offered.evaluate(|requirement| licensee.satisfies(requirement)) {
            let text = fs::read_to_string(workspace().join(file));
            let text = text.with_context(|| format!("cannot read {file}"))?;
            // The project's own copyright does not cover the package.
            let lines = text.lines().filter(|line| !line.starts_with("Copyright"));
            return Ok(Some(tidy(&lines.collect::<Vec<_>>().join("\n"))));
        }
    }
    Ok(None)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn package(name: &str, license: &str, folder: &Path) -> Package {
        Package {
            id: name.into(),
            name: name.into(),
            version: "1.0.0".into(),
            license: Some(license.into()),
            repository: Some(format!("https://example.org/{name}")),
            manifest_path: folder.join(name).join("Cargo.toml"),
            source: Some("elsewhere".into()),
        }
    }

    #[test]
    fn what_tests_and_build_scripts_need_is_not_contained() {
        let node = |id: &str, deps: &[(&str, Option<&str>)]| {
            let deps = deps.iter().map(|(pkg, kind)| {
                let purpose = json!({ "kind": kind, "target": null });
                json!({ "name": pkg, "pkg": pkg, "dep_kinds": [purpose] })
            });
            json!({ "id": id, "deps": deps.collect::<Vec<_>>() })
        };
        let package = |name: &str, source: Option<&str>| {
            let version = "1.0.0";
            json!({ "id": name, "name": name, "version": version, "license": "MIT",
                "repository": null, "manifest_path": "/Cargo.toml", "source": source })
        };
        let far = Some("elsewhere");
        let graph = json!({
            "packages": [package("ours", None), package("tool", None), package("a", far),
                package("b", far), package("c", far), package("d", far), package("e", far)],
            "resolve": { "nodes": [
                node("ours", &[("a", None), ("c", Some("dev")), ("d", Some("build"))]),
                node("tool", &[("e", None)]),
                node("a", &[("b", None)]),
            ] },
        });
        let names = |roots: &[&str]| -> Vec<String> {
            let graph: Graph = serde_json::from_value(graph.clone()).unwrap();
            graph.contained_in(roots).map(|one| one.name).collect()
        };
        assert_eq!(names(&["ours"]), ["a", "b"]);
        assert_eq!(names(&[]), ["a", "b", "e"]);
    }

    #[test]
    fn a_text_stands_once_with_all_packages_that_have_it() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().join("notices");
        for (file, text) in [
            ("a/LICENSE", "The words of a and b.  \r\n"),
            ("b/third_party/COPYING.txt", "The words of a and b.\n"),
            ("b/src/license.rs", "no notice"),
            ("c/README.md", "no notice"),
            ("d/README.md", "no notice"),
        ] {
            let file = folder.join(file);
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(file, text).unwrap();
        }
        let packages = [("a", "ISC"), ("b", "ISC"), ("c", "MIT"), ("d", "Zlib")];
        let packages = packages.map(|(name, license)| package(name, license, &folder));
        let notices = packages.map(|package| Notice::of_package(&package).unwrap());
        let text = compose(notices.into()).unwrap();
        assert!(text.contains("\na 1.0.0: ISC, https://example.org/a\n"));
        assert!(text.contains("\na 1.0.0, b 1.0.0\n\nThe words of a and b.\n"));
        assert_eq!(text.matches("The words").count(), 1);
        assert!(text.contains("\nc 1.0.0\n\nMIT License\n"));
        assert!(text.contains("/d (no licence text in the package)\n"));
        for other in ["no notice", "The Manyhands authors"] {
            assert!(!text.contains(other), "{other}");
        }
    }
}
