//! The modules in a bundle, and the paths at which tasks see them. esbuild names each module in a
//! comment above its code, with its path from the function's folder.

use shared::job::task_path::task_path;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

pub(super) const PACKAGES: &str = "node_modules";

/// esbuild can only define a name for the whole bundle. So this one stands in for each module's own
/// place, until [`with_places`] replaces it.
const PLACE: &str = "manyhandsThisModule";
pub(super) const DEFINE_PLACE: [&str; 4] = [
    "--define:import.meta=manyhandsThisModule.meta",
    "--define:__dirname=manyhandsThisModule.dirname",
    "--define:__filename=manyhandsThisModule.filename",
    "--define:require.resolve=manyhandsThisModule.require.resolve",
];

/// Code of one file. A bundle may have several such parts of a file.
#[derive(Debug, Clone, Copy)]
pub(super) struct Module<'a> {
    /// Its path from the function's folder. Empty for code that is from no other file.
    pub(super) name: &'a str,
    pub(super) code: &'a str,
}

impl Module<'_> {
    /// Whether it asks where it lies, as it must to find files beside it.
    pub(super) fn uses_its_place(&self) -> bool {
        self.code.contains(PLACE)
    }
}

/// Cuts the bundle of a function in `folder`. Together, the parts are the whole bundle.
pub(super) fn split<'a>(folder: &Path, bundle: &'a str) -> Vec<Module<'a>> {
    let mut modules = Vec::new();
    let mut name = "";
    let mut rest = bundle;
    let mut length = 0;
    for line in bundle.split_inclusive('\n') {
        let comment = line.trim().strip_prefix("// ");
        if let Some(next) = comment.filter(|name| folder.join(name).is_file()) {
            let (code, later) = rest.split_at(length);
            modules.push(Module { name, code });
            name = next;
            rest = later;
            length = 0;
        }
        length += line.len();
    }
    modules.push(Module { name, code: rest });
    modules
}

/// The files that these modules come from.
pub(super) fn sources(folder: &Path, modules: &[Module<'_>]) -> Vec<PathBuf> {
    let named = modules.iter().filter(|module| !module.name.is_empty());
    named.map(|module| folder.join(module.name)).collect()
}

/// The bundle in which each module knows its place. `manyhandsModule` is a function of the program
/// (`programs/javascript/src/globals/modules.js`).
pub(super) fn with_places(modules: &[Module<'_>]) -> String {
    let placed = |module: &Module<'_>| {
        let name = serde_json::Value::from(name_in_task(module.name));
        module
            .code
            .replace(PLACE, &format!("manyhandsModule({name})"))
    };
    let mut bundle: String = modules.iter().map(placed).collect();

    let ways = modules
        .iter()
        .filter_map(|module| way_to_packages(module.name));
    for way in ways.collect::<BTreeSet<_>>() {
        bundle = bundle.replace(&format!("{way}/{PACKAGES}/"), &format!("../{PACKAGES}/"));
    }
    bundle
}

/// The path at which tasks see the file that has this path from the function's folder.
pub(super) fn name_in_task(name: &str) -> String {
    let way = way_to_packages(name).unwrap_or_default();
    task_path(name.strip_prefix(way).unwrap_or(name))
}

/// The folders that lead to packages elsewhere on this machine, as through a link. Volunteers must
/// not learn their names.
fn way_to_packages(name: &str) -> Option<&str> {
    let (way, _) = name.split_once(&format!("/{PACKAGES}/"))?;
    way.starts_with("../").then_some(way)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tasks_do_not_see_where_the_packages_lie() {
        for (name, expected) in [
            ("node_modules/a/b.js", "node_modules/a/b.js"),
            ("../node_modules/a/b.js", "node_modules/a/b.js"),
            ("../../home/ann/node_modules/a/b.js", "node_modules/a/b.js"),
            ("lib/node_modules/a/b.js", "lib/node_modules/a/b.js"),
            ("../pkg/b.js", "pkg/b.js"),
        ] {
            assert_eq!(name_in_task(name), expected);
        }
    }
}
