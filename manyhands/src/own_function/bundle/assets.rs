//! Finds the files that a function's code loads while it runs, by the file names in its strings.
//!
//! Volunteers get these files. So a package can name only files of packages, and the user's own
//! code only those and WebAssembly. Everything else needs `--files`.

use super::modules::{Module, PACKAGES, name_in_task};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::Read as _;
use std::path::{Path, PathBuf};
use wasmparser::{Parser, Payload};

/// Code is bundled, and its source maps and types are of no use to a task.
const CODE_ENDINGS: [&str; 8] = ["js", "mjs", "cjs", "ts", "mts", "cts", "map", "node"];
const WASM: &str = "wasm";

/// The files for the modules of a function in `folder`, by the paths that tasks see. `externals`
/// were left out of its bundle.
pub(super) fn find(
    folder: &Path,
    modules: &[Module<'_>],
    externals: &BTreeSet<String>,
) -> BTreeMap<String, PathBuf> {
    let search = Search { folder };
    let paths = externals
        .iter()
        .map(|name| (name_in_task(name), folder.join(name)));
    let mut found: BTreeMap<_, _> = paths.collect();

    // A package that neither asks where it lies nor has WebAssembly cannot find its files.
    let loads_files =
        |module: &&Module<'_>| module.uses_its_place() || module.code.contains(".wasm");
    let loaders = modules.iter().filter(loads_files);
    let packages: BTreeSet<_> = loaders.filter_map(|it| package_of(it.name)).collect();
    let with_files = |package| (package, search.files_below(package));
    let packages: BTreeMap<_, _> = packages.into_iter().map(with_files).collect();

    for module in modules {
        let package_files = match package_of(module.name).map(|name| packages.get(name)) {
            Some(Some(files)) => files.as_slice(),
            Some(None) => continue,
            None => &[],
        };
        for name in file_names(module.code) {
            if !CODE_ENDINGS.contains(&ending(name)) {
                found.extend(search.resolve(module.name, name, package_files));
            }
        }
    }
    found
}

/// The scripts that a WebAssembly module imports, and those that they import in turn. All names are
/// paths from `folder`.
pub(super) fn imported_by_wasm(folder: &Path, wasm: &str) -> BTreeSet<String> {
    let bytes = fs::read(folder.join(wasm)).unwrap_or_default();
    let sections = Parser::new(0).parse_all(&bytes).map_while(Result::ok);
    let imports = sections.filter_map(|section| match section {
        Payload::ImportSection(imports) => Some(imports.into_imports().map_while(Result::ok)),
        _ => None,
    });
    let mut open: Vec<String> = imports
        .flatten()
        .map(|import| beside(wasm, import.module))
        .collect();

    let search = Search { folder };
    let mut found = BTreeSet::new();
    while let Some(name) = open.pop() {
        let is_script = matches!(ending(&name), "js" | "mjs" | "cjs");
        let is_allowed = package_of(wasm).is_none() || search.is_in_package(&name);
        if !is_script || !is_allowed || found.contains(&name) {
            continue;
        }
        let Ok(code) = fs::read_to_string(folder.join(&name)) else {
            continue;
        };

        let relative = file_names(&code)
            .into_iter()
            .filter(|name| name.starts_with('.'));
        open.extend(relative.map(|import| beside(&name, import)));
        found.insert(name);
    }
    found
}

/// All names in its methods are paths from `folder`, which is the function's and has no links.
struct Search<'a> {
    folder: &'a Path,
}

