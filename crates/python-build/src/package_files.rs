//! The files of a package: reads them from a wheel, and selects those that tasks need.

use super::bytecode::FileStream;
use anyhow::Result;
use bytes::Bytes;
use flate2::read::DeflateDecoder;
use rawzip::{CompressionMethod, ZipArchive};
use shared::program::python::source::{Import, imports};
use std::collections::{BTreeMap, BTreeSet};
use std::io::Read as _;

/// Contents by their paths below `site-packages`.
pub(super) type Files = BTreeMap<String, Bytes>;

/// Files of a `.dist-info` folder that tell how and where a package was installed.
const OF_THIS_INSTALLATION: [&str; 7] = [
    "INSTALLER",
    "RECORD",
    "REQUESTED",
    "WHEEL",
    "direct_url.json",
    "uv_build.json",
    "uv_cache.json",
];

/// Endings of files with which other extensions are compiled against a native package.
const FOR_COMPILERS: [&str; 7] = ["a", "h", "hpp", "pxd", "pxi", "pyx", "tp"];

/// Reads a zip file whose hash was checked. Of a wheel's `.data` folder, it keeps only what an
/// installer moves to `site-packages` (PEP 427).
pub(super) fn unzip(zip: &[u8]) -> Result<Files> {
    let archive = ZipArchive::from_slice(zip)?;
    let (mut entries, mut files) = (archive.entries(), Files::new());
    while let Some(entry) = entries.next_entry()? {
        if entry.is_dir() {
            continue;
        }
        let normal = entry.file_path().try_normalize()?;
        let path: &str = normal.as_ref();
        let path = match path.split_once(".data/") {
            Some((top, rest)) if !top.contains('/') => match rest.split_once('/') {
                Some(("purelib" | "platlib", path)) => path,
                _ => continue,
            },
            _ => path,
        };
        let (data, mut content) = (archive.get_entry(entry.wayfinder())?.data(), Vec::new());
        if entry.compression_method() == CompressionMethod::STORE {
            content.extend_from_slice(data);
        } else {
            DeflateDecoder::new(data).read_to_end(&mut content)?;
        }
        files.insert(path.to_owned(), content.into());
    }
    Ok(files)
}

pub(super) fn all(files: &Files) -> FileStream {
    select(files, |_| true)
}

/// Leaves out commands, tests, type stubs, headers, and what differs between installations.
pub(super) fn needed(files: &Files) -> FileStream {
    let is_native = files.keys().any(|path| split_ending(path).1 == "so");
    let imported = imported_test_folders(files);
    select(files, |path| {
        let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
        let (stem, ending) = split_ending(path);
        // Other packages and the user's script may import the other modules of a `tests` folder.
        let is_helper = ending == "py" && !is_test_file(name) && !path.starts_with("tests/");
        !((folder.ends_with(".dist-info") && OF_THIS_INSTALLATION.contains(&name))
            || (ending == "pyi" && !files.get(&format!("{stem}.py")).is_some_and(reads_stub))
            || (is_native && FOR_COMPILERS.contains(&ending))
            || folder == "bin"
            || folder.split('/').any(|part| part == "__pycache__")
            || test_folder(path).is_some_and(|tests| !is_helper && !imported.contains(tests))
            || path.contains('\n'))
    })
}

/// The modules and packages that can be imported without a dot, sorted.
pub(super) fn top_level_modules(files: &Files) -> Vec<String> {
    let code = files
        .keys()
        .filter(|path| ["py", "so"].contains(&split_ending(path).1));
    let tops = code.filter_map(|path| match path.split_once('/') {
        Some((top, _)) => Some(top).filter(|top| !top.contains(['.', '-'])),
        None => path.split('.').next(),
    });
    let tops = tops.filter(|top| !["bin", "tests"].contains(top));
    let mut tops: Vec<String> = tops.map(str::to_owned).collect();
    tops.sort();
    tops.dedup();
    tops
}

/// The `tests` folders that code outside such folders imports from, as astropy's does.
fn imported_test_folders(files: &Files) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    for (path, content) in files {
        let name = path.rsplit('/').next().unwrap_or_default();
        if split_ending(name).1 != "py" || is_test_file(name) || test_folder(path).is_some() {
            continue;
        }
        let source = String::from_utf8_lossy(content);
        if !source.contains("tests") {
            continue;
        }
        for Import { module, member } in imports(&source) {
            let below = module.trim_start_matches('.');
            // Each dot of a relative import removes one name from the path of the file.
            let dots = module.len() - below.len();
            let base = path.rsplitn(dots + 1, '/').nth(dots).filter(|_| dots > 0);
            let parts = base.into_iter().chain(below.split_terminator('.'));
            let parts: Vec<&str> = parts.chain(member.as_deref()).chain([""]).collect();
            found.extend(test_folder(&parts.join("/")).map(str::to_owned));
        }
    }
    found
}

/// The outermost folder named `tests` in a path.
fn test_folder(path: &str) -> Option<&str> {
    let mut folders = path.match_indices('/').map(|(end, _)| path.split_at(end).0);
    folders.find(|folder| folder.rsplit('/').next() == Some("tests"))
}

fn is_test_file(name: &str) -> bool {
    name.starts_with("test_") || name == "conftest.py"
}

fn select(files: &Files, is_kept: impl Fn(&str) -> bool) -> FileStream {
    let mut stream = FileStream::default();
    for (path, content) in files.iter().filter(|(path, _)| is_kept(path)) {
        stream.push(path, content);
    }
    stream
}

fn split_ending(path: &str) -> (&str, &str) {
    path.rsplit_once('.').unwrap_or((path, ""))
}

/// `lazy_loader.attach_stub` finds a module's contents in the type stub beside it.
fn reads_stub(module: &Bytes) -> bool {
    String::from_utf8_lossy(module).contains("attach_stub")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_files_that_tasks_use_are_kept() {
        let kept = "a-1.dist-info/METADATA a/__init__.py a/fast.so a/lazy.py a/lazy.pyi \
                    a/testing/b.py a/tests/helper.py top.py";
        let others = "a-1.dist-info/RECORD a/__init__.pyi a/lib/b.a a/tests/test_b.py \
                      a/tests/data.csv bin/b.py tests/b.py";
        let paths = kept.split(' ').chain(others.split(' '));
        let mut files: Files = paths.map(|path| (path.to_owned(), Bytes::new())).collect();
        files.insert("a/lazy.py".into(), "lazy.attach_stub(a, b)".into());
        let found: Vec<String> = needed(&files).files().map(|(path, _)| path).collect();
        assert_eq!(found.join(" "), kept);
        assert_eq!(top_level_modules(&files), ["a", "top"]);
    }

    #[test]
    fn a_tests_folder_that_its_package_imports_is_kept_whole() {
        for (path, source, is_kept) in [
            ("a/__init__.py", "from .tests.runner import Runner", true),
            ("a/__init__.py", "from . import b, tests", true),
            ("a/b/c.py", "from ..tests import *", true),
            ("other.py", "import a.tests.runner", true),
            ("a/b/c.py", "from .tests import runner", false),
            ("a/__init__.py", "'import a.tests'", false),
            ("a/conftest.py", "import a.tests", false),
            ("a/tests/helper.py", "import a.tests", false),
        ] {
            let files = [(path, source), ("a/tests/data.csv", "")];
            let files = Files::from(files.map(|(path, text)| (path.to_owned(), text.into())));
            let count = needed(&files).files().count();
            assert_eq!(count == 2, is_kept, "{path}: {source}");
        }
    }
}
