//! Pyodide's lock file, which lists the wheels of a release with their hashes and dependencies.

use super::release::Release;
use super::requirement_list::normalise;
use super::sources::{Origin, Wheel};
use anyhow::Result;
use serde::Deserialize;
use std::collections::BTreeMap;

/// matplotlib for 3.12 lists this backend, which needs a browser's page.
const NEEDS_BROWSER: &str = "matplotlib-pyodide";

/// The fields are those of `Lockfile` in `pyodide.d.ts`.
#[derive(Debug, Deserialize)]
pub(super) struct Lock {
    /// By normalised names.
    packages: BTreeMap<String, Entry>,
}

#[derive(Debug, Deserialize)]
struct Entry {
    version: String,
    file_name: String,
    sha256: String,
    package_type: String,
    imports: Vec<String>,
    /// These names are not always normalised.
    depends: Vec<String>,
}

impl Lock {
    pub(super) fn wheel(&self, name: &str) -> Result<Option<Wheel>> {
        let Some(entry) = self.packages.get(name) else {
            return Ok(None);
        };
        Ok(Some(Wheel {
            name: name.to_owned(),
            version: entry.version.clone(),
            file_name: entry.file_name.clone(),
            sha256: entry.sha256.parse()?,
            is_library: entry.package_type == "shared_library",
            imports: entry.imports.clone(),
            origin: Origin::Makers,
        }))
    }

    /// The wheels of those names that it lists, and all that they depend on, sorted by name.
    pub(super) fn with_dependencies(&self, names: &[&str], release: Release) -> Result<Vec<Wheel>> {
        let mut open: Vec<String> = names.iter().copied().map(str::to_owned).collect();
        let mut found = BTreeMap::new();
        while let Some(name) = open.pop() {
            if found.contains_key(&name) || release.always_has(&name) || name == NEEDS_BROWSER {
                continue;
            }
            if let Some((entry, wheel)) = self.packages.get(&name).zip(self.wheel(&name)?) {
                open.extend(entry.depends.iter().map(|name| normalise(name)));
                found.insert(name, wheel);
            }
        }
        Ok(found.into_values().collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_wheel_brings_its_libraries_and_dependencies_but_nothing_for_browsers() {
        let entry = |kind: &str, depends: &[&str]| {
            json!({ "version": "1", "file_name": "a", "sha256": "0".repeat(64),
                "package_type": kind, "imports": [], "depends": depends })
        };
        let lock = json!({ "packages": {
            "plots": entry("package", &["Lazy_Loader", "blas", "sqlite3", "matplotlib-pyodide"]),
            "lazy-loader": entry("package", &["plots"]),
            "blas": entry("shared_library", &[]),
            "sqlite3": entry("cpython_module", &[]),
            "matplotlib-pyodide": entry("package", &[]),
            "unused": entry("package", &[]),
        }});
        let lock: Lock = serde_json::from_value(lock).unwrap();
        let wheels = lock.with_dependencies(&["plots", "unknown"], Release::Python312);
        let wheels = wheels.unwrap();
        let found = wheels.iter().map(|one| (one.name.as_str(), one.is_library));
        assert!(found.eq([("blas", true), ("lazy-loader", false), ("plots", false)]));
    }
}