impl Search<'_> {
    /// The files that a string in this module may mean, with the paths that tasks see.
    fn resolve(
        &self,
        module: &str,
        name: &str,
        package_files: &[String],
    ) -> Vec<(String, PathBuf)> {
        let package = package_of(module);
        let may_send =
            |name: &str| self.is_in_package(name) || (package.is_none() && self.is_own_build(name));
        let entry = |name: &str| (name_in_task(name), self.folder.join(name));

        let near = beside(module, name);
        if may_send(&near) {
            return vec![entry(&near)];
        }

        // As in `require.resolve("package/file.wasm")`.
        let bare = name.rsplit(&format!("{PACKAGES}/")).next().unwrap_or(name);
        if bare.contains('/') && !bare.starts_with(['.', '/']) {
            let depth = self.folder.join(module).components().count();
            let mut places = (0..depth)
                .map(|up| beside(module, &format!("{}{PACKAGES}/{bare}", "../".repeat(up))));
            if let Some(place) = places.find(|place| may_send(place)) {
                let seen = name_in_task(&format!("{PACKAGES}/{bare}"));
                return vec![(seen, self.folder.join(place))];
            }
        }

        // As in `path.join(__dirname, "..", "data", "file.bin")`.
        let end = format!("/{}", name.trim_start_matches(['.', '/']));
        let is_meant = |file: &&String| file.ends_with(&end) && may_send(file);
        let meant = package_files.iter().filter(is_meant);
        meant.map(|file| entry(file)).collect()
    }

    /// Whether this is a file of an installed package, and no link to one of the user's.
    fn is_in_package(&self, name: &str) -> bool {
        let Ok(real) = fs::canonicalize(self.folder.join(name)) else {
            return false;
        };

        // The function's own folder may lie in a package too.
        let common = self
            .folder
            .ancestors()
            .find_map(|above| real.strip_prefix(above).ok());
        let parts: Vec<_> = common.into_iter().flatten().collect();
        let Some(at) = parts.iter().rposition(|part| *part == PACKAGES) else {
            return false;
        };
        let is_hidden = |part: &&std::ffi::OsStr| part.as_encoded_bytes().starts_with(b".");
        real.is_file() && !parts.iter().skip(at).any(is_hidden)
    }

    /// Whether this is WebAssembly, or the files that Emscripten has packed for it.
    fn is_own_build(&self, name: &str) -> bool {
        let path = self.folder.join(name);
        if !matches!(ending(name), WASM | "data") || !path.is_file() {
            return false;
        }

        let mut magic = [0; 4];
        let module = File::open(path.with_extension(WASM));
        module
            .and_then(|mut file| file.read_exact(&mut magic))
            .is_ok()
            && magic == *b"\0asm"
    }

    /// Leaves out links to folders, and other packages.
    fn files_below(&self, name: &str) -> Vec<String> {
        let entries = self.folder.join(name).read_dir();
        let mut files = Vec::new();
        for entry in entries.into_iter().flatten().flatten() {
            let child = format!("{name}/{}", entry.file_name().display());
            if !entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                files.push(child);
            } else if entry.file_name() != PACKAGES {
                files.extend(self.files_below(&child));
            }
        }
        files
    }
}

/// The folder of the package that a module belongs to.
fn package_of(module: &str) -> Option<&str> {
    let (_, inside) = module.rsplit_once(&format!("{PACKAGES}/"))?;
    let folders = if inside.starts_with('@') { 2 } else { 1 };
    let rest = inside
        .splitn(folders + 1, '/')
        .nth(folders)
        .unwrap_or_default();
    Some(module.strip_suffix(rest)?.trim_end_matches('/'))
}

/// The path of a file that a module names. Code puts the folder before a name such as `/file.wasm`.
fn beside(module: &str, name: &str) -> String {
    let mut parts: Vec<&str> = module.split('/').collect();
    parts.pop();
    for part in name.split('/') {
        match part {
            "" | "." => {}
            ".." if parts.last().is_some_and(|last| *last != "..") => drop(parts.pop()),
            part => parts.push(part),
        }
    }
    parts.join("/")
}

fn ending(name: &str) -> &str {
    name.rsplit_once('.').map_or("", |(_, ending)| ending)
}

/// The ends of the strings in this code that look like the path of a file.
fn file_names(code: &str) -> BTreeSet<&str> {
    let is_in_path = |char: char| char.is_alphanumeric() || "/._-+@~".contains(char);
    let ends = code.split(['"', '\'', '`']);
    let ends = ends.filter_map(|text| text.rsplit(|char| !is_in_path(char)).next());
    let is_file_name = |name: &&str| {
        let (stem, ending) = name.rsplit_once('.').unwrap_or_default();
        !stem.is_empty() && !ending.is_empty() && ending.chars().all(char::is_alphanumeric)
    };
    ends.filter(is_file_name).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_names_are_found_at_the_end_of_any_string() {
        let code = r#"f("a.wasm", d + '/b.bin', `${d}/../c/d.dat`, e.f, ".g", "h", "i. j")"#;
        let expected = ["/../c/d.dat", "/b.bin", "a.wasm"];
        assert_eq!(file_names(code), expected.into());
    }

    #[test]
    fn a_module_belongs_to_the_innermost_package() {
        for (module, expected) in [
            ("node_modules/a/b/c.js", Some("node_modules/a")),
            ("../node_modules/@a/b/c.js", Some("../node_modules/@a/b")),
            (
                "node_modules/a/node_modules/b/c.js",
                Some("node_modules/a/node_modules/b"),
            ),
            ("pkg/a.js", None),
        ] {
            assert_eq!(package_of(module), expected);
        }
    }
}
