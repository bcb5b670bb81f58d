//! Modules that stay outside a bundle, because the program loads them: those of Node.js that are
//! not installed, and WebAssembly. They are taken from the errors of esbuild, so that whatever it
//! can resolve is bundled.

use super::assets::imported_by_wasm;
use super::modules::PACKAGES;
use std::collections::BTreeSet;
use std::path::Path;

/// The messages of esbuild 0.28 have these words around the name of the module.
const NODE_MODULE: (&str, &str) = (
    "The package \"",
    "\" wasn't found on the file system but is built into node",
);
const WASM_MODULE: &str = "No loader is configured for \".wasm\" files: ";

#[derive(Debug, Default)]
pub(super) struct Externals {
    /// Of Node.js, as their importers write them.
    node: BTreeSet<String>,
    /// Installed packages that stand in for `node:NAME`.
    installed: BTreeSet<String>,
    /// Paths from the function's folder.
    pub(super) files: BTreeSet<String>,
}

impl Externals {
    pub(super) fn flags(&self) -> Vec<String> {
        // The program has its own `fs`, even if a package says that browsers get an empty one.
        let names = ["fs", "node:fs"].into_iter();
        let names = names.chain(self.node.iter().map(String::as_str));
        let node = names.map(|name| format!("--external:{name}"));
        let alias = |name| format!("--alias:node:{name}={name}");
        let file = |name| format!("--external:./{name}");
        node.chain(self.installed.iter().map(alias))
            .chain(self.files.iter().map(file))
            .collect()
    }

    /// Adds what esbuild has missed for the function in `folder`.
    pub(super) fn add_missed(&mut self, folder: &Path, errors: &str) {
        let (before, after) = NODE_MODULE;
        for line in errors.lines() {
            if let Some((_, name)) = line.split_once(WASM_MODULE) {
                // It must get the same instance of its glue as the bundle does.
                self.files.extend(imported_by_wasm(folder, name));
                self.files.insert(name.to_owned());
            } else if let Some((start, _)) = line.split_once(after)
                && let Some((_, name)) = start.split_once(before)
            {
                match name.strip_prefix("node:") {
                    Some(plain) if is_installed(folder, plain) => {
                        self.installed.insert(plain.to_owned())
                    }
                    _ => self.node.insert(name.to_owned()),
                };
            }
        }
    }
}

/// Without a script, a package of this name only reserves it.
fn is_installed(folder: &Path, name: &str) -> bool {
    folder.ancestors().any(|above| {
        let entries = above.join(PACKAGES).join(name).read_dir();
        entries.into_iter().flatten().flatten().any(|entry| {
            let path = entry.path();
            path.is_dir() || path.extension().is_some_and(|ending| ending == "js")
        })
    })
}
